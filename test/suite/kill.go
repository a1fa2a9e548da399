package suite

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// Boundaries lists the points between the steps of a plan at which a kill is
// survived or not: after the intent of each step and after each step was done.
func Boundaries(t testing.TB, file string) []string {
	t.Helper()
	var points []string
	for _, stage := range readPlan(t, file).Stages {
		for _, step := range stage.Steps {
			if step.Effect != "read" {
				points = append(points, "step-intent:"+step.ID)
			}
			points = append(points, "step-done:"+step.ID)
		}
	}
	return points
}

// SamePoint is the point among those of a plan that is like one of another plan:
// itself, or of the same step on another node. Which node gives the snapshot is
// decided anew in every cluster.
func SamePoint(points []string, like string) string {
	kind, _, _ := strings.Cut(like, "/")
	same := like
	for _, p := range points {
		if p == like {
			return p
		}
		if k, _, _ := strings.Cut(p, "/"); k == kind {
			same = p
		}
	}
	return same
}

// Stages lists the stages of a plan, in order.
func Stages(t testing.TB, file string) []string {
	t.Helper()
	var stages []string
	for _, stage := range readPlan(t, file).Stages {
		stages = append(stages, stage.ID)
	}
	return stages
}

// savedPlan is what the suite reads of a plan's file.
type savedPlan struct {
	Stages []struct {
		ID    string `json:"id"`
		Steps []struct {
			ID     string `json:"id"`
			Effect string `json:"effect"`
		} `json:"steps"`
	} `json:"stages"`
}

func readPlan(t testing.TB, file string) savedPlan {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var plan savedPlan
	if err := json.Unmarshal(b, &plan); err != nil {
		t.Fatal(err)
	}
	return plan
}

// onTurns keeps one of the points that differ only in their node: of the first kind that of
// the first node, of the next kind that of the second, and so on.
func onTurns(points []string) []string {
	var kinds []string
	same := map[string][]string{}
	for _, p := range points {
		kind, _, _ := strings.Cut(p, "/")
		if same[kind] == nil {
			kinds = append(kinds, kind)
		}
		same[kind] = append(same[kind], p)
	}
	for i, kind := range kinds {
		kinds[i] = same[kind][i%len(same[kind])]
	}
	return kinds
}

// KillAgainAndAgain applies a plan and has the program killed with signal 9 at the boundaries
// of every kind of step, in one run: each resume dies at the next one, until the last ends
// well. It tells where that was. flags are further ones of apply.
func KillAgainAndAgain(t testing.TB, w World, file string, flags ...string) (killed []string) {
	t.Helper()
	return killAt(t, w, file, onTurns(Boundaries(t, file)), flags)
}

// KillAtEach is KillAgainAndAgain at every boundary of every step, on every node.
func KillAtEach(t testing.TB, w World, file string, flags ...string) (killed []string) {
	t.Helper()
	return killAt(t, w, file, Boundaries(t, file), flags)
}

// KillAtEachStage is KillAgainAndAgain once in each stage: at its first step, in turn before and after it is done.
func KillAtEachStage(t testing.TB, w World, file string, flags ...string) (killed []string) {
	t.Helper()
	var points []string
	for i, stage := range readPlan(t, file).Stages {
		step, event := stage.Steps[0], "step-done:"
		if i%2 == 0 && step.Effect != "read" { // A step that only reads may have no intent.
			event = "step-intent:"
		}
		points = append(points, event+step.ID)
	}
	return killAt(t, w, file, points, flags)
}

// KillAtBoundary applies a plan, kills the program once and resumes. like is a boundary of this plan or a similar one.
func KillAtBoundary(t testing.TB, w World, file, like string) {
	t.Helper()
	killAt(t, w, file, []string{SamePoint(Boundaries(t, file), like)}, nil)
}

// FindStepKind returns a point's or a step's name without the event and the node.
func FindStepKind(point string) string {
	kind, _, _ := strings.Cut(point[strings.Index(point, ":")+1:], "/")
	return kind
}

// WasKilled reports whether the program died at a point of NOVATUI_KILL_AT. The exit status cannot tell that from a
// timeout.
func (a Answer) WasKilled() bool { return a.findKillPoint() != "" }

func (a Answer) findKillPoint() string {
	_, rest, _ := strings.Cut(string(a.Stderr), "killed at ")
	point, _, _ := strings.Cut(rest, "\n")
	return point
}

// findSkip returns the point that a run passes instead of a boundary if it finds the step done already.
func findSkip(boundary string) string {
	_, step, _ := strings.Cut(boundary, ":")
	return "step-skipped:" + step
}

// killAt kills once at each boundary, and fails the test if the run gets past one alive. A step that is found done
// already, such as one that ran beside a killed one, is killed at its skip. That counts as its end, but not as its intent.
func killAt(t testing.TB, w World, file string, left, flags []string) (killed []string) {
	t.Helper()
	args := append([]string{"apply", file, "--confirm", w.Cluster()}, flags...)
	for ; ; args = []string{"resume", "-o", "json"} {
		points := slices.Clone(left)
		for _, boundary := range left {
			points = append(points, findSkip(boundary))
		}
		a := call(t, w, []string{"NOVATUI_KILL_AT=" + strings.Join(points, ",")}, args...)
		if a.Exit == 0 {
			if len(left) > 0 {
				t.Errorf("got no kill at %v, want one at every boundary; killed at %v", left, killed)
			}
			return killed
		}
		at := a.findKillPoint()
		if !slices.Contains(points, at) {
			t.Fatalf("killed at %v; then exit %d\n%s\n%s", killed, a.Exit, tail(a.Stdout), tail(a.Stderr))
		}
		left = slices.DeleteFunc(left, func(boundary string) bool { return at == boundary || at == findSkip(boundary) })
		killed = append(killed, strings.Replace(at, "step-skipped:", "step-done:", 1))
	}
}

// KillAndResume applies a plan, has the program killed with signal 9 at a
// point, and resumes, which must end well. killed is false when the run ended
// well without coming by: its step found everything done already (an env file
// that an earlier round of the test had written).
func KillAndResume(t testing.TB, w World, file, point string) (killed bool) {
	t.Helper()
	began := time.Now()
	a := call(t, w, []string{"NOVATUI_KILL_AT=" + point}, "apply", file, "--confirm", w.Cluster())
	if a.Exit == 0 {
		return false
	}
	// A call that hangs also ends by a signal.
	const exitBySignal = -1
	if took := time.Since(began); a.Exit != exitBySignal || took >= Limit {
		t.Fatalf("apply: exit %d after %s, want a kill at %s\n%s\n%s", a.Exit, took, point, tail(a.Stdout), tail(a.Stderr))
	}
	a = call(t, w, nil, "resume", "-o", "json")
	if a.Exit != 0 {
		t.Fatalf("killed at %s; resume: exit %d\n%s\n%s", point, a.Exit, tail(a.Stdout), tail(a.Stderr))
	}
	return true
}
