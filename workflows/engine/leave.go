package engine

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// leave calls Step.Leave of the steps that a run has come to, when it ends before its last one. It does so after an
// abort too: what those steps have switched off protects the cluster.
func (r *Run) leave(ctx context.Context, ends []stepEnd, halted error) {
	failed := slices.ContainsFunc(ends, func(e stepEnd) bool { return e.outcome != "" })
	if r.dry || halted == nil && !failed {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTime)
	defer cancel()
	for _, stage := range r.plan.Stages {
		for i := range stage.Steps {
			step := &stage.Steps[i]
			reached := r.state.Step(step.ID).Runs > 0 || slices.ContainsFunc(ends, func(e stepEnd) bool { return e.step == step && !e.halted })
			if step.Leave == nil || !reached {
				continue
			}
			x := &Exec{run: r, stage: stage.ID, step: step, phase: inUndo}
			_, err := protect("leaving "+step.ID, func() (struct{}, error) {
				defer x.over()
				return struct{}{}, step.Leave(ctx, x)
			})
			if err != nil {
				x.Warn(msg.M("engine.not-left", "what", step.Title, "error", safeError(step, err)))
			}
		}
	}
}
