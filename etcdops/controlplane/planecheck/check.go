// Package planecheck evaluates the facts about a Kubernetes control plane: which layer is broken on which node,
// with the commands that fix it, and what can be claimed about Kubernetes. It is made of pure functions.
package planecheck

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
)

// Result holds the claims about Kubernetes and the causes, lowest layer first.
type Result struct {
	Kubernetes etcdops.KubernetesVerdict
	Causes     []etcdops.Cause
	// Consequences are the components that fail because of one of Causes.
	Consequences []etcdops.Cause
	Risks        risk.List
	// Upgrading is a node on which kubeadm is upgrading the control plane; empty if there is none.
	Upgrading string
	// Renewal is PlanRenewal for all nodes.
	Renewal Renewal
	// EtcdManifests has, by node, the actions that replace a missing manifest of etcd. That cause is in the verdict on etcd.
	EtcdManifests map[string][]action.Action
}

// Check evaluates the control plane, given the verdict on etcd.
// The members on the nodes in keepDown have data of another history.
func Check(f etcdops.Facts, v etcdops.Verdict, keepDown ...string) Result {
	c := newCluster(f, v)
	c.keepDown = keepDown
	r := Result{Upgrading: c.findRunningUpgrade(), Renewal: planRenewal(c.nodes), EtcdManifests: map[string][]action.Action{}}
	for _, n := range c.nodes {
		n.check()
		n.offerTrials()
		n.fixHomeCopyToo()
		n.fixes.renderCommands(n.causes)
		r.EtcdManifests[n.Name] = n.etcdManifest
		r.Causes, r.Consequences = append(r.Causes, n.causes...), append(r.Consequences, n.listConsequences()...)
	}
	r.Causes = append(r.Causes, c.checkRefusal()...)
	slices.SortStableFunc(r.Causes, func(a, b etcdops.Cause) int { return rank(a) - rank(b) })
	r.Kubernetes = c.claim()
	r.Risks = slices.Concat(c.warnOfUpgrades(), c.warnOfExpiry(), c.warnOfStaleCopies(), c.warnOfRenaming(), c.warnOfTimeouts(), c.warnOfStaleLeases())
	return r
}

// rank puts causes before symptoms, and lower layers before higher ones.
func rank(f etcdops.Cause) int {
	layers := etcdops.Layers()
	if f.Symptom {
		return len(layers) + slices.Index(layers, f.Layer)
	}
	return slices.Index(layers, f.Layer)
}

type cluster struct {
	facts      etcdops.Facts
	verdict    etcdops.Verdict
	nodes      []*node
	invariants invariant.Result
	keepDown   []string
}

func newCluster(f etcdops.Facts, v etcdops.Verdict) *cluster {
	c := &cluster{facts: f, verdict: v}
	c.invariants = invariant.Check(f, !c.hasTwoClusters())
	for _, host := range f.Nodes {
		plane, probed := f.ControlPlane.Node(host.Node)
		n := &node{Node: plane, cluster: c, host: host, probed: probed && host.Reachable, layers: map[etcdops.Layer]etcdops.Claim{}}
		n.certs = certificates{plane: &n.Node, host: &n.host, facts: &c.facts, probed: n.probed, culprits: n.listCulprits()}
		n.manifests = manifests{plane: &n.Node, host: &n.host}
		n.fixes = fixWriter{plane: &n.Node, host: &n.host, collectedAt: f.CollectedAt}
		c.nodes = append(c.nodes, n)
	}
	return c
}

func (c *cluster) anyNode(match func(*node) bool) bool { return slices.ContainsFunc(c.nodes, match) }

// hasTwoClusters reports whether a node may belong to another cluster than its peers.
func (c *cluster) hasTwoClusters() bool {
	return c.verdict.State == etcdops.ClusterSplit || c.verdict.State == etcdops.ClusterReplaced
}

// etcdServes reports whether etcd has quorum and is known to serve the right cluster.
func (c *cluster) etcdServes() bool {
	state := c.verdict.State
	return (state == etcdops.ClusterHealthy || state == etcdops.ClusterDegraded) && c.verdict.Kubernetes.Data != etcdops.DataEmpty
}

// etcdRejectsWrites reports whether etcd was seen to reject the API servers' writes although it has quorum.
func (c *cluster) etcdRejectsWrites() bool {
	return c.facts.Auth.APIDenied() || c.etcdServes() && c.anyNode(func(n *node) bool { return len(n.host.Endpoint.Alarms) > 0 })
}

// operated reports whether operators own the manifests and certificates, as on OpenShift.
func (c *cluster) operated() bool { return c.facts.Platform().Traits().Operated }

// node is the evaluation of one node. It answers what the layers ask of each other, and each layer has a type that embeds it.
type node struct {
	controlplane.Node
	cluster *cluster
	host    nodeops.NodeFacts
	probed  bool
	layers  map[etcdops.Layer]etcdops.Claim
	causes  []etcdops.Cause
	// etcdManifest is the node's entry in Result.EtcdManifests.
	etcdManifest []action.Action

	certs     certificates
	manifests manifests
	fixes     fixWriter
}

