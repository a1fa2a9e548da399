package member

import (
	"context"
	"fmt"
	"path"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/install"
	"github.com/novatui/novatui/workflows/kubejoin"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

const (
	StepJoinFiles planning.StepKind = "join-files"
	// podStartLimit leaves time for the pull of images that could not be copied.
	podStartLimit = 4 * time.Minute
)

// kubeadmJoinSteps builds the steps on a node that joins. Its files are installed and taken back as those of a rebuild are.
type kubeadmJoinSteps struct {
	install.Steps
	source kubejoin.Source
}

func NewKubeadmJoinSteps(sb *stepkit.Builder, node string, source kubejoin.Source) kubeadmJoinSteps {
	target := fullbackup.Target{Node: node, From: fullbackup.Node{Runtime: source.FindRuntime()}}
	return kubeadmJoinSteps{install.Steps{Builder: sb, Target: target}, source}
}

func (sb kubeadmJoinSteps) checkPrograms() engine.Step {
	s := stepkit.New("join-check", sb.Node, remote.Read, "version", sb.source.FindVersion())
	s.Commands = []engine.NodeCommand{sb.On(sb.Node, script.Command("join-check.sh", remote.Read, install.FilesTimeout, msg.M("command.join-check"),
		sb.Root(), sb.From.Runtime, sb.In.Node(sb.Node).Host.Kubeadm, sb.source.FindVersion()), nil)}
	return s
}

// installFiles leaves the node with a running kubelet, and no manifest in its directory that it did not have before.
func (sb kubeadmJoinSteps) installFiles() []engine.Step {
	change := sb.ChangeFiles("install", install.ConfigFiles, msg.M("command.join-install"))
	return []engine.Step{
		sb.prepareFiles(), sb.SetUnit(install.StepKubeletOff, "kubelet", false, install.UnitStopped),
		sb.NewStep(StepJoinFiles, change, "check"), sb.SetUnit("join-kubelet", "kubelet", true, install.UnitStarted), sb.awaitKubelet(),
	}
}

// awaitKubelet keeps the run from changing the cluster for a node that could not start its member.
func (sb kubeadmJoinSteps) awaitKubelet() engine.Step {
	s := stepkit.New("join-kubelet-up", sb.Node, remote.Read)
	s.Commands = []engine.NodeCommand{sb.On(sb.Node, script.Command("join-kubelet.sh", remote.Read, podStartLimit, msg.M("command.join-kubelet")), nil)}
	return s
}

// prepareFiles passes the peer's files to the node, which adapts them and issues its own in the run's directory.
func (sb kubeadmJoinSteps) prepareFiles() engine.Step {
	source, h := sb.source, sb.Host(sb.Node)
	api, _ := source.Plane.Manifest(controlplane.APIServer)
	own, data := source.Translation.To, ""
	if source.KeepsMember() {
		data = source.Joined.Data.Path
	}
	mkdir, err := h.MakeRunDir(sb.Tag())
	send := script.Command("join-send.sh", remote.Read, install.FilesTimeout, msg.M("command.join-send"),
		append([]string{source.Peer.Root, source.Plane.IssuingConfig}, source.ListFiles()...)...)
	receive := script.Command("join-files.sh", remote.Change, install.FilesTimeout, msg.M("command.join-files", "name", own.Name, "address", own.Address),
		sb.Root(), h.RunDir(sb.Tag()), sb.In.Node(sb.Node).Host.Kubeadm, sb.From.Runtime, own.Name, own.Address, api.Value("secure-port"),
		source.Translation.FormatScript(), action.FormatJoinScript(own.Name, source.FormatInitialCluster(sb.In.Facts.Members)), data, source.Owner)
	s := stepkit.New(install.StepJoinPrepare, sb.Node, remote.Change, "peer", source.Peer.Node)
	s.Commands = []engine.NodeCommand{sb.On(sb.Node, mkdir, err), sb.On(source.Peer.Node, send, nil), sb.On(sb.Node, receive, nil)}
	s.Guards = sb.GuardIdentity(sb.Node) // It gets the cluster's private keys.
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := x.Run(ctx, sb.Node, mkdir); err != nil {
			return err
		}
		return x.Copy(ctx, source.Peer.Node, send, sb.Node, receive, 0)
	}
	bundle := path.Join(h.RunDir(sb.Tag()), "files.tar")
	return sb.DoneWhen(s, []string{bundle}, func(found stepkit.PathStats) (bool, error) { return found[bundle].Exists(), nil })
}

