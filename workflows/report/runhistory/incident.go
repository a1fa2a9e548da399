package runhistory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// LoadIncident returns the runs on this machine that belong to the same incident as one of them. It ends at a run that cannot
// be read, and leaves out those that have changed nothing.
func LoadIncident(runsDir, id string) (report.Incident, error) {
	own, err := loadPart(runsDir, id)
	if err != nil {
		return nil, err
	}
	runs, _ := engine.Runs(runsDir) // Those that can be read are enough.
	origin := engine.OriginOf(runsDir + "/" + id)
	runs = slices.DeleteFunc(runs, func(r engine.RunInfo) bool {
		return r.ID != id && (r.Cluster != own.Cluster || r.Origin.Drill != origin.Drill || !r.Begun)
	})
	slices.SortFunc(runs, func(a, b engine.RunInfo) int { return a.Started.Compare(b.Started) })
	return extend(runsDir, own, runs), nil
}

// extend returns a run with those of runs, the oldest first, that it continues or that continue it.
func extend(runsDir string, own report.Part, runs []engine.RunInfo) report.Incident {
	incident, at := report.Incident{own}, slices.IndexFunc(runs, func(r engine.RunInfo) bool { return r.ID == own.Run })
	for _, r := range slices.Backward(runs[:max(at, 0)]) {
		earlier, err := loadPart(runsDir, r.ID)
		if err != nil || !incident[0].Continues(earlier) {
			break
		}
		incident = slices.Insert(incident, 0, earlier)
	}
	for _, r := range runs[at+1:] {
		later, err := loadPart(runsDir, r.ID)
		if err != nil || at < 0 || !later.Continues(incident[len(incident)-1]) {
			break
		}
		incident = append(incident, later)
	}
	return incident
}

func loadPart(runsDir, id string) (p report.Part, err error) {
	stored, events, err := engine.LoadRun(runsDir, id)
	if err != nil {
		return p, fmt.Errorf("reading run %s: %w", id, err)
	}
	if p.Report, err = LoadReport(runsDir, id, stored, events); err != nil {
		return p, err
	}
	plan, _ := workflows.Open(stored) // LoadReport has opened it.
	p.Before = plan.Before
	for _, e := range events {
		if o := e.Operator; o != nil {
			p.Operators = lists.AppendNew(p.Operators, cmp.Or(o.SudoUser, o.User)+"@"+o.Host)
		}
	}
	return p, nil
}
