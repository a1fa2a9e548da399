package nodeops

import (
	"slices"
	"testing"
	"time"
)

func TestCompactionDoesNotMakeALaterSnapshotOlder(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(1_800_000_000+seconds, 0) }
	first := Recency{AsOf: at(100), Revision: 50, Saved: at(101)}
	for name, c := range map[string]struct {
		other Recency
		wins  bool
	}{
		"saved later, after a compaction":  {Recency{AsOf: at(93), Revision: 60, Saved: at(105)}, true},
		"saved before a restore":           {Recency{AsOf: at(93), Revision: 60, Saved: at(94)}, false},
		"from before a restore, and moved": {Recency{AsOf: at(10), Revision: 60, Saved: at(500)}, false},
		"an older one that was copied":     {Recency{AsOf: at(93), Revision: 40, Saved: at(500)}, false},
	} {
		list := []Recency{first, c.other}
		slices.SortFunc(list, CompareRecency(list, func(r Recency) Recency { return r }))
		if wins := list[0] == c.other; wins != c.wins {
			t.Errorf("%s: comes first: %t, want %t", name, wins, c.wins)
		}
	}
}
