package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// maxRepairs is how many procedures in a row a drill may need: two faults need two.
const maxRepairs = 4

// PlayInLab plays a scenario in a new lab without a person, and returns a summary.
func (d Driver) PlayInLab(ctx context.Context, s drills.Scenario, platform string) (summary string, err error) {
	l, err := d.breakLab(ctx, s, lab.Options{OwnedByCaller: true, Platform: platform})
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, StopLab(ctx, l)) }()
	if s.Task != "" {
		return d.playTask(ctx, s, l)
	}
	desk, err := d.openLab(l, s, &Training{Scenario: s, State: State{Lab: l.Dir()}})
	if err != nil {
		return "", err
	}
	defer desk.Close()
	if summary, err = d.play(ctx, s, desk, false); err != nil {
		return "", err
	}
	return summary, checkControlPlane(ctx, s, l.Dir())
}

// PlayOnStaging is PlayInLab on the cluster of a session, which is rolled back afterwards.
func (d Driver) PlayOnStaging(ctx context.Context, own *session.Session, s drills.Scenario, o StagingOptions) (string, error) {
	m, err := d.breakStaging(ctx, own, s, o, func(Machines) error { return nil })
	if err != nil {
		return "", err
	}
	trainee := d.NewSession(own.Inventory(), &Training{Scenario: s, State: State{Machines: &m}})
	summary, err := d.play(ctx, s, session.NewDesk(trainee, session.NewQuestions()), true)
	trainee.Close()
	return summary, errors.Join(err, d.RollBack(context.WithoutCancel(ctx), own, m.Run, RollbackTerms{Until: m.Until}))
}

// play repairs a broken cluster as a trainee who knows everything would, checks that one who knows nothing fails,
// and returns a summary.
func (d Driver) play(ctx context.Context, s drills.Scenario, desk *session.Desk, onStaging bool) (string, error) {
	a := drills.Attempt{Drill: s.Name, At: time.Now(), SeenMS: 1, DecidedMS: 1}
	for run := 0; ; run++ {
		facts, v, assessed, err := awaitAdvice(ctx, desk, s)
		if err == nil && onStaging { // the repairs confirm themselves
			err = requireStaging(desk.Session, facts)
		}
		if err != nil {
			return "", err
		}
		if run == 0 {
			if a.Cause, a.Procedure, err = solve(s, v); err != nil {
				return "", err
			}
		}
		if v.State == etcdops.ClusterHealthy && v.Recommended.Procedure == nodeops.ProcedureNone {
			a.Proved = run > 0 && checkScript(ctx, desk.Session, s, checkTimeout) == nil
			break
		}
		if run == maxRepairs {
			return "", fmt.Errorf("the cluster is not healthy after %d repairs: %s", run, msg.New("en").S(v.Headline))
		}
		interrupted := slices.ContainsFunc(s.Faults, func(f drills.Fault) bool { return f.After != "" })
		if err := d.repair(ctx, desk, v, assessed, s); err != nil && (run > 0 || !interrupted) {
			return "", err
		}
		if a.Proved = s.IsScripted() && checkScript(ctx, desk.Session, s, settleLimit/2) == nil; a.Proved {
			break
		}
	}
	return d.summarize(s, a)
}

// allowForRestarts returns how long to look again. A component in a crash loop is now and then caught while it starts, and
// has no fix at that moment.
func allowForRestarts(s drills.Scenario) time.Duration {
	if s.IsScripted() {
		return settleLimit / 2
	}
	return 0
}

// awaitAdvice returns a diagnosis with a recommendation, or else the last one.
func awaitAdvice(ctx context.Context, desk *session.Desk, s drills.Scenario) (f etcdops.Facts, v etcdops.Verdict, assessed []workflows.Assessed, err error) {
	_ = poll(ctx, allowForRestarts(s), func() error {
		if f, v, assessed, err = desk.Collect(ctx); err == nil && v.Recommended.Procedure == nodeops.ProcedureNone {
			return errors.New("nothing is recommended")
		}
		return nil
	})
	return f, v, assessed, cmp.Or(err, ctx.Err())
}

