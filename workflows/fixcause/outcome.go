package fixcause

import (
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// servingLayers are the layers that clients depend on, with the names of their programs.
var servingLayers = map[etcdops.Layer]string{etcdops.LayerEtcd: controlplane.Etcd, etcdops.LayerAPIServer: controlplane.APIServer}

func findClaims(v etcdops.Verdict, node string) etcdops.KubernetesNode {
	if at := slices.IndexFunc(v.Kubernetes.Nodes, func(n etcdops.KubernetesNode) bool { return n.Node == node }); at >= 0 {
		return v.Kubernetes.Nodes[at]
	}
	return etcdops.KubernetesNode{}
}

// listWorking returns the programs that were seen to serve on a node.
func listWorking(v etcdops.Verdict, node string) []string {
	var names []string
	for _, layer := range etcdops.Layers() {
		if name, serves := servingLayers[layer]; serves && findClaims(v, node).Layers[layer] == etcdops.ClaimWorking {
			names = append(names, name)
		}
	}
	return names
}

// outcome compares the cluster after a fix on some nodes with the cluster before it.
type outcome struct {
	// worse names what worked before and fails now, and left the cause that is still there.
	worse, left msg.Msg
	// unseen is a node that could not be probed, so that nothing is known of the fix.
	unseen string
	// useless are the fixes that have not helped.
	useless []fix
	// isUrgent means that waiting does harm.
	isUrgent bool
	// isStarting means that a layer still fails without a cause.
	isStarting bool
}

func (o outcome) isFixed() bool { return o.worse.Zero() && o.left.Zero() && o.unseen == "" }

func hasTwoClusters(v etcdops.Verdict) bool {
	return v.State == etcdops.ClusterSplit || v.State == etcdops.ClusterReplaced
}

// programLayers are the layers that a fix must not break.
var programLayers = []etcdops.Layer{etcdops.LayerEtcd, etcdops.LayerAPIServer, etcdops.LayerControllerManager, etcdops.LayerScheduler}

func compareStates(in *planning.Input, f etcdops.Facts, now etcdops.Verdict, nodes []string, fixes []fix) outcome {
	var o outcome
	before := in.Verdict
	if hasTwoClusters(now) && before.Quorum.Holds && !hasTwoClusters(before) {
		return outcome{worse: now.Headline, isUrgent: true}
	}
	for _, node := range nodes {
		was, is := findClaims(before, node), findClaims(now, node)
		for _, layer := range programLayers {
			if hasWorked(was, layer) && is.Layers[layer] == etcdops.ClaimFailing {
				o.worse = msg.M("fix.worse", "layer", string(layer), "node", node)
			}
		}
		if _, probed := f.ControlPlane.Node(node); !probed {
			o.unseen = node
		}
		if name := findStale(in, f, node); name != "" {
			o.left = msg.M("fix.stale", "node", node, "name", name)
		}
		isAway := len(lists.Without(listWorking(before, node), listWorking(now, node))) > 0
		o.isStarting = o.isStarting || isAway || mayRecover(now, is)
	}
	for _, one := range fixes {
		if !one.hasHelped(before, now) || one.isTooYoung(f) {
			o.left, o.useless = msg.M("fix.left", "node", one.node, "cause", one.cause.Title), append(o.useless, one)
		}
	}
	return o
}

// hasWorked reports whether a layer counts as working before the fix. A controller beside a working API server is unknown
// while it runs as a standby or under suspicion, and would otherwise be broken unnoticed.
func hasWorked(n etcdops.KubernetesNode, layer etcdops.Layer) bool {
	isController := layer == etcdops.LayerControllerManager || layer == etcdops.LayerScheduler
	return n.Layers[layer] == etcdops.ClaimWorking ||
		isController && n.Layers[layer] == etcdops.ClaimUnknown && n.Layers[etcdops.LayerAPIServer] == etcdops.ClaimWorking
}

// findStale returns a component that the fix restarts, and whose process is still the one from before. A cause in a file is
// gone as soon as that is written, but only the new process shows whether the file is right.
func findStale(in *planning.Input, f etcdops.Facts, node string) string {
	was, _ := in.Facts.ControlPlane.Node(node)
	is, _ := f.ControlPlane.Node(node)
	const probeTime = 5 * time.Second
	elapsed := f.CollectedAt.Sub(in.Facts.CollectedAt) + probeTime
	for _, name := range controlplane.StaticPods() {
		// The kubelet keeps the pod of an invalid manifest, so the corrected one may change nothing.
		manifest, _ := was.Manifest(name)
		restarts := slices.ContainsFunc(listChanges(in.Verdict, node), func(c change) bool {
			return c.Kind == action.RestartPod && c.Name == name || (c.Kind == action.Edit || c.Kind == action.Patch) && c.ChangesManifest(name) && manifest.Error == ""
		})
		process, _ := is.Component(name)
		if n := query.Node(f, node); name == controlplane.Etcd {
			process = controlplane.Component{Running: len(n.Running) > 0, AgeSeconds: n.Service.SinceSeconds}
		}
		if restarts && process.Running && time.Duration(process.AgeSeconds)*time.Second > elapsed {
			return name
		}
	}
	return ""
}

// isSameCause compares titles too, since they name the file or the component. A second wrong flag has the same title, but
// another fix.
func isSameCause(a, b etcdops.Cause) bool {
	english := msg.New("en")
	return a.ID == b.ID && english.S(a.Title) == english.S(b.Title) && (len(b.ListBlamed()) == 0 || slices.Equal(a.ListBlamed(), b.ListBlamed()))
}

// mayRecover reports whether a node is broken in a way that waiting can end. No certificate becomes right by itself.
func mayRecover(v etcdops.Verdict, n etcdops.KubernetesNode) bool {
	return n.BrokenLayer != "" && n.BrokenLayer != etcdops.LayerCertificates && !hasNextCause(v, n.Node)
}

// hasNextCause reports whether a certain cause explains why a node is still broken, so that waiting does not help. It may
// be on another node if it costs the quorum.
func hasNextCause(v etcdops.Verdict, node string) bool {
	return slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool {
		isCertain := c.Confidence == etcdops.Certain || c.Trial != nil && len(c.Trial.Named) > 0
		return c.IsRoot() && !c.Symptom && isCertain && (c.Data || c.Outside || len(c.Actions) > 0) &&
			(c.Node == node || c.Node != "" && !v.Quorum.Holds)
	})
}

