package engine

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

func TestRunDoesEveryStepOnceAndInOrder(t *testing.T) {
	l := newLocal(t)
	r, res := run(t, options(l, build(t, demo())))
	if res.Outcome != OutcomeDone || res.Err != nil || !res.Changed {
		t.Fatalf("result %+v", res)
	}
	checkEvidence(t, l, demoEvidence)

	_, stored, err := LoadRun(filepath.Join(l.dir, "runs"), r.ID())
	if err != nil {
		t.Fatal(err)
	}
	var one []Event
	for _, e := range stored {
		if e.Step == "move/n2" {
			one = append(one, e)
		}
	}
	want := "step-probed:move/n2 step-intent:move/n2 command:move/n2 command-end:move/n2 step-done:move/n2"
	if got := story(one, StepProbed, StepIntent, CommandStart, CommandEnd, StepDone); got != want {
		t.Errorf("journal of one step\n got %s\nwant %s", got, want)
	}
	want = "stage-started stage-done"
	if got := story(stored, RunStarted, StageStarted, StageDone, RunDone); got !=
		"run-started "+strings.TrimSpace(strings.Repeat(want+" ", 5))+" run-done" {
		t.Errorf("stages: %s", got)
	}
	if !slices.ContainsFunc(stored, func(e Event) bool {
		return e.Type == CommandStart && strings.Contains(e.Line, "'move id-7'") && e.Effect == remote.Destroy
	}) {
		t.Error("the journal does not have the command with its slot filled")
	}
	b, err := os.ReadFile(filepath.Join(r.Dir(), "transcript-n1.log"))
	if err != nil || !strings.Contains(string(b), "id-7") || !strings.Contains(string(b), "$ /bin/sh -c") {
		t.Errorf("transcript: %v\n%s", err, b)
	}
	for name, mode := range map[string]os.FileMode{"plan.json": 0o600, "journal.jsonl": 0o600, "transcript-n1.log": 0o600} {
		if st, err := os.Stat(filepath.Join(r.Dir(), name)); err != nil || st.Mode().Perm() != mode {
			t.Errorf("%s: %v %v", name, st, err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(r.Dir(), "reserve")); left != nil {
		t.Error("the reserve was left behind")
	}
}

func TestStepsDoneAlreadyAreSkipped(t *testing.T) {
	l := newLocal(t)
	step := evident("n1", "stop/n1", remote.Change, "stop")
	p := build(t, testBuilder("demo").Stage("stop", msg.Raw("Stop"), step))
	if _, res := run(t, options(l, p)); res.Outcome != OutcomeDone {
		t.Fatal(res.Err)
	}
	r, res := run(t, options(l, p))
	if res.Outcome != OutcomeDone || res.Changed {
		t.Fatalf("result %+v", res)
	}
	if got := story(events(r), StepSkipped, StepIntent, StepDone); got != "step-skipped:stop/n1" {
		t.Error(got)
	}
	checkEvidence(t, l, map[string]string{"n1": "stop"})
}

// TestFailureStopsAtAKnownPlace lets one function of a step in the middle fail
// and looks at what the run says, and what it does not do any more.
func TestFailureStopsAtAKnownPlace(t *testing.T) {
	boom := errors.New("boom")
	for _, c := range []struct {
		name     string
		alter    func(*Step)
		outcome  Outcome
		status   Status
		evidence string // of n2
	}{
		{"probe fails", func(s *Step) {
			s.Probe = func(context.Context, *Exec) (Probed, error) { return Done, boom }
		}, OutcomeStopped, StatusFailed, "first"},
		{"probe does not know", func(s *Step) {
			s.Probe = func(context.Context, *Exec) (Probed, error) { return Unknown, nil }
		}, OutcomeUnknown, StatusUnknown, "first"},
		{"probe talks nonsense", func(s *Step) {
			s.Probe = func(context.Context, *Exec) (Probed, error) { return "maybe", nil }
		}, OutcomeStopped, StatusFailed, "first"},
		{"guard blocks", func(s *Step) {
			s.Guards = []Guard{guardThat(Block, "")}
		}, OutcomeStopped, StatusFailed, "first"},
		{"guard panics", func(s *Step) {
			s.Guards = []Guard{{ID: "g", Check: func() Finding { panic("no") }}}
		}, OutcomeStopped, StatusFailed, "first"},
		{"do fails", func(s *Step) {
			s.Do = func(context.Context, *Exec) error { return boom }
		}, OutcomeStopped, StatusFailed, "first"},
		{"do panics", func(s *Step) {
			s.Do = func(context.Context, *Exec) error { panic(boom) }
		}, OutcomeStopped, StatusFailed, "first"},
		{"do exits with a status", func(s *Step) {
			fails := sh(remote.Change, "echo reason >&2; exit 3")
			s.Commands = append(s.Commands, onNode("n2", fails)...)
			s.Do = func(ctx context.Context, x *Exec) error {
				_, err := x.Run(ctx, "n2", fails)
				return err
			}
		}, OutcomeStopped, StatusFailed, "first"},
		{"verify fails", func(s *Step) {
			s.Verify = func(context.Context, *Exec) error { return boom }
		}, OutcomeStopped, StatusFailed, "first second"},
		{"verify panics", func(s *Step) {
			s.Verify = func(context.Context, *Exec) error { panic("v") }
		}, OutcomeStopped, StatusFailed, "first second"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLocal(t)
			second := evident("n2", "second", remote.Change, "second")
			c.alter(&second)
			p := build(t, testBuilder("demo").
				Stage("a", msg.Raw("A"), evident("n2", "first", remote.Change, "first")).
				Stage("b", msg.Raw("B"), second).
				Stage("c", msg.Raw("C"), evident("n2", "third", remote.Change, "third")))
			r, res := run(t, options(l, p))
			if res.Outcome != c.outcome || OutcomeOf(res.Err) != c.outcome {
				t.Errorf("outcome %s, of the error %s (%v), want %s", res.Outcome, OutcomeOf(res.Err), res.Err, c.outcome)
			}
			if res.FailedStep == nil || res.FailedStep.ID != "second" || res.FailedNode != "n2" {
				t.Errorf("failed step %+v on %q", res.FailedStep, res.FailedNode)
			}
			checkEvidence(t, l, map[string]string{"n2": c.evidence})
			_, stored, err := LoadRun(filepath.Join(l.dir, "runs"), r.ID())
			if err != nil {
				t.Fatal(err)
			}
			s := Replay(stored)
			if s.Step("second").Status != c.status || s.Step("third").Status != StatusPending || s.Outcome != c.outcome {
				t.Errorf("replayed: second %s, third %s, run %s", s.Step("second").Status, s.Step("third").Status, s.Outcome)
			}
			if (len(res.Unknown) > 0) != (c.status == StatusUnknown) {
				t.Errorf("unknown: %v", res.Unknown)
			}
		})
	}
}

// TestFailureIsToldInTheReadersLanguage: by the run itself, and by its journal to whoever
// reads that later. What a command said stays as it came, without its secrets.
func TestFailureIsToldInTheReadersLanguage(t *testing.T) {
	refused := sh(remote.Change, "echo no room for hun'ter2' >&2; exit 3")
	refused.Secrets = []string{"hunter2"}
	for _, c := range []struct {
		name   string
		alter  func(*Step)
		en, ru string
	}{
		{"a command fails", func(s *Step) { s.Commands = onNode("n1", refused) },
			"exit status 3: no room for ***", "код завершения 3: no room for ***"},
		{"it did nothing", func(s *Step) { s.Commands = onNode("n1", sh(remote.Change, ":")) },
			"the expected result is missing", "ожидаемого результата нет"},
		{"nobody knows", func(s *Step) {
			s.Probe = func(context.Context, *Exec) (Probed, error) { return Unknown, nil }
		}, "cannot determine whether", "не удаётся определить"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLocal(t)
			step := evident("n1", "first", remote.Change, "first")
			c.alter(&step)
			step.Do, step.Verify = nil, nil // Stage makes them again
			r, res := run(t, options(l, build(t, testBuilder("demo").Stage("a", msg.Raw("A"), step))))
			_, stored, err := LoadRun(filepath.Join(l.dir, "runs"), r.ID())
			if err != nil {
				t.Fatal(err)
			}
			s := Replay(stored)
			for lang, want := range map[string]string{"en": c.en, "ru": c.ru} {
				pr := msg.New(lang)
				for where, said := range map[string]msg.Msg{
					"the run": Explain(res.Err), "the step": s.Step("first").Why, "the journal": Explain(s.Cause()),
				} {
					if text := pr.S(said); !strings.Contains(strings.ReplaceAll(text, "hunter2", "***"), want) ||
						where != "the run" && strings.Contains(text, "hunter2") {
						t.Errorf("%s, %s: %s", where, lang, text)
					}
				}
			}
		})
	}
}

