package planecheck

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/controlplane"
	"github.com/novatui/novatui/internal/kube/speaker"
	"github.com/novatui/novatui/remote"
)

var layerOf = map[string]etcdops.Layer{
	controlplane.APIServer:         etcdops.LayerAPIServer,
	controlplane.ControllerManager: etcdops.LayerControllerManager,
	controlplane.Scheduler:         etcdops.LayerScheduler,
}

func describeReply(r controlplane.Reply) string { return r.URL + ": " + r.Text }

// advertisedServer returns the URL at which other machines reach the node's API server; empty if unknown.
func (n *node) advertisedServer() string {
	m, _ := n.Manifest(controlplane.APIServer)
	if m.Value("advertise-address") == "" || m.Value("secure-port") == "" {
		return ""
	}
	return "https://" + net.JoinHostPort(m.Value("advertise-address"), m.Value("secure-port"))
}

// findAPIFailure returns the reply that shows the API server failing.
func (n *node) findAPIFailure() (controlplane.Reply, bool) {
	switch {
	case n.Ready.Failed():
		return n.Ready, true
	case n.Read.Failed():
		return n.Read, true
	case !n.Ready.OK() && !n.Read.OK() && n.Ready.Failure != controlplane.FailureTunnel && n.host.Readyz.Asked && !n.host.Readyz.OK:
		return controlplane.Reply{URL: "/readyz", Text: n.host.Readyz.Answer}, true
	}
	return controlplane.Reply{}, false
}

// recordAPIServerState sets the state of the API server's layer, and returns the request that failed, if any.
func (n *node) recordAPIServerState() (controlplane.Reply, bool) {
	failure, failed := n.findAPIFailure()
	switch {
	case failed:
		n.layers[etcdops.LayerAPIServer] = etcdops.ClaimFailing
	case n.serves():
		n.layers[etcdops.LayerAPIServer] = etcdops.ClaimWorking
	default:
		n.layers[etcdops.LayerAPIServer] = etcdops.ClaimUnknown
	}
	return failure, failed
}

func (n *node) checkAPIServer() {
	const name, layer = controlplane.APIServer, etcdops.LayerAPIServer
	_, inPlace := n.Manifest(name)
	if !inPlace && !n.expects(name) {
		n.Ready, n.Read = controlplane.Reply{}, controlplane.Reply{} // Nobody is meant to listen there.
		if !n.host.Readyz.Asked {
			return
		}
	}
	failure, failed := n.recordAPIServerState()
	if n.checkEncryption() || !failed || n.checkEtcdServers() || slices.Contains(n.explained, name) || n.waitsForEtcd() {
		return
	}
	// Operators restart the API servers one after the other in every rollout.
	if n.cluster.operated() && n.cluster.anyNode((*node).serves) {
		return
	}
	if !inPlace {
		n.report(layer, "apiserver-down", "not-ready").cite("api", describeReply(failure))
		return
	}
	n.reportComponent(name).cite("api", describeReply(failure))
}

// waitsForEtcd reports whether etcd explains a failing API server: the cluster does not serve, or the members that this
// API server uses do not.
func (n *node) waitsForEtcd() bool {
	if !n.cluster.etcdServes() || n.cluster.etcdRejectsWrites() {
		return true
	}
	urls := n.EtcdServers()
	return len(urls) > 0 && !slices.ContainsFunc(urls, func(url string) bool {
		member := n.findMemberAt(url)
		return member == nil || member.layers[etcdops.LayerEtcd] == etcdops.ClaimWorking
	})
}

// findMemberAt returns the node whose etcd is configured to listen at a URL, as seen from this node.
func (n *node) findMemberAt(url string) *node {
	for _, other := range n.cluster.nodes {
		urls := slices.Concat(other.host.Env.ClientURLs(), strings.Split(other.host.Env.Values["ETCD_LISTEN_CLIENT_URLS"], ","))
		if m, ok := n.cluster.facts.MemberOf(other.host.Node); ok {
			urls = append(urls, m.ClientURLs...)
		}
		if (other == n || !etcdops.OnlyLocal(url)) && slices.Contains(urls, url) {
			return other
		}
	}
	return nil
}

