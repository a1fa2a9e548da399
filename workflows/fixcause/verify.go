package fixcause

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// diagnoser is a site that probes the control plane too, which the facts of a run otherwise leave out.
type diagnoser interface {
	Diagnose(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error)
}

const (
	// startLimit is how long a node may take to start what the fix has repaired or restarted.
	startLimit = 2 * time.Minute
	// podEndTime is how long a restarted kubelet may take to end a pod whose manifest is gone.
	podEndTime = 20 * time.Second
	// pollInterval is long because each diagnosis takes processor time from the components that are starting.
	pollInterval = 2 * time.Second
)

// awaitOutcome diagnoses until the fix on the nodes has taken effect, or the limit has passed. A trial ends
// sooner if its program fails twice: the first may be a start from before the change.
func (sb Steps) awaitOutcome(ctx context.Context, x *engine.Exec, nodes []string, fixes []fix, awaitsStart bool) (outcome, error) {
	site, ok := sb.Live.Source.(diagnoser)
	if !ok {
		return outcome{}, errors.New("the control plane cannot be probed here")
	}
	last, deadline, earliest := outcome{}, time.Now().Add(startLimit), time.Now()
	if awaitsStart && sb.removesManifest(nodes) {
		earliest = earliest.Add(podEndTime)
	}
	crashes := map[string][]string{}
	err := live.Poll(ctx, x, 3*startLimit, pollInterval, msg.M("fix.wait", "nodes", nodes), func(ctx context.Context) (bool, error) {
		f, now, err := site.Diagnose(ctx)
		if err != nil {
			return false, fmt.Errorf("diagnosing after the fix: %w", err)
		}
		last = compareStates(sb.In, f, now, nodes, fixes)
		last.isStarting = last.isStarting || time.Now().Before(earliest)
		for _, one := range last.useless {
			crashes[one.slot] = lists.AppendNew(crashes[one.slot], lists.Without([]string{one.identifyCrash(f, now)}, []string{""})...)
		}
		haveFailed := len(last.useless) > 0 && lists.All(last.useless, func(one fix) bool { return len(crashes[one.slot]) > 1 })
		isLate := time.Now().After(deadline)
		if slices.ContainsFunc(last.useless, func(one fix) bool { return one.awaitsContainer(f) }) {
			isLate = time.Now().After(deadline.Add(startLimit))
		}
		return last.isUrgent || haveFailed || last.isFixed() && !(awaitsStart && last.isStarting) || isLate, nil
	})
	return last, err
}

// removesManifest reports whether the fix takes away a second manifest. No fact says which of the two a pod runs from, so
// there is no restart to wait for.
func (sb Steps) removesManifest(nodes []string) bool {
	return slices.ContainsFunc(nodes, func(node string) bool {
		return slices.ContainsFunc(listChanges(sb.In.Verdict, node), func(c change) bool { return c.Kind == action.MoveAside && path.Base(path.Dir(c.Path)) == "manifests" })
	})
}

// explain returns why a fix is not verified; nil if it is.
func (o outcome) explain() error {
	switch {
	case o.unseen != "":
		return msg.Error{Msg: msg.M("fix.unseen", "node", o.unseen)}
	case !o.worse.Zero():
		return msg.Error{Msg: o.worse}
	case !o.left.Zero():
		return msg.Error{Msg: o.left}
	}
	return nil
}

// The decisions of keepOrUndo, as the journal has them.
const kept, undone = "kept", "fix-undone"

// WasUndone reports whether a run has taken its own fix back.
func WasUndone(s engine.State) bool {
	return slices.Contains(slices.Collect(maps.Values(s.Values)), undone)
}

// keepOrUndo returns the step that waits for the effect of the fixes on some nodes. It undoes one that has not helped, and all
// if something that worked before fails now. Each decision is journalled first, so a resumed run finishes the undoing.
func (sb Steps) keepOrUndo(nodes []string) engine.Step {
	s := stepkit.New("fix-check", nodes[0], remote.Change, "nodes", nodes)
	fixes := listAllFixes(sb.In.Verdict, nodes)
	var undoAll []engine.NodeCommand
	for _, node := range nodes {
		undoAll = append(undoAll, sb.listUndoCommands(listAllChanges(sb.In.Verdict, node))...)
	}
	s.Commands = slices.Clone(undoAll)
	for _, f := range fixes {
		s.Commands = appendUndeclared(s.Commands, sb.listTrialCommands(f))
	}
	slot := fmt.Sprint("fix-", sb.findIndex(nodes[0]))
	s.Probe = func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
		decision, _ := x.Value(slot)
		return stepkit.DoneIf(decision == kept, nil)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if decision, _ := x.Value(slot); decision != undone {
			o, err := sb.runTrials(ctx, x, nodes, fixes)
			failed, hasFailed := lists.Find(fixes, func(f fix) bool { return f.hasFailed(x) })
			switch {
			case err != nil:
				return err
			case o.worse.Zero() && hasFailed:
				return msg.Error{Msg: msg.M("fix.useless", "node", failed.node, "cause", failed.cause.Title)}
			case o.isFixed():
				return x.Set(slot, kept)
			case o.worse.Zero() || o.unseen != "" || len(undoAll) == 0:
				return o.explain()
			}
			x.Warn(o.worse)
			if err := x.Set(slot, undone); err != nil {
				return err
			}
		}
		if err := x.RunAll(ctx, undoAll); err != nil {
			return fmt.Errorf("putting the earlier files back: %w", err)
		}
		return msg.Error{Msg: msg.M("fix.undone", "nodes", nodes)}
	}
	return s
}

func appendUndeclared(declared, commands []engine.NodeCommand) []engine.NodeCommand {
	for _, c := range commands {
		if !slices.ContainsFunc(declared, func(d engine.NodeCommand) bool {
			return d.Node == c.Node && slices.Equal(d.Command.Argv, c.Command.Argv)
		}) {
			declared = append(declared, c)
		}
	}
	return declared
}

// prove returns the last step. It records that the causes are gone, which does not say that the cluster is healthy.
func (sb Steps) prove() engine.Step {
	nodes := sb.In.Request.Nodes
	return engine.Step{
		ID: verify.StepID, Node: nodes[0], Effect: remote.Read, Recheck: verify.Repeat,
		Title: msg.M("fix.stage.prove"), Why: msg.M("fix.prove.why"), IfItFails: msg.M("step.fix-check.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			fixes := listAllFixes(sb.In.Verdict, nodes)
			o, err := sb.awaitOutcome(ctx, x, nodes, fixes, false)
			if err = errors.Join(err, o.explain()); err != nil {
				return err
			}
			var proofs []verify.Proof
			for _, f := range fixes {
				proofs = append(proofs, verify.Proof{Title: msg.M("fix.proof.gone", "node", f.node, "cause", f.cause.Title), Result: verify.Proved})
			}
			return verify.Record(x, proofs)
		},
	}
}

// proveBack returns the last step of a rollback, which compares each file with its checksum from before the run.
func (sb Steps) proveBack(checks []engine.NodeCommand) engine.Step {
	return engine.Step{
		ID: verify.StepID, Node: sb.In.Undone.Request.Nodes[0], Effect: remote.Read, Recheck: verify.Repeat, Checks: checks,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.fix-back.why"), IfItFails: msg.M("step.fix-back.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.RunAll(ctx, checks); err != nil {
				return fmt.Errorf("comparing the files with the earlier ones: %w", err)
			}
			return verify.Record(x, []verify.Proof{{Title: msg.M("fix.proof.back"), Result: verify.Proved}})
		},
	}
}
