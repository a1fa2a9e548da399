// Package logplatform tells from pasted lines what installed the control plane, and has the commands that differ with it.
package logplatform

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Platform is what installed and runs the control plane.
type Platform string

// The platforms.
const (
	Unknown   Platform = "unknown"
	Kubeadm   Platform = "kubeadm"
	K3s       Platform = "k3s"
	RKE2      Platform = "rke2"
	OpenShift Platform = "openshift"
	Talos     Platform = "talos"
	K0s       Platform = "k0s"
	RKE       Platform = "rke"
	MicroK8s  Platform = "microk8s"
	Kops      Platform = "kops"
	// Bitnami is the etcd of that Helm chart or image, which is an application and not the cluster's own.
	Bitnami Platform = "bitnami"
)

// IsRancher reports whether the platform is K3s or RKE2, which share their code.
func (p Platform) IsRancher() bool { return p == K3s || p == RKE2 }

// IsForeign reports whether kubeadm, its files and its static pods are known to be absent.
func (p Platform) IsForeign() bool { return p != Unknown && p != Kubeadm }

// Family returns the platform as the JSON names it.
func (p Platform) Family() string {
	if p.IsForeign() && !p.IsRancher() {
		return "other"
	}
	return string(p)
}

// platformMarks give platforms away. The earlier one wins: RKE2's lines also mention K3s, and those of all may mention
// the paths of kubeadm.
var platformMarks = []struct {
	platform Platform
	marks    []string
}{
	{RKE2, []string{"rke2[", "/rke2/", "+rke2r", "rke2-server", "rke2 server", "v1-rke2", "rke2 etcd-snapshot"}},
	{K3s, []string{"k3s[", "/rancher/k3s/", "+k3s", "k3s.service", "k3s server", "v1-k3s", "k3s kubectl", "-u k3s", "k3s/etcd/", "k3s-io/", "-k3s1/"}},
	{Bitnami, []string{"/bitnami/etcd", "Bitnami etcd", "ERROR ==> ", "==> Detected data", "==> Cluster not", "==> Bash debug", "INFO  ==> ", "WARN  ==> ", "etcd-headless.", "etcd-headless:23"}},
	{OpenShift, []string{"openshift", "static-pod-resources", "static-pod-certs", "kubenswrapper", "$ oc ", "# oc ", "StaticPodsDegraded", "EtcdMembers", ".okd"}},
	{Talos, []string{"[talos]", "talosctl", "talos.dev", "siderolabs/", "talos-systems/", "Talos (v", "/system/secrets/", "/system/config/kubernetes/", "Waiting for etcd spec", "service[etcd]",
		"LAST HEALTH MESSAGE", "Running pre state", "Failed to run pre stage", "etcd is waiting to join", "error executing bootstrap"}},
	{K0s, []string{"k0s"}},
	{RKE, []string{"Etcd Plane", "rke up", "rke etcd ", "etcd restore container", "] host [", "] Host [", "] on host [", "container on host [", "etcd plane host", "tunneling for host [", "/etc/kubernetes/ssl/kube-", "/var/lib/rancher/etcd", "rancher/coreos-etcd", "rancher/mirrored-coreos-etcd"}},
	{Kops, []string{" kops ", "kops validate", "kops rolling-update", "kops update", "kops-controller", "kops-configuration", "/kops", "kops.k8s.io", "kOps", "etcd-manager", "protokube", "nodeup", "/mnt/master-vol", "etcd-a.internal.", "etcd-events-a"}},
	{MicroK8s, []string{"microk8s"}},
	{Kubeadm, []string{"kubeadm", "/etc/kubernetes/pki/", "/etc/kubernetes/manifests", "/etc/kubernetes/admin.conf", "/etc/kubernetes/bootstrap-kubelet.conf", "kube-system/etcd-", "kubernetes-admin"}},
}

// Refine returns the platform after one more line has been read.
func (p Platform) Refine(line string) Platform {
	for _, m := range platformMarks {
		if p == m.platform || slices.ContainsFunc(m.marks, func(mark string) bool { return strings.Contains(line, mark) }) {
			return m.platform
		}
	}
	return Unknown
}

const (
	openShiftKubeconfig = "/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs/localhost.kubeconfig"
	chartPods           = "-l app.kubernetes.io/name=etcd"
)

// ownMacros are those in which a platform differs from kubeadm. An empty one has no equivalent there.
var ownMacros = map[Platform]map[string]string{
	OpenShift: {
		"kubeconfig": openShiftKubeconfig, "kubectl": "oc --kubeconfig " + openShiftKubeconfig, "tls": "",
		"etcdctl": `crictl exec "$(crictl ps -q --name '^etcdctl$')" etcdctl`,
	},
	K0s: {
		"unit": "k0scontroller", "crictl": "", "kubeconfig": "/var/lib/k0s/pki/admin.conf", "kubectl": "k0s kubectl", "data": "/var/lib/k0s/etcd",
		"etcdctl": "etcdctl " + tlsFlags("/var/lib/k0s/pki/etcd/ca", "/var/lib/k0s/pki/apiserver-etcd-client"), "tls": "",
		"etcd_log": "journalctl -u k0scontroller -n 500 --no-pager",
	},
	Talos:    {"kubeconfig": "", "etcdctl": "", "etcd_log": "{ talosctl service etcd; talosctl logs etcd --tail 200; }"},
	RKE:      {"kubeconfig": "", "etcdctl": "docker exec etcd etcdctl", "etcd_log": "docker logs --tail 200 etcd"},
	Kops:     {"kubeconfig": "", "kubectl": "kubectl", "data": "", "tls": "", "etcdctl": "", "etcd_log": "tail -n 200 /var/log/etcd.log"},
	MicroK8s: {"kubeconfig": "", "etcdctl": "", "etcd_log": "journalctl -u 'snap.microk8s.*' -n 500 --no-pager"},
	Bitnami: {
		"kubeconfig": "",
		"etcdctl":    `kubectl exec "$(kubectl get pods ` + chartPods + ` --no-headers | awk '/Running/ {print $1; exit}')" -- etcdctl`,
		"etcd_log":   "kubectl logs " + chartPods + " --tail 200",
	},
}

