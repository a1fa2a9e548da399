package session

import (
	"context"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/view/monitor"
)

var _ monitor.Source = (*Desk)(nil)

// PollEndpoint implements monitor.Source.
func (d *Desk) PollEndpoint(ctx context.Context, n etcdops.NodeFacts) etcdops.EndpointFacts {
	return d.collector.PollEndpoint(ctx, n)
}

// PollReadyz implements monitor.Source.
func (d *Desk) PollReadyz(ctx context.Context, n etcdops.NodeFacts) etcdops.ReadyzFacts {
	return d.collector.Readyz(ctx, n.Node)
}

// ReadMetrics implements monitor.Source.
func (d *Desk) ReadMetrics(ctx context.Context, n etcdops.NodeFacts) ([]byte, error) {
	return d.collector.ReadMetrics(ctx, n)
}

// MeasureUsage implements monitor.Source.
func (d *Desk) MeasureUsage(ctx context.Context, n etcdops.NodeFacts) etcdops.UsageFacts {
	return d.collector.MeasureUsage(ctx, n)
}
