package collect

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

func (p *clientPool) fillHashes(ctx context.Context, f *etcdops.Facts) {
	// The revisions of another cluster say nothing: the data of these may not go back so far.
	main := mainCluster(f, nil)
	f.HashRevision = commonRevision(slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return n.Endpoint.ClusterID != main }))
	if f.HashRevision == 0 {
		f.HashRevision = commonRevision(f.Nodes)
	}
	if f.HashRevision > 0 {
		remote.Each(f.Nodes, func(i int, _ nodeops.NodeFacts) error {
			p.fillHash(ctx, &f.Nodes[i], f.HashRevision)
			return nil
		})
	}
}

// commonRevision is the revision at which the members' hashes can be compared:
// the lowest of those that answer. It is 0 with fewer than two of them.
func commonRevision(nodes []nodeops.NodeFacts) int64 {
	var lowest int64
	count := 0
	for _, n := range nodes {
		if !n.Endpoint.Answers || n.Endpoint.Learner || n.Endpoint.Revision <= 0 {
			continue
		}
		count++
		if lowest == 0 || n.Endpoint.Revision < lowest {
			lowest = n.Endpoint.Revision
		}
	}
	if count < 2 {
		return 0
	}
	return lowest
}

// fillHash takes the hash of a member at a revision. A member that has already
// compacted that revision, or is a learner, has none.
func (p *clientPool) fillHash(ctx context.Context, n *nodeops.NodeFacts, revision int64) {
	if !n.Endpoint.Answers || n.Endpoint.Learner || n.Endpoint.Via != "" {
		return
	}
	p.mu.Lock()
	e := p.open[route{n.Node, n.Endpoint.ClientURL}]
	p.mu.Unlock()
	if e == nil {
		return
	}
	hash, compact, err := e.hash(ctx, allowForHash(ctx, n.Endpoint.DBSize), revision)
	if err != nil {
		n.Endpoint.HashError = remote.Clean(err.Error())
		return
	}
	n.Endpoint.Hash, n.Endpoint.CompactRevision = hash, compact
}

// AllowForColdRead returns how long etcd may take to read a database that does not stay in the page cache. etcd
// reads ahead only when it maps the file. Evicted pages come back one at a time (bbolt's MADV_RANDOM).
func AllowForColdRead(sizeBytes int64) time.Duration {
	const bytesPerSecond, largest = 10e6, 30e9 // The size comes from the wire.
	return time.Duration(min(max(sizeBytes, 0), largest)/bytesPerSecond) * time.Second
}

// allowForHash returns how long to wait for a member's hash. A diagnosis can do without it. A caller that waits until
// a deadline gives it most of that time: etcd does not stop hashing for a client that has left, so a retry is slower.
func allowForHash(ctx context.Context, sizeBytes int64) time.Duration {
	const cachedSpeedup = 10
	cold := AllowForColdRead(sizeBytes)
	if deadline, ok := ctx.Deadline(); ok {
		return min(max(hashTimeout, cold), time.Until(deadline)*3/4)
	}
	return max(hashTimeout, cold/cachedSpeedup)
}