// findStopping returns the first cause that keeps a program from working.
func (n *node) findStopping(program string) (etcdops.Cause, bool) {
	if at := slices.IndexFunc(n.causes, func(f etcdops.Cause) bool { return slices.Contains(f.Stops, program) }); at >= 0 {
		return n.causes[at], true
	}
	return etcdops.Cause{}, false
}

func (n *node) isStopped(program string) bool {
	_, stopped := n.findStopping(program)
	return stopped
}

// stop records the programs that a wrong file or setting keeps from working. A member that serves is not blocked by it yet.
func (n *node) stop(f *etcdops.Cause, programs ...string) {
	f.Stops = slices.Concat(f.Stops, programs)
	member, _ := n.cluster.verdict.MemberOn(n.Name)
	f.BlocksEtcd = f.BlocksEtcd || slices.Contains(programs, controlplane.Etcd) && !member.Healthy && !n.cluster.hasTwoClusters()
}

// check goes through the layers from the lowest, so that a consequence is not reported as a cause.
func (n *node) check() {
	n.checkEtcd()
	if layout := n.host.Platform.Traits().Distro; layout != nil {
		n.checkDistro(layout)
		return
	}
	if !n.probed {
		if n.host.Readyz.Asked {
			n.layers[etcdops.LayerAPIServer] = claimOf(n.host.Readyz.OK)
		}
		return
	}
	if n.runsStaticPods() {
		runtimeCheck{n}.checkRuntime()
		kubeletCheck{n}.checkKubelet()
		manifestCheck{n}.checkManifests()
		manifestCheck{n}.adoptUnmountedData()
	}
	certCheck{n}.checkCerts()
	faultCheck{n}.checkFaults()
	componentCheck{n}.checkAPIServer()
	componentCheck{n}.checkController(controlplane.ControllerManager)
	componentCheck{n}.checkController(controlplane.Scheduler)
	n.checkBalancer()
}

func (n *node) checkEtcd() {
	m, ok := n.cluster.verdict.MemberOn(n.host.Node)
	switch {
	case !ok || m.State == nodeops.StateNoEtcd:
	case n.host.Endpoint.PeerOnly, slices.Contains([]nodeops.MemberState{nodeops.StateUnknown, nodeops.StateUnreachable, nodeops.StateNoAccess, nodeops.StateLearner}, m.State):
		n.layers[etcdops.LayerEtcd] = etcdops.ClaimUnknown
	default:
		n.layers[etcdops.LayerEtcd] = claimOf(m.Healthy && len(n.host.Endpoint.Alarms) == 0)
	}
}

func claimOf(works bool) etcdops.Claim {
	if works {
		return etcdops.ClaimWorking
	}
	return etcdops.ClaimFailing
}

// runsStaticPods reports whether etcd or the API server depends on the kubelet here. An idle kubelet beside an
// external etcd, or on a machine that has not joined yet, is no fault.
func (n *node) runsStaticPods() bool {
	_, api := n.Manifest(controlplane.APIServer)
	hasLostManifests := n.lacksEtcdManifest() && len(n.Components) > 0
	return api || n.host.API.Installed() || n.etcdIsPod() || hasLostManifests
}

func (n *node) etcdIsPod() bool { return n.host.Service.Pod() && !n.host.Service.Missing }

// report adds a cause. words names its texts in the catalogue: plane.WORDS.title, .why and, if it exists, .do.
// The result is valid until the next report.
func (n *node) report(layer etcdops.Layer, id, words string, args ...any) *etcdops.Cause {
	args = append(args, "node", n.Name)
	f := etcdops.Cause{
		Layer: layer, ID: id, Node: n.Name, Confidence: etcdops.Certain,
		Title: msg.M("plane."+words+".title", args...), Why: msg.M("plane."+words+".why", args...),
	}
	if do := "plane." + words + ".do"; msg.Known(do) {
		f.Do = []msg.Msg{msg.M(do, args...)}
	}
	n.layers[layer] = etcdops.ClaimFailing
	n.causes = append(n.causes, f)
	return &n.causes[len(n.causes)-1]
}

// grep returns the lines of a log that name something, such as a pod or a file.
func grep(log []controlplane.LogLine, name string) []controlplane.LogLine {
	return slices.DeleteFunc(slices.Clone(log), func(l controlplane.LogLine) bool { return !strings.Contains(l.Text, name) })
}

// findSign returns the lines of a log that show a sign.
func findSign(log []controlplane.LogLine, sign logrules.Sign) []controlplane.LogLine {
	return slices.DeleteFunc(slices.Clone(log), func(l controlplane.LogLine) bool { return !sign.In(l.Text) })
}

// recognize returns the lines of a program's log that match a rule of assets/rules/kubernetes.
func recognize(log []controlplane.LogLine, of logsource.Speaker, rule string) []controlplane.LogLine {
	return slices.DeleteFunc(slices.Clone(log), func(l controlplane.LogLine) bool {
		return !slices.ContainsFunc(logread.Recognize(of, []string{l.Text}), func(f logrules.Finding) bool { return f.ID == rule })
	})
}

// path returns a path of the node, below its root in a lab.
func (n *node) path(file string) string { return n.host.Root + file }

// startupTime is how long a component may run without being ready before that is a fault.
const startupTime = 45 * time.Second
