package etcdops

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Claim says whether something works. Only what was observed is working or failing.
type Claim string

// The values of a claim.
const (
	ClaimWorking Claim = "working"
	ClaimFailing Claim = "failing"
	ClaimUnknown Claim = "unknown"
)

// KubernetesState is the state of the control plane as a whole.
type KubernetesState string

// The states of a control plane.
const (
	KubernetesWorking  KubernetesState = "working"
	KubernetesDegraded KubernetesState = "degraded"
	KubernetesDown     KubernetesState = "down"
	// KubernetesAbsent means that these nodes have no control plane, as with external etcd.
	KubernetesAbsent  KubernetesState = "absent"
	KubernetesUnknown KubernetesState = "unknown"
)

// DataState says whether etcd serves the cluster's objects.
type DataState string

// The states of the data.
const (
	DataPresent DataState = "present"
	// DataEmpty covers a newly founded cluster too, however much its API servers have written since.
	DataEmpty   DataState = "empty"
	DataUnknown DataState = "unknown"
)

// Layer is a part of a control-plane node that can be broken.
type Layer string

// The layers, lowest first.
const (
	LayerRuntime           Layer = "runtime"
	LayerKubelet           Layer = "kubelet"
	LayerManifest          Layer = "manifest"
	LayerCertificates      Layer = "certificates"
	LayerEtcd              Layer = "etcd"
	LayerAPIServer         Layer = "apiserver"
	LayerControllerManager Layer = "controller-manager"
	LayerScheduler         Layer = "scheduler"
	LayerLoadBalancer      Layer = "load-balancer"
)

// Layers returns all layers, lowest first.
func Layers() []Layer {
	return []Layer{
		LayerRuntime, LayerKubelet, LayerManifest, LayerCertificates, LayerEtcd,
		LayerAPIServer, LayerControllerManager, LayerScheduler, LayerLoadBalancer,
	}
}

// KubernetesVerdict holds every claim about Kubernetes. Texts are rendered from it.
type KubernetesVerdict struct {
	State KubernetesState `json:"state"`
	// Writes says whether the administrator can write now: an API server passed a dry run, and its own writes reach etcd.
	Writes Claim `json:"writes"`
	// Deploys also needs the dry runs of a Deployment and a Pod, and a controller manager and a scheduler that hold their leases.
	Deploys Claim `json:"deploys"`
	// RenewsLeases says that the control plane's own writes reach etcd, whatever happens to a user's.
	RenewsLeases bool `json:"renews_leases,omitempty"`
	// Refusal quotes the API server where it refused a dry run, and none passed it.
	Refusal string           `json:"refusal,omitempty"`
	Data    DataState        `json:"data"`
	Nodes   []KubernetesNode `json:"nodes"`
}

// ShownLayers returns the layers that some node has, lowest first. It is empty where a table of them would only
// repeat the members: there is no control plane, and nothing but etcd is broken.
func (k KubernetesVerdict) ShownLayers() []Layer {
	telling := slices.ContainsFunc(k.Nodes, func(n KubernetesNode) bool {
		return n.Layers[LayerAPIServer] != "" || n.BrokenLayer != "" && n.BrokenLayer != LayerEtcd
	})
	return slices.DeleteFunc(Layers(), func(l Layer) bool {
		return !telling || !slices.ContainsFunc(k.Nodes, func(n KubernetesNode) bool { return n.Layers[l] != "" })
	})
}

// Fails reports whether a layer fails on some node.
func (k KubernetesVerdict) Fails(l Layer) bool {
	return slices.ContainsFunc(k.Nodes, func(n KubernetesNode) bool { return n.Layers[l] == ClaimFailing })
}

// IsBroken reports whether some layer fails on some node.
func (k KubernetesVerdict) IsBroken() bool { return slices.ContainsFunc(Layers(), k.Fails) }