// summarize fails unless the attempt passes, and one without any answer does not.
func (d Driver) summarize(s drills.Scenario, a drills.Attempt) (string, error) {
	grade := s.Judge(a)
	if blind := s.Judge(drills.Attempt{Proved: true}); !grade.Passed || blind.Passed { // who only follows the program
		return "", fmt.Errorf("a correct attempt scores %d points, a blind one %d", grade.Points, blind.Points)
	}
	return d.T("cmd.drill.check.right", "name", s.Name, "cause", s.DescribeAnswer(a.Cause), "procedure", a.Procedure,
		"d", d.FormatDuration(time.Since(a.At)), "points", grade.Points), nil
}

// repair runs what is recommended, or the scenario's own repair where that is left to a person.
func (d Driver) repair(ctx context.Context, desk *session.Desk, v etcdops.Verdict, assessed []workflows.Assessed, s drills.Scenario) error {
	runs, err := desk.Unfinished(ctx)
	switch {
	case err != nil || len(runs) == 0:
	case slices.Contains(s.Repairs, drills.Resume):
		run, _, err := desk.ResumeRun(ctx, runs[0].ID)
		if err != nil {
			return fmt.Errorf("resuming the repair: %w", err)
		}
		<-run.Done()
		return run.Wait().Err
	case slices.Contains(s.Repairs, drills.Rollback):
		plan, err := desk.Plan(ctx, backend.PlanRequest{Procedure: nodeops.ProcedureRollback, Run: runs[0].ID})
		if err != nil {
			return fmt.Errorf("rolling back the repair: %w", err)
		}
		_, err = d.RunUnattended(ctx, desk.Session, plan)
		return err
	}
	r := chooseRepair(s, v, assessed)
	var plan engine.Plan
	err = poll(ctx, allowForRestarts(s), func() (err error) {
		plan, err = desk.Plan(ctx, r)
		return err
	})
	if err != nil {
		return fmt.Errorf("planning %s: %w", r.Procedure, err)
	}
	if s.LoseNothing && plan.Loss.Kind != dataloss.None {
		return fmt.Errorf("the recommended repair may lose writes: its loss is %s", plan.Loss.Kind)
	}
	_, err = d.RunUnattended(ctx, desk.Session, plan)
	return err
}

// ErrRehearsal ends a command whose unattended run has failed, or whose snapshot cannot be restored.
var ErrRehearsal = fmt.Errorf("%w: the rehearsal failed", clierr.ErrReported)

// RunUnattended runs a plan with every override, and aborts it when ctx ends. It is for data that nobody needs.
func (d Driver) RunUnattended(ctx context.Context, s *session.Session, plan engine.Plan) (*engine.Run, error) {
	approval := approveAll(plan)
	if err := d.CheckGuards(plan, approval.Overrides); err != nil {
		return nil, err
	}
	run, err := s.Begin(ctx, plan, approval, false)
	if err != nil {
		return nil, d.ExplainStartError(err)
	}
	select {
	case <-run.Done():
	case <-ctx.Done():
		run.Abort()
	}
	result := run.Wait()
	if result.Err != nil {
		d.PrintWrapped("novatui: " + d.AdvicePrinter().S(engine.Explain(result.Err)))
		return nil, fmt.Errorf("%w: %w", ErrRehearsal, result.Err)
	}
	return run, nil
}

// approveAll returns the approval that confirms a plan and overrides all that can be overridden.
func approveAll(plan engine.Plan) engine.Approval {
	approval := engine.Approval{Confirm: plan.Cluster, Overrides: map[string]string{}}
	for _, g := range plan.Guards {
		if g.Result == engine.Block && g.Override != "" {
			approval.Overrides[g.ID] = g.Override
		}
	}
	return approval
}

