package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

func TestCompleteReplayCoversOnlyTheWALsItRead(t *testing.T) {
	end := nodeops.LogFacts{ClusterID: "c1", Term: 3, Index: 900}
	for name, c := range map[string]struct {
		log      nodeops.LogFacts
		complete bool
		want     []string
	}{
		"replayed":             {end, true, nil},
		"not proven complete":  {end, false, []string{"lost.unread"}},
		"it has written since": {nodeops.LogFacts{ClusterID: "c1", Term: 4, Index: 901}, true, []string{"lost.unread"}},
		"another cluster":      {nodeops.LogFacts{ClusterID: "c2", Term: 2, Index: 10}, true, []string{"lost.unread"}},
		"unreadable":           {nodeops.LogFacts{}, true, []string{"lost.unread"}},
	} {
		f, _ := factsOf(1)
		f.Nodes[0].Log, f.Nodes[0].Endpoint = c.log, nodeops.EndpointFacts{}
		f.Copies.List = []etcdops.Copy{
			{Reference: true, Copy: etcddb.Copy{Node: etcdops.LocalNode, Kind: etcddb.Snapshot, Path: "/replayed.db", Condition: etcddb.Whole}},
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Data, Path: "/db", Condition: etcddb.Damaged}},
		}
		r := planning.Request{Procedure: nodeops.ProcedureRestore, Replay: planning.Replay{End: end}}
		if c.complete {
			r.Replay.CompleteAt = f.CollectedAt
		}
		var got []string
		for _, m := range loss.LostWith(newPlanner(nil, planning.Stored{Facts: f}, r).In, loss.FromFile(etcdops.LocalNode, "/replayed.db"), []string{"master-1"}) {
			got = append(got, m.ID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the plan's losses are %v, want %v", name, got, c.want)
		}
	}
}
