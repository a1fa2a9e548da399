package install

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// The kinds of steps that a rollback asks for.
const (
	StepKubeletOff planning.StepKind = "kubelet-off"
	stepFiles      planning.StepKind = "files"
	stepEnable     planning.StepKind = "etcd-enable"
	stepPods       planning.StepKind = "static-pods"
)

const (
	FilesTimeout = 2 * time.Minute
	pullTimeout  = 30 * time.Minute
)

// Steps builds the steps for one node. Each method returns none where the node needs none.
type Steps struct {
	*stepkit.Builder
	fullbackup.Target
}

// BuildPerBlankNode returns the steps of all targets.
func BuildPerBlankNode(sb *stepkit.Builder, build func(Steps) []engine.Step) (steps []engine.Step) {
	for _, t := range sb.In.Rebuild.Targets {
		steps = append(steps, build(Steps{sb, t})...)
	}
	return steps
}

// NewStep returns a step that runs a script, and is done when that script succeeds with check as its first argument.
func (sb Steps) NewStep(kind planning.StepKind, change remote.Command, check string) engine.Step {
	s := stepkit.New(kind, sb.Node, remote.Change)
	name, args, _ := script.Of(change)
	ask := stepkit.Quiet(script.Command(name, remote.Read, FilesTimeout, msg.M("command.rebuild-check", "step", s.Title), append([]string{check}, args[1:]...)...))
	s.Commands, s.Checks = []engine.NodeCommand{sb.On(sb.Node, change, nil)}, []engine.NodeCommand{sb.On(sb.Node, ask, nil)}
	s.Guards, s.Probe = sb.GuardIdentity(sb.Node), stepkit.ProbeSettings(sb.Node, ask)
	return s
}

func (sb Steps) Root() string { return sb.In.Node(sb.Node).Root }

// Tag returns that of the run that writes the files, also in its rollback.
func (sb Steps) Tag() string {
	if u := sb.In.Undone; u != nil {
		return u.Request.Tag
	}
	return sb.In.Request.Tag
}

// PullImages pulls the images that the node lacked.
func (sb Steps) PullImages() []engine.Step {
	if len(sb.Survey.MissingImages) == 0 {
		return nil
	}
	pull := script.Command("rebuild-images.sh", remote.Change, pullTimeout, msg.M("command.rebuild-pull", "images", sb.Survey.MissingImages),
		append([]string{"pull", sb.Root(), sb.From.Runtime}, sb.Survey.MissingImages...)...)
	pull.Detach = true
	return []engine.Step{sb.NewStep("images", pull, "check")}
}

// UploadFiles sends the files of the node's archive to its run directory.
func (sb Steps) UploadFiles() []engine.Step {
	h := sb.Host(sb.Node)
	dest := path.Join(h.RunDir(sb.Tag()), "files.tar")
	mkdir, mkErr := h.MakeRunDir(sb.Tag())
	put, putErr := h.PutFile(dest, strconv.FormatInt(sb.From.BundleBytes, 10), sb.From.BundleSHA256)
	s := stepkit.New(stepUploadFiles, sb.Node, remote.Change, "path", sb.From.Archive)
	s.Commands = []engine.NodeCommand{sb.On(sb.Node, mkdir, mkErr), sb.On(sb.Node, put, putErr)}
	s.Guards = sb.GuardIdentity(sb.Node) // They have the cluster's private keys.
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		bundle, err := sb.From.ReadBundle()
		if err != nil {
			return err
		}
		if _, err := x.Run(ctx, sb.Node, mkdir); err != nil {
			return err
		}
		result, err := x.Send(ctx, sb.Node, put, bundle)
		if err != nil {
			return err
		}
		return result.Check(sb.Node, put)
	}
	// The file gets its name only with the right checksum.
	return []engine.Step{sb.DoneWhen(s, []string{dest}, func(found stepkit.PathStats) (bool, error) { return found[dest].Exists(), nil })}
}

// unitState is how rebuild-unit.sh leaves a unit.
type unitState string

const (
	UnitStarted  unitState = "started"
	UnitRetrying unitState = "retrying"
	UnitStopped  unitState = "stopped"
	// unitWithoutPods is stopped, with every pod of the container runtime removed.
	unitWithoutPods unitState = "empty"
)

