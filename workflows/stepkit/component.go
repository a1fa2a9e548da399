package stepkit

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
)

// Component builds the steps that restart a kubelet, or a part of the control plane other than etcd.
type Component struct{ *Builder }

// Kubelet is the kubelet's name as a component.
const Kubelet = "kubelet"

const (
	// componentStartLimit is how long a component may take to run, and an API server to be ready.
	componentStartLimit = 3 * time.Minute
	// ComponentPollInterval is long because each poll takes processor time from the component that is starting.
	ComponentPollInterval = time.Second
	// maxRestarts bounds how often a step skips the kubelet's back-off, which also discards the container's log.
	maxRestarts = 3
)

// processState is the output of kube-reload.sh check.
type processState string

const (
	stateCurrent processState = "current"
	stateAbsent  processState = "absent"
)

// Restart returns a step that is done when a component runs and started after the last change of the files.
func (sb Component) Restart(node, name string, files []string) engine.Step {
	build := func(what string, effect remote.Effect, timeout time.Duration, brief msg.Msg) remote.Command {
		return script.Command("kube-reload.sh", effect, timeout, brief, slices.Concat([]string{what, sb.In.Node(node).Root, name}, files)...)
	}
	check := Quiet(build("check", remote.Read, time.Minute, msg.M("command.show-pod", "name", name)))
	restart := build("restart", remote.Change, componentStartLimit, msg.M("command.kube-reload", "name", name))
	inspect := func(ctx context.Context, x *engine.Exec) (state processState, works bool, err error) {
		out, err := x.Run(ctx, node, check)
		state = processState(script.Answer(out.Stdout)["state"])
		return state, state == stateCurrent && (name != nodeops.APIServerName || sb.mayBeReady(ctx, node)), err
	}
	s := New("kube-reload", node, remote.Change, "name", name)
	s.ID = planning.StepID(planning.StepKind("reload-"+name), node)
	s.Commands, s.Checks, s.Guards = sb.OnAll(node, []remote.Command{restart}), sb.OnAll(node, []remote.Command{check}), sb.GuardIdentity(node)
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		_, works, err := inspect(ctx, x)
		return DoneIf(works, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		restarts := 0
		return live.Poll(ctx, x, componentStartLimit, ComponentPollInterval, msg.M("kubecerts.wait.start", "name", name, "node", node), func(ctx context.Context) (bool, error) {
			state, works, err := inspect(ctx, x)
			if err != nil || state == stateCurrent || state == stateAbsent || restarts == maxRestarts {
				return works, err
			}
			restarts++
			if _, err := x.Run(ctx, node, restart); err != nil {
				return false, fmt.Errorf("restarting %s: %w", name, err)
			}
			return false, nil
		})
	}
	// Do has waited for it. A second probe could fall into the moment when a controller loses its lease and exits.
	s.Verify = func(context.Context, *engine.Exec) error { return nil }
	return s
}

// mayBeReady reports whether a node's API server is ready, or does not tell anonymous clients.
func (sb Component) mayBeReady(ctx context.Context, node string) bool {
	ready := sb.Live.Source.Readyz(ctx, node)
	return ready.OK || !ready.Asked
}
