//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The versions and the image repository of a cluster that kubeadm sets up.
const (
	kubeadmEtcd     = "3.6.16"
	imageRepository = "novatui.invalid"
)

// packagedKubeletUnit is the unit of the kubelet's package with kubeadm's drop-in.
const packagedKubeletUnit = `[Unit]
Description=kubelet: The Kubernetes Node Agent
After=containerd.service prepare-node.service
[Service]
ExecStart=/usr/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=10
[Install]
WantedBy=multi-user.target
`

const kubeadmDropIn = `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`

// Swap belongs to the kernel, which is this machine's. A node has a /proc/swaps of its own, bound
// to /run/swaps, and a swapon and a swapoff that only edit that table.
const (
	swapoff  = "#!/bin/sh\nprintf 'Filename\\tType\\tSize\\tUsed\\tPriority\\n' >/run/swaps\n"
	swapon   = "#!/bin/sh\necho \"$1 file 4092 0 -2\" >>/run/swaps\n"
	hideSwap = "[Service]\nExecStart=/usr/sbin/swapoff\nExecStart=/usr/bin/mount --bind /run/swaps /proc/swaps\n"
)

// loopbackNetwork lets the nodes become Ready. Only pods in the host's network run.
const loopbackNetwork = `{"cniVersion":"0.3.1","name":"pods","plugins":[{"type":"loopback"}]}`

// layBlankNode writes what the packages of containerd, kubelet and kubeadm leave. The kubelet is not enabled yet.
func layBlankNode(l *layer, n *node, o Options) {
	layKubelet(l, n, o)
	l.do(func() error { return os.Remove(l.dir + "/etc/systemd/system/multi-user.target.wants/kubelet.service") })
	l.write("/etc/systemd/system/kubelet.service", packagedKubeletUnit, 0o644)
	l.write("/etc/systemd/system/kubelet.service.d/10-kubeadm.conf", kubeadmDropIn, 0o644)
	l.write("/etc/systemd/system/prepare-node.service.d/swap.conf", hideSwap, 0o644)
	l.write("/usr/sbin/swapoff", swapoff, 0o755)
	l.write("/usr/sbin/swapon", swapon, 0o755)
	l.write("/etc/cni/net.d/10-pods.conflist", loopbackNetwork, 0o644)
}

// The secrets with which nodes join. They are valid in the network of the test only.
const (
	joinToken      = "abcdef.0123456789abcdef"
	certificateKey = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
)

const nodeRegistration = `nodeRegistration:
  criSocket: unix:///run/containerd/containerd.sock
  imagePullPolicy: IfNotPresent
  kubeletExtraArgs: [{name: node-ip, value: $1}]
`

// kubeadmInit takes the node's address and the control plane's endpoint, which may be empty.
// All timings are kubeadm's own. The controller manager's flags only shorten its start: by default it exits
// if it is faster than the API server's authorizer, and its controllers queue up for their tokens.
const kubeadmInit = `cat >/run/kubeadm.yaml <<end
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $1}
bootstrapTokens: [{token: ` + joinToken + `}]
certificateKey: ` + certificateKey + `
` + nodeRegistration + `---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v` + newestKubernetes + `
imageRepository: ` + imageRepository + `
controlPlaneEndpoint: "$2"
controllerManager:
  extraArgs:
  - {name: authentication-tolerate-lookup-failure, value: "true"}
  - {name: kube-api-qps, value: "200"}
  - {name: kube-api-burst, value: "300"}
etcd: {local: {imageTag: ` + kubeadmEtcd + `-0, dataDir: ` + dataDir + `}}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
evictionHard: {memory.available: 50Mi, nodefs.available: 1%, nodefs.inodesFree: 1%, imagefs.available: 1%}
imageGCHighThresholdPercent: 100
end
kubeadm init --config /run/kubeadm.yaml --skip-phases=preflight,addon --upload-certs
`

const kubeadmJoin = `cat >/run/kubeadm.yaml <<end
apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: {bootstrapToken: {apiServerEndpoint: "$2", token: ` + joinToken + `, unsafeSkipCAVerification: true}}
controlPlane: {localAPIEndpoint: {advertiseAddress: $1}, certificateKey: ` + certificateKey + `}
` + nodeRegistration + `end
kubeadm join --config /run/kubeadm.yaml --skip-phases=preflight
`

