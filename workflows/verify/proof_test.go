package verify

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

func TestRecordReplacesEarlierProofs(t *testing.T) {
	text := msg.Raw("verify")
	old, fresh := Proof{Title: text, Result: Disproved}, Proof{Title: text, Result: Proved}
	step := engine.Step{ID: StepID, Node: "n1", Effect: remote.Read, Title: text, Why: text,
		Do: func(_ context.Context, x *engine.Exec) error {
			return errors.Join(Record(x, []Proof{old, old, old}), Record(x, []Proof{fresh}))
		},
	}
	plan, err := engine.NewPlan("demo", "nova-test", "lab", "20270101-000000", time.Now()).
		Title(text).Input("none").Basis("none").Identity("digest").Stage("prove", text, step).Build()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "runs")
	run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	result := run.Wait()
	_, events, err := engine.LoadRun(dir, run.ID())
	if err := errors.Join(result.Err, err); err != nil {
		t.Fatal(err)
	}
	if got := Read(engine.Replay(events).Values); len(got) != 1 || got[0].Result != Proved {
		t.Errorf("the journal has %+v, want only the fresh proof", got)
	}
}
