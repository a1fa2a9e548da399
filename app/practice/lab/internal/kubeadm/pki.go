// Package kubeadm sets up a real Kubernetes control plane on the nodes of a lab, in kubeadm's layout, and plays the
// kubeadm commands that renew its certificates. A lab cannot run the real kubeadm: that writes kubeconfigs to the
// machine's own /etc/kubernetes, whatever --cert-dir says.
package kubeadm

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Paths below a node's root.
const (
	configDir = "etc/kubernetes"
	pkiDir    = configDir + "/pki"
	// kubeletPEM has the kubelet's client certificate and key. It is a link, which the kubelet moves when it rotates them.
	kubeletPEM = "var/lib/kubelet/pki/kubelet-client-current.pem"
	// homeConfig is the copy of admin.conf that kubeadm init tells root to make.
	homeConfig = "root/.kube/config"
)

// The CAs, by their files in pkiDir without the extension.
const (
	clusterCA    = "ca"
	frontProxyCA = "front-proxy-ca"
	etcdCA       = "etcd/ca"
)

// validity is kubeadm's default for a certificate.
const validity = 365 * 24 * time.Hour

// Node is a control-plane node of a lab.
type Node struct {
	Name, Root string
	// Port is that of its API server, on 127.0.0.1.
	Port    int
	EtcdURL string
}

func (n Node) path(file string) string { return filepath.Join(n.Root, file) }

func (n Node) server() string { return fmt.Sprint("https://127.0.0.1:", n.Port) }

// credential is a certificate with its key: in a .crt and a .key file, in one .pem file, or in a kubeconfig.
type credential struct {
	name string // in `kubeadm certs renew`
	file string
	ca   string
}

// APIEtcdClient is the name of the certificate with which the API server connects to etcd.
const APIEtcdClient = "apiserver-etcd-client"

var (
	admin      = credential{"admin.conf", configDir + "/admin.conf", clusterCA}
	superAdmin = credential{"super-admin.conf", configDir + "/super-admin.conf", clusterCA}
	kubelet    = credential{file: kubeletPEM, ca: clusterCA}
	home       = credential{file: homeConfig, ca: clusterCA}
)

// renewable is what `kubeadm certs renew all` covers.
var renewable = []credential{
	admin,
	{"apiserver", pkiDir + "/apiserver.crt", clusterCA},
	{APIEtcdClient, pkiDir + "/apiserver-etcd-client.crt", etcdCA},
	{"apiserver-kubelet-client", pkiDir + "/apiserver-kubelet-client.crt", clusterCA},
	{"controller-manager.conf", configDir + "/controller-manager.conf", clusterCA},
	{"etcd-healthcheck-client", pkiDir + "/etcd/healthcheck-client.crt", etcdCA},
	{"etcd-peer", pkiDir + "/etcd/peer.crt", etcdCA},
	{"etcd-server", pkiDir + "/etcd/server.crt", etcdCA},
	{"front-proxy-client", pkiDir + "/front-proxy-client.crt", frontProxyCA},
	{"scheduler.conf", configDir + "/scheduler.conf", clusterCA},
	superAdmin,
}

func findRenewable(name string) (credential, error) {
	i := slices.IndexFunc(renewable, func(c credential) bool { return c.name == name })
	if i < 0 {
		return credential{}, fmt.Errorf("unknown certificate %q", name)
	}
	return renewable[i], nil
}

func (c credential) keyFile() string {
	if base, ok := strings.CutSuffix(c.file, ".crt"); ok {
		return base + ".key"
	}
	return c.file
}

func (c credential) isKubeconfig() bool {
	return !strings.HasSuffix(c.file, ".crt") && !strings.HasSuffix(c.file, ".pem")
}

const kubeconfig = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: %s
    server: %s
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: default
  name: default
current-context: default
kind: Config
users:
- name: default
  user:
    %s
    %s
