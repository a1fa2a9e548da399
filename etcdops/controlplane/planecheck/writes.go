package planecheck

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/remote"
)

// listDryRuns returns one of the dry runs of every node, unless that node's admin.conf is itself at fault.
func (c *cluster) listDryRuns(of func(*node) controlplane.DryRun) []controlplane.DryRun {
	var runs []controlplane.DryRun
	for _, n := range c.nodes {
		if _, faulty := n.findStopping(controlplane.Kubectl); !faulty || of(n).Passed() {
			runs = append(runs, of(n))
		}
	}
	return runs
}

func (n *node) write() controlplane.DryRun  { return n.Write }
func (n *node) deploy() controlplane.DryRun { return n.Deploy }

// passes reports whether some API server passed a dry run.
func (c *cluster) passes(of func(*node) controlplane.DryRun) bool {
	return slices.ContainsFunc(c.listDryRuns(of), controlplane.DryRun.Passed)
}

// findRefusalOf returns a dry run that every API server refused which decided on it.
func (c *cluster) findRefusalOf(of func(*node) controlplane.DryRun) (controlplane.DryRun, bool) {
	runs := c.listDryRuns(of)
	if at := slices.IndexFunc(runs, controlplane.DryRun.Refused); at >= 0 && !c.passes(of) && c.etcdServes() && !c.etcdRejectsWrites() {
		return runs[at], true
	}
	return controlplane.DryRun{}, false
}

// findRefusal returns the first refused dry run, unless that is a policy's denial with a dead webhook behind it.
func (c *cluster) findRefusal() (controlplane.DryRun, bool) {
	if run, refused := c.findRefusalOf((*node).write); refused && !c.refusesDeploys() {
		return run, true
	}
	return c.findRefusalOf((*node).deploy)
}

// refusesWrites reports whether the administrator cannot even create a ConfigMap, and no policy intends that.
func (c *cluster) refusesWrites() bool {
	run, refused := c.findRefusalOf((*node).write)
	return refused && !run.DeniedByPolicy()
}

// findObstacle returns the dry run that needs the operator's attention.
func (c *cluster) findObstacle() (controlplane.DryRun, bool) {
	if run, refused := c.findRefusal(); refused {
		return run, c.refusesWrites() || c.refusesDeploys()
	}
	runs := c.listDryRuns((*node).write)
	if at := slices.IndexFunc(runs, controlplane.DryRun.TimedOut); at >= 0 && !c.passes((*node).write) && c.verdict.State == etcdops.ClusterHealthy {
		return runs[at], true
	}
	return controlplane.DryRun{}, false
}

// refusesDeploys reports whether no Deployment or Pod can be created. A policy that denies ours may well admit the
// cluster's own, so that shows nothing.
func (c *cluster) refusesDeploys() bool {
	run, refused := c.findRefusalOf((*node).deploy)
	return refused && run.WebhookFails() && !c.refusesWrites()
}

// checkRefusal reports a refusal of all API servers, which belongs to no node.
func (c *cluster) checkRefusal() []etcdops.Cause {
	run, found := c.findObstacle()
	if !found {
		return nil
	}
	n := c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.Write == run || n.Deploy == run })]
	object := run.Refuser.Resource + "/" + run.Refuser.Name
	words := "webhook"
	switch {
	case run.TimedOut():
		words = "no-answer"
	case run.Forbidden():
		words = "forbidden"
	case run.Refuser.Name == "" || !run.WebhookFails():
		words = "refused-unknown"
	}
	kubectl := "kubectl --kubeconfig " + remote.Quote(n.path("/etc/kubernetes/admin.conf"))
	if layout := n.host.Platform.Traits().Distro; layout != nil {
		kubectl = "kubectl --kubeconfig " + remote.Quote(n.host.Distro.Path(layout.Kubeconfig))
	}
	saved := remote.Quote(n.fixes.backupOf(n.path("/root/" + run.Refuser.Resource + ".yaml")))
	remove := kubectl + " get " + remote.Quote(object) + " -o yaml > " + saved + " && " + kubectl + " delete " + remote.Quote(object)
	args := []any{"kind", run.Kind, "object", object, "node", n.Name, "kubectl", kubectl, "remove", remove, "recreate", kubectl + " create -f " + saved}
	f := etcdops.Cause{
		Layer: etcdops.LayerAPIServer, ID: "write-refused", Confidence: etcdops.Certain, Symptom: run.Refuser.Name == "" && !run.Forbidden(),
		Title: msg.M("plane."+words+".title", args...), Why: msg.M("plane."+words+".why", args...), Do: []msg.Msg{msg.M("plane."+words+".do", args...)},
		Evidence: []etcdops.Evidence{{Source: "api", Node: n.Name, Text: run.Reply.Text}},
	}
	if words == "webhook" && !c.operated() && !n.host.Platform.Foreign() {
		effect := sideeffect.New(sideeffect.Webhook, n.Name, "webhook", "object", object)
		f.Act(action.Action{Kind: action.Unregister, Path: object, SideEffects: []sideeffect.Effect{effect}})
	}
	if run.Refused() {
		f.DoNot = []msg.Msg{msg.M("plane.refused.dont")}
	}
	if holder := slices.IndexFunc(c.nodes, func(n *node) bool { _, ok := n.Cert(superAdmin); return ok }); holder >= 0 && run.Forbidden() {
		file, _ := c.nodes[holder].Cert(superAdmin)
		f.Do = append(f.Do, msg.M("plane.forbidden.super-admin", "node", c.nodes[holder].Name, "config", remote.Quote(file.Path)))
	}
	return []etcdops.Cause{f}
}
