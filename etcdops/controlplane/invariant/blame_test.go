package invariant_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
)

func probeAll(t *testing.T, nodes []files) etcdops.Facts {
	t.Helper()
	var probed []controlplane.Node
	for i, own := range nodes {
		probed = append(probed, probe(t, i, own))
	}
	return newFacts(probed)
}

func requireBlamed(t *testing.T, f etcdops.Facts, want ...string) invariant.Result {
	t.Helper()
	r := invariant.Check(f, true)
	if !slices.Equal(listBlamed(r), want) {
		t.Fatalf("blamed %q, want %q", listBlamed(r), want)
	}
	return r
}

// Each flag is pointed at each other file, on a node without peers to compare it with. Some of these do no harm.
func TestIntactFileIsNotBlamedForAFlag(t *testing.T) {
	t.Parallel()
	f := probeAll(t, newCluster(t, testkit.SEC1)[:1])
	n := f.ControlPlane.Nodes[0]
	pki := slices.DeleteFunc(slices.Clone(n.Files), func(f controlplane.File) bool { return !strings.HasPrefix(f.Path, kube+"pki/") })
	for _, m := range n.Manifests {
		for i, flag := range m.Flags {
			if !strings.HasPrefix(flag.Value, kube+"pki/") {
				continue
			}
			noticed := false
			for _, file := range pki {
				m.Flags[i].Value = file.Path
				for _, fault := range invariant.Check(f, true).Culprits {
					noticed = true
					if fault.Path != m.Path || fault.Setting != "--"+flag.Name || fault.Kind != invariant.WrongFile || fault.Value != flag.Value {
						t.Errorf("--%s=%s: %+v", flag.Name, file.Path, fault)
					}
				}
			}
			if m.Flags[i] = flag; !noticed {
				t.Errorf("--%s may name any file", flag.Name)
			}
		}
	}
}

func TestFileThatIsSharedOnPurposeKeepsItsBlame(t *testing.T) {
	t.Parallel()
	nodes := newCluster(t, testkit.SEC1)[:1]
	own, manifest := nodes[0], kube+"manifests/etcd.yaml"
	own[manifest] = strings.ReplaceAll(own[manifest], "etcd/peer.", "etcd/server.")
	requireBlamed(t, probeAll(t, nodes))
	own[kube+"pki/etcd/server.key"] = own[kube+"pki/sa.key"]
	requireBlamed(t, probeAll(t, nodes), "kube1 "+kube+"pki/etcd/server.key")
}

func TestPeerCertificateOfAnotherNode(t *testing.T) {
	t.Parallel()
	nodes := newCluster(t, testkit.SEC1)
	for _, file := range []string{kube + "pki/etcd/peer.crt", kube + "pki/etcd/peer.key"} {
		nodes[1][file] = nodes[0][file]
	}
	requireBlamed(t, probeAll(t, nodes), "kube2 "+kube+"pki/etcd/peer.crt")
}

func TestNameOfTheEndpoint(t *testing.T) {
	t.Parallel()
	const vip = "10.78.0.2"
	nodes := newCluster(t, testkit.SEC1)
	for _, own := range nodes {
		for _, file := range []string{kube + "admin.conf", kube + "kubelet.conf"} {
			own[file] = strings.Replace(own[file], endpoint, vip+":6443", 1)
		}
	}
	// No API server has the name, and yet kubectl's verification passes: a proxy shows its own certificate.
	f := probeAll(t, nodes)
	for i := range f.ControlPlane.Nodes {
		f.ControlPlane.Nodes[i].Balancer = controlplane.Reply{Status: 200}
	}
	requireBlamed(t, f)

	// A virtual IP may move to a node whose certificate lacks it.
	addServingName(t, nodes[0], vip)
	addServingName(t, nodes[1], vip)
	f = probeAll(t, nodes)
	f.Nodes[0].Host.Addresses = append(f.Nodes[0].Host.Addresses, nodeops.AddressFacts{IP: vip, Bits: 32})
	requireBlamed(t, f, "kube3 "+kube+"pki/apiserver.crt")
}

func TestFrontProxyFaultExplainsNoCrash(t *testing.T) {
	t.Parallel()
	nodes := newCluster(t, testkit.SEC1)[:1]
	edit("manifests/kube-apiserver.yaml", "", "allowed-names=front", "allowed-names=back").apply(nodes[0])
	if r := invariant.Check(probeAll(t, nodes), true); len(r.Culprits) != 1 || !r.Culprits[0].NonFatal {
		t.Errorf("got %+v", r.Culprits)
	}
}

func TestWhatWasNotComparedIsNotVerified(t *testing.T) {
	t.Parallel()
	for _, m := range []mutation{
		edit("manifests/kube-apiserver.yaml", "", "--allow-privileged=true", "--kubelet-certificate-authority=ROOT"+kube+"pki/ca.crt"),
		edit("scheduler.conf", "", "authority-data: ", "authority-data: >-\n      "),
	} {
		nodes := newCluster(t, testkit.SEC1)[:1]
		m.apply(nodes[0])
		if r := requireBlamed(t, probeAll(t, nodes)); len(r.Verified) > 0 {
			t.Errorf("%s is verified", m.name)
		}
	}
	f := probeAll(t, newCluster(t, testkit.SEC1)[:1])
	f.ControlPlane.Nodes[0].Kubelet.Kubeconfig = ""
	if r := requireBlamed(t, f); len(r.Verified) > 0 {
		t.Error("a kubelet whose flags are unknown is verified")
	}
}

func TestWrongServerIsShownBesideTheOthers(t *testing.T) {
	t.Parallel()
	const wrong = "10.78.0.250:6443"
	nodes := newCluster(t, testkit.SEC1)[:1]
	nodes[0][kube+"admin.conf"] = strings.Replace(nodes[0][kube+"admin.conf"], endpoint, wrong, 1)
	f := probeAll(t, nodes)
	f.ControlPlane.Nodes[0].Balancer = controlplane.Reply{URL: "https://" + wrong, Failure: controlplane.FailureRefused}
	r := requireBlamed(t, f, "kube1 "+kube+"admin.conf")
	if evidence := msg.New("en").S(r.Culprits[0].Evidence[0]); !strings.Contains(evidence, ".conf has https://"+endpoint) {
		t.Errorf("the other server is not named:\n%s", evidence)
	}
}

func TestPublicAdvertisedAddressIsNoFault(t *testing.T) {
	t.Parallel()
	const manifest = kube + "manifests/kube-apiserver.yaml"
	nodes := newCluster(t, testkit.SEC1)[:1]
	before, after, found := strings.Cut(nodes[0][manifest], "--advertise-address=10.78.0.")
	if !found {
		t.Fatal("the manifest advertises no address")
	}
	nodes[0][manifest] = before + "--advertise-address=203.0.113." + after
	requireBlamed(t, probeAll(t, nodes))
}
