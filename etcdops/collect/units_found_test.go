package collect

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// TestUnitIsFound: where etcd's unit has another name, the one is found that the API server uses, and the
// others are named.
func TestUnitIsFound(t *testing.T) {
	for _, c := range []struct {
		way, api, asked string
		enabled         []string
		unit            string
		others          []string
	}{
		{"template-unit", "https://127.0.0.1:2379", "", []string{"etcd@k8s", "etcd@patroni"}, "etcd@k8s.service", []string{"etcd@patroni.service"}},
		{"template-unit", "https://127.0.0.1:12379", "", []string{"etcd@k8s", "etcd@patroni"}, "etcd@patroni.service", []string{"etcd@k8s.service"}},
		{"template-unit", "", "", []string{"etcd@k8s"}, "etcd@k8s.service", nil},
		{"typhoon-podman", "", "", []string{"etcd-member"}, "etcd-member.service", nil},
		{"kubespray-events", "", "", []string{"etcd", "etcd-events"}, "", []string{"etcd-events.service"}},
		{"kubespray-events", "", "etcd-events.service", []string{"etcd", "etcd-events"}, "", []string{"etcd.service"}},
		{"kubespray-events", "", "etcd-else.service", []string{"etcd"}, "", []string{"etcd.service"}},
	} {
		root := hostTree(t, filepath.Join("testdata/units", c.way), "cp-a")
		wants := filepath.Join(root, "etc/systemd/system/multi-user.target.wants")
		if err := os.MkdirAll(wants, 0o755); err != nil {
			t.Fatal(err)
		}
		for _, unit := range c.enabled {
			file := unit
			if c.way == "template-unit" {
				file = "etcd@"
			}
			if err := os.Symlink("/etc/systemd/system/"+file+".service", filepath.Join(wants, unit+".service")); err != nil {
				t.Fatal(err)
			}
		}
		if c.api != "" {
			manifest := filepath.Join(root, "etc/kubernetes/manifests/kube-apiserver.yaml")
			if err := os.MkdirAll(filepath.Dir(manifest), 0o755); err != nil {
				t.Fatal(err)
			}
			write(t, manifest, "    - --etcd-servers="+c.api+"\n")
		}
		n := lookAtHost(t, root, c.asked)
		if n.Unit != c.unit || !slices.Equal(n.OtherEtcd, c.others) {
			t.Errorf("%+v: found %q, others %q, service %+v", c, n.Unit, n.OtherEtcd, n.Service)
		}
	}
}
