package controlplane

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// The programs beside the static pods that read the control plane's files.
const (
	Kubelet = "kubelet"
	Kubectl = "kubectl"
)

// StaticPods returns the components that run as static pods, each before those that depend on it.
func StaticPods() []string { return []string{Etcd, APIServer, ControllerManager, Scheduler} }

// Setting is a flag in a manifest or unit, or a key in a config file.
type Setting struct {
	// File is where it stands, or the name of a unit.
	File string
	// Name has a flag's dashes. It is empty for a file that its reader knows without being told.
	Name string
	Line int
}

// Reference is a setting that names a file.
type Reference struct {
	// Reader is the program that reads the file.
	Reader  string
	Setting Setting
	Holds   Content
	// Path is on the node. With Unmounted it is in the container, where no volume provides it.
	Path      string
	Unmounted bool
}

// References returns the files that the node's manifests, its kubelet and their kubeconfigs name, and admin.conf.
func (n Node) References() []Reference {
	var all []Reference
	for _, name := range StaticPods() {
		m, _ := n.Manifest(name)
		for _, flag := range m.Flags {
			if holds := findContent(flag.Name); holds != "" && path.IsAbs(flag.Value) {
				setting := Setting{File: m.Path, Name: "--" + flag.Name, Line: flag.Line}
				all = n.appendReference(all, m, Reference{Reader: name, Setting: setting, Holds: holds, Path: flag.Value})
			}
		}
	}
	// The kubelet and kubectl of a node without a control plane are not our business.
	if _, ok := n.Manifest(APIServer); !ok {
		return all
	}
	for _, r := range n.listKubeletReferences() {
		all = n.appendReference(all, Manifest{}, r)
	}
	// Nothing names admin.conf, so it counts only where kubeadm has written the kubeconfigs of the components.
	if i := slices.IndexFunc(all, func(r Reference) bool { return r.Path == n.Root+"/etc/kubernetes/scheduler.conf" }); i >= 0 {
		all = n.appendReference(all, Manifest{}, Reference{Reader: Kubectl, Holds: ContentKubeconfig, Path: n.Root + "/etc/kubernetes/admin.conf"})
	}
	return all
}

func (n Node) listKubeletReferences() []Reference {
	var all []Reference
	add := func(in, name, file string) {
		if path.IsAbs(file) {
			all = append(all, Reference{Reader: Kubelet, Setting: Setting{File: in, Name: name}, Holds: findContent(name), Path: file})
		}
	}
	add(n.Kubelet.Name, "--config", n.Kubelet.Config)
	// With a bootstrap kubeconfig the kubelet writes its own.
	if bootstrap, _ := n.File(n.Kubelet.Bootstrap); bootstrap.State != FilePresent {
		add(n.Kubelet.Name, "--kubeconfig", n.Kubelet.Kubeconfig)
	}
	if config := n.Root + "/var/lib/kubelet/config.yaml"; n.KubeletConfig != nil && n.Kubelet.Config == config {
		for _, name := range slices.Sorted(maps.Keys(n.KubeletConfig.Files)) {
			// A runtime that is down has no socket.
			if file, isSocket := strings.CutPrefix(n.KubeletConfig.Files[name], "unix://"); !isSocket || n.Runtime.Up() {
				add(config, name, file)
			}
		}
	}
	return all
}

// appendReference adds a reference with its path on the node and, for a kubeconfig, the files that this names in turn.
func (n Node) appendReference(all []Reference, m Manifest, r Reference) []Reference {
	inContainer := r.Path
	r.Path, r.Unmounted = m.ResolvePath(inContainer)
	if r.Path == "" {
		return all
	}
	all = append(all, r)
	f, _ := n.File(r.Path)
	if r.Holds != ContentKubeconfig || r.Unmounted || f.Credentials == nil || f.Credentials.Kubeconfig == nil {
		return all
	}
	config := f.Credentials.Kubeconfig
	for _, named := range [][2]string{{"certificate-authority", config.CAFile}, {"client-certificate", config.CertFile}, {"client-key", config.KeyFile}} {
		name, file := named[0], named[1]
		if file == "" {
			continue
		}
		if !path.IsAbs(file) {
			file = path.Join(path.Dir(inContainer), file)
		}
		all = n.appendReference(all, m, Reference{Reader: r.Reader, Setting: Setting{File: r.Path, Name: name}, Holds: findContent(name), Path: file})
	}
	return all
}

// ResolvePath returns the node's path for a path in the container; empty if a volume provides it that is not a hostPath.
// A pod without volumes is taken to see the node's files, as that of a lab does.
func (m Manifest) ResolvePath(file string) (onNode string, unmounted bool) {
	file = path.Clean(file)
	var best Mount
	for _, mount := range m.Mounts {
		if (file == mount.Path || strings.HasPrefix(file, strings.TrimSuffix(mount.Path, "/")+"/")) && len(mount.Path) > len(best.Path) {
			best = mount
		}
	}
	switch {
	case best.Path == "":
		return file, len(m.Mounts) > 0
	case best.HostPath == "":
		return "", false
	}
	return path.Join(best.HostPath, strings.TrimPrefix(file, best.Path)), false
}

// FormerData returns where a member's data would be if --data-dir named the root of its volume; empty if it does.
func (m Manifest) FormerData() string {
	dir := path.Clean(m.Value("data-dir"))
	for _, mount := range m.Mounts {
		if mount.HostPath != "" && strings.HasPrefix(dir, mount.Path+"/") {
			return path.Join(mount.HostPath, "member")
		}
	}
	return ""
}

// maxFiles bounds the files of a node that are probed.
const maxFiles = 300

// listUnprobed returns the named files of which nothing is known yet. Credentials are to be read, and the others not:
// they may hold secrets of any form.
func (n Node) listUnprobed() (credentials, others []string) {
	etcd, _ := n.Manifest(Etcd)
	for _, r := range append(n.References(), Reference{Path: etcd.FormerData(), Holds: ContentOther}) {
		_, probed := n.File(r.Path)
		switch {
		case probed, r.Path == "", slices.Contains(credentials, r.Path), slices.Contains(others, r.Path):
		case len(n.Files)+len(credentials)+len(others) >= maxFiles:
		case r.Reader == Kubelet && r.Holds == ContentOther && r.Path != n.Kubelet.Config && n.Kubelet.Up(): // It has started with them.
		case r.Holds == ContentOther:
			others = append(others, r.Path)
		default:
			credentials = append(credentials, r.Path)
		}
	}
	return credentials, others
}
