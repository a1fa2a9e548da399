package session

import (
	"context"
	"os"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
)

// RunStore is what is recorded of a cluster's runs: their folders on this machine, the replicas of their plans and
// journals on the nodes, and the lease.
type RunStore struct {
	dirs    StateDir
	cluster inventory.Cluster
	conns   *connections
}

// Runs returns the store for the nodes that there are now.
func (s *Session) Runs() RunStore { return RunStore{s.Dirs, s.cluster, s.conns} }

// Lease is what keeps other runs off the cluster: a lock on this
// machine, and a lease on the nodes, of which a majority must grant it. Machines that are gone
// for good have no say.
func (r RunStore) Lease(takeOver bool, gone ...string) engine.NodeLease {
	voters := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n remote.Node) bool { return slices.Contains(gone, n.Name) })
	return r.newLease(voters, takeOver)
}

// Unfinished finds the runs that are under way or did not end, and who holds the cluster:
// to a colleague the middle of a repair looks like a fault, with a unit that only wants
// to be started. Nodes that were not reached are not waited for again.
func (r RunStore) Unfinished(ctx context.Context, f etcdops.Facts) (*engine.LockedError, []engine.RunInfo) {
	h := r.LookElsewhere(ctx, r.listReachable(f), "")
	return h.Holder, r.ListUnfinished(h)
}

// Underway keeps of a list of runs those that are under way or did not end, the ones
// under way first. A run of this very process is not among them: whoever began it
// follows it.
func Underway(runs []engine.RunInfo) []engine.RunInfo {
	open := slices.DeleteFunc(slices.Clone(runs), func(r engine.RunInfo) bool {
		return !r.Resumable && !r.Active || r.Process.PID == os.Getpid()
	})
	slices.SortStableFunc(open, func(a, b engine.RunInfo) int {
		switch {
		case a.Active == b.Active:
			return 0
		case a.Active:
			return -1
		}
		return 1
	})
	return open
}

// Here reports whether a run is under way on this machine.
func Here(r engine.RunInfo) bool { return r.Active && r.Holder == nil }
