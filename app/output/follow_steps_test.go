package output

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
)

func TestOnlyAFailedStepShowsItsOutput(t *testing.T) {
	t.Parallel()
	newStep := func(id string, err error) engine.Step {
		return engine.Step{ID: id, Title: msg.Raw(id), Why: msg.Raw(id), Node: "n1", Effect: remote.Read, Do: func(_ context.Context, x *engine.Exec) error {
			x.Note(msg.M("engine.waiting", "what", id))
			return err
		}}
	}
	plan, err := engine.NewPlan("demo", "nova-test", "lab", "", time.Now()).Title(msg.Raw("a test")).
		Stage("a", msg.Raw("A"), newStep("good", nil)).Stage("b", msg.Raw("B"), newStep("bad", errors.New("broken"))).Build()
	testkit.Must(t, err)
	run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Dir: t.TempDir()})
	testkit.Must(t, err)
	run.Wait()
	for verbose, want := range map[bool]string{
		false: `\nStep 1 of 2: A \(n1, [0-9.]+s\)\nStep 2 of 2: B\n\[n1\] # Waiting for: bad\n\[n1\] bad: FAILED: .*broken`,
		true:  `\nStep 1 of 2: A\n\[n1\] > good\n\[n1\] # Waiting for: good\n`,
	} {
		var out strings.Builder
		NewFollower(Console{Stdout: &out, Printer: msg.New("en"), Verbose: verbose}, run, plan, false).Print()
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("verbose %t:\n%s", verbose, &out)
		}
	}
}
