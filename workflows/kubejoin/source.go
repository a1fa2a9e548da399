// Package kubejoin decides what a kubeadm control-plane node without files gets, and from which peer.
//
// `kubeadm join` is not used. It writes the manifests from the cluster's stored config, without the flags that were added
// by hand, such as that for encryption at rest. It also needs the old Node deleted, and cannot be resumed.
package kubejoin

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	pkiDir         = "/etc/kubernetes/pki/"
	defaultRuntime = "unix:///run/containerd/containerd.sock"
)

// Source is a healthy peer, as the pattern for a node that joins.
type Source struct {
	Peer        nodeops.NodeFacts
	Plane       controlplane.Node
	Translation controlplane.Translation
	// Joined are the node's facts once it has its files, with etcd's manifest held.
	Joined nodeops.NodeFacts
	// Owner is the metadata of the member's WAL if the member keeps its data, and empty if it is replaced.
	Owner string
}

// Choose returns the source for a node, or why there is none.
func Choose(f etcdops.Facts, v etcdops.Verdict, node string) (Source, msg.Msg) {
	lack := msg.M("kubejoin.lack.peer")
	own, _ := f.NodeByName(node)
	for _, peer := range f.Nodes {
		plane, _ := f.ControlPlane.Node(peer.Node)
		if peer.Node == node || !isHealthy(f, v, plane) {
			continue
		}
		s := Source{Peer: peer, Plane: plane}
		if lack = s.explainUnfit(); !lack.Zero() {
			continue
		}
		if lack = s.foresee(f, own); lack.Zero() && !v.Quorum.Holds && !s.KeepsMember() {
			lack = msg.M("kubejoin.lack.quorum", "node", node)
		}
		if lack.Zero() {
			return s, lack
		}
	}
	return Source{}, lack
}

// isHealthy reports whether a node serves with all four static pods, and nothing in its files is blamed. Without
// quorum none serves, and a member that runs is enough.
func isHealthy(f etcdops.Facts, v etcdops.Verdict, plane controlplane.Node) bool {
	member, _ := v.MemberOn(plane.Name)
	lacksPod := func(name string) bool { m, ok := plane.Manifest(name); return !ok || m.Error != "" }
	isWrong := func(n etcdops.KubernetesNode) bool {
		return n.Node == plane.Name && slices.ContainsFunc([]etcdops.Layer{etcdops.LayerManifest, etcdops.LayerCertificates},
			func(layer etcdops.Layer) bool { return n.Layers[layer] == etcdops.ClaimFailing })
	}
	serves := member.Healthy && plane.Read.OK() || slices.Contains(f.ListPeersWithoutQuorum(v.Quorum), plane.Name)
	return serves && !slices.ContainsFunc(controlplane.StaticPods(), lacksPod) && !slices.ContainsFunc(v.Kubernetes.Nodes, isWrong)
}

// explainUnfit returns why the peer's files are not enough for another node; zero if they are.
func (s Source) explainUnfit() msg.Msg {
	api, _ := s.Plane.Manifest(controlplane.APIServer)
	etcd, _ := s.Plane.Manifest(controlplane.Etcd)
	dir, _ := etcd.ResolvePath(etcd.Value("data-dir"))
	isKubeadms := api.Value("client-ca-file") == pkiDir+"ca.crt" && etcd.Value("trusted-ca-file") == pkiDir+"etcd/ca.crt"
	switch {
	case !isKubeadms, s.Peer.Root != "", !path.IsAbs(dir), etcd.Value("wal-dir") != "", etcd.Value("initial-cluster") == "", s.FindVersion() == "":
		return msg.M("kubejoin.lack.layout", "node", s.Peer.Node)
	case !s.Plane.HasCAKey || !s.Plane.HasFrontProxyKey:
		return msg.M("kubejoin.lack.ca", "node", s.Peer.Node)
	}
	return msg.Msg{}
}

// foresee fills in what depends on the joining node, and returns what is unknown of it.
func (s *Source) foresee(f etcdops.Facts, own nodeops.NodeFacts) msg.Msg {
	joined, lack := f.SetUpLike(own, s.Peer)
	if !lack.Zero() {
		return lack
	}
	s.Translation = controlplane.Translation{From: identify(s.Peer), To: identify(joined)}
	api, _ := s.Plane.Manifest(controlplane.APIServer)
	if !s.Translation.IsValid() || api.Value("advertise-address") != s.Translation.From.Address || !own.HasAddress(s.Translation.To.Address) {
		return msg.M("kubejoin.lack.address", "node", own.Node, "peer", s.Peer.Node)
	}
	joined.Platform, joined.Versions = nodeops.PlatformKubeadm, nodeops.ToolVersions{Etcd: s.Peer.Endpoint.Version}
	joined.Service = nodeops.ServiceFacts{State: nodeops.ServiceStopped, Held: true, HeldByUs: true, SinceSeconds: -1}
	// Without a manifest only kubeadm's usual directory has been probed.
	if own.Data.Path == joined.Data.Path && own.Data.Exists {
		joined.Data, joined.WAL = own.Data, own.WAL
		if member, listed := f.MemberOf(own.Node); listed && own.HasLog() && !member.Learner {
			s.Owner = action.FormatOwner(member.ID, cmp.Or(s.Peer.Endpoint.ClusterID, s.Peer.Log.ClusterID))
		}
	}
	s.Joined = joined
	return msg.Msg{}
}

