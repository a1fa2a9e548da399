package fixcause

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

const (
	commandTimeout = 2 * time.Minute
	imageTimeout   = 15 * time.Minute
)

// Steps builds the steps of a fix, and those that take it back.
type Steps struct{ *stepkit.Builder }

// change is an action of a plan. Its number on its node is part of its step's ID, and names the directory with its old file.
type change struct {
	action.Action
	node   string
	number int
}

func (c change) kind() planning.StepKind { return planning.StepKind("fix-" + strconv.Itoa(c.number)) }

// keepsEtcdDown reports whether the change takes away the manifest of an etcd that must not start. That is never undone:
// the kubelet runs by then, and would start it.
func (c change) keepsEtcdDown() bool {
	return c.Kind == action.Move && c.ChangesManifest(controlplane.Etcd)
}

// describe returns what the change does, without its node.
func (c change) describe() msg.Msg {
	if u := c.Undoing; u != nil {
		return msg.M("fix.action.patch", "path", c.Path, "source", u.DescribeSource(), "kind", string(u.Source), "removes", u.Removes, "flags", c.Old)
	}
	return msg.M("fix.action."+string(c.Kind), "path", c.Path, "target", c.Target, "name", c.Name, "peer", c.Peer,
		"old", c.Old, "new", c.New, "adapted", c.Script != "", "enables", c.UnitFile == "disabled" || c.Unmasks(), "unmasks", c.Unmasks())
}

// fileChange is one call of fix-file.sh, or of a script that takes the same first arguments.
type fileChange struct {
	keep, path, what string
	args             []string
}

// chooseScript returns the script that makes the change, checks it and undoes it.
func (f fileChange) chooseScript() string {
	switch f.what {
	case "own", "own-tree":
		return "fix-access.sh"
	case "unregister":
		return "fix-webhook.sh"
	}
	return "fix-file.sh"
}

// KeepDir returns the directory in which a run keeps the files that it has replaced on a node.
func KeepDir(in *planning.Input, node, tag string) string {
	return path.Join(in.Host(node).RunDir(tag), "files")
}

// locateKept returns the directory in which the run with the tag keeps the file that the change has replaced.
func (c change) locateKept(in *planning.Input, tag string) string {
	return path.Join(KeepDir(in, c.node, tag), strconv.Itoa(c.number)+"-"+path.Base(c.Path))
}

// listFileChanges returns what a change of the run with the tag does to files, in its order.
func (sb Steps) listFileChanges(c change, tag string) []fileChange {
	keep := c.locateKept(sb.In, tag)
	switch c.Kind {
	case action.Patch:
		u := cmp.Or(c.Undoing, &action.Undoing{})
		if u.Removes {
			return []fileChange{{keep, c.Path, "remove", []string{u.Basis.Sum}}}
		}
		args := []string{u.Basis.Sum, u.Basis.Reference, u.Basis.ReferenceSum, c.Access.Owner, c.Access.Mode}
		return []fileChange{{keep, c.Path, "patch", append(args, u.FormatPieces()...)}}
	case action.SetAccess:
		return []fileChange{{keep, c.Path, "own", []string{c.Access.Owner, c.Access.Mode}}}
	case action.OwnTree:
		return []fileChange{{keep, c.Path, "own-tree", []string{c.New}}}
	case action.Unregister:
		return []fileChange{{keep, c.Path, "unregister", nil}}
	case action.MoveAside:
		return []fileChange{{keep, c.Path, "remove", nil}}
	case action.Move:
		return []fileChange{{keep + "-target", c.Target, "take", []string{c.Path, c.Version}}, {keep, c.Path, "remove", nil}}
	case action.Edit:
		return []fileChange{{keep, c.Path, "edit", []string{c.Script}}}
	case action.Copy:
		return []fileChange{{keep, c.Path, "receive", []string{c.Script, c.DataDir, c.Owner}}}
	case action.Issue:
		kubeadm := append([]string{sb.In.Node(c.node).Host.Kubeadm}, c.Args...)
		if c.Target != "" {
			return []fileChange{{keep + "-target", c.Target, "issue", kubeadm}, {keep, c.Path, "link", []string{c.Target}}}
		}
		return []fileChange{{keep, c.Path, "issue", kubeadm}}
	default:
		return nil
	}
}

