package planecheck

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/internal/sideeffect"
)

var layerOf = map[string]etcdops.Layer{
	controlplane.APIServer:         etcdops.LayerAPIServer,
	controlplane.ControllerManager: etcdops.LayerControllerManager,
	controlplane.Scheduler:         etcdops.LayerScheduler,
}

// componentCheck evaluates the API server, the controller manager and the scheduler.
type componentCheck struct{ *node }

func describeReply(r controlplane.Reply) string { return r.URL + ": " + r.Text }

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
	// With a certificate of another CA, it serves only the node's own clients, which have that CA too.
	case n.serves() && !slices.ContainsFunc(n.listCulprits(), func(f invariant.Culprit) bool {
		return f.Kind == invariant.Untrusted && f.Path == n.certs.pkiPath(servingLeaf+".crt")
	}):
		n.layers[etcdops.LayerAPIServer] = etcdops.ClaimWorking
	default:
		n.layers[etcdops.LayerAPIServer] = etcdops.ClaimUnknown
	}
	return failure, failed
}

func (n componentCheck) checkAPIServer() {
	const name, layer = controlplane.APIServer, etcdops.LayerAPIServer
	_, inPlace := n.Manifest(name)
	if !inPlace && !n.expects(name) {
		n.Ready, n.Read = controlplane.Reply{}, controlplane.Reply{} // Nobody is meant to listen there.
		if !n.host.Readyz.Asked {
			return
		}
	}
	failure, failed := n.recordAPIServerState()
	if n.checkEncryption() || !failed || n.checkEtcdServers() || n.isStopped(name) || n.isStopped(controlplane.Etcd) || n.waitsForEtcd() {
		return
	}
	// Operators restart the API servers one after the other in every rollout.
	if n.cluster.operated() && n.cluster.anyNode((*node).serves) {
		return
	}
	if !inPlace {
		n.report(layer, "apiserver-down", "not-ready").Cite("api", describeReply(failure)).Symptom = true
		return
	}
	n.reportComponent(name).Cite("api", describeReply(failure))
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
		if member == nil && etcdops.OnlyLocal(url) && n.lacksEtcdManifest() {
			member = n
		}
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

// listRightEtcdServers returns the URLs of the node's own member, or of all voters if etcd is no static pod.
func (n componentCheck) listRightEtcdServers() (urls []string) {
	for _, m := range n.cluster.facts.Members {
		if !m.Learner && (m.Node == n.Name || !n.etcdIsPod()) {
			urls = append(urls, m.ClientURLs...)
		}
	}
	return urls
}

// checkEtcdServers reports --etcd-servers at which no member is configured, and nobody accepts a connection.
func (n componentCheck) checkEtcdServers() bool {
	urls, dials := n.EtcdServers(), n.Details.EtcdDials
	unreachable := len(urls) > 0 && len(dials) == len(urls) && !n.cluster.operated() && n.layers[etcdops.LayerEtcd] != etcdops.ClaimFailing &&
		!slices.ContainsFunc(urls, func(url string) bool { return n.findMemberAt(url) != nil })
	if !unreachable && !slices.ContainsFunc(n.listCulprits(), blamesEtcdServers) {
		return false
	}
	right := n.listRightEtcdServers()
	m, _ := n.Manifest(controlplane.APIServer)
	flag, _ := m.Flag("etcd-servers")
	// After a move to an external etcd, the old members may still run with the state of that day.
	isOwn := slices.ContainsFunc(etcdops.HostsOf(urls), n.isMemberHost)
	isThisEtcd, words := isOwn || n.cluster.anyNode((*node).usesThisEtcd), "etcd-endpoint"
	if !isThisEtcd {
		words = "etcd-unreachable"
	}
	f := n.report(etcdops.LayerAPIServer, "apiserver-etcd-endpoint", words, "path", m.Path, "line", flag.Line, "urls", urls, "right", right)
	for _, dial := range dials {
		f.Cite("dial", describeReply(dial))
	}
	if !isThisEtcd || len(right) == 0 || flag.Line == 0 || slices.ContainsFunc(right, func(url string) bool { return !plainURL.MatchString(url) }) {
		return true
	}
	setting := "--etcd-servers=" + strings.Join(right, ",")
	f.Act(editFile(m.Path, fmt.Sprintf(`%ds#--etcd-servers=[^ "']*#%s#`, flag.Line, setting), "--etcd-servers="+flag.Value, setting), restartKubelet)
	// Two nodes seldom have the same typo, but do in the middle of such a move.
	if !isOwn && n.cluster.anyNode(func(peer *node) bool { return peer != n.node && slices.Equal(peer.EtcdServers(), urls) }) {
		f.Declare(sideeffect.New(sideeffect.EtcdServers, n.Name, "etcd-servers", "old", urls, "new", right))
	}
	return true
}

// usesThisEtcd reports whether the node's API server is configured with one of the members.
func (n *node) usesThisEtcd() bool {
	return slices.ContainsFunc(n.EtcdServers(), func(url string) bool { return n.findMemberAt(url) != nil })
}

// isMemberHost reports whether a host in one of this node's URLs is a machine with a member.
func (n *node) isMemberHost(host string) bool {
	return n.cluster.anyNode(func(other *node) bool {
		m, isMember := n.cluster.facts.MemberOf(other.host.Node)
		names := append(etcdops.HostsOf(slices.Concat(m.ClientURLs, m.PeerURLs)), other.host.Host.Hostname)
		isLocal := other == n && (host == "localhost" || net.ParseIP(host).IsLoopback())
		return isMember && (isLocal || slices.Contains(names, host) || other.host.HasAddress(host))
	})
}
