package collected

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit"
)

const prelude = `A=0000000000000000-0000000000000000 B=0000000000000001-0000000000000009
member() { for m; do mkdir -p $m/member/snap $m/member/wal; cp "$DB" $m/member/snap/db
  for f in wal/$A.wal wal/$B.wal snap/$B.snap; do printf '\1' >$m/member/$f; done; done; }
`

func makeFiles(t *testing.T, script string) {
	t.Helper()
	t.Setenv("DB", filepath.Join(t.TempDir(), "db"))
	db, err := bbolt.Open(os.Getenv("DB"), 0o600, nil)
	testkit.Must(t, err)
	testkit.Must(t, db.Close())
	t.Chdir(t.TempDir())
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", prelude+script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

func TestOpenFindsWhatWasCopied(t *testing.T) {
	for name, c := range map[string]struct{ script, paths, want string }{
		"same path twice": {"member a; ln -s a b", "a ./a/member b", "a:db+2"},
		"parts":           {"member a", "a/member/wal a/member/snap/db", "a:db+2"},
		"talosctl cp":     {"member a; tar czf a.tgz -C a .", "a.tgz", "a.tgz:db+2"},
		"nested":          {"member a b; tar czf b.tgz b; mkdir d; tar cf d/x.tar a b.tgz", "d", "d/x.tar/a:db+2 d/x.tar/b.tgz/b:db+2"},
		"K3s":             {"member db/etcd; echo n >db/etcd/name; gzip <$DB >db/saved", "db", "db/etcd/name db/etcd:db+2 db/saved:db+0"},
		"separate WALs":   {"member a/d b/d; mv a/d/member/wal a/w; mv b/d/member/wal b/wal", ".", "a/d:db+2 b/d:db+2"},
		"another's WAL":   {"member a b; rm -r a/member/wal b/member/snap", "a b", "a:db+0 b:.+2"},
		"linked WAL":      {"member a; mv a/member/wal w; ln -s ../../w a/member/wal", "a", "a:db+2"},
		"one segment":     {"member a", "a/member/wal/0000000000000001-0000000000000009.wal", "a:.+1"},
		"each compressed": {"member a; gzip -r a", "a", "a:db+2"},
		"corrupt db":      {"member a; cp $DB a/db; echo x >a/member/snap/db", "a", "a/db:db+0 a:db+2"},
		"leftovers": {
			"member a; cd a/member; touch wal/0.tmp wal/x.wal.broken; cp $DB snap/db.tmp.1; cp $DB snap/9.snap.db", "a",
			"a/member/snap/9.snap.db:db+0 a/member/snap/db.tmp.1 a/member/wal/0.tmp a/member/wal/x.wal.broken a:db+2",
		},
		"links and pipes": {
			"mkdir d e; cd d; echo x >z; ln -s z a; ln -s gone b; ln -s . c; ln -s ../e e; mkfifo f", "d",
			"collected.dangling collected.linked-dir collected.special d/z",
		},
		"truncated log": {"seq 99999 | gzip | head -c 90000 >a.gz; echo x >b; tar cf x a.gz b", "x", "collected.truncated x/a.gz(partial) x/b"},
		"not readable":  {`echo Salted__ >a; printf '\1' >b.wal; ln -s a c; tar cf d c`, "a b.wal d", "backup.next.encrypted collected.no-files collected.renamed-wal"},
	} {
		t.Run(name, func(t *testing.T) {
			makeFiles(t, c.script)
			set, err := Open(t.Context(), "scratch", strings.Fields(c.paths))
			testkit.Must(t, err)
			var got []string
			for _, d := range set.DataDirs {
				got = append(got, fmt.Sprintf("%s:%s+%d", d.Name, map[bool]string{true: "db", false: "."}[d.Database.Size > 0], len(d.WALs)))
				if names, _ := raftlog.ListSegments(d.WALDir(), 0); len(names) != len(d.WALs) {
					t.Errorf("%s has %v", d.WALDir(), names)
				}
			}
			for _, f := range set.Others {
				got = append(got, f.Name+map[bool]string{true: "(partial)"}[f.Partial])
			}
			for _, m := range set.Skipped {
				got = append(got, m.ID)
			}
			if slices.Sort(got); strings.Join(got, " ") != c.want {
				t.Errorf("got %v, want %s", got, c.want)
			}
		})
	}
}

func TestOpenRejectsAsForBackups(t *testing.T) {
	makeFiles(t, "member a; tar cf many a; seq 999999 | gzip >large; touch f; tar cPf escapes a/../f")
	t.Setenv(backupfile.EnvMaxEntries, "3")
	t.Setenv(backupfile.EnvMaxSize, "1MiB")
	for path, want := range map[string]string{"many": backupfile.EnvMaxEntries, "large": backupfile.EnvMaxSize, "escapes": "../", "gone": "no such file"} {
		if _, err := Open(t.Context(), t.TempDir(), []string{path}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
	if set, err := Open(t.Context(), t.TempDir(), []string{"."}); err != nil || len(set.DataDirs) != 1 || len(set.Skipped) != 3 {
		t.Errorf("within a directory: got %+v, %v", set, err)
	}
}