func guardThat(result GuardResult, override string) Guard {
	return Guard{ID: "test-guard", Title: msg.Raw("a rule"), Check: func() Finding {
		return Finding{Result: result, Reason: msg.Raw("because"), Fact: "fact", Override: override}
	}}
}

func TestFirstStepThatFailsHasChangedNothing(t *testing.T) {
	l := newLocal(t)
	l.intercept = func(_ string, c remote.Command) (bool, remote.Result, error) {
		return c.Effect == remote.Change, remote.Result{}, remote.ErrUnreachable
	}
	_, res := run(t, options(l, build(t, testBuilder("demo").
		Stage("a", msg.Raw("A"), evident("n1", "first", remote.Change, "first")))))
	if res.Outcome != OutcomeFailed || res.Changed {
		t.Errorf("result %+v", res)
	}
}

func TestStageLetsRunningStepsEnd(t *testing.T) {
	l := newLocal(t)
	running, failed := make(chan struct{}), make(chan struct{})
	slow := evident("n1", "slow", remote.Change, "slow")
	doSlow := slow.Do
	slow.Do = func(ctx context.Context, x *Exec) error {
		close(running)
		<-failed // the other node's step has failed by now
		return doSlow(ctx, x)
	}
	bad := evident("n2", "bad", remote.Change, "bad")
	bad.Do = func(context.Context, *Exec) error { <-running; return errors.New("boom") }
	o := options(l, build(t, testBuilder("demo").Stage("a", msg.Raw("A"),
		slow, evident("n1", "next", remote.Change, "next"), bad)))
	o.OnEvent = watch(StepFailed, "bad", func() { close(failed) })
	r, res := run(t, o)
	if res.Outcome != OutcomeStopped || res.FailedStep.ID != "bad" {
		t.Fatalf("result %+v", res)
	}
	checkEvidence(t, l, map[string]string{"n1": "slow", "n2": ""})
	if got := story(events(r), StepDone, StepFailed, StageDone); got != "step-failed:bad step-done:slow" {
		t.Error(got)
	}
}

