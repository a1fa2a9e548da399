package stepkit

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

const (
	// recoveryGrace is how long an operator that was unhealthy before the run gets to notice the repair.
	recoveryGrace = 2 * time.Minute
	// degradedLimit is how long an operator may stay degraded while no rollout could change that.
	degradedLimit = 15 * time.Minute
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
func findUnsettled(in *planning.Input, o etcdops.OperatorFacts) unsettledOperators {
	var u unsettledOperators
	planned := in.Facts.Kubernetes.Operators
	for _, name := range o.Progressing {
		// With quorum, operators-calm lets a run begin only if the user says that the rollout is stuck.
		if in.Verdict.Quorum.Holds && slices.Contains(planned.Progressing, name) {
			u.before = append(u.before, name)
		} else {
			u.progressing = append(u.progressing, name)
		}
	}
	if len(in.Gone()) > 0 {
		return u
	}
	for _, name := range lists.Without(o.Unwell, o.Progressing) {
		// Before a restore etcd is often down, and then only the condition's own time tells.
		since, dated := o.UnwellSince[name]
		if slices.Contains(planned.Unwell, name) || dated && since.Before(in.Facts.CollectedAt) {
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

// AwaitIdle makes the step that waits for the operators.
func (sb Operator) AwaitIdle() engine.Step {
	s := New("settled", sb.Via, remote.Read)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		idleSince := time.Now()
		return live.Poll(ctx, x, rolloutLimit, operatorEvery, msg.M("openshift.wait.operators"), func(ctx context.Context) (bool, error) {
			k, err := sb.readKubernetes(ctx, x)
			if err != nil {
				return false, err
			}
			u := findUnsettled(sb.In, k.Operators)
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

// VerifyIdle verifies that the quorum guard is on, and that the control plane is as its operators want it.
func (sb Operator) VerifyIdle(x *engine.Exec, f etcdops.Facts) []verify.Proof {
	givenUp, _ := x.Value(slotOperatorsLeft)
	return verifyOperators(sb.In, f.Kubernetes.Operators, strings.Fields(givenUp))
}

// verifyOperators leaves the proof open for the operators that the run has stopped waiting for.
func verifyOperators(in *planning.Input, o etcdops.OperatorFacts, givenUp []string) []verify.Proof {
	var lack msg.Msg
	u := findUnsettled(in, o)
	switch left := slices.Concat(u.progressing, u.degraded, lists.Without(u.before, givenUp)); {
	case !o.Seen:
		return []verify.Proof{verify.Skip(verify.New("operators", lack, lack, nil), msg.M("openshift.unseen"))}
	case o.GuardOff:
		lack = msg.M("proof.operators.guard-off")
	case len(left) > 0:
		lack = msg.M("proof.operators.unsettled", "operators", left)
	case !o.Rollouts[nodeops.PartEtcd].Done:
		lack = msg.M("proof.operators.unsettled", "operators", []string{nodeops.PartEtcd})
	case len(u.before) > 0:
		return []verify.Proof{verify.Skip(verify.New("operators", lack, lack, nil), msg.M(verify.OperatorsLeft, "operators", u.before))}
	}
	return []verify.Proof{verify.New("operators", msg.M("proof.operators.detail", "revision", o.Rollouts[nodeops.PartEtcd].Latest), lack, nil)}
}
