package fullbackup

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"net"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
)

// Where kubeadm puts its files.
const (
	kubeDir       = "/etc/kubernetes"
	manifestDir   = kubeDir + "/manifests"
	kubeletLogin  = kubeDir + "/kubelet.conf"
	kubeletDir    = "/var/lib/kubelet"
	kubeletConfig = kubeletDir + "/config.yaml"
	kubeletFlags  = kubeletDir + "/kubeadm-flags.env"
	// HeldDir is where a run keeps the manifests of the pods that must not start yet.
	HeldDir = kubeDir + "/novatui"
)

// Components returns the static pods of kubeadm's control plane.
func Components() []string {
	return append([]string{"etcd", nodeops.APIServerName}, nodeops.Watchers()...)
}

// Node describes the archive of one control-plane node.
type Node struct {
	// Name is the node's name in the archive's file name.
	Name    string `json:"name"`
	Archive string `json:"archive"`
	// Root is the node's root directory, as in a lab. Its config has it in every path; the paths here do not.
	Root string `json:"root,omitempty"`
	// Problem is why no node can be rebuilt from it. The other fields may be empty then.
	Problem msg.Msg `json:"problem,omitzero"`
	// Shared means that another user could have written the archive.
	Shared bool `json:"shared,omitempty"`

	// CAs are the certificates that sign etcd's peers and the API servers, in DER.
	CAs [][]byte `json:"cas,omitempty"`
	// Endpoint is the host and port at which the kubelet reaches the API servers.
	Endpoint string `json:"endpoint,omitempty"`
	// Etcd has the flags of etcd by the names of its variables, with the directories as the node has them.
	Etcd map[string]string `json:"etcd,omitempty"`
	// Unit is zero where etcd is a static pod.
	Unit Unit `json:"unit,omitzero"`
	// Images are those of the Components that are static pods, by component. Without any, no kubelet is started.
	Images map[string]string `json:"images,omitempty"`
	// Hostname is the one that the kubelet's certificate is for; empty if the kubelet is told its name.
	Hostname string `json:"hostname,omitempty"`
	// Hosts are the addresses and names at which etcd and the API server are advertised, and Listens those at which
	// etcd listens.
	Hosts   []string `json:"hosts,omitempty"`
	Listens []string `json:"listens,omitempty"`
	// Runtime is the socket of the container runtime; empty for the default.
	Runtime    string `json:"runtime,omitempty"`
	AllowsSwap bool   `json:"allows_swap,omitempty"`
	// FirstExpiry is the certificate that expires first, of those that the control plane uses.
	FirstExpiry Expiry `json:"first_expiry,omitzero"`

	// Files are the paths that a rebuild writes, and Manifests the static pods other than Components.
	Files     []string `json:"files,omitempty"`
	Manifests []string `json:"manifests,omitempty"`
	// Skipped are the other files of the archive, but for those of packages.
	Skipped []string `json:"skipped,omitempty"`
	// Needs are the files that a component reads and a rebuild does not write. Lacks are those of them that the
	// archive does not have, although no package brings them.
	Needs []string `json:"needs,omitempty"`
	Lacks []string `json:"lacks,omitempty"`
	// Users and Groups own some of the files.
	Users  []string `json:"users,omitempty"`
	Groups []string `json:"groups,omitempty"`

	BundleSHA256 string `json:"bundle_sha256,omitempty"`
	BundleBytes  int64  `json:"bundle_bytes,omitempty"`
}

// Expiry is the end of a certificate's validity.
type Expiry struct {
	Path string    `json:"path"`
	At   time.Time `json:"at"`
}

// IsBefore reports whether there is a certificate, and it has expired by some time.
func (e Expiry) IsBefore(t time.Time) bool { return !e.At.IsZero() && e.At.Before(t) }

// Env returns etcd's config as it is while etcd is masked.
func (n Node) Env() etcdconf.EnvFacts {
	return etcdconf.EnvFacts{Path: cmp.Or(n.Unit.EnvFile, HeldDir+"/etcd.yaml"), Exists: true, Values: n.Etcd}
}

