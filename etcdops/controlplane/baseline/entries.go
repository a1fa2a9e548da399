package baseline

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// Node is what the probes have found on a node, which says what its programs read.
type Node struct {
	Host  nodeops.NodeFacts
	Plane controlplane.Node
}

// Kind says how much of a file is read and recorded. Owner and mode always are.
type Kind string

const (
	// config is read, compared by its lines, and copied into the record.
	config Kind = "config"
	// public, a certificate or a public key, is compared by its hash and copied.
	public Kind = "public"
	// private may hold a key or a token, and only its hash is taken.
	private Kind = "private"
	// binary is a program, which is too large to hash.
	binary Kind = "binary"
)

// entry is a file that a program reads. It need not exist.
type entry struct {
	kind          Kind
	program, path string
}

func (e entry) String() string { return string(e.kind) + " " + e.program + " " + e.path }

var validEntry = regexp.MustCompile(`^([a-z]+) ([a-z][a-z0-9-]{0,40}) (/.{1,400})$`)

// parseEntry leaves out the drop-ins with which a run holds a unit down.
func parseEntry(line string) (entry, bool) {
	found := validEntry.FindStringSubmatch(line)
	if found == nil || !slices.Contains([]Kind{config, public, private, binary}, Kind(found[1])) ||
		remote.OneLine(line) != line || strings.Contains(path.Base(found[3]), "novatui") {
		return entry{}, false
	}
	return entry{Kind(found[1]), found[2], found[3]}, true
}

func (e entry) isManifest() bool { return strings.HasSuffix(e.path, "/manifests/"+e.program+".yaml") }

func (n Node) hasStaticPods() bool {
	return n.Plane.Kubelet.Name != "" && (len(n.Plane.Manifests) > 0 || len(n.Plane.Components) > 0)
}

func (n Node) hasEtcdUnit() bool { return n.Host.Service.Installed() && !n.Host.Service.Pod() }

// listUnits returns the words PROGRAM=UNIT for baseline.sh.
func (n Node) listUnits() []string {
	var units []string
	if n.hasEtcdUnit() {
		units = append(units, controlplane.Etcd+"="+strings.TrimSuffix(n.Host.Service.Name, ".service")+".service")
	}
	for _, u := range []controlplane.Unit{n.Plane.Kubelet, n.Plane.Runtime} {
		if n.hasStaticPods() && u.Name != "" {
			units = append(units, u.Program()+"="+u.Name)
		}
	}
	return units
}

// runtimeConfigs has the config file of each container runtime.
var runtimeConfigs = map[string]string{"containerd": "/etc/containerd/config.toml", "crio": "/etc/crio/crio.conf"}

// listEntries returns the files beside those that the units name.
func (n Node) listEntries() []entry {
	root := n.Host.Root
	entries := n.listEtcdEntries()
	if !n.hasStaticPods() {
		return entries
	}
	for _, name := range controlplane.StaticPods() {
		if name != controlplane.Etcd || !n.hasEtcdUnit() {
			entries = append(entries, entry{config, name, root + "/etc/kubernetes/manifests/" + name + ".yaml"})
		}
	}
	entries = append(entries, entry{config, controlplane.Kubelet, root + "/var/lib/kubelet/config.yaml"}, entry{config, change.Host, root + "/etc/hosts"})
	if file, known := runtimeConfigs[n.Plane.Runtime.Program()]; known {
		entries = append(entries, entry{config, n.Plane.Runtime.Program(), root + file})
	}
	for _, r := range n.Plane.References() {
		// The kubelet rotates its certificate, and its other references are a socket and the resolver's file.
		isKubelets := r.Reader == controlplane.Kubelet && !strings.HasPrefix(r.Setting.Name, "--")
		if !r.Unmounted && r.Reader != controlplane.Kubectl && !isKubelets {
			entries = append(entries, entry{n.classify(r), r.Reader, r.Path})
		}
	}
	return entries[:min(len(entries), maxEntries)]
}

// plainConfigs are the flags whose files have no secret by their schema.
var plainConfigs = []string{"--config", "--audit-policy-file", "--authentication-config", "--authorization-config", "--admission-control-config-file"}

func (n Node) classify(r controlplane.Reference) Kind {
	f, _ := n.Plane.File(r.Path)
	switch {
	case slices.Contains(plainConfigs, r.Setting.Name):
		return config
	case f.Credentials != nil && f.Credentials.HasKey:
		return private
	case r.Holds == controlplane.ContentCA, r.Holds == controlplane.ContentCertificate, r.Holds == controlplane.ContentPublicKey:
		return public
	}
	return private
}

// listEtcdEntries returns the config and the credentials of an etcd that systemd runs.
func (n Node) listEtcdEntries() []entry {
	if !n.hasEtcdUnit() {
		return nil
	}
	env := n.Host.Env
	entries := []entry{{config, controlplane.Etcd, env.Path}, {config, controlplane.Etcd, etcdconf.FindConfigFile(env)}}
	for _, name := range slices.Sorted(maps.Keys(env.Values)) {
		switch {
		case !strings.HasPrefix(name, "ETCD_"):
		case strings.HasSuffix(name, "_KEY_FILE"):
			entries = append(entries, entry{private, controlplane.Etcd, env.Values[name]})
		case strings.HasSuffix(name, "_CERT_FILE"), strings.HasSuffix(name, "_CA_FILE"):
			entries = append(entries, entry{public, controlplane.Etcd, env.Values[name]})
		}
	}
	return slices.DeleteFunc(entries, func(e entry) bool { return !path.IsAbs(e.path) })
}
