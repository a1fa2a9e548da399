package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/starvault"
)

func TestStarVaultOutageDoesNotCallAFailingEtcdHealthy(t *testing.T) {
	facts := etcdops.Facts{StarVault: starvault.Cluster{
		Logins: starvault.LoginsFailing, Servers: []starvault.Server{{Health: starvault.Health{Node: "m1", State: starvault.Sealed}}},
	}}
	v := etcdops.Verdict{State: etcdops.ClusterQuorumLost, Recommended: etcdops.Recommendation{Procedure: etcdops.ProcedureRenew}}
	addStarVault(&v, facts)
	got := msg.New("en").T("starvault.list", "items", v.StarVault.Warnings())
	if !strings.HasPrefix(got, "Logins through StarVault fail: StarVault is sealed on 1 of 1 node.") || !strings.Contains(got, "only StarVault can sign") ||
		v.Recommended.Procedure != etcdops.ProcedureRenew {
		t.Errorf("%s; recommended: %s", got, v.Recommended.Procedure)
	}
}
