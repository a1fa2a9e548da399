package workflows

import (
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/workflows/draft"
)

// Next is what a repair that follows the recommendations does after a diagnosis.
type Next struct {
	// Works means that nothing is left to repair: etcd is healthy, and Kubernetes works or is not on these nodes.
	Works bool
	// Procedure is empty unless novatui can run the recommendation.
	Procedure nodeops.Procedure
	Nodes     []string
	// Key is equal for the same fix, or none, of the same causes.
	Key string
	// MayPass means that no cause is known, as while components are starting.
	MayPass bool
	// IsUnexplained means that a member is down for no known reason, as is one that crashes and has just been started again.
	IsUnexplained bool
	// NeedsPerson means that all that is left are certain causes for which there is no plan, so waiting changes nothing.
	NeedsPerson bool
	// AwaitsPods means that a webhook refuses writes. After a fix, its pods may only be starting.
	AwaitsPods bool
}

// IsRunnable reports whether there is a procedure to run.
func (n Next) IsRunnable() bool { return n.Procedure != "" }

// ChooseNext returns the next step of a repair, from the results of Advise.
func ChooseNext(v etcdops.Verdict, assessed []Assessed) Next {
	r, k := v.Recommended, v.Kubernetes.State
	// The members that are left are healthy after a node has been reset, and so is one above its quota until the next write.
	isUrgent := r.Unsafe || r.Procedure == nodeops.ProcedureFixCause || r.Procedure == nodeops.ProcedureJoin || r.Procedure == nodeops.ProcedureDefrag
	if v.State == etcdops.ClusterHealthy && !isUrgent && (k == etcdops.KubernetesWorking || k == etcdops.KubernetesAbsent) {
		return Next{Works: true}
	}
	causes := listRootCauses(v)
	a, offered := findAssessed(assessed, r.Procedure)
	if !offered || !canFollow(r, a) {
		return Next{
			Key: fmt.Sprint(causes), MayPass: len(causes) == 0 && !r.Unsafe && v.Quorum.Holds, NeedsPerson: len(causes) > 0 && !isSettling(v),
			IsUnexplained: slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID == "unknown" && c.Node != "" }),
		}
	}
	next := Next{Procedure: r.Procedure, Nodes: r.Nodes}
	if r.Procedure == nodeops.ProcedureFixCause {
		next.Nodes, next.AwaitsPods = a.Nodes, slices.IndexFunc(v.Causes, isRefusal) == 0
	}
	next.Key = fmt.Sprint(r.Procedure, next.Nodes, causes)
	if ScopeOf(r.Procedure) == AllNodes {
		next.Nodes = nil
	}
	return next
}

// DescribeWorking returns the last words of a repair, for a verdict whose Next works.
func DescribeWorking(v etcdops.Verdict, isRepaired bool) msg.Msg {
	works := v.Kubernetes.State == etcdops.KubernetesWorking
	said := msg.M("fix.loop.works", "repaired", isRepaired, "kubernetes", works, "unverified", works && v.Kubernetes.Deploys != etcdops.ClaimWorking)
	// kubectl on a node is how the operator will check the result.
	broken := v.Risks.Select(risk.Kubeconfig, risk.StaleLease, risk.Upgrade).ListWarnings()
	return draft.JoinSentences(append([]msg.Msg{said}, broken...)...)
}

// canFollow reports whether a recommendation can be planned and run as it stands.
func canFollow(r etcdops.Recommendation, a Assessed) bool {
	lacksSource := r.Procedure == nodeops.ProcedureRestore && r.Snapshot == "" && r.Recovery != etcdops.RecoveryRescue
	return (a.Verdict != Blocked || lacksOnlyPassword(a)) && a.Runbook == "" && !lacksSource && slices.Contains(Repairs(), string(r.Procedure))
}

// listRootCauses returns the causes that no other explains, and the nodes that were not reached, which have none.
func listRootCauses(v etcdops.Verdict) []string {
	var causes []string
	for _, c := range v.Causes {
		if c.IsRoot() && c.Confidence != etcdops.Possible && c.ID != "healthy" {
			causes = append(causes, fmt.Sprint(c.Node, ": ", msg.New("en").S(c.Title), c.ListBlamed()))
		}
	}
	for _, m := range v.Members {
		if m.State == nodeops.StateUnreachable || m.State == nodeops.StateNoAccess {
			causes = append(causes, m.Node+": "+string(m.State))
		}
	}
	slices.Sort(causes)
	return causes
}

func isRefusal(c etcdops.Cause) bool { return c.ID == "write-refused" }

