package workflows

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// recoveryGrace is how long an operator that was unhealthy before the run gets to notice the repair.
	recoveryGrace = 2 * time.Minute
	// degradedLimit is how long an operator may stay degraded while no rollout could change that.
	degradedLimit = 15 * time.Minute
	// operatorsLeft is the detail of a proof that only lacks operators that were unhealthy before the run.
	operatorsLeft = "proof.operators.before"
	// slotOperatorsLeft keeps the operators that did not recover within recoveryGrace.
	slotOperatorsLeft = "operators-left"
)

// unsettledOperators are the operators that are not healthy and idle, by what that means for a run.
type unsettledOperators struct {
	progressing []string
	degraded    []string // or unavailable, since the run began
	before      []string // degraded, unavailable or stuck before the run began
}

// findUnsettled sorts the operators. With nodes gone they are degraded until there are new ones, which does not count.
func (w operating) findUnsettled(o etcdops.OperatorFacts) unsettledOperators {
	var u unsettledOperators
	planned := w.base.Facts.Kubernetes.Operators
	for _, name := range o.Progressing {
		// With quorum, operators-calm lets a run begin only if the user says that the rollout is stuck.
		if w.base.Verdict.Quorum.Holds && slices.Contains(planned.Progressing, name) {
			u.before = append(u.before, name)
		} else {
			u.progressing = append(u.progressing, name)
		}
	}
	if len(w.gone()) > 0 {
		return u
	}
	for _, name := range without(o.Unwell, o.Progressing) {
		// Before a restore etcd is often down, and then only the condition's own time tells.
		since, dated := o.UnwellSince[name]
		if slices.Contains(planned.Unwell, name) || dated && since.Before(w.base.Facts.CollectedAt) {
			u.before = append(u.before, name)
		} else {
			u.degraded = append(u.degraded, name)
		}
	}
	return u
}

// endsWait reports whether to stop waiting when no rollout was seen for idle. The error names operators that the
// run has left degraded.
func (u unsettledOperators) endsWait(idle time.Duration) (bool, error) {
	switch {
	case len(u.progressing) > 0:
		return false, nil
	case len(u.degraded) > 0 && idle >= degradedLimit:
		return false, msg.Error{Msg: msg.M("openshift.stays-degraded", "operators", u.degraded, "minutes", int(degradedLimit.Minutes()))}
	}
	return len(u.degraded) == 0 && (len(u.before) == 0 || idle >= recoveryGrace), nil
}

// awaitSettled makes the step that waits for the operators.
func (w operating) awaitSettled() engine.Step {
	s := told("settled", w.via, remote.Read)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		idleSince := time.Now()
		return until(ctx, x, rolloutLimit, msg.M("openshift.wait.operators"), func(ctx context.Context) (bool, error) {
			k, err := w.read(ctx, x)
			if err != nil {
				return false, err
			}
			u := w.findUnsettled(k.Operators)
			if len(u.progressing) > 0 {
				idleSince = time.Now()
			}
			ends, err := u.endsWait(time.Since(idleSince))
			if !ends || len(u.before) == 0 {
				return ends, err
			}
			return true, x.Set(slotOperatorsLeft, strings.Join(u.before, " "))
		})
	}
	return s
}
