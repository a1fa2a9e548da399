package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestDowntimeFollowsTheQuorum(t *testing.T) {
	f, degraded := needsRejoin()
	rejoin := mustBuild(t, noSite{}, f, degraded, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}})
	if got := rejoin.Downtime.ID; got != "ui.plan.downtime.none" {
		t.Errorf("replacing a member that is down: %q", got)
	}
	_, healthy := factsOf(3)
	for _, c := range []struct {
		verdict    etcdops.Verdict
		kind, want string
	}{
		{healthy, "restart", "ui.plan.downtime.partial"},
		{healthy, "stop", "ui.plan.downtime.cluster"},
		{healthy, "env", ""},
		{etcdops.Verdict{Quorum: healthy.Quorum, Members: []etcdops.MemberVerdict{{State: nodeops.StateInconsistent}}}, "restart", ""},
		{etcdops.Verdict{Quorum: etcdops.Quorum{Voters: 3, Healthy: 1, Needed: 2, Holds: true}}, "restart", ""},
		{degraded, "restart", "ui.plan.downtime.cluster"},
		{etcdops.Verdict{State: etcdops.ClusterQuorumLost}, "restart", "ui.plan.downtime.already"},
		{etcdops.Verdict{State: etcdops.ClusterUnknown}, "restart", ""},
	} {
		stages := []engine.Stage{{Steps: []engine.Step{{ID: c.kind + "/master-1"}}}, {Steps: []engine.Step{{ID: c.kind + "/master-3"}}}}
		if got := draft.DescribeDowntime(stages, c.verdict).ID; got != c.want {
			t.Errorf("%s when %s: got %q, want %q", c.kind, c.verdict.State, got, c.want)
		}
	}
}
