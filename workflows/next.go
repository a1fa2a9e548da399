package workflows

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// Next is what a repair that follows the recommendations does after a diagnosis.
type Next struct {
	// Works means that nothing is left to repair: etcd is healthy, and Kubernetes works or is not on these nodes.
	Works bool
	// Procedure is empty unless novatui can run the recommendation.
	Procedure etcdops.Procedure
	Nodes     []string
	// Key is equal for the same fix of the same causes, which is not tried twice.
	Key string
	// MayPass means that no cause is known, as while components are starting.
	MayPass bool
}

// IsRunnable reports whether there is a procedure to run.
func (n Next) IsRunnable() bool { return n.Procedure != "" }

// ChooseNext returns the next step of a repair, from the results of Advise.
func ChooseNext(v etcdops.Verdict, assessed []Assessed) Next {
	r, k := v.Recommended, v.Kubernetes.State
	// The members that are left are healthy after a node has been reset.
	isLeft := r.Unsafe || r.Procedure == etcdops.ProcedureFixCause || r.Procedure == etcdops.ProcedureJoin
	if v.State == etcdops.ClusterHealthy && !isLeft && (k == etcdops.KubernetesWorking || k == etcdops.KubernetesAbsent) {
		return Next{Works: true}
	}
	causes := listRootCauses(v)
	a, offered := findAssessed(assessed, r.Procedure)
	if !offered || !canFollow(r, a) {
		return Next{MayPass: len(causes) == 0 && !r.Unsafe && v.Quorum.Holds}
	}
	next := Next{Procedure: r.Procedure, Nodes: r.Nodes}
	if r.Procedure == etcdops.ProcedureFixCause {
		next.Nodes = a.Nodes
	}
	next.Key = fmt.Sprint(r.Procedure, next.Nodes, causes)
	if ScopeOf(r.Procedure) == AllNodes {
		next.Nodes = nil
	}
	return next
}

// canFollow reports whether a recommendation can be planned and run as it stands.
func canFollow(r etcdops.Recommendation, a Assessed) bool {
	lacksSource := r.Procedure == etcdops.ProcedureRestore && r.Snapshot == "" && r.Recovery != etcdops.RecoveryRescue
	return (a.Verdict != Blocked || lacksOnlyPassword(a)) && a.Runbook == "" && !lacksSource && slices.Contains(Repairs(), string(r.Procedure))
}

func listRootCauses(v etcdops.Verdict) []string {
	var causes []string
	for _, c := range v.Causes {
		if c.IsRoot() && c.Confidence != etcdops.Possible && c.ID != "healthy" {
			causes = append(causes, c.Node+": "+msg.New("en").S(c.Title))
		}
	}
	slices.Sort(causes)
	return causes
}
