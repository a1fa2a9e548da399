package collect

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// What root reads to trust it, or writes, below folders that others may write.

// TestKeptPodLog: the log of an etcd that is held down lies where only root can write. One that an
// older version has left is read, unless somebody else could have put it there.
func TestKeptPodLog(t *testing.T) {
	const line = "2025-12-19T15:58:00Z stderr F panic\n"
	for _, shell := range shells(t) {
		n := newToolNode(t, map[string]string{
			"etc/kubernetes/manifests/etcd.yaml":           etcdManifest,
			"var/log/pods/kube-system_etcd-n_1/etcd/0.log": line,
			"foreign": "2025-12-19T15:58:00Z stderr F secret\n",
		})
		if err := errors.Join(os.Mkdir(n.dir+"/var/log/novatui", 0o755), os.Symlink(n.dir+"/foreign", n.dir+"/var/log/novatui/etcd.log")); err != nil {
			t.Fatal(err)
		}
		n.play(t, map[string]string{"systemctl": "echo active", "crictl": ""})
		if _, errOut, status := runScript(shell, "", "hold-pod.sh", "hold", n.dir, "0", "etcd"); status != 0 {
			t.Fatalf("%v: status %d, %s", shell, status, errOut)
		}
		if got := read(t, n.dir+"/foreign"); !strings.Contains(got, "secret") {
			t.Errorf("%v: the log was written through a link: %q", shell, got)
		}
		if err := os.RemoveAll(n.dir + "/var/log/pods"); err != nil { // as the kubelet does
			t.Fatal(err)
		}
		journal := func() string {
			var said string
			for _, l := range n.look(t, shell).Journal {
				said += l.Text
			}
			return said
		}
		if got := journal(); got != "panic" {
			t.Errorf("%v: kept was %q", shell, got)
		}
		// As an older version leaves it.
		old := n.dir + "/var/log/novatui/etcd.log"
		if err := os.Remove(n.dir + "/var/lib/novatui/etcd.log"); err != nil {
			t.Fatal(err)
		}
		if got := journal(); got != "" {
			t.Errorf("%v: a link was followed to %q", shell, got)
		}
		if err := os.Remove(old); err != nil {
			t.Fatal(err)
		}
		write(t, old, line)
		if got := journal(); got != "panic" {
			t.Errorf("%v: the log of an older version was read as %q", shell, got)
		}
		if err := os.Chmod(filepath.Dir(old), 0o777); err != nil {
			t.Fatal(err)
		}
		if got := journal(); got != "" {
			t.Errorf("%v: read from a folder that is open to everybody: %q", shell, got)
		}
	}
}

// TestForeignManifest: a manifest that was moved away is put back into the kubelet's folder, which
// makes a pod of it that may do everything. So only one of root's is taken for it.
func TestForeignManifest(t *testing.T) {
	for _, shell := range shells(t) {
		n := newToolNode(t, map[string]string{"root/etcd.yaml": etcdManifest})
		n.play(t, map[string]string{"systemctl": "echo active", "crictl": ""})
		file := n.dir + "/root/etcd.yaml"
		for mode, taken := range map[os.FileMode]bool{0o666: false, 0o620: false, 0o600: true} {
			if err := os.Chmod(file, mode); err != nil {
				t.Fatal(err)
			}
			if out, errOut, _ := runScript(shell, "", "show-pod.sh", n.dir, "etcd"); strings.Contains(out, "manifest="+file) != taken {
				t.Errorf("%v: mode %o: %s%s", shell, mode, out, errOut)
			}
		}
		if os.Getuid() != 0 {
			continue // only root can give files away
		}
		if err := os.Chown(file, 4711, 4711); err != nil {
			t.Fatal(err)
		}
		if _, errOut, status := runScript(shell, "", "hold-pod.sh", "release", n.dir, "0", "etcd"); status == 0 || !strings.Contains(errOut, "no manifest") {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
	}
}
