package etcdops

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// ErrPlatform is about a way of running etcd that novatui does not repair yet.
var ErrPlatform = errors.New("platform not supported yet")

// Platform is how etcd is run on a node, or in a cluster. novatui repairs etcd as a
// service of systemd and in the static pods of kubeadm and OpenShift; the others it recognises, names
// and leaves alone.
type Platform string

// The platforms.
const (
	PlatformSystemd   Platform = "systemd"
	PlatformKubeadm   Platform = "kubeadm"
	PlatformOpenShift Platform = "openshift"
	PlatformK3s       Platform = "k3s"
	PlatformRKE2      Platform = "rke2"
	PlatformK0s       Platform = "k0s"
	// PlatformFenced is OpenShift on two masters, where Pacemaker runs etcd.
	PlatformFenced Platform = "openshift-fenced"
	// PlatformTalos has no SSH, so that only the cluster file can say it.
	PlatformTalos Platform = "talos"
	// PlatformContainer: a unit that starts etcd in a container.
	PlatformContainer Platform = "container"
	// PlatformNone: nothing of etcd was found.
	PlatformNone Platform = "none"
)

// APIServer is how a node runs kube-apiserver.
type APIServer string

// The ways in which it is run beside an etcd of systemd.
const (
	APIServerUnit APIServer = "unit"
	APIServerPod  APIServer = "pod" // a static pod
)

// apiServerByFiles is how the node runs the API server by the files that the probe has
// found, where they speak of one way only.
func apiServerByFiles(text string) APIServer {
	pod := strings.Contains(text, "has=/etc/kubernetes/manifests/kube-apiserver.yaml\n")
	switch unit := strings.Contains(text, "/kube-apiserver.service\n"); {
	case pod && !unit:
		return APIServerPod
	case unit && !pod:
		return APIServerUnit
	}
	return ""
}

// runtimes start containers, as the first word of a unit's command.
var runtimes = []string{"docker", "podman", "nerdctl", "ctr"}

// Message says what runs etcd there, and that nothing was judged.
func (p Platform) Message() msg.Msg {
	if p == PlatformNone {
		return msg.M("platform.none")
	}
	return msg.M("platform.foreign", "how", msg.M("platform.how."+string(p)))
}

// PlatformError refuses to plan anything on a platform. It matches ErrPlatform.
type PlatformError struct{ Platform Platform }

// Error is the sentence in English.
func (e *PlatformError) Error() string { return msg.New("en").S(e.Message()) }

// Message is the sentence for any language.
func (e *PlatformError) Message() msg.Msg { return e.Platform.Message() }

// Unwrap gives the sentinel.
func (e *PlatformError) Unwrap() error { return ErrPlatform }

// Platform is how etcd is run in the cluster: what the cluster file says, or else what
// most nodes show. It is empty where no node was seen.
func (f Facts) Platform() Platform {
	if slices.ContainsFunc(f.Nodes, func(n NodeFacts) bool { return n.Platform == PlatformFenced }) {
		return PlatformFenced // a cluster file calls it openshift too
	}
	if p := f.Config.Platform; p != "" && p != "auto" {
		return Platform(p)
	}
	count := map[Platform]int{}
	for _, n := range f.Nodes {
		count[n.Platform]++
	}
	best := PlatformSystemd
	for _, p := range platforms { // of two that are as frequent the earlier one counts
		if p.Name != PlatformNone && count[p.Name] > count[best] {
			best = p.Name
		}
	}
	switch {
	case count[best] > 0:
		return best
	case count[PlatformNone] > 0:
		return PlatformNone
	}
	return ""
}

// SetUpAgain reports whether nothing of etcd was found on a machine, as after a new
// installation, in a cluster that can be repaired. Its old data may still lie on a disk that is
// not mounted. Data without a manifest or a unit are something: whoever puts that back has the
// member back. They are looked for where most have them; where the other members have theirs
// elsewhere, nothing is known.
func (f Facts) SetUpAgain(n NodeFacts) bool {
	if !n.Bare() && !f.Spare(n) || f.Platform().Foreign() {
		return false
	}
	return !slices.ContainsFunc(f.Nodes, func(o NodeFacts) bool {
		dir := o.Env.DataDir()
		return dir != "" && strings.TrimPrefix(dir, o.Root) != strings.TrimPrefix(n.Data.Path, n.Root)
	})
}

// fillPlatform decides how etcd is run on a node. The probe tells of a pod where it is the
// kubelet that runs it.
func (o probeOutput) fillPlatform(n *NodeFacts) {
	text := o.find("platform")
	if text == nil {
		return // the answer was cut off before
	}
	n.APIServer = apiServerByFiles(string(text))
	said := script.Answer(text)
	n.APIEtcd, n.APIEtcdIn = splitList(remote.Clean(said["etcd_servers"])), remote.Clean(said["etcd_servers_in"])
	n.KeyFile, n.KeyNames = remote.Clean(said["key_file"]), strings.Fields(remote.Clean(said["key_names"]))
	if api := o.find("api"); api != nil {
		n.API = staticPod{}.read(api)
		n.API.Name = "static pod " + APIServerName
		n.Plane = readPlane(o.find("plane"))
	}
	if o.fillOpenShift(n) {
		return
	}
	if o.find("pod") != nil {
		n.Platform = PlatformKubeadm
		return
	}
	n.Platform = n.platform(string(text))
}

// platform decides between systemd and what is only named. What runs counts first, then a
// unit with settings of its own: files of another platform may be left from before, beside
// an etcd that is only stopped.
func (n NodeFacts) platform(text string) Platform {
	u := n.Service
	there := u.Installed()
	found := platformByFiles(text)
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

// platformByFiles is the platform whose files the probe has found, if any.
func platformByFiles(text string) Platform {
	for _, p := range platforms {
		if slices.ContainsFunc(p.Signs, func(file string) bool { return strings.Contains(text, "has="+file+"\n") }) {
			return p.Name
		}
	}
	return ""
}

// startsContainer reports whether the unit's command is a container runtime's.
func (s ServiceFacts) startsContainer() bool {
	return len(s.Args) > 0 && slices.Contains(runtimes, path.Base(s.Args[0]))
}

// hasOwnSettings reports whether anything on the node tells the unit's etcd where its
// data are: the env file, a flag, or a configuration file.
func (n NodeFacts) hasOwnSettings() bool {
	_, flag := n.Flag("data-dir")
	_, file := n.Flag("config-file")
	return n.Env.DataDir() != "" || flag || file
}