func (sb Steps) SetUnit(kind planning.StepKind, unit string, enabled bool, state unitState) engine.Step {
	enable := "no"
	if enabled {
		enable = "yes"
	}
	brief := msg.M("command.rebuild-unit", "unit", unit, "enable", enabled, "start", state == UnitStarted || state == UnitRetrying, "pods", state == unitWithoutPods)
	return sb.NewStep(kind, script.Command("rebuild-unit.sh", remote.Change, stepkit.UnitLimit, brief,
		"set", sb.Root(), sb.From.Runtime, unit, enable, string(state)), "check")
}

// fileGroup is a part of a bundle that is written as a whole.
type fileGroup string

const (
	ConfigFiles fileGroup = "files"
	PodFiles    fileGroup = "pods"
)

// ChangeFiles returns a command of rebuild-files.sh. It is detached, so that a resume never runs it beside itself.
func (sb Steps) ChangeFiles(mode string, group fileGroup, brief msg.Msg) remote.Command {
	c := script.Command("rebuild-files.sh", remote.Change, FilesTimeout, brief, mode, string(group), sb.Root(), sb.Host(sb.Node).RunDir(sb.Tag()), sb.Tag())
	c.Detach = true
	return c
}

func (sb Steps) installGroup(kind planning.StepKind, group fileGroup, files []string) engine.Step {
	dirs := make([]string, len(files))
	for i, file := range files {
		dirs[i] = path.Dir(file)
	}
	brief := msg.M("command.rebuild-install", "n", len(files), "dirs", slices.Compact(slices.Sorted(slices.Values(dirs))))
	return sb.NewStep(kind, sb.ChangeFiles("install", group, brief), "check")
}

// InstallFiles writes the PKI and the config, and leaves etcd masked. A packaged kubelet restarts every ten seconds
// until it has a config, so it is stopped while that is incomplete.
func (sb Steps) InstallFiles() (steps []engine.Step) {
	noEtcd := sb.Guard(RequireBlank([]string{sb.Node}))
	if sb.From.HasPods() {
		off := sb.SetUnit(StepKubeletOff, "kubelet", false, UnitStopped)
		off.Guards = append(off.Guards, noEtcd)
		steps = append(steps, off)
	}
	install := sb.installGroup(stepFiles, ConfigFiles, sb.From.Files)
	install.Guards = append(install.Guards, noEtcd)
	switch mask := (stepkit.Service{Builder: sb.Builder}).MaskAndStop; {
	case sb.From.Unit.Name == "":
		steps = append(steps, install)
	case sb.In.Node(sb.Node).Service.Installed(): // A reboot may start the package's unit.
		steps = append(steps, mask(sb.Node), install)
	default:
		steps = append(steps, install, mask(sb.Node))
	}
	if sb.From.HasPods() {
		steps = append(steps, sb.SetUnit("kubelet-on", "kubelet", true, UnitStarted))
	}
	return steps
}

// EnableEtcd has systemd start etcd at boot, once it is unmasked.
func (sb Steps) EnableEtcd() []engine.Step {
	if sb.From.Unit.Name == "" {
		return nil
	}
	return []engine.Step{sb.SetUnit(stepEnable, sb.From.Unit.Name, true, UnitStopped)}
}

// InstallPods writes the manifests of the node's other static pods, such as a load balancer's. They are the last files, so
// the bundle with its private keys is deleted then.
func (sb Steps) InstallPods() []engine.Step {
	if len(sb.From.Manifests) == 0 {
		brief := msg.M("command.delete-copies", "path", sb.Host(sb.Node).RunDir(sb.Tag()))
		return []engine.Step{sb.NewStep("delete-copies", sb.ChangeFiles("delete-bundle", ConfigFiles, brief), "check-deleted")}
	}
	return []engine.Step{sb.installGroup(stepPods, PodFiles, sb.From.Manifests)}
}

// VerifyOldClusterGone repeats the search for a server of the old cluster: one may have been switched on since the plan.
func VerifyOldClusterGone(sb *stepkit.Builder) engine.Step {
	s := stepkit.New("old-gone", sb.In.Rebuild.Targets[0].Node, remote.Read)
	s.Do = func(ctx context.Context, _ *engine.Exec) error {
		conns, can := sb.Live.Source.(collect.Conns)
		if !can {
			return fmt.Errorf("connecting through the nodes: %w", errors.ErrUnsupported)
		}
		alive, err := sb.In.Rebuild.FindAlive(ctx, conns)
		if err == nil && len(alive) > 0 {
			return msg.Error{Msg: msg.M("guard.old-members-gone.alive", "addresses", alive)}
		}
		return err
	}
	s.Recheck = verify.Repeat
	return s
}
