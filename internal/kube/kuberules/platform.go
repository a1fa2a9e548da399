package kuberules

import (
	"maps"
	"regexp"
	"strings"
)

// Platform is what installed and runs the control plane.
type Platform string

// The platforms.
const (
	Unknown Platform = "unknown"
	Kubeadm Platform = "kubeadm"
	K3s     Platform = "k3s"
	RKE2    Platform = "rke2"
	// Other is a distribution that has no commands here, such as OpenShift or Talos.
	Other Platform = "other"
)

// IsRancher reports whether the platform is K3s or RKE2, which share their code.
func (p Platform) IsRancher() bool { return p == K3s || p == RKE2 }

// Refine returns the platform after one more line has been read. RKE2's lines also mention K3s,
// and those of both may mention the paths of kubeadm.
func (p Platform) Refine(line string) Platform {
	has := func(marks ...string) bool {
		for _, mark := range marks {
			if strings.Contains(line, mark) {
				return true
			}
		}
		return false
	}
	switch {
	case p == RKE2, has("rke2[", "/rke2/", "+rke2r", "rke2-server", "rke2 server", "v1-rke2", "rke2 etcd-snapshot"):
		return RKE2
	case p == K3s, has("k3s[", "/rancher/k3s/", "+k3s", "k3s.service", "k3s server", "v1-k3s", "k3s kubectl", "-u k3s", "k3s/etcd/", "k3s-io/"):
		return K3s
	case p == Other, has("openshift", "static-pod-resources", "talos", "k0s", "microk8s"):
		return Other
	case p == Kubeadm, has("kubeadm", "/etc/kubernetes/pki/", "/etc/kubernetes/manifests", "/etc/kubernetes/admin.conf", "kube-system/etcd-", "kubernetes-admin"):
		return Kubeadm
	}
	return Unknown
}

// Macros returns the commands and paths that differ between platforms. Those of an unknown
// platform are kubeadm's.
func (p Platform) Macros() map[string]string {
	if !p.IsRancher() {
		const pki = "/etc/kubernetes/pki/etcd/"
		return map[string]string{
			"unit": "kubelet", "crictl": "crictl", "kubeconfig": "/etc/kubernetes/admin.conf",
			"kubectl": "kubectl --kubeconfig /etc/kubernetes/admin.conf", "data": "/var/lib/etcd",
			"etcdctl":  `crictl exec "$(crictl ps -q --name '^etcd$')" etcdctl ` + tlsFlags(pki+"ca", pki+"server"),
			"tls":      tlsFlags(pki+"ca", pki+"server"),
			"etcd_log": `crictl logs --tail 200 "$(crictl ps -a -q --name '^etcd$' | head -n 1)"`,
		}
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

// CommandsOn returns the commands of a rule for a platform.
func (r *Rule) CommandsOn(p Platform, values map[string]string) []string {
	keys := []string{string(Kubeadm), "any"}
	if p.IsRancher() {
		keys = []string{string(p), "rancher", "any"}
	}
	for _, key := range keys {
		if commands, ok := r.Commands[key]; ok {
			return p.Expand(commands, values)
		}
	}
	return nil
}