// HasPods reports whether the node ran a component as a static pod.
func (n Node) HasPods() bool { return len(n.Images) > 0 }

// Version returns the version in the tag of a component's image, if it has one.
func (n Node) Version(component string) (nodeops.Version, bool) {
	name, _, _ := strings.Cut(path.Base(n.Images[component]), "@")
	_, tag, _ := strings.Cut(name, ":")
	return nodeops.ParseVersion(tag)
}

// NameRuntime returns the unit of the container runtime.
func (n Node) NameRuntime() string {
	switch {
	case strings.Contains(n.Runtime, "crio"):
		return "crio"
	// The backup lacks the runtime's unit. Kubespray has its own name for it, and is known by the kubelet's environment file.
	case strings.Contains(n.Runtime, "docker") && slices.Contains(n.Files, "/etc/kubernetes/kubelet.env"):
		return "cri-dockerd"
	case strings.Contains(n.Runtime, "docker"):
		return "cri-docker"
	}
	return "containerd"
}

// ListPorts returns the TCP ports that etcd listens on.
func (n Node) ListPorts() (ports []string) {
	for address := range strings.SplitSeq(n.Etcd["ETCD_LISTEN_PEER_URLS"]+","+n.Etcd["ETCD_LISTEN_CLIENT_URLS"], ",") {
		if u, err := url.Parse(address); err == nil && u.Port() != "" {
			ports = append(ports, u.Port())
		}
	}
	return sortUnique(ports)
}

// ReadBundle returns what the node is sent. It has private keys.
func (n Node) ReadBundle() ([]byte, error) {
	now, bundle := readNode(n.Archive, n.Root)
	switch {
	case !now.Problem.Zero():
		return nil, msg.Error{Msg: now.Problem}
	case now.BundleSHA256 != n.BundleSHA256:
		return nil, msg.Error{Msg: msg.M("rebuild.archive.changed", "path", n.Archive)}
	}
	return bundle, nil
}

func readNode(file string, roots ...string) (Node, []byte) {
	a, shared, err := openArchive(file)
	if err != nil {
		return Node{Archive: file, Problem: explainUnreadable(file, err)}, nil
	}
	n, bundle := describeNode(a, file, roots...)
	n.Shared = shared
	return n, bundle
}

func explainUnreadable(file string, err error) msg.Msg {
	return msg.M("rebuild.archive.unreadable", "path", file, "why", remote.OneLine(err.Error()))
}

func describeNode(a archive, file string, roots ...string) (Node, []byte) {
	if layout := a.findDistro(); layout != nil {
		return Node{Archive: file, Problem: msg.M("distro-backup.rebuild", "path", file, "distro", layout.Title, "token", layout.TokenFile != "")}, nil
	}
	if len(roots) == 0 {
		roots = a.findLabRoots()
	}
	n, pods := Node{Archive: file}, a.readPods()
	var used, wanted []string
	if _, isPod := pods[locateManifest("etcd")]; !isPod {
		used, wanted = n.readUnit(a, roots)
	}
	if n.Problem.Zero() {
		n.Problem = a.checkComplete(pods, n)
	}
	if n.Problem.Zero() {
		n.readComponents(a, pods)
	}
	if n.Problem.Zero() && n.HasPods() {
		used = append(used, n.readKubelet(a)...)
	}
	if !n.Problem.Zero() {
		return Node{Archive: file, Problem: n.Problem}, nil // Its config may be unfiltered.
	}
	for _, pod := range pods {
		used, wanted = append(used, listUsedFiles(pod)...), append(wanted, listHostPaths(pod)...)
	}
	n.readCAs(a, pods)
	n.FirstExpiry = a.findFirstExpiry(used)
	bundle, err := writeBundle(n.selectFiles(a, pods, used, wanted))
	if err != nil {
		n.Problem = explainUnreadable(file, err)
	}
	n.BundleSHA256, n.BundleBytes = fmt.Sprintf("%x", sha256.Sum256(bundle)), int64(len(bundle))
	return n, bundle
}

