package screens

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/rollback"
)

// Review shows a plan before anything happens: every stage with its exact
// commands, what the guards say, what is kept and what is lost.
type Review struct {
	s    *Wizard
	plan engine.Plan
	req  backend.PlanRequest
	// source is read from the plan once, because that parses all its facts.
	source nodeops.Snapshot
	// recommended is read with it: the diagnosis recommends this very plan.
	recommended bool

	at       int
	open     bool
	starting bool
	given    engine.Approval // what was typed
	again    bool
	ahead    ahead
	// stale means that the start was refused because the cluster has changed, so enter makes the plan again.
	stale bool
	// searching is set while the audit logs are searched.
	searching bool

	confirmation overlay.Overlay // the last one that was opened
	planShown    bool            // above it, in the last view
}

// NewReview makes the screen for a plan.
func NewReview(s *Wizard, plan engine.Plan, req backend.PlanRequest) *Review {
	return &Review{s: s, plan: plan, req: req, source: findSource(plan, req), recommended: workflows.IsRecommended(plan)}
}

// Step implements Screen.
func (r *Review) Step() Step { return StepReview }

// About implements Screen.
func (r *Review) About() msg.Msg { return msg.M("ui.review.about") }

// Place implements Screen.
func (r *Review) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen.
func (r *Review) Init() tea.Cmd { return r.prepare() }

// Update implements Screen.
func (r *Review) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case Started:
		if !r.starting {
			return nil
		}
		r.starting = false
		if m.Err != nil {
			r.stale = errors.Is(m.Err, engine.ErrPlanStale)
			r.s.Open(refused(r.s, msg.M("ui.review.not-started"), m.Err, func() tea.Cmd { return r.start(r.given) }))
			return r.s.Collect() // The refusal has seen something that the recommendation did not know.
		}
		r.s.Run.Preparing = false
		r.s.drill.recordRun(r.plan.Procedure, time.Duration(r.plan.Estimate)*time.Second)
		r.s.repair.recordStart(m.Run.ID(), r.req)
		r.s.Screens.BackTo(StepDiagnose)
		return tea.Batch(r.s.drill.keep(), r.s.Screens.Push(NewExecute(r.s, r.plan, m.Run)))
	case replanned:
		if !r.again {
			return nil
		}
		r.again = false
		if m.err != nil {
			r.s.Open(m.explainFailure(r.s))
			return nil
		}
		r.stale = false
		r.plan, r.source, r.recommended = m.plan, findSource(m.plan, r.req), workflows.IsRecommended(m.plan)
		r.at = min(r.at, max(0, len(m.plan.Stages)-1))
		return r.prepare()
	case zone.Target:
		if m.Kind == zone.Row {
			r.at = m.Index
		}
	case prepared:
		r.prepared(m)
	case changesFound:
		r.showChanges(m)
	}
	return nil
}

// replanned is the answer to planning again.
type replanned struct{ planned }

// blocks sorts the findings that stop the plan: those that nothing overrides,
// and those that a typed phrase does.
func (r *Review) blocks() (hard, soft []engine.Finding) {
	for _, f := range r.plan.Guards {
		switch {
		case !f.Stops():
		case f.Override == "":
			hard = append(hard, f)
		default:
			soft = append(soft, f)
		}
	}
	return hard, soft
}

// Keys implements Screen.
func (r *Review) Keys() keys.Map {
	if r.starting { // nothing that is pressed here changes it any more
		return keys.Map{{Action: keys.Back, Quiet: true}}
	}
	hard, _ := r.blocks()
	enter := "ui.key.confirm"
	if r.stale {
		enter = "ui.loop.key.replan"
	} else if len(hard) > 0 {
		enter = "ui.key.whyblocked"
	}
	inert := r.s.IsOffline() && len(hard) == 0
	return r.s.dropLiveKeys(append(keys.Map{
		{Action: keys.Enter, Help: enter, Foot: !inert, Quiet: inert},
		{Action: keys.Toggle, Help: "ui.key.expand", Foot: true},
		{Action: keys.Commands, Help: "ui.key.commands", Foot: true},
		{Action: keys.Guards, Help: "ui.key.guards"},
		{Action: keys.SavePane, Help: "ui.key.saveplan"},
		{Action: keys.Back, Help: "ui.key.back", Foot: true},
		{Action: keys.Evidence, Help: "ui.key.details"}, {Action: keys.Runbook, Help: "ui.key.runbook-stage"},
		{Action: keys.Again, Help: "ui.key.lookagain"},
		{Action: keys.Pick, Help: "ui.key.pickstage"},
		{Action: keys.Copy, Help: "ui.key.copycommands"},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.NextPane, Quiet: true},
		{Action: keys.PrevPane, Quiet: true}, {Action: keys.Right, Quiet: true}, {Action: keys.Left, Quiet: true},
		{Action: keys.Home, Quiet: true}, {Action: keys.End, Quiet: true},
	}, r.listAuditKeys()...))
}

