package workflows

import (
	"errors"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// draft is a plan while a procedure writes it. It keeps the guards apart from
// the stages: where a command cannot even be made (no env file, a data
// directory that is no path), the guards say so in a sentence, and the plan is
// shown refused, without stages.
type draft struct {
	*engine.Builder
	pl     *planner
	stages []engine.Stage
	// noReturn is the stage after which there is no way back, or one that costs.
	noReturn string
	costs    bool
}

// NoReturn names the stage after which there is no way back, and why.
func (d *draft) NoReturn(stage string, why msg.Msg) {
	d.noReturn, d.costs = stage, false
	d.Builder.NoReturn(stage, why)
}

// NoReturnCosts names the stage after which going back is possible, but costs what is said.
func (d *draft) NoReturnCosts(stage string, what msg.Msg) {
	d.noReturn, d.costs = stage, true
	d.Builder.NoReturnCosts(stage, what)
}

// Guards adds rules that are asked when the plan is made and again before it starts.
func (d *draft) Guards(rules ...guard.Rule) { d.Builder.Guards(d.pl.Guards(rules...)...) }

// Estimate states how long the procedure takes on a number of nodes.
func (d *draft) Estimate(nodes int) { d.EstimatePlus(nodes, 0) }

// EstimatePlus is Estimate for a plan with further stages, which take the given time.
func (d *draft) EstimatePlus(nodes int, further time.Duration) {
	d.Builder.Estimate(d.pl.Frame.Estimate(d.pl.In, nodes, further))
}

// Stage adds a stage; one without steps is left out.
func (d *draft) Stage(id string, title msg.Msg, steps ...engine.Step) {
	d.stages = append(d.stages, engine.Stage{ID: id, Title: title, Steps: steps})
}

// finish builds the plan. A plan that a guard blocks for good has no stages.
func (d *draft) finish() (engine.Plan, error) {
	d.addAgentStage()
	if d.pl.outline != nil {
		d.pl.outline(d)
		return engine.Plan{}, nil
	}
	refused, err := d.BuildRefused()
	if err != nil {
		return engine.Plan{}, err
	}
	final := false
	for i, f := range refused.Guards {
		phrase := d.pl.In.Request.Overrides[f.ID]
		refused.Guards[i].Overridden = f.Override != "" && phrase == f.Override
		final = final || f.Result == engine.Block && f.Override == ""
	}
	if final {
		return refused, nil
	}
	if errors.Is(d.pl.Err(), nodeops.ErrToolMissing) {
		refused.Guards = append(refused.Guards, engine.Finding{ID: "tools", Title: stepkit.GuardTitle("tools"), Result: engine.Block, Reason: query.ExplainToolError(d.pl.Err())})
		return refused, nil
	}
	if d.pl.Err() != nil {
		return engine.Plan{}, d.pl.Err()
	}
	for _, s := range d.stages {
		d.Builder.Stage(s.ID, s.Title, s.Steps...)
	}
	plan, err := d.Build()
	if err != nil {
		return engine.Plan{}, err
	}
	plan.Guards, plan.SideEffects = refused.Guards, d.pl.Frame.ListSideEffects(d.pl.In)
	if !d.pl.In.Operated() { // An operator restarts members that no step names.
		_, now := d.pl.Live.Latest()
		plan.Downtime = describeDowntime(plan.Stages, now)
	}
	return plan, nil
}

// addAgentStage puts in front of a plan what brings novatui's own program to the nodes on which one
// of its commands is run by it, because they have no tool of their own (ToolVersions.SnapshotTool).
// Where that fails, nothing was touched yet.
func (d *draft) addAgentStage() {
	var steps []engine.Step
	for _, n := range d.pl.In.Facts.Nodes {
		if n.Versions.Own.Path != "" && d.runs(n.Node, n.Versions.Own.Path) {
			steps = append(steps, d.pl.snapshot.UploadAgent(n.Node))
		}
	}
	if len(steps) > 0 {
		d.stages = slices.Insert(d.stages, 0, engine.Stage{ID: "program", Title: msg.M("stage.program"), Steps: steps})
	}
}

// runs reports whether a step runs a program on a node.
func (d *draft) runs(node, program string) bool {
	return slices.ContainsFunc(d.stages, func(stage engine.Stage) bool {
		return slices.ContainsFunc(stage.Steps, func(s engine.Step) bool {
			return slices.ContainsFunc(slices.Concat(s.Commands, s.Checks), func(c engine.NodeCommand) bool {
				return c.Node == node && slices.Contains(c.Command.Argv, program)
			})
		})
	})
}
