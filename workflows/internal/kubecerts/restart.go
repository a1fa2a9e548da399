package kubecerts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/controlplane"
	"github.com/novatui/novatui/internal/planecheck"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/internal/live"
	"github.com/novatui/novatui/workflows/internal/planning"
	"github.com/novatui/novatui/workflows/internal/query"
	"github.com/novatui/novatui/workflows/internal/stepkit"
)

const kubelet = "kubelet"

const (
	// startLimit is how long a component may take to run, and an API server to be ready.
	startLimit = 3 * time.Minute
	// pollInterval is long because each poll takes processor time from the component that is starting.
	pollInterval = time.Second
	// maxRestarts bounds how often a step skips the kubelet's back-off, which also discards the container's log.
	maxRestarts = 3
)

// processState is the output of kube-reload.sh check.
type processState string

const (
	stateCurrent processState = "current"
	stateAbsent  processState = "absent"
)

// listFilesOf returns the renewed files that a component reads when it starts.
func listFilesOf(r planecheck.NodeRenewal, reader string) []string {
	var files []string
	for _, c := range r.Certs {
		if c.Reader == reader {
			files = append(files, c.Path)
		}
	}
	return files
}

func (sb Steps) restartKubelet(r planecheck.NodeRenewal) []engine.Step {
	if files := listFilesOf(r, kubelet); len(files) > 0 {
		return []engine.Step{sb.restart(r.Node, kubelet, files)}
	}
	return nil
}

// Reload returns the steps that restart a node's static pods where they read a renewed file or were down, and call its
// API server. The controllers come last: they exit if the API server cannot authorize them yet.
func (sb Steps) Reload(r planecheck.NodeRenewal) []engine.Step {
	apiWasDown := !sb.In.Node(r.Node).Readyz.OK
	apiRestarts := apiWasDown || len(listFilesOf(r, controlplane.APIServer)) > 0
	var api, controllers []engine.Step
	for _, name := range r.Pods {
		files := listFilesOf(r, name)
		switch {
		case !apiRestarts && len(files) == 0:
		case name != controlplane.APIServer:
			controllers = append(controllers, sb.restart(r.Node, name, files))
		default:
			for _, c := range query.Renewals(sb.In.Facts, []string{r.Node}) {
				files = append(files, c.Spec.Path)
			}
			api = append(api, sb.restart(r.Node, name, files))
		}
	}
	return slices.Concat(api, []engine.Step{sb.callAPI(r)}, controllers)
}

// DescribeReload returns the title of the stage with the steps of Reload.
func DescribeReload(steps []engine.Step) msg.Msg {
	if len(steps) == 1 {
		return steps[0].Title
	}
	return msg.M("kubecerts.stage.restart", "node", steps[0].Node)
}

// restart returns a step that is done when a component runs and started after the last change of the files.
func (sb Steps) restart(node, name string, files []string) engine.Step {
	build := func(what string, effect remote.Effect, timeout time.Duration, brief msg.Msg) remote.Command {
		return script.Command("kube-reload.sh", effect, timeout, brief, slices.Concat([]string{what, sb.In.Node(node).Root, name}, files)...)
	}
	check := stepkit.Quiet(build("check", remote.Read, readTimeout, msg.M("command.show-pod", "name", name)))
	restart := build("restart", remote.Change, changeTimeout, msg.M("command.kube-reload", "name", name))
	inspect := func(ctx context.Context, x *engine.Exec) (state processState, works bool, err error) {
		out, err := x.Run(ctx, node, check)
		state = processState(script.Answer(out.Stdout)["state"])
		return state, state == stateCurrent && (name != controlplane.APIServer || sb.mayBeReady(ctx, node)), err
	}
	s := stepkit.New("kube-reload", node, remote.Change, "name", name)
	s.ID = planning.StepID(planning.StepKind("reload-"+name), node)
	s.Commands, s.Checks, s.Guards = sb.OnAll(node, []remote.Command{restart}), sb.OnAll(node, []remote.Command{check}), sb.GuardIdentity(node)
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		_, works, err := inspect(ctx, x)
		return stepkit.DoneIf(works, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		restarts := 0
		return live.Poll(ctx, x, startLimit, pollInterval, msg.M("kubecerts.wait.start", "name", name, "node", node), func(ctx context.Context) (bool, error) {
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

// mayBeReady reports whether a node's API server is ready, or does not tell anonymous clients. callAPI finds out then.
func (sb Steps) mayBeReady(ctx context.Context, node string) bool {
	ready := sb.Live.Source.Readyz(ctx, node)
	return ready.OK || !ready.Asked
}
