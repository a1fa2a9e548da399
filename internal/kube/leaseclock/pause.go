package leaseclock

import (
	"slices"
	"time"
)

// FindEndOfPause returns the earliest time since the last pause between renewals, which are in the order of the log.
// Those before a pause say nothing of the writes after it, however many they are: a compaction keeps the last renewal
// of every Lease, also of one that was given up years ago.
//
// A clock that is ahead looks like a pause too. So a pause counts only if a Quorum of nodes, or all of fewer, have
// renewed since. Without such a pause, the time is zero.
func FindEndOfPause(renewals []Renewal) time.Time {
	all, since := map[string]bool{}, map[string]bool{}
	for _, r := range renewals {
		if r.Kubelet {
			all[r.Source] = true
		}
	}
	var earliest time.Time
	for _, r := range slices.Backward(renewals) {
		if len(since) > 0 && len(since) >= min(len(all), Quorum) && earliest.Sub(r.Time) > tolerance {
			return earliest
		}
		if earliest.IsZero() || r.Time.Before(earliest) {
			earliest = r.Time
		}
		if r.Kubelet {
			since[r.Source] = true
		}
	}
	return time.Time{}
}
