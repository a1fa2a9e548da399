package session

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/internal/recovery/walarchive"
	"github.com/novatui/novatui/remote"
)

// FollowWAL copies the cluster's WAL into a directory until the context ends.
func (s *Session) FollowWAL(ctx context.Context, o walarchive.Options) error {
	o.Name, o.Scratch, o.CountArchives = FileName(s.cluster.Name), string(s.Dirs), fullbackup.CountArchives
	return walarchive.Follow(ctx, followed{s}, o)
}

// followed is the session as walarchive.Cluster.
type followed struct{ *Session }

// reconnectTimeout keeps a node that has died from delaying the next copy. The pool would wait minutes for it.
const reconnectTimeout = 10 * time.Second

func (f followed) CollectFacts(ctx context.Context) (etcdops.Facts, error) {
	f.mu.Lock()
	known := f.facts.Nodes // At first there are none, and a connection may wait for the operator.
	f.mu.Unlock()
	connecting, cancel := context.WithTimeout(ctx, reconnectTimeout)
	defer cancel()
	// The collection then does not wait again for a node that did not respond, and reports it.
	remote.Each(known, func(_ int, n etcdops.NodeFacts) error { return f.Connect(connecting, n.Node, func(string) {}) })
	return f.collectWith(ctx, f.collector.CollectEtcd)
}

func (f followed) PollEndpoint(ctx context.Context, n etcdops.NodeFacts) etcdops.EndpointFacts {
	return f.collector.PollEndpoint(ctx, n)
}

func (f followed) RememberSnapshot(snapshot history.Copy) { f.rememberSaved(snapshot) }

func (s *Session) estimateLoss(f etcdops.Facts, v etcdops.Verdict) etcdops.PotentialLoss {
	if !v.Quorum.Holds {
		return etcdops.PotentialLoss{}
	}
	return walarchive.EstimateLoss(f, walarchive.Machine{
		Name: FileName(s.cluster.Name), Saved: f.FilterSaved(s.listLocalBackups().Saved),
		IsNode: slices.ContainsFunc(s.cluster.Nodes, func(n remote.Node) bool { return n.Local }),
	})
}
