package suite

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// PauseLimit is how long whoever writes may wait for an acknowledgement as long as quorum holds,
// whatever is repaired meanwhile.
const PauseLimit = 5 * time.Second

// A try may take AskLimit. Fewer than fewWrites would say nothing about pauses.
const (
	AskLimit  = time.Second
	fewWrites = 20
)

// Writer writes one thing after the other beside a repair, 20 a second at most, as an application
// does.
type Writer struct {
	// Write writes the n-th thing, counted from 0, and reports whether that was acknowledged. If
	// not, it is called for the same one again: a try whose answer was lost may have written it.
	Write func(ctx context.Context, n int) bool
	// Limit is for a repair without quorum. 0 means PauseLimit.
	Limit time.Duration
}

// Beside has the writer write while something is done, judges the longest time without an
// acknowledgement, and tells how many things were acknowledged.
func (w Writer) Beside(t testing.TB, do func()) (written int) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	began := time.Now()
	var longest, after time.Duration // and when that pause had ended
	var writer sync.WaitGroup
	writer.Go(func() {
		last := began
		paused := func() {
			if pause := time.Since(last); pause > longest {
				longest, after = pause, time.Since(began)
			}
			last = time.Now()
		}
		defer paused() // it may still wait in the end
		for ctx.Err() == nil {
			one, end := context.WithTimeout(ctx, AskLimit)
			if w.Write(one, written) {
				paused()
				written++
			}
			end()
			select {
			case <-ctx.Done():
			case <-time.After(50 * time.Millisecond):
			}
		}
	})
	defer writer.Wait() // also where do ends the test
	defer cancel()
	do()
	cancel()
	writer.Wait()
	limit := w.Limit
	if limit == 0 {
		limit = PauseLimit
	}
	t.Logf("%d writes acknowledged, the longest pause %.1f s, over after %.1f s", written, longest.Seconds(), after.Seconds())
	if written < fewWrites || longest > limit {
		t.Errorf("want at least %d writes, and no pause over %s", fewWrites, limit)
	}
	return written
}

// Keys is a Writer of keys in etcd, which takes the members of some nodes in turn, one try each.
type Keys struct {
	Prefix  string
	Through []string
	Dial    func(node string) (*clientv3.Client, error)
	Limit   time.Duration // as in Writer
}

const keyValue = "written beside a repair"

func (k Keys) name(n int) string { return fmt.Sprintf("%sbeside/%06d", k.Prefix, n) }

// Beside is Writer.Beside. It gives the keys that were acknowledged as World.Keys gives them, for
// Kept or Case.Proved.
func (k Keys) Beside(t testing.TB, do func()) map[string]string {
	t.Helper()
	var clients []*clientv3.Client
	for _, node := range k.Through {
		c, err := k.Dial(node)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = c.Close() }()
		clients = append(clients, c)
	}
	try := 0
	write := func(ctx context.Context, n int) bool {
		c := clients[try%len(clients)]
		try++
		_, err := c.Put(ctx, k.name(n), keyValue)
		return err == nil
	}
	keys := map[string]string{}
	for n := range (Writer{Write: write, Limit: k.Limit}).Beside(t, do) {
		keys[k.name(n)] = Digest(keyValue)
	}
	return keys
}
