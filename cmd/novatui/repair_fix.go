package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// runNext plans the next fix, has it confirmed, and follows its run.
func (o *repairLoop) runNext(ctx context.Context, s *session.Session, d diagnosed, next workflows.Next) (err error) {
	request, r := planning.Request{Procedure: next.Procedure, Nodes: next.Nodes, Overrides: map[string]string{}}, d.verdict.Recommended
	var recovery etcdops.Recovery
	if r.Recovery == etcdops.RecoveryRescue {
		recovery = r.Recovery
	} else if r.Procedure == nodeops.ProcedureRestore {
		if request.Snapshots, err = parseSnapshots(r.Procedure, []string{r.Snapshot}); err != nil {
			return err
		}
		if request.Snapshots, err = o.term.backups().ChooseSources(ctx, s, request); err != nil {
			return runner.WrapRequestError(err)
		}
	}
	pl := planner{term: o.term, s: s, asks: o.mayAsk()}
	plan, err := pl.planData(ctx, d, session.DataRequest{Request: request, Recovery: recovery})
	if err != nil {
		return err
	}
	if questions := workflows.ListQuestions(plan); !o.mayAsk() && len(questions)+len(runner.FindBlocking(plan, nil)) > 0 {
		pl.discardIntermediate(session.FindIntermediate(plan))
		return o.leaveToOperator(d, plan, questions)
	}
	o.term.printParagraph("\n" + o.term.msgs().S(d.verdict.Headline) + " " + o.term.msgs().S(d.verdict.Second) + "\n")
	run, plan, err := o.beginRun(ctx, pl, plan, engine.Approval{Confirm: o.confirm, Overrides: request.Overrides})
	if err != nil {
		return err
	}
	follower := o.term.runner()
	follower.Continues = true
	return follower.Finish(ctx, s, run, plan, false)
}

// leaveToOperator ends an unattended repair before a plan that --confirm does not cover.
func (o *repairLoop) leaveToOperator(d diagnosed, plan engine.Plan, questions []workflows.Question) error {
	d.isBrief = false // The decision needs the other fixes and the snapshots.
	err := d.print(o.term)
	text := "\n" + o.term.text("fix.loop.stop.asks", "title", plan.Title)
	for _, q := range questions {
		text += "\n" + o.term.msgs().S(q.Text)
	}
	for _, g := range runner.FindBlocking(plan, nil) {
		if g.Override != "" {
			text += "\n" + o.term.text("fix.loop.stop.override", "flag", remote.Quote(g.ID+"="+g.Override))
		}
	}
	o.term.printParagraph(text + "\n" + o.term.text("fix.loop.stop.how"))
	return errors.Join(err, fmt.Errorf("%w: %w", engine.ErrRefused, errSilent))
}
