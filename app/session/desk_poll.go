package session

import (
	"context"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
)

var _ monitor.Source = (*Desk)(nil)

// PollEndpoint implements monitor.Source.
func (d *Desk) PollEndpoint(ctx context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return d.collector.PollForScreen(ctx, n)
}

// PollService implements monitor.Source.
func (d *Desk) PollService(ctx context.Context, n nodeops.NodeFacts) nodeops.ServiceFacts {
	return d.collector.PollService(ctx, n)
}

// PollReadyz implements monitor.Source.
func (d *Desk) PollReadyz(ctx context.Context, n nodeops.NodeFacts) nodeops.ReadyzFacts {
	return d.collector.Readyz(ctx, n.Node)
}

// ReadMetrics implements monitor.Source.
func (d *Desk) ReadMetrics(ctx context.Context, n nodeops.NodeFacts) ([]byte, error) {
	return d.collector.ReadMetrics(ctx, n)
}

// MeasureUsage implements monitor.Source.
func (d *Desk) MeasureUsage(ctx context.Context, n nodeops.NodeFacts) etcdops.UsageFacts {
	return d.collector.MeasureUsage(ctx, n)
}

// WatchDeletions implements feature.DeletionWatcher.
func (d *Desk) WatchDeletions(ctx context.Context, n nodeops.NodeFacts, report func([]kubeobject.Object)) error {
	return d.collector.WatchDeletions(ctx, n, report)
}

// ListProbedNodes implements feature.ProbeLister.
func (d *Desk) ListProbedNodes(since time.Time) []nodeops.NodeFacts {
	return d.collector.ListProbedNodes(since)
}

// ReadLiveKey returns the value that the cluster serves for a key, or nil if it has none.
func (d *Desk) ReadLiveKey(ctx context.Context, key string) ([]byte, error) {
	f, err := d.LastFacts(ctx)
	if err != nil {
		return nil, err
	}
	served, ok := f.Served()
	if !ok {
		return nil, msg.Error{Msg: msg.M("ui.snapshots.diff.no-member")}
	}
	n, _ := f.NodeByName(served.Node)
	return d.collector.ReadKey(ctx, n, key)
}
