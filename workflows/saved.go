package workflows

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// OtherVersionError refuses a plan that another version of novatui saved, because this version would make other
// changes. It matches engine.ErrPlanStale.
type OtherVersionError struct{ Reason msg.Msg }

// Error is the reason in English.
func (e *OtherVersionError) Error() string { return msg.Error{Msg: e.Reason}.Error() }

// Unwrap returns the reason for translation, and the sentinel that decides the exit status.
func (e *OtherVersionError) Unwrap() []error {
	return []error{msg.Error{Msg: e.Reason}, engine.ErrPlanStale}
}

// checkSavedPlan returns nil if fresh may run in place of saved, whose hash differs. The hash covers script texts and
// checks, which change with nearly every version, so across versions the cluster and the changes are compared apart.
func checkSavedPlan(site Site, saved Opened, fresh engine.Plan) error {
	// What this version plans from the saved facts tells a change of novatui from a change of the cluster.
	rebuilt, rebuildErr := Rebuild(site, saved.Plan)
	sameVersion := rebuildErr == nil && rebuilt.Hash == saved.Hash && saved.MadeBy == fresh.MadeBy
	// Versions compute the identity differently, and collect different facts for it.
	sameCluster := fresh.Identity == saved.Identity || fresh.Identity == identity(saved.Before)
	if sameVersion || !sameCluster {
		return explainStale(saved, fresh)
	}
	if len(fresh.Stages) == 0 {
		return nil // A guard blocks it, and gives the reason.
	}
	steps, err := engine.CompareChanges(saved.Plan, fresh)
	if err != nil || len(steps) == 0 {
		return err
	}
	if onSavedFacts, err := engine.CompareChanges(saved.Plan, rebuilt); rebuildErr == nil && err == nil && len(onSavedFacts) == 0 {
		return &OtherVersionError{Reason: msg.M("saved-plan.other-facts", "steps", steps)}
	}
	return &OtherVersionError{Reason: msg.M("saved-plan.other-version", "steps", steps)}
}
