package suite

import (
	"context"
	"sync"
	"testing"
	"time"
)

// writeInterval bounds the error of a measured outage, and the load that measuring adds.
const writeInterval = 100 * time.Millisecond

// Outage is the longest time in which no server acknowledged a write.
type Outage struct{ From, To time.Time }

// Duration returns the length of the outage.
func (o Outage) Duration() time.Duration { return o.To.Sub(o.From) }

// MeasureOutage writes to every server while repair runs, and returns the outage that a client behind a load balancer
// would see. If the cluster is down when repair begins, the outage counts from then. Each server has a writer of its
// own, so that one that hangs does not hide another that serves.
func MeasureOutage(t testing.TB, servers int, write func(ctx context.Context, server int) bool, repair func()) Outage {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	defer writers.Wait()
	defer cancel()

	var mu sync.Mutex
	var longest Outage
	last, acknowledged := time.Now(), make(chan struct{})
	record := func() {
		mu.Lock()
		defer mu.Unlock()
		pause := Outage{last, time.Now()}
		if last = pause.To; pause.Duration() > longest.Duration() {
			longest = pause
		}
		select {
		case acknowledged <- struct{}{}:
		default:
		}
	}
	for server := range servers {
		writers.Go(func() {
			for tick := time.Tick(writeInterval); ctx.Err() == nil; <-tick {
				try, end := context.WithTimeout(ctx, AskLimit)
				if write(try, server) {
					record()
				}
				end()
			}
		})
	}
	repair()
	select {
	case <-acknowledged:
	case <-time.After(PauseLimit):
		t.Fatal("no server acknowledges a write after the repair")
	}
	mu.Lock()
	defer mu.Unlock()
	return longest
}
