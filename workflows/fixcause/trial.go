package fixcause

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/workflows/engine"
)

// fix is what a run does about one cause: the changes of each of its trials. The first trial has steps of its own. The
// step that checks it undoes it if it has not helped, and tries the next.
type fix struct {
	cause  etcdops.Cause
	node   string
	slot   string
	trials [][]change
}

// listFixes returns the fixes on a node. The changes of later trials are numbered on from the first ones.
func listFixes(v etcdops.Verdict, node string) []fix {
	first := listChanges(v, node)
	number := len(first)
	var fixes []fix
	for i, c := range ListCauses(v, node) {
		own := slices.DeleteFunc(slices.Clone(first), func(ch change) bool { return !slices.ContainsFunc(c.Actions, ch.IsSame) })
		nodeIndex := slices.IndexFunc(v.Kubernetes.Nodes, func(n etcdops.KubernetesNode) bool { return n.Node == node })
		f := fix{cause: c, node: node, slot: fmt.Sprintf("trial-%d-%d", nodeIndex+1, i), trials: [][]change{own}}
		for _, actions := range c.ListTrials()[1:] {
			var changes []change
			for _, a := range actions {
				number++
				changes = append(changes, change{Action: a, node: node, number: number})
			}
			f.trials = append(f.trials, changes)
		}
		fixes = append(fixes, f)
	}
	return fixes
}

func listAllFixes(v etcdops.Verdict, nodes []string) []fix {
	var fixes []fix
	for _, node := range nodes {
		fixes = append(fixes, listFixes(v, node)...)
	}
	return fixes
}

// listAllChanges returns the changes of all trials on a node, in their order.
func listAllChanges(v etcdops.Verdict, node string) []change {
	changes := listChanges(v, node)
	for _, f := range listFixes(v, node) {
		changes = slices.Concat(changes, slices.Concat(f.trials[1:]...))
	}
	return changes
}

// canFail reports whether there is anything to do about a fix that has not helped.
func (f fix) canFail() bool {
	return len(f.trials) > 1 || slices.ContainsFunc(f.trials[0], func(c change) bool { return c.ChangesFile() && !c.keepsEtcdDown() })
}

// progress is where a fix stands. The journal has it as "try-N" or "undo-N" before that begins, as "made-N" after a
// trial's last restart, and as undone at the end. So a resumed run finishes what was begun, and restarts nothing that works.
type progress struct {
	trial             int
	isUndoing, isMade bool
}

func (f fix) readProgress(x *engine.Exec) progress {
	value, _ := x.Value(f.slot)
	return f.parseProgress(value)
}

func (f fix) parseProgress(value string) progress {
	if value == undone {
		return progress{trial: len(f.trials)}
	}
	what, number, _ := strings.Cut(value, "-")
	trial, _ := strconv.Atoi(number)
	return progress{trial: min(max(trial, 0), len(f.trials)-1), isUndoing: what == "undo", isMade: what == "made"}
}

func (f fix) hasFailed(x *engine.Exec) bool { return f.readProgress(x).trial == len(f.trials) }

// listTrialCommands returns all that the check of a fix may run.
func (sb Steps) listTrialCommands(f fix) []engine.NodeCommand {
	var commands []engine.NodeCommand
	for i, changes := range f.trials {
		if i > 0 {
			commands = append(commands, sb.listDoCommands(changes)...)
		}
		commands = append(commands, sb.listUndoCommands(changes)...)
	}
	return commands
}

func (sb Steps) listDoCommands(changes []change) []engine.NodeCommand {
	var commands []engine.NodeCommand
	for _, c := range changes {
		commands = append(commands, sb.perform(c).Commands...)
	}
	return commands
}

func (sb Steps) listUndoCommands(changes []change) []engine.NodeCommand {
	var commands []engine.NodeCommand
	for _, back := range sb.undo(changes, sb.In.Request.Tag) {
		commands = append(commands, back.Commands...)
	}
	return commands
}

// reject notes that the current trial of a fix has not helped.
func (f fix) reject(x *engine.Exec) error {
	trial := f.readProgress(x).trial
	x.Warn(msg.M("fix.trial.useless", "node", f.node, "actions", describeTrial(f.trials[trial])))
	return x.Set(f.slot, "undo-"+strconv.Itoa(trial))
}

