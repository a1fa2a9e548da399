package postrestore

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

const (
	kubectlTimeout = 2 * time.Minute
	// kubeletLeaseLimit is how long a kubelet may take to renew its lease, which it does every ten seconds.
	kubeletLeaseLimit = time.Minute
	kubePollInterval  = stepkit.ComponentPollInterval
)

// postRestoreSteps builds the steps that follow a restore: restarts of what still caches the old data, the deletion of stale
// Node objects, and a smoke test. kubectl runs on a node, so the administrator's key and all Secrets stay there.
type postRestoreSteps struct {
	*stepkit.Builder
	// Via is the node that runs kubectl.
	Via string
}

// chooseKubectlNode returns the node that runs kubectl: one with an admin kubeconfig, if possible one whose API server is
// ready. It returns "" if there is none.
func chooseKubectlNode(f etcdops.Facts) string {
	nodes := slices.DeleteFunc(slices.Clone(f.ControlPlane.Nodes), func(n controlplane.Node) bool { return n.Endpoint == "" })
	if len(nodes) == 0 {
		return ""
	}
	return nodes[max(0, slices.IndexFunc(nodes, func(n controlplane.Node) bool { return n.Ready.OK() }))].Name
}

// FindKubelets returns the nodes of members on which a kubelet runs. One that is stopped has no cache, and stays off.
func FindKubelets(f etcdops.Facts) []string {
	var nodes []string
	for _, n := range f.ControlPlane.Nodes {
		if n.Kubelet.Up() && query.Node(f, n.Name).Data.Exists {
			nodes = append(nodes, n.Name)
		}
	}
	return nodes
}

// findOldComponents returns the parts of a node's control plane that may have run since before its etcd started. The
// API server comes first: the others exit if it is not ready. A restore restarts static pods itself.
func findOldComponents(f etcdops.Facts, node string) []string {
	const together = 10 * time.Second // After a boot they start in any order.
	plane, _ := f.ControlPlane.Node(node)
	n := query.Node(f, node)
	etcdAge := time.Duration(n.Service.SinceSeconds) * time.Second
	return slices.DeleteFunc(append([]string{nodeops.APIServerName}, nodeops.Watchers()...), func(name string) bool {
		return !n.Data.Exists || !slices.ContainsFunc(plane.Components, func(c controlplane.Component) bool {
			return c.Name == name && c.Running && !c.Younger(etcdAge+together)
		})
	})
}

// Restart returns a step that restarts a component which is older than the last change of etcd's data directory: a
// restore replaces that directory, and etcd touches it only when it starts.
func (sb postRestoreSteps) Restart(node, name string) engine.Step {
	s := stepkit.Component{Builder: sb.Builder}.Restart(node, name, []string{sb.In.Node(node).Data.Path})
	s.Why, s.Guards = msg.M("postrestore.why.restart"), append(s.Guards, sb.Guard(guard.RequireServing()))
	return s
}

// RestartKubelet is Restart for the kubelet.
func (sb postRestoreSteps) RestartKubelet(node string) engine.Step {
	return sb.Restart(node, stepkit.Kubelet)
}

// AwaitKubelets returns the step that waits until the kubelets of the nodes have renewed their leases.
func (sb postRestoreSteps) AwaitKubelets(nodes []string) engine.Step {
	s := stepkit.New("kubelets-report", sb.Via, remote.Read)
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		proof, err := sb.verifyKubelets(ctx, x, nodes)
		if err != nil {
			return err
		}
		return recordPostRestoreProofs(x, proof)
	}
	return s
}

func (sb postRestoreSteps) verifyKubelets(ctx context.Context, x *engine.Exec, nodes []string) (verify.Proof, error) {
	const id = "kubelets"
	unknown := verify.Skip(verify.New(id, msg.Msg{}, msg.Msg{}, nil), msg.M("proof.kubelets.unknown"))
	f := sb.In.Facts
	helper, _ := sb.In.ChooseHelper()
	var err error
	if f.Kubernetes, err = sb.Live.Source.Kubernetes(ctx, helper.Node, 0); err != nil {
		return unknown, ctx.Err()
	}
	// If none is registered, the kubelets may have names that cannot be derived from their hosts'.
	names := query.KubeNames(f, nodes)
	if len(lists.Without(names, query.HeartbeatNames(f.Kubernetes.Nodes))) == len(names) {
		return unknown, nil
	}
	var since int64
	for _, h := range f.Kubernetes.Nodes {
		since = max(since, h.Revision)
	}
	missing := names
	err = live.Poll(ctx, x, kubeletLeaseLimit, kubePollInterval, msg.M("postrestore.wait.kubelets"), func(ctx context.Context) (bool, error) {
		now, err := sb.Live.Source.Kubernetes(ctx, helper.Node, 0)
		if err != nil {
			return false, err
		}
		f.Kubernetes = now
		missing = lists.Without(query.KubeNames(f, nodes), lists.Without(query.HeartbeatNames(now.Nodes), now.SilentSince(since)))
		return len(missing) == 0, nil
	})
	if stepkit.HasTimedOut(ctx, err) {
		return verify.New(id, msg.Msg{}, msg.M("proof.kubelets.not", "nodes", missing), nil), nil
	}
	return verify.New(id, msg.M("proof.kubelets.detail", "nodes", query.KubeNames(f, nodes)), msg.Msg{}, nil), err
}

// postRestoreProofOrder lists the titles of this procedure's proofs as the report shows them.
var postRestoreProofOrder = []string{"proof.kubelets", "proof.create", "proof.secrets", "proof.controller"}

// recordPostRestoreProofs journals proofs, and returns the first that failed as an error.
func recordPostRestoreProofs(x *engine.Exec, proofs ...verify.Proof) error {
	var failed error
	for _, p := range proofs {
		if err := verify.RecordAs(x, "kubernetes-"+strconv.Itoa(slices.Index(postRestoreProofOrder, p.Title.ID)), p); err != nil {
			return err
		}
		if p.Result == verify.Disproved && failed == nil {
			failed = msg.Error{Msg: p.Detail}
		}
	}
	return failed
}