// The steps that end a cluster so that it starts fast: with the leases released, the next
// controller manager and scheduler need not wait until they expire. kubeadm may be done before both leases exist.
const (
	stopControllers = `mkdir -p /root/.kube; cp /etc/kubernetes/admin.conf /root/.kube/config
until kubectl --kubeconfig /root/.kube/config -n kube-system get lease kube-controller-manager kube-scheduler >/dev/null; do sleep 0.2; done
systemctl stop kubelet
for id in $(crictl ps -q --name 'kube-controller-manager|kube-scheduler'); do crictl stop -t 0 "$id"; done`
	releaseLeases = `for lease in kube-controller-manager kube-scheduler; do
	kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system patch lease $lease --type merge -p '{"spec":{"holderIdentity":""}}'
done`
	stopPods = `crictl -t 1m rmp -af; systemctl stop containerd; rm -rf /var/lib/kubelet/pods`
)

// saveNode copies what kubeadm and the cluster wrote from a node's root ($1) and its kubelet's directory ($2) to $3.
const saveNode = `mkdir -p "$3/root"; cd "$1"
cp --archive --sparse=always --parents etc/kubernetes var/lib/etcd root/.kube "$3/root"
cp --archive "$2" "$3/kubelet"`

// setUp runs kubeadm on the blank nodes, then the seed script on the first, and saves the result in dir.
func (c *Kubeadm) setUp(ctx context.Context, seed, dir string) error {
	images := filepath.Join(dir, "images")
	if err := c.h.kit.writeControlPlaneImages(ctx, images); err != nil {
		return err
	}
	if err := c.h.fresh(ctx); err != nil {
		return err
	}
	if err := c.importImages(ctx, images); err != nil {
		return err
	}
	endpoint := ""
	if len(c.h.nodes) > 1 {
		endpoint = balancerAddress
	}
	script := kubeadmInit
	for _, n := range c.h.nodes {
		if _, err := n.sh(ctx, script, n.address, endpoint); err != nil {
			return fmt.Errorf("%w%s", err, c.h.nodes.lastWords())
		}
		script = kubeadmJoin
	}
	for _, step := range []struct {
		nodes  []*node
		script string
	}{
		{c.h.nodes[:1], "export KUBECONFIG=/etc/kubernetes/admin.conf\n" + seed},
		{c.h.nodes, stopControllers}, {c.h.nodes[:1], releaseLeases}, {c.h.nodes, stopPods},
	} {
		if err := on(step.nodes, func(n *node) error { _, err := n.sh(ctx, step.script); return err }); err != nil {
			return err
		}
	}
	err := on(c.h.nodes, func(n *node) error {
		return errors.Join(n.off(), run(ctx, "sh", "-euc", saveNode, "save", n.path(""), n.binds[kubeletDir], filepath.Join(dir, n.name)))
	})
	return errors.Join(err, run(ctx, "mv", c.h.nodes[0].binds[runtimeDir], filepath.Join(dir, "containerd")))
}

// importImages loads the archives of a directory into every node's containerd, and removes the directory.
func (c *Kubeadm) importImages(ctx context.Context, dir string) error {
	err := on(c.h.nodes, func(n *node) error {
		if err := run(ctx, "cp", "--archive", dir, n.path("/opt/import")); err != nil {
			return err
		}
		_, err := n.sh(ctx, `systemctl start containerd; for i in /opt/import/*.tar; do ctr -n k8s.io images import "$i"; done`)
		return err
	})
	return errors.Join(err, os.RemoveAll(dir))
}

// writeControlPlaneImages writes the archives of all images that kubeadm's static pods need.
func (k *Kit) writeControlPlaneImages(ctx context.Context, dir string) error {
	kubelet, err := k.kubelet(ctx, newestKubernetes)
	if err != nil {
		return err
	}
	etcd, err := k.Programs(ctx, kubeadmEtcd)
	if err != nil {
		return err
	}
	tools := map[string]string{}
	for name := range strings.FieldsSeq("etcd etcdctl etcdutl") {
		tools["usr/local/bin/"+name] = filepath.Join(etcd, name)
	}
	err = errors.Join(os.MkdirAll(dir, 0o755),
		writeImage(dir+"/etcd.tar", imageRepository+"/etcd:"+kubeadmEtcd+"-0", "etcd", tools),
		writeImage(dir+"/pause.tar", pauseImage, "/pause", map[string]string{"pause": kubelet + "/image/pause"}))
	if err != nil {
		return err
	}
	for name := range strings.FieldsSeq("kube-apiserver kube-controller-manager kube-scheduler") {
		program, err := k.kubernetesProgram(ctx, newestKubernetes, name)
		if err != nil {
			return err
		}
		image := imageRepository + "/" + name + ":v" + newestKubernetes
		if err := writeImage(dir+"/"+name+".tar", image, name, map[string]string{"usr/local/bin/" + name: program}); err != nil {
			return err
		}
	}
	return nil
}
