// Package controlplane collects facts about the Kubernetes control plane of a node: container runtime,
// kubelet, static pod manifests, certificates, API server and load balancer. It only reads, and its facts
// hold no key or token. Package planecheck evaluates them.
package controlplane

import (
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// The components that run as static pods.
const (
	Etcd              = "etcd"
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
)

// Facts describes the control plane of a cluster. It is zero where it was not probed.
type Facts struct {
	// Nodes are those on which the probe ran to its end.
	Nodes []Node `json:"nodes,omitempty"`
	// ReadAt is when Leases and Keys were read from etcd, by the operator's clock; zero if they were not.
	ReadAt time.Time `json:"read_at,omitzero"`
	Leases []Lease   `json:"leases,omitempty"`
	// Keys are the names of the keys with which a sample of the Secrets is encrypted.
	Keys []string `json:"keys,omitempty"`
}

// Node returns the facts of a node.
func (f Facts) Node(name string) (Node, bool) {
	return lists.Find(f.Nodes, func(n Node) bool { return n.Name == name })
}

// Lease returns the lease of that name.
func (f Facts) Lease(name string) (Lease, bool) {
	return lists.Find(f.Leases, func(l Lease) bool { return l.Name == name })
}

// Lease is a lease that a component of the control plane renews.
type Lease struct {
	Name string `json:"name"`
	// Host is the host name of its holder, and Renewed is by that host's clock.
	Host    string    `json:"host,omitempty"`
	Renewed time.Time `json:"renewed,omitzero"`
	// Acquired is when its holder took it; zero if unknown.
	Acquired time.Time `json:"acquired,omitzero"`
}

// Node describes the control plane of one node.
type Node struct {
	Name string `json:"name"`
	// Root is the directory that holds the files of a lab's node.
	Root       string      `json:"root,omitempty"`
	Kubelet    Unit        `json:"kubelet,omitzero"`
	Runtime    Unit        `json:"runtime,omitzero"`
	Manifests  []Manifest  `json:"manifests,omitempty"`
	Components []Component `json:"components,omitempty"`
	Certs      []Cert      `json:"certs,omitempty"`
	// Files are those of kubeadm, and those that the configuration names.
	Files []File `json:"files,omitempty"`
	// HasCAKey says that kubeadm can sign certificates on this node.
	HasCAKey bool `json:"has_ca_key,omitempty"`
	// HasFrontProxyKey says the same of the front proxy's client certificate, which has its own CA.
	HasFrontProxyKey bool `json:"has_front_proxy_key,omitempty"`
	// IssuingConfig is the part of the cluster's kubeadm config that certificates are issued from. It is read from the
	// member's data while no API server responds.
	IssuingConfig string `json:"issuing_config,omitempty"`
	// KubeletConfig is nil if /var/lib/kubelet/config.yaml does not exist.
	KubeletConfig *KubeletConfig `json:"kubelet_config,omitempty"`
	// KubeletFlags is zero unless the kubelet runs.
	KubeletFlags KubeletFlags `json:"kubelet_flags,omitzero"`
	// SystemdCgroup is containerd's setting of that name: "true", "false", or empty if it is not set.
	SystemdCgroup string `json:"systemd_cgroup,omitempty"`

	// Server is the URL of the node's own API server where no manifest has it.
	Server string `json:"server,omitempty"`
	// Ready is the reply of the node's own API server to /readyz?verbose, and Read to a read past its cache.
	Ready Reply `json:"ready,omitzero"`
	Read  Reply `json:"read,omitzero"`
	// Write is the dry run of a ConfigMap through it. Deploy is that of a Deployment, or of a Pod if that passed.
	Write  DryRun `json:"write,omitzero"`
	Deploy DryRun `json:"deploy,omitzero"`
	// Endpoint is the server of the admin kubeconfig, and Balancer its reply where it is not the node's own API server.
	Endpoint string `json:"endpoint,omitempty"`
	Balancer Reply  `json:"balancer,omitzero"`
	// ServerDials are the failed connections to the servers of the other kubeconfigs.
	ServerDials []Reply `json:"server_dials,omitempty"`

	// Details are collected only where a layer looks broken.
	Details Details `json:"details,omitzero"`
	// Changes are how its files differ from earlier versions, the best source of each file first. They are
	// collected only where a layer looks broken, or on request.
	Changes  []change.File   `json:"changes,omitempty"`
	Baseline change.Baseline `json:"baseline,omitzero"`
	Upgrade  change.Upgrade  `json:"upgrade,omitzero"`
}

// KubeletConfig holds the kubelet's settings that the diagnosis needs.
type KubeletConfig struct {
	CgroupDriver  string `json:"cgroup_driver,omitempty"`
	StaticPodPath string `json:"static_pod_path,omitempty"`
	// Files are the paths that it names, by their keys.
	Files map[string]string `json:"files,omitempty"`
}

// KubeletFlags is what a running kubelet was told about its own node.
type KubeletFlags struct {
	// Name is its --hostname-override if OverridesName, and else the host's name in lower case.
	Name          string `json:"name,omitempty"`
	OverridesName bool   `json:"overrides_name,omitempty"`
	// NodeIPFile is the file that sets NodeIP; empty if that is not one of the usual ones.
	NodeIP     string `json:"node_ip,omitempty"`
	NodeIPFile string `json:"node_ip_file,omitempty"`
	HasCloud   bool   `json:"has_cloud,omitempty"`
}

// Unit is the state of a systemd unit. It is zero where systemd does not know the unit.
type Unit struct {
	Name       string `json:"name"`
	Active     string `json:"active"`
	Sub        string `json:"sub"`
	File       string `json:"file,omitempty"` // enabled, disabled or masked
	Restarts   int    `json:"restarts,omitempty"`
	Invocation string `json:"invocation,omitempty"`
	// Config, Kubeconfig and Bootstrap are the files that the kubelet's flags name.
	Config     string `json:"config,omitempty"`
	Kubeconfig string `json:"kubeconfig,omitempty"`
	Bootstrap  string `json:"bootstrap,omitempty"`
}

// Up reports whether the unit runs.
func (u Unit) Up() bool { return u.Active == "active" || u.Active == "reloading" }

// Down reports whether the unit exists and does not run.
func (u Unit) Down() bool { return u.Name != "" && !u.Up() }

// Program returns the unit's name without its ending.
func (u Unit) Program() string { return strings.TrimSuffix(u.Name, ".service") }

// IsMasked reports whether an administrator has forbidden any start of the unit.
func (u Unit) IsMasked() bool { return strings.HasPrefix(u.File, "masked") }

// Stopped reports whether the unit was stopped or never started, as opposed to having failed.
func (u Unit) Stopped() bool { return u.Active == "inactive" || u.Active == "deactivating" }

// Component is a part of the control plane that the node was set up to run.
type Component struct {
	Name    string `json:"name"`
	Running bool   `json:"running,omitempty"`
	// ByUnit says that systemd runs it, not the kubelet.
	ByUnit bool `json:"by_unit,omitempty"`
	// AgeSeconds is the age of its process; -1 if unknown.
	AgeSeconds int64 `json:"age_seconds,omitempty"`
	// Away is where its manifest was moved to. Copies lists the candidates if there are several.
	Away   string `json:"away,omitempty"`
	Copies string `json:"copies,omitempty"`
	// Moved is the file at Away; nil if it was not read.
	Moved *Manifest `json:"moved,omitempty"`
	// Last has the image and the flags of its last container or its mirror pod, while it has no manifest; nil if neither is left.
	Last *Manifest `json:"last,omitempty"`
}

// Younger reports whether the component runs, and has for less than d.
func (c Component) Younger(d time.Duration) bool {
	return c.Running && c.AgeSeconds >= 0 && c.AgeSeconds < int64(d/time.Second)
}

// Cert is a certificate file, or the client certificate of a kubeconfig.
type Cert struct {
	Path     string    `json:"path"`
	Subject  string    `json:"subject,omitempty"`
	NotAfter time.Time `json:"not_after,omitzero"`
	// NotBefore is zero in the facts that earlier versions stored.
	NotBefore time.Time `json:"not_before,omitzero"`
	// Server is that of a kubeconfig.
	Server string `json:"server,omitempty"`
}

// Failure says why a request got no HTTP response.
type Failure string

// The failures. With FailureTunnel the request never left the node, so it says nothing about the server.
const (
	FailureRefused     Failure = "refused"
	FailureUnreachable Failure = "unreachable"
	FailureTimeout     Failure = "timeout"
	FailureTLS         Failure = "tls"
	FailureTunnel      Failure = "tunnel"
)

// Reply is the outcome of a request. It is zero if none was made.
type Reply struct {
	URL     string  `json:"url"`
	Status  int     `json:"status,omitempty"`
	Failure Failure `json:"failure,omitempty"`
	// Text is the error, or the checks of /readyz that fail.
	Text string `json:"text,omitempty"`
}

// OK reports whether the request succeeded.
func (r Reply) OK() bool { return r.Status == http.StatusOK }

// Failed reports whether the server was tried, and gave no response or a server error.
func (r Reply) Failed() bool {
	return r.Failure != "" && r.Failure != FailureTunnel || r.Status >= http.StatusInternalServerError
}

// Denied reports whether the server rejected the client's identity.
func (r Reply) Denied() bool {
	return r.Status == http.StatusUnauthorized || r.Status == http.StatusForbidden
}

// Details holds the evidence about broken layers.
type Details struct {
	// Now is the node's clock when they were collected.
	Now time.Time `json:"now,omitzero"`
	// KubeletLog holds the errors of the kubelet's current or last invocation.
	KubeletLog []LogLine `json:"kubelet_log,omitempty"`
	Attempts   []Attempt `json:"attempts,omitempty"`
	// CRIError is the error of a runtime that runs, and was asked for its version. RuntimeLog has its errors then, and while it is down.
	CRIError   string    `json:"cri_error,omitempty"`
	RuntimeLog []LogLine `json:"runtime_log,omitempty"`
	// WithoutImage lists the components whose image the runtime does not have.
	WithoutImage []string `json:"without_image,omitempty"`
	// OtherImages is set only in the bundles and plans of earlier versions.
	//
	// Deprecated: use the node's Changes.
	OtherImages []string `json:"other_images,omitempty"`
	// SandboxImages are the pause images that the runtime has, if the kubelet fails to get one.
	SandboxImages []string `json:"sandbox_images,omitempty"`
	// EtcdDials are the failed connections from the node to the API server's --etcd-servers.
	EtcdDials   []Reply  `json:"etcd_dials,omitempty"`
	Balancers   []Unit   `json:"balancers,omitempty"`
	Swap        []string `json:"swap,omitempty"`
	SwapInFstab bool     `json:"swap_in_fstab,omitempty"`
	CRIDisabled bool     `json:"cri_disabled,omitempty"`
	// KubeadmFlags is only in the bundles and plans of earlier versions.
	KubeadmFlags []string `json:"kubeadm_flags,omitempty"`
	// CgroupNegotiated says that the runtime tells the kubelet which cgroup driver to use.
	CgroupNegotiated bool `json:"cgroup_negotiated,omitempty"`
}

// Attempt is the newest container of a component.
type Attempt struct {
	Component string `json:"component"`
	Exited    bool   `json:"exited,omitempty"`
	ExitCode  int    `json:"exit_code,omitempty"`
	Restarts  int    `json:"restarts,omitempty"`
	Sandboxes int    `json:"sandboxes,omitempty"`
	// Created is by the node's clock. Outdated says that the manifest has changed since.
	Created  time.Time `json:"created,omitzero"`
	Outdated bool      `json:"outdated,omitempty"`
	// Log holds its current errors: none if it exited and the manifest has changed since it was created.
	Log []LogLine `json:"log,omitempty"`
	// Previous holds the errors of the same pod's container before it, while this one has not exited.
	Previous []LogLine `json:"previous,omitempty"`
}

// LogLine is an error from a log, with its time by the node's clock.
type LogLine struct {
	Time time.Time `json:"time"`
	Text string    `json:"text"`
}

// Component returns the component of that name.
func (n Node) Component(name string) (Component, bool) {
	return lists.Find(n.Components, func(c Component) bool { return c.Name == name })
}

// Attempt returns the newest container of a component.
func (n Node) Attempt(component string) (Attempt, bool) {
	return lists.Find(n.Details.Attempts, func(a Attempt) bool { return a.Component == component })
}

// Cert returns the certificate whose path ends in file.
func (n Node) Cert(file string) (Cert, bool) {
	return lists.Find(n.Certs, func(c Cert) bool { return strings.HasSuffix(c.Path, "/"+file) })
}

// FindCertifiedName returns the Node that the kubelet's certificate is for, and whether the kubelet takes another name.
func (n Node) FindCertifiedName() (name string, differs bool) {
	c, _ := n.Cert("kubernetes/kubelet.conf")
	if c.Subject == "" {
		c, _ = n.Cert("kubelet-client-current.pem")
	}
	name, isNode := strings.CutPrefix(c.Subject, "system:node:")
	return name, isNode && n.KubeletFlags.Name != "" && n.KubeletFlags.Name != name && !n.KubeletFlags.HasCloud
}

// LacksDirectory reports whether the node has a kubelet, and none of the manifests and credentials of /etc/kubernetes.
func (n Node) LacksDirectory() bool {
	return n.Kubelet.Name != "" && len(n.Manifests) == 0 && !slices.ContainsFunc(n.Files, func(f File) bool {
		return f.State == FilePresent && strings.HasPrefix(f.Path, n.Root+"/etc/kubernetes/")
	})
}

// IsWorker reports whether the node's kubelet has joined a cluster, and the node has no key of its CA.
func (n Node) IsWorker() bool {
	config, _ := n.File(n.Root + "/etc/kubernetes/kubelet.conf")
	_, hasCert := n.Cert("kubernetes/kubelet.conf")
	return (hasCert || config.State == FilePresent) && !n.HasCAKey
}

// Manifest returns the manifest of a component: the one with the usual file name, or else any that defines its pod.
func (n Node) Manifest(component string) (Manifest, bool) {
	if m, ok := lists.Find(n.Manifests, func(m Manifest) bool { return m.NamedAfter(component) }); ok {
		return m, true
	}
	return lists.Find(n.Manifests, func(m Manifest) bool { return path.Base(m.Pod) == component })
}