func (sb Steps) buildFileCommand(node string, f fileChange, what string, effect remote.Effect, args ...string) engine.NodeCommand {
	brief := msg.M("command.fix-file."+what, "path", f.path)
	c := script.Command(f.chooseScript(), effect, commandTimeout, brief, slices.Concat([]string{what, f.keep, f.path}, args)...)
	c.Quiet = strings.HasPrefix(what, "check")
	return sb.On(node, c, script.CheckTag(sb.In.Request.Tag))
}

func (sb Steps) newStep(c change) engine.Step {
	s := stepkit.New("fix", c.node, remote.Change, "action", c.describe())
	s.ID = planning.StepID(c.kind(), c.node)
	return s
}

// perform returns the step of a change.
func (sb Steps) perform(c change) engine.Step {
	switch {
	case c.Kind == action.CopyImage:
		return sb.copyImages(sb.newStep(c), c.Peer, c.Name)
	case c.Kind == action.MoveState:
		return sb.moveState(c)
	case c.Kind == action.RestartPod && c.Name == controlplane.Etcd:
		return sb.stopOldEtcd(c)
	case !c.ChangesFile():
		return sb.runLines(sb.newStep(c), c)
	}
	s := sb.newStep(c)
	for _, f := range sb.listFileChanges(c, sb.In.Request.Tag) {
		s.Commands = append(s.Commands, sb.buildFileCommand(c.node, f, f.what, remote.Change, f.args...))
		s.Checks = append(s.Checks, sb.buildFileCommand(c.node, f, "check", remote.Read))
	}
	s.Probe = probeAll(s.Checks)
	if c.Kind == action.Copy {
		send, receive := sb.buildFileCommand(c.Peer, fileChange{keep: "-", path: c.Source}, "send", remote.Read), s.Commands[0]
		s.Commands = []engine.NodeCommand{send, receive}
		s.Do = func(ctx context.Context, x *engine.Exec) error {
			return x.Copy(ctx, send.Node, send.Command, receive.Node, receive.Command, 0)
		}
	}
	if c.Script != "" && path.Base(path.Dir(c.Path)) == "manifests" {
		return sb.parseFirst(s, c)
	}
	return s
}

// parseFirst makes a step fail before it changes anything if its script would leave a manifest that the kubelet rejects.
func (sb Steps) parseFirst(s engine.Step, c change) engine.Step {
	preview := sb.buildFileCommand(cmp.Or(c.Peer, c.node), fileChange{keep: "-", path: cmp.Or(c.Source, c.Path)}, "preview", remote.Read, c.Script)
	preview.Command.Quiet = true // A flag may have a secret.
	commands, install := s.Commands, s.Do
	s.Commands = append([]engine.NodeCommand{preview}, commands...)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		edited, err := x.Run(ctx, preview.Node, preview.Command)
		if err != nil {
			return fmt.Errorf("trying the edit of %s: %w", c.Path, err)
		}
		if m := controlplane.ParseManifest(c.Path, edited.Stdout); m.Error != "" {
			return msg.Error{Msg: msg.M("fix.edit-invalid", "path", c.Path, "error", m.Error)}
		}
		if install != nil {
			return install(ctx, x)
		}
		return x.RunAll(ctx, commands)
	}
	return s
}

// probeAll returns a probe that is done when no check answers no.
func probeAll(checks []engine.NodeCommand) func(context.Context, *engine.Exec) (engine.Probed, error) {
	return func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		for _, c := range checks {
			if found, err := stepkit.ProbeSettings(c.Node, c.Command)(ctx, x); found != engine.Done {
				return found, err
			}
		}
		return engine.Done, nil
	}
}

