package draft

import (
	"maps"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// DescribeDowntime says whether etcd keeps its quorum while the stages stop members. It returns nothing if they stop
// none, or if the quorum is in doubt.
func DescribeDowntime(stages []engine.Stage, v etcdops.Verdict) msg.Msg {
	stopped := map[string]bool{}
	stopsEtcd, stopsAPI, mostDown := false, false, 0
	for _, stage := range stages {
		down := maps.Clone(stopped) // A restarted member is back before the next one's turn.
		for _, step := range stage.Steps {
			switch kind, node := planning.About(step.ID); kind {
			case planning.StepStop:
				stopped[node], down[node], stopsEtcd = true, true, true
			case planning.StepStart:
				delete(stopped, node)
			case planning.StepRestart:
				down[node], stopsEtcd = true, true
			case planning.StepAPIOff, planning.StepReloadAPI:
				stopsAPI = true
			default:
			}
		}
		mostDown = max(mostDown, countHealthyVoters(v, down))
	}
	switch {
	case !stopsEtcd:
	case v.State == etcdops.ClusterQuorumLost:
		return msg.M("ui.plan.downtime.already")
	case !v.Quorum.Holds, v.Quorum.Healthy < v.Quorum.Needed:
	case mostDown > v.Quorum.Spare():
		return msg.M("ui.plan.downtime.cluster")
	case v.Kubernetes.Writes == etcdops.ClaimFailing, slices.ContainsFunc(v.Members, hasDiverged): // An alarm blocks clients in spite of the quorum.
	case mostDown > 0 || stopsAPI:
		return msg.M("ui.plan.downtime.partial")
	default:
		return msg.M("ui.plan.downtime.none")
	}
	return msg.Msg{}
}

func countHealthyVoters(v etcdops.Verdict, nodes map[string]bool) (count int) {
	for _, m := range v.Members {
		if nodes[m.Node] && m.Healthy && !m.Member.Learner {
			count++
		}
	}
	return count
}

func hasDiverged(m etcdops.MemberVerdict) bool { return m.State == nodeops.StateInconsistent }
