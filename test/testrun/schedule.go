package main

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// hostLanes is the share of a test on hosts. A lab has one lane. Beside more than four labs or two sets of hosts on
// two cores, the programs under test run into their own deadlines.
const hostLanes = 2

// countLanes returns what the machine can carry. More would not find places for their hosts.
func countLanes() int { return 2 * min(runtime.GOMAXPROCS(0), 5) }

// runSideBySide starts the calls in order, each once it has room. It starts none after the deadline, unless that is
// zero, or after an error. It waits for all, and returns how many it has started.
func (t tree) runSideBySide(ctx context.Context, calls []call, deadline time.Time, run func(i int) error) (started int, err error) {
	room, errs := semaphore.NewWeighted(int64(t.lanes)), make([]error, len(calls))
	starting, stop := context.WithCancel(ctx)
	defer stop()
	var running sync.WaitGroup
	for i, c := range calls {
		lanes := int64(min(c.lanes, t.lanes))
		if room.Acquire(starting, lanes) != nil || starting.Err() != nil || !deadline.IsZero() && time.Now().After(deadline) {
			break
		}
		started++
		running.Go(func() {
			defer room.Release(lanes)
			if errs[i] = run(i); errs[i] != nil {
				stop()
			}
		})
	}
	running.Wait()
	if ctx.Err() != nil {
		stopLeftovers()
	}
	return started, errors.Join(errs...)
}
