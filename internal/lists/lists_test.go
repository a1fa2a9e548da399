package lists

import (
	"slices"
	"testing"
)

func isEven(n int) bool { return n%2 == 0 }

func TestFindReturnsTheFirstMatch(t *testing.T) {
	if got, ok := Find([]int{1, 4, 6}, isEven); got != 4 || !ok {
		t.Errorf("found %d, %t", got, ok)
	}
	if got, ok := Find([]int{1, 3}, isEven); got != 0 || ok {
		t.Errorf("found %d, %t among odd numbers", got, ok)
	}
}

func TestAll(t *testing.T) {
	if !All(nil, isEven) || !All([]int{2, 4}, isEven) || All([]int{2, 3}, isEven) {
		t.Error("want true for no numbers and for even ones, and false with an odd one")
	}
}

func TestAppendNewKeepsTheOrder(t *testing.T) {
	if got := AppendNew([]int{3, 1}, 2, 3, 2); !slices.Equal(got, []int{3, 1, 2}) {
		t.Error(got)
	}
}

func TestWithoutLeavesItsArgument(t *testing.T) {
	list := []int{1, 2, 1, 3}
	if got := Without(list, []int{1, 4}); !slices.Equal(got, []int{2, 3}) || !slices.Equal(list, []int{1, 2, 1, 3}) {
		t.Errorf("got %v, and the list is now %v", got, list)
	}
}
