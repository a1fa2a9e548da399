// Package runner drives a run without the wizard: it checks the approval, begins or resumes the run, prints it as it
// goes, turns signals into a stop, and explains how it ended.
package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

// Runner prints to its Console. Errors that it has explained there wrap clierr.ErrReported.
type Runner struct {
	output.Console
	Dir session.StateDir
	// Stdin shows whether the terminal was closed. It may be nil.
	Stdin *os.File
	// Prompt returns the operator's answer to a question. It is nil where nobody is at the terminal.
	Prompt func(ctx context.Context, question string) (string, error)
	// Continues means that the caller goes on with the next fix, so a finished run does not ask the operator to.
	Continues bool
}

// RunNames returns how runs are named in commands that are printed for pasting.
func (r Runner) RunNames() output.RunNames {
	o := engine.Origin{Nodes: r.Origin.Nodes}
	if file, err := filepath.Abs(r.Origin.ClusterFile); r.Origin.ClusterFile != "" && err == nil {
		o.ClusterFile = file
	}
	return output.RunNames{Dir: r.Dir.Runs(), Flags: o.Flags()}
}

// FindBlocking marks the overridden findings of a plan, and returns those that still block it.
func FindBlocking(plan engine.Plan, overrides map[string]string) []engine.Finding {
	var blocked []engine.Finding
	for i := range plan.Guards {
		g := &plan.Guards[i]
		g.Overridden = g.Overridden || g.Result == engine.Block && g.Override != "" && overrides[g.ID] == g.Override
		if g.Stops() {
			blocked = append(blocked, *g)
		}
	}
	return blocked
}

// CheckGuards refuses a plan that a guard blocks despite the overrides.
func (r Runner) CheckGuards(plan engine.Plan, overrides map[string]string) error {
	if blocked := FindBlocking(plan, overrides); len(blocked) > 0 {
		return r.Refuse(plan.Procedure, blocked)
	}
	return nil
}

// Refuse prints each blocking guard and its override, if it has one, and returns the refusal.
func (r Runner) Refuse(procedure string, blocked []engine.Finding) error {
	for _, g := range blocked {
		r.PrintWrapped(r.T("cmd.guard.block") + " " + g.ID + ": " + r.AdvicePrinter().S(g.Reason))
		if g.Fact != "" {
			r.Printf("  [%s]", remote.OneLine(g.Fact))
		}
		if g.Override != "" {
			r.Printf("  %s", r.T("cmd.guard.override", "flag", remote.Quote(g.ID+"="+g.Override)))
		}
	}
	r.Printf("%s", r.T("cmd.plan.refused"))
	return fmt.Errorf("%s: %w: %w", procedure, engine.ErrRefused, clierr.ErrReported)
}

// RefuseManual returns the refusal of a plan that is performed by hand, with the command that prints its steps.
func (r Runner) RefuseManual(plan engine.Plan) error {
	opened, err := workflows.Open(plan)
	if err != nil {
		return engine.ErrManual
	}
	return msg.WithHint(engine.ErrManual, msg.M("runbook.hint.plan", "command", r.formatPlanCommand(opened.Request)))
}

// CheckConfirmed refuses a wrong cluster name, and a destructive plan without one. It connects to nothing.
func (r Runner) CheckConfirmed(plan engine.Plan, a engine.Approval, dry bool) error {
	switch {
	case a.Confirm != "" && a.Confirm != plan.Cluster:
		r.Printf("%s", r.T("cmd.confirm.wrong", "given", a.Confirm, "cluster", plan.Cluster))
	case plan.Destroys() && a.Confirm == "" && !dry:
		r.Printf("%s", r.T("cmd.confirm.needed", "cluster", plan.Cluster))
	default:
		return nil
	}
	return fmt.Errorf("%s: %w", plan.Procedure, engine.ErrNotConfirmed)
}

