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
	"github.com/novatui/novatui/etcdops/logs/kuberules"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Finding is a cause in the control plane.
type Finding struct {
	etcdops.Cause
	Layer etcdops.Layer
	// BlocksEtcd says that etcd cannot be started, stopped or repaired on the node until this is fixed.
	BlocksEtcd bool
	// Stops lists the programs on the node that cannot work, or will not after a restart.
	Stops []string
	// HidesData says that etcd does not open the member's data, so that the data seems lost.
	HidesData bool
	// Renewable says that the procedure renew fixes it.
	Renewable bool
	// Reissued says that it does so by replacing a file that is missing or wrong, and not one that has expired.
	Reissued bool

	byHand []string
}

// StartsEtcdOnceFixed reports whether the fix lets the kubelet start or restart etcd on the data that was probed. A
// second manifest does not keep etcd from starting, but its removal restarts one that runs.
func (f *Finding) StartsEtcdOnceFixed(runs bool) bool {
	return slices.Contains(f.Stops, controlplane.Etcd) && !f.HidesData && (runs || f.ID != "manifest-duplicate")
}

// Result holds the claims about Kubernetes and the findings, lowest layer first.
type Result struct {
	Kubernetes etcdops.KubernetesVerdict
	Findings   []Finding
	// Consequences are the components that fail because of a finding.
	Consequences []etcdops.Cause
	// Threats are the warnings, such as those about certificates that expire soon.
	Threats []msg.Msg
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
	r := Result{Renewal: planRenewal(c.nodes), EtcdManifests: map[string][]action.Action{}}
	for _, n := range c.nodes {
		n.check()
		n.fixHomeCopyToo()
		n.renderCommands()
		r.EtcdManifests[n.Name] = n.etcdManifest
		r.Findings, r.Consequences = append(r.Findings, n.findings...), append(r.Consequences, n.listConsequences()...)
	}
	r.Findings = append(r.Findings, c.checkRefusal()...)
	slices.SortStableFunc(r.Findings, func(a, b Finding) int { return rank(a) - rank(b) })
	r.Kubernetes, r.Threats = c.claim(), slices.Concat(c.warnOfExpiry(), c.warnOfStaleCopies(), c.warnOfRenaming(), c.warnOfTimeouts(), c.warnOfStaleLeases())
	return r
}

// rank puts causes before symptoms, and lower layers before higher ones.
func rank(f Finding) int {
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
		c.nodes = append(c.nodes, &node{
			Node: plane, cluster: c, host: host, probed: probed && host.Reachable, layers: map[etcdops.Layer]etcdops.Claim{},
		})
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
	cluster  *cluster
	host     nodeops.NodeFacts
	probed   bool
	layers   map[etcdops.Layer]etcdops.Claim
	findings []Finding
	// etcdManifest is the node's entry in Result.EtcdManifests.
	etcdManifest []action.Action
}

// findStopping returns the first finding that keeps a program from working.
func (n *node) findStopping(program string) (Finding, bool) {
	if at := slices.IndexFunc(n.findings, func(f Finding) bool { return slices.Contains(f.Stops, program) }); at >= 0 {
		return n.findings[at], true
	}
	return Finding{}, false
}

func (n *node) isStopped(program string) bool {
	_, stopped := n.findStopping(program)
	return stopped
}

// stop records the programs that a wrong file or setting keeps from working. A member that serves is not blocked by it yet.
func (n *node) stop(f *Finding, programs ...string) {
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

// report adds a finding. words names its texts in the catalogue: plane.WORDS.title, .why and, if it exists, .do.
// The result is valid until the next report.
func (n *node) report(layer etcdops.Layer, id, words string, args ...any) *Finding {
	args = append(args, "node", n.Name)
	f := Finding{Layer: layer, Cause: etcdops.Cause{
		ID: id, Node: n.Name, Confidence: etcdops.Certain,
		Title: msg.M("plane."+words+".title", args...), Why: msg.M("plane."+words+".why", args...),
	}}
	if do := "plane." + words + ".do"; msg.Known(do) {
		f.Do = []msg.Msg{msg.M(do, args...)}
	}
	n.layers[layer] = etcdops.ClaimFailing
	n.findings = append(n.findings, f)
	return &n.findings[len(n.findings)-1]
}

func (f *Finding) cite(source, text string) *Finding {
	f.Evidence = append(f.Evidence, etcdops.Evidence{Source: etcdops.EvidenceSource(source), Node: f.Node, Text: text})
	return f
}

// citeWords is cite for evidence in our own words, which screens translate. Its text, which scripts read, is English.
func (f *Finding) citeWords(source string, words msg.Msg) *Finding {
	f.cite(source, msg.New("en").S(words))
	f.Evidence[len(f.Evidence)-1].Words = &words
	return f
}

// citeLog adds the last lines of a log, the newest first.
func (f *Finding) citeLog(source string, log []controlplane.LogLine) *Finding {
	const most = 2
	for i := len(log) - 1; i >= max(0, len(log)-most); i-- {
		f.cite(source, log[i].Text)
	}
	return f
}

// grep returns the lines of a log that contain any of the texts.
func grep(log []controlplane.LogLine, texts ...string) []controlplane.LogLine {
	return slices.DeleteFunc(slices.Clone(log), func(l controlplane.LogLine) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(l.Text, text) })
	})
}

// recognize returns the lines of a program's log that match a rule of assets/rules/kubernetes.
func recognize(log []controlplane.LogLine, of logsource.Speaker, rule string) []controlplane.LogLine {
	return slices.DeleteFunc(slices.Clone(log), func(l controlplane.LogLine) bool {
		return !slices.ContainsFunc(logread.Recognize(of, []string{l.Text}), func(f kuberules.Finding) bool { return f.ID == rule })
	})
}

// path returns a path of the node, below its root in a lab.
func (n *node) path(file string) string { return n.host.Root + file }

// startupTime is how long a component may run without being ready before that is a fault.
const startupTime = 45 * time.Second
