package engine

import (
	"errors"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// TestCanUndo: whoever offers to take a run back asks its plan and its journal first.
func TestCanUndo(t *testing.T) {
	at := func(b *Builder) Plan {
		return build(t, b.Stage("stop", msg.Raw("Stop"), evident("n1", "stop", remote.Change, "stop")).
			Stage("remove", msg.Raw("Remove"), evident("n1", "remove", remote.Destroy, "remove")))
	}
	draft := func() *Builder { return NewPlan("demo", "nova-test", "lab", testTag, time.Now()) }
	final, costs := at(draft().NoReturn("remove", msg.Raw("it is gone"))), at(draft().NoReturnCosts("remove", msg.Raw("writes")))
	done := func(step string) Event { return Event{Type: StepDone, Step: step} }
	begun := func(step string) Event { return Event{Type: StepIntent, Step: step, Effect: remote.Change} }
	skipped := func(step string) Event { return Event{Type: StepSkipped, Step: step} }
	back := final
	back.Undoes = "another"
	for name, c := range map[string]struct {
		plan   Plan
		events []Event
		says   string
	}{
		"nothing was begun":               {final, []Event{skipped("stop")}, "rollback.nothing"},
		"before the point of no return":   {final, []Event{begun("stop"), done("stop")}, ""},
		"nobody knows whether it is past": {final, []Event{begun("stop"), done("stop"), begun("remove")}, ""},
		"past it":                         {final, []Event{begun("stop"), done("stop"), begun("remove"), done("remove")}, "rollback.past"},
		"past it by somebody else's hand": {final, []Event{begun("stop"), done("stop"), skipped("remove")}, "rollback.past"},
		"past it, and done": {final, []Event{begun("stop"), done("stop"), begun("remove"), done("remove"), {Type: RunDone, Outcome: OutcomeDone}},
			"rollback.past-done"},
		"past a point that only costs": {costs, []Event{begun("remove"), done("remove")}, ""},
		"a rollback":                   {back, []Event{begun("stop")}, "rollback.of-rollback"},
	} {
		t.Run(name, func(t *testing.T) {
			err := CanUndo(c.plan, Replay(c.events))
			var said msg.Error
			if errors.As(err, &said); said.Msg.ID != c.says || err != nil && !errors.Is(err, ErrRefused) {
				t.Errorf("%v (%q), want %q", err, said.Msg.ID, c.says)
			}
		})
	}
}

// TestRollbackEndsWithinTheNamedStage: plans say "from step N", not "after", because one finished change is enough.
func TestRollbackEndsWithinTheNamedStage(t *testing.T) {
	plan := build(t, testBuilder("demo").NoReturn("remove", msg.Raw("it is gone")).
		Stage("remove", msg.Raw("Remove"), evident("n1", "first", remote.Destroy, "first"), evident("n1", "second", remote.Destroy, "second")))
	halfway := Replay([]Event{{Type: StepIntent, Step: "first", Effect: remote.Destroy}, {Type: StepDone, Step: "first"}})
	if err := CanUndo(plan, halfway); Explain(err).ID != "rollback.past" {
		t.Errorf("halfway through the stage: got %v, want a refusal", err)
	}
}
