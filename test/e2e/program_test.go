//go:build e2e && linux

package e2e_test

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
)

const leaveOldBinaries = `install -d -m 700 /var/lib/novatui /var/lib/novatui/bin
cd /var/lib/novatui/bin
for old in novatui-0000000000000000 novatui-0000000000000001; do install -m 700 /bin/true $old; touch -d '2 days ago' $old; done
ln -sfn $old etcdutl`

// TestRestoreWithNovatuiAlone: the machines have no etcdutl, and their etcdctl does not restore. novatui
// uploads its agent, restores with it what etcd of an older minor version then runs on, and leaves
// nothing running. The binaries that earlier releases left are removed.
func TestRestoreWithNovatuiAlone(t *testing.T) {
	besideOthers(t)
	h := start(t, hosts.Options{Versions: []string{etcd36}})
	c := named(t, "lose-all")
	before := c.Break(t, h)
	for _, node := range h.Nodes() {
		if said, err := h.Exec(t.Context(), node, "sh", "-ec", "rm /opt/etcd/etcdutl\n"+leaveOldBinaries); err != nil {
			t.Fatalf("%v\n%s", err, said)
		}
	}
	suite.Apply(t, h, nil, suite.Plan(t, h, suite.Diagnose(t, h)))
	c.Proved(t, h, before)
	const look = `stat -c '%a %U %N' /var/lib/novatui/bin/*; ls -l /proc/[0-9]*/exe 2>/dev/null | grep /var/lib/novatui/bin && echo runs
/var/lib/novatui/bin/novatui-[0-9a-f]* 2>&1; true`
	for _, node := range h.Nodes() {
		said, err := h.Exec(t.Context(), node, "sh", "-c", look)
		isAgent, kept := strings.Contains(said, "novatui-agent, protocol"), strings.Count(said, "700 root '/var/lib/novatui/bin/novatui-")
		if err != nil || !isAgent || kept != 1 || strings.Contains(said, "\nruns") {
			t.Errorf("%s: %v\n%s", node, err, said)
		}
	}
}