// isSettling reports whether anything in a diagnosis may end by itself, as it does while components start.
func isSettling(v etcdops.Verdict) bool {
	mayEnd := func(c etcdops.Cause) bool {
		// A webhook that refuses writes may run in a pod that is starting.
		return c.IsRoot() && (c.Symptom || c.Confidence == etcdops.Likely || isRefusal(c))
	}
	// A crash loop counts as starting too, but has a cause.
	isStarting := func(m etcdops.MemberVerdict) bool {
		return (m.State == nodeops.StateStarting || m.State == nodeops.StateLearner) && !slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool {
			return c.Node == m.Node && c.Confidence == etcdops.Certain && (c.Data || c.Outside)
		})
	}
	return slices.ContainsFunc(v.Causes, mayEnd) || slices.ContainsFunc(v.Members, isStarting)
}

const (
	// SettleLimit outlasts the start of a control plane and its leader elections.
	SettleLimit = 90 * time.Second
	// SettleInterval is the pause between two diagnoses while a Loop waits.
	SettleInterval = 3 * time.Second
	// maxFixes ends a loop in which each fix brings up another cause.
	maxFixes = 12
	// maxStalePlans ends a loop on a cluster that never stays as it was planned on.
	maxStalePlans = 3
	// maxUnexplained is how many diagnoses it takes a member in a crash loop to crash again, and to log why.
	maxUnexplained = 4
)

// Decision is what a Loop does after a diagnosis.
type Decision int

// The decisions. Those from StopByHand on leave the next step to the operator.
const (
	RunNext      Decision = iota // plan the recommended fix
	Settle                       // diagnose again after SettleInterval
	NothingToFix                 // the cluster works, and no fix has run
	Repaired                     // the cluster works after a fix
	StopByHand                   // novatui cannot run what is recommended
	StopUnknown                  // no cause is known, but the cluster was not seen to work
	StopTried                    // the recommended fix has run for these causes
	StopLimit                    // too many fixes have run
)

// Loop makes the decisions of a repair that follows the recommendations, for `novatui repair` and for the wizard.
// The zero Loop acts on its first diagnosis.
type Loop struct {
	// tried has the key of each recommended fix that has run.
	tried []string
	// stalePlans counts the plans that were out of date before they began.
	stalePlans int
	// unexplained counts the diagnoses before any change that had such a member.
	unexplained int
	// waitUntil is zero while no wait is under way, and hasChanged tells a wait after a change from the first one.
	waitUntil  time.Time
	hasChanged bool
	// lastKey is that of the previous diagnosis in this wait.
	lastKey string
}

// StartLoop returns a Loop that first waits for a cluster in which no cause is known.
func StartLoop(now time.Time) Loop { return Loop{waitUntil: now.Add(SettleLimit)} }

// RecordRun notes that a run has completed. key is that of the Next which it has followed, or empty for any other run.
func (l *Loop) RecordRun(key string, now time.Time) {
	if key != "" {
		l.tried = append(l.tried, key)
	}
	l.beginWait(now)
}

// RecordStalePlan notes that the cluster has changed between a plan and its start, as it does in the first seconds of
// a fault, and reports whether to diagnose again.
func (l *Loop) RecordStalePlan(now time.Time) bool {
	l.stalePlans++
	l.beginWait(now)
	return l.stalePlans <= maxStalePlans
}

func (l *Loop) beginWait(now time.Time) {
	l.waitUntil, l.hasChanged, l.lastKey = now.Add(SettleLimit), true, ""
}

// HasFixed reports whether a recommended fix has run since the cluster last worked.
func (l *Loop) HasFixed() bool { return len(l.tried) > 0 }

// Decide takes each diagnosis once. A cluster that works ends the incident, so the next one starts with no fix tried.
func (l *Loop) Decide(next Next, now time.Time) Decision {
	if next.Works {
		hasFixed := l.HasFixed()
		if *l = (Loop{}); hasFixed {
			return Repaired
		}
		return NothingToFix
	}
	if now.Before(l.waitUntil) && l.shouldWait(next) {
		l.lastKey = next.Key
		return Settle
	}
	l.waitUntil = time.Time{}
	switch {
	case next.MayPass:
		return StopUnknown
	case !next.IsRunnable():
		return StopByHand
	case slices.Contains(l.tried, next.Key):
		return StopTried
	case len(l.tried) >= maxFixes:
		return StopLimit
	}
	return RunNext
}

// shouldWait reports whether a diagnosis may be that of components which are still starting. After a run they can look
// like a new fault, so the same has to be found twice in a row. A fix that has run may yet take effect.
func (l *Loop) shouldWait(next Next) bool {
	if !l.hasChanged {
		if next.IsUnexplained {
			l.unexplained++
		}
		return next.MayPass || next.IsUnexplained && l.unexplained <= maxUnexplained
	}
	isConclusive := next.NeedsPerson || next.IsRunnable() && !next.AwaitsPods && !slices.Contains(l.tried, next.Key)
	return !isConclusive || next.Key != l.lastKey
}
