package screens

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// askUnfinished asks for the runs that did not end; Connect takes the answer.
func (s *Wizard) askUnfinished() tea.Cmd {
	return s.Do(func(ctx context.Context) tea.Msg {
		runs, err := s.Back.Unfinished(ctx)
		return unfinishedRuns{runs: runs, err: err}
	})
}

// setUnfinished keeps the runs with the one that the screens speak of first. Without a verdict, that is the newest.
func (s *Wizard) setUnfinished(runs []engine.RunInfo) {
	if s.Unfinished = runs; s.HaveFacts {
		s.Unfinished = workflows.JudgeRuns(runs, s.Facts, s.Verdict)
	}
}

// halfDone is the unfinished run that has to be decided on before another procedure can be thought of. In a healthy
// cluster there is nothing to go on with.
func (s *Wizard) halfDone() (run engine.RunInfo, half bool) {
	if len(s.Unfinished) == 0 {
		return run, false
	}
	run = s.Unfinished[0]
	return run, !s.healed() && (run.ComesFirst() || run.Standing == engine.Optional)
}

// healed reports whether the cluster is healthy although a run has not come to its end, and shows
// nothing that the run has left half done.
func (s *Wizard) healed() bool {
	return len(s.Unfinished) > 0 && !s.Unfinished[0].Active && s.HaveFacts &&
		!workflows.HalfDone(nodeops.Procedure(s.Unfinished[0].Procedure), s.Facts, s.Verdict)
}

// underway reports whether another process works on the cluster now.
func (s *Wizard) underway() bool { return len(s.Unfinished) > 0 && s.Unfinished[0].Active }

// underwayLines say what it is doing, the first sentence louder than the rest.
func (s *Wizard) underwayLines(w, most int) []string {
	var out []string
	for i, said := range runhistory.Describe(s.P, s.Unfinished[0], s.Now()) {
		token := theme.Plain
		if i == 0 {
			token = theme.Warn
		}
		out = append(out, s.paint().Paragraph(token, msg.Raw(said), w, 3)...)
	}
	return out[:min(len(out), most)]
}
