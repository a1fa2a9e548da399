package runner

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

func newRunner(stdout, stderr io.Writer) Runner {
	return Runner{Console: output.Console{Stdout: stdout, Stderr: stderr, Printer: msg.New("en")}}
}

// shared is a buffer that a test reads while the program writes.
type shared struct {
	mu sync.Mutex
	b  strings.Builder
}

func (s *shared) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *shared) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

// TestClosedTerminalAbortsNothing: a terminal that closes sends SIGHUP, and the shell
// that ends with it sends another one. The step under way ends well all the same.
func TestClosedTerminalAbortsNothing(t *testing.T) {
	hung := make(chan os.Signal, 2)
	signal.Notify(hung, syscall.SIGHUP)
	defer signal.Stop(hung)
	begun, release, aborted := make(chan struct{}), make(chan struct{}), make(chan struct{})
	plan, err := engine.NewPlan("demo", "nova-test", "lab", "", time.Now()).Title(msg.Raw("a test")).
		Stage("a", msg.Raw("A"), engine.Step{
			ID: "long", Title: msg.Raw("long"), Why: msg.Raw("long"), Node: "n1", Effect: remote.Read,
			Do: func(ctx context.Context, _ *engine.Exec) error {
				close(begun)
				select {
				case <-ctx.Done():
					close(aborted)
					return ctx.Err()
				case <-release:
					return nil
				}
			},
		}).
		Stage("b", msg.Raw("B"), engine.Step{ID: "next", Title: msg.Raw("next"), Why: msg.Raw("next"), Node: "n1", Effect: remote.Read,
			Do: func(context.Context, *engine.Exec) error { return nil }}).Build()
	if err != nil {
		t.Fatal(err)
	}
	run, err := engine.Start(t.Context(), engine.Options{Plan: plan, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	said := &shared{}
	r := newRunner(&shared{}, said)
	var follower sync.WaitGroup
	follower.Go(func() { r.Follow(t.Context(), run, plan, false) })
	<-begun
	for i := 0; !strings.Contains(said.String(), "stopping after"); i++ { // it has heard the first one
		if i > 3000 {
			t.Fatalf("it does not say that it stops:\n%s", said)
		}
		if i%50 == 0 { // it may not have listened yet
			_ = syscall.Kill(os.Getpid(), syscall.SIGHUP)
			<-hung
		}
		time.Sleep(10 * time.Millisecond)
	}
	_ = syscall.Kill(os.Getpid(), syscall.SIGHUP)
	<-hung
	select {
	case <-aborted:
		t.Error("the second one cuts the step off")
	case <-time.After(200 * time.Millisecond):
	}
	close(release)
	follower.Wait()
	if res := run.Wait(); res.Outcome != engine.OutcomeInterrupted || len(res.Unknown) > 0 {
		t.Errorf("%+v", res)
	}

	// Whoever watches, or reads the report, learns that nobody wanted it.
	look := func(context.Context) (engine.View, error) { return engine.LocalView(filepath.Dir(run.Dir()), run.ID()) }
	if res := engine.Watch(t.Context(), plan, run.ID(), time.Millisecond, look, nil).Wait(); !errors.Is(res.Err, engine.ErrTerminalClosed) {
		t.Errorf("seen from outside: %+v", res)
	}
	_, events, err := engine.LoadRun(filepath.Dir(run.Dir()), run.ID())
	if err != nil {
		t.Fatal(err)
	}
	state := engine.Replay(events)
	for lang, want := range map[string]string{"en": "the terminal was closed", "ru": "терминал закрыт"} {
		if text := report.Build(run.Dir(), workflows.Opened{Plan: plan}, state, report.Look{}, report.GoneFile{}).Markdown(msg.New(lang)); !strings.Contains(text, want) || strings.Contains(text, "operator") {
			t.Errorf("%s: the report does not say %q:\n%s", lang, want, text)
		}
	}
}

// readingStep is a step of a plan that needs no node.
func readingStep(id string, do func(context.Context, *engine.Exec) error) engine.Step {
	return engine.Step{ID: id, Title: msg.Raw(id), Why: msg.Raw(id), Node: "n1", Effect: remote.Read, Do: do}
}

// TestResumeHeadsWhatWasBefore: the output of a resumed run begins with what was done
// before, says so, and does not end there.
func TestResumeHeadsWhatWasBefore(t *testing.T) {
	var run *engine.Run
	ready := make(chan struct{})
	plan, err := engine.NewPlan("demo", "nova-test", "lab", "", time.Now()).Title(msg.Raw("a test")).
		Stage("a", msg.Raw("A"), readingStep("first", func(context.Context, *engine.Exec) error { <-ready; run.Stop(); return nil })).
		Stage("b", msg.Raw("B"), readingStep("next", func(context.Context, *engine.Exec) error { return nil })).Build()
	if err != nil {
		t.Fatal(err)
	}
	o := engine.Options{Plan: plan, Dir: t.TempDir()}
	if run, err = engine.Start(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	close(ready)
	run.Wait()
	again, err := engine.Resume(t.Context(), o, run.ID())
	if err != nil {
		t.Fatal(err)
	}
	said := &shared{}
	newRunner(said, said).Follow(t.Context(), again, plan, false)()
	text := said.String()
	_, behind, found := strings.Cut(text, "resumed: a test")
	if !found || !strings.HasPrefix(text, "Earlier in this run:") || strings.Contains(text, "you can resume") || !strings.Contains(behind, "Step 2 of 2: B") {
		t.Errorf("it says:\n%s", text)
	}
}

func TestSummaryBoundsALossThatWasNotSeen(t *testing.T) {
	var out strings.Builder
	loss := dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: 386}, Seen: dataloss.Seen{None: true}}
	newRunner(&out, &out).printSummary(report.Summary{Loss: loss}, true)
	if !strings.Contains(out.String(), "Data loss: none seen; at most, the writes after revision 386.") {
		t.Errorf("got\n%s", &out)
	}
}
