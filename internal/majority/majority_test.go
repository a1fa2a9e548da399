package majority

import "testing"

// TestTwoMajoritiesOverlap checks the property that raft and the lease depend on, and that no smaller number has it.
func TestTwoMajoritiesOverlap(t *testing.T) {
	for total := range 10 {
		for count := range total + 1 {
			if got, want := IsReached(count, total), count > total-count; got != want {
				t.Errorf("IsReached(%d, %d) = %v, want %v", count, total, got, want)
			}
		}
	}
}

func TestCountSpare(t *testing.T) {
	// The table of "Failure Tolerance" in etcd's FAQ, and no members at all.
	for total, want := range []int{0, 0, 0, 1, 1, 2, 2, 3, 3, 4} {
		if got := CountSpare(total); got != want {
			t.Errorf("CountSpare(%d) = %d, want %d", total, got, want)
		}
	}
}
