package workflows

import (
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

// frame is what the plans of all procedures have in common.
type frame struct {
	// resurvey is nil except for a rebuild from another machine, and for its rollback.
	resurvey *resurvey
}

// newPlanner returns the planner of a request. site may be nil for a plan that is never run.
func newPlanner(site draft.Site, s planning.Stored, r planning.Request) *draft.Planner {
	return draft.NewPlanner(frame{}, site, s, r)
}

// Begin implements draft.Frame.
func (frame) Begin(pl *draft.Planner, d *draft.Plan) {
	d.Loss(loss.State(pl.In))
	if pl.In.Undone != nil { // A rollback has guards of its own on every step, and asks for no phrase again.
		return
	}
	d.Again(func(s engine.State) engine.Again { return checkAgain(pl, s) })
	d.Guards(draft.GoneRules(pl.In)...)
	d.Guards(authRules(pl.In)...)
	d.Guards(listConsentRules(pl.In)...)
}

// Estimate implements draft.Frame.
func (frame) Estimate(in *planning.Input, nodes int, further time.Duration) time.Duration {
	var source nodeops.Snapshot
	if len(in.Snapshots) > 0 {
		source = in.Snapshots[0]
	}
	return scaleEstimate(Estimate(in.Request.Procedure, nodes)+further, in.Request.Procedure, in.Facts, source)
}

// ListSideEffects implements draft.Frame.
func (frame) ListSideEffects(in *planning.Input) []sideeffect.Effect { return listSideEffects(in) }
