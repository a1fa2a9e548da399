package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

func TestRebuildAsksAboutLostWritesAndNewKeys(t *testing.T) {
	f, v := factsOf(3)
	for name, c := range map[string]struct {
		request planning.Request
		want    []string
	}{
		"neither":     {},
		"lost writes": {planning.Request{Unkept: msg.M("guard.newer-data-exists.discarded")}, []string{loss.NewerDataID}},
		"a new key":   {planning.Request{Caveats: planning.Caveats{NewKeys: []string{"aescbc:second"}}}, []string{"newer-keys"}},
	} {
		var asked []string
		for _, rule := range loss.ListRebuildDataGuards(planning.NewInput(planning.Stored{Facts: f, Verdict: v}, c.request)) {
			if rule.Evaluate(f, v).Overridable {
				asked = append(asked, rule.ID)
			}
		}
		if !slices.Equal(asked, c.want) {
			t.Errorf("%s: asked for %q, want %q", name, asked, c.want)
		}
	}
}

// A script that passes back the phrase of a refusal must not switch the recovery off by that.
func TestPhraseOfARecoveredPlanDiscardsNothing(t *testing.T) {
	f, v := factsOf(3)
	in := planning.NewInput(planning.Stored{Facts: f, Verdict: v}, planning.Request{Unasked: true, Unkept: msg.M("guard.newer-data-exists.discarded")})
	for _, byFacts := range []guard.Result{guard.Pass(msg.Msg{}), guard.BlockOverridable(msg.Msg{})} {
		said := loss.GuardLaterWrites(in, guard.Rule{Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result { return byFacts }}).Evaluate(f, v)
		if !said.Overridable || said.Phrase == "" || loss.DiscardsLaterWrites(map[string]string{loss.NewerDataID: said.Phrase}, f.Config.Cluster) {
			t.Errorf("got %+v, want a block with a phrase of its own", said)
		}
	}
}
