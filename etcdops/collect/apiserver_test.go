package collect

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// apiManifest is a manifest as kubeadm writes it, as far as it matters here.
const apiManifest = `metadata:
  labels:
    component: kube-apiserver
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=10.0.0.1
    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379
    - --secure-port=6443
    image: registry.k8s.io/kube-apiserver:v1.34.4
`

// TestSetAPIEtcd: one argument of a manifest that is held is changed, and nothing else. Nothing
// is ever written into the kubelet's folder.
func TestSetAPIEtcd(t *testing.T) {
	for _, shell := range shells(t) {
		for _, quote := range []string{"", `"`, "'"} {
			text := strings.Replace(apiManifest, "--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379", quote+"--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379"+quote, 1)
			dir := tree(t, map[string]string{"etc/kubernetes/manifests/kube-apiserver.yaml": text})
			h := nodeops.Host{Facts: nodeops.NodeFacts{Root: dir}}
			in, held := filepath.Join(dir, "etc/kubernetes/manifests/kube-apiserver.yaml"), h.Plane().APIManifest()
			run := func(c remote.Command, err error) int {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
				name, args, _ := script.Of(c)
				_, errOut, status := runScript(shell, "", name, args...)
				if status != 0 && status != script.Differs {
					t.Errorf("%v: %s: status %d, %s", shell, name, status, errOut)
				}
				return status
			}
			before, after := []string{"https://10.0.0.1:2379", "https://10.0.0.2:2379"}, []string{"https://10.0.0.1:2379"}
			if run(h.Plane().CheckEtcd(before)) != 0 || run(h.Plane().CheckEtcd(after)) != script.Differs {
				t.Errorf("%v: the manifest in its place is not read", shell)
			}
			if err := os.MkdirAll(filepath.Dir(held), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(in, held); err != nil {
				t.Fatal(err)
			}
			run(h.Plane().SetEtcd(after, "tag"))
			if got, want := read(t, held), strings.Replace(apiManifest, ",https://10.0.0.2:2379", "", 1); got != want {
				t.Errorf("%v: the manifest is now\n%s", shell, got)
			}
			if run(h.Plane().CheckEtcd(after)) != 0 || read(t, held+".novatui-tag") != text {
				t.Errorf("%v: it is not as it was told, or nothing is kept", shell)
			}
			run(h.Plane().EtcdBack("tag", "back"))
			if read(t, held) != text {
				t.Errorf("%v: put back it is\n%s", shell, read(t, held))
			}
			if left, err := os.ReadDir(filepath.Dir(in)); err != nil || len(left) != 0 {
				t.Errorf("%v: the kubelet's folder has %v, %v", shell, left, err)
			}
		}
	}
}

// TestAPIEtcdIn: which list an API server has, and whether it stands so that it can be changed.
func TestAPIEtcdIn(t *testing.T) {
	want := []string{"https://10.0.0.1:2379", "https://10.0.0.2:2379"}
	for _, shell := range shells(t) {
		for text, own := range map[string]bool{
			apiManifest: true,
			strings.Replace(apiManifest, "    - --etcd-servers", "    - '--etcd-servers", 1):                                            true,
			"  component: kube-apiserver\n    - exec kube-apiserver --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379 --v=2\n": false,
		} {
			if strings.Contains(text, "'--etcd") {
				text = strings.Replace(text, "2:2379\n", "2:2379'\n", 1)
			}
			dir := tree(t, map[string]string{"etc/kubernetes/manifests/kube-apiserver.yaml": text})
			out, errOut, status := runScript(shell, "", "probe.sh", probeCommand(nodeops.Config{}, remote.Node{Root: dir}, "MARK", nil, "").Argv[4:]...)
			if status != 0 {
				t.Fatalf("%v: status %d, %s", shell, status, errOut)
			}
			n := nodeops.NodeFacts{Root: dir}
			o := probeOutput{parts: splitProbe([]byte(out), "MARK")}
			o.fillPlatform(&n)
			if !slices.Equal(n.APIEtcd, want) || (n.APIEtcdIn != "") != own {
				t.Errorf("%v: %v in %q, of\n%s", shell, n.APIEtcd, n.APIEtcdIn, text)
			}
		}
	}
}
