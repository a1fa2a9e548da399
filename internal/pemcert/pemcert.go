// Package pemcert reads X.509 certificates in PEM form, and verifies them as etcd and Kubernetes do.
package pemcert

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
)

// Defect says what makes a certificate's files unusable, whoever reads them.
type Defect string

// The defects. An empty file is invalid.
const (
	CertMissing Defect = "missing"
	CertInvalid Defect = "invalid"
	KeyMissing  Defect = "key-missing"
	KeyInvalid  Defect = "key-invalid"
)

// Parse returns the certificates in a text, of which there is at least one. It skips other blocks, such as keys.
func Parse(text []byte) ([]*x509.Certificate, error) {
	var certs []*x509.Certificate
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			break
		}
		if block.Type != "CERTIFICATE" {
			continue
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, errors.New("no certificate in PEM form")
	}
	return certs, nil
}

// VerifyChain reports whether one of the CAs signed the certificate. It ignores expiry, which is reported separately.
func VerifyChain(certs, authorities []*x509.Certificate) bool {
	roots, between := x509.NewCertPool(), x509.NewCertPool()
	for _, ca := range authorities {
		roots.AddCert(ca)
	}
	for _, c := range certs[1:] {
		between.AddCert(c)
	}
	leaf := certs[0]
	at := leaf.NotBefore.Add(leaf.NotAfter.Sub(leaf.NotBefore) / 2)
	_, err := leaf.Verify(x509.VerifyOptions{
		Roots: roots, Intermediates: between, CurrentTime: at, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		// The CA may have signed the leaf even though it is not valid in the middle of the leaf's lifetime.
		for _, ca := range authorities {
			if leaf.CheckSignatureFrom(ca) == nil {
				return true
			}
		}
	}
	return err == nil
}
