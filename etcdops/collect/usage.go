package collect

import (
	"context"
	"math"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// usageLimit is how long a node may read its database: 8 GiB from the page cache take less.
const usageLimit = 30 * time.Second

// keptUsage is the last measurement. A run and the wizard collect facts again and again.
type keptUsage struct {
	usage    etcdops.UsageFacts
	at       time.Time
	revision int64
}

// usageMeter measures what fills a database, and keeps the result while the database stays as it is.
type usageMeter struct {
	access *nodeAccess

	mu   sync.Mutex
	last keptUsage
}

// fill measures the fullest database if the quota is reached or near.
func (m *usageMeter) fill(ctx context.Context, f *etcdops.Facts) {
	var n nodeops.NodeFacts
	alarm := len(f.OutOfSpace()) > 0
	for _, other := range f.Nodes {
		if other.Reachable && other.Endpoint.Answers && other.QuotaPercent() > n.QuotaPercent() {
			n = other
		}
	}
	if n.Node == "" || m.access.programs == nil || !alarm && !n.NearQuota() && n.TightQuota().Zero() {
		return
	}
	m.mu.Lock()
	kept := m.last
	m.mu.Unlock()
	// Under the alarm only a deletion moves the revision, and that is what the operator wants to see.
	sameData := kept.revision == n.Endpoint.Revision || !alarm && time.Since(kept.at) < closerLasts
	if !sameData || kept.usage.QuotaBytes != n.Quota() || (kept.usage.SizeBytes-n.Endpoint.DBSize)/(n.Quota()/20+1) != 0 {
		kept = keptUsage{m.access.measureUsage(ctx, n), time.Now(), n.Endpoint.Revision}
		m.mu.Lock()
		m.last = kept
		m.mu.Unlock()
	}
	f.Usage = kept.usage
}

func (a *nodeAccess) measureUsage(ctx context.Context, n nodeops.NodeFacts) etcdops.UsageFacts {
	e := n.Endpoint
	u := etcdops.UsageFacts{Node: n.Node, QuotaBytes: n.Quota(), SizeBytes: e.DBSize, FreeBytes: e.FreeInside()}
	request := &protocol.Usage{File: path.Join(n.Data.Actual(), "member/snap/db"), Registry: n.Platform.Traits().Registry}
	m, err := queryAgent(ctx, a, n, request, callLimits{timeout: usageLimit})
	if err != nil {
		u.Error = nodeops.TruncateLine(remote.OneLine(err.Error()))
		return u
	}
	// What a compaction has freed counts as in use until the next write, which the alarm refuses. A defragmentation
	// fills small pages to 90%, so that the overhead of live data cannot be much more than this.
	const maxOverhead = 1.25
	inUse, total := float64(e.DBSize-u.FreeBytes), float64(max(1, m.LiveBytes+m.HistoryBytes))
	overhead := math.Min(inUse/total, maxOverhead)
	u.LiveBytes, u.HistoryBytes = int64(overhead*float64(max(0, m.LiveBytes))), int64(overhead*float64(max(0, m.HistoryBytes)))
	u.FreeBytes = max(0, u.SizeBytes-u.LiveBytes-u.HistoryBytes)
	u.Usage = cleanUsage(m.Usage)
	return u
}

// cleanUsage makes the names safe to show: any user of the cluster may have chosen them.
func cleanUsage(u kubeobject.Usage) kubeobject.Usage {
	clean := func(names ...*string) {
		for _, name := range names {
			*name = nodeops.TruncateLine(remote.OneLine(*name))
		}
	}
	for _, shares := range [][]kubeobject.Share{u.Kinds, u.Namespaces, u.Writers} {
		for i := range shares {
			clean(&shares[i].Name)
		}
	}
	for i := range u.Largest {
		w := &u.Largest[i]
		clean(&w.Kind, &w.Namespace, &w.Name, &w.Writer)
	}
	for i := range u.Groups {
		g := &u.Groups[i]
		clean(&g.Kind, &g.Namespace, &g.Writer)
		if slices.ContainsFunc(g.Names, func(name string) bool { return nodeops.CheckObjectName(name) != nil }) {
			g.Names, g.NamedBytes = nil, 0
		}
	}
	return u
}
