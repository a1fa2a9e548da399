package collect

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestChosenCopyIsCompared: a snapshot that the search has only listed is compared when somebody chooses it.
func TestChosenCopyIsCompared(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, _, _ := labCluster(t, lab.Options{Nodes: 1})
	own := newFake(t, "#!/bin/sh\nexec '"+program+"' \"$@\"\n")
	own.facts.System, own.facts.Processor = runtime.GOOS, runtime.GOARCH
	c.UsePrograms(NewNodePrograms(own))
	f, err := c.Collect(t.Context())
	if err == nil {
		err = c.FindCopies(t.Context(), &f)
	}
	at := slices.IndexFunc(f.Copies.List, func(one etcdops.Copy) bool { return !one.IsMemberData() && one.To.Line == etcddb.Unknown })
	if err != nil || at < 0 {
		t.Fatalf("no snapshot is left to compare: %v, %+v", err, f.Copies)
	}
	if len(f.Copies.Unsearched) > 0 {
		t.Errorf("the search is incomplete: %v", f.Copies.Unsearched)
	}
	listed := f.Copies.List[at]
	if got := c.CompareCopy(t.Context(), f, listed.Node, listed.Path).Copies.List[at]; got.To.Line != etcddb.Older {
		t.Errorf("the snapshot is not found older than the member: %+v", got)
	}
	if f.Copies.List[at].To.Line != etcddb.Unknown {
		t.Error("the facts of the caller were changed")
	}
}

// Members are read at different moments, and those without a common hash are compared key by key.
func TestWritesDuringTheSearchAreNoSplit(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, _, _ := labCluster(t, lab.Options{Nodes: 3})
	f, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	e, err := c.clients.endpointOf(f.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	defer writers.Wait()
	defer stop()
	for w := range 8 {
		writers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				_, _ = e.kv.Put(ctx, fmt.Sprint("/registry/configmaps/default/busy-", w, "-", i%100), "") // Enough of them succeed.
			}
		})
	}
	for range 30 {
		f.Copies.List = nil
		for _, n := range f.Nodes {
			f.Copies.List = append(f.Copies.List, etcdops.Copy{Copy: etcddb.Copy{Node: n.Node, Kind: etcddb.Member, Condition: etcddb.Whole}})
		}
		c.reader.compareChosen(t.Context(), &f, []int{0, 1, 2})
		for _, member := range f.Copies.List[1:] {
			if member.To.Line != etcddb.Same && member.To.Line != etcddb.Older {
				t.Fatalf("%s is %q", member.Node, member.To.Line)
			}
		}
	}
}

func TestIncompleteSearchReachesTheFacts(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, _, _ := labCluster(t, lab.Options{Nodes: 1})
	own := newFake(t, answering) // a lab's node runs the lab's binary
	own.facts.System, own.facts.Processor = runtime.GOOS, runtime.GOARCH
	c.UsePrograms(NewNodePrograms(own))
	f, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	unreadable := f.Nodes[0].Root + "/loop"
	if err := os.Symlink("loop", unreadable); err != nil {
		t.Fatal(err)
	}
	c.access.cfg.SnapshotDirs = append(c.access.cfg.SnapshotDirs, "/loop")
	err = c.FindCopies(t.Context(), &f)
	if got := f.Copies.ListUnsearched(); err != nil || !slices.Contains(got, f.Nodes[0].Node+":"+unreadable) {
		t.Errorf("unsearched: %v, %v", got, err)
	}
}