// identify returns a node's identity. kubeadm names a member after its Node.
func identify(n nodeops.NodeFacts) controlplane.Identity {
	return controlplane.Identity{Address: strings.Join(etcdops.HostsOf(n.Env.PeerURLs()), ","), Name: n.Env.Name()}
}

// KeepsMember reports whether the node's member starts again with its own data.
func (s Source) KeepsMember() bool { return s.Owner != "" }

var minorVersion = regexp.MustCompile(`:(v\d+\.\d+)\.`)

// FindVersion returns the minor version of the peer's API server, such as v1.34; empty if its image does not tell.
func (s Source) FindVersion() string {
	api, _ := s.Plane.Manifest(controlplane.APIServer)
	if found := minorVersion.FindStringSubmatch(api.Image); found != nil {
		return found[1]
	}
	return ""
}

// FindRuntime returns the socket of the peer's container runtime.
func (s Source) FindRuntime() string {
	if c := s.Plane.KubeletConfig; c != nil && c.Files["containerRuntimeEndpoint"] != "" {
		return c.Files["containerRuntimeEndpoint"]
	}
	switch s.Plane.Runtime.Name {
	case "crio.service":
		return "unix:///var/run/crio/crio.sock"
	case "cri-docker.service", "cri-dockerd.service":
		return "unix:///var/run/cri-dockerd.sock"
	}
	return defaultRuntime
}

// ListImages returns the images to copy: none unless the peer has containerd. The kubelet pulls them then.
func (s Source) ListImages() (images []string) {
	for _, name := range controlplane.StaticPods() {
		if m, _ := s.Plane.Manifest(name); s.Plane.Runtime.Name == "containerd.service" {
			images = append(images, m.Image)
		}
	}
	return images
}

// ListOtherPods returns the peer's further manifests, such as a load balancer's. Their config is not known, so they are not copied.
func (s Source) ListOtherPods() (files []string) {
	for _, m := range s.Plane.Manifests {
		if !slices.Contains(controlplane.StaticPods(), path.Base(m.Pod)) {
			files = append(files, m.Path)
		}
	}
	return files
}

// issued matches the files that kubeadm issues for each node.
var issued = regexp.MustCompile(`^/etc/kubernetes/((admin|controller-manager|scheduler)\.conf|pki/(apiserver(-etcd-client|-kubelet-client)?|front-proxy-client|etcd/(server|peer|healthcheck-client))\.(crt|key))$`)

// ListFiles returns the arguments of join-send.sh: each path behind its kind, which join-files.sh explains.
func (s Source) ListFiles() []string {
	var files, paths []string
	add := func(kind, file string) {
		if path.IsAbs(file) && !slices.Contains(paths, file) && !issued.MatchString(file) {
			files, paths = append(files, kind+":"+file), append(paths, file)
		}
	}
	for name := range strings.FieldsSeq("ca.crt ca.key sa.pub sa.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key") {
		add("shared", pkiDir+name)
	}
	for _, r := range s.Plane.References() {
		switch {
		case r.Unmounted, !slices.Contains(controlplane.StaticPods(), r.Reader):
		case invariant.IsShared(r), r.Holds == controlplane.ContentOther:
			add("shared", r.Path)
		default:
			add("own", r.Path)
		}
	}
	for name := range strings.FieldsSeq("config.yaml instance-config.yaml kubeadm-flags.env") {
		add("own", "/var/lib/kubelet/"+name)
	}
	etcd, _ := s.Plane.Manifest(controlplane.Etcd)
	add("own", path.Dir(etcd.Path))
	add("held", etcd.Path)
	for _, name := range controlplane.StaticPods()[1:] {
		m, _ := s.Plane.Manifest(name)
		add("pod", m.Path)
		for _, mount := range m.Mounts {
			// A log is no part of the config, and neither is a socket, which join-send.sh skips.
			if !strings.HasPrefix(mount.HostPath, "/var/log/") || path.Ext(mount.HostPath) == "" {
				add("own", mount.HostPath)
			}
		}
	}
	return files
}

// FormatInitialCluster returns the members with the joining one, until its addition gives the final list.
func (s Source) FormatInitialCluster(members []nodeops.Member) string {
	var entries []string
	joining := nodeops.Member{Name: s.Translation.To.Name, PeerURLs: s.Joined.Env.PeerURLs()}
	others := slices.DeleteFunc(slices.Clone(members), func(m nodeops.Member) bool { return m.Node == s.Joined.Node || !controlplane.IsPlainHost(m.Name) })
	for _, m := range append(others, joining) {
		for _, url := range m.PeerURLs {
			if plainURL.MatchString(url) {
				entries = append(entries, m.Name+"="+url)
			}
		}
	}
	return strings.Join(entries, ",")
}

// plainURL matches a URL that is safe to put into a sed script.
var plainURL = regexp.MustCompile(`^https?://[\w.:-]+$`)
