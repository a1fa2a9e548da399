package bundle

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"net"
	"slices"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// listCerts returns each certificate of a bundle once. They are its only binary data.
func listCerts(b *Bundle) (certs []*x509.Certificate) {
	visitAll(b, func(der *[]byte) {
		if cert, err := x509.ParseCertificate(*der); err == nil && !slices.ContainsFunc(certs, cert.Equal) {
			certs = append(certs, cert)
		}
	})
	return certs
}

// reissuer makes certificates with other names. A signature covers the names, so each key gets a stand-in, which signs
// what the key has signed.
type reissuer struct {
	certs   []*x509.Certificate
	keys    map[string]ed25519.PrivateKey // by the real public key
	rewrite func(string) string
}

// reissueCerts replaces all certificates, and returns the new ID of each key by its old one.
func reissueCerts(b *Bundle, rewrite func(string) string) (map[string]string, error) {
	r := reissuer{listCerts(b), map[string]ed25519.PrivateKey{}, rewrite}
	ids, reissued := map[string]string{}, map[string][]byte{}
	for i, old := range r.certs {
		cert, err := r.reissue(old, big.NewInt(int64(i+1)))
		if err != nil {
			return nil, fmt.Errorf("anonymizing the certificate of %q: %w", old.Subject, err)
		}
		reissued[string(old.Raw)] = cert.Raw
		ids[nodeops.KeyID(old.RawSubjectPublicKeyInfo)] = nodeops.KeyID(cert.RawSubjectPublicKeyInfo)
		ids[string(controlplane.IdentifyKey(old.PublicKey))] = string(controlplane.IdentifyKey(cert.PublicKey))
	}
	visitAll(b, func(der *[]byte) { *der = reissued[string(*der)] })
	return ids, nil
}

func (r reissuer) reissue(old *x509.Certificate, serial *big.Int) (*x509.Certificate, error) {
	template := &x509.Certificate{
		SerialNumber: serial, Subject: r.rewriteName(old.Subject), NotBefore: old.NotBefore, NotAfter: old.NotAfter,
		KeyUsage: old.KeyUsage, ExtKeyUsage: old.ExtKeyUsage, UnknownExtKeyUsage: old.UnknownExtKeyUsage,
		// Version 1 has no constraints, and may sign.
		BasicConstraintsValid: old.BasicConstraintsValid || old.Version < 3, IsCA: old.IsCA || old.Version < 3,
	}
	if old.IsCA {
		template.MaxPathLen, template.MaxPathLenZero = old.MaxPathLen, old.MaxPathLenZero
	}
	for _, name := range old.DNSNames {
		template.DNSNames = append(template.DNSNames, r.rewrite(name))
	}
	for _, ip := range old.IPAddresses {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(r.rewrite(ip.String())))
	}
	signer := old.RawIssuer // stands for a key that is not in the bundle
	// Go refuses SHA-1 in a chain, although CheckSignature accepts it.
	weak := old.SignatureAlgorithm == x509.SHA1WithRSA || old.SignatureAlgorithm == x509.ECDSAWithSHA1
	for _, ca := range r.certs {
		if !weak && bytes.Equal(ca.RawSubject, old.RawIssuer) && ca.CheckSignature(old.SignatureAlgorithm, old.RawTBSCertificate, old.Signature) == nil {
			signer = ca.RawSubjectPublicKeyInfo
		}
	}
	issuer := &x509.Certificate{Subject: r.rewriteName(old.Issuer)}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, r.findStandIn(old.RawSubjectPublicKeyInfo).Public(), r.findStandIn(signer))
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func (r reissuer) rewriteName(old pkix.Name) (name pkix.Name) {
	for _, attribute := range old.Names {
		attribute.Value = r.rewrite(fmt.Sprint(attribute.Value))
		name.ExtraNames = append(name.ExtraNames, attribute)
	}
	return name
}

func (r reissuer) findStandIn(public []byte) ed25519.PrivateKey {
	if r.keys[string(public)] == nil {
		_, r.keys[string(public)], _ = ed25519.GenerateKey(nil) // The system's generator never fails.
	}
	return r.keys[string(public)]
}
