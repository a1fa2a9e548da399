// Package readiness sums a diagnosis up in one row: can the cluster be recovered, what would be lost, and what breaks next.
// `novatui status --all`, its metrics and the wizard's list of clusters all show that row.
package readiness

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// State is that of etcd and Kubernetes together.
type State string

// The states.
const (
	Down     State = "down"
	Degraded State = "degraded"
	Unknown  State = "unknown"
	Working  State = "working"
)

// states are in the order of a table, the worst first.
var states = []State{Down, Degraded, Unknown, Working}

// Summary is a cluster's row. What was not seen is zero.
type Summary struct {
	Cluster, Environment string
	// Origin leads a command to the cluster.
	Origin   engine.Origin
	At       time.Time
	State    State
	Headline msg.Msg
	Quorum   etcdops.Quorum
	Loss     etcdops.PotentialLoss
	// QuotaPercent is nil if no member has told its size.
	QuotaPercent *int64
	CertsExpire  time.Time
	// Risks begin with what hurts already.
	Risks risk.List
}

// Summarize takes a verdict that was advised on, and the cluster's unfinished runs.
func Summarize(f etcdops.Facts, v etcdops.Verdict, unfinished []engine.RunInfo) Summary {
	s := Summary{
		Cluster: f.Config.Cluster, Environment: f.Config.Environment, At: f.CollectedAt, State: findState(f, v), Headline: v.Headline,
		Quorum: v.Quorum, Loss: v.PotentialLoss, CertsExpire: f.FindFirstExpiry(time.Time{}),
	}
	if s.State == Working { // Nothing uses one that has expired.
		s.CertsExpire = f.FindFirstExpiry(s.At)
	}
	for _, n := range f.Nodes {
		if n.Endpoint.Answers && (s.QuotaPercent == nil || n.QuotaPercent() > *s.QuotaPercent) {
			s.QuotaPercent = new(n.QuotaPercent())
		}
	}
	s.Risks = listFaults(s.State, v)
	for _, r := range workflows.JudgeRuns(unfinished, f, v) {
		switch text := msg.M("runs.open", "what", r.Title, "run", r.ID); {
		case r.Active:
			v.Risks = append(slices.Clip(v.Risks), risk.New(risk.InProgress, text))
		case r.Standing != engine.Obsolete && r.Standing != engine.Optional:
			s.Risks = append(s.Risks, risk.New(risk.UnfinishedRun, text).FixedBy("repair"))
		}
	}
	s.Risks = append(s.Risks, v.Risks...)
	return s
}

// NewUnchecked returns the row of a cluster that could not be diagnosed.
func NewUnchecked(cluster string, why msg.Msg, at time.Time) Summary {
	return Summary{Cluster: cluster, At: at, State: Unknown, Headline: why, Risks: risk.List{risk.New(risk.Unchecked, why)}}
}

func findState(f etcdops.Facts, v etcdops.Verdict) State {
	switch {
	case v.State == etcdops.ClusterUnknown || !f.Diagnosed() && !f.IsBlank():
		return Unknown
	case !v.Quorum.Holds, v.State == etcdops.ClusterReplaced, v.State == etcdops.ClusterSplit, v.Kubernetes.State == etcdops.KubernetesDown:
		return Down
	case v.State != etcdops.ClusterHealthy, v.Kubernetes.State == etcdops.KubernetesDegraded:
		return Degraded
	}
	return Working
}

// listFaults returns the root causes, or else the headline of a cluster that does not work.
func listFaults(state State, v etcdops.Verdict) (faults risk.List) {
	if state == Unknown {
		return risk.List{risk.New(risk.Unchecked, v.Headline)}
	}
	for _, c := range v.Causes {
		if c.IsRoot() && c.Confidence != etcdops.Possible && c.ID != "healthy" {
			faults = append(faults, risk.New(risk.Fault, c.Title, lists.Without([]string{c.Node}, []string{""})...).FixedBy("repair"))
		}
	}
	if outage := v.StarVault.Outage; !outage.Zero() {
		faults = append(faults, risk.New(risk.Fault, outage))
	}
	if len(faults) == 0 && state != Working {
		faults = append(faults, risk.New(risk.Fault, v.Headline).FixedBy("repair"))
	}
	return risk.Merge(faults)
}

// IsReady reports whether nothing needs doing.
func (s Summary) IsReady() bool { return s.State == Working && !s.Risks.NeedsAction() }

// Compare puts the worse cluster first.
func Compare(a, b Summary) int {
	first := func(s Summary) risk.Risk { return append(slices.Clip(s.Risks), risk.Risk{Kind: risk.Unverified})[0] }
	return cmp.Or(cmp.Compare(slices.Index(states, a.State), slices.Index(states, b.State)), risk.Compare(first(a), first(b)),
		cmp.Compare(len(b.Risks), len(a.Risks)), cmp.Compare(a.Cluster, b.Cluster))
}
