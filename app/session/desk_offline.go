package session

import (
	"context"
	"slices"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// offlineDesk is the wizard's backend over a bundle. It has no connections, so it can run nothing.
type offlineDesk struct {
	saved    *bundle.Bundle
	verdict  etcdops.Verdict
	assessed []workflows.Assessed
}

// NewOfflineDesk returns what shows the diagnosis of a bundle, and its plans.
func NewOfflineDesk(saved *bundle.Bundle) backend.Services {
	verdict, assessed := saved.Diagnose()
	return backend.Services{
		Backend:   offlineDesk{saved, verdict, assessed},
		Recording: &backend.Recording{At: saved.Facts.CollectedAt, Runs: saved.Runs, Difference: saved.DescribeDifference(verdict)},
	}
}

// Cluster implements backend.Backend.
func (d offlineDesk) Cluster() backend.ClusterInfo {
	config := d.saved.Facts.Config
	info := backend.ClusterInfo{Name: config.Cluster, Environment: config.Environment, Platform: config.Platform}
	for _, n := range d.saved.Facts.Nodes {
		info.Nodes = append(info.Nodes, backend.NodeInfo{Name: n.Node, Address: n.Address})
	}
	return info
}

// Collect implements backend.Backend.
func (d offlineDesk) Collect(context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	return d.saved.Facts, d.verdict, slices.Clone(d.assessed), nil
}

// Snapshots implements backend.Backend.
func (d offlineDesk) Snapshots(context.Context) ([]nodeops.Snapshot, error) {
	f := d.saved.Planning.AddCopies(d.saved.Facts)
	if f.Copies.LookedAt.IsZero() {
		return nil, msg.Error{Msg: msg.M("cmd.bundle.unsearched")}
	}
	return listUsableSnapshots(f)
}

// Plan implements backend.Backend.
func (d offlineDesk) Plan(ctx context.Context, r backend.PlanRequest) (engine.Plan, error) {
	if r.Recovery != "" || r.Procedure == nodeops.ProcedureRebuild {
		return engine.Plan{}, msg.Error{Msg: msg.M("cmd.bundle.needs-data")}
	}
	return d.saved.Plan(ctx, convertRequest(r))
}

// FollowLog implements backend.Backend. The log ends where the bundle does.
func (d offlineDesk) FollowLog(_ context.Context, node string, show func([]string)) error {
	n, _ := d.saved.Facts.NodeByName(node)
	var lines []string
	for _, line := range n.Journal {
		lines = append(lines, line.Text)
	}
	show(lines)
	return nil
}

// Connect implements backend.Backend. It refuses, as do the methods below.
func (offlineDesk) Connect(context.Context, string, func(string)) error { return bundle.ErrOffline }

// NextQuestion implements backend.Backend.
func (offlineDesk) NextQuestion(context.Context) (backend.Question, error) {
	return backend.Question{}, bundle.ErrOffline
}

// Status implements backend.Backend.
func (offlineDesk) Status(context.Context) (etcdops.Facts, error) {
	return etcdops.Facts{}, bundle.ErrOffline
}

// Start implements backend.Backend.
func (offlineDesk) Start(context.Context, engine.Plan, engine.Approval) (backend.Run, error) {
	return nil, bundle.ErrOffline
}

// Unfinished implements backend.Backend.
func (offlineDesk) Unfinished(context.Context) ([]engine.RunInfo, error) {
	return nil, bundle.ErrOffline
}

// ResumeRun implements backend.Backend.
func (offlineDesk) ResumeRun(context.Context, string) (backend.Run, engine.Plan, error) {
	return nil, engine.Plan{}, bundle.ErrOffline
}

// Report implements backend.Backend.
func (offlineDesk) Report(context.Context, backend.Run) (report.Summary, error) {
	return report.Summary{}, bundle.ErrOffline
}

// Tables implements backend.Backend.
func (offlineDesk) Tables(context.Context, string) (string, error) { return "", bundle.ErrOffline }

// Shell implements backend.Backend.
func (offlineDesk) Shell(context.Context, string) (backend.Shell, error) {
	return nil, bundle.ErrOffline
}

// Save implements backend.Backend.
func (offlineDesk) Save(context.Context, string, []byte) (string, error) {
	return "", bundle.ErrOffline
}

// ReplaceHostKeys implements backend.Backend.
func (offlineDesk) ReplaceHostKeys(context.Context) error { return bundle.ErrOffline }

// Others implements backend.Backend.
func (offlineDesk) Others(context.Context) (backend.Others, error) {
	return backend.Others{}, bundle.ErrOffline
}

// Join implements backend.Backend.
func (offlineDesk) Join(backend.Others) (backend.ClusterInfo, error) {
	return backend.ClusterInfo{}, bundle.ErrOffline
}

// Watch implements backend.Backend.
func (offlineDesk) Watch(context.Context, string) (backend.Run, engine.Plan, error) {
	return nil, engine.Plan{}, bundle.ErrOffline
}

// TakeOver implements backend.Backend. No run begins that could take anything over.
func (offlineDesk) TakeOver(*engine.LockedError) {}
