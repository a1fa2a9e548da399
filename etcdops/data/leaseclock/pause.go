package leaseclock

import (
	"slices"
	"time"
)

// FindEndOfPause returns the earliest time since the last pause between renewals, which are in the order of the log.
// Those before a pause say nothing of the writes after it, however many they are: a compaction keeps the last renewal
// of every Lease, also of one that was given up years ago.
//
// A clock that is ahead looks like a pause too. So a pause counts only if a Quorum of nodes have renewed since. Without
// such a pause, the time is zero.
func FindEndOfPause(renewals []Renewal) time.Time {
	var earliest time.Time
	nodes := map[string]bool{}
	for _, r := range slices.Backward(renewals) {
		if len(nodes) >= Quorum && earliest.Sub(r.Time) > tolerance {
			return earliest
		}
		if earliest.IsZero() || r.Time.Before(earliest) {
			earliest = r.Time
		}
		if r.Kubelet {
			nodes[r.Source] = true
		}
	}
	return time.Time{}
}