// hasHelped reports whether a fix has ended its cause. A trial must also have made its program work, or have brought the
// next fault to light: its cause is only that a file differs, and so is gone in any case.
func (f fix) hasHelped(before, now etcdops.Verdict) bool {
	c := f.cause
	if slices.ContainsFunc(now.CausesOn(c.Node), func(other etcdops.Cause) bool { return isSameCause(c, other) }) {
		return false
	}
	if c.Trial == nil {
		return true
	}
	claims, layer := findClaims(now, c.Node), etcdops.FindLayer(c.Trial.Program)
	return claims.Layers[layer] == etcdops.ClaimWorking || layer == etcdops.LayerEtcd && claims.LacksQuorum ||
		slices.ContainsFunc(now.CausesOn(c.Node), func(other etcdops.Cause) bool { return isLaterFault(other, before) })
}

// isTooYoung reports whether a trial's controller has only just started. It counts as working while any instance renews
// the lease, also in the moment between its start and its next crash.
func (f fix) isTooYoung(facts etcdops.Facts) bool {
	const crashTime = 10 * time.Second
	if f.cause.Trial == nil {
		return false
	}
	n, _ := facts.ControlPlane.Node(f.node)
	process, _ := n.Component(f.cause.Trial.Program)
	return (process.Name == controlplane.ControllerManager || process.Name == controlplane.Scheduler) && process.Younger(crashTime)
}

// isLaterFault reports whether a cause is new, and is more than the guess that some difference is at fault.
func isLaterFault(c etcdops.Cause, before etcdops.Verdict) bool {
	isKnown := c.Confidence == etcdops.Certain && !c.Symptom && (c.Data || c.Renewable || len(c.Actions) > 0)
	if c.Trial != nil {
		isKnown = len(c.Trial.Named) > 0
	}
	return isKnown && c.IsRoot() && !slices.ContainsFunc(before.CausesOn(c.Node), func(old etcdops.Cause) bool { return isSameCause(old, c) })
}

// identifyCrash returns what tells the last failed start of a trial's program from any other; empty if it has not failed
// by itself.
func (f fix) identifyCrash(facts etcdops.Facts, now etcdops.Verdict) string {
	if f.cause.Trial == nil {
		return ""
	}
	const killed = 128 + 9
	n, _ := facts.ControlPlane.Node(f.node)
	attempt, _ := n.Attempt(f.cause.Trial.Program)
	service := query.Node(facts, f.node).Service
	switch program := f.cause.Trial.Program; {
	case program == controlplane.Kubelet && n.Kubelet.Down() && n.Runtime.Up():
		return n.Kubelet.Invocation
	case program == n.Runtime.Program() && n.Runtime.Down():
		return n.Runtime.Invocation
	case program == controlplane.Etcd && !service.Pod() && service.State == nodeops.ServiceRetrying:
		return strconv.Itoa(service.Restarts)
	case attempt.Exited && (attempt.ExitCode == killed || len(attempt.Log) > 0 && !slices.ContainsFunc(now.CausesOn(n.Name), isBackOff)):
		return attempt.Created.String()
	}
	return ""
}

// awaitsContainer reports whether the kubelet has not yet started a trial's pod from the new manifest, or only just. That
// says nothing against the trial.
func (f fix) awaitsContainer(facts etcdops.Facts) bool {
	if f.cause.Trial == nil {
		return false
	}
	n, _ := facts.ControlPlane.Node(f.node)
	attempt, _ := n.Attempt(f.cause.Trial.Program)
	return attempt.Outdated || attempt.Component != "" && !attempt.Exited && attempt.Restarts == 0 && n.Details.Now.Sub(attempt.Created) < time.Minute
}

// isBackOff reports whether a cause says that a container has ended for no fault of its own.
func isBackOff(c etcdops.Cause) bool { return c.Title.ID == "plane.back-off.title" }
