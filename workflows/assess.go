package workflows

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/restore"
)

// Assessed is one procedure, judged for the cluster as it is.
type Assessed struct {
	Procedure nodeops.Procedure `json:"name"`
	// Nodes it would act on.
	Nodes []string `json:"nodes"`
	// Gone are the nodes that do not answer and that it would take for gone for good; each
	// must be confirmed.
	Gone []string `json:"gone,omitempty"`
	// Verdict is allowed, confirm (something must be typed first) or blocked.
	Verdict string `json:"verdict"`
	// Runbook is the verdict for performing it by hand, on a platform where Verdict is always blocked. Why, Guards and
	// Stages are then about the runbook. It is empty where there is none.
	Runbook string `json:"runbook,omitempty"`
	// Why is the one sentence that decides.
	Why    msg.Msg          `json:"why"`
	Guards []engine.Finding `json:"guards"`
	// Stages are those that its plan has now, in their order: the runbook. None where it
	// cannot even be written down.
	Stages []StageTitle `json:"stages,omitempty"`
	// Loss is what it loses as recommended: on these nodes, from the recommended snapshot, with the recommended recovery.
	Loss dataloss.Statement `json:"loss,omitzero"`
}

// isBlocked reports whether the procedure can be neither run nor performed by hand.
func (a Assessed) isBlocked() bool { return cmp.Or(a.Runbook, a.Verdict) == Blocked }

// OnlyIfGone reports whether nothing speaks against a procedure but the question whether
// machines are gone for good. Who knows that they are is not advised against it.
func (a Assessed) OnlyIfGone() bool { return OnlyIfGone(a.Guards) }

// OnlyIfGone reports it of the findings of a plan.
func OnlyIfGone(findings []engine.Finding) bool {
	asked := false
	for _, f := range findings {
		if f.Result != engine.Block {
			continue
		}
		if !strings.HasPrefix(f.ID, guard.GoneID+":") || f.Override == "" {
			return false
		}
		asked = true
	}
	return asked
}

// StageTitle is a stage of a plan in one line.
type StageTitle struct {
	Title msg.Msg `json:"title"`
	// NoReturn: after it there is no way back; with Costs there is one that loses
	// something.
	NoReturn bool `json:"no_return,omitempty"`
	Costs    bool `json:"costs,omitempty"`
}

// The verdicts of an assessment.
const (
	Allowed = "allowed"
	Confirm = "confirm"
	Blocked = "blocked"
)

// Assess judges every procedure by its guards, so that the screen can say why
// one is recommended and what speaks against the others. Guards that need a
// chosen snapshot are asked when one is chosen.
func Assess(f etcdops.Facts, v etcdops.Verdict) []Assessed {
	foreign := f.Platform()
	var list []Assessed
	for _, p := range procedures() {
		switch {
		case !p.isListed(f, v):
		case f.IsBlank() && p.name != nodeops.ProcedureRebuild:
			list = append(list, Assessed{Procedure: p.name, Nodes: query.NodeNames(f), Verdict: Blocked, Why: v.Headline})
		case foreign.Foreign() && p.name == nodeops.ProcedureRebuild && !f.IsBlank():
		case foreign.Foreign() && !f.IsBlank() && !query.IsManual(f):
			list = append(list, Assessed{Procedure: p.name, Nodes: query.NodeNames(f), Verdict: Blocked, Why: foreign.Message()})
		default:
			if a, offered := assessProcedure(p, f, v); offered {
				list = append(list, a)
			}
		}
	}
	source := loss.FindRecommendedSnapshot(f, v)
	for i, a := range list {
		var recovery etcdops.Recovery
		if a.Procedure == v.Recommended.Procedure {
			recovery = v.Recommended.Recovery
		}
		list[i].Loss = AssessLoss(f, v, planning.Request{Procedure: a.Procedure, Nodes: a.Nodes, Gone: a.Gone}, source, recovery)
	}
	return list
}

// isListed reports whether a procedure is assessed at all. fix-cause is only where it has something to run.
func (p procedure) isListed(f etcdops.Facts, v etcdops.Verdict) bool {
	return p.offered != nil && (!p.operated || f.Platform().Traits().Operated) && (p.name != nodeops.ProcedureFixCause || len(p.offered(f, v)) > 0)
}

