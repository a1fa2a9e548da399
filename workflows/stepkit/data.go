package stepkit

import (
	"context"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// Data builds the steps that move and make data directories.
type Data struct{ *Builder }

// MoveAside renames the data directory (and a separate WAL directory). It is
// of effect Destroy although nothing is deleted: from here on the member
// cannot go on where it was.
func (sb Data) MoveAside(node string) engine.Step {
	h := sb.Host(node)
	var paths []string
	s := engine.Step{
		ID: planning.StepID(planning.StepAside, node), Node: node, Effect: remote.Destroy,
		Title: msg.M("step.aside.title", "node", node), Why: msg.M("step.aside.why"), IfItFails: msg.M("step.aside.fail"),
		Guards: sb.Guards(
			guard.RequireStopped(node),
			guard.RequireSaneDataDir([]string{node}),
			sb.In.RequireIdentity([]string{node}),
		),
	}
	for _, d := range h.StateDirs() {
		paths = append(paths, d.Actual(), nodeops.AsidePath(d, sb.In.Request.Tag))
		move, err := h.MoveAside(d, sb.In.Request.Tag)
		s.Commands = append(s.Commands, sb.On(node, move, err))
	}
	return sb.DoneWhen(s, paths, func(found PathStats) (bool, error) {
		for i := 0; i < len(paths); i += 2 {
			// An aside of this plan's tag can only be ours: what lies in the
			// old place beside it was put there later.
			source, aside := found[paths[i]], found[paths[i+1]]
			if source.Exists() && !source.Empty && !aside.Exists() {
				return false, nil
			}
		}
		return true, nil
	})
}

// MakeDir makes the data directory again, empty, with the owner, mode and
// label of the old one. A mount point is there already.
func (sb Data) MakeDir(node string) engine.Step {
	h := sb.Host(node)
	s := engine.Step{
		ID: planning.StepID("dir", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.dir.title", "node", node), Why: msg.M("step.dir.why"), IfItFails: msg.M("step.dir.fail"),
	}
	var paths []string
	for _, d := range h.StateDirs() {
		paths = append(paths, d.Actual())
		if d.MountPoint {
			continue
		}
		mk, err := h.MakeDir(d.Actual(), h.DataOwner())
		s.Commands = append(s.Commands, sb.On(node, mk, err))
	}
	if len(s.Commands) == 0 { // all that is left of the step is its probe
		s.Do = func(context.Context, *engine.Exec) error { return nil }
	}
	return sb.DoneWhen(s, paths, func(found PathStats) (bool, error) {
		for _, p := range paths {
			d := found[p]
			// A member/ inside means that etcd came up in it already.
			if !d.HasMember && (!d.Exists() || !sameOwner(d, h.DataOwner())) {
				return false, nil
			}
		}
		return true, nil
	})
}

func sameOwner(d nodeops.PathStat, o nodeops.Owner) bool {
	return d.Owner == o.User && d.Group == o.Group && strings.TrimLeft(d.Mode, "0") == strings.TrimLeft(o.Mode, "0")
}

// PathStats has what is at each of the paths that a node was asked about.
type PathStats = map[string]nodeops.PathStat

// Stat returns the command that reports what is at some paths of a node, without their file system.
func (sb *Builder) Stat(node string, paths ...string) engine.NodeCommand {
	stat, err := nodeops.StatBriefly(paths...)
	return sb.On(node, Quiet(stat), err)
}

// RunStat runs a command of Stat and parses its output.
func RunStat(ctx context.Context, x *engine.Exec, stat engine.NodeCommand) (PathStats, error) {
	return RunAndParse(ctx, x, stat.Node, stat.Command, nodeops.ParseStat, "inspecting the directories on")
}

// DoneWhen lets a step count as done by what lies at some paths of its node.
func (sb *Builder) DoneWhen(s engine.Step, paths []string, done func(PathStats) (bool, error)) engine.Step {
	stat := sb.Stat(s.Node, paths...)
	s.Checks = []engine.NodeCommand{stat}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		found, err := RunStat(ctx, x, stat)
		if err != nil {
			return engine.Unknown, err
		}
		if ok, err := done(found); !ok || err != nil {
			return engine.NotDone, err // with an error the engine takes it as unknown
		}
		return engine.Done, nil
	}
	return s
}

// DoneWhenExists makes a step of a command that is done when a path is there.
func (sb *Builder) DoneWhenExists(s engine.Step, path string, c engine.NodeCommand) engine.Step {
	s.Commands = []engine.NodeCommand{c}
	return sb.DoneWhen(s, []string{path}, func(found PathStats) (bool, error) { return found[path].Exists(), nil })
}
