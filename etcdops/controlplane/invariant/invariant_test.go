package invariant_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// mutation changes one file of a node. blamed is the file, or the flag in it, that a check must find.
type mutation struct {
	name, blamed string
	apply        func(files)
}

// listFileMutations removes, empties, truncates and swaps every credential that something reads.
func listFileMutations(own files) []mutation {
	var all []mutation
	paths := slices.Sorted(maps.Keys(own))
	for _, file := range paths {
		if path.Ext(file) == ".yaml" || strings.HasSuffix(file, "etcd/ca.key") || strings.HasSuffix(file, "front-proxy-ca.key") {
			continue
		}
		all = append(all, mutation{"remove " + file, file, func(f files) { delete(f, file) }},
			mutation{"empty " + file, file, func(f files) { f[file] = "" }})
		if path.Ext(file) != ".conf" {
			all = append(all, mutation{"truncate " + file, file, func(f files) { f[file] = f[file][:100] }})
		}
		for _, sibling := range paths {
			// The administrator may do whatever a component does, and the kubelet's kubeconfig names a file that a pod lacks.
			harmless := sibling == kube+"admin.conf" || sibling == kube+"kubelet.conf"
			if sibling != file && path.Dir(sibling) == path.Dir(file) && path.Ext(sibling) == path.Ext(file) && !harmless {
				all = append(all, mutation{"swap " + file + " for " + path.Base(sibling), file, func(f files) { f[file] = f[sibling] }})
			}
		}
	}
	return all
}

// edit replaces the first match in a file.
func edit(file, setting, old, changed string) mutation {
	file = kube + file
	return mutation{fmt.Sprintf("%s with %s", file, changed), strings.TrimSpace(file + " " + setting), func(f files) {
		f[file] = regexp.MustCompile("(?s)^(.*?)"+old).ReplaceAllString(f[file], "${1}"+changed)
	}}
}

var edits = []mutation{
	edit("manifests/etcd.yaml", "--listen-client-urls", "127.0.0.1:2379", "127.0.0.1:2397"),
	edit("manifests/etcd.yaml", "--listen-client-urls", `2379,https://[\d.]+`, "2379,https://10.78.0.99"),
	edit("manifests/etcd.yaml", "--advertise-client-urls", `(--advertise-client-urls=\S+):2379`, "${2}:2397"),
	edit("manifests/etcd.yaml", "--listen-peer-urls", `(--listen-peer-urls=\S+):2380`, "${2}:2830"),
	edit("manifests/etcd.yaml", "--listen-peer-urls", `--listen-peer-urls=\S+`, "--listen-peer-urls=https://10.78.0.99:2380"),
	edit("manifests/etcd.yaml", "--listen-metrics-urls", "127.0.0.1:2381", "127.0.0.1:2318"),
	edit("manifests/kube-apiserver.yaml", "--etcd-servers", ":2379", ":2380"),
	edit("manifests/kube-apiserver.yaml", "--secure-port", "--secure-port=6443", "--secure-port=6444"),
	edit("manifests/kube-apiserver.yaml", "--client-ca-file", "--client-ca-file=ROOT/etc", "--client-ca-file=ROOT/opt"),
	edit("manifests/kube-scheduler.yaml", "--bind-address", "--bind-address=127.0.0.1", "--bind-address=10.78.0.99"),
	edit("manifests/kube-apiserver.yaml", "--advertise-address", `--advertise-address=\S+`, "--advertise-address=10.78.0.99"),
	edit("scheduler.conf", "", `(authority-data: \S{200})\S+`, "${2}"),
	edit("controller-manager.conf", "", "client-key-data", "client-key-dat"),
	edit("scheduler.conf", "", ":6443", ":6444"),
	edit("admin.conf", "", ":6443", ":6444"),
	edit("kubelet.conf", "", endpoint, "10.78.0.99:6443"),
}

// notInName matches what must stay out of a test's name, which becomes part of the paths in its manifests.
var notInName = regexp.MustCompile(`[^\w.-]+`)

func listBlamed(r invariant.Result) []string {
	var blamed []string
	for _, f := range r.Culprits {
		blamed = append(blamed, strings.TrimSpace(f.Node+" "+f.Path+" "+f.Setting))
	}
	slices.Sort(blamed)
	return blamed
}

