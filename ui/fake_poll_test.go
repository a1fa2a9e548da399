package ui

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func busy(f *fake) { f.busy = true }

// countWrites returns how many revisions the cluster has written since the epoch.
func (f *fake) countWrites() float64 {
	t := f.now().Sub(epoch).Seconds()
	if f.busy {
		return 120*t + 400*math.Sin(t/7)
	}
	return t
}

func (f *fake) PollForScreen(_ context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	now, _ := f.facts().NodeByName(n.Node)
	now.Endpoint.Hash = ""
	now.Endpoint.Revision += int64(f.countWrites())
	return now.Endpoint
}

func (f *fake) PollService(_ context.Context, n nodeops.NodeFacts) nodeops.ServiceFacts {
	now, _ := f.facts().NodeByName(n.Node)
	return now.Service
}

func (f *fake) Readyz(_ context.Context, node string) nodeops.ReadyzFacts {
	now, _ := f.facts().NodeByName(node)
	return now.Readyz
}

func (f *fake) ReadMetrics(_ context.Context, n nodeops.NodeFacts) ([]byte, error) {
	count := math.Floor(f.countWrites())
	seconds, fast := 0.004*f.now().Sub(epoch).Seconds()*120, count
	if n.Node == "master-3" && f.busy {
		seconds, fast = 5*seconds, math.Floor(count*0.6)
	}
	const name = "\netcd_disk_wal_fsync_duration_seconds_"
	return fmt.Appendf(nil, name+`bucket{le="0.016"} %g`+name+"sum %g"+name+"count %g\n", fast, seconds, count), nil
}

func (f *fake) MeasureUsage(_ context.Context, n nodeops.NodeFacts) etcdops.UsageFacts {
	u := etcdops.UsageFacts{
		Node: n.Node, QuotaBytes: n.Quota(), SizeBytes: 151e6, LiveBytes: 80e6, HistoryBytes: 18e6, FreeBytes: 53e6,
		Usage: kubeobject.Usage{
			Kinds:      []kubeobject.Share{{Name: "Event", Bytes: 41e6}, {Name: "Secret", Objects: 80, Bytes: 19e6}, {Name: "Pod", Bytes: 9e6}},
			Namespaces: []kubeobject.Share{{Name: "shop", Bytes: 60e6}, {Name: "kube-system", Bytes: 11e6}},
			Writers:    []kubeobject.Share{{Name: "kubelet", Bytes: 40e6}, {Name: "helm", Bytes: 19e6}},
			Largest:    []kubeobject.Weight{{Object: kubeobject.Object{Kind: "Secret", Namespace: "shop", Name: "chart"}, Bytes: 1e6, Writer: "helm"}},
		},
	}
	if f.noWriters {
		u.Writers = nil
	}
	return u
}

// WatchDeletions returns at once, because the driver runs one command at a time. Without an error the watch counts as open.
func (f *fake) WatchDeletions(_ context.Context, _ nodeops.NodeFacts, report func([]kubeobject.Object)) error {
	report(f.deleted)
	f.deleted = nil
	return nil
}

func (f *fake) ListProbedNodes(time.Time) []nodeops.NodeFacts { return f.facts().Nodes[:1] }

func deletions(f *fake) {
	f.deleted = []kubeobject.Object{{Kind: "Deployment", Namespace: "shop", Name: "web"}, {Kind: "Pod", Namespace: "shop", Name: "web-1"}, {Kind: "Namespace", Name: "shop"}}
}
