package drill

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drills/staging"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// DefaultLimit is after how long a drill on machines is taken back by itself.
const DefaultLimit = 2 * time.Hour

const (
	// grace is how long after its limit a drill is still rolled back without a question. The timer may have
	// waited for a repair, but one that wakes up days later would discard days of work.
	grace = time.Hour
	// maxLossShown is how many objects of each kind of change are listed.
	maxLossShown = 10
)

// RollbackTerms are what the caller knows about the rollback of a drill.
type RollbackTerms struct {
	Confirm string    // the cluster's name, if it was given for this rollback
	Until   time.Time // the drill's limit; zero if it is unknown on this computer
}

// Run is the run that prepared a drill.
type Run struct {
	RollbackTerms
	ID   string
	Plan engine.Plan
}

// overdue reports whether the drill should have ended long ago. A shorter limit than the default does not count, so
// that computers that do not know the limit give the same answer.
func (d Run) overdue(now time.Time) bool {
	return now.After(d.Until.Add(grace)) && now.After(d.Plan.CreatedAt.Add(DefaultLimit+grace))
}

// whyAskAgain says why the confirmation of a drill's start does not cover its rollback. It is zero where it does.
func (s Store) whyAskAgain(own *session.Session, f etcdops.Facts, prepared Run) msg.Msg {
	cluster := prepared.Plan.Cluster
	if why := own.WhyNotStaging(f); !why.Zero() {
		return msg.M("practice.ask.revoked", "cluster", cluster, "why", why)
	}
	var unreachable []string
	for _, n := range f.Nodes {
		if !n.Reachable {
			unreachable = append(unreachable, n.Node)
		}
	}
	switch {
	case len(unreachable) > 0:
		return msg.M("practice.ask.unreachable", "cluster", cluster, "nodes", unreachable)
	case s.isDataKept(prepared.ID):
		return msg.M("practice.ask.kept", "cluster", cluster)
	case prepared.overdue(time.Now()):
		return msg.M("practice.ask.overdue", "cluster", cluster)
	}
	return msg.Msg{}
}

// printLoss lists the objects that differ from the snapshot taken before the drill.
func printLoss(ctx context.Context, c output.Console, own *session.Session, f etcdops.Facts, prepared engine.Plan) {
	since := msg.Stamp(prepared.CreatedAt)
	_, d, err := own.DiffSince(ctx, f, prepared.Tag)
	if err != nil {
		c.PrintWrapped(c.T("practice.loss.unknown", "time", since, "why", engine.Explain(err)))
		return
	}
	c.PrintWrapped(c.T("practice.loss", "time", since, "added", len(d.Added), "changed", len(d.Changed), "removed", len(d.Removed)))
	printSomeObjects(c, "-", d.Added)
	printSomeObjects(c, "~", d.Changed)
	printSomeObjects(c, "+", d.Removed)
}

func printSomeObjects(c output.Console, sign string, all []kubeobject.Object) {
	for _, o := range all[:min(len(all), maxLossShown)] {
		c.Printf("  %s %s", sign, remote.OneLine(o.String()))
	}
	if len(all) > maxLossShown {
		c.Printf("  %s %s", sign, c.T("practice.loss.more", "n", len(all)-maxLossShown))
	}
}

// requireStaging refuses to continue a drill on a cluster that is not marked as staging.
func requireStaging(s *session.Session, f etcdops.Facts) error {
	if why := s.WhyNotStaging(f); !why.Zero() {
		return refuse("practice.revoked", "why", why)
	}
	return nil
}

// refuse returns an error that says why a drill is not begun or continued. Nothing was changed.
func refuse(id string, pairs ...any) error {
	return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M(id, pairs...)})
}

// findDefaultNodes returns the nodes that a fault of a lab hits when none is named.
func findDefaultNodes(fault string) []string {
	for _, f := range lab.Faults() {
		if f.Name == fault {
			return f.Nodes
		}
	}
	return nil
}

// requireInspection fails where novatui's binary cannot run on a node: it injects the faults, and verifies the rollback.
func requireInspection(ctx context.Context, own *session.Session, facts etcdops.Facts, v etcdops.Verdict) error {
	if err := own.CheckProgramRuns(ctx, facts); err != nil {
		return err
	}
	if v.Uninspected.Question != "" {
		return msg.Error{Msg: v.Uninspected.Note}
	}
	return nil
}

