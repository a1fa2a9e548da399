package diagnosis

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// addStarVault adds StarVault's state. It changes neither etcd's state nor the procedure: none repairs StarVault.
func addStarVault(v *etcdops.Verdict, f etcdops.Facts) {
	vault := f.StarVault
	if len(vault.Servers) == 0 {
		return
	}
	v.StarVault = etcdops.StarVaultVerdict{States: msg.M("starvault.states", "states", vault.Describe()), Advice: vault.Advise()}
	if cause := vault.ExplainOutage(); !cause.Zero() {
		v.StarVault.Outage = msg.M("starvault.outage", "healthy", v.State == etcdops.ClusterHealthy, "cause", cause)
		if v.Recommended.Procedure == etcdops.ProcedureRenew {
			v.StarVault.Advice = append(v.StarVault.Advice, msg.M("starvault.advice.renew"))
		}
	}
	if len(v.StarVault.Advice) > 0 && v.Recommended.Why.ID == "diagnosis.rec.healthy" {
		v.Recommended.Why = msg.M("starvault.rec.only")
	}
}