// buildLines returns the very lines that the diagnosis prints for a change without a file. Only crictl needs a script,
// because it may be outside sudo's PATH, and must be told the kubelet's runtime.
func (sb Steps) buildLines(c change) []engine.NodeCommand {
	if c.Kind == action.DeleteLogs {
		args := append([]string{sb.In.Node(c.node).Root, c.Old}, c.Args...)
		return []engine.NodeCommand{sb.On(c.node, script.Command("fix-logs.sh", remote.Change, commandTimeout, c.describe(), args...), nil)}
	}
	if c.Kind == action.RestartPod {
		args := append([]string{sb.In.Node(c.node).Root}, strings.Split(c.Name, "|")...)
		return []engine.NodeCommand{sb.On(c.node, script.Command("fix-pod.sh", remote.Change, commandTimeout, msg.M("command.fix-pod", "name", c.Name), args...), nil)}
	}
	var commands []engine.NodeCommand
	for _, line := range c.FormatLines("") {
		commands = append(commands, sb.On(c.node, remote.Command{
			Argv: []string{"/bin/sh", "-c", line}, Summary: line, Effect: remote.Change, Timeout: commandTimeout,
		}, nil))
	}
	return commands
}

// runLines makes a step run a change without a file. A restart leaves nothing on the node to probe, and does no harm
// when it is repeated, so only the journal says that it is done. The verification observes its effect.
func (sb Steps) runLines(s engine.Step, c change) engine.Step {
	slot := fmt.Sprintf("ran-%d-%d", sb.findIndex(c.node), c.number)
	s.Commands = sb.buildLines(c)
	s.Probe = func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
		_, ran := x.Value(slot)
		return stepkit.DoneIf(ran, nil)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if err := x.RunAll(ctx, s.Commands); err != nil {
			return err
		}
		return x.Set(slot, "yes")
	}
	return s
}

// stopOldEtcd is done once the processes that the plan has seen are gone. By the time of a resume the cluster may need
// the new one for its quorum.
func (sb Steps) stopOldEtcd(c change) engine.Step {
	s := sb.runLines(sb.newStep(c), c)
	for _, p := range sb.In.Node(c.node).Running {
		line := fmt.Sprintf("[ ! -d /proc/%d ] || exit 4", p.PID)
		s.Checks = append(s.Checks, sb.On(c.node, stepkit.Quiet(remote.Command{
			Argv: []string{"/bin/sh", "-c", line}, Summary: line, Effect: remote.Read, Timeout: commandTimeout,
		}), nil))
	}
	hasRun, areGone := s.Probe, probeAll(s.Checks)
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		if found, err := hasRun(ctx, x); found == engine.Done {
			return found, err
		}
		return areGone(ctx, x)
	}
	return s
}

func (sb Steps) moveState(c change) engine.Step {
	build := func(what string, effect remote.Effect) remote.Command {
		return script.Command("fix-runtime.sh", effect, commandTimeout, msg.M("command.fix-runtime."+what), what, sb.In.Request.Tag)
	}
	s := sb.newStep(c)
	s.Commands = []engine.NodeCommand{sb.On(c.node, build("move", remote.Change), script.CheckTag(sb.In.Request.Tag))}
	s.Checks = []engine.NodeCommand{sb.On(c.node, stepkit.Quiet(build("check", remote.Read)), nil)}
	s.Probe = probeAll(s.Checks)
	return s
}

// CopyImages returns the step that copies from a peer those of the images that a node lacks; none without images.
func (sb Steps) CopyImages(node, peer string, images []string) []engine.Step {
	if len(images) == 0 {
		return nil
	}
	return []engine.Step{sb.copyImages(stepkit.New("copy-images", node, remote.Change, "peer", peer), peer, images...)}
}

