package main

import (
	"testing"
	"time"
)

// TestDashboardFollowsALab: the polls read real etcd through SSH, and see a lost quorum without a key being pressed.
func TestDashboardFollowsALab(t *testing.T) {
	f := newFaultLab(t)
	s, _, _ := wizardOn(t, f)
	s.sees(0, time.Minute, "HEALTHY", "Data hashes match")
	s.types("3", "revisions")
	mark := s.mark()
	f.mustBreak("lose-quorum")
	s.sees(mark, 30*time.Second, "QUORUM")
}
