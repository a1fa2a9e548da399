package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/baseline"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// hasBaseline reports whether the nodes' files are the operator's. Elsewhere a distribution or an operator writes them.
func hasBaseline(f etcdops.Facts) bool {
	return f.Diagnosed() && !f.IsBlank() && !f.Platform().Foreign() && !f.Platform().Traits().Operated
}

// withChanges judges again with the changes on the broken nodes, unless a procedure is recommended that needs no file fixed.
func (p *prober) withChanges(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) (etcdops.Facts, etcdops.Verdict, error) {
	suspects := map[string][]string{}
	for _, n := range f.ControlPlane.Nodes {
		if programs := planecheck.ListSuspects(f, v, n.Name); len(programs) > 0 {
			suspects[n.Name] = programs
		}
	}
	mayBeFile := slices.Contains([]nodeops.Procedure{nodeops.ProcedureNone, nodeops.ProcedureFixCause}, v.Recommended.Procedure)
	if len(suspects) == 0 || !mayBeFile || !hasBaseline(f) {
		return f, v, nil
	}
	f, _ = p.collector.Baselines().AddChanges(ctx, f, suspects) // The verdict then does without a node's changes.
	f, err := p.keep(f, ctx.Err())
	if err != nil {
		return f, v, err
	}
	f, v = p.judgeKept(f)
	return f, v, nil
}

// AddChanges returns a diagnosis with the changes on all nodes, also on those that work.
func (s *Session) AddChanges(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) (etcdops.Facts, etcdops.Verdict, error) {
	suspects := map[string][]string{}
	for _, n := range f.ControlPlane.Nodes {
		suspects[n.Name] = planecheck.ListSuspects(f, v, n.Name)
	}
	if !hasBaseline(f) {
		return f, v, nil
	}
	f, err := s.collector.Baselines().AddChanges(ctx, f, suspects)
	return f, s.prober.judgeFacts(f), err
}

// RecordBaseline writes the record of each node that a diagnosis has seen serve. That is a service on the side, and a
// node that cannot take it, as with a full disk, keeps the record that it has.
func (s *Session) RecordBaseline(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) {
	s.prober.recordBaseline(ctx, f, v)
}

// RecordAll is RecordBaseline if the entire control plane has worked for long enough to be recorded, and reports whether it has.
func (s *Session) RecordAll(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) bool {
	isYoung := func(c controlplane.Component) bool { return c.Younger(baseline.SettleTime + time.Second) }
	if v.Kubernetes.State != etcdops.KubernetesWorking || slices.ContainsFunc(f.ControlPlane.Nodes, func(n controlplane.Node) bool {
		return slices.ContainsFunc(n.Components, isYoung)
	}) {
		return false
	}
	s.RecordBaseline(ctx, f, v)
	return true
}

func (p *prober) recordBaseline(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) {
	if !hasBaseline(f) || v.Kubernetes.Data == etcdops.DataEmpty || v.State != etcdops.ClusterHealthy {
		return
	}
	var serving []string
	for _, n := range v.Kubernetes.Nodes {
		if _, probed := f.ControlPlane.Node(n.Node); probed && n.Serves() && len(v.CausesOn(n.Node)) == 0 {
			serving = append(serving, n.Node)
		}
	}
	_ = p.collector.Baselines().Record(ctx, f, serving)
}

// Inspect is Diagnose for a person who asks how the cluster is. On one that works, it also finds the edits that the next
// restart will meet. A node that cannot be read has none.
func (s *Session) Inspect(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	f, v, err := s.Diagnose(ctx)
	if err == nil && v.State == etcdops.ClusterHealthy && !v.Kubernetes.IsBroken() {
		f, v, _ = s.AddChanges(ctx, f, v)
	}
	return f, v, cmp.Or(err, ctx.Err())
}
