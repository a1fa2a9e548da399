package output

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// TestNoReturnIncludesTheNamedStep: "after step 2" would promise a rollback in the middle of step 2, which is refused.
func TestNoReturnIncludesTheNamedStep(t *testing.T) {
	for _, c := range []struct {
		lang  string
		costs bool
		want  string
	}{
		{"en", false, "No rollback from step 2 (B): why."},
		{"en", true, "From step 2 (B), a rollback loses new writes."},
		{"ru", false, "С шага 2 (B) откат невозможен: why."},
		{"ru", true, "С шага 2 (B) откат теряет новые записи."},
	} {
		plan := engine.Plan{
			Stages:   []engine.Stage{{ID: "a", Title: msg.Raw("A")}, {ID: "b", Title: msg.Raw("B")}},
			NoReturn: msg.Raw("why"), NoReturnStage: "b", NoReturnCosts: c.costs,
		}
		if got := msg.New(c.lang).S(describeNoReturn(plan)); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