// checkFaults refuses a scenario whose faults do not fit a cluster.
func checkFaults(ctx context.Context, own *session.Session, s drills.Scenario, facts etcdops.Facts) error {
	_, err := staging.Aim(s, facts, findDefaultNodes)
	if err == nil && s.IsScripted() && own.WhyNotStaging(facts).Zero() { // Elsewhere no script runs, and the plan refuses.
		err = staging.NewSite(own, facts).CheckFit(ctx, s.Script)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	return nil
}

// injectFaults breaks a prepared cluster, and waits until the fault shows.
func injectFaults(ctx context.Context, own *session.Session, s drills.Scenario, m Machines) error {
	facts, _, err := own.Diagnose(ctx)
	if err != nil {
		return err //nolint:wrapcheck // it speaks for itself
	}
	if err := requireStaging(own, facts); err != nil {
		return err
	}
	site := staging.NewSite(own, facts)
	if s.IsScripted() {
		site, err = awaitRecord(ctx, own)
	}
	if err == nil && (s.IsScripted() || staging.HasOwnControlPlane(facts)) {
		err = site.KeepFiles(ctx, m.Tag, max(0, time.Until(m.Until))+nodeTimerDelay, s.Script)
	}
	if err != nil {
		return err
	}
	if s.IsScripted() {
		return injectScript(ctx, own, site, s)
	}
	hits, err := staging.Aim(s, facts, findDefaultNodes)
	if err == nil {
		err = staging.Strike(ctx, own, hits, m.Tag)
	}
	if err != nil {
		return fmt.Errorf("injecting the fault: %w", err)
	}
	const patience = 2 * time.Minute
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		_, v, err := own.Diagnose(ctx)
		if err != nil {
			return fmt.Errorf("waiting for the fault to take effect: %w", err)
		}
		if v.State != etcdops.ClusterHealthy || v.Quorum.Healthy < v.Quorum.Voters {
			return nil
		}
		if err := ctxio.Sleep(ctx, time.Second); err != nil {
			return fmt.Errorf("the fault did not take effect: %w", err)
		}
	}
}

// verifyRollback compares the cluster with what it was before a drill, and prints the result and what is left on the nodes.
func (s Store) verifyRollback(ctx context.Context, c output.Console, own *session.Session, prepared Run, rollback engine.Plan) error {
	n, d, err := own.SinceBefore(ctx, prepared.Plan.Tag)
	if err != nil {
		return fmt.Errorf("comparing the cluster with its state before the drill: %w", err)
	}
	if len(d.Removed) > 0 {
		c.PrintWrapped(c.T("practice.undone.lacks", "what", d.Count().Message(false)))
		return clierr.ErrReported
	}
	c.PrintWrapped(c.T("practice.undone", "n", n, "added", len(d.Added), "changed", len(d.Changed)))
	if facts, err := own.LastFacts(ctx); err != nil || !s.whyAskAgain(own, facts, prepared).Zero() {
		// The renamed directories may hold the only copy of real writes, so nothing suggests deleting them.
		c.PrintWrapped(c.T("practice.discarded-kept", "tag", rollback.Tag))
		return err
	}
	for node, left := range own.LeftSince(prepared.Plan.Tag) {
		c.Printf("%s\n  rm -rf -- %s", c.T("practice.left", "node", node), strings.Join(left, " "))
	}
	return nil
}

// scheduleRollback has a process of its own take a drill back at its end: whoever plays it may be gone by then.
func (s Store) scheduleRollback(m Machines, env []string) error {
	exe, err := os.Executable()
	if err != nil {
		return fmt.Errorf("scheduling the drill's rollback: %w", err)
	}
	log, err := os.OpenFile(filepath.Join(string(s.Dir), "drill-undo.log"), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("scheduling the drill's rollback: %w", err)
	}
	defer func() { _ = log.Close() }()
	cmd := exec.Command(exe, "drill", "undo", m.Run, "--at="+m.Until.Format(time.RFC3339), "--cluster="+m.Cluster, "--batch")
	cmd.Env, cmd.Stdout, cmd.Stderr = env, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("scheduling the drill's rollback: %w", err)
	}
	return cmd.Process.Release() //nolint:wrapcheck // it cannot fail here
}
