//go:build e2e && linux

package hosts

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Distro is a distribution that runs its own etcd. Its value is the name of its program.
type Distro string

// The distributions.
const (
	K3s  Distro = "k3s"
	RKE2 Distro = "rke2"
	K0s  Distro = "k0s"
)

// ServerToken is the token of K3s and RKE2. It is valid in the network of the test only.
const ServerToken = "e2e-token-4f1c9a7be0d25386"

// DistroPaths says where a distribution has its things on a node.
type DistroPaths struct {
	Unit, DataDir, ConfigFile string
	// EtcdDir has etcd's data. CA and Client are those of its clients, without ".crt" and ".key".
	EtcdDir, CA, Client string
	// Kubectl is a command line.
	Kubectl string
}

func (o Options) distroPaths() DistroPaths {
	name := string(o.Distro)
	p := DistroPaths{Unit: name + ".service", DataDir: "/var/lib/rancher/" + name, ConfigFile: "/etc/rancher/" + name + "/config.yaml", Kubectl: name + " kubectl"}
	if o.Distro == K0s {
		p.Unit, p.DataDir, p.ConfigFile = "k0scontroller.service", "/var/lib/k0s", "/etc/k0s/k0s.yaml"
	}
	if o.Customized {
		p.DataDir = "/srv/data/" + name
	}
	p.EtcdDir, p.CA, p.Client = p.DataDir+"/server/db/etcd", p.DataDir+"/server/tls/etcd/server-ca", p.DataDir+"/server/tls/etcd/client"
	switch o.Distro {
	case RKE2:
		p.Unit, p.Kubectl = "rke2-server.service", p.DataDir+"/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml"
	case K0s:
		p.EtcdDir, p.CA, p.Client = p.DataDir+"/etcd", p.DataDir+"/pki/etcd/ca", p.DataDir+"/pki/apiserver-etcd-client"
		if o.Customized {
			p.ConfigFile = "/srv/config/k0s.yaml"
		}
	case K3s:
	}
	return p
}

// rancherUnit has the settings of K3s's install.sh and of RKE2's rke2-server.service, without the limits that a
// container may not raise. It takes the environment file and the command.
const rancherUnit = `[Unit]
Wants=network-online.target
After=network-online.target

[Install]
WantedBy=multi-user.target

[Service]
Type=notify
EnvironmentFile=-/etc/default/%%N
EnvironmentFile=-/etc/sysconfig/%%N
EnvironmentFile=-%s
KillMode=process
Delegate=yes
TasksMax=infinity
TimeoutStartSec=0
TimeoutStopSec=90
Restart=always
RestartSec=5s
ExecStartPre=-/sbin/modprobe br_netfilter
ExecStartPre=-/sbin/modprobe overlay
ExecStart=%s
`

// rke2KillAll does to the unit, the pods and their manifests what RKE2's script does. Like that script it knows
// nothing of data-dir, and succeeds whether or not it found anything.
const rke2KillAll = `#!/bin/sh
data=${RKE2_DATA_DIR:-/var/lib/rancher/rke2}
family() { for pid; do echo "$pid"; family $(pgrep -P "$pid"); done; }
systemctl stop rke2-server.service
kill -9 $(family $(pgrep -f "^$data/data/[^/]*/bin/containerd-shim")) 2>/dev/null
for mount in $(cut -d' ' -f2 /proc/self/mounts | grep '^/run/k3s' | sort -r); do umount "$mount" && rm -rf --one-file-system "$mount"; done
rm -f "$data"/agent/pod-manifests/etcd.yaml "$data"/agent/pod-manifests/kube-apiserver.yaml
exit 0
`

// distroInstaller writes the servers of K3s, RKE2 or k0s.
type distroInstaller struct {
	options Options
	first   *node // which the others join
}

// layServer writes what the vendor's installer and an administrator leave on a node. The unit is not enabled yet.
func (i distroInstaller) layServer(l *layer, n *node) {
	paths := i.options.distroPaths()
	n.runs, n.unit, n.data = bySystemd, paths.Unit, paths.EtcdDir
	l.dirs("/usr/local/bin")
	switch i.options.Distro {
	case K3s:
		i.layK3s(l, n, paths)
	case RKE2:
		i.layRKE2(l, n, paths)
	case K0s:
		i.layK0s(l, n, paths)
	}
	if i.options.Distro == RKE2 || i.options.Distro == K3s && i.options.VendorBinary != "" {
		layForKubelet(l, n, paths)
	}
	if i.options.VendorImages != "" {
		l.do(func() error { return os.CopyFS(l.dir+paths.DataDir+"/agent/images", os.DirFS(i.options.VendorImages)) })
	}
}

