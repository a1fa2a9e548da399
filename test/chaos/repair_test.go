package chaos

import (
	"testing"
	"time"
)

func TestExitMatchesJournal(t *testing.T) {
	const before, began, during, ended, afterwards = 1, 2, 3, 4, 5
	for name, c := range map[string]struct {
		exit           int
		doneAt         int64
		nodeHurt, want bool
	}{
		"success":                          {exit: exitDone, doneAt: during, want: true},
		"success before the run was done":  {exit: exitDone, doneAt: afterwards},
		"interrupted, finished by another": {exit: exitInterrupted, doneAt: afterwards, want: true},
		"interrupted although done":        {exit: exitInterrupted, doneAt: during},
		"late report after a fault":        {exit: exitFailed, doneAt: before, nodeHurt: true, want: true},
		"late report without a fault":      {exit: exitFailed, doneAt: before},
		"failed although done":             {exit: exitFailed, doneAt: during, nodeHurt: true},
	} {
		a := Answer{Exit: c.exit, Began: time.Unix(began, 0), Ended: time.Unix(ended, 0)}
		j := journal{events: []Event{{Type: "run-done", Time: time.Unix(c.doneAt, 0)}}}
		if got := exitMatchesJournal(a, j, c.nodeHurt); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestExitIsComparedWithTheRunThatWasTried(t *testing.T) {
	at := func(second int64, kind string) Event { return Event{Type: kind, Time: time.Unix(second, 0)} }
	runs := []journal{
		{dir: "first", events: []Event{at(1, "run-started"), at(6, "run-overtaken")}},
		{dir: "second", events: []Event{at(2, "run-started"), at(4, "run-done")}},
	}
	for began, want := range map[int64]string{3: "second", 5: "first", 7: "second"} {
		if got := findTriedRun(Answer{Began: time.Unix(began, 0), Ended: time.Unix(began+2, 0)}, runs); got.dir != want {
			t.Errorf("from second %d on: got the %s run, want the %s", began, got.dir, want)
		}
	}
}
