package testkit

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"testing"
	"time"
)

// KeyType is the algorithm and the encoding of a private key, named by its PEM header.
type KeyType string

// The key types. PKCS8 and SEC1 are two encodings of an ECDSA key.
const (
	PKCS8 KeyType = "PRIVATE KEY"
	SEC1  KeyType = "EC PRIVATE KEY"
	RSA   KeyType = "RSA PRIVATE KEY"
)

// CertSpec describes a certificate. The zero value describes one that is valid now.
type CertSpec struct {
	Name         string
	Organization []string
	// Hosts are IP addresses and DNS names.
	Hosts []string
	// From and Until are relative to now. They default to an hour ago and to ten days from now.
	From, Until time.Duration
	// Usage defaults to server and client in Issue, because etcd's peers are both.
	Usage []x509.ExtKeyUsage
	IsCA  bool
	// Key defaults to PKCS8.
	Key KeyType
}

// Cert is a certificate with its private key.
type Cert struct {
	PEM, KeyPEM string

	parsed *x509.Certificate
	key    crypto.Signer
}

// NewCA returns a CA that can only sign certificates.
func NewCA(t testing.TB, spec CertSpec) *Cert {
	t.Helper()
	spec.IsCA = true
	return createCert(t, spec, x509.KeyUsageCertSign, nil)
}

// SelfSign returns a self-signed certificate whose key is not restricted to any usage.
func SelfSign(t testing.TB, spec CertSpec) *Cert {
	t.Helper()
	return createCert(t, spec, 0, nil)
}

// Issue returns a certificate that c has signed.
func (c *Cert) Issue(t testing.TB, spec CertSpec) *Cert {
	t.Helper()
	if spec.Usage == nil {
		spec.Usage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	}
	return createCert(t, spec, x509.KeyUsageDigitalSignature, c)
}

// WriteFiles writes the certificate and its key, readable only by their owner.
func (c *Cert) WriteFiles(t testing.TB, certFile, keyFile string) {
	t.Helper()
	Must(t, os.WriteFile(certFile, []byte(c.PEM), 0o600), os.WriteFile(keyFile, []byte(c.KeyPEM), 0o600))
}

func createCert(t testing.TB, spec CertSpec, usage x509.KeyUsage, issuer *Cert) *Cert {
	t.Helper()
	now := time.Now()
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: spec.Name, Organization: spec.Organization},
		NotBefore: now.Add(cmp.Or(spec.From, -time.Hour)), NotAfter: now.Add(cmp.Or(spec.Until, 240*time.Hour)),
		IsCA: spec.IsCA, BasicConstraintsValid: spec.IsCA, KeyUsage: usage, ExtKeyUsage: spec.Usage,
	}
	for _, host := range spec.Hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	key, keyPEM := GenerateKey(t, cmp.Or(spec.Key, PKCS8))
	if issuer == nil {
		issuer = &Cert{parsed: template, key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.parsed, key.Public(), issuer.key)
	Must(t, err)
	parsed, err := x509.ParseCertificate(der)
	Must(t, err)
	return &Cert{PEM: encodePEM("CERTIFICATE", der), KeyPEM: keyPEM, parsed: parsed, key: key}
}

// GenerateKey returns a new private key, and the same key as PEM.
func GenerateKey(t testing.TB, keyType KeyType) (crypto.Signer, string) {
	t.Helper()
	if keyType == RSA {
		key, err := rsa.GenerateKey(rand.Reader, 2048)
		Must(t, err)
		return key, encodePEM(string(RSA), x509.MarshalPKCS1PrivateKey(key))
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	Must(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if keyType == SEC1 {
		der, err = x509.MarshalECPrivateKey(key)
	}
	Must(t, err)
	return key, encodePEM(string(keyType), der)
}

func encodePEM(header string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: header, Bytes: der}))
}