func (sb kubeadmJoinSteps) startPods() engine.Step {
	return sb.NewStep("join-pods", sb.ChangeFiles("install", install.PodFiles, msg.M("command.join-pods")), "check")
}

// markNode waits until the kubelet reports, and gives a new Node its role.
func (sb kubeadmJoinSteps) markNode() engine.Step {
	peer, names := sb.source.Peer, sb.source.Translation
	s := stepkit.New("join-mark", sb.Node, remote.Change, "name", names.To.Name)
	s.Node = peer.Node
	build := func(what string, effect remote.Effect) remote.Command {
		return script.Command("join-mark.sh", effect, install.FilesTimeout, msg.M("command.join-mark"), what, peer.Root, names.To.Name, names.From.Name)
	}
	mark, check := build("mark", remote.Change), stepkit.Quiet(build("check", remote.Read))
	s.Commands, s.Checks = []engine.NodeCommand{sb.On(peer.Node, mark, nil)}, []engine.NodeCommand{sb.On(peer.Node, check, nil)}
	s.Probe = stepkit.ProbeSettings(peer.Node, check)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, podStartLimit, 2*time.Second, msg.M("wait.kubelet", "node", sb.Node), func(ctx context.Context) (bool, error) {
			found, err := stepkit.ProbeSettings(peer.Node, mark)(ctx, x)
			return found == engine.Done, err
		})
	}
	return s
}

func (sb kubeadmJoinSteps) awaitAPIServer() engine.Step {
	s := stepkit.New("join-ready", sb.Node, remote.Read)
	s.Recheck = verify.Repeat
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, podStartLimit, time.Second, msg.M("kubejoin.wait.api", "node", sb.Node), func(ctx context.Context) (bool, error) {
			if err := x.Refresh(ctx); err != nil {
				return false, fmt.Errorf("probing %s: %w", sb.Node, err)
			}
			f, _ := sb.Live.Latest()
			n, _ := f.NodeByName(sb.Node)
			return n.Readyz.OK, nil
		})
	}
	return s
}

// RemoveFiles takes back installFiles.
func (sb kubeadmJoinSteps) RemoveFiles() (steps []engine.Step) {
	if sb.HasBegun(StepJoinFiles) {
		remove := sb.ChangeFiles("remove", install.ConfigFiles, sb.describeRemoval())
		steps = append(steps, sb.SetUnit(install.StepKubeletOff, "kubelet", false, install.UnitStopped), sb.NewStep("join-files-back", remove, "check-removed"))
	}
	if sb.HasBegun(install.StepJoinPrepare) {
		steps = append(steps, sb.DeleteCopies())
	}
	if sb.HasBegun(install.StepKubeletOff) {
		plane, _ := sb.In.Facts.ControlPlane.Node(sb.Node)
		state := install.UnitRetrying
		if plane.Kubelet.Stopped() {
			state = install.UnitStopped
		}
		steps = append(steps, sb.SetUnit("kubelet-back", "kubelet", plane.Kubelet.File == "enabled", state))
	}
	return steps
}

func (sb kubeadmJoinSteps) describeRemoval() msg.Msg {
	return msg.M("command.rebuild-remove", "path", sb.Host(sb.Node).RunDir(sb.Tag())+"/removed")
}

func (sb kubeadmJoinSteps) VerifyRemoved() engine.Step {
	checks := sb.NewStep("join-files-back", sb.ChangeFiles("remove", install.ConfigFiles, sb.describeRemoval()), "check-removed").Checks
	return engine.Step{
		ID: verify.StepID, Node: sb.Node, Effect: remote.Read, Recheck: verify.Repeat, Checks: checks,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.join-files-back.why"), IfItFails: msg.M("step.prove-before.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.RunAll(ctx, checks); err != nil {
				return fmt.Errorf("checking the files of %s: %w", sb.Node, err)
			}
			return verify.Record(x, []verify.Proof{{Title: msg.M("kubejoin.proof.back", "node", sb.Node), Result: verify.Proved}})
		},
	}
}
