package planecheck

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/action"
	"github.com/novatui/novatui/internal/kube/controlplane"
	"github.com/novatui/novatui/internal/kube/invariant"
)

// This file finds the right content for a file or a setting: on a peer, or from the CA. It never takes kubeadm's defaults,
// which have another etcd version and lack the cluster's own flags.

// plainHost matches a host name or an IPv4 address, which is safe to put into a sed script.
var plainHost = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)

// findAddress returns the address under which the control plane knows the node; empty if etcd and the API server have
// different ones. An address that the node does not have is a fault, and does not count.
func (n *node) findAddress() string {
	member, _ := n.cluster.facts.MemberOf(n.host.Node)
	api, _ := n.Manifest(controlplane.APIServer)
	addresses := slices.Concat([]string{api.Value("advertise-address")}, etcdops.HostsOf(member.PeerURLs), etcdops.HostsOf(n.host.Env.PeerURLs()))
	if addresses = slices.Compact(slices.DeleteFunc(addresses, func(a string) bool { return !n.host.HasAddress(a) })); len(addresses) == 1 {
		return addresses[0]
	}
	return ""
}

// translation turns a peer's text into this node's, word by word.
type translation struct{ from, to []string }

// translateFrom returns the translation of a peer's address and host name; false if one of them is unknown.
func (n *node) translateFrom(peer *node) (translation, bool) {
	t := translation{
		from: []string{peer.findAddress(), strings.ToLower(peer.host.Host.Hostname)},
		to:   []string{n.findAddress(), strings.ToLower(n.host.Host.Hostname)},
	}
	plain := !slices.ContainsFunc(slices.Concat(t.from, t.to), func(word string) bool { return !plainHost.MatchString(word) })
	return t, plain && t.from[1] != t.to[1] && !n.cluster.hasTwoClusters()
}

var hostWord = regexp.MustCompile(`[\w.-]+`)

func (t translation) apply(value string) string {
	return hostWord.ReplaceAllStringFunc(value, func(word string) string {
		if at := slices.Index(t.from, word); at >= 0 {
			return t.to[at]
		}
		return word
	})
}

// ownLines matches the lines of a manifest or a kubelet config that differ between the nodes. In any other, such as an
// image or a token's issuer, a node's name means that node for everybody.
const ownLines = `advertise\|--listen-\|--bind-address=\|--name=\|--etcd-servers=[^,]*$\|^ *host:\|^address:\|^healthzBindAddress:`

// formatScript returns apply as a sed script. It drops the peer's identity at its cloud provider.
func (t translation) formatScript() string {
	const boundary = `[^[:alnum:]_.-]`
	script := []string{`/^providerID:/d`}
	for i, from := range t.from {
		from = strings.ReplaceAll(from, ".", `\.`)
		script = append(script, fmt.Sprintf(`/%[4]s/s#\(%[1]s\)%[2]s\(%[1]s\)#\1%[3]s\2#g`, boundary, from, t.to[i], ownLines),
			fmt.Sprintf(`/%[4]s/s#\(%[1]s\)%[2]s$#\1%[3]s#`, boundary, from, t.to[i], ownLines))
	}
	return strings.Join(script, "\n")
}

// listHealthyPeers returns the other nodes on which nothing is blamed and an API server serves.
func (n *node) listHealthyPeers() []*node {
	return slices.DeleteFunc(slices.Clone(n.cluster.nodes), func(peer *node) bool {
		return peer == n || !peer.probed || len(peer.listFaults()) > 0 || !peer.serves() || n.cluster.hasTwoClusters() || n.cluster.operated()
	})
}

// copyManifest returns the action that gives the node a healthy peer's manifest; none if there is no such peer.
func (n *node) copyManifest(name string) []action.Action {
	for _, peer := range n.listHealthyPeers() {
		m, ok := peer.Manifest(name)
		process, _ := peer.Component(name)
		t, translates := n.translateFrom(peer)
		if ok && m.Error == "" && translates && (process.Running || name == controlplane.Etcd && peer.host.Endpoint.Healthy) {
			file := n.path(n.host.Platform.Traits().Manifest(name))
			return []action.Action{{Kind: action.Copy, Path: file, Peer: peer.Name, Source: m.Path, Script: t.formatScript()}, restartKubelet}
		}
	}
	return nil
}

// copyEtcdManifest is copyManifest for a member that the cluster still lists. The copy is told to join the existing cluster,
// so it cannot bootstrap another one even if its data is lost later.
func (n *node) copyEtcdManifest() []action.Action {
	actions := n.copyManifest(controlplane.Etcd)
	own, listed := n.cluster.facts.MemberOf(n.host.Node)
	if len(actions) == 0 || !listed || !plainHost.MatchString(own.Name) || !n.cluster.etcdServes() {
		return nil
	}
	var members []string
	for _, m := range n.cluster.facts.Members {
		for _, url := range m.PeerURLs {
			members = append(members, m.Name+"="+url)
		}
	}
	peer, _ := n.cluster.facts.ControlPlane.Node(actions[0].Peer)
	m, _ := peer.Manifest(controlplane.Etcd)
	dir, unmounted := m.ResolvePath(m.Value("data-dir"))
	list := strings.Join(members, ",")
	if !plainValue.MatchString(list) || !path.IsAbs(dir) || unmounted || m.Value("wal-dir") != "" || m.Value("initial-cluster") == "" || peer.Root != "" {
		return nil
	}
	source, _ := n.cluster.facts.NodeByName(peer.Name)
	if actions[0].DataDir, actions[0].Owner = dir, formatWALMetadata(own.ID, source.Endpoint.ClusterID); actions[0].Owner == "" {
		return nil
	}
	actions[0].Script += "\n" + strings.Join([]string{
		`/^ *- --initial-cluster-state=/d`, `/^ *- --force-new-cluster/d`, `s#^\( *- --name=\).*#\1` + own.Name + `#`,
		`s#^\( *- --initial-cluster\)=.*#\1=` + list + `\` + "\n" + `\1-state=existing#`,
	}, "\n")
	return actions
}

