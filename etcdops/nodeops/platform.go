package nodeops

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote/script"
)

// Platform is how etcd is run on a node or in a cluster. novatui repairs etcd as a systemd service and as a static pod
// of kubeadm or OpenShift. It detects and reports the other platforms but does not change them.
type Platform string

// The platforms.
const (
	PlatformSystemd   Platform = "systemd"
	PlatformKubeadm   Platform = "kubeadm"
	PlatformOpenShift Platform = "openshift"
	PlatformK3s       Platform = "k3s"
	PlatformRKE2      Platform = "rke2"
	PlatformK0s       Platform = "k0s"
	// PlatformFenced is OpenShift with two control-plane nodes, where Pacemaker runs etcd.
	PlatformFenced Platform = "openshift-fenced"
	// PlatformTalos has no SSH, so it cannot be detected and must be set in the cluster file.
	PlatformTalos Platform = "talos"
	// PlatformContainer is a unit that starts etcd in a container.
	PlatformContainer Platform = "container"
	// PlatformNone means that no trace of etcd was found.
	PlatformNone Platform = "none"
)

// APIServer is how a node runs kube-apiserver.
type APIServer string

// The forms of kube-apiserver on a node where systemd runs etcd.
const (
	APIServerUnit APIServer = "unit"
	APIServerPod  APIServer = "pod" // a static pod
)

// Message returns the notice that names what runs etcd and says that novatui does not repair it.
func (p Platform) Message() msg.Msg {
	if p == PlatformNone {
		return msg.M("platform.none")
	}
	if p.Traits().Distro != nil {
		return msg.M("distro.read-only", "how", msg.M("platform.how."+string(p)))
	}
	return msg.M("platform.foreign", "how", msg.M("platform.how."+string(p)))
}

// DetectPlatform returns the node's platform, given the probe's output. Running processes take precedence, then a unit
// with its own config, because files of another platform may be left over next to an etcd that is merely stopped.
func DetectPlatform(n NodeFacts, text string) Platform {
	u := n.Service
	there := u.Installed()
	found := detectPlatformByFiles(text)
	contained := slices.ContainsFunc(n.Running, func(p ProcessFacts) bool { return p.Container })
	switch {
	case there && (u.startsContainer() || script.Answer([]byte(text))["wraps"] != ""):
		return PlatformContainer
	case u.Running() && u.MainPID > 0:
		return PlatformSystemd
	case contained && found != "":
		return found
	case there && n.hasOwnSettings():
		return PlatformSystemd
	case found != "":
		return found
	case contained:
		return PlatformContainer
	case u.Missing && !n.Env.Exists && len(n.Running) == 0:
		return PlatformNone
	}
	return PlatformSystemd
}

// detectPlatformByFiles returns the first platform whose marker files the probe found, or "".
func detectPlatformByFiles(text string) Platform {
	for _, p := range Platforms {
		if slices.ContainsFunc(p.Signs, func(file string) bool { return strings.Contains(text, "has="+file+"\n") }) {
			return p.Name
		}
	}
	return ""
}

// startsContainer reports whether the unit's command is a container runtime.
func (s ServiceFacts) startsContainer() bool {
	return len(s.Args) > 0 && slices.Contains(etcdconf.ContainerRuntimes, path.Base(s.Args[0]))
}

// hasOwnSettings reports whether the env file or a flag gives the unit's etcd a data directory or a config file.
func (n NodeFacts) hasOwnSettings() bool {
	_, flag := n.Flag("data-dir")
	_, file := n.Flag("config-file")
	return n.Env.DataDir() != "" || flag || file
}

// UnitControlsContainer reports whether the unit starts and stops an etcd container that is configured by an env file
// and stores its data on the node. If so, it rewrites n to the node's paths, so that the container can be ignored.
func UnitControlsContainer(n *NodeFacts, l etcdconf.Launch) bool {
	if !n.Service.Installed() || l.MonitorOnly || !n.Env.Exists || n.Env.Error != "" || n.Env.StartsElsewhere() || n.Env.Path != l.File {
		return false
	}
	was := maps.Clone(n.Env.Values)
	if !l.WithNodePaths(n.Env.Values) {
		n.Env.Values = was
		return false
	}
	n.Env.Mapped = !maps.Equal(was, n.Env.Values)
	n.Service.Args = l.Words
	return true
}
