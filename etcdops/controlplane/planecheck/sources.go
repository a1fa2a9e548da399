package planecheck

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// sources finds the right content for a file or a setting: on a peer, on the node, or from the CA. It never takes kubeadm's defaults,
// which have another etcd version and lack the cluster's own flags.
type sources struct{ *node }

func (n *node) sources() sources { return sources{n} }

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

// translateFrom returns the translation of a peer's address and host name; false if one of them is unknown.
func (n sources) translateFrom(peer *node) (controlplane.Translation, bool) {
	identify := func(n *node) controlplane.Identity {
		return controlplane.Identity{Address: n.findAddress(), Name: strings.ToLower(n.host.Host.Hostname)}
	}
	t := controlplane.Translation{From: identify(peer), To: identify(n.node)}
	return t, t.IsValid() && !n.cluster.hasTwoClusters()
}

// listHealthyPeers returns the other nodes on which nothing is blamed and an API server serves.
func (n sources) listHealthyPeers() []*node {
	return slices.DeleteFunc(slices.Clone(n.cluster.nodes), func(peer *node) bool {
		return peer == n.node || !peer.probed || len(peer.listCulprits()) > 0 || !peer.serves() || n.cluster.hasTwoClusters() || n.cluster.operated()
	})
}

// copyEtcdManifest is copyManifest for a member that the cluster still lists.
func (n sources) copyEtcdManifest() []action.Action {
	actions := n.copyManifest(controlplane.Etcd)
	own, listed := n.cluster.facts.MemberOf(n.host.Node)
	if len(actions) == 0 || !listed || !controlplane.IsPlainHost(own.Name) || !n.cluster.etcdServes() {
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
	if actions[0].DataDir, actions[0].Owner = dir, action.FormatOwner(own.ID, source.Endpoint.ClusterID); actions[0].Owner == "" {
		return nil
	}
	actions[0].Script += "\n" + action.FormatJoinScript(own.Name, list)
	return actions
}

// copyFile returns the actions that replace a blamed file with a peer's; none unless that is known to be right.
func (n sources) copyFile(culprit invariant.Culprit) []action.Action {
	file := strings.TrimPrefix(culprit.Path, n.host.Root)
	peers := slices.DeleteFunc(n.listHealthyPeers(), func(peer *node) bool {
		there, _ := peer.File(peer.path(file))
		return there.State != controlplane.FilePresent
	})
	// A file that is intact in itself may be the right one, unless two peers agree against it.
	isDefective := slices.Contains([]invariant.Kind{invariant.Missing, invariant.Empty, invariant.WrongContent}, culprit.Kind)
	if len(peers) == 0 || culprit.Kind == invariant.Directory || !isDefective && len(peers) < 2 {
		return nil
	}
	copied := action.Action{Kind: action.Copy, Path: culprit.Path, Peer: peers[0].Name, Source: peers[0].path(file)}
	t, translates := n.translateFrom(peers[0])
	switch {
	case culprit.Path == n.Kubelet.Config && translates:
		copied.Script = t.FormatScript()
	case invariant.IsShared(culprit.Reference), isSharedConfig(culprit.Reference):
	default:
		return nil
	}
	return slices.Concat([]action.Action{copied}, n.copyKeyOf(culprit.Path, peers[0]), n.fixes.reload(culprit.Readers))
}

// copyKeyOf returns the action that replaces the key beside a CA's certificate, if the node has another one and the peer the right one.
func (n sources) copyKeyOf(cert string, peer *node) []action.Action {
	base, isCert := strings.CutSuffix(cert, ".crt")
	own, _ := n.File(base + ".key")
	theirs, _ := peer.File(peer.path(strings.TrimPrefix(own.Path, n.host.Root)))
	if !isCert || own.Credentials == nil || theirs.Credentials == nil || own.Credentials.Key == theirs.Credentials.Key {
		return nil
	}
	if ca := peer.certs.readCerts(peer.path(strings.TrimPrefix(cert, n.host.Root))); len(ca) == 0 || controlplane.IdentifyKey(ca[0].PublicKey) != theirs.Credentials.Key {
		return nil
	}
	return []action.Action{{Kind: action.Copy, Path: own.Path, Peer: peer.Name, Source: theirs.Path}}
}

// isSharedConfig reports whether a file configures a static pod, such as an audit policy or the encryption keys.
func isSharedConfig(r controlplane.Reference) bool {
	return r.Holds == controlplane.ContentOther && r.Reader != kubelet
}

// issueKubeconfig returns the actions with which kubeadm writes one of its kubeconfigs anew; none if it cannot here.
// Certificates are left to renew: without the cluster's config, kubeadm would give them other names.
func (n sources) issueKubeconfig(culprit invariant.Culprit) []action.Action {
	name := strings.TrimSuffix(strings.TrimPrefix(culprit.Path, n.path("/etc/kubernetes/")), ".conf")
	m, _ := n.Manifest(controlplane.APIServer)
	address, port := m.Value("advertise-address"), m.Value("secure-port")
	nodeName, isNamed := n.findNodeName()
	if !slices.Contains([]string{"admin", "controller-manager", "scheduler"}, name) && (name != kubelet || !isNamed) || address == "" || port == "" || !n.mayIssue(name) {
		return nil
	}
	args := []string{"init", "phase", "kubeconfig", name, "--apiserver-advertise-address", address, "--apiserver-bind-port", port}
	for _, other := range n.cluster.nodes {
		// The endpoint is the server of an intact admin.conf, where that is not the node's own API server.
		if other.Endpoint != "" && other.Endpoint != other.AdvertisedServer() && !other.certs.isBlamed(other.path("/etc/"+adminConfig)) {
			args = append(args, "--control-plane-endpoint", strings.TrimPrefix(other.Endpoint, "https://"))
			break
		}
	}
	if name == kubelet {
		args = append(args, "--node-name", nodeName)
	}
	return append([]action.Action{{Kind: action.Issue, Path: culprit.Path, Args: args}}, n.fixes.reload(culprit.Readers)...)
}

// findNodeName returns the name of the node's Node. kubeadm names a member after it, so it is taken as known where the
// member and the kubelet agree.
func (n sources) findNodeName() (string, bool) {
	name := n.host.Env.Name()
	return name, n.etcdIsPod() && name == cmp.Or(n.KubeletFlags.Name, strings.ToLower(n.host.Host.Hostname)) && controlplane.IsPlainHost(name)
}

// issueKubeletCert returns the actions that replace the kubelet's lost client certificate.
func (n sources) issueKubeletCert(culprit invariant.Culprit) []action.Action {
	name, isNamed := n.findNodeName()
	if path.Base(culprit.Path) != kubeletRotated || !isNamed || n.findAddress() == "" || !n.mayIssue(kubelet) {
		return nil
	}
	args := []string{"init", "phase", "kubeconfig", kubelet, "--node-name", name, "--apiserver-advertise-address", n.findAddress()}
	target := path.Join(path.Dir(culprit.Path), "kubelet-client-novatui.pem")
	return []action.Action{{Kind: action.Issue, Path: culprit.Path, Target: target, Args: args}, restartKubelet}
}

// mayIssue reports whether the node's kubeadm can sign a credential, with a CA that is not in doubt.
func (n sources) mayIssue(name string) bool {
	return n.host.Platform.Traits().MakesCerts && n.certs.explainNoSigner(name).Zero() && !n.certs.isBlamed(n.certs.pkiPath("ca.crt")) && !n.certs.isBlamed(n.certs.pkiPath("ca.key"))
}

// correctServer returns the actions that give a kubeconfig the server which it has on a healthy peer. Without such a peer
// it gets the node's own API server, or for admin.conf the kubelet's server, which may be a load balancer.
func (n sources) correctServer(culprit invariant.Culprit) []action.Action {
	file := strings.TrimPrefix(culprit.Path, n.host.Root+"/etc/")
	own, _ := n.Cert(file)
	var servers []string
	for _, peer := range n.listHealthyPeers() {
		theirs, _ := peer.Cert(file)
		if t, translates := n.translateFrom(peer); translates {
			servers = append(servers, t.Apply(theirs.Server))
		}
	}
	if kubelets, _ := n.Cert(kubeletConfig); len(servers) == 0 && file == adminConfig && !n.certs.isBlamed(kubelets.Path) {
		servers = append(servers, kubelets.Server)
	}
	if len(servers) == 0 && n.serves() {
		servers = append(servers, n.AdvertisedServer())
	}
	for _, server := range servers {
		if server != own.Server && plainURL.MatchString(server) && plainURL.MatchString(own.Server) {
			edit := editFile(culprit.Path, `s#^\( *server: \).*#\1`+server+"#", "server: "+own.Server, "server: "+server)
			return append([]action.Action{edit}, n.fixes.reload(culprit.Readers)...)
		}
	}
	return nil
}

// copyImage returns the actions that fetch an image from a peer that runs it. That peer need not serve: it may be waiting
// for this node's vote.
func (n sources) copyImage(name, image string) []action.Action {
	peers := slices.DeleteFunc(slices.Clone(n.cluster.nodes), func(peer *node) bool {
		m, _ := peer.Manifest(name)
		hasIt := m.Image == image && !slices.Contains(peer.Details.WithoutImage, name) && peer.Details.CRIError == ""
		return peer == n.node || !hasIt || !peer.Runtime.Up() || peer.Runtime.Name != n.Runtime.Name
	})
	if len(peers) == 0 || n.Runtime.Name != containerdUnit || !plainValue.MatchString(image) || n.cluster.operated() {
		return nil
	}
	peer := peers[max(0, slices.IndexFunc(peers, (*node).serves))]
	return []action.Action{{Kind: action.CopyImage, Name: image, Peer: peer.Name}, restartKubelet}
}

// plainValue matches a value that is safe to put into a sed script.
var plainValue = regexp.MustCompile(`^[\w./:,@=-]+$`)

// namesPeer reports whether the peer's value has the peer's own name or address, and so must not be copied.
func (n sources) namesPeer(d etcdops.Difference) bool {
	peer, _ := n.cluster.facts.NodeByName(d.Peer)
	return strings.Contains(d.PeerValue, peer.Host.Hostname) ||
		slices.ContainsFunc(peer.Host.Addresses, func(a nodeops.AddressFacts) bool { return strings.Contains(d.PeerValue, a.IP) })
}

func (c *cluster) findPeer(d etcdops.Difference) *node {
	return c.nodes[slices.IndexFunc(c.nodes, func(peer *node) bool { return peer.Name == d.Peer })]
}

// fixLikePeer adds the actions that give a flag or the image its value on the peers, with this node's name and address.
func (n sources) fixLikePeer(f *etcdops.Cause, d etcdops.Difference) {
	if n.namesPeer(d) {
		t, translates := n.translateFrom(n.cluster.findPeer(d))
		if d.PeerValue = t.Apply(d.PeerValue); !translates || n.namesPeer(d) {
			return
		}
	}
	f.Act(n.setValue(invariant.Correction{File: d.Path, Setting: d.Setting, Old: d.Value, New: d.PeerValue})...)
}

// worksOnPeer reports whether a healthy peer has the very value that the fault's correction would change in a manifest.
func (n sources) worksOnPeer(culprit invariant.Culprit) bool {
	c := culprit.Correction
	return slices.ContainsFunc(n.listHealthyPeers(), func(peer *node) bool {
		t, _ := n.translateFrom(peer)
		return slices.ContainsFunc(peer.Manifests, func(m controlplane.Manifest) bool {
			return m.Path == c.File && t.Apply(m.Value(strings.TrimPrefix(c.Setting, "--"))) == c.Old
		})
	})
}

// setValue returns the actions that change a flag or a key in a manifest or in the kubelet's config.
func (n sources) setValue(c invariant.Correction) []action.Action {
	isManifest := slices.ContainsFunc(n.Manifests, func(m controlplane.Manifest) bool { return m.Path == c.File })
	if !isManifest && c.File != n.Kubelet.Config || n.etcdMustStayDown() || !plainValue.MatchString(c.Setting+c.Old+c.New) {
		return nil
	}
	key := c.Setting + ": "
	if strings.HasPrefix(c.Setting, "--") {
		key = c.Setting + "="
	}
	return []action.Action{editFile(c.File, "s#"+key+strings.ReplaceAll(c.Old, ".", `\.`)+"#"+key+c.New+"#", key+c.Old, key+c.New), restartKubelet}
}

// regenerateManifest returns the commands with which kubeadm writes a manifest from the cluster's own configuration,
// which needs a working API server. None are safe for an API server whose encryption settings may have been added by hand.
func (n sources) regenerateManifest(name string) []string {
	source := slices.IndexFunc(n.cluster.nodes, func(other *node) bool { return other.Read.OK() })
	encrypts := len(n.cluster.facts.ControlPlane.Keys) > 0 || n.cluster.anyNode(func(other *node) bool { return other.host.KeyFile != "" })
	if source < 0 || n.host.Host.Kubeadm == "" || name == controlplane.APIServer && encrypts {
		return nil
	}
	server, address := n.cluster.nodes[source].AdvertisedServer(), etcdops.HostsOf(n.host.Env.PeerURLs())
	if server == "" || len(address) == 0 {
		return nil
	}
	m, _ := n.cluster.nodes[source].Manifest(controlplane.APIServer)
	config := remote.Quote(n.fixes.backupOf(n.path("/etc/kubernetes/kubeadm.yaml")))
	return []string{
		"kubectl --kubeconfig " + remote.Quote(n.path("/etc/kubernetes/admin.conf")) + " --server " + remote.Quote(server) +
			" -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' > " + config,
		"printf -- " + remote.Quote(`---\n%s\nkind: InitConfiguration\nlocalAPIEndpoint: {advertiseAddress: "%s", bindPort: %s}\n`) +
			` "$(grep '^apiVersion:' ` + config + `)" ` + remote.Quote(address[0]) + " " + remote.Quote(m.Value("secure-port")) + " >> " + config,
		"kubeadm init phase control-plane " + strings.TrimPrefix(name, "kube-") + " --config " + config,
	}
}
