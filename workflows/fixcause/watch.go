package fixcause

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/verify"
)

const (
	// watchInterval is for a request to /readyz, which costs a node next to nothing.
	watchInterval = 200 * time.Millisecond
	// diagnosisInterval is long because each diagnosis takes processor time from the components that are starting.
	diagnosisInterval = 2 * time.Second
	// startInterval replaces it while an API server is watched, and only has to notice that it does not come up.
	startInterval = 4 * time.Second
)

// listDownAPIs returns those of some nodes whose API server did not work before the fix.
func (sb Steps) listDownAPIs(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		was, _ := sb.In.Facts.ControlPlane.Node(node)
		return findClaims(sb.In.Verdict, node).Layers[etcdops.LayerAPIServer] == etcdops.ClaimWorking || len(was.Components) == 0
	})
}

// diagnoseUntil calls done until it is satisfied: once the API servers of the nodes in down have become ready, and
// otherwise at intervals.
func (sb Steps) diagnoseUntil(ctx context.Context, x *engine.Exec, what msg.Msg, down []string, done func(context.Context) (bool, error)) error {
	var isReady atomic.Bool
	wasReady, due := len(down) == 0, time.Now()
	if isReady.Store(wasReady); !wasReady {
		due = due.Add(startInterval)
	}
	poll := func(ctx context.Context) (bool, error) {
		if wasReady == isReady.Load() && time.Now().Before(due) {
			return false, nil
		}
		if wasReady, due = isReady.Load(), time.Now().Add(startInterval); wasReady {
			due = time.Now().Add(diagnosisInterval)
		}
		return done(ctx)
	}
	watching, stop := context.WithCancel(ctx)
	defer stop()
	errs := remote.Each([]func() error{
		func() error {
			defer stop()
			return live.Poll(ctx, x, 3*startLimit, watchInterval, what, poll)
		},
		func() error {
			isReady.Store(sb.awaitAPIs(watching, x, down))
			return nil
		},
	}, func(_ int, task func() error) error { return task() })
	return errs[0]
}

// awaitAPIs reports whether the API servers of some nodes have all become ready before the context ended. It tells the
// operator at once, while the verification goes on.
func (sb Steps) awaitAPIs(ctx context.Context, x *engine.Exec, nodes []string) bool {
	hasWaited := false
	for _, node := range nodes {
		for !sb.Live.Source.Readyz(ctx, node).OK {
			if hasWaited = true; ctxio.Sleep(ctx, watchInterval) != nil {
				return false
			}
		}
	}
	if hasWaited {
		x.Note(msg.M(verify.NoteServing, "api", true))
	}
	return true
}
