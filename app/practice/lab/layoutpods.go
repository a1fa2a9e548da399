package lab

import (
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

const unitKubelet = "kubelet.service"

// apiClientCert is the certificate with which the API server of kubeadm asks etcd, without its
// ending.
const apiClientCert = "etc/kubernetes/pki/apiserver-etcd-client"

// kubeletUnit is the kubelet's unit. It speaks to no API server: such a kubelet stands
// alone, which is what it does anyway while etcd is down.
const kubeletUnit = `[Unit]
Description=kubelet: The Kubernetes Node Agent
Documentation=https://kubernetes.io/docs/

[Service]
ExecStart=%s --config=%s
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`

const kubeletConfig = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
staticPodPath: %s
`

// layPod adds what a node of kubeadm has: the kubelet and its settings, the certificates of
// etcd, its manifest, and its programs where the container runtime keeps the image. The
// manifest is put into the kubelet's folder when etcd is started.
func layPod(n nodeInfo, all []nodeInfo, ca *etcdnode.Authority, tools string, files, links map[string]string) error {
	if err := os.MkdirAll(n.path("etc/kubernetes/manifests"), 0o700); err != nil {
		return err
	}
	config := n.path("var/lib/kubelet/config.yaml")
	files["usr/lib/systemd/system/"+unitKubelet] = fmt.Sprintf(kubeletUnit, n.path("usr/bin/kubelet"), config)
	files["var/lib/kubelet/config.yaml"] = fmt.Sprintf(kubeletConfig, n.path("etc/kubernetes/manifests"))
	files["root/etcd.yaml"] = podText(n, all, false)
	links["etc/systemd/system/multi-user.target.wants/"+unitKubelet] = n.path("usr/lib/systemd/system/" + unitKubelet)
	for _, program := range []string{"kubelet", "crictl", "ctr"} {
		links["usr/bin/"+program] = serviceTools(tools)
	}
	for _, program := range []string{"etcd", "etcdctl", "etcdutl"} {
		links[filepath.Join(imagePath, program)] = tools
	}
	const dir = "etc/kubernetes/pki/etcd/"
	key, err := ca.KeyPEM()
	if err != nil {
		return err
	}
	files[dir+"ca.crt"], files[dir+"ca.key"] = string(ca.PEM), string(key)
	for _, name := range []string{dir + "server", dir + "peer", dir + "healthcheck-client", apiClientCert} {
		cert, key, err := ca.Issue(n.Name, certHosts(n)...)
		if err != nil {
			return err
		}
		files[name+".crt"], files[name+".key"] = string(cert), string(key)
	}
	return nil
}

// podText is the manifest of a node that joined some members; the last of them is itself.
func podText(n nodeInfo, members []nodeInfo, joined bool) string {
	return etcdnode.Manifest{
		Member: n.Member, DataDir: n.dataDir(), CertDir: n.certDir(), ClientURL: n.clientURL(), PeerURL: n.peerURL(),
		MetricsPort: n.MetricsPort, InitialCluster: initialCluster(members), Joined: joined, Image: etcdnode.EtcdImage(version.Version),
	}.String()
}