// layK3s writes all settings to config.yaml, or, if customized, passes most as install.sh does.
func (i distroInstaller) layK3s(l *layer, n *node, paths DistroPaths) {
	const envFile = "/etc/systemd/system/k3s.service.env"
	server := "https://" + i.first.address + ":6443"
	config, env, flags := "token: "+ServerToken+"\n", "", []string{}
	switch {
	case i.options.Customized:
		config, env = "write-kubeconfig-mode: \"0600\"\nnode-name: overridden\n", "K3S_TOKEN='"+ServerToken+"'\n"
		flags = []string{"--data-dir", paths.DataDir, "--etcd-arg=quota-backend-bytes=4294967296"}
		l.write(paths.ConfigFile+".d/10-node.yaml", "\"node-name\": "+n.name+"\ntls-san+:\n  - k3s.example\n", 0o600)
		if n.index > 0 {
			flags = append(flags, "--server", server)
		} else if !i.options.SQLite {
			flags = append(flags, "--cluster-init")
		}
	case n.index > 0:
		config += "server: " + server + "\n"
	case !i.options.SQLite:
		config += "cluster-init: true\n"
	}
	if i.options.Hardened {
		const policy = "/etc/rancher/k3s/audit.yaml"
		l.write(policy, "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, resources: [{resources: [secrets]}]}]\n", 0o600)
		config += "secrets-encryption: true\nkube-apiserver-arg:\n- audit-policy-file=" + policy + "\n- audit-log-path=" + paths.DataDir + "/server/logs/audit.log\n"
	}
	command := "/usr/local/bin/k3s \\\n    server \\\n"
	for _, flag := range flags {
		command += "\t'" + flag + "' \\\n"
	}
	l.write(paths.ConfigFile, config, 0o600)
	l.write(envFile, env, 0o600)
	l.write("/etc/systemd/system/"+paths.Unit, fmt.Sprintf(rancherUnit, envFile, command), 0o644)
	l.link("k3s", "/usr/local/bin/kubectl")
}

func (i distroInstaller) layRKE2(l *layer, n *node, paths DistroPaths) {
	const units = "/usr/local/lib/systemd/system/"
	config, server := "token: "+ServerToken+"\n", "https://"+i.first.address+":9345"
	switch {
	case i.options.Customized:
		config = "data-dir: " + paths.DataDir + "\n"
		l.write("/etc/default/rke2-server", "RKE2_TOKEN="+ServerToken+"\n", 0o600)
		command := "/usr/local/bin/rke2 server --etcd-arg quota-backend-bytes=4294967296"
		if n.index == 1 {
			l.write(paths.ConfigFile+".d/50-rancher.yaml", fmt.Sprintf("{\n  \"server\": %q,\n  \"tls-san\": [\"rke2.example\"]\n}\n", server), 0o600)
		} else if n.index > 1 {
			command += " --server " + server
		}
		l.write("/etc/systemd/system/"+paths.Unit+".d/override.conf", "[Service]\nExecStart=\nExecStart="+command+"\n", 0o644)
	case n.index > 0:
		config += "server: " + server + "\n"
	}
	l.write(paths.ConfigFile, config, 0o600)
	l.write(units+paths.Unit, fmt.Sprintf(rancherUnit, units+"%N.env", "/usr/local/bin/rke2 server"), 0o644)
	l.write(units+"rke2-server.env", "HOME=/root\n", 0o644)
	l.write("/usr/local/bin/rke2-killall.sh", rke2KillAll, 0o755)
}

// layForKubelet writes what a server needs that runs a kubelet and containerd.
func layForKubelet(l *layer, n *node, paths DistroPaths) {
	l.write("/usr/local/sbin/prepare-node", prepareNode, 0o755)
	l.write("/etc/systemd/system/prepare-node.service", strings.Replace(prepareUnit, "kubelet.service", paths.Unit, 1), 0o644)
	l.link("/etc/systemd/system/prepare-node.service", "/etc/systemd/system/multi-user.target.wants/prepare-node.service")
	l.write("/etc/resolv.conf", "", 0o644) // without it the kubelet starts no pod
	// An overlay cannot lie on an overlay, which the root of a node is.
	n.binds = map[string]string{paths.DataDir + "/agent/containerd": filepath.Join(n.dir, "containerd"), kubeletDir: filepath.Join(n.dir, "kubelet")}
}

// layK0s writes the node's address into the config, as k0sctl does. Customized leaves k0s to detect it.
func (i distroInstaller) layK0s(l *layer, n *node, paths DistroPaths) {
	spec := fmt.Sprintf("  api:\n    address: %[1]s\n  storage:\n    type: etcd\n    etcd:\n      peerAddress: %[1]s\n", n.address)
	switch {
	case i.options.SQLite:
		spec = "  storage:\n    type: kine\n"
	case i.options.Customized:
		spec = "  storage:\n    etcd:\n      extraArgs:\n        quota-backend-bytes: \"4294967296\"\n"
	}
	l.dirs("/etc/k0s")
	l.write(paths.ConfigFile, "apiVersion: k0s.k0sproject.io/v1beta1\nkind: ClusterConfig\nmetadata:\n  name: k0s\nspec:\n"+spec, 0o600)
}
