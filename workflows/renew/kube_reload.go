package renew

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// listFilesReadBy returns the renewed files that a component reads when it starts.
func listFilesReadBy(r planecheck.NodeRenewal, reader string) []string {
	var files []string
	for _, c := range r.Reissues {
		if reader == controlplane.APIServer {
			files = append(files, c.Spec.Path)
		}
	}
	for _, c := range r.Certs {
		if c.Reader == reader {
			files = append(files, c.Path)
		}
	}
	return files
}

func (sb KubeCertSteps) restartKubelet(r planecheck.NodeRenewal) []engine.Step {
	if files := listFilesReadBy(r, stepkit.Kubelet); len(files) > 0 {
		return []engine.Step{sb.restart(r.Node, stepkit.Kubelet, files)}
	}
	return nil
}

// Reload returns the steps that restart a node's static pods where they read a renewed file or were down, and call its
// API server. The controllers come last: they exit if the API server cannot authorize them yet.
func (sb KubeCertSteps) Reload(r planecheck.NodeRenewal) []engine.Step {
	apiWasDown := !sb.In.Node(r.Node).Readyz.OK
	apiRestarts := apiWasDown || len(listFilesReadBy(r, controlplane.APIServer)) > 0
	var api, controllers []engine.Step
	for _, name := range r.Pods {
		files := listFilesReadBy(r, name)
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

// describeReload returns the title of the stage with the steps of Reload.
func describeReload(steps []engine.Step) msg.Msg {
	if len(steps) == 1 {
		return steps[0].Title
	}
	return msg.M("kubecerts.stage.restart", "node", steps[0].Node)
}

func (sb KubeCertSteps) restart(node, name string, files []string) engine.Step {
	return stepkit.Component{Builder: sb.Builder}.Restart(node, name, files)
}