// Press implements Screen.
func (r *Review) Press(p keys.Press) tea.Cmd {
	n := len(r.plan.Stages)
	switch p.Action {
	case keys.Back:
		if r.starting {
			r.s.Flash.showWhile(msg.M("ui.review.starting-stays"), func() bool { return r.s.Screens.Top() == Screen(r) })
			return nil
		}
		r.withdraw()
		r.s.Screens.Pop()
	case keys.Up, keys.PrevPane:
		r.at = max(0, r.at-1)
	case keys.Down, keys.NextPane:
		r.at = max(0, min(n-1, r.at+1))
	case keys.Home:
		r.at = 0
	case keys.End:
		r.at = max(0, n-1)
	case keys.Pick:
		if p.Digit <= n {
			r.at = p.Digit - 1
			r.open = true
		}
	case keys.Toggle:
		r.open = !r.open
	case keys.Right:
		r.open = true
	case keys.Left:
		r.open = false
	case keys.Enter:
		return r.confirm()
	default:
		return r.pressMore(p.Action)
	}
	return nil
}

func (r *Review) pressMore(a keys.Action) tea.Cmd {
	switch a {
	case keys.Commands:
		v := overlay.NewViewer(r.s.Kit, msg.M("ui.review.commands"), func(w int) []string { return renderExactCommands(r.s.paint(), r.plan, w) })
		v.Plain = func() string { return script(r.plan) }
		r.s.Open(v)
	case keys.Guards:
		r.s.OpenChecks(r.plan)
	case keys.Runbook, keys.Evidence:
		if r.at < len(r.plan.Stages) {
			r.s.Open(explainStage(r.s.paint(), r.plan.Stages[r.at]))
		}
	case keys.SavePane:
		plan := r.plan
		name := fmt.Sprintf("plan-%s-%s.json", plan.Procedure, plan.Tag)
		return r.s.Save(name, func() ([]byte, error) { return engine.EncodePlan(plan) })
	case keys.Copy:
		return overlay.Copied(script(r.plan))
	case keys.Again:
		return r.replan()
	case keys.Who:
		return r.searchAuditLogs()
	}
	return nil
}

func (r *Review) replan() tea.Cmd {
	if r.again || r.starting {
		return nil
	}
	r.again = true
	req := r.req
	return r.s.Do(func(ctx context.Context) tea.Msg { return replanned{requestPlan(ctx, r.s.Back, req)} })
}

// confirm asks for what the plan needs: each override's phrase, the cluster's
// name when something is destroyed or a rollback has a cost, otherwise a yes.
func (r *Review) confirm() tea.Cmd {
	if r.starting || r.again {
		return nil
	}
	if r.stale {
		return r.replan()
	}
	hard, soft := r.blocks()
	if len(hard) > 0 {
		return r.pressMore(keys.Guards)
	}
	if r.s.IsOffline() {
		r.s.Flash.Show(msg.M("cmd.bundle.offline"))
		return nil
	}
	var fields []overlay.Field
	phrased := slices.DeleteFunc(slices.Clone(soft), rollback.IsRollbackCost)
	for i, label := range planterms.LabelOverrides(phrased) {
		fields = append(fields, overlay.Field{Label: label, Want: phrased[i].Override})
	}
	if r.needsName() {
		label := "ui.confirm.name"
		if len(phrased) < len(soft) {
			label = "ui.confirm.rollback"
		}
		fields = append(fields, overlay.Field{Label: msg.M(label, "cluster", r.plan.Cluster), Want: r.plan.Cluster})
	}
	destroys := r.plan.Destroys()
	r.confirmation = overlay.NewConfirm(r.s.Kit, msg.M("ui.plan.confirm.title"), r.renderConfirmation, fields, func(typed []string) tea.Cmd {
		a := engine.Approval{Overrides: map[string]string{}}
		for _, f := range soft { // Every field has been typed in full by now.
			a.Overrides[f.ID] = f.Override
		}
		if destroys {
			a.Confirm = typed[len(typed)-1]
		}
		return r.start(a)
	})
	r.s.Open(r.confirmation)
	return nil
}

// needsName reports whether the confirmation asks for the cluster's name.
func (r *Review) needsName() bool {
	return r.plan.Destroys() || slices.ContainsFunc(r.plan.Guards, rollback.IsRollbackCost)
}

func (r *Review) start(a engine.Approval) tea.Cmd {
	r.starting, r.s.Run.Starting, r.given = true, true, a
	plan := r.plan
	return r.s.Do(func(ctx context.Context) tea.Msg {
		run, err := r.s.Back.Start(ctx, plan, a)
		return Started{Run: run, Plan: plan, Err: err}
	})
}
