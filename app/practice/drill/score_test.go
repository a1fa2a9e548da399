package drill

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
)

func TestDescribeScore(t *testing.T) {
	s := drills.Scenario{Causes: []string{"db-corrupt"}, Repairs: []string{"rejoin"}}
	solved := drills.Attempt{Cause: "db-corrupt", Procedure: "rejoin", Proved: true}
	for want, state := range map[string]State{
		"Passed: 100 of 100":    {Attempt: solved, Graded: true},
		"Not passed: 50 of 100": {Attempt: drills.Attempt{Proved: true}, Graded: true},
		"Score so far: 100":     {Attempt: solved},
		"No score yet":          {Attempt: drills.Attempt{Cause: "db-corrupt"}},
		"A guided drill":        {Attempt: solved, Guided: true},
	} {
		if got := msg.New("en").S(DescribeScore(s, state)); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
