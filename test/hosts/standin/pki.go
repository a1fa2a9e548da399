//go:build e2e && linux

package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"slices"
	"time"
)

// keyPair is the path of a certificate and its key, without ".crt" and ".key".
type keyPair string

func (p keyPair) cert() string { return string(p) + ".crt" }
func (p keyPair) key() string  { return string(p) + ".key" }

func (p keyPair) load() (tls.Certificate, error) { return tls.LoadX509KeyPair(p.cert(), p.key()) }

func (p keyPair) pool() *x509.CertPool {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(readText(p.cert())))
	return pool
}

func writeKey(path string) *ecdsa.PrivateKey {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	writeFile(path, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: must(x509.MarshalECPrivateKey(key))}), 0o600)
	return key
}

func (p keyPair) writeCert(der []byte) {
	writeFile(p.cert(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o644)
}

// ensureCA creates a CA unless it exists.
func (p keyPair) ensureCA(name string) {
	if exists(p.cert()) && exists(p.key()) {
		return
	}
	key := writeKey(p.key())
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(10, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	p.writeCert(must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)))
}

// ensureLeaf issues a certificate, unless the present one is from this CA, names the hosts and has 120 days left.
func (p keyPair) ensureLeaf(ca keyPair, subject pkix.Name, hosts ...string) {
	issuer := must(ca.load())
	if old, err := p.load(); err == nil && old.Leaf.CheckSignatureFrom(issuer.Leaf) == nil && time.Until(old.Leaf.NotAfter) > 120*24*time.Hour &&
		!slices.ContainsFunc(hosts, func(host string) bool { return old.Leaf.VerifyHostname(host) != nil }) {
		return
	}
	template := &x509.Certificate{
		Subject: subject, NotBefore: issuer.Leaf.NotBefore, NotAfter: time.Now().AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if len(hosts) > 0 {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	p.writeCert(must(x509.CreateCertificate(rand.Reader, template, issuer.Leaf, writeKey(p.key()).Public(), issuer.PrivateKey)))
}

func commonName(name string, groups ...string) pkix.Name {
	return pkix.Name{CommonName: name, Organization: groups}
}

func clientTLS(ca, client keyPair) *tls.Config {
	return &tls.Config{RootCAs: ca.pool(), Certificates: []tls.Certificate{must(client.load())}, MinVersion: tls.VersionTLS12}
}

// The two ways in which a kubeconfig has a file. Each returns what follows the key's stem.
func embedFile(path string) string {
	return "-data: " + base64.StdEncoding.EncodeToString(must(os.ReadFile(path)))
}
func referToFile(path string) string { return ": " + path }

func writeKubeconfig(path, server string, ca, client keyPair, encode func(string) string) {
	writeFile(path, fmt.Appendf(nil, `apiVersion: v1
clusters:
- cluster:
    certificate-authority%s
    server: %s
  name: default
contexts:
- context:
    cluster: default
    user: default
  name: default
current-context: default
kind: Config
users:
- name: default
  user:
    client-certificate%s
    client-key%s
`, encode(ca.cert()), server, encode(client.cert()), encode(client.key())), 0o600)
}