// findDistro returns the distribution whose node the archive is of, or nil. Its own program restores such a node.
func (a archive) findDistro() *distro.Layout {
	for _, name := range sortKeys(a) {
		if layout := distro.FindLayoutOf(name); layout != nil {
			return layout
		}
	}
	return nil
}

func (n *Node) readCAs(a archive, pods map[string]core.Pod) {
	etcdCA := n.Etcd["ETCD_PEER_TRUSTED_CA_FILE"]
	if pod, isPod := pods[locateManifest("etcd")]; isPod {
		etcdCA = findHostPath(pod, etcdCA)
	}
	for _, name := range []string{etcdCA, kubeDir + "/pki/ca.crt"} {
		if cert := a.readCertificate(name); cert != nil {
			n.CAs = append(n.CAs, cert.Raw)
		}
	}
}

// checkComplete returns what a node with static pods lacks in its archive, or zero. A backup that was saved in the
// middle of a repair may have no manifest of a component.
func (a archive) checkComplete(pods map[string]core.Pod, n Node) msg.Msg {
	var missing []string
	for _, component := range Components() {
		if _, found := pods[locateManifest(component)]; !found && (component != "etcd" || n.Unit.Name == "") {
			missing = append(missing, locateManifest(component))
		}
	}
	if n.Unit.Name != "" && len(missing) == len(Components())-1 {
		return msg.Msg{} // The node ran only etcd.
	}
	for _, name := range []string{kubeletConfig, kubeletLogin} {
		if a.readFile(name) == nil {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return msg.M("rebuild.archive.lacks", "path", n.Archive, "files", missing)
	}
	return msg.Msg{}
}

// plainWord matches what may become an argument of a script: an image, a host or a socket.
var plainWord = lazyregexp.MustParse(`^[A-Za-z0-9/:][A-Za-z0-9_.:/@+-]{0,400}$`)

// readComponents fills in what the manifests say.
func (n *Node) readComponents(a archive, pods map[string]core.Pod) {
	n.Images = map[string]string{}
	for _, component := range Components() {
		if pod, found := pods[locateManifest(component)]; found {
			n.Images[component] = pod.Spec.Containers[0].Image
		}
	}
	if etcd, isPod := pods[locateManifest("etcd")]; isPod {
		n.Etcd, _ = etcdconf.ParseManifest(a.readFile(locateManifest("etcd"))) // Without values it has no name.
		for _, name := range []string{"ETCD_DATA_DIR", "ETCD_WAL_DIR"} {
			if n.Etcd[name] != "" {
				n.Etcd[name] = findHostPath(etcd, n.Etcd[name])
			}
		}
	}
	maps.DeleteFunc(n.Etcd, func(name, _ string) bool { return !plannedSetting.MatchString(name) })
	n.Listens = listHosts(n.Etcd["ETCD_LISTEN_PEER_URLS"] + "," + n.Etcd["ETCD_LISTEN_CLIENT_URLS"])
	advertised := n.Etcd["ETCD_INITIAL_ADVERTISE_PEER_URLS"]
	if api, found := pods[locateManifest(nodeops.APIServerName)]; found {
		advertised += ",https://" + net.JoinHostPort(readFlags(api)["advertise-address"], "443")
	}
	n.Hosts = listHosts(advertised)
	env, words := n.Env(), slices.Concat(slices.Collect(maps.Values(n.Images)), n.Hosts, n.Listens)
	odd := slices.ContainsFunc(words, func(word string) bool { return !plainWord().MatchString(word) })
	if odd || !plainWord().MatchString(env.Name()) || len(env.PeerURLs()) == 0 || nodeops.ValidateDataDir(env.DataDir()) != nil {
		n.Problem = msg.M("rebuild.archive.config", "path", n.Archive)
	}
}

// plannedSetting matches the settings that a plan needs. Another one, such as ETCDCTL_USER, may hold a password.
var plannedSetting = regexp.MustCompile(`^ETCD_(NAME|\w+_(DIR|URLS|FILE)|INITIAL_CLUSTER\w*|FEATURE_GATES|\w*INITIAL_CORRUPT_CHECK)$`)

// listHosts returns the hosts of a list of URLs, without those that every node has.
func listHosts(urls string) (hosts []string) {
	for address := range strings.SplitSeq(urls, ",") {
		if u, err := url.Parse(address); err == nil && !etcdops.OnlyLocal(address) && strings.Trim(u.Hostname(), "0.:") != "" {
			hosts = append(hosts, u.Hostname())
		}
	}
	return sortUnique(hosts)
}

var (
	kubeletFlag = regexp.MustCompile(`--([a-z-]+)[= ]([^\s"']+)`)
	loginServer = regexp.MustCompile(`(?m)^\s*server: *"?https://([A-Za-z0-9.:[\]-]+)`)
	loginFile   = regexp.MustCompile(`(?m)^\s*(?:client-certificate|client-key|certificate-authority): *"?(/[^\s"]+)`)
)

// readKubelet fills in what the kubelet's files say, and returns those that it cannot start without.
func (n *Node) readKubelet(a archive) (used []string) {
	var config struct {
		StaticPodPath, ContainerRuntimeEndpoint string
		FailSwapOn                              *bool
		Authentication                          struct{ X509 struct{ ClientCAFile string } }
	}
	if yaml.Unmarshal(a.readFile(kubeletConfig), &config) != nil || path.Clean(config.StaticPodPath) != manifestDir {
		n.Problem = msg.M("rebuild.archive.kubelet", "path", n.Archive)
	}
	flags := map[string]string{}
	for _, name := range []string{kubeletFlags, "/etc/default/kubelet", "/etc/sysconfig/kubelet", "/etc/kubernetes/kubelet.env"} {
		for _, m := range kubeletFlag.FindAllSubmatch(a.readFile(name), -1) {
			flags[string(m[1])] = string(m[2])
		}
	}
	if socket := cmp.Or(flags["container-runtime-endpoint"], config.ContainerRuntimeEndpoint); plainWord().MatchString(socket) {
		n.Runtime = socket
	}
	n.AllowsSwap = flags["fail-swap-on"] == "false" || config.FailSwapOn != nil && !*config.FailSwapOn
	if m := loginServer.FindSubmatch(a.readFile(kubeletLogin)); m != nil {
		n.Endpoint = string(m[1])
	}
	used = []string{config.Authentication.X509.ClientCAFile}
	for _, m := range loginFile.FindAllSubmatch(a.readFile(kubeletLogin), -1) {
		used = append(used, string(m[1]))
		if cert := a.readCertificate(string(m[1])); cert != nil && flags["hostname-override"] == "" {
			if name, isNode := strings.CutPrefix(cert.Subject.CommonName, "system:node:"); isNode && plainWord().MatchString(name) {
				n.Hostname = name
			}
		}
	}
	return used
}

func (a archive) readCertificate(name string) *x509.Certificate {
	for block, rest := pem.Decode(a.readFile(name)); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			return cert
		}
	}
	return nil
}

// findFirstExpiry leaves out CA bundles of the operating system, in which some certificate has always expired.
func (a archive) findFirstExpiry(files []string) (first Expiry) {
	for _, name := range sortUnique(files) {
		cert := a.readCertificate(name)
		if cert != nil && (!cert.IsCA || isBelow(name, kubeDir)) && (first.At.IsZero() || cert.NotAfter.Before(first.At)) {
			first = Expiry{Path: name, At: cert.NotAfter.UTC()}
		}
	}
	return first
}

func isBelow(name, dir string) bool { return strings.HasPrefix(name, dir+"/") }

func sortUnique(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

func sortKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
