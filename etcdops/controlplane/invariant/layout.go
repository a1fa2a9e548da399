package invariant

import (
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
)

// kubeadmFiles lists the flags that kubeadm points at each of its files below /etc/kubernetes (cmd/kubeadm/app/phases,
// controlplane/manifests.go and etcd/local.go).
var kubeadmFiles = map[string][]string{
	"pki/ca.crt":                       {"--client-ca-file", "--root-ca-file", "--cluster-signing-cert-file", "clientCAFile"},
	"pki/ca.key":                       {"--cluster-signing-key-file"},
	"pki/sa.pub":                       {"--service-account-key-file"},
	"pki/sa.key":                       {"--service-account-signing-key-file", "--service-account-private-key-file"},
	"pki/apiserver.crt":                {"--tls-cert-file"},
	"pki/apiserver.key":                {"--tls-private-key-file"},
	"pki/apiserver-etcd-client.crt":    {"--etcd-certfile"},
	"pki/apiserver-etcd-client.key":    {"--etcd-keyfile"},
	"pki/apiserver-kubelet-client.crt": {"--kubelet-client-certificate"},
	"pki/apiserver-kubelet-client.key": {"--kubelet-client-key"},
	"pki/front-proxy-ca.crt":           {"--requestheader-client-ca-file"},
	"pki/front-proxy-ca.key":           {},
	"pki/front-proxy-client.crt":       {"--proxy-client-cert-file"},
	"pki/front-proxy-client.key":       {"--proxy-client-key-file"},
	"pki/etcd/ca.crt":                  {"--etcd-cafile", "--trusted-ca-file", "--peer-trusted-ca-file"},
	"pki/etcd/ca.key":                  {},
	"pki/etcd/server.crt":              {"--cert-file"},
	"pki/etcd/server.key":              {"--key-file"},
	"pki/etcd/peer.crt":                {"--peer-cert-file"},
	"pki/etcd/peer.key":                {"--peer-key-file"},
	"pki/etcd/healthcheck-client.crt":  {},
	"pki/etcd/healthcheck-client.key":  {},
}

// findUsualFile returns kubeadm's file for a setting that names another of kubeadm's files, although its own is there.
// That may be intended, so it is no violation. It only makes the setting the first suspect of one.
func (n *node) findUsualFile(r controlplane.Reference) string {
	dir := n.Root + "/etc/kubernetes/"
	flags, isKubeadms := kubeadmFiles[strings.TrimPrefix(r.Path, dir)]
	if !isKubeadms || slices.Contains(flags, r.Setting.Name) {
		return ""
	}
	return n.findKubeadmFile(r)
}

// suspectSetting returns the setting of a reference if it names an unusual file; zero otherwise.
func (n *node) suspectSetting(r controlplane.Reference) Suspect {
	if n.findUsualFile(r) == "" {
		return Suspect{}
	}
	return Suspect{Node: n.Name, Path: r.Setting.File, Setting: r.Setting.Name}
}

// findMisdirected returns the reference for which suspectSetting gives a suspect.
func (n *node) findMisdirected(s Suspect) (controlplane.Reference, bool) {
	if at := slices.IndexFunc(n.references, func(r controlplane.Reference) bool { return n.suspectSetting(r) == s }); at >= 0 {
		return n.references[at], true
	}
	return controlplane.Reference{}, false
}

// findKubeadmFile returns the file that kubeadm gives a setting; empty if the node does not have it.
func (n *node) findKubeadmFile(r controlplane.Reference) string {
	var name string
	for file, flags := range kubeadmFiles {
		if slices.Contains(flags, r.Setting.Name) {
			name = file
		}
	}
	if r.Holds == controlplane.ContentKubeconfig {
		name = strings.TrimPrefix(r.Reader, "kube-") + ".conf"
	}
	if f, _ := n.File(path.Join(n.Root+"/etc/kubernetes", name)); f.State == controlplane.FilePresent {
		return f.Path
	}
	return ""
}
