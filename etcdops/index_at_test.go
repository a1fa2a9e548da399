package etcdops

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/lab"
	"github.com/novatui/novatui/lab/labtest"
)

// TestLiveIndexDigestsLeasesAsTheFileDoes: without digests a lease that both sides of a split renew passes for a common
// change, and with other digests than the file's every member would seem to have diverged from its snapshots.
func TestLiveIndexDigestsLeasesAsTheFileDoes(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, _, l := labCluster(t, lab.Options{Nodes: 1})
	f, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	file, err := history.ReadIndex(filepath.Join(l.NodeRoot(l.NodeNames()[0]), "var/lib/etcd/member/snap/db"))
	if err != nil {
		t.Fatal(err)
	}
	live, err := c.IndexAt(t.Context(), f, file.Revision)
	if err != nil {
		t.Fatal(err)
	}
	leases := slices.DeleteFunc(live.Changes, func(c history.Change) bool { return !strings.Contains(c.Key, "/leases/") })
	if len(leases) == 0 {
		t.Fatal("the member lists no lease")
	}
	for _, lease := range leases {
		if !slices.ContainsFunc(file.Changes, func(stored history.Change) bool { stored.At = 0; return stored == lease }) {
			t.Errorf("the file has no %+v", lease)
		}
	}
}