// advance undoes the trial of a fix if that was rejected, and makes the changes of the next.
func (sb Steps) advance(ctx context.Context, x *engine.Exec, f fix) error {
	p := f.readProgress(x)
	if p.isUndoing {
		if err := x.RunAll(ctx, sb.listUndoCommands(f.trials[p.trial])); err != nil {
			return fmt.Errorf("putting the earlier files back: %w", err)
		}
		if p.trial++; p.trial == len(f.trials) {
			return x.Set(f.slot, undone)
		}
		if err := x.Set(f.slot, "try-"+strconv.Itoa(p.trial)); err != nil {
			return err
		}
	}
	if p.trial == 0 || p.trial == len(f.trials) || p.isMade {
		return nil
	}
	if err := sb.checkGuards(ctx, x, f.node); err != nil {
		return err
	}
	x.Note(msg.M("fix.trial.next", "node", f.node, "actions", describeTrial(f.trials[p.trial])))
	if err := x.RunAll(ctx, sb.listDoCommands(f.trials[p.trial])); err != nil {
		return fmt.Errorf("making the next trial: %w", err)
	}
	return x.Set(f.slot, "made-"+strconv.Itoa(p.trial))
}

// checkGuards evaluates the guards of a node's first trial again. On the step itself they would block the undoing too.
func (sb Steps) checkGuards(ctx context.Context, x *engine.Exec, node string) error {
	if err := x.Refresh(ctx); err != nil {
		return fmt.Errorf("probing before the next trial: %w", err)
	}
	for _, g := range sb.Guards(ListGuards(sb.In, []string{node})...) {
		if found := g.Check(); found.Stops() {
			return msg.Error{Msg: found.Reason}
		}
	}
	return nil
}

// runTrials waits for the effect of some fixes. It goes on to the next trial of each that has not helped, until all have
// or none is left, and returns the last outcome.
func (sb Steps) runTrials(ctx context.Context, x *engine.Exec, nodes []string, fixes []fix) (outcome, error) {
	for due := fixes; ; {
		for _, f := range due {
			if err := sb.advance(ctx, x, f); err != nil {
				return outcome{}, err
			}
		}
		open := slices.DeleteFunc(slices.Clone(fixes), func(f fix) bool { return f.hasFailed(x) })
		if len(open) == 0 {
			return outcome{}, nil
		}
		o, err := sb.awaitOutcome(ctx, x, nodes, open, true)
		due = slices.DeleteFunc(slices.Clone(o.useless), func(f fix) bool { return !f.canFail() })
		if err != nil || o.isUrgent || o.unseen != "" || len(due) == 0 {
			return o, err
		}
		for _, f := range due {
			if err := f.reject(x); err != nil {
				return o, err
			}
		}
	}
}

// describeTrial returns the changes of files in a trial, or its restarts if it has none.
func describeTrial(changes []change) []msg.Msg {
	var texts []msg.Msg
	for _, c := range changes {
		if c.ChangesFile() || !slices.ContainsFunc(changes, change.ChangesFile) {
			texts = append(texts, c.describe())
		}
	}
	return texts
}

// ListDiffs returns the trials of a plan with their lines, for the operator to review.
func ListDiffs(v etcdops.Verdict, nodes []string) []engine.Diff {
	var diffs []engine.Diff
	for _, f := range listAllFixes(v, nodes) {
		diffs = f.appendDiffs(diffs)
	}
	return diffs
}

func (f fix) appendDiffs(diffs []engine.Diff) []engine.Diff {
	for i, changes := range f.trials {
		for _, c := range changes {
			if c.Kind != action.Patch && c.Kind != action.DeleteLogs && (len(f.trials) == 1 || !c.ChangesFile()) {
				continue
			}
			d := engine.Diff{Title: msg.M("fix.trial.diff", "node", c.node, "number", i+1, "of", len(f.trials), "several", len(f.trials) > 1, "action", c.describe())}
			for _, e := range c.ListEdits() {
				d.Lines = append(d.Lines, e.FormatUndo()...)
			}
			if d.IsFinal = c.Kind == action.DeleteLogs; d.IsFinal {
				for _, file := range c.Args {
					d.Lines = append(d.Lines, "-"+file)
				}
			}
			diffs = append(diffs, d)
		}
	}
	return diffs
}
