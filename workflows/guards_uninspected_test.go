package workflows

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestRejoinOfUninspectedData: the plan says why, and needs a phrase only where the data may be the newest.
func TestRejoinOfUninspectedData(t *testing.T) {
	note := msg.M("uninspected.note.replaced", "why", msg.M("program.gzip"))
	for name, c := range map[string]struct {
		disputed []string
		want     engine.GuardResult
	}{
		"corrupt":                    {nil, engine.Warn},
		"disputed":                   {[]string{"master-3"}, engine.Block},
		"another member is disputed": {[]string{"master-2"}, engine.Warn},
	} {
		f, v := factsOf(3)
		down(&f, &v, 2, brokenDB)
		f.Nodes[2].Data.HasDB = true
		f.Copies.LookedAt = f.CollectedAt
		v.Uninspected = etcdops.Uninspected{Question: etcdops.QuestionNewerMember, Disputed: c.disputed, Note: note}
		p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-3"}})
		got := findingOf(t, p, "newer-data-exists")
		if got.Result != c.want || (got.Override != "") != (c.want == engine.Block) || !strings.Contains(msg.New("en").S(got.Reason), "was not inspected") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