// KubernetesNode holds the claims about one node's control plane.
type KubernetesNode struct {
	Node string `json:"node"`
	// API says whether the node's admin kubeconfig can read from its API server, past the cache.
	API Claim `json:"api"`
	// BrokenLayer is the lowest layer that was seen to be broken.
	BrokenLayer Layer `json:"broken_layer,omitempty"`
	// LacksQuorum means that its etcd runs in a cluster without quorum, which does not show that it is broken.
	LacksQuorum bool `json:"-"`
	// Layers holds the layers that the node has.
	Layers map[Layer]Claim `json:"layers,omitempty"`
	// LastChange is that of the files that configure the node's control plane.
	LastChange FileChange `json:"last_change,omitzero"`
	// Differences are where the node differs from all its peers.
	Differences []Difference `json:"differences,omitempty"`
	// Changes are where its files differ from those that have served, the newest first, if they were collected.
	Changes []change.File `json:"-"`
}

// Serves reports whether all the programs that the node has were seen to work.
func (n KubernetesNode) Serves() bool {
	return n.BrokenLayer == "" && len(n.Layers) > 0 && !slices.ContainsFunc(controlplane.StaticPods(), func(name string) bool {
		return n.Layers[FindLayer(name)] == ClaimUnknown
	})
}

// FindLayer returns the layer of a static pod, the kubelet or a container runtime. /etc/hosts leads to the load balancer.
func FindLayer(program string) Layer {
	layer := Layer(strings.TrimPrefix(program, "kube-"))
	switch {
	case program == change.Host:
		return LayerLoadBalancer
	case slices.Contains(Layers(), layer):
		return layer
	}
	return LayerRuntime
}

// FileChange is when a file was last written, moved or removed, by the operator's clock.
type FileChange struct {
	Path string    `json:"path"`
	Time time.Time `json:"time"`
}

// Difference is a flag, an image or a shared file of one node, beside that of a peer.
type Difference struct {
	Path string `json:"path"`
	// Setting is a flag with its dashes, or "image". It is empty for a file, whose value identifies its key.
	Setting   string `json:"setting,omitempty"`
	Value     string `json:"value"`
	Peer      string `json:"peer"`
	PeerValue string `json:"peer_value"`
}

func (d Difference) String() string {
	return strings.TrimSpace(d.Path+" "+d.Setting) + ": " + d.Value + "; on " + d.Peer + ": " + d.PeerValue
}

// Describe is String for a reader of any language.
func (d Difference) Describe() msg.Msg {
	return msg.M("evidence.differs", "what", strings.TrimSpace(d.Path+" "+d.Setting), "value", d.Value, "peer", d.Peer, "theirs", d.PeerValue)
}

// ListEdits returns the node's newest differences from what has served, a line for each file.
func (n KubernetesNode) ListEdits() []msg.Msg {
	const most = 2
	var lines []msg.Msg
	for _, c := range n.Changes[:min(len(n.Changes), most)] {
		lines = append(lines, msg.M("change.on-node", "node", n.Node, "change", c.Describe(), "lines", c.Summarize()))
	}
	return lines
}

// ListChanges returns the node's edits or else its last change, and its first differences from its peers, a line for each.
func (n KubernetesNode) ListChanges() []msg.Msg {
	const most = 3
	lines := n.ListEdits()
	if c := n.LastChange; c.Path != "" && len(lines) == 0 {
		lines = append(lines, msg.M("plane.last-change", "node", n.Node, "path", c.Path, "time", msg.Stamp(c.Time)))
	}
	for _, d := range n.Differences[:min(len(n.Differences), most)] {
		lines = append(lines, msg.M("plane.differs", "node", n.Node, "what", d.Describe()))
	}
	return lines
}

// LayerLabel returns the state of a layer in a word. The lowest broken layer stands out from its consequences.
func (n KubernetesNode) LayerLabel(l Layer) msg.Msg {
	switch {
	case n.Layers[l] == "":
		return msg.Raw("-")
	case l == LayerEtcd && n.LacksQuorum:
		return msg.M("state." + string(nodeops.StateNoQuorum))
	case l == n.BrokenLayer:
		return msg.M("plane.claim.lowest")
	}
	return msg.M("plane.claim." + string(n.Layers[l]))
}
