package pointintime

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestCandidatesPrecedeThePointAndAreContinued(t *testing.T) {
	snapshot := func(node, path string, revision int64) etcdops.Copy {
		return etcdops.Copy{Copy: etcddb.Copy{
			Node: node, Path: path, Kind: etcddb.Snapshot, Condition: etcddb.Whole, Revision: revision, Applied: uint64(revision),
			Kubernetes: etcddb.Kubernetes{AsOf: time.Unix(revision, 0)},
		}}
	}
	corrupt, untrusted := snapshot("m1", "corrupt", 50), snapshot("m1", "untrusted", 40)
	corrupt.Condition, untrusted.Doubt.Reason = etcddb.Torn, "owner"
	list := []etcdops.Copy{
		corrupt, untrusted, snapshot("m1", "30", 30), snapshot("m1", "20", 20), snapshot(etcdops.LocalNode, "20-local", 20), snapshot("m1", "10", 10),
	}
	node := nodeops.NodeFacts{Node: "m1", Reachable: true}
	node.WAL.FirstEntry = 15
	facts := etcdops.Facts{Nodes: []nodeops.NodeFacts{node}}
	for want, until := range map[string]replay.Target{
		"30 20-local ": {Revision: 60}, "20-local ": {Time: time.Unix(25, 0)}, "": {Revision: 9},
		"10 ": {Revision: 19}, // The replay says why it cannot be used.
	} {
		var got strings.Builder
		for _, c := range selectCandidates(facts, list, until) {
			got.WriteString(c.Path + " ")
		}
		if got.String() != want {
			t.Errorf("until %+v: got %q, want %q", until, got.String(), want)
		}
	}
	facts.Nodes[0].Endpoint.Answers, facts.Nodes[0].Endpoint.Revision = true, 30+etcddb.Bumped
	if MayContinue(facts, list[2]) {
		t.Error("the WAL of a restored cluster continues a snapshot from before the restore")
	}
}
