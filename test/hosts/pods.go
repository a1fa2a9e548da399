//go:build e2e && linux

package hosts

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// With Options.Kubeadm etcd and an API server run as static pods on every node, by a real
// kubelet and a real containerd, and the files are those that kubeadm writes.

// Where kubeadm has its things.
const (
	manifestPath = "/etc/kubernetes/manifests/etcd.yaml"
	pkiDir       = "/etc/kubernetes/pki/etcd"
	kubeletDir   = "/var/lib/kubelet"
	runtimeDir   = "/var/lib/containerd"
)

// podScript are the functions that the scripts of byKubelet use. Whoever stops a static pod
// moves its manifest away; one that comes back with the same text counts as a crash of the
// old pod, unless that one was forgotten. Before the kubelet forgets it, it tells the API
// server, which without its etcd answers after half a minute: one that is ended refuses at once.
const podScript = `manifest=` + manifestPath + ` away=/root/etcd.yaml logs='/var/log/pods/kube-system_etcd-*/etcd/*.log'
containers() { crictl ps -q --label io.kubernetes.container.name=etcd "$@"; }
forget() {
	` + endAPIServer + `
	for pod in $(crictl pods -q --label component=etcd); do
		uid=$(crictl inspectp -o go-template --template '{{.status.metadata.uid}}' "$pod" 2>/dev/null) || continue # the kubelet was faster
		crictl rmp -f "$pod" >/dev/null || : # or faster still
		while [ -d "` + kubeletDir + `/pods/$uid" ]; do sleep 0.1; done
	done
}
`

const endAPIServer = `for id in $(crictl ps -q --label io.kubernetes.container.name=kube-apiserver); do crictl stop -t 0 "$id" >/dev/null; done`

// byKubelet is a static pod.
var byKubelet = supervisor{
	pod:   true,
	stop:  podScript + `if [ -f $manifest ]; then mv $manifest $away; fi; while [ -n "$(containers)" ]; do sleep 0.1; done`,
	start: podScript + `if [ -f $away ]; then forget; mv $away $manifest; fi`,
	state: podScript + `if [ -n "$(containers)" ]; then echo active; elif [ -f $manifest ]; then echo activating; else echo inactive; fi`,
	mark:  `date -u +%Y-%m-%dT%H:%M:%S.%NZ`,
	said:  podScript + `cat $logs | awk -v mark="$2" '$1 > mark'`,
	last:  podScript + `journalctl -u kubelet -n 8 --no-pager -o cat; cat $logs | tail -n 8`,
	died:  podScript + `[ -z "$(containers)" ]; [ -n "$(containers -a --state exited)" ]`,
	// The kubelet waits longer before every start: 27 s before the fourth.
	killLoop: podScript + `for i in 1 2 3; do
	while [ -z "$(containers)" ]; do sleep 0.1; done
	kill -s KILL "$(crictl inspect -o go-template --template '{{.info.pid}}' "$(containers)")"
	while [ -n "$(containers)" ]; do sleep 0.1; done
done`,
	signal: podScript + `kill -s $2 "$(crictl inspect -o go-template --template '{{.info.pid}}' "$(containers)")"`,
}

// prepareNode gives a kubelet what systemd-nspawn does not: cgroups that it may write, and
// settings of the kernel that are as it wants them, in files of the node's own: the kernel
// is this machine's.
const prepareNode = `#!/bin/sh
for c in /sys/fs/cgroup/*/; do mount -o remount,rw,bind "$c" 2>/dev/null; done
[ -e /dev/kmsg ] || ln -s /dev/null /dev/kmsg
for s in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
	kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
	file=/run/settings/${s%=*}
	mkdir -p "${file%/*}"
	echo "${s#*=}" >"$file"
	mount --bind "$file" "/proc/sys/${s%=*}"
done
exit 0
`

const prepareUnit = `[Unit]
Before=containerd.service kubelet.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/prepare-node
`

// kubeletUnit imports the images first: there is nowhere to pull them from.
const kubeletUnit = `[Unit]
After=containerd.service prepare-node.service
Requires=containerd.service
[Service]
ExecStartPre=/bin/sh -c 'ctr -n k8s.io images ls -q | grep -q /etcd: || for i in /opt/images/*.tar; do ctr -n k8s.io images import $i; done'
ExecStart=/usr/bin/kubelet --config=` + kubeletDir + `/config.yaml --kubeconfig=` + kubeletConf + `
Restart=always
RestartSec=1
`

const kubeletConfig = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
staticPodPath: /etc/kubernetes/manifests
cgroupDriver: cgroupfs
failSwapOn: false
evictionHard: {memory.available: 50Mi, nodefs.available: 1%, nodefs.inodesFree: 1%, imagefs.available: 1%}
imageGCHighThresholdPercent: 100
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
`

// kubeletInstance is where kubeadm keeps what only this node has.
const kubeletInstance = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
`

