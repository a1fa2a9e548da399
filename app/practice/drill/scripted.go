package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drills/staging"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// settleLimit bounds the wait for a control plane to start or to fail. A controller counts as down after a minute.
	settleLimit = 3 * time.Minute
	// nodeTimerDelay lets the timer on this machine go first, which also rolls the data back.
	nodeTimerDelay = 2 * time.Minute
)

// poll repeats a check until it passes, and returns its last error if it does not within a time.
func poll(ctx context.Context, limit time.Duration, check func() error) error {
	for end := time.Now().Add(limit); ; {
		err := check()
		if err == nil || time.Now().After(end) {
			return err
		}
		if err := ctxio.Sleep(ctx, time.Second); err != nil {
			return fmt.Errorf("waiting: %w", err)
		}
	}
}

// awaitRecord returns once the nodes work and have their record, as they would long before a real incident.
func awaitRecord(ctx context.Context, own *session.Session) (site staging.Site, err error) {
	err = poll(ctx, settleLimit, func() error {
		f, v, err := own.Diagnose(ctx)
		if site = staging.NewSite(own, f); err != nil {
			return err
		}
		if !own.RecordAll(ctx, f, v) {
			return errors.New("the control plane has not settled")
		}
		return site.Check(ctx, drills.Script{})
	})
	if err != nil {
		return site, fmt.Errorf("before the drill: %w", err)
	}
	return site, nil
}

// injectScript brings an incident about, and waits until kubectl and the diagnosis both show it.
func injectScript(ctx context.Context, own *session.Session, site staging.Site, s drills.Scenario) error {
	if err := site.Inject(ctx, s.Script); err != nil {
		return fmt.Errorf("injecting the fault: %w", err)
	}
	// A program that has crashed only once gets a restart, or no fix yet.
	isMeant := func(c etcdops.Cause) bool {
		return slices.Contains(s.Causes, c.ID) && (c.Renewable || c.Trial != nil || len(c.Actions) > 0 && !c.Symptom)
	}
	err := poll(ctx, settleLimit, func() error {
		_, v, err := own.Diagnose(ctx)
		switch {
		case err != nil:
			return err
		case !slices.ContainsFunc(v.Causes, isMeant):
			return fmt.Errorf("the diagnosis has %v, and none of %v with a fix", listCauses(v), s.Causes)
		case site.Check(ctx, s.Script) == nil:
			return errors.New("the cluster still works")
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("the fault did not take effect: %w", err)
	}
	return nil
}

func listCauses(v etcdops.Verdict) (ids []string) {
	for _, c := range v.Causes {
		ids = append(ids, c.ID)
	}
	return ids
}

// breakControlPlane gives a lab a real control plane, and brings an incident about in it.
func (d Driver) breakControlPlane(ctx context.Context, l *lab.Lab, s drills.Scenario) error {
	if err := l.InstallKubernetes(ctx); err != nil {
		return fmt.Errorf("starting Kubernetes in the lab: %w", err)
	}
	own, err := d.ConnectLab(l, nil)
	if err != nil {
		return err
	}
	defer own.Close()
	site, err := awaitRecord(ctx, own)
	if err != nil {
		return err
	}
	return injectScript(ctx, own, site, s)
}

// checkScript fails unless an incident with a script is over within a time.
func checkScript(ctx context.Context, own *session.Session, s drills.Scenario, limit time.Duration) error {
	if !s.IsScripted() {
		return nil
	}
	f, err := own.LastFacts(ctx)
	if err != nil {
		return err
	}
	return poll(ctx, limit, func() error { return staging.NewSite(own, f).Check(ctx, s.Script) })
}

// putFilesBack comes before the rollback of the data, which needs a kubelet and a runtime that work. If it has to ask for
// the cluster's name, that confirms the rollback too.
func (d Driver) putFilesBack(ctx context.Context, own *session.Session, prepared *Run) error {
	f, _, err := own.Diagnose(ctx)
	if err != nil {
		return err
	}
	site := staging.NewSite(own, f)
	if isOpen, err := site.HasKeptFiles(ctx, prepared.Plan.Tag); err != nil || !isOpen {
		return err
	}
	if holder, _ := own.Runs().Unfinished(ctx, f); holder != nil && !holder.Stale {
		return d.ExplainStartError(holder)
	}
	approval := engine.Approval{Confirm: prepared.Confirm}
	switch why := d.store().whyAskAgain(own, f, *prepared); {
	case approval.Confirm != "":
		err = d.CheckConfirmed(prepared.Plan, approval, false)
	case !why.Zero():
		d.PrintWrapped(d.Printer.S(why))
		printLoss(ctx, d.Console, own, f, prepared.Plan)
		d.PrintWrapped(d.T("drill.files.too", "time", msg.Stamp(prepared.Plan.CreatedAt)))
		err = d.askName(ctx, own, *prepared, prepared.Plan, &approval)
	}
	if err != nil && !own.WhyNotStaging(f).Zero() { // The nodes do not see the cluster file.
		err = errors.Join(err, site.CancelTimers(ctx, prepared.Plan.Tag))
	}
	if prepared.Confirm = approval.Confirm; err != nil {
		return err
	}
	d.PrintWrapped(d.T("drill.files.back", "time", msg.Stamp(prepared.Plan.CreatedAt)))
	isRestarted, err := site.PutFilesBack(ctx, prepared.Plan.Tag)
	if err != nil || !isRestarted {
		return err
	}
	// A plan that is made while the members start is soon out of date. If they stay down, the rollback starts them.
	_ = poll(ctx, time.Minute, func() error {
		if _, v, err := own.Diagnose(ctx); err != nil || v.State != etcdops.ClusterHealthy || v.Kubernetes.State == etcdops.KubernetesDown {
			return errors.Join(err, errors.New("it is starting"))
		}
		return nil
	})
	return nil
}

// askName has the operator type the cluster's name, or says how to give it.
func (d Driver) askName(ctx context.Context, own *session.Session, prepared Run, plan engine.Plan, approval *engine.Approval) error {
	if err := d.AskName(ctx, plan, approval); err != nil {
		flags := engine.Origin{ClusterFile: own.Inventory().Path}.Flags()
		d.Printf("%s", d.T("practice.unconfirmed", "run", prepared.ID, "flags", flags, "cluster", remote.Quote(plan.Cluster)))
		return fmt.Errorf("%w: %w", clierr.ErrReported, err)
	}
	return nil
}

// CancelTimers keeps the nodes from putting their files back by themselves.
func (d Driver) CancelTimers(ctx context.Context, own *session.Session, m Machines) error {
	f, _, err := own.Diagnose(ctx)
	if err != nil {
		return err
	}
	for _, n := range f.Nodes {
		if !n.Reachable && f.Platform().Traits().Pods {
			d.PrintWrapped(d.AdvicePrinter().T("drill.files.timer-left", "node", n.Node))
		}
	}
	return staging.NewSite(own, f).CancelTimers(ctx, m.Tag)
}
