package etcdops

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/history"
)

func TestBackupsDoNotCrowdMembersOutOfTheComparison(t *testing.T) {
	t.Parallel()
	repeat := func(kind history.Kind) []Copy {
		return slices.Repeat([]Copy{{Copy: history.Copy{Kind: kind, Condition: history.Whole}}}, 5)
	}
	list := slices.Concat(repeat(history.Snapshot), repeat(history.Data))
	if got, want := toCompare(&Facts{}, list, 0, true), []int{0, 1, 2, 3, 5, 6, 7, 8, 9}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
