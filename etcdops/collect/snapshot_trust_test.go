package collect

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// TestPlantedSnapshotIsNeverChosenByItself: thousands of files that a user of the node
// has put into /tmp, newer than the real snapshot, named like it, with lines of their own
// in their names, neither come before it nor push it out of the list.
func TestPlantedSnapshotIsNeverChosenByItself(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can make files of another user")
	}
	dir := t.TempDir()
	tmp := filepath.Join(dir, "tmp")
	if err := os.Mkdir(tmp, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(tmp, os.ModeSticky|0o777); err != nil {
		t.Fatal(err)
	}
	name := func(day int) string {
		return fmt.Sprintf("etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2026-11-%02d_120000.db", day)
	}
	place := func(name string, uid int, mode os.FileMode, at time.Time) {
		t.Helper()
		p := filepath.Join(tmp, name)
		write(t, p, "x")
		for _, err := range []error{os.Chown(p, uid, uid), os.Chmod(p, mode), os.Chtimes(p, at, at)} {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	now := time.Now()
	for i := range 1500 {
		place(fmt.Sprintf("a%04d.db", i), 65534, 0o666, now)
	}
	place(name(3), 0, 0o600, now.Add(-24*time.Hour))
	place(name(9), 65534, 0o666, now)
	place(name(8), 0, 0o666, now)
	place("x\n0|0|9999999999|1|600|root|root|"+strings.ReplaceAll(tmp, "/", "_")+".db", 65534, 0o600, now)
	if err := os.Symlink(filepath.Join(tmp, "a0000.db"), filepath.Join(tmp, name(10))); err != nil {
		t.Fatal(err)
	}
	conn := &localConn{node: remote.Node{Name: "n", Root: dir}}
	out, err := probe(t.Context(), conn, nodeops.Config{SnapshotDirs: []string{"/tmp"}}, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	n := nodeops.NodeFacts{Node: "n"}
	out.fill(&n, nodeops.Config{})
	found := etcdops.Facts{Nodes: []nodeops.NodeFacts{n}}.Snapshots()
	if len(found) == 0 || filepath.Base(found[0].Path) != name(3) || !found[0].Trusted() {
		t.Fatalf("%d found, the first is %+v", len(found), found[:min(1, len(found))])
	}
	for _, s := range found[1:] {
		if s.Trusted() {
			t.Errorf("%q is trusted", s.Path)
		}
	}
	if len(found) > 300 {
		t.Errorf("%d files are listed", len(found))
	}
	h := nodeops.Host{Facts: n}
	for file, want := range map[string]string{name(3): "", name(9): "owner", name(8): "mode", name(10): "link"} {
		c, err := h.Snapshots().SnapshotOwner(filepath.Join(tmp, file))
		if err != nil {
			t.Fatal(err)
		}
		res, err := conn.Run(t.Context(), c, remote.Streams{})
		if err != nil {
			t.Fatal(err)
		}
		got := nodeops.ParseSnapshotFiles(res.Stdout, "n", nodeops.ListEtcdUsers(n))
		if len(got) != 1 || got[0].Doubt.Reason != want {
			t.Errorf("%s looked at alone: %+v, want %q\n%s", file, got, want, res.Stdout)
		}
	}
}

// TestEmptyDatabaseIsNoSnapshot: a member that was started without its data leaves a database that is whole and
// newer than any other copy.
func TestEmptyDatabaseIsNoSnapshot(t *testing.T) {
	now := time.Now()
	empty := etcddb.Copy{Node: "a", Kind: etcddb.Data, Path: "/var/lib/etcd/member/snap/db", Condition: etcddb.Whole, Revision: 1, Modified: now}
	full := etcddb.Copy{Node: "b", Kind: etcddb.Snapshot, Path: "/root/a.db", Condition: etcddb.Whole, Revision: 490, Keys: 2979, Modified: now.Add(-time.Hour)}
	unread := etcddb.Copy{Node: "b", Kind: etcddb.Snapshot, Path: "/root/b.db", Condition: etcddb.Unread, Modified: now.Add(-time.Hour)}
	f := etcdops.Facts{Copies: etcdops.CopiesFacts{LookedAt: now, List: []etcdops.Copy{{Copy: empty}, {Copy: full}, {Copy: unread}}}}
	if got := f.Snapshots(); len(got) != 2 || got[0].Path != full.Path || got[1].Path != unread.Path {
		t.Errorf("%+v", got)
	}
}
