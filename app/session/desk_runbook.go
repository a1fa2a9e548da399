package session

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// Units and endpoints are polled every watchPollEvery. The probe costs far more, so it runs when a poll shows a
	// change, and otherwise every watchProbeEvery.
	watchPollEvery  = time.Second
	watchProbeEvery = 4 * time.Second
	// watchConnectTimeout is how long a probe waits for a node that has no connection.
	watchConnectTimeout = 300 * time.Millisecond
	watchReconnectEvery = 5 * time.Second
)

// PlanAgain implements backend.Guide. The request keeps its snapshot, so a replay or a rescue is not repeated.
func (d *Desk) PlanAgain(ctx context.Context, p engine.Plan, overrides map[string]string) (engine.Plan, error) {
	opened, err := workflows.Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	opened.Request.Overrides = overrides
	d.planning.Lock()
	defer d.planning.Unlock()
	return d.buildPlan(ctx, opened.Request)
}

// WatchEtcd implements backend.Guide. It connects apart from probing: a node that is down or rebooting would hold up
// every probe, and with it a warning about another node.
func (d *Desk) WatchEtcd(ctx context.Context, record func(monitor.Probe)) {
	jobs := []func(){func() { d.probeRepeatedly(ctx, record) }}
	for _, n := range d.cluster.Nodes {
		jobs = append(jobs, func() { d.stayConnected(ctx, n.Name) })
	}
	remote.Each(jobs, func(_ int, job func()) error { job(); return nil })
}

func (d *Desk) stayConnected(ctx context.Context, node string) {
	for ok := true; ok; ok = ctxio.Sleep(ctx, watchReconnectEvery) == nil {
		_, _ = looking{d.conns}.Conn(ctx, node) // The probe reports a node without a connection.
	}
}

func (d *Desk) probeRepeatedly(ctx context.Context, record func(monitor.Probe)) {
	collector := d.prober.newCollector(d.cluster, impatientConns{d.conns})
	defer func() { _ = collector.Close() }()
	for {
		facts, err := collector.CollectEtcd(ctx)
		if err != nil { // ctx has ended: the failure of a node is in its facts.
			return
		}
		record(monitor.Probe{Facts: facts, Verdict: diagnosis.Diagnose(facts)})
		awaitChange(ctx, collector, facts)
	}
}

// awaitChange returns when a poll differs from facts, or the next probe is due.
func awaitChange(ctx context.Context, collector *collect.Collector, facts etcdops.Facts) {
	for due := time.Now().Add(watchProbeEvery); ctxio.Sleep(ctx, watchPollEvery) == nil && time.Now().Before(due); {
		polled, err := collector.Status(ctx, facts)
		if err != nil || !slices.EqualFunc(facts.Nodes, polled.Nodes, isUnchanged) {
			return
		}
	}
}

func isUnchanged(a, b nodeops.NodeFacts) bool {
	return a.Service.State == b.Service.State && a.Service.MainPID == b.Service.MainPID &&
		a.Endpoint.ClusterID == b.Endpoint.ClusterID && a.Endpoint.Healthy == b.Endpoint.Healthy
}

// impatientConns gives up on a node that has no connection yet.
type impatientConns struct{ *connections }

// Conn implements etcdops.Conns.
func (c impatientConns) Conn(ctx context.Context, node string) (remote.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, watchConnectTimeout)
	defer cancel()
	return looking(c).Conn(ctx, node)
}

// FindRootProgram returns the program by which commands on a node become root's, or nothing if they need none.
func (d *Desk) FindRootProgram(ctx context.Context, node string) (string, error) {
	if _, err := (looking{d.conns}).Conn(ctx, node); err != nil {
		return "", fmt.Errorf("connecting to %s: %w", node, err)
	}
	return d.conns.pool.FindRootProgram(node), nil
}
