package collect

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/test/testkit"
)

func TestHashLimitGrowsWithTheDatabaseAndTheDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			size       int64
			left, want time.Duration
		}{
			"small":                   {20e6, time.Hour, hashTimeout},
			"large, without deadline": {8e9, 0, 80 * time.Second},
			"large, with little time": {8e9, 4 * time.Minute, 3 * time.Minute},
			"large, for a report":     {8e9, 20 * time.Second, 15 * time.Second},
			"large, with enough time": {8e9, time.Hour, 800 * time.Second},
			"almost no time":          {8e9, 8 * time.Second, 6 * time.Second},
			"absurd":                  {math.MaxInt64, 0, 5 * time.Minute},
			"negative":                {math.MinInt64, time.Hour, hashTimeout},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), c.left)
			if c.left == 0 {
				ctx = t.Context()
			}
			if got := allowForHash(ctx, c.size); got != c.want {
				t.Errorf("%s: got %s, want %s", name, got, c.want)
			}
			cancel()
		}
	})
}

func TestLargeDatabasesAreHashedOnlyWhereTheAnswerNeedsIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	col := c.collector()
	// hashedAt writes a key, and returns how many revisions old the hashes of the next look are, or -1 if it has none.
	hashedAt := func(look func(context.Context) (etcdops.Facts, error)) int64 {
		t.Helper()
		_, err := c.ctl("master-1", "put", "key", "value")
		testkit.Must(t, err)
		for _, node := range []string{"master-2", "master-1"} { // A linearizable read waits for the write.
			c.waitHealthy(node)
		}
		_, _ = c.ctl("master-3", "get", "key") // It may be down.
		f, err := look(t.Context())
		testkit.Must(t, err)
		if e := f.Nodes[0].Endpoint; e.Hash != "" && !f.Unhashed {
			return e.Revision - f.HashRevision
		}
		if !f.Unhashed {
			t.Error("the facts have no hash, and do not say so")
		}
		return -1
	}
	expect := func(what string, look func(context.Context) (etcdops.Facts, error), want int64) {
		t.Helper()
		if got := hashedAt(look); got != want {
			t.Errorf("%s: the hashes are %d revisions old, want %d", what, got, want)
		}
	}
	expect("a glance at small databases", col.Glance, 0)
	expect("the next diagnosis", col.Collect, 0)

	col = c.collector()
	col.hasher.largeBytes = 1
	expect("a glance at large databases", col.Glance, -1)
	expect("a diagnosis", col.Collect, 0)
	expect("the next diagnosis", col.Collect, 1)
	expect("the probe of a run", col.CollectEtcd, 0)
	c.kill("master-3")
	expect("a glance with a member down", col.Glance, 0)
}
