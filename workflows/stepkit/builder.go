// Package stepkit builds the steps that procedures share. Each subject has a type that embeds only the Builder, so a
// step knows neither the draft of the plan nor the steps of another subject, unless it converts to that type by name.
package stepkit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
)

// Builder is what every step is built with. It places commands on nodes and binds rules to the newest facts.
type Builder struct {
	In   *planning.Input
	Live *live.View
	err  error
}

// Err returns the first error of building a command, or nil.
func (sb *Builder) Err() error { return sb.err }

// Host returns the command builders for a node, on planning-time facts.
func (sb *Builder) Host(node string) nodeops.Host {
	h, err := sb.In.Facts.Host(node)
	sb.Fail(err)
	return h
}

// On places a command on a node. An error from building it fails the plan, unless a guard blocks with a better
// explanation.
func (sb *Builder) On(node string, c remote.Command, err error) engine.NodeCommand {
	if said, ok := errors.AsType[msg.Error](err); ok && errors.Is(err, nodeops.ErrToolMissing) {
		err = fmt.Errorf("%w: %w", nodeops.ErrToolMissing, msg.Error{Msg: msg.M("guard.tools.block", "node", node, "why", said.Msg)})
	}
	sb.Fail(err)
	return engine.NodeCommand{Node: node, Command: c}
}

// OnAll places several commands on a node.
func (sb *Builder) OnAll(node string, commands []remote.Command) []engine.NodeCommand {
	placed := make([]engine.NodeCommand, len(commands))
	for i, c := range commands {
		placed[i] = sb.On(node, c, nil)
	}
	return placed
}

// Fail records the first error of planning. Running steps call it through Host too, concurrently: their node was known
// when the plan was made, so nothing is written then.
func (sb *Builder) Fail(err error) {
	if err != nil && sb.err == nil {
		sb.err = err
	}
}

// Guards makes rules into guards of a plan.
func (sb *Builder) Guards(rules ...guard.Rule) []engine.Guard {
	guards := make([]engine.Guard, len(rules))
	for i, r := range rules {
		guards[i] = sb.Guard(r)
	}
	return guards
}

// Guard makes a rule into a guard of a plan. The phrase
// that overrides a typed block is the rule's id and the cluster's name, so that
// it cannot be typed by habit.
func (sb *Builder) Guard(r guard.Rule) engine.Guard {
	title := GuardTitle(r.ID)
	return engine.Guard{ID: r.ID, Title: title, Check: func() engine.Finding {
		f, v := sb.Live.Latest()
		said := addUninspected(sb.In, r.ID, r.Evaluate(f, v))
		finding := engine.Finding{ID: r.ID, Title: title, Result: said.Status, Reason: said.Reason, Fact: said.Fact}
		if said.Overridable {
			finding.Override = cmp.Or(said.Phrase, OverridePhrase(r.ID, f.Config.Cluster))
		}
		return finding
	}}
}

// GuardIdentity returns the guards of a step that only has to be sure that a node is still the planned machine.
func (sb *Builder) GuardIdentity(node string) []engine.Guard {
	return sb.Guards(sb.In.RequireIdentity([]string{node}))
}

// OverridePhrase returns what must be typed to go on against a guard.
func OverridePhrase(id, cluster string) string { return id + " " + cluster }

// addUninspected amends the results on which data is worth keeping with what the diagnosis could not inspect. The
// plan's own verdict decides, because the run changes what the members show.
func addUninspected(in *planning.Input, id string, said guard.Result) guard.Result {
	const newer = "newer-data-exists"
	u := in.Verdict.Uninspected
	disputed := in.Request.Procedure == nodeops.ProcedureRejoin &&
		slices.ContainsFunc(in.Request.Nodes, func(node string) bool { return slices.Contains(u.Disputed, node) })
	switch {
	case u.Question == "", id != newer && id != "restore-while-quorum":
	case said.Status == engine.Block:
		said.Reason = msg.M("guard.uninspected.block", "reason", said.Reason, "note", u.Note)
	case id != newer:
	case disputed:
		return guard.BlockOverridable(msg.M("guard.uninspected.disputed", "note", u.Note))
	case said.Status == engine.Pass && u.Question != etcdops.QuestionNewerMember, said.Reason.ID == "guard."+newer+".unread":
		return guard.Warn(u.Note)
	}
	return said
}

// GuardTitle returns the title of a guard. Those that are asked about one machine each share theirs.
func GuardTitle(id string) msg.Msg {
	kind, _, _ := strings.Cut(id, ":")
	return msg.M("guard." + kind + ".title")
}

// New returns a step with the ID and the texts of its kind.
func New(kind planning.StepKind, node string, effect remote.Effect, args ...any) engine.Step {
	return engine.Step{
		ID: planning.StepID(kind, node), Node: node, Effect: effect,
		Title: msg.M("step."+string(kind)+".title", append(args, "node", node)...),
		Why:   msg.M("step." + string(kind) + ".why"), IfItFails: msg.M("step." + string(kind) + ".fail"),
	}
}

// DoneIf returns the result of a probe that asks a yes-or-no question.
func DoneIf(done bool, err error) (engine.Probed, error) {
	switch {
	case err != nil:
		return engine.Unknown, err
	case done:
		return engine.Done, nil
	}
	return engine.NotDone, nil
}

// Quiet keeps a command that is asked again and again out of the panes.
func Quiet(c remote.Command) remote.Command {
	c.Quiet = true
	return c
}

// ProbeSettings returns a probe that is done when check, a command like that of Settings.Check, finds the settings
// made.
func ProbeSettings(node string, check remote.Command) func(context.Context, *engine.Exec) (engine.Probed, error) {
	return func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		r, err := x.Try(ctx, node, check)
		switch {
		case err != nil:
			return engine.Unknown, err
		case r.Exit == 0:
			return engine.Done, nil
		case r.Exit == script.Differs:
			return engine.NotDone, nil
		}
		return engine.Unknown, r.Check(node, check)
	}
}

// SetAll keeps several values for the steps that follow.
func SetAll(x *engine.Exec, values map[string]string) error {
	for name, value := range values {
		if err := x.Set(name, value); err != nil {
			return err
		}
	}
	return nil
}

// ReadInt returns the value of a slot, 0 where it has none.
func ReadInt(x *engine.Exec, slot string) int64 {
	value, _ := x.Value(slot)
	n, _ := strconv.ParseInt(value, 10, 64)
	return n
}

// Each returns one step for each item.
func Each[T any](items []T, step func(T) engine.Step) []engine.Step {
	steps := make([]engine.Step, len(items))
	for i, item := range items {
		steps[i] = step(item)
	}
	return steps
}

// RunAndParse runs a command and returns its parsed output. An error of parse is wrapped with doing and the node.
func RunAndParse[T any](ctx context.Context, x *engine.Exec, node string, c remote.Command, parse func([]byte) (T, error), doing string) (parsed T, err error) {
	r, err := x.Run(ctx, node, c)
	if err != nil {
		return parsed, err
	}
	if parsed, err = parse(r.Stdout); err != nil {
		err = fmt.Errorf("%s %s: %w", doing, node, err)
	}
	return parsed, err
}
