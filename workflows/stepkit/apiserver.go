package stepkit

import (
	"context"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
)

// API builds the steps that stop and start API servers that are static pods.
type API struct{ *Builder }

// Stop stops the API servers of some nodes before their etcd changes. It does not wait for a pod that somebody else has
// taken off, which hold-pod.sh leaves alone.
func (sb API) Stop(nodes []string) []engine.Step {
	return Each(nodes, func(node string) engine.Step {
		s := sb.changePods(planning.StepAPIOff, node, sb.Host(node).Plane().HoldOff(sb.In.WatchersToStop()...),
			func(api nodeops.ServiceFacts) bool { return api.Held && api.Down() },
			func(watcher nodeops.ServiceFacts) bool { return watcher.Down() || watcher.TakenOff })
		if sb.In.WatchersToStop() == nil {
			s.Why = msg.M("step.api-off.hinders")
		}
		return s
	})
}

// Start starts the API servers again. The final step verifies that they are ready.
func (sb API) Start(nodes []string) []engine.Step {
	return Each(nodes, func(node string) engine.Step {
		back := func(s nodeops.ServiceFacts) bool { return !s.Held && s.Running() }
		return sb.changePods("api-on", node, sb.Host(node).Plane().LetGo(sb.In.WatchersToStop()...), back,
			func(s nodeops.ServiceFacts) bool { return back(s) || !s.Held && s.Down() })
	})
}

// changePods runs a command until the API server of a node is as it should be, and what goes
// with it too.
func (sb API) changePods(id planning.StepKind, node string, change remote.Command, api, watcher func(nodeops.ServiceFacts) bool) engine.Step {
	checks := []podCheck{sb.checkPod(node, nodeops.APIServerName, api)}
	for _, name := range sb.In.WatchersToStop() {
		checks = append(checks, sb.checkPod(node, name, watcher))
	}
	title := msg.M("step."+string(id)+".title", "node", node)
	s := engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: title, Why: msg.M("step." + string(id) + ".why"), IfItFails: msg.M("step." + string(id) + ".fail"),
		Commands: []engine.NodeCommand{sb.On(node, change, nil)},
		Guards:   sb.GuardIdentity(node),
	}
	for _, l := range checks {
		s.Checks = append(s.Checks, sb.On(node, l.show, nil))
	}
	all := func(ctx context.Context, x *engine.Exec) (bool, error) {
		for _, l := range checks {
			if good, err := l.ask(ctx, x); err != nil || !good {
				return false, err
			}
		}
		return true, nil
	}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		return DoneIf(all(ctx, x))
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, UnitLimit, live.PollInterval, msg.M("wait.kubelet", "node", node), func(ctx context.Context) (bool, error) { return all(ctx, x) })
	}
	return s
}

// podCheck is a command that shows a part of the control plane, and the function that runs it and evaluates its state.
type podCheck struct {
	show remote.Command
	ask  func(context.Context, *engine.Exec) (bool, error)
}

func (sb API) checkPod(node, name string, good func(nodeops.ServiceFacts) bool) podCheck {
	show := Quiet(sb.Host(node).Plane().Show(name))
	return podCheck{show, func(ctx context.Context, x *engine.Exec) (bool, error) {
		r, err := x.Run(ctx, node, show)
		if err != nil {
			return false, err
		}
		s := sb.Host(node).Plane().Read(r.Stdout)
		if !s.Seen() {
			return false, fmt.Errorf("%s reported no state for %s", node, name)
		}
		return good(s), nil
	}}
}