// checkEtcdServers reports --etcd-servers at which no member is configured, and nobody accepts a connection.
func (n *node) checkEtcdServers() bool {
	urls, dials := n.EtcdServers(), n.Details.EtcdDials
	if len(urls) == 0 || len(dials) < len(urls) || n.cluster.operated() || slices.ContainsFunc(urls, func(url string) bool { return n.findMemberAt(url) != nil }) {
		return false
	}
	var right []string
	for _, m := range n.cluster.facts.Members {
		if !m.Learner && (m.Node == n.Name || !n.etcdIsPod()) {
			right = append(right, m.ClientURLs...)
		}
	}
	m, _ := n.Manifest(controlplane.APIServer)
	flag, _ := m.Flag("etcd-servers")
	f := n.report(etcdops.LayerAPIServer, "apiserver-etcd-endpoint", "etcd-endpoint", "path", m.Path, "line", flag.Line, "urls", urls, "right", right)
	for _, dial := range dials {
		f.cite("dial", describeReply(dial))
	}
	if len(right) > 0 && flag.Line > 0 && !slices.ContainsFunc(right, func(url string) bool { return !plainURL.MatchString(url) }) {
		f.fix(n.editManifest(m, fmt.Sprintf(`%ds#--etcd-servers=[^ "]*#--etcd-servers=%s#`, flag.Line, strings.Join(right, ",")))...)
	}
	return true
}

// checkEncryption reports Secrets that the API server cannot decrypt. One that has reloaded its keys stays ready and
// lists Secrets from its cache, so the key names in etcd are compared too.
func (n *node) checkEncryption() bool {
	m, inPlace := n.Manifest(controlplane.APIServer)
	if !inPlace || m.Error != "" || n.cluster.operated() {
		return false
	}
	var missing []string
	if _, configured := m.Flag("encryption-provider-config"); !configured || len(n.host.KeyNames) > 0 {
		missing = slices.DeleteFunc(slices.Clone(n.cluster.facts.ControlPlane.Keys), func(key string) bool { return slices.Contains(n.host.KeyNames, key) })
	}
	attempt, _ := n.Attempt(controlplane.APIServer)
	logged := recognize(attempt.Log, speaker.APIServer, "encryption-key-missing")
	if len(missing) == 0 && len(logged) == 0 {
		return false
	}
	file := cmp.Or(n.host.KeyFile, m.Path)
	f := n.report(etcdops.LayerAPIServer, "encryption-key-missing", "encryption", "path", file)
	f.DoNot = []msg.Msg{msg.M("plane.encryption.dont")}
	if len(missing) > 0 {
		f.cite("etcd", fmt.Sprintf("Secrets are encrypted with %s; keys in %s: %s",
			strings.Join(missing, ", "), file, cmp.Or(strings.Join(n.host.KeyNames, ", "), "none")))
	}
	f.citeLog(controlplane.APIServer, logged)
	for _, other := range n.cluster.nodes {
		if len(missing) > 0 && !slices.ContainsFunc(missing, func(key string) bool { return !slices.Contains(other.host.KeyNames, key) }) {
			f.Do = append(f.Do, msg.M("plane.encryption.other", "node", other.host.Node, "path", other.host.KeyFile))
			break
		}
	}
	return true
}

// dependencyErrors are those of a component that exits because etcd or the API server is away.
var dependencyErrors = []string{
	"error creating storage factory", "Error creating leases", "leaderelection lost", "Leaderelection lost", "context deadline exceeded",
	"connection refused", "failed to wait for apiserver being healthy", "etcdserver: ",
}

