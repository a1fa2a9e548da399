package engine

// Standing is what has to be done about an unfinished run, on the cluster as it is now. Only a procedure can tell.
type Standing int

// The standings.
const (
	// Optional means that the run has changed nothing, or has not been judged.
	Optional Standing = iota
	// MustResume means that the cluster is half way through the run, which is no ground for another fix.
	MustResume
	// MustRollBack is MustResume for a run that can only go back.
	MustRollBack
	// Waiting means that the run can be resumed once another fault is mended.
	Waiting
	// Superseded means that the recommended fix takes the run's place, and closes it.
	Superseded
	// Obsolete means that the cluster has been repaired or replaced without the run.
	Obsolete
)

// ComesFirst reports whether a run takes the place of the recommended fix.
func (r RunInfo) ComesFirst() bool {
	return r.Active || r.Standing == MustResume || r.Standing == MustRollBack
}

// IsDeadEnd reports whether resuming a run will never help.
func (r RunInfo) IsDeadEnd() bool {
	return r.Standing == MustRollBack || r.Standing == Superseded || r.Standing == Obsolete
}

// storedRun is what a RunInfo was made from.
type storedRun struct {
	plan  Plan
	state State
}

// Stored returns the plan and the state of a resumable run. A RunInfo that was read from JSON has none.
func (r RunInfo) Stored() (plan Plan, state State, ok bool) {
	if r.stored == nil {
		return plan, state, false
	}
	return r.stored.plan, r.stored.state, true
}

// HasFailed reports whether a step has ended a run, and not a signal or a crash.
func (r RunInfo) HasFailed() bool { return r.Outcome == OutcomeStopped && r.Error != "" }