// HasNodeTools reports whether the kubelet is a unit there, on a node with a shell.
func (p Platform) HasNodeTools() bool { return p != Talos && p != RKE && p != MicroK8s && p != Bitnami }

// Macros returns the commands and paths that differ between platforms. Those of an unknown
// platform are kubeadm's.
func (p Platform) Macros() map[string]string {
	if !p.IsRancher() {
		const pki = "/etc/kubernetes/pki/etcd/"
		macros := map[string]string{
			"unit": "kubelet", "crictl": "crictl", "kubeconfig": "/etc/kubernetes/admin.conf",
			"kubectl": "kubectl --kubeconfig /etc/kubernetes/admin.conf", "data": "/var/lib/etcd",
			"etcdctl":  `crictl exec "$(crictl ps -q --name '^etcd$')" etcdctl ` + tlsFlags(pki+"ca", pki+"server"),
			"tls":      tlsFlags(pki+"ca", pki+"server"),
			"etcd_log": `crictl logs --tail 200 "$(crictl ps -a -q --name '^etcd$' | head -n 1)"`,
		}
		maps.Copy(macros, ownMacros[p])
		return macros
	}
	name := string(p)
	server := "/var/lib/rancher/" + name + "/server"
	tls := tlsFlags(server+"/tls/etcd/server-ca", server+"/tls/etcd/server-client")
	macros := map[string]string{
		"program": name, "server": server, "data": server + "/db/etcd", "tls": tls,
		"config": "/etc/rancher/" + name + "/config.yaml", "kubeconfig": "/etc/rancher/" + name + "/" + name + ".yaml",
		"unit": "k3s", "stop": "systemctl stop k3s", "crictl": "k3s crictl", "kubectl": "k3s kubectl",
		"etcdctl": "etcdctl " + tls, "etcd_log": "journalctl -u k3s -n 500 --no-pager",
	}
	if p == RKE2 {
		const crictl = "/var/lib/rancher/rke2/bin/crictl --config /var/lib/rancher/rke2/agent/etc/crictl.yaml"
		maps.Copy(macros, map[string]string{
			// Stopping the unit leaves RKE2's etcd pod running.
			"unit": "rke2-server", "stop": "rke2-killall.sh", "crictl": crictl,
			"kubectl":  "/var/lib/rancher/rke2/bin/kubectl --kubeconfig " + macros["kubeconfig"],
			"etcdctl":  crictl + ` exec "$(` + crictl + ` ps -q --name '^etcd$')" etcdctl ` + tls,
			"etcd_log": "tail -n 200 /var/log/pods/kube-system_etcd-*/etcd/*.log",
		})
	}
	return macros
}

func tlsFlags(ca, client string) string {
	return "--endpoints https://127.0.0.1:2379 --cacert " + ca + ".crt --cert " + client + ".crt --key " + client + ".key"
}

var placeholder = regexp.MustCompile(`\{[a-z_]+\}`)

// Expand fills values and the platform's macros into commands. It returns none if a value is
// missing, because the rest of a sequence may do harm.
func (p Platform) Expand(commands []string, values map[string]string) []string {
	known := p.Macros()
	maps.Copy(known, values)
	var lines []string
	complete := true
	for _, command := range commands {
		command = p.adaptEtcdctl(command)
		lines = append(lines, placeholder.ReplaceAllStringFunc(command, func(name string) string {
			value := known[strings.Trim(name, "{}")]
			complete = complete && value != ""
			return value
		}))
	}
	if !complete {
		return nil
	}
	return lines
}

// adaptEtcdctl returns the platform's form of a query of the members.
func (p Platform) adaptEtcdctl(command string) string {
	switch {
	case p == Talos && strings.HasPrefix(command, "{etcdctl} member list"):
		return "talosctl etcd members"
	case p == Talos && strings.HasPrefix(command, "{etcdctl} endpoint status"):
		return "talosctl etcd status"
	case p == K0s && strings.HasPrefix(command, "{etcdctl}"):
		// Every member advertises 127.0.0.1, so --cluster would show the local one several times.
		return strings.Replace(command, " --cluster", "", 1)
	}
	return command
}

// Any is the key of the commands that are the same on every platform.
const Any = "any"

// Choose returns the platform's own among commands that are keyed by platform, "rancher" (K3s and RKE2) or Any. onNode
// says that they run on a node, of which some platforms offer only etcd.
func (p Platform) Choose(commands map[string][]string, onNode bool) []string {
	keys := []string{string(Kubeadm)}
	switch {
	case p.IsRancher():
		keys = []string{string(p), "rancher"}
	case p.IsForeign():
		keys = []string{string(p)}
	}
	for _, key := range keys {
		if own, ok := commands[key]; ok {
			return own
		}
	}
	if onNode && !p.HasNodeTools() {
		return slices.DeleteFunc(slices.Clone(commands[Any]), func(c string) bool { return !strings.HasPrefix(c, "{etcd") })
	}
	return commands[Any]
}
