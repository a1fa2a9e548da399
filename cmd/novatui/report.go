package main

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

func newReport(term *terminal, runs runStore) *cobra.Command {
	return &cobra.Command{
		Use:     "report [RUN]",
		GroupID: groupRuns,
		Example: `  novatui report
  novatui report RUN --lang ru > report.md`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("markdown", "json"),
		RunE: func(_ *cobra.Command, args []string) error {
			id, err := runs.choose(args)
			if err != nil {
				return err
			}
			r, err := loadReport(term.env.runsDir(), id)
			if err != nil {
				return err
			}
			if term.wantsJSON() {
				return output.WriteJSON(term.stdout, r)
			}
			return output.WriteText(term.stdout, "the report", r.Markdown(term.msgs()))
		},
	}
}

// loadReport reads a run's report, or makes one from the journal for a run
// that ended without (a crash), which then proves nothing.
func loadReport(dir, id string) (report.Report, error) {
	var r report.Report
	stored, events, err := engine.LoadRun(dir, id)
	if errors.Is(err, fs.ErrNotExist) {
		return r, newNoRunError(id)
	}
	if err != nil {
		return r, fmt.Errorf("reading run %s: %w", id, err)
	}
	if r, err = runhistory.LoadReport(dir, id, stored, events); err != nil {
		return r, err
	}
	if info, err := engine.Info(dir, id); err == nil && drill.IsOver(info) {
		r.Summary.Todo = []report.Todo{{Text: msg.M("runs.drill-over")}, {Text: drillAgain(info)}}
	}
	return r, nil
}