// Whatever is changed, on one node or on all, is blamed, and nothing else is.
func TestOnlyTheMutationIsBlamed(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	nodes := newCluster(t, testkit.RSA)
	var intact []controlplane.Node
	for i, own := range nodes {
		intact = append(intact, probe(t, i, own))
	}
	if r := invariant.Check(newFacts(intact), true); len(r.Culprits) > 0 || len(r.Verified) != len(nodes) || len(r.Differences) > 0 {
		t.Fatalf("an intact cluster: %+v", r)
	}
	mutations := listFileMutations(nodes[0])
	if !labtest.Full() {
		rand.New(rand.NewPCG(1, 0)).Shuffle(len(mutations), func(i, j int) { mutations[i], mutations[j] = mutations[j], mutations[i] })
		mutations = mutations[:12]
	}
	for _, m := range slices.Concat(mutations, edits) {
		t.Run(notInName.ReplaceAllString(m.name, "_"), func(t *testing.T) {
			t.Parallel()
			var mutated []controlplane.Node
			var want []string
			for i, own := range nodes {
				own = maps.Clone(own)
				m.apply(own)
				mutated, want = append(mutated, probe(t, i, own)), append(want, name(i)+" "+m.blamed)
			}
			for _, c := range []struct {
				nodes []controlplane.Node
				want  []string
			}{{mutated, want}, {[]controlplane.Node{intact[0], mutated[1], intact[2]}, want[1:2]}, {mutated[:1], want[:1]}} {
				if r := invariant.Check(newFacts(c.nodes), true); !slices.Equal(listBlamed(r), c.want) {
					t.Errorf("%d nodes: blamed %q, want %q\n%+v", len(c.nodes), listBlamed(r), c.want, r.Culprits)
				}
			}
		})
	}
}

// Keys that are not RSA are identified by openssl.
func TestEllipticKeys(t *testing.T) {
	t.Parallel()
	for _, key := range []testkit.KeyType{testkit.SEC1, testkit.PKCS8} {
		own := newCluster(t, key)[0]
		if r := invariant.Check(newFacts([]controlplane.Node{probe(t, 0, own)}), true); len(r.Culprits) > 0 || len(r.Verified) != 1 {
			t.Errorf("%s, intact: %+v", key, r)
		}
		own[kube+"pki/apiserver.key"] = own[kube+"pki/sa.key"]
		r := invariant.Check(newFacts([]controlplane.Node{probe(t, 0, own)}), true)
		if len(r.Culprits) != 1 || r.Culprits[0].Kind != invariant.KeyMismatch || r.Culprits[0].CopyOf != kube+"pki/sa.key" {
			t.Errorf("%s, swapped: %+v", key, r.Culprits)
		}
	}
}

// The node that rejects a certificate is not the one that has the wrong one.
func TestForeignCertificatesAreBlamedOnTheirNode(t *testing.T) {
	t.Parallel()
	nodes, foreign := newCluster(t, testkit.SEC1), newCluster(t, testkit.SEC1)
	for _, ending := range []string{".crt", ".key"} {
		nodes[1][kube+"pki/etcd/peer"+ending] = foreign[1][kube+"pki/etcd/peer"+ending]
		nodes[2][kube+"pki/apiserver"+ending] = nodes[0][kube+"pki/apiserver"+ending]
	}
	r := invariant.Check(newFacts([]controlplane.Node{probe(t, 0, nodes[0]), probe(t, 1, nodes[1]), probe(t, 2, nodes[2])}), true)
	if want := []string{"kube2 " + kube + "pki/etcd/peer.crt", "kube3 " + kube + "pki/apiserver.crt"}; !slices.Equal(listBlamed(r), want) {
		t.Errorf("blamed %q, want %q", listBlamed(r), want)
	}
}

// A file that seems missing may be a link that only the container can follow.
func TestProcessThatStartedSinceOverrules(t *testing.T) {
	t.Parallel()
	own := newCluster(t, testkit.SEC1)[0]
	delete(own, kube+"pki/sa.pub")
	n := probe(t, 0, own)
	n.Files[slices.IndexFunc(n.Files, func(f controlplane.File) bool { return f.State == controlplane.FileMissing })].Changed = time.Now().Add(-time.Hour)
	for age, faults := range map[time.Duration]int{time.Second: 1, 10 * time.Minute: 0, 2 * time.Hour: 1} {
		n.Components = []controlplane.Component{{Name: controlplane.APIServer, Running: true, AgeSeconds: int64(age.Seconds())}}
		if r := invariant.Check(newFacts([]controlplane.Node{n}), true); len(r.Culprits) != faults {
			t.Errorf("running for %s: %+v", age, r.Culprits)
		}
	}
}

// Once a node with a PKI of its own has the cluster's CAs back, it is their turn to stand, and its certificates are blamed.
func TestCAThatThePeersShareIsNotBlamed(t *testing.T) {
	t.Parallel()
	nodes, foreign := newCluster(t, testkit.SEC1), newCluster(t, testkit.SEC1)[1]
	var want []string
	for _, file := range []string{"admin.conf", "controller-manager.conf", "pki/apiserver-kubelet-client.crt", "pki/apiserver.crt", "scheduler.conf"} {
		key := strings.Replace(file, ".crt", ".key", 1)
		nodes[1][kube+file], nodes[1][kube+key], want = foreign[kube+file], foreign[kube+key], append(want, "kube2 "+kube+file)
	}
	r := invariant.Check(newFacts([]controlplane.Node{probe(t, 0, nodes[0]), probe(t, 1, nodes[1]), probe(t, 2, nodes[2])}), true)
	if !slices.Equal(listBlamed(r), want) {
		t.Errorf("blamed %q, want %q", listBlamed(r), want)
	}
}
