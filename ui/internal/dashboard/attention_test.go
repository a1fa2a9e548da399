package dashboard

import (
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
)

func TestLocalSnapshotIsNotCountedAsOneOnTheNodes(t *testing.T) {
	now := time.Date(2026, 1, 31, 3, 0, 0, 0, time.UTC)
	save := func(node string, age time.Duration) etcdops.Copy {
		return etcdops.Copy{Copy: history.Copy{Node: node, Kind: history.Snapshot, Condition: history.Whole, Keys: 1, Modified: now.Add(-age)}}
	}
	for age, wantLocal := range map[time.Duration]bool{time.Minute: true, 2 * time.Hour: false} {
		f := etcdops.Facts{Copies: etcdops.CopiesFacts{List: []etcdops.Copy{save("master-1", time.Hour), save(etcdops.LocalNode, age)}}}
		if taken, local := locateNewestSnapshot(f); local != wantLocal || !taken.Equal(now.Add(-min(age, time.Hour))) {
			t.Errorf("with a local snapshot %v old, the newest is of %v, local: %t", age, taken, local)
		}
	}
}
