package workflows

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

func (sb rebuildSteps) hasBegun(kind planning.StepKind) bool {
	return sb.In.Undone.HasBegun(kind, sb.Node)
}

// StopAll stops what the run has started, so that it stays stopped after a reboot.
func (sb rebuildSteps) StopAll(rules ...guard.Rule) (steps []engine.Step) {
	if sb.From.HasPods() && sb.hasBegun(stepFiles) {
		s := sb.setUnit("pods-off", "kubelet", false, unitWithoutPods)
		s.Guards = append(s.Guards, sb.Guards(rules...)...)
		steps = append(steps, s)
	}
	if sb.From.Unit.Name != "" && sb.hasBegun(planning.StepStart) {
		steps = append(steps, stepkit.Service{Builder: sb.Builder}.MaskAndStop(sb.Node, rules...))
	}
	if sb.hasBegun(stepEnable) {
		steps = append(steps, sb.setUnit("etcd-disable", sb.From.Unit.Name, false, unitStopped))
	}
	return steps
}

// RemoveFiles takes away what the run has written, and brings back what that had replaced.
func (sb rebuildSteps) RemoveFiles() (steps []engine.Step) {
	if sb.hasBegun(stepPods) {
		steps = append(steps, sb.removeGroup("static-pods-back", podFiles))
	}
	if sb.hasBegun(stepFiles) {
		steps = append(steps, sb.removeGroup("files-back", configFiles))
	}
	return steps
}

func (sb rebuildSteps) removeGroup(kind planning.StepKind, group fileGroup) engine.Step {
	brief := msg.M("command.rebuild-remove", "path", sb.Host(sb.Node).RunDir(sb.tag())+"/removed")
	return sb.newStep(kind, sb.changeFiles("remove", group, brief), "check-removed")
}

// RevertUnits leaves the kubelet as the run found it, and etcd unmasked.
func (sb rebuildSteps) RevertUnits() (steps []engine.Step) {
	if sb.hasBegun(stepKubeletOff) || sb.From.HasPods() && sb.hasBegun(stepFiles) {
		state := unitStopped
		if sb.Survey.KubeletActive {
			state = unitRetrying
		}
		steps = append(steps, sb.setUnit("kubelet-back", "kubelet", sb.Survey.KubeletEnabled, state))
	}
	if was := sb.In.Node(sb.Node).Service; sb.From.Unit.Name != "" && sb.hasBegun(planning.StepStop) && !was.Held {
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

// verifyBlank ends a rollback: no node that was rebuilt runs etcd or has its data in place.
func verifyBlank(sb *stepkit.Builder) engine.Step {
	nodes := sb.In.Rebuild.Nodes()
	return engine.Step{
		ID: verify.StepID, Node: nodes[0], Effect: remote.Read,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.prove-before.why"), IfItFails: msg.M("step.prove-before.fail"),
		Recheck: verify.Repeat,
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.Refresh(ctx); err != nil {
				return err
			}
			for _, rule := range []guard.Rule{guard.RequireReachable(nodes), requireBlank(nodes)} {
				if got := rule.Evaluate(sb.Live.Latest()); got.Status == engine.Block {
					return msg.Error{Msg: got.Reason}
				}
			}
			return verify.Record(x, []verify.Proof{{Title: msg.M("proof.rollback.blank", "nodes", nodes), Result: verify.Proved}})
		},
	}
}
