package etcdops_test

import (
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
)

func TestRisksOfBackups(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Now()
	passed := etcdops.Rehearsal{At: now.Add(-7 * day), Restores: true}
	for name, c := range map[string]struct {
		age       time.Duration
		rehearsal etcdops.Rehearsal
		want      []risk.Kind
		// isDisproved means that no loss is promised for the failure of all disks.
		isDisproved bool
	}{
		"a nightly backup and a weekly rehearsal": {age: day, rehearsal: passed},
		"a missed night": {age: 2 * day, rehearsal: passed, want: []risk.Kind{risk.OldBackup}},
		"a missed week":  {rehearsal: etcdops.Rehearsal{At: now.Add(-14 * day), Restores: true}, want: []risk.Kind{risk.Unrehearsed}},
		"not enough for a rebuild": {
			rehearsal: etcdops.Rehearsal{At: now, Restores: true, LacksFiles: true}, want: []risk.Kind{risk.FailedRehearsal}, isDisproved: true,
		},
	} {
		estimate := etcdops.LossEstimate{Source: etcdops.LossSourceSnapshot, Seconds: new(int64(11))}
		loss := etcdops.PotentialLoss{BackedUp: now.Add(-c.age), DisksLost: estimate}.WithRehearsal(c.rehearsal)
		var got []risk.Kind
		for _, r := range loss.Assess(now) {
			got = append(got, r.Kind)
		}
		if !slices.Equal(got, c.want) || (loss.DisksLost.Seconds == nil) != c.isDisproved {
			t.Errorf("%s: risks %v, loss %+v", name, got, loss.DisksLost)
		}
	}
}
