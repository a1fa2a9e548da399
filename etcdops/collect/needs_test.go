package collect

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestLockedPlaces: a place that nobody can write to is told, also where it is a folder that a run would
// have to make first.
func TestLockedPlaces(t *testing.T) {
	for _, c := range []struct{ locked, want string }{
		{"", ""},
		{"/etc/systemd/system", "/etc/systemd/system"},
		{"/etc/default", "/etc/default"},
		{"/srv/etcd", "/srv/etcd"},
		{"/srv", "/srv"},
		{"/var/lib", "/var/lib"}, // where novatui has its own folder
		{"/opt", ""},
	} {
		dir := tree(t, map[string]string{"etc/systemd/system/x": "", "etc/default/etcd": "", "srv/etcd/member/x": "", "var/lib/x": "", "opt/x": ""})
		write(t, filepath.Join(dir, "etc/default/etcd"), "ETCD_NAME=a\nETCD_DATA_DIR="+dir+"/srv/etcd\n")
		unlock := func() {}
		if c.locked != "" {
			unlock = labtest.Locked(t, filepath.Join(dir, c.locked))
		}
		for _, shell := range shells(t) {
			cmd := probeCommand(nodeops.Config{EnvFile: "/etc/default/etcd"}, remote.Node{Root: dir}, "MARK", nil, "")
			out, errOut, status := runScript(shell, "", "probe.sh", cmd.Argv[4:]...)
			var n nodeops.NodeFacts
			probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}.fill(&n, nodeops.Config{})
			want := c.want
			if want != "" {
				want = dir + want
			}
			if status != 0 || n.Needs.Locked != want {
				t.Errorf("%v: %s is locked: told %q, status %d, %s", shell, c.locked, n.Needs.Locked, status, errOut)
			}
		}
		unlock()
	}
}
