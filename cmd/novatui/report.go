package main

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/internal/view/runhistory"
	"github.com/novatui/novatui/report"
	"github.com/novatui/novatui/workflows/engine"
)

func newReport(p *program) *cobra.Command {
	return &cobra.Command{
		Use:     "report [RUN]",
		GroupID: groupRuns,
		Example: `  novatui report
  novatui report RUN --lang ru > report.md`,
		Args:              atMost(1),
		ValidArgsFunction: p.completeRuns,
		PreRunE:           p.offerFormats("markdown", "json"),
		RunE: func(_ *cobra.Command, args []string) error {
			id, err := p.chooseRun(args)
			if err != nil {
				return err
			}
			r, err := p.loadReport(id)
			if err != nil {
				return err
			}
			if p.wantsJSON() {
				return output.WriteJSON(p.stdout, r)
			}
			return output.WriteText(p.stdout, "the report", r.Markdown(p.msgs()))
		},
	}
}

// chooseRun is the run that was named, or the newest.
func (p *program) chooseRun(args []string) (string, error) {
	if len(args) == 1 {
		return args[0], nil
	}
	if runs := p.storedRuns(""); len(runs) > 0 {
		return runs[0].ID, nil
	}
	return "", wrongUsage(msg.M("usage.no-run-yet"), msg.M("usage.hint.runs"))
}

// loadReport reads a run's report, or makes one from the journal for a run
// that ended without (a crash), which then proves nothing.
func (p *program) loadReport(id string) (report.Report, error) {
	var r report.Report
	stored, events, err := engine.LoadRun(p.runsDir(), id)
	if errors.Is(err, fs.ErrNotExist) {
		return r, wrongUsage(msg.M("usage.no-run", "run", id), msg.M("usage.hint.runs"))
	}
	if err != nil {
		return r, fmt.Errorf("reading run %s: %w", id, err)
	}
	if r, err = runhistory.LoadReport(p.runsDir(), id, stored, events); err != nil {
		return r, err
	}
	if info, err := engine.Info(p.runsDir(), id); err == nil && drill.IsOver(info) {
		r.Summary.Todo = []report.Todo{{Text: msg.M("runs.drill-over")}, {Text: drillAgain(info)}}
	}
	return r, nil
}
