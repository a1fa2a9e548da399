package loss

import (
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestNoRevisionsAreCountedFromAnUnreadSnapshot(t *testing.T) {
	t.Parallel()
	facts, verdict := guardtest.NewFacts(3)
	facts.Nodes[0].Endpoint.Revision = 878
	for revision, want := range map[int64]string{0: "guard.newer-data-exists.any", 1: "guard.newer-data-exists.live"} {
		in := &planning.Input{}
		in.Snapshots = []nodeops.Snapshot{{Revision: revision}}
		if got := newerByRevision(in, facts, verdict); got.Status != engine.Block || got.Reason.ID != want {
			t.Errorf("revision %d: got %+v, want a block with %s", revision, got, want)
		}
	}
}
