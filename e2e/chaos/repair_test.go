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
