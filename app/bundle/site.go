package bundle

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// ErrOffline answers whatever needs the cluster.
var ErrOffline error = msg.Error{Msg: msg.M("cmd.bundle.offline")}

// notSaved is the reason for what a plan would have read from a node.
const notSaved = "not in the bundle"

// Plan builds a plan to read, with the steps of this version. It cannot be run.
func (b *Bundle) Plan(ctx context.Context, r planning.Request) (engine.Plan, error) {
	return workflows.Build(ctx, site{b.Planning}, b.Facts, diagnosis.Diagnose(b.Facts), r)
}

// AddCopies returns the facts with the copies of the data, as far as they were searched for.
func (p Planning) AddCopies(f etcdops.Facts) etcdops.Facts {
	if !p.Copies.LookedAt.IsZero() {
		f.Copies = p.Copies
	}
	return f
}

// site answers a planner from what was saved.
type site struct{ Planning }

// FindCopies implements workflows.Site.
func (s site) FindCopies(_ context.Context, f etcdops.Facts, _ bool) (etcdops.Facts, error) {
	if f = s.AddCopies(f); f.Copies.LookedAt.IsZero() {
		f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, Unseen: map[string]string{}}
		for _, n := range f.Nodes {
			f.Copies.Unseen[n.Node] = notSaved
		}
	}
	return f, nil
}

// CompareCopy implements workflows.Site.
func (s site) CompareCopy(_ context.Context, f etcdops.Facts, _, _ string) etcdops.Facts {
	return s.AddCopies(f)
}

// Inspect implements workflows.Site.
func (s site) Inspect(_ context.Context, _ etcdops.Facts, node, path string, _ []nodeops.Snapshot) (nodeops.Snapshot, error) {
	for _, snapshot := range s.Snapshots {
		if snapshot.Node == node && snapshot.Path == path {
			return snapshot, nil
		}
	}
	return nodeops.Snapshot{}, msg.Error{Msg: msg.M("cmd.bundle.uninspected")}
}

// Equip implements workflows.Site.
func (s site) Equip(_ context.Context, f etcdops.Facts) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	for i, n := range f.Nodes {
		if agent, saved := s.Agents[n.Node]; saved {
			f.Nodes[i].Versions.Own = agent
		}
	}
	return f
}

// CheckEncryption says that it is unknown whether the API servers can read the data. That takes their keys.
func (site) CheckEncryption(context.Context, etcdops.Facts, encryption.Location) encryption.Check {
	return encryption.Check{Error: notSaved}
}

// Collect implements workflows.Site. Only a run calls it, and the methods below.
func (site) Collect(_ context.Context, f etcdops.Facts, _ []string) (etcdops.Facts, error) {
	return f, ErrOffline
}

// Status implements workflows.Site.
func (site) Status(_ context.Context, f etcdops.Facts) (etcdops.Facts, error) { return f, ErrOffline }

// Readyz implements workflows.Site.
func (site) Readyz(context.Context, string) nodeops.ReadyzFacts { return nodeops.ReadyzFacts{} }

// CountKeys implements workflows.Site.
func (site) CountKeys(context.Context, string, int64) (int64, error) { return 0, ErrOffline }

// Kubernetes implements workflows.Site.
func (site) Kubernetes(context.Context, string, int64) (etcdops.KubernetesFacts, error) {
	return etcdops.KubernetesFacts{}, ErrOffline
}

// OwnProgram implements workflows.Site.
func (site) OwnProgram() nodeops.OwnProgram { return nil }
