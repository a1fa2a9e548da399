package install

import (
	"context"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

func (sb Steps) HasBegun(kind planning.StepKind) bool {
	return sb.In.Undone.HasBegun(kind, sb.Node)
}

// StopAll stops what the run has started, so that it stays stopped after a reboot.
func (sb Steps) StopAll(rules ...guard.Rule) (steps []engine.Step) {
	if sb.From.HasPods() && sb.HasBegun(stepFiles) {
		s := sb.SetUnit("pods-off", "kubelet", false, unitWithoutPods)
		s.Guards = append(s.Guards, sb.Guards(rules...)...)
		steps = append(steps, s)
	}
	if sb.From.Unit.Name != "" && sb.HasBegun(planning.StepStart) {
		steps = append(steps, stepkit.Service{Builder: sb.Builder}.MaskAndStop(sb.Node, rules...))
	}
	if sb.HasBegun(stepEnable) {
		steps = append(steps, sb.SetUnit("etcd-disable", sb.From.Unit.Name, false, UnitStopped))
	}
	return steps
}

// RemoveFiles takes away what the run has written, and brings back what that had replaced.
func (sb Steps) RemoveFiles() (steps []engine.Step) {
	if sb.HasBegun(stepPods) {
		steps = append(steps, sb.removeGroup("static-pods-back", PodFiles))
	}
	if sb.HasBegun(stepFiles) {
		steps = append(steps, sb.removeGroup("files-back", ConfigFiles))
	}
	return steps
}

func (sb Steps) removeGroup(kind planning.StepKind, group fileGroup) engine.Step {
	brief := msg.M("command.rebuild-remove", "path", sb.Host(sb.Node).RunDir(sb.Tag())+"/removed")
	return sb.NewStep(kind, sb.ChangeFiles("remove", group, brief), "check-removed")
}

// RevertUnits leaves the kubelet as the run found it, and etcd unmasked.
func (sb Steps) RevertUnits() (steps []engine.Step) {
	if sb.HasBegun(StepKubeletOff) || sb.From.HasPods() && sb.HasBegun(stepFiles) {
		state := UnitStopped
		if sb.Survey.KubeletActive {
			state = UnitRetrying
		}
		steps = append(steps, sb.SetUnit("kubelet-back", "kubelet", sb.Survey.KubeletEnabled, state))
	}
	if was := sb.In.Node(sb.Node).Service; sb.From.Unit.Name != "" && sb.HasBegun(planning.StepStop) && !was.Held {
		service := sb.Host(sb.Node).Service()
		show := stepkit.Quiet(service.Show())
		s := stepkit.New("etcd-unmask", sb.Node, remote.Change)
		s.Commands, s.Checks = sb.OnAll(sb.Node, service.Back(was, true, false)), []engine.NodeCommand{sb.On(sb.Node, show, nil)}
		s.Guards = sb.GuardIdentity(sb.Node)
		s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			now, err := stepkit.Service{Builder: sb.Builder}.ReadState(ctx, x, sb.Node, show)
			return stepkit.DoneIf(!now.Held, err)
		}
		steps = append(steps, s)
	}
	return steps
}

// VerifyBlank ends a rollback: no node that was rebuilt runs etcd or has its data in place.
func VerifyBlank(sb *stepkit.Builder) engine.Step {
	nodes := sb.In.Rebuild.Nodes()
	return engine.Step{
		ID: verify.StepID, Node: nodes[0], Effect: remote.Read,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.prove-before.why"), IfItFails: msg.M("step.prove-before.fail"),
		Recheck: verify.Repeat,
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.Refresh(ctx); err != nil {
				return err
			}
			for _, rule := range []guard.Rule{guard.RequireReachable(nodes), RequireBlank(nodes)} {
				if got := rule.Evaluate(sb.Live.Latest()); got.Status == engine.Block {
					return msg.Error{Msg: got.Reason}
				}
			}
			return verify.Record(x, []verify.Proof{{Title: msg.M("proof.rollback.blank", "nodes", nodes), Result: verify.Proved}})
		},
	}
}

// A node whose run was rolled back is not part of the cluster, so it must not keep keys that the cluster trusts. They
// are not data: each is a copy, or was generated for that run.

const (
	stepUploadFiles planning.StepKind = "upload-files"
	StepJoinPrepare planning.StepKind = "join-prepare"
)

// DeleteCopies deletes the bundle in the run's directory, and the unchanged files that were taken back there.
func (sb Steps) DeleteCopies() engine.Step {
	brief := msg.M("command.delete-copies", "path", sb.Host(sb.Node).RunDir(sb.Tag()))
	return sb.NewStep("delete-copies", sb.ChangeFiles("delete", ConfigFiles, brief), "check-deleted")
}

// DeleteBackupCopies is deleteCopies, unless the node's copies have become the only ones.
func (sb Steps) DeleteBackupCopies() []engine.Step {
	if !sb.HasBegun(stepUploadFiles) {
		return nil
	}
	s := sb.DeleteCopies()
	if sb.In.Undone.Request.IsRecovered() { // The run has read copies of the archives, which went with its snapshot.
		return []engine.Step{s}
	}
	commands := s.Commands
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := sb.From.ReadBundle(); err != nil {
			return err
		}
		return x.RunAll(ctx, commands)
	}
	return []engine.Step{s}
}
