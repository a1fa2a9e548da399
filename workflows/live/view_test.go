package live

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/test/testkit/guardtest"
)

// countedSite counts how often it is asked for a status, which takes it a while.
type countedSite struct {
	Source
	asked *atomic.Int64
}

func (s countedSite) Status(_ context.Context, prev etcdops.Facts) (etcdops.Facts, error) {
	time.Sleep(100 * time.Millisecond)
	prev.HashRevision = s.asked.Add(1) // to tell the answers apart
	return prev, nil
}

// TestStepsThatWaitAskOnce: who waits side by side shares an answer, and nobody
// takes one from before it began to wait: it may be of a member that was up until
// it was restarted.
func TestStepsThatWaitAskOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, v := guardtest.NewFacts(3)
		site := countedSite{asked: &atomic.Int64{}}
		lv := NewView(site, f, v)
		since := time.Now()
		time.Sleep(time.Millisecond)
		var all sync.WaitGroup
		for range 3 {
			all.Go(func() { _, _ = lv.Watch(t.Context(), since) })
		}
		all.Wait()
		if n := site.asked.Load(); n != 1 {
			t.Errorf("three that wait asked %d times", n)
		}
		if got, _ := lv.Watch(t.Context(), time.Now()); got.HashRevision != 2 {
			t.Errorf("the answer is number %d, from before the waiting began", got.HashRevision)
		}
		time.Sleep(PollInterval)
		if got, _ := lv.Watch(t.Context(), since); got.HashRevision != 3 {
			t.Errorf("after a turn of waiting the answer is still number %d", got.HashRevision)
		}
	})
}

// timedSite counts the requests for a status, each of which takes a given time.
type timedSite struct {
	Source
	takes time.Duration
	asked int
}

func (s *timedSite) Status(_ context.Context, prev etcdops.Facts) (etcdops.Facts, error) {
	time.Sleep(s.takes)
	s.asked++
	return prev, nil
}

func TestWatchBacksOff(t *testing.T) {
	for _, c := range []struct {
		name          string
		takes, waited time.Duration
		least, most   int // requests in a second
	}{
		{"a short wait", 5 * time.Millisecond, time.Millisecond, 10, 20},
		{"a long wait", 5 * time.Millisecond, time.Minute, 3, 4},
		{"slow nodes", 100 * time.Millisecond, time.Millisecond, 3, 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			site := &timedSite{takes: c.takes}
			lv, began := NewView(site, etcdops.Facts{}, etcdops.Verdict{}), time.Now()
			for ; time.Since(began) < time.Second; time.Sleep(WatchInterval) {
				if _, err := lv.Watch(t.Context(), began.Add(-c.waited)); err != nil {
					t.Fatal(err)
				}
			}
			if site.asked < c.least || site.asked > c.most {
				t.Errorf("%s: %d requests in a second, want %d to %d", c.name, site.asked, c.least, c.most)
			}
		})
	}
}
