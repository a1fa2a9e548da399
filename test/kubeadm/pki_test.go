//go:build e2e && linux

package kubeadm_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

const pkiDir = "/etc/kubernetes/pki/"

// spareLogin is the kubeconfig of a superuser that no fault touches and that needs no RBAC object.
const spareLogin = "/usr/share/oracle/spare"

// sign returns a certificate in PEM from one of a node's CAs: "ca", "etcd/ca" or "front-proxy-ca".
func (c *cluster) sign(node, ca string, template *x509.Certificate) ([]byte, error) {
	pair, err := tls.LoadX509KeyPair(c.Path(node, pkiDir+ca+".crt"), c.Path(node, pkiDir+ca+".key"))
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificate(rand.Reader, template, pair.Leaf, template.PublicKey, pair.PrivateKey)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}

// issue returns a client certificate and its key in PEM.
func (c *cluster) issue(ca string, subject pkix.Name) (certificate, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.MarshalECPrivateKey(private)
	if err != nil {
		return nil, nil, err
	}
	certificate, err = c.sign(node1, ca, &x509.Certificate{
		Subject: subject, PublicKey: private.Public(), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	return certificate, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), err
}

func (c *cluster) issueSpareLogin() error {
	certificate, key, err := c.issue("ca", pkix.Name{CommonName: "oracle", Organization: []string{"system:masters"}})
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "Config", "current-context": "k",
"clusters": [{"name": "k", "cluster": {"server": "https://unset", "certificate-authority": %q}}],
"users": [{"name": "k", "user": {"client-certificate-data": %q, "client-key-data": %q}}],
"contexts": [{"name": "k", "context": {"cluster": "k", "user": "k"}}]}`,
		pkiDir+"ca.crt", base64.StdEncoding.EncodeToString(certificate), base64.StdEncoding.EncodeToString(key))
	return c.each(nil, func(_ int, node string) error {
		path := c.Path(node, spareLogin)
		return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, 0o600))
	})
}

// The leaf certificates of a node, with their CAs.
var (
	etcdCertificates = map[string]string{
		pkiDir + "etcd/server.crt": "etcd/ca", pkiDir + "etcd/peer.crt": "etcd/ca", pkiDir + "etcd/healthcheck-client.crt": "etcd/ca",
	}
	apiEtcdCertificate = map[string]string{pkiDir + "apiserver-etcd-client.crt": "etcd/ca"}
	apiCertificates    = map[string]string{
		pkiDir + "apiserver.crt": "ca", pkiDir + "apiserver-kubelet-client.crt": "ca", pkiDir + "front-proxy-client.crt": "front-proxy-ca",
	}
	adminKubeconfigs      = map[string]string{adminLogin: "ca", "/etc/kubernetes/super-admin.conf": "ca", "/root/.kube/config": "ca"}
	controllerKubeconfigs = map[string]string{"/etc/kubernetes/controller-manager.conf": "ca", "/etc/kubernetes/scheduler.conf": "ca"}
	kubeletCertificate    = map[string]string{"/var/lib/kubelet/pki/kubelet-client-2*.pem": "ca"}
	clusterCA             = map[string]string{pkiDir + "ca.crt": "ca"}
)

// expire makes certificates end an hour ago, on every node.
func expire(groups ...map[string]string) step { return expireIn(-time.Hour, groups...) }

// expireIn makes certificates end after some time, on every node.
func expireIn(left time.Duration, groups ...map[string]string) step {
	return func(c *cluster) error {
		return c.each(nil, func(_ int, node string) (err error) {
			for _, group := range groups {
				for pattern, ca := range group {
					files, _ := filepath.Glob(c.Path(node, pattern))
					if len(files) == 0 && filepath.Base(pattern) != "super-admin.conf" { // only the first node has that
						return fmt.Errorf("%s has no %s", node, pattern)
					}
					for _, file := range files {
						err = errors.Join(err, c.expireFile(node, file, ca, left))
					}
				}
			}
			return err
		})
	}
}

var embeddedCertificate = regexp.MustCompile(`client-certificate-data: (\S+)`)

// expireFile signs the certificate of a PEM file or a kubeconfig again, with other dates.
func (c *cluster) expireFile(node, file, ca string, left time.Duration) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	old, embedded := text, embeddedCertificate.FindSubmatch(text)
	if embedded != nil {
		if old, err = base64.StdEncoding.DecodeString(string(embedded[1])); err != nil {
			return err
		}
	}
	block, rest := pem.Decode(old)
	if block == nil {
		return fmt.Errorf("%s has no certificate", file)
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return err
	}
	certificate.NotAfter = time.Now().Add(left)
	certificate.NotBefore = certificate.NotAfter.AddDate(-1, 0, 0)
	expired, err := c.sign(node, ca, certificate)
	if err != nil {
		return err
	}
	expired = append(expired, rest...)
	if embedded != nil {
		expired = embeddedCertificate.ReplaceAllLiteral(text, []byte("client-certificate-data: "+base64.StdEncoding.EncodeToString(expired)))
	}
	return os.WriteFile(file, expired, 0o600)
}
