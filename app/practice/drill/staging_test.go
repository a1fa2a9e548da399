package drill

import (
	"testing"
	"time"

	"github.com/novatui/novatui/workflows/engine"
)

func TestDrillOverdue(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		limit, elapsed time.Duration
		want           bool
	}{
		"within the limit":          {DefaultLimit, time.Hour, false},
		"waited for a repair":       {DefaultLimit, DefaultLimit + 20*time.Minute, false},
		"a long limit":              {48 * time.Hour, 48 * time.Hour, false},
		"the timer slept for a day": {DefaultLimit, 24 * time.Hour, true},
		"unknown limit, soon":       {0, time.Hour, false},
		"unknown limit, a week":     {0, 7 * 24 * time.Hour, true},
	} {
		d := Run{Plan: engine.Plan{CreatedAt: began}}
		if c.limit > 0 {
			d.Until = began.Add(c.limit)
		}
		if got := d.overdue(began.Add(c.elapsed)); got != c.want {
			t.Errorf("%s: overdue is %t", name, got)
		}
	}
}
