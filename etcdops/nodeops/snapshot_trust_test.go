package nodeops

import (
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// TestWhoCouldHaveWritten: root and etcd's own user may, nobody else, neither the file
// nor anything above it.
func TestWhoCouldHaveWritten(t *testing.T) {
	n := NodeFacts{Data: DirFacts{Owner: "etcd", Group: "etcd"}}
	const (
		root  = "0|0|1|1|755|root|root|/\n"
		top   = "in " + root
		tmp   = "in 0|0|1|1|1777|root|root|/tmp\n" + top
		files = "/tmp/a.db\n"
	)
	for _, c := range []struct{ name, text, want string }{
		{"root's own", tmp + "0|0|1|1|600|root|root|" + files, ""},
		{"etcd's own", tmp + "998|998|1|1|640|etcd|etcd|" + files, ""},
		{"group of etcd may write", tmp + "998|998|1|1|660|etcd|etcd|" + files, ""},
		{"nobody's", tmp + "65534|65534|1|1|600|nobody|nogroup|" + files, "owner nobody"},
		{"open to all", tmp + "0|0|1|1|666|root|root|" + files, "mode "},
		{"open to a group", tmp + "0|100|1|1|660|root|users|" + files, "mode "},
		{"folder without the sticky bit", "in 0|0|1|1|777|root|root|/tmp\n" + top + "0|0|1|1|600|root|root|" + files, "folder "},
		{"folder of a user", "in 0|0|1|1|755|root|root|/home/joe/b\nin 1000|1000|1|1|755|joe|joe|/home/joe\nin 0|0|1|1|755|root|root|/home\n" + top +
			"0|0|1|1|600|root|root|/home/joe/b/a.db\n", "folder-owner joe"},
		{"open folder further up", "in 0|0|1|1|755|root|root|/srv/x/b\nin 0|0|1|1|777|root|root|/srv/x\nin 0|0|1|1|755|root|root|/srv\n" + top +
			"0|0|1|1|600|root|root|/srv/x/b/a.db\n", "folder "},
		{"a link", tmp + "link 0|0|1|1|777|root|root|" + files, "link "},
		{"the folder of another place does not count", tmp + "0|0|1|1|600|root|root|/tmp/b.db\nin 0|0|1|1|777|root|root|/srv\n" + top + "0|0|1|1|600|root|root|/srv/a.db\n", "folder "},
		{"nothing known of the folders", "0|0|1|1|600|root|root|" + files, "unknown "},
		{"a user's name in the place of root's", tmp + "1000|1000|1|1|600|root|root|" + files, "owner root"},
	} {
		found := ParseSnapshotFiles([]byte(c.text), "n", ListEtcdUsers(n))
		if len(found) == 0 {
			t.Errorf("%s: nothing found", c.name)
			continue
		}
		got := found[len(found)-1].Doubt
		if s := ParseSnapshotFiles([]byte(c.text), "n", etcddb.Writers{UID: 1000}); c.want == "owner root" && !s[0].Trusted() {
			t.Errorf("the user that our commands run as is not trusted: %+v", s[0].Doubt)
		}
		if s := strings.TrimSpace(got.Reason + " " + got.Who); s != strings.TrimSpace(c.want) {
			t.Errorf("%s: %q, want %q", c.name, s, c.want)
		}
	}
}

// TestCopyLeadsNowhere: etcd writes to a copy of the data, and not through a link in it to the
// original, which may have its log on another disk.
func TestCopyLeadsNowhere(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"data/member/snap/db": "db", "fast/0-0.wal": "log", "run/x": ""})
		if err := os.Symlink(dir+"/fast", dir+"/data/member/wal"); err != nil {
			t.Fatal(err)
		}
		if out, errOut, status := runScript(shell, "", "copy-data.sh", dir+"/data", "", dir+"/run/copy"); status != 0 {
			t.Fatalf("%v: status %d, %s%s", shell, status, out, errOut)
		}
		write(t, dir+"/run/copy/data/member/wal/0-0.wal", "changed")
		if got := read(t, dir+"/fast/0-0.wal"); got != "log" {
			t.Errorf("%v: the log of the original is now %q", shell, got)
		}
	}
}