// beginRepair begins the repair that a scenario wants half done, and stops it after its stage.
func (d Driver) beginRepair(ctx context.Context, l *lab.Lab, s drills.Scenario) error {
	desk, err := d.openLab(l, s, nil)
	if err != nil {
		return err
	}
	defer desk.Close()
	_, v, _, err := desk.Collect(ctx)
	if err != nil {
		return err
	}
	request := backend.PlanRequest{Procedure: nodeops.Procedure(s.Begun.Procedure), Nodes: v.Recommended.Nodes}
	if request.Procedure == nodeops.ProcedureRestore {
		files, err := desk.Snapshots(ctx)
		if err != nil || len(files) == 0 {
			return errors.Join(errors.New("there is no snapshot to restore"), err)
		}
		request.SnapshotNode, request.Snapshot = files[0].Node, files[0].Path
	}
	plan, err := desk.Plan(ctx, request)
	if err != nil {
		return fmt.Errorf("planning %s: %w", s.Begun.Procedure, err)
	}
	run, err := desk.Session.Begin(ctx, plan, approveAll(plan), false)
	if err != nil {
		return err
	}
	reached := func(e engine.Event) bool { return e.Type == engine.StageDone && e.Stage == s.Begun.Until }
	for {
		changed := run.Feed().Changed()
		if events, _ := run.Feed().Since(0, 0); slices.ContainsFunc(events, reached) {
			run.Stop()
			run.Wait()
			return nil
		}
		select {
		case <-changed:
		case <-run.Done():
			return fmt.Errorf("the repair ended before step %s: %w", s.Begun.Until, run.Wait().Err)
		}
	}
}

// solve returns the cause and the procedure of a diagnosis, or an error where they are not the scenario's.
func solve(s drills.Scenario, v etcdops.Verdict) (cause, procedure string, err error) {
	cause, procedure = s.Causes[0], string(v.Recommended.Procedure)
	if len(v.Causes) > 0 {
		cause = v.Causes[0].ID
	}
	if v.Recommended.Procedure == nodeops.ProcedureFixCause && !s.IsScripted() || s.Begun.Procedure != "" { // what is left to a person
		procedure = s.Repairs[0]
	}
	if !slices.Contains(s.Causes, cause) || !slices.Contains(s.Repairs, procedure) {
		return "", "", fmt.Errorf("diagnosed %s, %s; the scenario expects %s, %s. %s %s", cause, procedure,
			strings.Join(s.Causes, " or "), strings.Join(s.Repairs, " or "), msg.New("en").S(v.Headline), msg.New("en").S(v.Recommended.Why))
	}
	if s.IsScripted() {
		cause = s.Script.Changed
	}
	return cause, procedure, nil
}

// chooseRepair returns the recommended repair, or the scenario's own where that is left to a person.
func chooseRepair(s drills.Scenario, v etcdops.Verdict, assessed []workflows.Assessed) backend.PlanRequest {
	r := backend.PlanRequest{Procedure: v.Recommended.Procedure, Nodes: v.Recommended.Nodes, Recovery: v.Recommended.Recovery}
	if r.Procedure == nodeops.ProcedureFixCause && !s.IsScripted() {
		r.Procedure = nodeops.Procedure(s.Repairs[0])
		for _, one := range assessed {
			if one.Procedure == r.Procedure {
				r.Nodes, r.Gone = one.Nodes, one.Gone
			}
		}
	}
	if r.Procedure == nodeops.ProcedureRestore || r.Procedure == nodeops.ProcedureRebuild {
		r.SnapshotNode, r.Snapshot = nodepath.Split(v.Recommended.Snapshot)
	}
	if workflows.ScopeOf(r.Procedure) == workflows.OneNode && len(r.Nodes) > 1 {
		r.Nodes = r.Nodes[:1]
	}
	return r
}
