package etcdops

import (
	"os"
	"strings"
	"testing"
)

// TestManifestBehindALinkedHome: on RHCOS /root is a link to /var/roothome.
func TestManifestBehindALinkedHome(t *testing.T) {
	for file, files := range map[string]map[string]string{
		"etcd.yaml":     {"var/roothome/etcd.yaml": etcdManifest},
		"etcd-pod.yaml": {"var/roothome/etcd-pod.yaml": operatedManifest, "etc/kubernetes/static-pod-resources/etcd-certs/x": ""},
	} {
		n := newToolNode(t, files)
		if err := os.Symlink("var/roothome", n.dir+"/root"); err != nil {
			t.Fatal(err)
		}
		for _, shell := range shells(t) {
			if out, errOut, _ := runScript(shell, "", "show-pod.sh", n.dir, "etcd"); !strings.Contains(out, "away="+n.dir+"/root/"+file+"\n") {
				t.Errorf("%v: %s is not found: %s%s", shell, file, out, errOut)
			}
		}
	}
}
