package screens

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/planning"
)

// adviceView words the procedures as the diagnosis has assessed them.
type adviceView struct {
	widget.Painter
	verdict  etcdops.Verdict
	assessed []workflows.Assessed
}

func (s *Wizard) buildAdvice() adviceView {
	return adviceView{Painter: s.paint(), verdict: s.Verdict, assessed: s.Assessed}
}

// describeIfGone names the procedures for a node that is permanently lost. Only the operator can know that, so they
// are never recommended.
func (v adviceView) describeIfGone() msg.Msg {
	var gone []string
	var procedures []msg.Msg
	for _, a := range v.assessed {
		if a.OnlyIfGone() && a.Procedure != v.verdict.Recommended.Procedure {
			gone, procedures = a.Gone, append(procedures, procedureName(a.Procedure))
		}
	}
	if len(procedures) == 0 {
		return msg.Msg{}
	}
	return msg.M("ui.diagnose.if-gone", "n", len(gone), "nodes", gone, "ways", procedures)
}

// explainFix returns why a procedure is recommended, or what counts against it, or else a zero Msg.
func (v adviceView) explainFix(a fix) msg.Msg {
	switch r := v.verdict.Recommended; {
	case a.Recommended && !r.Why.Zero():
		if note, _ := r.Why.Args["note"].(msg.Msg); note.ID == "recovery.rec.replay" { // A small panel cuts the end.
			return msg.M("recovery.why.replay", "why", r.Why.Args["why"])
		}
		return r.Why
	case !a.explain().Zero() && a.Verdict != workflows.Blocked:
		return a.explain()
	case !a.Why.Zero():
		return msg.M("ui.choose.why", "why", strings.TrimRight(v.P.S(a.Why), ".")) // Some are sentences, others clauses.
	}
	return msg.Msg{}
}

// describeFix returns the reason for a fix, or else what it does, for a panel of width w.
func (v adviceView) describeFix(a fix, w int) msg.Msg {
	switch why := v.explainFix(a); {
	case why.Zero():
		return msg.M(v.runbookID(a.Procedure))
	case a.needsSnapshot() && a.Recommended: // The line of the source names the file again.
		return shortenPath(why, w/3)
	default:
		return why
	}
}

// shortenPath returns a reason with only the end of its path, which would otherwise fill the lines that a small panel has.
func shortenPath(why msg.Msg, w int) msg.Msg {
	why.Args = maps.Clone(why.Args)
	for name, arg := range why.Args {
		if nested, ok := arg.(msg.Msg); ok {
			why.Args[name] = shortenPath(nested, w)
		} else if path, ok := arg.(string); ok && name == "path" {
			why.Args[name] = text.End(text.Clean(path), w)
		}
	}
	return why
}

// verdictWord is the verdict on a procedure in a word or two.
func (v adviceView) verdictWord(a workflows.Assessed) string {
	if a.OnlyIfGone() {
		return v.P.T("ui.verdict.gone")
	}
	if a.Verdict == workflows.Confirm && a.Procedure == v.verdict.Recommended.Procedure {
		return v.P.T("ui.plan.preflight.confirm")
	}
	return v.P.Or("ui.verdict."+v.rate(a), a.Verdict)
}

// rate returns the verdict to show. Replacing every member's data is never just available: the preflight checks may
// allow it where a milder fix keeps all writes.
func (v adviceView) rate(a workflows.Assessed) string {
	if a.Verdict == workflows.Allowed && planning.Replaces(a.Procedure) && a.Procedure != v.verdict.Recommended.Procedure {
		return workflows.Confirm
	}
	return a.Verdict
}

// runbookID is where the catalogue has the text of a procedure. A cause that lies with hosts
// that do not answer has one of its own: nobody has seen their data, and nobody gets in there.
func (v adviceView) runbookID(p nodeops.Procedure) string {
	nodes := v.verdict.Recommended.Nodes
	if p == nodeops.ProcedureFixCause && len(nodes) > 0 && !slices.ContainsFunc(nodes, func(node string) bool {
		m, _ := v.verdict.MemberOn(node)
		return m.State != nodeops.StateUnreachable
	}) {
		return "ui.runbook.fix-host"
	}
	if p == nodeops.ProcedureNone && v.verdict.Recommended.Unsafe {
		return "ui.manual.unsafe"
	}
	return "ui.runbook." + string(p)
}

