package leaseclock

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// drawCompacted returns one renewal of each Lease: first those that were given up, then those of one Period before now.
// The clock of the first node, and of its pods, is off by skew.
func drawCompacted(dice *rand.Rand, now time.Time, nodes int, skew time.Duration) (renewals []Renewal) {
	for i := range 1 + dice.IntN(30) {
		renewals = append(renewals, Renewal{Source: fmt.Sprint("gone-", i), Kubelet: dice.IntN(2) == 0, Time: now.AddDate(0, 0, i-100)})
	}
	live := nodes + dice.IntN(6)
	for step, i := range dice.Perm(live) {
		r := Renewal{Source: fmt.Sprint("live-", i), Kubelet: i < nodes, Time: now.Add(Period * time.Duration(step-live) / time.Duration(live))}
		if i == 0 || !r.Kubelet {
			r.Time = r.Time.Add(skew)
		}
		renewals = append(renewals, r)
	}
	return renewals
}

func TestEndOfPauseIsRecentAndNeverInTheFuture(t *testing.T) {
	now := time.Date(2027, 1, 8, 3, 0, 0, 0, time.UTC)
	for seed := range uint64(2000) {
		dice := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // It must repeat.
		nodes, skew := 1+dice.IntN(6), time.Duration(dice.IntN(2))*24*time.Hour
		renewals := drawCompacted(dice, now, nodes, skew)
		if got := FindEndOfPause(renewals); got.After(now) || nodes >= Quorum && now.Sub(got) > Period {
			t.Fatalf("seed %d: got %s at %s, from %+v", seed, got, now, renewals)
		}
	}
}

func TestNoPauseIsFoundInSteadyRenewalsOrWithoutKubelets(t *testing.T) {
	var steady, pods []Renewal
	for i := range int64(60) {
		steady = append(steady, Renewal{Source: fmt.Sprint("node-", i%3), Kubelet: i%5 == 0, Time: time.Unix(2*i, 0)})
		pods = append(pods, Renewal{Source: fmt.Sprint("pod-", i), Time: time.Unix(3600*i, 0)})
	}
	for name, renewals := range map[string][]Renewal{"steady": steady, "pods": pods, "none": nil} {
		if got := FindEndOfPause(renewals); !got.IsZero() {
			t.Errorf("%s: got %s", name, got)
		}
	}
}
