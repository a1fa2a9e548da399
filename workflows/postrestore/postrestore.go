package postrestore

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Plan does what Kubernetes' guide to restoring etcd leaves to the operator: it restarts the components that may
// rely on stale data. It then deletes the Node objects that were asked for, and tries what a user would. It is a
// procedure of its own because etcd is repaired without it, and because it writes to the cluster.
func Plan(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	f := pl.In.Facts
	if i := slices.IndexFunc(r.DeleteNodes, func(name string) bool { return !IsKubeNodeName(name) }); i >= 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.delete-node", "name", r.DeleteNodes[i]))
	}
	p := draft.New(pl, r, msg.M("postrestore.title"))
	p.Estimate(1)
	p.Kept(msg.M("postrestore.kept"))
	p.Guards(Guards(pl.In, nil)...)
	steps := postRestoreSteps{Builder: pl.Builder, Via: chooseKubectlNode(f)}
	if steps.Via == "" {
		return p.Finish()
	}
	for _, node := range FindOldControlPlanes(f) {
		restart := func(name string) engine.Step { return steps.Restart(node, name) }
		p.Stage("control-plane/"+node, msg.M("postrestore.stage.control-plane", "node", node), stepkit.Each(findOldComponents(f, node), restart)...)
	}
	if nodes := FindKubelets(f); len(nodes) > 0 {
		p.Stage("kubelets", msg.M("postrestore.stage.kubelets"), stepkit.Each(nodes, steps.RestartKubelet)...)
		p.Stage("kubelets-report", msg.M("step.kubelets-report.title"), steps.AwaitKubelets(nodes))
	}
	if names := slices.Compact(slices.Sorted(slices.Values(r.DeleteNodes))); len(names) > 0 {
		p.Stage("node-save", msg.M("postrestore.stage.save", "names", names), stepkit.Each(names, steps.SaveNode)...)
		p.Stage("node-delete", msg.M("postrestore.stage.delete", "names", names), stepkit.Each(names, steps.DeleteNode)...)
	}
	p.Stage("smoke-test", msg.M("postrestore.stage.smoke-test"), steps.SmokeTest())
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(nil, verify.Options{})...)
	p.NoReturn(p.Stages[0].ID, msg.M("postrestore.no-return"))
	return p.Finish()
}

func Guards(in *planning.Input, _ []string) []guard.Rule {
	rules := []guard.Rule{guard.RequireKubeconfig(chooseKubectlNode(in.Facts)), guard.RequireServing()}
	if names := in.Request.DeleteNodes; len(names) > 0 {
		rules = append(rules, guard.RequireStaleNodes(in.Facts.Kubernetes, names))
	}
	return rules
}

// ListOffered returns no node while etcd needs a repair, which a postrestore is not.
func ListOffered(f etcdops.Facts, v etcdops.Verdict) []string {
	if v.State != etcdops.ClusterHealthy || !IsPossible(f, v) {
		return nil
	}
	return query.MemberNodes(f)
}

func IsPossible(f etcdops.Facts, v etcdops.Verdict) bool {
	return !slices.ContainsFunc(Guards(&planning.Input{Facts: f}, nil), func(rule guard.Rule) bool {
		return rule.Evaluate(f, v).Status == engine.Block
	})
}

func FindOldControlPlanes(f etcdops.Facts) []string {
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

// SavedNode is the YAML of a Node object, in a file on a node.
type SavedNode struct{ Name, Node, Path string }