// copyImages makes a step copy images, and before them the sandbox image, without which no pod starts.
func (sb Steps) copyImages(s engine.Step, peer string, images ...string) engine.Step {
	build := func(node, what, image string, effect remote.Effect) engine.NodeCommand {
		brief := msg.M("command.fix-image."+what, "name", image)
		command := script.Command("fix-image.sh", effect, imageTimeout, brief, what, sb.In.Node(node).Root, image)
		command.Quiet = what == "check"
		return sb.On(node, command, nil)
	}
	for _, image := range append([]string{"sandbox"}, images...) {
		s.Commands = append(s.Commands, build(peer, "send", image, remote.Read), build(s.Node, "receive", image, remote.Change), build(s.Node, "pull", image, remote.Change))
		s.Checks = append(s.Checks, build(s.Node, "check", image, remote.Read))
	}
	s.Probe = probeAll(s.Checks)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		for i := range s.Checks {
			found, err := probeAll(s.Checks[i:i+1])(ctx, x)
			if found == engine.NotDone {
				err = fetchImage(ctx, x, s.Commands[3*i], s.Commands[3*i+1], s.Commands[3*i+2])
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	return s
}

// fetchImage pulls an image that cannot be copied. With discard_unpacked_layers, containerd cannot export any.
func fetchImage(ctx context.Context, x *engine.Exec, send, receive, pull engine.NodeCommand) error {
	copyErr := x.Copy(ctx, send.Node, send.Command, receive.Node, receive.Command, 0)
	if copyErr == nil {
		return nil
	}
	if _, err := x.Run(ctx, pull.Node, pull.Command); err != nil {
		return errors.Join(copyErr, err)
	}
	return nil
}

// putBack returns the step that takes back what a change of the run with the tag has done to files.
func (sb Steps) putBack(c change, tag string) engine.Step {
	s := stepkit.New("fix-back", c.node, remote.Change, "path", c.Path)
	s.ID = planning.StepID(c.kind()+"-back", c.node)
	for _, f := range slices.Backward(sb.listFileChanges(c, tag)) {
		s.Commands = append(s.Commands, sb.buildFileCommand(c.node, f, "back", remote.Change))
		s.Checks = append(s.Checks, sb.buildFileCommand(c.node, f, "check-back", remote.Read))
	}
	s.Probe = probeAll(s.Checks)
	return s
}

// maskAgain returns the step that takes an unmasking back.
func (sb Steps) maskAgain(c change) engine.Step {
	build := func(line string, effect remote.Effect) remote.Command {
		return remote.Command{Argv: []string{"/bin/sh", "-c", line}, Summary: line, Effect: effect, Timeout: commandTimeout}
	}
	s := stepkit.New("fix-mask", c.node, remote.Change, "unit", c.Name)
	s.ID = planning.StepID(c.kind()+"-back", c.node)
	s.Commands = []engine.NodeCommand{sb.On(c.node, build(c.FormatMaskLine(), remote.Change), nil)}
	isMasked := "systemctl is-enabled " + remote.Quote(c.Name) + " | grep -q ^masked || exit " + strconv.Itoa(script.Differs)
	s.Checks = []engine.NodeCommand{sb.On(c.node, stepkit.Quiet(build(isMasked, remote.Read)), nil)}
	s.Probe = probeAll(s.Checks)
	return s
}

// undo returns the steps that take changes of one node back: its files in reverse order, the restarts that make their
// readers see them, and the masks. Other units that were started stay up, and images stay.
func (sb Steps) undo(changes []change, tag string) []engine.Step {
	var files, restarts, masks []engine.Step
	var restarted []action.Action
	for _, c := range changes {
		switch {
		case c.keepsEtcdDown():
		case c.Unmasks():
			masks = slices.Insert(masks, 0, sb.maskAgain(c))
		case c.ChangesFile():
			files = slices.Insert(files, 0, sb.putBack(c, tag))
		case c.IsRestart() && !slices.ContainsFunc(restarted, c.IsSame):
			restarts, restarted = append(restarts, sb.runLines(sb.newStep(c), c)), append(restarted, c.Action)
		}
	}
	if len(files) == 0 {
		return masks
	}
	return slices.Concat(files, restarts, masks)
}