// assessProcedure evaluates a procedure's guards, and reports whether there is a node to offer it for.
func assessProcedure(p procedure, f etcdops.Facts, v etcdops.Verdict) (Assessed, bool) {
	var gone []string
	if p.gone && !v.Quorum.Holds {
		gone = draft.SilentNodes(f)
	}
	nodes := lists.Without(p.offered(f, v), gone)
	request := planning.Request{Procedure: p.name, Nodes: nodes, Gone: gone}
	switch {
	case query.IsManual(f):
		return assessManual(p, f, v, request), true
	case len(nodes) == 0:
		return Assessed{}, false
	}
	// What a procedure would do decides what its guards look at, as in its plan.
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, request)
	if no, refused := notHere(p, f); refused {
		return assessed(p.name, nodes, pl.Guards(no)), true
	}
	a := assessed(p.name, nodes, pl.Guards(slices.Concat(draft.GoneRules(pl.In), authRules(pl.In), listConsentRules(pl.In), p.guards(pl.In, nodes))...))
	a.Gone = pl.In.Gone()
	a.Stages = stagesOf(f, v, p, nodes, gone)
	return a, true
}

// stagesOf writes a procedure's plan for the facts as they are, and keeps the titles of
// its stages. The order is told nowhere else, so no text can differ from what is run.
func stagesOf(f etcdops.Facts, v etcdops.Verdict, p procedure, nodes, gone []string) (titles []StageTitle) {
	base := planning.Stored{Facts: f, Verdict: v}
	if p.name == nodeops.ProcedureRestore && len(f.Nodes) > 0 {
		// Which snapshot is taken changes no stage, if on OpenShift it is one of its own.
		holder := f.Nodes[0].Node
		if found := f.Snapshots(); len(found) > 0 {
			holder = found[0].Node
		}
		base.Snapshots = []nodeops.Snapshot{{Node: holder, Path: "/snapshot.db", Pair: nodeops.Pair{Whole: true}}}
	}
	r := planning.Request{Procedure: p.name, Gone: gone, Tag: f.CollectedAt.UTC().Format(engine.TagLayout)}
	if p.scope != AllNodes {
		r.Nodes = nodes
	}
	pl := newPlanner(nil, base, r)
	titles = []StageTitle{}
	pl.Outline = func(d *draft.Plan) {
		for _, s := range d.Stages {
			if len(s.Steps) > 0 {
				titles = append(titles, StageTitle{Title: s.Title, NoReturn: s.ID == d.NoReturnStage, Costs: s.ID == d.NoReturnStage && d.IsCostly})
			}
		}
	}
	if _, err := build(pl); err != nil {
		return nil // for example a rejoin where there is no node
	}
	return titles
}

func assessed(p nodeops.Procedure, nodes []string, guards []engine.Guard) Assessed {
	a := Assessed{Procedure: p, Nodes: nodes, Verdict: Allowed}
	for _, g := range guards {
		finding := g.Check()
		a.Guards = append(a.Guards, finding)
		switch {
		case finding.Result == engine.Block && finding.Override == "" && a.Verdict != Blocked:
			a.Verdict, a.Why = Blocked, finding.Reason
		case finding.Result == engine.Block && a.Verdict == Allowed:
			a.Verdict, a.Why = Confirm, finding.Reason
		case finding.Result == engine.Warn && a.Why.Zero():
			a.Why = finding.Reason
		}
	}
	return a
}

// AssessLoss returns what the plan for a request would state, by the facts alone. source is the snapshot of a restore
// or a rebuild; zero if none is known. A recovery has to run before its loss is known.
func AssessLoss(f etcdops.Facts, v etcdops.Verdict, r planning.Request, source nodeops.Snapshot, recovery etcdops.Recovery) dataloss.Statement {
	r = restore.NarrowRebuild(f, v, r)
	r.Tag = f.CollectedAt.UTC().Format(engine.TagLayout)
	if recovery != "" {
		return loss.StateUnknown(msg.M("loss.reason.not-run."+string(recovery)), msg.M("loss.settle.run", "procedure", string(r.Procedure), "flag", string(recovery)))
	}
	base := planning.Stored{Facts: f, Verdict: v}
	if source.Path != "" {
		base.Snapshots = []nodeops.Snapshot{source}
	}
	return loss.State(planning.NewInput(base, r))
}
