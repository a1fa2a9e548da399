package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// addStarVault adds StarVault's state. It changes neither etcd's state nor the procedure: none repairs StarVault.
func addStarVault(v *etcdops.Verdict, f etcdops.Facts) {
	vault := f.StarVault
	if len(vault.Servers) == 0 {
		return
	}
	v.StarVault = etcdops.StarVaultVerdict{States: msg.M("starvault.states", "states", vault.Describe()), Advice: vault.Advise()}
	switch cause := vault.ExplainOutage(); {
	case cause.Zero():
	case authenticatesWithoutStarVault(f):
		v.StarVault.Advice = append([]msg.Msg{msg.M("starvault.outage.unused", "cause", cause)}, v.StarVault.Advice...)
	default:
		v.StarVault.Outage = msg.M("starvault.outage", "healthy", v.State == etcdops.ClusterHealthy, "cause", cause)
		if v.Recommended.Procedure == nodeops.ProcedureRenew {
			v.StarVault.Advice = append(v.StarVault.Advice, msg.M("starvault.advice.renew"))
		}
	}
	if len(v.StarVault.Advice) > 0 && v.Recommended.Why.ID == "diagnosis.rec.healthy" {
		v.Recommended.Why = msg.M("starvault.rec.only")
	}
}

// authenticatesWithoutStarVault reports whether the manifests of all nodes' API servers were read, and none can name
// StarVault as its OIDC issuer. Whatever its host name, that issuer's path is fixed.
func authenticatesWithoutStarVault(f etcdops.Facts) bool {
	return len(f.Nodes) > 0 && !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		node, _ := f.ControlPlane.Node(n.Node)
		manifest, found := node.Manifest(controlplane.APIServer)
		if !found || len(manifest.Flags) == 0 {
			return true
		}
		return slices.ContainsFunc(manifest.Flags, func(flag controlplane.Flag) bool {
			switch flag.Name {
			case "oidc-issuer-url": // Its value is empty if it is a separate word.
				return flag.Value == "" || strings.Contains(flag.Value, "/identity/oidc")
			case "authentication-config", "authentication-token-webhook-config-file", "openshift-config":
				return true
			}
			return false
		})
	})
}