// reportComponent reports a static pod that fails although the layers below it work.
func (n *node) reportComponent(name string) *Finding {
	layer := layerOf[name]
	id := string(layer) + "-down"
	m, _ := n.Manifest(name)
	args := []any{"name", name, "path", m.Path}
	process, _ := n.Component(name)
	attempt, created := n.Attempt(name)
	status := fmt.Sprintf("container exited with code %d after %d restarts", attempt.ExitCode, attempt.Restarts)
	last := attempt.Log[max(0, len(attempt.Log)-1):]
	blocked := grep(grep(n.Details.KubeletLog, name), "ImagePull", "ErrImage", "CreatePodSandbox", "RunContainerError", "CreateContainer", "MountVolume")
	switch {
	case !process.Running && len(blocked) > 0:
		return n.report(layer, id, "not-started", args...).citeLog("kubelet", blocked)
	case attempt.Exited && (len(last) == 0 || attempt.ExitCode == 0 || attempt.ExitCode > 128 || len(grep(last, dependencyErrors...)) > 0):
		f := n.report(layer, id, "back-off", args...).cite("runtime", status).citeLog(name, last).fix(restartKubelet)
		f.Confidence = etcdops.Likely
		return f
	case attempt.Exited:
		return n.report(layer, id, "crashes", args...).citeLog(name, attempt.Log).cite("runtime", status)
	case !created || !process.Running || process.Younger(startupTime) || n.etcdJustStarted():
		f := n.report(layer, id, "starting", args...).citeLog(name, attempt.Log)
		f.Confidence = etcdops.Possible
		return f
	}
	f := n.report(layer, id, "stuck", args...).citeLog(name, attempt.Log).fix(restartContainers(name))
	f.Confidence = etcdops.Likely
	return f
}

func (n *node) etcdJustStarted() bool {
	since := n.host.Service.SinceSeconds
	return since >= 0 && time.Duration(since)*time.Second < startupTime
}

// checkController evaluates the controller manager or the scheduler. Standbys show nothing but their process, so a
// running one counts as working only while some instance renews the lease.
func (n *node) checkController(name string) {
	layer := layerOf[name]
	process, _ := n.Component(name)
	if _, inPlace := n.Manifest(name); !inPlace && !n.expects(name) || n.cluster.operated() {
		return
	}
	n.layers[layer] = claimOf(process.Running)
	if lease, ok := n.cluster.facts.ControlPlane.Lease(name); process.Running && (!ok || !n.cluster.facts.LeaseRenewed(lease)) {
		n.layers[layer] = etcdops.ClaimUnknown
	}
	attempt, _ := n.Attempt(name)
	rejected := grep(attempt.Log, "Unauthorized", "x509: ", "no such host")
	api, _ := n.Component(controlplane.APIServer)
	switch {
	case slices.Contains(n.explained, name):
		if _, expired := n.findExpired("kubernetes/" + string(layer) + ".conf"); expired && len(rejected) > 0 {
			n.layers[layer] = etcdops.ClaimFailing
		}
	case !n.serves() || !n.cluster.etcdServes() || n.cluster.etcdRejectsWrites():
	case !process.Running, len(rejected) > 0 && !api.Younger(startupTime):
		n.reportComponent(name)
	}
}

// checkBalancer reports an endpoint that fails although the node's own API server serves.
func (n *node) checkBalancer() {
	const layer = etcdops.LayerLoadBalancer
	if n.Balancer.URL == "" || !n.hasAPIServer() {
		return
	}
	switch {
	case n.Balancer.Status != 0 && !n.Balancer.Failed():
		n.layers[layer] = etcdops.ClaimWorking
		return
	case !n.Balancer.Failed() || !n.serves():
		n.layers[layer] = etcdops.ClaimUnknown
		return
	}
	f := n.report(layer, "load-balancer-down", "balancer", "endpoint", n.Endpoint,
		"config", remote.Quote(n.path("/etc/kubernetes/admin.conf")), "server", remote.Quote(n.LocalServer())).cite("endpoint", describeReply(n.Balancer))
	if n.cluster.anyNode(func(other *node) bool { return !other.host.Reachable || other.hasAPIServer() && !other.serves() }) {
		f.Confidence = etcdops.Likely // It may only lead to the API server that is down.
	}
	for _, unit := range n.Details.Balancers {
		if unit.Down() && unit.File == "enabled" {
			f.cite("unit", describeUnit(unit)).fix(startUnit(unit)...)
		}
	}
}
