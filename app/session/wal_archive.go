package session

import (
	"context"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// FollowWAL copies the cluster's WAL into a directory until the context ends.
func (s *Session) FollowWAL(ctx context.Context, o walarchive.Options) error {
	o.Name, o.Scratch = FileName(s.cluster.Name), string(s.Dirs)
	return walarchive.Follow(ctx, followed{s.conns, s.prober, s.backups}, o)
}

// followed is the session as walarchive.Cluster.
type followed struct {
	*connections
	prober  *prober
	backups *localBackups
}

// reconnectTimeout keeps a node that has died from delaying the next copy. The pool would wait minutes for it.
const reconnectTimeout = 10 * time.Second

func (f followed) CollectFacts(ctx context.Context) (etcdops.Facts, error) {
	known, _ := f.prober.peek() // At first it has no nodes, and a connection may wait for the operator.
	connecting, cancel := context.WithTimeout(ctx, reconnectTimeout)
	defer cancel()
	// The collection then does not wait again for a node that did not respond, and reports it.
	remote.Each(known.Nodes, func(_ int, n nodeops.NodeFacts) error { return f.connect(connecting, n.Node, func(string) {}) })
	return f.prober.collectWith(ctx, f.prober.collector.CollectEtcd)
}

func (f followed) PollEndpoint(ctx context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return f.prober.collector.PollEndpoint(ctx, n)
}

func (f followed) RememberSnapshot(snapshot etcddb.Copy) { f.backups.remember(snapshot, time.Time{}) }
