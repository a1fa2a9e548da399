package engine

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// TestLeave: what a step has switched off for the run is on again after a failure, off again when the run goes on,
// and left alone by a run that never came to it.
func TestLeave(t *testing.T) {
	plan := func() Plan {
		off := evident("n1", "off", remote.Change, "off")
		off.Recheck, off.Undo = off.Probe, onNode("n1", sh(remote.Change, `rm -f evidence; : >left`))
		off.Leave = func(ctx context.Context, x *Exec) error { return x.RunAll(ctx, off.Undo) }
		return build(t, testBuilder("demo").Stage("before", msg.Raw("before"), needs("first")).
			Stage("work", msg.Raw("work"), off, needs("second"), needs("evidence")))
	}
	l := newLocal(t)
	l.write(t, "n1", "there", "")
	has := func(file string) bool {
		_, err := os.Stat(filepath.Join(l.dir, "n1", file))
		return err == nil
	}
	r, res := run(t, options(l, plan()))
	if res.Outcome == OutcomeDone || has("left") {
		t.Fatalf("before the step: %+v, taken back: %t", res, has("left"))
	}
	resume := func(file string) Outcome {
		l.write(t, "n1", file, "")
		again, err := Resume(t.Context(), options(l, plan()), r.ID())
		if err != nil {
			t.Fatal(err)
		}
		return again.Wait().Outcome
	}
	if got := resume("first"); got != OutcomeStopped || !has("left") || has("evidence") {
		t.Fatalf("behind the step: %s, taken back: %t", got, has("left"))
	}
	if got := resume("second"); got != OutcomeDone || !has("evidence") {
		t.Fatalf("at the end: %s, done again: %t", got, has("evidence"))
	}
}
