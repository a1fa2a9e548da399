package causechain

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
)

func TestEqualConsequencesShareALink(t *testing.T) {
	root := etcdops.CauseRef{ID: "db-corrupt", Node: "b"}
	causes := []etcdops.Cause{
		{ID: "slow-disk", Node: "c", ExplainedBy: etcdops.CauseRef{ID: "peer-down", Node: "c"}},
		{ID: "db-corrupt", Node: "b"},
		{ID: "peer-down", Node: "a", ExplainedBy: root},
		{ID: "quorum-lost", ExplainedBy: root},
		{ID: "peer-down", Node: "c", ExplainedBy: root},
	}
	want := []Chain{{Root: 1, Links: []Link{{0, []int{2, 4}}, {1, []int{0}}, {0, []int{3}}}}}
	if got := List(causes); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestNoCauseIsLost has cycles, duplicates and references to nothing.
func TestNoCauseIsLost(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func() etcdops.CauseRef {
		return etcdops.CauseRef{ID: []string{"", "x", "y"}[rng.IntN(3)], Node: []string{"", "a"}[rng.IntN(2)]}
	}
	for range 2000 {
		var causes []etcdops.Cause
		var want, got []int
		for i := range rng.IntN(7) {
			own := pick()
			causes, want = append(causes, etcdops.Cause{ID: own.ID, Node: own.Node, ExplainedBy: pick()}), append(want, i)
		}
		for _, chain := range List(causes) {
			got = append(got, chain.Root)
			for _, l := range chain.Links {
				got = append(got, l.Causes...)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Fatalf("%v of %+v", got, causes)
		}
	}
}
