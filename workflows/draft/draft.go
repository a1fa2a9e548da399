package draft

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Plan is a plan while a procedure writes it. It keeps the guards apart from
// the stages: where a command cannot even be made (no env file, a data
// directory that is no path), the guards say so in a sentence, and the plan is
// shown refused, without stages.
type Plan struct {
	*engine.Builder
	Planner *Planner
	Stages  []engine.Stage
	// NoReturnStage is the stage after which there is no way back, or one that costs.
	NoReturnStage string
	IsCostly      bool
}

// NoReturn names the stage after which there is no way back, and why.
func (d *Plan) NoReturn(stage string, why msg.Msg) {
	d.NoReturnStage, d.IsCostly = stage, false
	d.Builder.NoReturn(stage, why)
}

// NoReturnCosts names the stage after which going back is possible, but costs what is said.
func (d *Plan) NoReturnCosts(stage string, what msg.Msg) {
	d.NoReturnStage, d.IsCostly = stage, true
	d.Builder.NoReturnCosts(stage, what)
}

// Guards adds rules that are asked when the plan is made and again before it starts.
func (d *Plan) Guards(rules ...guard.Rule) { d.Builder.Guards(d.Planner.Guards(rules...)...) }

// Estimate states how long the procedure takes on a number of nodes.
func (d *Plan) Estimate(nodes int) { d.EstimatePlus(nodes, 0) }

// EstimatePlus is Estimate for a plan with further stages, which take the given time.
func (d *Plan) EstimatePlus(nodes int, further time.Duration) {
	d.Builder.Estimate(d.Planner.Frame.Estimate(d.Planner.In, nodes, further))
}

// Stage adds a stage; one without steps is left out.
func (d *Plan) Stage(id string, title msg.Msg, steps ...engine.Step) {
	d.Stages = append(d.Stages, engine.Stage{ID: id, Title: title, Steps: steps})
}

// Finish builds the plan. A plan that a guard blocks for good has no stages.
func (d *Plan) Finish() (engine.Plan, error) {
	d.addAgentStage()
	if d.Planner.Outline != nil {
		d.Planner.Outline(d)
		return engine.Plan{}, nil
	}
	refused, err := d.BuildRefused()
	if err != nil {
		return engine.Plan{}, err
	}
	final := false
	for i, f := range refused.Guards {
		phrase := d.Planner.In.Request.Overrides[f.ID]
		refused.Guards[i].Overridden = f.Override != "" && phrase == f.Override
		final = final || f.Result == engine.Block && f.Override == ""
	}
	if final {
		return refused, nil
	}
	if errors.Is(d.Planner.Err(), nodeops.ErrToolMissing) {
		refused.Guards = append(refused.Guards, engine.Finding{ID: "tools", Title: stepkit.GuardTitle("tools"), Result: engine.Block, Reason: nodeops.ExplainError(d.Planner.Err())})
		return refused, nil
	}
	if d.Planner.Err() != nil {
		return engine.Plan{}, d.Planner.Err()
	}
	for _, s := range d.Stages {
		d.Builder.Stage(s.ID, s.Title, s.Steps...)
	}
	plan, err := d.Build()
	if err != nil {
		return engine.Plan{}, err
	}
	plan.Guards, plan.SideEffects = refused.Guards, d.Planner.Frame.ListSideEffects(d.Planner.In)
	if !d.Planner.In.Operated() { // An operator restarts members that no step names.
		_, now := d.Planner.Live.Latest()
		plan.Downtime = DescribeDowntime(plan.Stages, now)
	}
	return plan, nil
}

// addAgentStage puts in front of a plan what brings novatui's own program to the nodes on which one
// of its commands is run by it, because they have no tool of their own (ToolVersions.SnapshotTool).
// Where that fails, nothing was touched yet.
func (d *Plan) addAgentStage() {
	var steps []engine.Step
	for _, n := range d.Planner.In.Facts.Nodes {
		if n.Versions.Own.Path != "" && d.runs(n.Node, n.Versions.Own.Path) {
			steps = append(steps, d.Planner.Snapshot.UploadAgent(n.Node))
		}
	}
	if len(steps) > 0 {
		d.Stages = slices.Insert(d.Stages, 0, engine.Stage{ID: "program", Title: msg.M("stage.program"), Steps: steps})
	}
}

// runs reports whether a step runs a program on a node.
func (d *Plan) runs(node, program string) bool {
	return slices.ContainsFunc(d.Stages, func(stage engine.Stage) bool {
		return slices.ContainsFunc(stage.Steps, func(s engine.Step) bool {
			return slices.ContainsFunc(slices.Concat(s.Commands, s.Checks), func(c engine.NodeCommand) bool {
				return c.Node == node && slices.Contains(c.Command.Argv, program)
			})
		})
	})
}

// ErrRequest is a request that makes no sense as it stands (an unknown node,
// no snapshot named): a usage error, found before any guard is asked.
var ErrRequest = errors.New("bad request")

// BadRequest is ErrRequest with what is wrong, in the reader's language.
func BadRequest(m msg.Msg) error { return fmt.Errorf("%w: %w", ErrRequest, msg.Error{Msg: m}) }

// New starts a plan with what all procedures have in common.
func New(pl *Planner, r planning.Request, title msg.Msg) *Plan {
	f := pl.In.Facts
	b := engine.NewPlan(string(r.Procedure), f.Config.Cluster, f.Config.Environment, r.Tag, time.Now().UTC())
	b.Title(title)
	b.Nodes(lists.Without(query.NodeNames(f), pl.In.Gone())...)
	// Overrides are typed at apply too and change nothing about what is done,
	// so that they are no part of what the hash covers.
	input := r
	input.Overrides = nil
	b.Input(input)
	basis := planning.Stored{Facts: f, Verdict: pl.In.Verdict, Snapshots: pl.In.Snapshots}
	if pl.In.Rebuild != nil { // Its input has the nodes as they will be.
		basis.Facts, basis.Rebuild = pl.In.Stored.Facts, pl.In.Stored.Rebuild
	}
	b.Basis(StripJournals(basis))
	b.Identity(Identity(basis))
	b.FactsAt(f.CollectedAt)
	b.Refresh(pl.Live.Refresh)
	b.Taken(pl.Taken)
	d := &Plan{Builder: b, Planner: pl}
	pl.Frame.Begin(pl, d)
	return d
}
