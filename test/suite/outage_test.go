package suite_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/test/suite"
)

func TestOutageIsTheTimeInWhichNoServerWrites(t *testing.T) {
	t.Parallel()
	type span struct{ from, to time.Duration }
	const s = time.Second
	for name, c := range map[string]struct {
		down []span // one for each server
		want time.Duration
	}{
		"one after the other":        {[]span{{1 * s, 4 * s}, {5 * s, 8 * s}}, 0},
		"overlapping":                {[]span{{1 * s, 6 * s}, {3 * s, 8 * s}}, 3 * s},
		"down from the start":        {[]span{{0, 5 * s}, {0, 7 * s}}, 5 * s},
		"down after the repair ends": {[]span{{2 * s, 12 * s}}, 10 * s},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			write := func(_ context.Context, server int) bool {
				return time.Since(began) < c.down[server].from || time.Since(began) >= c.down[server].to
			}
			got := suite.MeasureOutage(t, len(c.down), write, func() { time.Sleep(10 * s) }).Duration()
			if got < c.want || got > c.want+s/5 {
				t.Errorf("%s: an outage of %s, want %s", name, got, c.want)
			}
		})
	}
}