func TestNodesOfAStageRunAtOnce(t *testing.T) {
	l := newLocal(t)
	var meet sync.WaitGroup
	meet.Add(3)
	var steps []Step
	for _, node := range []string{"n1", "n2", "n3"} {
		s := evident(node, "s/"+node, remote.Change, "s")
		do := s.Do
		s.Do = func(ctx context.Context, x *Exec) error {
			meet.Done()
			meet.Wait() // ends only when all three are here at once
			return do(ctx, x)
		}
		steps = append(steps, s)
	}
	if _, res := run(t, options(l, build(t, testBuilder("demo").Stage("a", msg.Raw("A"), steps...)))); res.Outcome != OutcomeDone {
		t.Fatal(res.Err)
	}
}

// TestNothingBeginsAfterAFailure: a step that was being probed when another
// node's step failed is not begun.
func TestNothingBeginsAfterAFailure(t *testing.T) {
	l := newLocal(t)
	probing, failed := make(chan struct{}), make(chan struct{})
	slow := evident("n1", "slow", remote.Change, "slow")
	probe := slow.Probe
	slow.Probe = func(ctx context.Context, x *Exec) (Probed, error) {
		close(probing)
		<-failed
		return probe(ctx, x)
	}
	bad := evident("n2", "bad", remote.Change, "bad")
	bad.Do = func(context.Context, *Exec) error { <-probing; return errors.New("boom") }
	o := options(l, build(t, testBuilder("demo").Stage("a", msg.Raw("A"), slow, bad)))
	o.OnEvent = watch(StepFailed, "bad", func() { close(failed) })
	if _, res := run(t, o); res.FailedStep == nil || res.FailedStep.ID != "bad" {
		t.Fatalf("%+v", res)
	}
	checkEvidence(t, l, map[string]string{"n1": "", "n2": ""})
}

func TestDryRunChangesNothingAndSaysWhatWouldRun(t *testing.T) {
	l := newLocal(t)
	p := build(t, demo())
	o := options(l, p)
	o.DryRun, o.Approval = true, Approval{}
	r, res := run(t, o)
	if res.Outcome != OutcomeDone || res.Changed || r.Dir() != "" {
		t.Fatalf("result %+v, dir %q", res, r.Dir())
	}
	checkEvidence(t, l, map[string]string{"n1": "", "n2": "", "n3": ""})
	if _, err := os.Stat(o.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Error("the dry run stored something")
	}
	would := 0
	for _, e := range events(r) {
		if e.Type == WouldRun && e.Line != "" {
			would++
		}
		if e.Type == StepIntent || e.Type == CommandStart && e.Effect != remote.Read {
			t.Errorf("%s %s", e.Type, e.Line)
		}
		if e.Type == RunDone && e.Text.ID != "engine.outcome-dry" {
			t.Errorf("a dry run ends with the words %s", e.Text.ID)
		}
	}
	if declared := 9; would != declared {
		t.Errorf("%d commands would run, the plan declares %d", would, declared)
	}
}

// TestProbesCannotChangeAnything: a probe that tries to change something is refused,
// whatever it declares.
func TestProbesCannotChangeAnything(t *testing.T) {
	for _, dry := range []bool{false, true} {
		l := newLocal(t)
		s := evident("n1", "s", remote.Change, "s")
		do := s.Do
		var got error
		s.Probe = func(ctx context.Context, x *Exec) (Probed, error) {
			got = do(ctx, x)
			return Unknown, got
		}
		o := options(l, build(t, testBuilder("demo").Stage("a", msg.Raw("A"), s)))
		o.DryRun = dry
		run(t, o)
		if !errors.Is(got, ErrUndeclared) || len(l.evidence(t, "n1")) > 0 {
			t.Errorf("dry %t: %v", dry, got)
		}
	}
}