// formatWALMetadata returns, in hexadecimal, the record near the start of each of a member's WAL files; empty for an invalid ID.
func formatWALMetadata(memberID, clusterID string) string {
	member, memberErr := strconv.ParseUint(memberID, 16, 64)
	cluster, clusterErr := strconv.ParseUint(clusterID, 16, 64)
	if memberErr != nil || clusterErr != nil {
		return ""
	}
	const memberField, clusterField = 1 << 3, 2 << 3 // etcdserverpb.Metadata
	return hex.EncodeToString(binary.AppendUvarint(append(binary.AppendUvarint([]byte{memberField}, member), clusterField), cluster))
}

// copyFile returns the actions that replace a blamed file with a peer's; none unless that is known to be right.
func (n *node) copyFile(fault invariant.Fault) []action.Action {
	file := strings.TrimPrefix(fault.Path, n.host.Root)
	peers := slices.DeleteFunc(n.listHealthyPeers(), func(peer *node) bool {
		there, _ := peer.File(peer.path(file))
		return there.State != controlplane.FilePresent
	})
	// A file that is intact in itself may be the right one, unless two peers agree against it.
	isDefective := slices.Contains([]invariant.Kind{invariant.Missing, invariant.Empty, invariant.WrongContent}, fault.Kind)
	if len(peers) == 0 || fault.Kind == invariant.Directory || !isDefective && len(peers) < 2 {
		return nil
	}
	copied := action.Action{Kind: action.Copy, Path: fault.Path, Peer: peers[0].Name, Source: peers[0].path(file)}
	t, translates := n.translateFrom(peers[0])
	switch {
	case fault.Path == n.Kubelet.Config && translates:
		copied.Script = t.formatScript()
	case invariant.IsShared(fault.Reference), isSharedConfig(fault.Reference):
	default:
		return nil
	}
	return append([]action.Action{copied}, n.reload(fault.Readers)...)
}

// isSharedConfig reports whether a file configures a static pod, such as an audit policy or the encryption keys.
func isSharedConfig(r controlplane.Reference) bool {
	return r.Holds == controlplane.ContentOther && r.Reader != kubelet
}

// issueKubeconfig returns the actions with which kubeadm writes one of its kubeconfigs anew; none if it cannot here.
// Certificates are left to renew: without the cluster's config, kubeadm would give them other names.
func (n *node) issueKubeconfig(fault invariant.Fault) []action.Action {
	name := strings.TrimSuffix(strings.TrimPrefix(fault.Path, n.path("/etc/kubernetes/")), ".conf")
	m, _ := n.Manifest(controlplane.APIServer)
	address, port := m.Value("advertise-address"), m.Value("secure-port")
	if !slices.Contains([]string{"admin", "controller-manager", "scheduler"}, name) || address == "" || port == "" ||
		!n.host.Platform.Traits().MakesCerts || !n.explainNoSigner(name).Zero() {
		return nil
	}
	args := []string{"init", "phase", "kubeconfig", name, "--apiserver-advertise-address", address, "--apiserver-bind-port", port}
	for _, other := range n.cluster.nodes {
		// The endpoint is the server of an intact admin.conf, where that is not the node's own API server.
		if other.Endpoint != "" && other.Endpoint != other.AdvertisedServer() && !other.isBlamed(other.path("/etc/"+adminConfig)) {
			args = append(args, "--control-plane-endpoint", strings.TrimPrefix(other.Endpoint, "https://"))
			break
		}
	}
	return append([]action.Action{{Kind: action.Issue, Path: fault.Path, Args: args}}, n.reload(fault.Readers)...)
}

// correctServer returns the actions that give a kubeconfig the server which it has on a healthy peer.
func (n *node) correctServer(fault invariant.Fault) []action.Action {
	own, _ := n.Cert(strings.TrimPrefix(fault.Path, n.host.Root+"/etc/"))
	for _, peer := range n.listHealthyPeers() {
		theirs, _ := peer.Cert(strings.TrimPrefix(fault.Path, n.host.Root+"/etc/"))
		t, translates := n.translateFrom(peer)
		if server := t.apply(theirs.Server); translates && server != own.Server && plainURL.MatchString(server) && plainURL.MatchString(own.Server) {
			edit := editFile(fault.Path, `s#^\( *server: \).*#\1`+server+"#", "server: "+own.Server, "server: "+server)
			return append([]action.Action{edit}, n.reload(fault.Readers)...)
		}
	}
	return nil
}

// copyImage returns the actions that fetch an image from a peer that runs it.
func (n *node) copyImage(name, image string) []action.Action {
	for _, peer := range n.listHealthyPeers() {
		m, _ := peer.Manifest(name)
		if m.Image == image && !slices.Contains(peer.Details.WithoutImage, name) && plainValue.MatchString(image) &&
			n.Runtime.Name == "containerd.service" && peer.Runtime.Name == n.Runtime.Name {
			return []action.Action{{Kind: action.CopyImage, Name: image, Peer: peer.Name}, restartKubelet}
		}
	}
	return nil
}
