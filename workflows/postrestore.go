package workflows

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// postRestore does what Kubernetes' guide to restoring etcd leaves to the operator: it restarts the components that may
// rely on stale data. It then deletes the Node objects that were asked for, and tries what a user would. It is a
// procedure of its own because etcd is repaired without it, and because it writes to the cluster.
func postRestore(pl *planner, r planning.Request) (engine.Plan, error) {
	f := pl.In.Facts
	if i := slices.IndexFunc(r.DeleteNodes, func(name string) bool { return !isKubeNodeName(name) }); i >= 0 {
		return engine.Plan{}, badRequest(msg.M("request.delete-node", "name", r.DeleteNodes[i]))
	}
	p := newPlan(pl, r, msg.M("postrestore.title"))
	p.Estimate(1)
	p.Kept(msg.M("postrestore.kept"))
	p.Guards(postRestoreGuards(pl.In, nil)...)
	steps := postRestoreSteps{Builder: pl.Builder, Via: chooseKubectlNode(f)}
	if steps.Via == "" {
		return p.finish()
	}
	for _, node := range findOldControlPlanes(f) {
		restart := func(name string) engine.Step { return steps.Restart(node, name) }
		p.Stage("control-plane/"+node, msg.M("postrestore.stage.control-plane", "node", node), stepkit.Each(findOldComponents(f, node), restart)...)
	}
	if nodes := findKubelets(f); len(nodes) > 0 {
		p.Stage("kubelets", msg.M("postrestore.stage.kubelets"), stepkit.Each(nodes, steps.RestartKubelet)...)
		p.Stage("kubelets-report", msg.M("step.kubelets-report.title"), steps.AwaitKubelets(nodes))
	}
	if names := slices.Compact(slices.Sorted(slices.Values(r.DeleteNodes))); len(names) > 0 {
		p.Stage("node-save", msg.M("postrestore.stage.save", "names", names), stepkit.Each(names, steps.SaveNode)...)
		p.Stage("node-delete", msg.M("postrestore.stage.delete", "names", names), stepkit.Each(names, steps.DeleteNode)...)
	}
	p.Stage("smoke-test", msg.M("postrestore.stage.smoke-test"), steps.SmokeTest())
	p.Stage("prove", msg.M("stage.prove"), pl.verifier.FinalStep(nil, verify.Options{})...)
	p.NoReturn(p.stages[0].ID, msg.M("postrestore.no-return"))
	return p.finish()
}

func postRestoreGuards(in *planning.Input, _ []string) []guard.Rule {
	rules := []guard.Rule{guard.RequireKubeconfig(chooseKubectlNode(in.Facts)), guard.RequireServing()}
	if names := in.Request.DeleteNodes; len(names) > 0 {
		rules = append(rules, guard.RequireStaleNodes(in.Facts.Kubernetes, names))
	}
	return rules
}

// postRestoreRight leaves the Node objects to their steps, because the run may have deleted them.
func postRestoreRight(*planning.Input, []string, journalled) []guard.Rule {
	return []guard.Rule{guard.RequireServing()}
}

// postRestoreOffered returns no node while etcd needs a repair, which a postrestore is not.
func postRestoreOffered(f etcdops.Facts, v etcdops.Verdict) []string {
	if v.State != etcdops.ClusterHealthy || !canPostRestore(f, v) {
		return nil
	}
	return query.MemberNodes(f)
}

func canPostRestore(f etcdops.Facts, v etcdops.Verdict) bool {
	return !slices.ContainsFunc(postRestoreGuards(&planning.Input{Facts: f}, nil), func(rule guard.Rule) bool {
		return rule.Evaluate(f, v).Status == engine.Block
	})
}

func findOldControlPlanes(f etcdops.Facts) []string {
	return slices.DeleteFunc(query.NodeNames(f), func(node string) bool { return len(findOldComponents(f, node)) == 0 })
}

// FollowUp is what Kubernetes needs after a finished restore, salvage or postrestore.
type FollowUp struct {
	// Offered says that a postrestore is still to be run. It would restart the ControlPlanes and the Kubelets of these nodes.
	Offered                 bool
	ControlPlanes, Kubelets []string
	// Workers are the Node objects whose kubelets a postrestore does not restart, and Stale those that do not report.
	Workers, Stale []string
	// Unmarked are the Node objects of the control plane that a postrestore registered again, which a kubelet does
	// without their labels and taints.
	Unmarked []string
	// NeedsBackup says that the cluster has begun a history of which there is no backup yet. LastBackup is as in FindLastBackup.
	NeedsBackup bool
	LastBackup  string
}

// FollowUp returns what is left after the run, by the facts after it. It is zero after other procedures, and has only
// the backup where a postrestore cannot run.
func (o Opened) FollowUp(f etcdops.Facts, v etcdops.Verdict) FollowUp {
	procedure := o.Request.Procedure
	restored := procedure == nodeops.ProcedureRestore || procedure == nodeops.ProcedureSalvage || procedure == nodeops.ProcedureRebuild
	var left FollowUp
	if restored {
		left.NeedsBackup, left.LastBackup = true, FindLastBackup(append(v.PotentialLoss.ListSnapshots(f), o.Before.Facts.Snapshots()...))
	}
	if !restored && procedure != nodeops.ProcedurePostRestore || !canPostRestore(f, v) {
		return left
	}
	kubelets := findKubelets(f)
	left.Offered = restored
	left.Stale = slices.DeleteFunc(query.StaleNodes(f), func(name string) bool { return !isKubeNodeName(name) })
	left.Workers = query.Without(query.HeartbeatNames(f.Kubernetes.Nodes), slices.Concat(query.KubeNames(f, kubelets), left.Stale))
	if restored {
		left.ControlPlanes, left.Kubelets = findOldControlPlanes(f), kubelets
		return left
	}
	before := o.Before.Facts
	for _, n := range query.Nodes(f, kubelets) {
		_, was := query.KubeName(before, n)
		if name, is := query.KubeName(f, n); is && !was && len(before.Kubernetes.Nodes) > 0 && n.APIServer == nodeops.APIServerPod {
			left.Unmarked = append(left.Unmarked, name)
		}
	}
	return left
}

// SavedNode is the YAML of a Node object, in a file on a node.
type SavedNode struct{ Name, Node, Path string }

// SavedNodes returns the Node objects that a run has saved.
func (o Opened) SavedNodes(state engine.State) []SavedNode {
	var saved []SavedNode
	for _, stage := range o.Stages {
		for _, step := range stage.Steps {
			if kind, name := planning.About(step.ID); kind == stepSaveNode && state.Step(step.ID).Status.Finished() {
				saved = append(saved, SavedNode{Name: name, Node: step.Node, Path: locateSavedNode(o.input(), step.Node, name)})
			}
		}
	}
	return saved
}

// RevisionJump returns the revision of the snapshot that a run restored, and the one with which the cluster began. Both
// are 0 if it restored none.
func (o Opened) RevisionJump(values map[string]string) (from, to int64) {
	in := o.input()
	nodes := in.Targets()
	if !in.Replaces() || len(nodes) == 0 {
		return 0, 0
	}
	to, err := o.RestoredRevision(values, nodes[0])
	if err != nil {
		return 0, 0
	}
	return to - in.RevisionBump(in.Node(nodes[0])), to
}