`

// formatKubeconfig returns a kubeconfig for the node's own API server. cert and key are its two lines of credentials.
func (n Node) formatKubeconfig(ca *etcdnode.Authority, cert, key string) []byte {
	return fmt.Appendf(nil, kubeconfig, base64.StdEncoding.EncodeToString(ca.PEM), n.server(), cert, key)
}

func (n Node) embedInKubeconfig(ca *etcdnode.Authority, cert, key []byte) []byte {
	encode := base64.StdEncoding.EncodeToString
	return n.formatKubeconfig(ca, "client-certificate-data: "+encode(cert), "client-key-data: "+encode(key))
}

var embeddedPEM = regexp.MustCompile(`client-(?:certificate|key)-data: (\S+)`)

func (n Node) readPEM(c credential, file string) ([]byte, error) {
	text, err := os.ReadFile(n.path(file))
	if err != nil || !c.isKubeconfig() {
		return text, err
	}
	var blocks []byte
	for _, found := range embeddedPEM.FindAllSubmatch(text, -1) {
		if blocks, err = base64.StdEncoding.AppendDecode(blocks, found[1]); err != nil {
			return nil, err
		}
	}
	return blocks, nil
}

func (n Node) load(c credential) (pair tls.Certificate, err error) {
	var cert, key []byte
	if cert, err = n.readPEM(c, c.file); err == nil {
		key, err = n.readPEM(c, c.keyFile())
	}
	if err == nil {
		pair, err = tls.X509KeyPair(cert, key)
	}
	if err != nil {
		return pair, fmt.Errorf("reading %s: %w", n.path(c.file), err)
	}
	return pair, nil
}

func (n Node) loadCA(name string) (*etcdnode.Authority, error) {
	base := n.path(pkiDir + "/" + name)
	return etcdnode.LoadAuthority(base+".crt", base+".key")
}

// issue writes a new key, and a certificate with the names and usages of template.
func (n Node) issue(c credential, template *x509.Certificate, expiry time.Time) error {
	ca, err := n.loadCA(c.ca)
	if err != nil {
		return err
	}
	cert, key, err := ca.IssueLike(template, expiry)
	switch {
	case err != nil:
		return err
	case c.isKubeconfig():
		return n.writeFiles(map[string][]byte{c.file: n.embedInKubeconfig(ca, cert, key)})
	case c.keyFile() == c.file:
		return n.writeFiles(map[string][]byte{c.file: append(cert, key...)})
	}
	return n.writeFiles(map[string][]byte{c.file: cert, c.keyFile(): key})
}

func (n Node) writeFiles(files map[string][]byte) error {
	for file, content := range files {
		if err := os.MkdirAll(filepath.Dir(n.path(file)), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(n.path(file), content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// reissue replaces credentials with ones that differ only in their keys and their expiry.
func (n Node) reissue(expiry time.Time, all ...credential) error {
	for _, c := range all {
		old, err := n.load(c)
		if err != nil {
			return err
		}
		if err := n.issue(c, old.Leaf, expiry); err != nil {
			return fmt.Errorf("replacing %s: %w", n.path(c.file), err)
		}
	}
	return nil
}

// SetExpiry replaces the certificate that kubeadm knows by a name with one that expires at a time.
func (n Node) SetExpiry(name string, expiry time.Time) error {
	c, err := findRenewable(name)
	if err != nil {
		return err
	}
	return n.reissue(expiry, c)
}

// SetEveryExpiry is SetExpiry for all certificates of the node except the CAs, including the kubelet's and root's.
func (n Node) SetEveryExpiry(expiry time.Time) error {
	return n.reissue(expiry, slices.Concat(renewable, []credential{kubelet, home})...)
}

// ReadKubeletExpiry returns when the kubelet's client certificate expires. The error matches fs.ErrNotExist on a node
// without a control plane.
func (n Node) ReadKubeletExpiry() (time.Time, error) {
	pair, err := n.load(kubelet)
	if err != nil {
		return time.Time{}, err
	}
	return pair.Leaf.NotAfter, nil
}
