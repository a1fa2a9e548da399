package collect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// depth says how much of a large database a look reads. etcd reads all of it for a hash.
type depth int

const (
	// thorough hashes every time, as the checks and the verification of a run do.
	thorough depth = iota
	// diagnostic takes a recent hash of the same members.
	diagnostic
	// glancing needs no hash while nothing else is wrong.
	glancing
)

const (
	// defaultQuota is etcd's. Only a database beyond it counts as large, because the others are hashed in a second or two.
	defaultQuota = 2 << 30
	hashesLast   = 5 * time.Minute
)

// hasher compares the members' data.
type hasher struct {
	clients    *clientPool
	largeBytes int64
	agreed     atomic.Pointer[agreedHash]
}

// agreedHash is a hash that all responding members had.
type agreedHash struct {
	at                  time.Time
	members, hash       string
	revision, compacted int64
}

func isHashable(n nodeops.NodeFacts) bool {
	return n.Endpoint.Answers && !n.Endpoint.Learner && n.Endpoint.Via == ""
}

// identifyMembers returns a text that changes when a member restarts, joins, leaves or raises an alarm.
func identifyMembers(nodes []nodeops.NodeFacts) string {
	var b strings.Builder
	for _, n := range nodes {
		if e := n.Endpoint; isHashable(n) {
			fmt.Fprintln(&b, n.Node, e.ClusterID, e.MemberID, e.RaftTerm, e.Alarms, n.Service.MainPID, n.Service.Restarts)
		}
	}
	return b.String()
}

func (h *hasher) fill(ctx context.Context, f *etcdops.Facts, d depth) {
	// The revisions of another cluster say nothing: the data of these may not go back so far.
	main := mainCluster(f, nil)
	f.HashRevision = commonRevision(slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return n.Endpoint.ClusterID != main }))
	if f.HashRevision == 0 {
		f.HashRevision = commonRevision(f.Nodes)
	}
	if f.Unhashed = false; f.HashRevision == 0 || d != thorough && h.spare(ctx, f, d) {
		return
	}
	remote.Each(f.Nodes, func(i int, _ nodeops.NodeFacts) error {
		h.clients.fillHash(ctx, &f.Nodes[i], f.HashRevision)
		return nil
	})
	h.agreed.Store(findAgreed(*f))
}

// spare does without hashing large databases that have the same number of keys, if the look allows it.
func (h *hasher) spare(ctx context.Context, f *etcdops.Facts, d depth) bool {
	last := h.agreed.Load()
	isRecent := last != nil && time.Since(last.at) < hashesLast && last.members == identifyMembers(f.Nodes)
	isSound := lists.All(f.Nodes, func(n nodeops.NodeFacts) bool {
		e := n.Endpoint
		return e.Healthy && len(e.Alarms) == 0 && e.ClusterID == f.Nodes[0].Endpoint.ClusterID || n.Reachable && n.Service.Missing && !e.Answers
	})
	isLarge := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.DBSize > h.largeBytes })
	if !isLarge || !isRecent && (d != glancing || !isSound) || !h.clients.haveSameCount(ctx, *f) {
		return false
	}
	if f.Unhashed = !isRecent; f.Unhashed {
		f.HashRevision = 0
		return true
	}
	f.HashRevision = last.revision
	for i, n := range f.Nodes {
		if isHashable(n) {
			f.Nodes[i].Endpoint.Hash, f.Nodes[i].Endpoint.CompactRevision = last.hash, last.compacted
		}
	}
	return true
}

// findAgreed returns nil unless all responding members have one hash.
func findAgreed(f etcdops.Facts) *agreedHash {
	first, _ := lists.Find(f.Nodes, isHashable)
	e := first.Endpoint
	if e.Hash == "" || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return isHashable(n) && (n.Endpoint.Hash != e.Hash || n.Endpoint.CompactRevision != e.CompactRevision)
	}) {
		return nil
	}
	return &agreedHash{at: time.Now(), members: identifyMembers(f.Nodes), hash: e.Hash, revision: f.HashRevision, compacted: e.CompactRevision}
}

// haveSameCount reports whether the members have as many keys at the common revision. etcd counts them in memory.
func (p *clientPool) haveSameCount(ctx context.Context, f etcdops.Facts) bool {
	nodes := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return !isHashable(n) })
	counts := make([]int64, len(nodes))
	errs := remote.Each(nodes, func(i int, n nodeops.NodeFacts) error {
		e, err := p.endpointOf(n)
		if err == nil {
			counts[i], err = e.countKeys(ctx, hashTimeout, f.HashRevision)
		}
		return err
	})
	return errors.Join(errs...) == nil && len(slices.Compact(counts)) == 1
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
	if !isHashable(*n) {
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