// BeginAsking prints what a destructive plan risks, asks for the cluster's name and begins the run. Meanwhile the
// nodes stage what is harmless; without the name that is removed again.
func (r Runner) BeginAsking(ctx context.Context, s *session.Session, plan engine.Plan, approval engine.Approval) (*engine.Run, error) {
	var terms strings.Builder
	terms.WriteString(output.WrapSentence(r.Printer.S(plan.Title), "") + "\n")
	output.WriteTerms(&terms, plan, r.Printer)
	r.Printf("%s", terms.String())
	if restore.Ahead(plan) == "" {
		if err := r.AskName(ctx, plan, &approval); err != nil {
			return nil, err
		}
		return s.Begin(ctx, plan, approval, false)
	}
	return r.BeginStaged(ctx, s, plan, approval)
}

// BeginStaged asks for the cluster's name while the nodes run the steps up to workflows.Ahead.
func (r Runner) BeginStaged(ctx context.Context, s *session.Session, plan engine.Plan, approval engine.Approval) (*engine.Run, error) {
	run, err := s.BeginAhead(ctx, plan, approval)
	if err != nil {
		return nil, err
	}
	r.PrintWrapped(r.T("cmd.confirm.preparing"))
	if err = r.AskName(ctx, plan, &approval); err == nil {
		err = s.Approve(ctx, run, plan, approval)
	}
	if err != nil {
		run.Stop()
		run.Wait()
		return nil, err
	}
	return run, nil
}

// AskName asks for the name of the cluster, which approves a destructive plan.
func (r Runner) AskName(ctx context.Context, plan engine.Plan, approval *engine.Approval) (err error) {
	if r.Prompt == nil {
		return engine.ErrNotConfirmed
	}
	approval.Confirm, err = r.Prompt(ctx, r.T("ui.confirm.name", "cluster", plan.Cluster))
	switch {
	case ctx.Err() != nil:
		return engine.ErrInterrupted
	case err != nil || approval.Confirm == "":
		return engine.ErrNotConfirmed
	case approval.Confirm != plan.Cluster:
		return fmt.Errorf("%w: %w", engine.ErrNotConfirmed, msg.Error{Msg: msg.M("cmd.confirm.mistyped")})
	}
	return nil
}

// AskOverrides asks for the phrase of each guard that blocks a plan, and refuses the plan without one. It asks nothing
// if a guard cannot be overridden.
func (r Runner) AskOverrides(ctx context.Context, plan engine.Plan, approval *engine.Approval) error {
	blocked := FindBlocking(plan, approval.Overrides)
	if r.Prompt == nil || slices.ContainsFunc(blocked, func(g engine.Finding) bool { return g.Override == "" }) {
		return r.CheckGuards(plan, approval.Overrides)
	}
	if len(blocked) > 0 {
		r.Printf("\n%s", output.Wrap(r.Printer.S(plan.Title), "", output.Width))
		r.PrintWrapped(r.T("cmd.guard.asks"))
	}
	for _, g := range blocked {
		r.Printf("%s", output.WrapItem(g.ID+": "+r.AdvicePrinter().S(g.Reason), "  - ", output.Width))
	}
	for _, g := range blocked {
		if approval.Overrides[g.ID] == g.Override { // One guard may block on several nodes.
			continue
		}
		typed, err := r.Prompt(ctx, r.T("cmd.guard.ask", "phrase", g.Override))
		if ctx.Err() != nil {
			return engine.ErrInterrupted
		}
		if err != nil || typed != g.Override {
			r.Printf("%s", r.T("cmd.confirm.declined"))
			return fmt.Errorf("%s: %w: %w", plan.Procedure, engine.ErrRefused, clierr.ErrReported)
		}
		if approval.Overrides == nil {
			approval.Overrides = map[string]string{}
		}
		approval.Overrides[g.ID] = typed
	}
	return r.CheckGuards(plan, approval.Overrides)
}

// AskCosts lists what a rollback costs, and asks for the cluster's name, which accepts all of it.
func (r Runner) AskCosts(ctx context.Context, plan engine.Plan, costs []engine.Finding, approval *engine.Approval) error {
	r.Printf("\n%s", r.T("cmd.rollback.costs"))
	overrides := map[string]string{}
	maps.Copy(overrides, approval.Overrides)
	for _, g := range costs {
		overrides[g.ID] = g.Override
		r.Printf("%s", output.WrapItem(r.AdvicePrinter().S(g.Reason), "  - ", output.Width))
	}
	if err := r.AskName(ctx, plan, approval); err != nil {
		return err
	}
	approval.Overrides = overrides
	return r.CheckGuards(plan, overrides)
}

