package main

import (
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

func newReport(term *terminal, runs runStore) *cobra.Command {
	return &cobra.Command{
		Use:     "report [RUN]",
		GroupID: groupCommon,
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
			incident, err := loadIncident(term.env.runsDir(), id)
			if err != nil {
				return err
			}
			if own, _ := lists.Find(incident, func(p report.Part) bool { return p.Run == id }); term.wantsJSON() {
				return output.WriteJSON(term.stdout, own.Report)
			}
			return output.WriteText(term.stdout, "the report", incident.Markdown(term.msgs()))
		},
	}
}

// loadIncident reads the reports of a run and of those around it. That of a run which has crashed is made from its journal,
// and proves nothing.
func loadIncident(dir, id string) (report.Incident, error) {
	incident, err := runhistory.LoadIncident(dir, id)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, newNoRunError(id)
	}
	for i, p := range incident {
		if info, err := engine.Info(dir, p.Run); err == nil && drill.IsOver(info) {
			incident[i].Summary.Todo = []report.Todo{{Text: msg.M("runs.drill-over")}, {Text: drillAgain(info)}}
		}
	}
	return incident, err
}
