package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/starvault"
)

func TestStarVaultOutageDoesNotCallAFailingEtcdHealthy(t *testing.T) {
	facts := etcdops.Facts{StarVault: starvault.Cluster{
		Logins: starvault.LoginsFailing, Servers: []starvault.Server{{Health: starvault.Health{Node: "m1", State: starvault.Sealed}}},
	}}
	v := etcdops.Verdict{State: etcdops.ClusterQuorumLost, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureRenew}}
	addStarVault(&v, facts)
	got := msg.New("en").T("starvault.list", "items", v.StarVault.Warnings())
	if !strings.HasPrefix(got, "Logins through StarVault fail: StarVault is sealed on 1 of 1 node.") || !strings.Contains(got, "only StarVault can sign") ||
		v.Recommended.Procedure != nodeops.ProcedureRenew {
		t.Errorf("%s; recommended: %s", got, v.Recommended.Procedure)
	}
}

func TestSealedVaultIsNoOutageWhereKubernetesDoesNotUseIt(t *testing.T) {
	const manifest = "{apiVersion: v1, kind: Pod, metadata: {name: kube-apiserver}, spec: {containers: [{command: [kube-apiserver, --secure-port=6443, %s]}]}}"
	for flags, outage := range map[string]bool{
		"--v=2": false,
		"'--oidc-issuer-url=https://dex.example'":                               false,
		"'--oidc-issuer-url=https://sso.example/v1/identity/oidc/provider/k8s'": true,
		"--oidc-issuer-url, 'https://dex.example'":                              true,
		"--authentication-config=/etc/kubernetes/authn.yaml":                    true,
		"]": true, // invalid
	} {
		facts := etcdops.Facts{StarVault: starvault.Cluster{
			Logins: starvault.LoginsFailing, Servers: []starvault.Server{{Health: starvault.Health{Node: "m1", State: starvault.Sealed}}},
		}}
		for node, flags := range map[string]string{"m1": "--v=2", "m2": flags} {
			parsed := controlplane.ParseManifest("kube-apiserver.yaml", fmt.Appendf(nil, manifest, flags))
			facts.Nodes = append(facts.Nodes, nodeops.NodeFacts{Node: node})
			facts.ControlPlane.Nodes = append(facts.ControlPlane.Nodes, controlplane.Node{Name: node, Manifests: []controlplane.Manifest{parsed}})
		}
		var v etcdops.Verdict
		addStarVault(&v, facts)
		got := msg.New("en").T("starvault.list", "items", v.StarVault.Warnings())
		if v.StarVault.Outage.Zero() == outage || !strings.Contains(got, "sealed on 1 of 1") || !strings.Contains(got, "starvault unseal") {
			t.Errorf("%s: %s", flags, got)
		}
		facts.Nodes = append(facts.Nodes, nodeops.NodeFacts{Node: "unreachable"})
		if addStarVault(&v, facts); v.StarVault.Outage.Zero() {
			t.Errorf("%s: an API server that was not read may use StarVault", flags)
		}
	}
}
