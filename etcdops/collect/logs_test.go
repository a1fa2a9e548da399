package collect

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// A member in a crash loop is down at the probe and at the search, and has applied entries between the two.
func TestWALIsNotReadEarlierThanTheDatabase(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, conns, _ := labCluster(t, lab.Options{Nodes: 1})
	own := newFake(t, answering)
	own.facts.System, own.facts.Processor = runtime.GOOS, runtime.GOARCH
	c.UsePrograms(NewNodePrograms(own))
	collect := func() etcdops.Facts {
		f, err := c.Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	f := collect()
	node := f.Nodes[0].Node
	h := hosts(t, f)[node]
	run := func(commands []remote.Command) {
		for _, command := range commands {
			conns.must(t, h, command, nil)
		}
	}

	run(h.Service().HoldDown())
	probed := collect()
	early := probed.Nodes[0].Log
	run(h.Service().LetGoAndStart())
	testkit.WaitFor(t, 30*time.Second, "a healthy member", func() error {
		if e := collect().Nodes[0].Endpoint; !e.Healthy {
			return fmt.Errorf("endpoint: %+v", e)
		}
		return nil
	})
	run(h.Service().HoldDown())

	f = probed
	if err := c.FindCopies(t.Context(), &f); err != nil {
		t.Fatal(err)
	}
	database, _ := f.Copies.Of(node)
	if !early.Known() || database.Applied <= early.Index {
		t.Fatalf("the member did not move on: WAL %+v, database at %d", early, database.Applied)
	}
	if wal := f.Nodes[0].Log; wal.Index < database.Applied {
		t.Errorf("the WAL ends at %d, before the database at %d", wal.Index, database.Applied)
	}
	if probed.Nodes[0].Log != early {
		t.Error("the facts of the caller were changed")
	}
}
