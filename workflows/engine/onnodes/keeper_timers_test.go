package onnodes_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
)

// The clock of synctest stands still while a node's command runs. So these tests have real nodes and the lease's real
// intervals, and still wait for nothing.

// acquireWithRealIntervals holds the lease until the test ends.
func (f *folders) acquireWithRealIntervals(t *testing.T) (engine.NodeLease, engine.Held, error) {
	l := f.lease(t.TempDir())
	l.Every = 0
	held, err := l.Acquire(t.Context(), holder("one"))
	if err == nil {
		t.Cleanup(func() { testkit.Must(t, held.Release()) })
	}
	return l, held, err
}

func TestLeaseNeedsMoreThanHalfOfAnyCluster(t *testing.T) {
	for size := 1; size <= 5; size++ {
		for reached := range size + 1 {
			synctest.Test(t, func(t *testing.T) {
				f := newFolders(t, size)
				for _, node := range f.names()[reached:] {
					f.set(f.hang, node, true)
				}
				_, _, err := f.acquireWithRealIntervals(t)
				if isMinority := reached <= size-reached; errors.Is(err, engine.ErrRefused) != isMinority || err != nil && !isMinority {
					t.Errorf("%d of %d nodes answer: got %v, want a refusal: %t", reached, size, err, isMinority)
				}
			})
		}
	}
}

// A rival that got one node of three gives up, and may take until its deadlines to release that node.
func TestLeaseWaitsForARivalToGiveUp(t *testing.T) {
	for delay, want := range map[time.Duration]error{8 * time.Second: nil, 12 * time.Second: engine.ErrLocked} {
		synctest.Test(t, func(t *testing.T) {
			f := newFolders(t, 3)
			rival := f.lease(t.TempDir()).Keeper
			_, err := rival.Take(t.Context(), "n3", "bb", []byte("{}"), "")
			testkit.Must(t, err)
			defer time.AfterFunc(delay, func() {
				if _, err := rival.Release(t.Context(), "n3", "bb"); err != nil {
					t.Error(err)
				}
			}).Stop()
			if _, _, err := f.acquireWithRealIntervals(t); !errors.Is(err, want) {
				t.Errorf("released after %v: got %v, want %v", delay, err, want)
			}
		})
	}
}

func TestNodeThatComesBackGetsTheLeaseAtTheNextRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolders(t, 3)
		f.set(f.gone, "n1", true)
		l, _, err := f.acquireWithRealIntervals(t)
		testkit.Must(t, err)
		f.set(f.gone, "n1", false)
		for _, want := range [][]string{{"n2", "n3"}, f.names()} {
			time.Sleep(engine.LeaseRenewed - time.Millisecond)
			if seen, _ := l.Holder(t.Context()); seen == nil || !slices.Equal(seen.Nodes, want) {
				t.Errorf("got the holder %#v, want one on %q", seen, want)
			}
		}
	})
}

func TestLeaseCheckDoesNotWaitForANodeThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolders(t, 3)
		_, held, err := f.acquireWithRealIntervals(t)
		testkit.Must(t, err)
		f.set(f.hang, "n2", true)
		time.Sleep(engine.LeaseRenewed / 2) // The last confirmation is too old by then, so Check asks the nodes.
		began := time.Now()
		if err := held.Check(t.Context()); err != nil || time.Since(began) > 0 {
			t.Errorf("one node hangs: got %v after %s, want no error at once", err, time.Since(began))
		}
		f.set(f.hang, "n3", true)
		time.Sleep(engine.LeaseRenewed / 4)
		if err := held.Check(t.Context()); err == nil {
			t.Error("two of three nodes hang: got no error, want one")
		}
		f.set(f.hang, "n2", false)
		f.set(f.hang, "n3", false)
	})
}

func TestStepsOfAStageShareOneCheckOfTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolders(t, 3)
		_, held, err := f.acquireWithRealIntervals(t)
		testkit.Must(t, err)
		time.Sleep(engine.LeaseRenewed / 2)
		f.lines = nil
		testkit.Must(t, remote.Each(f.names(), func(int, string) error { return held.Check(t.Context()) })...)
		synctest.Wait()
		if len(f.lines) != len(f.nodes) {
			t.Errorf("three checks at once have sent %q, want one command to each node", f.lines)
		}
	})
}
