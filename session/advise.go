package session

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Advise is workflows.Advise with this machine's recent runs on the cluster. It adds the potential loss.
func (s *Session) Advise(f etcdops.Facts, v etcdops.Verdict) (etcdops.Verdict, []workflows.Assessed) {
	recent := func(r engine.RunInfo) bool { return !r.Active && f.CollectedAt.Sub(r.Ended) <= workflows.FailureCounts }
	var attempts []workflows.Attempt
	for _, run := range s.ownRuns(recent) {
		plan, state, err := s.Load(run.ID)
		if err != nil {
			continue
		}
		if opened, err := workflows.Open(plan); err == nil {
			attempts = append(attempts, workflows.Attempt{Plan: opened, State: state})
		}
	}
	v.PotentialLoss = s.estimateLoss(f, v)
	return workflows.Advise(f, v, attempts)
}
