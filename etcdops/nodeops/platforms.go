package nodeops

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
)

// Traits describes how a platform differs from the others. Callers test a trait and never compare platform names, so
// that a new platform is just a new row in Platforms.
type Traits struct {
	Name Platform
	// Signs are the marker files that identify the platform when etcd is not running.
	Signs []string
	// driver starts and stops etcd and locates its config. Without one, a platform is not repaired.
	driver driver
	// Distro is the layout of a distribution that manages its own etcd, which novatui diagnoses but never changes.
	Distro *distro.Layout
	// Look lists the commands for inspecting etcd manually, as root on a node.
	Look []string
	// vendorSteps returns the vendor's recovery procedure; see VendorsWay.
	vendorSteps func() []VendorStep

	// Pods means that etcd is a static pod configured by its manifest. The kubelet runs the API server too.
	Pods bool
	// JoinedBy is the command line that prints the platform's own join command, which does more than add an etcd
	// member. If it is empty, novatui joins the node itself.
	JoinedBy string
	// ListsMembersOfThen means that a member's config lists the members as of its own join, and is never updated.
	ListsMembersOfThen bool
	// Registry is the key prefix of Kubernetes objects; see defaultRegistry.
	Registry string
	// MakesCerts means that the platform has a tool to renew certificates, including those of Kubernetes, and its own
	// files that contain node addresses.
	MakesCerts bool
	// Operated means that operators write the manifests, issue the certificates and add the members (OpenShift).
	// novatui edits no manifest and requests such changes from the operators.
	Operated bool
	// Client is the platform's Kubernetes CLI and AdminClient the prefix of its admin commands; empty for kubectl.
	Client, AdminClient string
	// ManifestInfix goes between the name of a static pod and the extension of its manifest.
	ManifestInfix string
	// Theirs maps each procedure that novatui refuses on the platform to who is responsible and how they do it.
	Theirs map[Procedure]msg.Msg
}

// Platforms lists the platforms, the most specific marker files first: RKE2 and OpenShift have static pods too.
var Platforms = []Traits{
	{
		Name: PlatformOpenShift, driver: StaticPod{}, vendorSteps: openShiftSteps,
		Signs: []string{"/etc/kubernetes/manifests/etcd-pod.yaml", "/etc/kubernetes/static-pod-resources/etcd-certs"},
		Pods:  true, Operated: true, ManifestInfix: "-pod", Registry: "/kubernetes.io",
		Client: "oc", AdminClient: "oc adm",
		Theirs: map[Procedure]msg.Msg{
			ProcedureRenew: msg.M("openshift.theirs.renew"), ProcedureJoin: msg.M("openshift.theirs.join"),
			ProcedureReaddress: msg.M("openshift.theirs.readdress"), ProcedurePractice: msg.M("openshift.theirs.practice"),
		},
		Look: []string{
			"oc get pods -n openshift-etcd -o wide",
			"crictl ps -a --name '^etcd$'",
			"crictl exec $(crictl ps -q --name '^etcdctl$') etcdctl endpoint status -w table",
		},
	},
	{Name: PlatformFenced, vendorSteps: fencedSteps, Look: []string{"pcs status", "podman logs --tail 50 etcd"}},
	{
		Name: PlatformRKE2, Distro: distro.RKE2, vendorSteps: rke2Steps,
		Signs: []string{"/var/lib/rancher/rke2/server/db/etcd", "/var/lib/rancher/rke2/agent/pod-manifests/etcd.yaml"},
		Look: []string{
			"systemctl status rke2-server",
			"journalctl -u rke2-server -n 100",
			"/var/lib/rancher/rke2/bin/crictl -c /var/lib/rancher/rke2/agent/etc/crictl.yaml ps -a --name '^etcd$'",
		},
	},
	{
		Name: PlatformK3s, Distro: distro.K3s, Signs: []string{"/var/lib/rancher/k3s/server/db/etcd"}, vendorSteps: k3sSteps,
		Look: []string{"systemctl status k3s", "journalctl -u k3s -n 100", "k3s etcd-snapshot ls"},
	},
	{
		Name: PlatformK0s, Distro: distro.K0s, Signs: []string{"/var/lib/k0s/etcd"}, vendorSteps: k0sSteps,
		Look: []string{"k0s status", "k0s etcd member-list", "journalctl -u k0scontroller -n 100"},
	},
	{
		Name: PlatformKubeadm, Signs: []string{"/etc/kubernetes/manifests/etcd.yaml"}, driver: StaticPod{},
		Look: []string{
			"crictl ps -a --name '^etcd$'",
			"crictl logs --tail 50 $(crictl ps -a -q --name '^etcd$' | head -n 1)",
			"journalctl -u kubelet -n 50",
		},
		Pods: true, ListsMembersOfThen: true, MakesCerts: true,
		JoinedBy: "kubeadm token create --print-join-command --certificate-key $(kubeadm init phase upload-certs --upload-certs | tail -n 1)",
	},
	{
		Name: PlatformContainer, vendorSteps: kubespraySteps, // also replaces single members, without data loss
		Look: []string{"systemctl status etcd", "journalctl -u etcd -n 50", "docker ps -a --filter name=etcd"},
	},
	{
		Name: PlatformTalos, vendorSteps: talosSteps,
		Look: []string{"talosctl -n NODE etcd status", "talosctl -n NODE service etcd", "talosctl -n NODE logs etcd"},
	},
	{Name: PlatformSystemd, driver: systemd{}},
	{Name: PlatformNone},
}

// Traits returns the platform's row in Platforms. A platform that was not detected defaults to systemd.
func (p Platform) Traits() Traits {
	if p == "" {
		p = PlatformSystemd
	}
	if i := slices.IndexFunc(Platforms, func(t Traits) bool { return t.Name == p }); i >= 0 {
		row := Platforms[i]
		row.Registry = cmp.Or(row.Registry, defaultRegistry)
		return row
	}
	return Traits{Name: p, Registry: defaultRegistry}
}

// defaultRegistry is the API server's key prefix unless --etcd-prefix overrides it.
const defaultRegistry = "/registry"

// ListRegistries returns the key prefixes of all platforms, since a snapshot does not record its platform.
func ListRegistries() []string {
	all := []string{defaultRegistry}
	for _, p := range Platforms {
		if p.Registry != "" && !slices.Contains(all, p.Registry) {
			all = append(all, p.Registry)
		}
	}
	return all
}

// ShortKey returns an object's key without the registry prefix: "configmaps/default/settings".
func ShortKey(key string) string {
	for _, r := range ListRegistries() {
		if rest, ok := strings.CutPrefix(key, r+"/"); ok {
			return rest
		}
	}
	return key
}

// Manifest returns the path of the manifest of the named static pod.
func (t Traits) Manifest(name string) string {
	return "/etc/kubernetes/manifests/" + name + t.ManifestInfix + ".yaml"
}

// Foreign reports whether novatui cannot repair etcd on the platform. It may still be Diagnosed.
func (p Platform) Foreign() bool { return p.Traits().driver == nil }

// Diagnosed reports whether novatui can read etcd's config and state on the platform.
func (p Platform) Diagnosed() bool { return !p.Foreign() || p.Traits().Distro != nil }

// KubeadmPeerCert marks a node on which kubeadm has set up a member, whatever has become of its manifest.
const KubeadmPeerCert = "/etc/kubernetes/pki/etcd/peer.crt"

// ListMarkerFiles returns the marker files of all platforms, which the probe checks for.
func ListMarkerFiles() []string {
	files := []string{KubeadmPeerCert}
	for _, p := range Platforms {
		files = append(files, p.Signs...)
	}
	return files
}
