package chaos

import (
	"context"
	"os/exec"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// Cluster is a suite.World in which a test can start novatui itself.
type Cluster interface {
	suite.World
	Command(ctx context.Context, env []string, args ...string) *exec.Cmd
}

// MidStepKills kills novatui with signal 9 in the middle of each step of a repair, and resumes.
type MidStepKills struct {
	Case suite.Case
	// Start returns a healthy cluster that nothing has repaired yet.
	Start func(*testing.T) Cluster
	Seed  uint64
	// FindTrait says which steps are alike. A sample has one of each group.
	FindTrait func(step string) string
}

// Run learns from an undisturbed repair which steps there are and how long they take.
func (k MidStepKills) Run(t *testing.T) {
	var moments []Moment
	k.repair(t, func(ctx context.Context, w Cluster, file string) bool {
		lengths, a, err := Lengths(prepareApply(ctx, w, file))
		if err != nil || a.Exit != 0 {
			t.Fatalf("undisturbed: exit %d, %v\n%s", a.Exit, err, a.Stderr)
		}
		moments = Moments(lengths, k.Seed)
		return false
	})
	if len(moments) == 0 {
		t.Fatal("the undisturbed repair has no step")
	}
	tried, hits := 0, 0
	for _, m := range labtest.ChooseCases(t, moments, func(m Moment) []string { return []string{k.FindTrait(m.Step)} }) {
		t.Run(m.Step, func(t *testing.T) {
			// A timer misses a short step. Its events do not, but they cannot interrupt a command.
			if tried++; k.killByTimer(t, m) {
				hits++
			} else if !k.killAtEvent(t, m, "command-end") && !k.killAtEvent(t, m, "step-intent") {
				t.Error("no kill has hit the step")
			}
		})
	}
	if t.Logf("the timer has hit %d of %d steps", hits, tried); hits < tried/3 {
		t.Error("want it to hit a third, or hardly any command is interrupted")
	}
}

func (k MidStepKills) killByTimer(t *testing.T, m Moment) (isHit bool) {
	k.repair(t, func(ctx context.Context, w Cluster, file string) bool {
		m = findMoment(t, m, file)
		came, inside, a, err := KillInside(prepareApply(ctx, w, file), m.Step, m.Wait)
		if err != nil || a.Exit > 0 || a.Exit < 0 && !came {
			t.Fatalf("apply failed without a kill: exit %d, %v\n%s", a.Exit, err, a.Stderr)
		}
		t.Logf("%v: came by %v, inside %v, exit %d", m, came, inside, a.Exit)
		isHit = inside
		return a.Exit != 0
	})
	return isHit
}

func (k MidStepKills) killAtEvent(t *testing.T, m Moment, event string) (isHit bool) {
	k.repair(t, func(ctx context.Context, w Cluster, file string) bool {
		point := event + ":" + findMoment(t, m, file).Step
		a := w.Novatui(ctx, []string{"NOVATUI_KILL_AT=" + point}, "apply", file, "--confirm", w.Cluster())
		if isHit = a.WasKilled(); !isHit && a.Exit != 0 {
			t.Fatalf("apply failed without a kill: exit %d\n%s", a.Exit, a.Stderr)
		}
		t.Logf("%s: killed %v", point, isHit)
		return isHit
	})
	return isHit
}

// repair breaks a new cluster, has the recommended plan applied, resumes it if it was killed, and verifies the cluster.
func (k MidStepKills) repair(t *testing.T, apply func(ctx context.Context, w Cluster, file string) (wasKilled bool)) {
	w := k.Start(t)
	before := k.Case.Break(t, w)
	file := suite.Plan(t, w, suite.Diagnose(t, w))
	ctx, cancel := context.WithTimeout(t.Context(), 2*suite.Limit)
	defer cancel()
	if apply(ctx, w, file) {
		if a := w.Novatui(ctx, nil, "resume", "-o", "json"); a.Exit != 0 {
			t.Fatalf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
		}
	}
	k.Case.Proved(t, w, before)
}

func prepareApply(ctx context.Context, w Cluster, file string) *exec.Cmd {
	return w.Command(ctx, nil, "apply", file, "--confirm", w.Cluster(), "-o", "json")
}

func findMoment(t *testing.T, m Moment, file string) Moment {
	m, err := m.In(file)
	if err != nil {
		t.Fatal(err)
	}
	return m
}
