package workflows

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
)

// TestOnlySilentHostsMayBeDeclaredDead: of a host that answers in any way nobody is
// told to power it off, and no phrase lets a restore go on beside it.
func TestOnlySilentHostsMayBeDeclaredDead(t *testing.T) {
	for _, why := range remote.Failures {
		f, v := factsOf(3)
		f.Nodes[2].Reachable, f.Nodes[2].ErrorKind = false, why
		dead := guard.RequireOldMajorityDead(nil).Evaluate(f, v)
		if dead.Status != engine.Block || dead.Overridable != why.Silent() {
			t.Errorf("%s: old-majority-dead gives %s, overridable %t", why, dead.Status, dead.Overridable)
		}
		host := guard.RequireClusterReachable(query.NodeNames(f)).Evaluate(f, v)
		for lang, off := range map[string][]string{"en": {"power it off"}, "ru": {"отключите ему", "выключите узел"}} {
			for _, r := range []guard.Result{dead, host} {
				said := msg.New(lang).S(r.Reason)
				told := strings.Contains(said, off[0]) || strings.Contains(said, off[len(off)-1])
				if said == "" || told != why.Silent() {
					t.Errorf("%s: %q", why, said)
				}
			}
		}
	}
}
