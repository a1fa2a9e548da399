package workflows

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestPackagedNodeBesideQuorumIsLedToRebuild(t *testing.T) {
	for want, hasData := range map[string]bool{"rebuild.advice.packaged": false, "guard.nodes-blank.package": true} {
		f, v := factsOf(3)
		down(&f, &v, 1, brokenDB)
		n := &f.Nodes[1]
		n.Platform, n.Service.State, n.Env.Values = nodeops.PlatformSystemd, nodeops.ServiceStopped, map[string]string{"ETCD_DATA_DIR": n.Data.Path}
		n.Data.HasMember, n.WAL.HasWAL = hasData, hasData
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRejoin, Nodes: []string{n.Node}}
		if got, _ := Advise(f, v, nil); got.Recommended.Why.ID != want {
			t.Errorf("the advice is %+v, want %s", got.Recommended, want)
		}
	}
}
