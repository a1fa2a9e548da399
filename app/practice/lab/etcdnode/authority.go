package etcdnode

import (
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// KeyPEM is the authority's private key, as the installer leaves it on a node.
func (a *Authority) KeyPEM() ([]byte, error) {
	der, err := x509.MarshalECPrivateKey(a.key)
	if err != nil {
		return nil, fmt.Errorf("writing the CA key: %w", err)
	}
	return encode("EC PRIVATE KEY", der), nil
}

// LoadAuthority reads an authority from the files of a node.
func LoadAuthority(cert, key string) (*Authority, error) {
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("reading the CA: %w", err)
	}
	private, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("reading the CA: %s has an unsupported key type", key)
	}
	return &Authority{PEM: encode("CERTIFICATE", pair.Certificate[0]), cert: pair.Leaf, key: private}, nil
}

// Sign answers a signing request as an authority of its own machine does.
func (a *Authority) Sign(request []byte) ([]byte, error) {
	block, _ := pem.Decode(request)
	if block == nil {
		return nil, errors.New("not a certificate signing request")
	}
	r, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("reading a signing request: %w", err)
	}
	template := certificate("", leafLifetime)
	template.Subject, template.DNSNames, template.IPAddresses = r.Subject, r.DNSNames, r.IPAddresses
	template.ExtraExtensions = r.Extensions // the names and usages that were asked for
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, r.PublicKey, a.key)
	if err != nil {
		return nil, fmt.Errorf("signing a certificate: %w", err)
	}
	return encode("CERTIFICATE", der), nil
}

// EndAt signs every certificate in a folder anew, so that it is the same and ends at another
// moment. Authorities are left alone.
func (a *Authority) EndAt(dir string, end time.Time) error {
	var files []string
	for _, ending := range []string{"*.pem", "*.crt"} {
		found, err := filepath.Glob(filepath.Join(dir, ending))
		if err != nil {
			return fmt.Errorf("looking for certificates: %w", err)
		}
		files = append(files, found...)
	}
	for _, file := range files {
		if err := a.endAt(file, end); err != nil {
			return fmt.Errorf("changing the expiry of %s: %w", file, err)
		}
	}
	return nil
}

func (a *Authority) endAt(file string, end time.Time) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	block, _ := pem.Decode(text)
	if block == nil || block.Type != "CERTIFICATE" {
		return nil // a key
	}
	old, err := x509.ParseCertificate(block.Bytes)
	if err != nil || old.IsCA {
		return err
	}
	der, err := x509.CreateCertificate(rand.Reader, copyCertificate(old, end), a.cert, old.PublicKey, a.key)
	if err != nil {
		return err
	}
	return os.WriteFile(file, encode("CERTIFICATE", der), 0o644)
}

// Distrusted is what a member says, or is told, whose certificate has expired; one is enough.
var Distrusted = []string{"certificate has expired", "expired certificate", "bad certificate"}
