package output

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/test/testkit"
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

func TestPlanWithoutStepsKeepsItsWarningsAboutData(t *testing.T) {
	unread := msg.M("lost.unread", "node", "m2", "member", "m2", "aside", "/old")
	complete := msg.M("replay.lost", "time", "14:00", "from", 1, "revision", 9)
	loss := dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: msg.Raw("The reason."), Details: []msg.Msg{unread}}
	for want, sentence := range map[string]msg.Msg{"acknowledged by 14:00": complete, "The reason.": {}} {
		loss.Complete = sentence
		var out strings.Builder
		testkit.Must(t, WritePlanTerms(&out, engine.Plan{Loss: loss}, msg.New("en")))
		if !strings.Contains(out.String(), want) || !strings.Contains(out.String(), "m2 could not be compared") {
			t.Errorf("want %q and the data that was not compared, got\n%s", want, &out)
		}
	}
}