// runbookLines is the text of a procedure: what it is, then what it does.
func (v adviceView) runbookLines(p nodeops.Procedure, w int) []string {
	id := v.runbookID(p)
	if !v.P.Has(id) {
		return v.Paragraph(theme.Plain, msg.M("ui.runbook.missing"), w, 4)
	}
	out := append(v.Paragraph(theme.Strong, msg.M(id), w, 8), "")
	return append(out, v.runbookSteps(p, w)...)
}

// stageLine is a stage with what it means for the way back.
func stageLine(stage workflows.StageTitle) msg.Msg {
	switch {
	case stage.Costs:
		return msg.M("ui.runbook.costs", "stage", stage.Title)
	case stage.NoReturn:
		return msg.M("ui.runbook.no-return", "stage", stage.Title)
	}
	return stage.Title
}

// runbookSteps is the numbered part of a procedure's text: the stages of its plan, or
// else, of what novatui does not do itself, the catalogue'v.
func (v adviceView) runbookSteps(p nodeops.Procedure, w int) []string {
	var steps []string
	for _, a := range v.assessed {
		if a.Procedure == p {
			for _, stage := range a.Stages {
				steps = append(steps, v.P.S(stageLine(stage)))
			}
		}
	}
	if id := v.runbookID(p) + "."; len(steps) == 0 {
		for i := 1; v.P.Has(id + strconv.Itoa(i)); i++ {
			steps = append(steps, v.P.T(id+strconv.Itoa(i)))
		}
	}
	var out []string
	for i, step := range steps {
		number := v.T.S(theme.Accent, text.Right(strconv.Itoa(i+1), 2)+"  ")
		out = append(out, widget.Hang(number, text.Wrap(step, min(w, widget.Readable)-4))...)
	}
	return out
}

// wayIfGone is the way to act when a machine does not answer. A diagnosis cannot tell whether it
// will come back, and recommends to look. That of a drill never does.
func (v adviceView) wayIfGone() (nodeops.Procedure, bool) {
	i := slices.IndexFunc(v.assessed, workflows.Assessed.OnlyIfGone)
	if i < 0 || v.verdict.Recommended.Procedure != nodeops.ProcedureFixCause {
		return "", false
	}
	return v.assessed[i].Procedure, true
}

// coachByHand is what to press when what is recommended is no procedure that
// could be started, zero when it is one.
func (v adviceView) coachByHand() msg.Msg {
	r := v.verdict.Recommended
	switch {
	case r.Procedure == nodeops.ProcedureNone && !r.Unsafe:
		return msg.M("ui.coach.healthy")
	case r.Procedure == nodeops.ProcedureNone:
		return msg.M("ui.coach.unsafe")
	case r.Procedure == nodeops.ProcedureFixCause:
		return msg.M("ui.coach.fixcause")
	}
	return msg.Msg{}
}

// assessment is one procedure with its verdict, its reason and its guards.
func (v adviceView) assessment(a workflows.Assessed, w int) []string {
	l := v.verdictLook(a)
	out := []string{text.Cut(v.T.S(theme.Strong, v.P.S(procedureName(a.Procedure)))+"  "+
		v.T.Status(l.mark, l.token, v.verdictWord(a)), w)}
	out = append(out, widget.Indent(v.Paragraph(theme.Plain, a.Why, w-2, 5), 2)...)
	return append(out, widget.Indent(guardLines(v.Painter, a.Guards, true, w-2), 2)...)
}

// verdictLook: what may be done looks good only where nothing speaks against it.
func (v adviceView) verdictLook(a workflows.Assessed) look {
	switch v.rate(a) {
	case workflows.Allowed:
		if a.Why.Zero() || a.Procedure == v.verdict.Recommended.Procedure {
			return look{theme.OK, theme.Good}
		}
		return look{theme.Caution, theme.Warn}
	case workflows.Confirm:
		return look{theme.Caution, theme.Warn}
	}
	return look{theme.Fail, theme.Bad}
}

// nameFix returns what the Fix panel calls a procedure.
func (v adviceView) nameFix(p nodeops.Procedure) string {
	return v.nameRow(fix{Assessed: workflows.Assessed{Procedure: p}})
}

func (v adviceView) nameRow(f fix) string { return f.formatName(v.P, v.verdict.State) }
