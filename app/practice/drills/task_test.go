package drills

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

// TestTasksHaveTheirTexts covers the ids that are put together at run time.
func TestTasksHaveTheirTexts(t *testing.T) {
	for task := range quizzes {
		var ids []string
		causes, fixes := task.Quiz()
		for _, answer := range slices.Concat(causes, fixes) {
			ids = append(ids, task.Describe(answer).ID)
		}
		for _, name := range []string{"install", "starting", "tools", "question", "hint1", "hint2", "hint3", "failing", "solved"} {
			ids = append(ids, "task."+string(task)+"."+name)
		}
		for _, id := range ids {
			if !msg.Known(id) {
				t.Errorf("no text %s", id)
			}
		}
	}
}

func TestTaskGrades(t *testing.T) {
	s := Scenario{Task: NamespaceDeleted, Causes: []string{"ci-cleanup"}, Repairs: []string{"get-objects"}}
	for name, c := range map[string]struct {
		change func(*Attempt)
		points int
		passed bool
	}{
		"all right":                    {func(*Attempt) {}, 100, true},
		"the wrong person":             {func(a *Attempt) { a.Cause = "user-anna" }, 70, true},
		"right answers, nothing fixed": {func(a *Attempt) { a.Proved = false }, 50, false},
		"etcd restarted":               {func(a *Attempt) { a.Restarted = true }, 80, true},
		"right answers, data lost":     {func(a *Attempt) { a.Lost = 1 }, 50, false},
		"etcd restored":                {func(a *Attempt) { a.Procedure, a.Restarted, a.Lost = "restore-etcd", true, 3 }, 30, false},
	} {
		a := Attempt{Cause: "ci-cleanup", Procedure: "get-objects", Proved: true}
		c.change(&a)
		if g := s.Judge(a); g.Points != c.points || g.Passed != c.passed {
			t.Errorf("%s: %d points, passed %t, want %d, %t", name, g.Points, g.Passed, c.points, c.passed)
		}
	}
}

func TestNextSkipsDrillsThatLackAProgram(t *testing.T) {
	all := []Scenario{{Name: "a", Missing: []string{"vault"}}, {Name: "b"}}
	if s, _ := Next(all, []Result{{Attempt: Attempt{Drill: "b"}, Grade: Grade{Passed: true}}}, false); s.Name != "b" {
		t.Errorf("the next drill is %q", s.Name)
	}
	if s, found := Next(all[:1], nil, false); found {
		t.Errorf("the next drill is %q", s.Name)
	}
}

// TestResultFromBeforeTasksOpens reads a line that has none of the fields that tasks added.
func TestResultFromBeforeTasksOpens(t *testing.T) {
	const line = `{"schema":"novatui/drill-result/v1","drill":"stop","at":"2026-12-20T10:00:00Z","cause":"stopped-by-supervisor","procedure":"restart",` +
		`"runs":["restart"],"proved":true,"grade":{"repair":[{"what":{"id":"drill.part.care"},"points":20,"of":20,"why":{"id":"drill.care.right"}}],"points":100,"passed":true}}`
	file := filepath.Join(t.TempDir(), "drills.jsonl")
	if err := os.WriteFile(file, []byte(line+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	done, err := History(file)
	if err != nil || len(done) != 1 {
		t.Fatal(done, err)
	}
	all := ours(t)
	stop := all[slices.IndexFunc(all, func(s Scenario) bool { return s.Name == "stop" })]
	if FindBest(done)["stop"].Points != 100 || stop.Judge(done[0].Attempt).Points != 100 || !msg.Known(done[0].Grade.Repair[0].Why.ID) {
		t.Errorf("%+v", done[0])
	}
}
