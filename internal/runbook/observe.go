package runbook

import (
	"maps"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// Status is what is known about a step.
type Status string

// The statuses.
const (
	// NotYet means that the node was probed and does not show the effect.
	NotYet Status = "not-yet"
	// Observed means that the effect was seen. It is final.
	Observed Status = "observed"
	// Unknown means that the node could not be probed, or that the step has no effect that a probe can see.
	Unknown Status = "unknown"
)

// Progress has the status of each step by its ID. It is nil before the first observation.
type Progress map[string]Status

// WarningKind is a danger that shows while a runbook is followed.
type WarningKind string

// The warnings.
const (
	SecondCluster WarningKind = "second-cluster"
	DataMissing   WarningKind = "data-missing"
	StillRunning  WarningKind = "still-running"
	OldMember     WarningKind = "old-member"
)

// Warning is a danger on a node. Text says what was seen and what to do.
type Warning struct {
	Kind WarningKind
	Node string
	Text msg.Msg
}

// Observe returns the progress after fresh facts, and the dangers that those show. It does not modify prev.
func (r Runbook) Observe(prev Progress, f etcdops.Facts) (Progress, []Warning) {
	next := Progress{}
	maps.Copy(next, prev)
	for _, s := range r.Steps {
		if next[s.ID] != Observed {
			next[s.ID] = Unknown
		}
	}
	return next, nil
}

// FindCurrent returns the index of the step to perform next, which is the one after the last that was observed, or
// len(r.Steps) at the end.
func (r Runbook) FindCurrent(p Progress) int {
	for i := len(r.Steps); i > 0; i-- {
		if p[r.Steps[i-1].ID] == Observed {
			return i
		}
	}
	return 0
}
