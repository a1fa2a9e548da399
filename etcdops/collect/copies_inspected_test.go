package collect

import (
	"os"
	"path/filepath"
	"reflect"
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

// TestInspectionCompletesASearch judges by a search that had the time for the file.
func TestInspectionCompletesASearch(t *testing.T) {
	t.Parallel()
	labtest.OnlyMore(t)
	c, conns, l := labCluster(t, lab.Options{Nodes: 1})
	testkit.Must(t, l.Break(t.Context(), "stop"))
	own := newFake(t, answering)
	own.facts.System, own.facts.Processor = runtime.GOOS, runtime.GOARCH
	programs := NewNodePrograms(own)
	c.UsePrograms(programs)
	f, err := c.Collect(t.Context())
	testkit.Must(t, err, c.FindCopies(t.Context(), &f))
	want := f.Copies.List
	at := slices.IndexFunc(want, func(one etcdops.Copy) bool { return filepath.Ext(one.Path) == ".gz" })
	archive := want[at]
	f.Copies.List = slices.Clone(want)
	f.Copies.List[at] = etcdops.Copy{Copy: etcddb.Copy{
		Node: archive.Node, Kind: archive.Kind, Path: archive.Path, SizeBytes: archive.SizeBytes, Modified: archive.Modified,
		Owner: archive.Owner, Mode: archive.Mode, Doubt: archive.Doubt, Beside: archive.Beside,
	}}
	conn, err := conns.Conn(t.Context(), archive.Node)
	testkit.Must(t, err)
	inspect := func(modified time.Time) etcdops.CopiesFacts {
		t.Helper()
		testkit.Must(t, os.Chtimes(archive.Path, time.Time{}, modified))
		_, err := programs.InspectSnapshot(t.Context(), conn, c.access.host(f.Nodes[0]), archive.Path, "20260101-000000")
		testkit.Must(t, err)
		return c.CompareCopy(t.Context(), f, archive.Node, archive.Path).Copies
	}

	if got := inspect(archive.Modified.Add(-time.Second)); !got.IsUnread(archive.Node, archive.Path) {
		t.Errorf("the listed file got the content of the one that replaced it: %+v", got.List)
	}
	planned, applied := f, f
	planned.Copies = inspect(archive.Modified)
	c.UsePlanned(&planned)
	c.ForgetCopies()
	testkit.Must(t, c.FindCopies(t.Context(), &applied))
	for command, list := range map[string][]etcdops.Copy{"plan": planned.Copies.List, "apply": applied.Copies.List} {
		if got := list[at]; !reflect.DeepEqual(got.Copy, archive.Copy) || !got.ReadLate || got.Reference {
			t.Errorf("%s:\ngot  %+v\nwant %+v, read late", command, got, archive.Copy)
		}
	}
	testkit.Must(t, os.WriteFile(archive.Path, make([]byte, archive.SizeBytes), 0o600))
	if got := inspect(archive.Modified); !got.IsUnread(archive.Node, archive.Path) {
		t.Errorf("a zeroed file has kept its content: %+v", got.List)
	}
}
