package session

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// Ours refuses a plan or a run of another cluster than the one that the
// cluster file describes. The name alone does not decide: labs come and go under
// one name, and what a plan says of their nodes' folders is true of one only. Machines that the
// plan takes for gone may have left the file since.
func (r RunStore) Ours(plan engine.Plan) error { return checkOurs(r.cluster, plan) }

// Load reads a run of this machine.
func (r RunStore) Load(id string) (engine.Plan, engine.State, error) { return r.dirs.loadRun(id) }

// Resumable lists the runs of this cluster that are under way on this machine or can be resumed, newest first.
func (r RunStore) Resumable() []engine.RunInfo {
	return r.keepOurs(listUnfinished(r.dirs.Runs()), func(run engine.RunInfo) bool { return run.Resumable || run.Active })
}

// Unreported reports whether a run of this machine ended well and has no report:
// the program died between the last proof and the report, and nobody was told.
func (r RunStore) Unreported(id string) bool {
	_, state, err := r.dirs.loadRun(id)
	if err != nil || state.Outcome != engine.OutcomeDone || engine.CheckUndone(r.dirs.Runs(), id) != nil {
		return false
	}
	_, err = report.Stored(filepath.Join(r.dirs.Runs(), id), state.Ended)
	return errors.Is(err, fs.ErrNotExist)
}

// LastUnreported is the newest run of this cluster, when it is one that nobody was told
// the end of.
func (r RunStore) LastUnreported() []engine.RunInfo {
	all, _ := engine.Runs(r.dirs.Runs())
	runs := r.keepOurs(all, func(engine.RunInfo) bool { return true })
	if len(runs) == 0 || runs[0].Active || !r.Unreported(runs[0].ID) {
		return nil
	}
	return runs[:1]
}

func checkOurs(c inventory.Cluster, plan engine.Plan) error {
	hint := msg.M("usage.hint.other-cluster")
	foreign := func(id string, pairs ...any) error {
		return msg.WithHint(fmt.Errorf("%w: %w", engine.ErrPlanStale, msg.Error{Msg: msg.M(id, pairs...)}), hint)
	}
	if plan.Cluster != c.Name {
		return foreign("usage.other-cluster", "plan", plan.Cluster, "cluster", c.Name)
	}
	opened, err := workflows.Open(plan)
	if err != nil {
		return err //nolint:wrapcheck // it names what cannot be read
	}
	for _, n := range opened.Before.Facts.Nodes {
		at := slices.IndexFunc(c.Nodes, func(m remote.Node) bool { return m.Name == n.Node })
		switch {
		case slices.Contains(opened.Gone(), n.Node):
		case at < 0 && c.Path != "": // as after the removal of a machine that is back
			hint = msg.M("usage.hint.unlisted", "path", c.Path)
			return foreign("usage.unlisted", "node", n.Node, "path", c.Path)
		case at < 0 || c.Nodes[at].Root != n.Root:
			return foreign("usage.same-name", "cluster", c.Name, "node", n.Node)
		}
	}
	if nodes := opened.Before.Facts.Nodes; c.Environment == "lab" && isLabReplaced(nodes) {
		return foreign("usage.same-name", "cluster", c.Name, "node", nodes[0].Node)
	}
	return nil
}

// isLabReplaced reports whether another lab has been created in the directories of these nodes. Machine IDs decide,
// because a restore changes the cluster ID. A fault can reinstall a node, so one that is still the same is enough.
func isLabReplaced(nodes []nodeops.NodeFacts) (replaced bool) {
	for _, n := range nodes {
		if n.Root == "" || n.Host.MachineID == "" {
			continue
		}
		id, err := os.ReadFile(filepath.Join(n.Root, "etc", "machine-id"))
		if err != nil || strings.TrimSpace(string(id)) == n.Host.MachineID {
			return false
		}
		replaced = true
	}
	return replaced
}

