package collect

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestOnlyUnchangedFilesAreTakenFromAPlan forges what a plan has read, so that the result shows what was read again.
func TestOnlyUnchangedFilesAreTakenFromAPlan(t *testing.T) {
	t.Parallel()
	labtest.OnlyMore(t)
	const forgedKeys, forgedVersion = 123456, "3.4.1"
	first, conns, l := labCluster(t, lab.Options{Nodes: 1})
	testkit.Must(t, l.Break(t.Context(), "stop"))
	own := newFake(t, answering)
	own.facts.System, own.facts.Processor = runtime.GOOS, runtime.GOARCH
	look := func(planned *etcdops.Facts) (etcdops.Facts, etcdops.Copy) {
		t.Helper()
		c := NewCollector(first.access.cfg, first.nodes, conns)
		defer c.Close()
		c.UsePrograms(NewNodePrograms(own))
		c.UsePlanned(planned)
		f, err := c.Collect(t.Context())
		testkit.Must(t, err, c.FindCopies(t.Context(), &f))
		at := slices.IndexFunc(f.Copies.List, func(one etcdops.Copy) bool { return filepath.Ext(one.Path) == ".gz" })
		if database, _ := f.Copies.Of(f.Nodes[0].Node); at < 0 || database.Kind != etcddb.Data || database.Keys == forgedKeys {
			t.Fatalf("want the archive, and the member's database read anew: %+v", f.Copies)
		}
		return f, f.Copies.List[at]
	}
	planned, archive := look(nil)
	tools := planned.Nodes[0].Versions
	planned.Nodes[0].Versions.Etcdutl = forgedVersion
	for i := range planned.Copies.List {
		planned.Copies.List[i].Keys = forgedKeys
	}

	added := filepath.Join(filepath.Dir(archive.Path), "etcd-added.db.tgz")
	content, err := os.ReadFile(archive.Path)
	testkit.Must(t, err, os.WriteFile(added, content, 0o600), os.Chmod(archive.Path, 0o666)) //nolint:gosec // To raise a doubt.
	f, got := look(&planned)
	if got.Keys != forgedKeys || got.Condition != etcddb.Whole || f.Nodes[0].Versions.Etcdutl != forgedVersion {
		t.Errorf("unchanged files were read again: %+v, %+v", got, f.Nodes[0].Versions)
	}
	if got.Mode != "0666" || got.Doubt.Reason == "" {
		t.Errorf("the archive has the mode %s and the doubt %+v, although anyone may write it now", got.Mode, got.Doubt)
	}
	if !slices.ContainsFunc(f.Copies.List, func(one etcdops.Copy) bool { return one.Path == added && one.Keys == archive.Keys }) {
		t.Errorf("the new file was not read: %+v", f.Copies.List)
	}

	unread := planned
	unread.Copies.List = slices.Clone(planned.Copies.List)
	for i := range unread.Copies.List {
		unread.Copies.List[i].Condition = etcddb.Unread
	}
	if _, got = look(&unread); got.Keys != archive.Keys || got.Condition != etcddb.Whole {
		t.Errorf("a file that the plan had no time for was not read: %+v", got)
	}

	target, err := os.Readlink(tools.EtcdutlPath)
	testkit.Must(t, err, os.Symlink(target, tools.EtcdutlPath+".new"), os.Rename(tools.EtcdutlPath+".new", tools.EtcdutlPath))
	testkit.Must(t, os.Chtimes(archive.Path, time.Time{}, archive.Modified.Add(-time.Millisecond)))
	if f, got = look(&planned); got.Keys != archive.Keys || f.Nodes[0].Versions.Etcdutl != tools.Etcdutl {
		t.Errorf("changed files were not read again: %+v, %+v", got, f.Nodes[0].Versions)
	}
}

func TestOnlyComparisonsOfUnchangedBackupsAreReused(t *testing.T) {
	t.Parallel()
	changes := map[string]func(*etcdops.Copy){
		"nothing":  nil,
		"node":     func(c *etcdops.Copy) { c.Node = "other" },
		"size":     func(c *etcdops.Copy) { c.SizeBytes++ },
		"time":     func(c *etcdops.Copy) { c.Modified = c.Modified.Add(1) },
		"revision": func(c *etcdops.Copy) { c.Revision++ },
		"in use":   func(c *etcdops.Copy) { c.Kind = etcddb.Data },
		"empty":    func(c *etcdops.Copy) { c.Empty = true },
	}
	for name, change := range changes {
		for changed := range 2 {
			list := []etcdops.Copy{
				{Copy: etcddb.Copy{Kind: etcddb.Snapshot, Path: "/new.db"}, Reference: true},
				{Copy: etcddb.Copy{Kind: etcddb.Snapshot, Path: "/old.db"}},
			}
			planned := etcdops.Facts{Copies: etcdops.CopiesFacts{List: slices.Clone(list)}}
			planned.Copies.List[1].To.Line = etcddb.Older
			wantLine, wantRemaining := etcddb.Older, []int{0}
			if change != nil {
				change(&list[changed])
				wantLine, wantRemaining = etcddb.Unknown, []int{0, 1}
			}
			var access nodeAccess
			access.planned.Store(&planned)
			if remaining := access.reuseComparisons(list, []int{0, 1}); list[1].To.Line != wantLine || !slices.Equal(remaining, wantRemaining) {
				t.Errorf("%s of %s changed: the relation is %q, and %v remain", name, list[changed].Path, list[1].To.Line, remaining)
			}
		}
	}
}
