package collect

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

func TestBackupsDoNotCrowdMembersOutOfTheComparison(t *testing.T) {
	t.Parallel()
	repeat := func(kind etcddb.Kind) []etcdops.Copy {
		return slices.Repeat([]etcdops.Copy{{Copy: etcddb.Copy{Kind: kind, Condition: etcddb.Whole}}}, 5)
	}
	list := slices.Concat(repeat(etcddb.Snapshot), repeat(etcddb.Data))
	if got, want := toCompare(&etcdops.Facts{}, list, 0, true), []int{0, 1, 2, 3, 5, 6, 7, 8, 9}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
