package kubeadm

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// The components, by the names of their programs, pods and containers.
const (
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
)

// adminGroup is that of admin.conf. It has no rights until Bootstrap grants them.
const adminGroup = "kubeadm:cluster-admins"

func describeClient(user string, groups ...string) *x509.Certificate {
	return &x509.Certificate{
		Subject:  pkix.Name{CommonName: user, Organization: groups},
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
}

// WriteCredentials gives nodes that have etcd's certificates all the others, and the kubeconfigs.
func WriteCredentials(nodes []Node) error {
	shared := map[string][]byte{}
	for file, name := range map[string]string{clusterCA: "kubernetes", frontProxyCA: frontProxyCA} {
		ca, err := etcdnode.NewNamedAuthority(name)
		if err != nil {
			return err
		}
		shared[pkiDir+"/"+file+".crt"] = ca.PEM
		if shared[pkiDir+"/"+file+".key"], err = ca.KeyPEM(); err != nil {
			return err
		}
	}
	signer, err := etcdnode.NewAuthority() // Only its key is used, for the tokens of service accounts.
	if err == nil {
		shared[pkiDir+"/sa.key"], err = signer.KeyPEM()
	}
	if err != nil {
		return err
	}
	for _, n := range nodes {
		if err := n.writeCredentials(shared); err != nil {
			return fmt.Errorf("writing the credentials of %s: %w", n.Name, err)
		}
	}
	return nil
}

func (n Node) writeCredentials(shared map[string][]byte) error {
	if err := n.writeFiles(shared); err != nil {
		return err
	}
	templates := map[string]*x509.Certificate{
		"apiserver": {
			Subject: pkix.Name{CommonName: APIServer}, DNSNames: []string{"kubernetes", n.Name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
			KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		},
		"apiserver-kubelet-client": describeClient("kube-apiserver-kubelet-client", adminGroup),
		"front-proxy-client":       describeClient("front-proxy-client"),
		"controller-manager.conf":  describeClient("system:" + ControllerManager),
		"scheduler.conf":           describeClient("system:" + Scheduler),
		admin.name:                 describeClient("kubernetes-admin", adminGroup),
		superAdmin.name:            describeClient("kubernetes-super-admin", "system:masters"),
	}
	expiry := time.Now().Add(validity)
	for _, c := range renewable {
		if template, ok := templates[c.name]; ok {
			if err := n.issue(c, template, expiry); err != nil {
				return err
			}
		}
	}
	if err := n.issue(home, templates[admin.name], expiry); err != nil {
		return err
	}
	return n.writeKubeletCredentials(expiry)
}

// writeKubeletCredentials leaves what a kubelet has after its first rotation.
func (n Node) writeKubeletCredentials(expiry time.Time) error {
	current := n.path(kubeletPEM)
	dated := credential{file: strings.Replace(kubeletPEM, "current", time.Now().Format("2006-01-02-15-04-05"), 1), ca: clusterCA}
	if err := n.issue(dated, describeClient("system:node:"+n.Name, "system:nodes"), expiry); err != nil {
		return err
	}
	if err := ReplaceLink(n.path(dated.file), current); err != nil {
		return err
	}
	ca, err := n.loadCA(clusterCA)
	if err != nil {
		return err
	}
	return n.writeFiles(map[string][]byte{configDir + "/kubelet.conf": n.formatKubeconfig(ca, "client-certificate: "+current, "client-key: "+current)})
}

// ReplaceLink creates a symbolic link, with its directory.
func ReplaceLink(target, link string) error {
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return err
	}
	if err := os.RemoveAll(link); err != nil {
		return err
	}
	return os.Symlink(target, link)
}

// AdminConfig returns the path of admin.conf.
func (n Node) AdminConfig() string { return n.path(admin.file) }

const manifest = `apiVersion: v1
kind: Pod
metadata:
  labels:
    component: %[1]s
    tier: control-plane
  name: %[1]s
  namespace: kube-system
spec:
  containers:
  - command:
    - %[1]s
    - --%[2]s
    image: registry.k8s.io/%[1]s:%[3]s
    name: %[1]s
  hostNetwork: true
  priorityClassName: system-node-critical
`

// listFlags returns the flags of a component, without dashes. The nodes share a machine, so only the API server listens,
// and only on the loopback address. No controller runs that needs real nodes, or that writes outside the node's root.
func (n Node) listFlags(component string) []string {
	pki := n.path(pkiDir) + "/"
	switch component {
	case ControllerManager:
		return []string{
			"controllers=deployment,namespace,replicaset,root-ca-cert-publisher,serviceaccount",
			"kubeconfig=" + n.path(configDir+"/controller-manager.conf"), "leader-elect=true", "root-ca-file=" + pki + "ca.crt",
			"secure-port=0", "use-service-account-credentials=true",
		}
	case Scheduler:
		return []string{"kubeconfig=" + n.path(configDir+"/scheduler.conf"), "leader-elect=true", "secure-port=0"}
	}
	return []string{
		"advertise-address=127.0.0.1", "authorization-mode=Node,RBAC", "bind-address=127.0.0.1", "client-ca-file=" + pki + "ca.crt",
		"endpoint-reconciler-type=none", // It rejects a loopback address.
		"etcd-cafile=" + pki + "etcd/ca.crt", "etcd-certfile=" + pki + APIEtcdClient + ".crt", "etcd-keyfile=" + pki + APIEtcdClient + ".key",
		"etcd-servers=" + n.EtcdURL,
		"kubelet-client-certificate=" + pki + "apiserver-kubelet-client.crt", "kubelet-client-key=" + pki + "apiserver-kubelet-client.key",
		"proxy-client-cert-file=" + pki + "front-proxy-client.crt", "proxy-client-key-file=" + pki + "front-proxy-client.key",
		fmt.Sprint("secure-port=", n.Port), "service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"service-account-key-file=" + pki + "sa.key", "service-account-signing-key-file=" + pki + "sa.key",
		"service-cluster-ip-range=10.96.0.0/16", "tls-cert-file=" + pki + "apiserver.crt", "tls-private-key-file=" + pki + "apiserver.key",
	}
}

// WriteManifests has the kubelet start components. It ignores a file until the dot is gone from its name.
func (n Node) WriteManifests(release string, components ...string) error {
	const dir = configDir + "/manifests/"
	for _, name := range components {
		text := fmt.Appendf(nil, manifest, name, strings.Join(n.listFlags(name), "\n    - --"), release)
		err := n.writeFiles(map[string][]byte{dir + "." + name: text})
		if err == nil {
			err = os.Rename(n.path(dir+"."+name), n.path(dir+name+".yaml"))
		}
		if err != nil {
			return fmt.Errorf("writing the manifest of %s on %s: %w", name, n.Name, err)
		}
	}
	return nil
}
