package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// renderUnfinished returns the advice on a run that has to be resumed or rolled back before anything else.
func (s *Session) renderUnfinished(w int) []string {
	run, _ := s.halfDone()
	switch {
	case run.Active: // The top of the screen describes it.
		return s.paint().Paragraph(theme.Strong, msg.M("runs.coach"), w, wholeText)
	case run.Undoable:
		return s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.unfinished", "what", run.Title), w, wholeText)
	}
	return s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.unfinished-past", "what", run.Title), w, wholeText)
}

// renderRemarks returns what else bears on the choice: earlier runs, lost nodes, what fills the database, threats.
func (s *Session) renderRemarks(w int) []string {
	var remarks []msg.Msg
	switch run, half := s.halfDone(); {
	case len(s.Unfinished) == 0 || half:
	case s.healed():
		remarks = append(remarks, msg.M("ui.diagnose.needless", "what", run.Title, "run", run.ID))
	case workflows.StartFirst(s.Facts, s.Verdict):
		remarks = append(remarks, msg.M("ui.diagnose.then", "what", run.Title))
	default:
		remarks = append(remarks, msg.M("ui.diagnose.no-help", "what", run.Title))
	}
	if s.Verdict.Recommended.Procedure == etcdops.ProcedureNone && s.mended.todo > 0 {
		remarks = append(remarks, msg.M("ui.diagnose.remains", "n", s.mended.todo))
	}
	var lines []string
	for _, m := range slices.Concat(remarks, []msg.Msg{s.describeIfGone()}, s.Facts.Usage.Lines()) {
		lines = append(lines, s.paint().Paragraph(theme.Plain, m, w, wholeText)...)
	}
	if s.Verdict.State == etcdops.ClusterHealthy { // A broken cluster has more urgent things to read.
		for _, m := range s.Verdict.Threats {
			lines = append(lines, s.paint().Paragraph(theme.Warn, m, w, wholeText)...)
		}
	}
	return lines
}

// describeIfGone names the procedures for a node that is permanently lost. Only the operator can know that, so they
// are never recommended.
func (s *Session) describeIfGone() msg.Msg {
	var gone []string
	var procedures []msg.Msg
	for _, a := range s.Assessed {
		if a.OnlyIfGone() && a.Procedure != s.Verdict.Recommended.Procedure {
			gone, procedures = a.Gone, append(procedures, procedureName(a.Procedure))
		}
	}
	if len(procedures) == 0 {
		return msg.Msg{}
	}
	return msg.M("ui.diagnose.if-gone", "n", len(gone), "nodes", gone, "ways", procedures)
}

// explainFix returns why a procedure is recommended, or what counts against it, or else what it does.
func (s *Session) explainFix(a fix) msg.Msg {
	switch r := s.Verdict.Recommended; {
	case a.Recommended && !r.Why.Zero():
		return r.Why
	case !a.explain().Zero() && a.Verdict != backend.Blocked:
		return a.explain()
	case !a.Why.Zero():
		return msg.M("ui.choose.why", "why", strings.TrimRight(s.P.S(a.Why), ".")) // Some are sentences, others clauses.
	}
	return msg.M(s.runbookID(a.Procedure))
}

// verdictWord is the verdict on a procedure in a word or two.
func (s *Session) verdictWord(a backend.Assessed) string {
	if a.OnlyIfGone() {
		return s.P.T("ui.verdict.gone")
	}
	return s.P.Or("ui.verdict."+a.Verdict, a.Verdict)
}