func (d StateDir) loadRun(id string) (engine.Plan, engine.State, error) {
	plan, events, err := engine.LoadRun(d.Runs(), id)
	if err != nil {
		return plan, engine.State{}, fmt.Errorf("reading run %s: %w", id, err)
	}
	return plan, engine.Replay(events), nil
}

// Undoable reads a run and says, before anything is connected to, why it cannot
// be taken back.
func (d StateDir) Undoable(id string) (engine.Plan, engine.State, error) {
	stored, state, err := d.loadRun(id)
	if err != nil {
		return stored, state, err
	}
	if h, held := (engine.LocalLease{Dir: d.Runs()}).Holder(stored.Cluster); held && h.Run == id {
		return stored, state, &engine.LockedError{Holder: h}
	}
	if err := engine.CheckUndone(d.Runs(), id); err != nil {
		return stored, state, err //nolint:wrapcheck // it speaks for itself
	}
	return stored, state, engine.CanUndo(stored, state) //nolint:wrapcheck // as above
}

// listUnfinished returns at least the runs that have not ended well, newest first, with their rollbacks noted. A folder
// that cannot be read as a run is not among them; `novatui history` names it.
func listUnfinished(dir string) []engine.RunInfo {
	return engine.SelectRuns(dir, func(id string, last engine.Event) bool {
		return last.Type != engine.RunDone || isOf(id, nodeops.ProcedureRollback)
	})
}

// keepOurs returns the wanted runs that belong to this cluster.
func (r RunStore) keepOurs(runs []engine.RunInfo, wanted func(engine.RunInfo) bool) []engine.RunInfo {
	return slices.DeleteFunc(runs, func(run engine.RunInfo) bool {
		if !wanted(run) {
			return true
		}
		plan, _, err := r.dirs.loadRun(run.ID)
		return err != nil || checkOurs(r.cluster, plan) != nil
	})
}

// loadAttempts returns the wanted runs that belong to this cluster, with their plans.
func (r RunStore) loadAttempts(runs []engine.RunInfo, wanted func(engine.RunInfo) bool) (attempts []workflows.Attempt) {
	for _, run := range runs {
		if !wanted(run) {
			continue
		}
		plan, state, err := r.dirs.loadRun(run.ID)
		opened, openErr := workflows.Open(plan)
		if err == nil && openErr == nil && checkOurs(r.cluster, plan) == nil {
			attempts = append(attempts, workflows.Attempt{Plan: opened, State: state})
		}
	}
	return attempts
}

// listRecentAttempts returns the runs that have ended since a time, newest first. If all of them ended well, there is
// no failure to learn from, and it returns none.
func (r RunStore) listRecentAttempts(since time.Time) []workflows.Attempt {
	isRecent := func(_ string, last engine.Event) bool { return !last.Time.Before(since) }
	hasFailed := func(id string, last engine.Event) bool { return isRecent(id, last) && last.Type != engine.RunDone }
	if len(engine.SelectRuns(r.dirs.Runs(), hasFailed)) == 0 {
		return nil
	}
	return r.loadAttempts(engine.SelectRuns(r.dirs.Runs(), isRecent), func(run engine.RunInfo) bool { return !run.Active && !run.Ended.Before(since) })
}

// listFailedSources returns the sources that etcd found corrupt in the runs.
func (r RunStore) listFailedSources() (failed []etcdops.FailedSource) {
	hasFailed := func(run engine.RunInfo) bool { return run.Outcome != engine.OutcomeDone && !run.Active }
	for _, a := range r.loadAttempts(listUnfinished(r.dirs.Runs()), hasFailed) {
		failed = append(failed, a.Plan.FailedSources(a.State)...)
	}
	return failed
}

// Advise is workflows.Advise with this machine's recent runs on the cluster. It adds the potential loss, and the
// warnings of scheduled backups.
func (s *Session) Advise(f etcdops.Facts, v etcdops.Verdict) (etcdops.Verdict, []workflows.Assessed) {
	return s.readLocal(f, v).Advise(f, v)
}