// Replan builds a saved plan again from fresh facts, and refuses one that may not run.
func (r Runner) Replan(ctx context.Context, s *session.Session, stored engine.Plan, approval engine.Approval) (engine.Plan, error) {
	if err := s.Runs().Ours(stored); err != nil {
		return engine.Plan{}, err
	}
	plan, err := s.Reapply(ctx, stored, approval.Overrides)
	if err != nil {
		return plan, r.explainStale(plan, approval, err)
	}
	if err := r.CheckGuards(plan, approval.Overrides); err != nil {
		return plan, err
	}
	if plan.Hash != stored.Hash {
		r.PrintWrapped(r.T("saved-plan.compatible"))
	}
	return plan, nil
}

// explainStale explains why a saved plan cannot be applied. A guard that blocks now is printed too: it is the
// better answer.
func (r Runner) explainStale(now engine.Plan, a engine.Approval, err error) error {
	if !errors.Is(err, engine.ErrPlanStale) {
		return WrapRequestError(err)
	}
	if errors.Is(err, workflows.ErrPlanUsed) {
		return err // Its run may need a resume, not a new plan.
	}
	_ = r.CheckGuards(now, a.Overrides)
	var other *workflows.OtherVersionError
	if opened, openErr := workflows.Open(now); openErr == nil && errors.As(err, &other) {
		return msg.WithHint(err, msg.M("saved-plan.hint.replan", "command", r.formatPlanCommand(opened.Request)))
	}
	return msg.WithHint(err, msg.M("usage.hint.plan-again"))
}

// formatPlanCommand returns the command line that plans a request again.
func (r Runner) formatPlanCommand(request planning.Request) string {
	words := []string{"novatui", "plan", string(request.Procedure)}
	for _, node := range request.Nodes {
		words = append(words, "--node", remote.Quote(node))
	}
	for _, node := range request.Gone {
		words = append(words, "--gone", remote.Quote(node))
	}
	for _, s := range request.Snapshots {
		words = append(words, "--snapshot", remote.Quote(nodepath.Join(s.Node, s.Path)))
	}
	if request.Cipher != "" {
		words = append(words, "--cipher", request.Cipher)
	}
	if words = append(words, "--out", "new-plan.json"); request.Procedure == nodeops.ProcedureRollback {
		words = []string{"novatui", "rollback", remote.Quote(request.Run), "--dry-run"}
	}
	return strings.TrimSpace(strings.Join(append(words, r.Origin.Flags()), " "))
}

// WrapRequestError makes a usage error of a request that cannot be planned. For a platform without plans it adds
// the commands that inspect etcd by hand.
func WrapRequestError(err error) error {
	if errors.Is(err, draft.ErrRequest) {
		return clierr.BadFile(err, msg.M("usage.hint.diagnose"))
	}
	if other, ok := errors.AsType[*etcdops.PlatformError](err); ok {
		return msg.WithHint(err, msg.Raw(strings.Join(other.Platform.Traits().Look, "\n")))
	}
	return err
}

// ExplainStartError prints why the engine refused to begin, and what to do about a lease that is in the way.
func (r Runner) ExplainStartError(err error) error {
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok && len(refused.Findings) > 0 {
		return r.Refuse("apply", refused.Findings)
	}
	r.PrintWrapped("novatui: " + r.AdvicePrinter().S(engine.Explain(err)))
	var locked *engine.LockedError
	switch {
	case !errors.As(err, &locked) || locked.Token == "" || locked.Lost:
	case locked.Stale:
		r.Printf("%s", output.WrapSentence(r.AdvicePrinter().T("cmd.lease.take-over"), "  "))
	default:
		r.Printf("  %s", r.T("cmd.lease.wait"))
	}
	return fmt.Errorf("%w: %w", clierr.ErrReported, err)
}

// ExplainRollbackError prints why a rollback is refused. Any other failure to plan it is returned unprinted.
func (r Runner) ExplainRollbackError(err error) error {
	switch engine.OutcomeOf(err) {
	case engine.OutcomeRefused, engine.OutcomeLocked:
		return r.ExplainStartError(err)
	default:
		return WrapRequestError(err)
	}
}
