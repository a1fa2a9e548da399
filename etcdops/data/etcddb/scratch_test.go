package etcddb

import "testing"

func TestSubtractReserve(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct{ free, size, want int64 }{
		"a small disk keeps a tenth":      {free: 3 * gib, size: 10 * gib, want: 2 * gib},
		"a large one keeps the maximum":   {free: 20 * gib, size: 250 * gib, want: 18 * gib},
		"less than the reserve is no use": {free: gib, size: 250 * gib, want: 0},
	} {
		if got := subtractReserve(c.free, c.size); got != c.want {
			t.Errorf("%s: %d bytes, want %d", name, got, c.want)
		}
	}
}
