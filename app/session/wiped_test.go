package session

import (
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestWipeBetweenProbeAndSearchIsNoticed(t *testing.T) {
	f := etcdops.Facts{CollectedAt: time.Now(), Nodes: []nodeops.NodeFacts{{Node: "master-2"}}}
	f.Copies.LookedAt = f.CollectedAt.Add(time.Second)
	f.Copies.List = []etcdops.Copy{{Copy: etcddb.Copy{
		Node: "master-2", Kind: etcddb.Data, Condition: etcddb.Damaged, Unreadable: &backupfile.UnreadableError{Cause: backupfile.CauseOtherBolt},
	}}}
	for _, sawWAL := range []bool{false, true} {
		if f.Nodes[0].WAL.HasWAL = sawWAL; mayBeWipedSinceProbe(f) != sawWAL {
			t.Errorf("the probe saw a WAL: %t, but the facts count as outdated: %t", sawWAL, !sawWAL)
		}
	}
}
