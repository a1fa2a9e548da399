package etcdops

import (
	"github.com/novatui/novatui/etcdops/nodeops"
)

// MayBeCutOff reports whether the member of a node runs, or tries to, without being part of a quorum.
func (f Facts) MayBeCutOff(n nodeops.NodeFacts) bool {
	_, listed := f.MemberOf(n.Node)
	e := n.Endpoint
	runs := n.Service.Up() || len(n.Running) > 0
	return listed && n.Reachable && runs && !n.Unasked() && !e.Healthy && (e.LeaderID == "" || !e.Learner && !e.Denied)
}
