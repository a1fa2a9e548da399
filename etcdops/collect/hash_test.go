package collect

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestHashLimitGrowsWithTheDatabaseAndTheDeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			size       int64
			left, want time.Duration
		}{
			"small":                   {20e6, time.Hour, hashTimeout},
			"large, without deadline": {8e9, 0, 80 * time.Second},
			"large, with little time": {8e9, 4 * time.Minute, 3 * time.Minute},
			"large, for a report":     {8e9, 20 * time.Second, 15 * time.Second},
			"large, with enough time": {8e9, time.Hour, 800 * time.Second},
			"almost no time":          {8e9, 8 * time.Second, 6 * time.Second},
			"absurd":                  {math.MaxInt64, 0, 5 * time.Minute},
			"negative":                {math.MinInt64, time.Hour, hashTimeout},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), c.left)
			if c.left == 0 {
				ctx = t.Context()
			}
			if got := allowForHash(ctx, c.size); got != c.want {
				t.Errorf("%s: got %s, want %s", name, got, c.want)
			}
			cancel()
		}
	})
}