const containerdConfig = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "` + pauseImage + `"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
      SystemdCgroup = false
      NoNewKeyring = true
`

// layKubelet writes what a node needs to run pods.
func layKubelet(l *layer, n *node, o Options) {
	n.runs, n.member = byKubelet, n.name
	if !o.VarMount { // an overlay cannot lie on an overlay, which the root of a node is
		n.binds = map[string]string{runtimeDir: filepath.Join(n.dir, "containerd"), kubeletDir: filepath.Join(n.dir, "kubelet")}
	}
	wanted := "/etc/systemd/system/multi-user.target.wants/"
	l.write("/usr/local/sbin/prepare-node", prepareNode, 0o755)
	l.write("/etc/systemd/system/prepare-node.service", prepareUnit, 0o644)
	l.write("/etc/systemd/system/kubelet.service", kubeletUnit, 0o644)
	l.link("/etc/systemd/system/prepare-node.service", wanted+"prepare-node.service")
	l.link("/etc/systemd/system/kubelet.service", wanted+"kubelet.service")
	l.write("/etc/resolv.conf", "", 0o644) // without it the kubelet starts no pod
	l.write("/etc/containerd/config.toml", containerdConfig, 0o644)
	l.write("/etc/crictl.yaml", "runtime-endpoint: unix:///run/containerd/containerd.sock\nimage-endpoint: unix:///run/containerd/containerd.sock\n", 0o644)
}

// podInstaller writes etcd and an API server as kubeadm's static pods.
type podInstaller struct {
	options    Options
	nodes      machineList
	authority  *etcdnode.Authority
	serviceKey string // signs the tokens of Kubernetes' service accounts
}

// layPod writes what kubeadm and its packages leave on a node.
func (i podInstaller) layPod(l *layer, n *node) {
	layKubelet(l, n, i.options)
	l.write(manifestPath, i.manifest(n, len(i.nodes), false), 0o600)
	i.layAPIServer(l, n)
	l.write(pkiDir+"/ca.crt", string(i.authority.PEM), 0o644)
	l.authorityKey(i.authority, pkiDir+"/ca.key")
	for _, use := range []string{"server", "peer", "healthcheck-client"} {
		cert, key, err := i.authority.Issue(n.name, "localhost", n.name, "127.0.0.1", n.address)
		if err != nil {
			l.err = err
			return
		}
		l.write(pkiDir+"/"+use+".crt", string(cert), 0o644)
		l.write(pkiDir+"/"+use+".key", string(key), 0o600)
	}
}

// emptyBinds gives a node new folders for what is not in its root.
func (n *node) emptyBinds() error {
	for _, outside := range n.binds {
		if err := os.RemoveAll(outside); err != nil {
			return err
		}
		if err := os.MkdirAll(outside, 0o755); err != nil {
			return err
		}
	}
	return nil
}

// kubeletFiles writes what kubeadm leaves in the kubelet's folder.
func (n *node) kubeletFiles() error {
	dir, bound := n.binds[kubeletDir]
	if !bound {
		dir = n.path(kubeletDir)
	}
	return errors.Join(
		os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(kubeletConfig), 0o644),
		os.WriteFile(filepath.Join(dir, "instance-config.yaml"), []byte(kubeletInstance), 0o644))
}

// manifest is what kubeadm writes for etcd, where a node joined as one of so many members.
func (i podInstaller) manifest(n *node, members int, joined bool) string {
	var cluster []string
	for _, m := range i.nodes[:members] {
		cluster = append(cluster, m.name+"="+m.peerURL())
	}
	return etcdnode.Manifest{
		Member: n.name, DataDir: dataDir, CertDir: pkiDir, ClientURL: "https://" + n.address + ":2379", PeerURL: n.peerURL(),
		LocalURL: "https://127.0.0.1:2379", MetricsPort: 2381, InitialCluster: strings.Join(cluster, ","), Joined: joined,
		Image: etcdnode.EtcdImage(i.options.version(n.index)),
	}.String()
}

// joined gives a node the manifest that it would have had it joined after those before it.
func (i podInstaller) joined(n *node) error {
	text := i.manifest(n, n.index+1, n.index > 0)
	for _, root := range []string{n.template(), n.path("")} {
		for _, path := range []string{manifestPath, "/root/etcd.yaml"} {
			if _, err := os.Stat(filepath.Join(root, path)); err != nil {
				continue
			}
			if err := os.WriteFile(filepath.Join(root, path), []byte(text), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
