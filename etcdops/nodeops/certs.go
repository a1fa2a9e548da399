package nodeops

import (
	"cmp"
	"crypto"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// ParseCert fills c from the PEM text of a certificate file and returns the certificates in it. c describes the first
// certificate or, for a CA bundle, the one that expires first.
func ParseCert(c *CertFacts, text []byte) []*x509.Certificate {
	certs, err := pemcert.Parse(text)
	if err != nil {
		c.Error, c.Defect = err.Error(), pemcert.CertInvalid
		return nil
	}
	for _, cert := range certs {
		c.DER = append(c.DER, cert.Raw)
	}
	shown := certs[0]
	if IsCA(c.Use) {
		for _, ca := range certs {
			c.KeyIDs = append(c.KeyIDs, KeyID(ca.RawSubjectPublicKeyInfo))
			if ca.NotAfter.Before(shown.NotAfter) {
				shown = ca
			}
		}
	}
	c.Subject = remote.Clean(shown.Subject.String())
	c.Name = listSubjectParts(shown.Subject)
	c.Issuer = remote.Clean(shown.Issuer.String())
	c.NotBefore, c.NotAfter = shown.NotBefore, shown.NotAfter
	for _, name := range shown.DNSNames {
		c.SANs = append(c.SANs, remote.Clean(name))
	}
	for _, ip := range shown.IPAddresses {
		c.SANs = append(c.SANs, ip.String())
	}
	c.Usages = listKeyUsages(shown)
	return certs
}

// listKeyUsages returns the extended key usages that matter to TLS (RFC 5280, 4.2.1.12), or nil if any is allowed.
func listKeyUsages(cert *x509.Certificate) []string {
	var list []string
	for _, u := range cert.ExtKeyUsage {
		if u == x509.ExtKeyUsageAny {
			return nil
		}
		if word := map[x509.ExtKeyUsage]string{x509.ExtKeyUsageServerAuth: "server", x509.ExtKeyUsageClientAuth: "client"}[u]; word != "" {
			list = append(list, word)
		}
	}
	return list
}

// MatchKey reports whether the PEM-encoded public key is that of the first certificate. It returns nil if unknown.
func MatchKey(certs []*x509.Certificate, public []byte) *bool {
	block, _ := pem.Decode(public)
	if block == nil || len(certs) == 0 {
		return nil
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	of, known := certs[0].PublicKey.(interface{ Equal(crypto.PublicKey) bool })
	if err != nil || !known {
		return nil
	}
	ok := of.Equal(key)
	return &ok
}

// AuthorityFacts describes a CA whose private key is on a node. Only the public key is collected.
type AuthorityFacts struct {
	Key string `json:"key"` // path of the private key
	// ID identifies the key, as in CertFacts.KeyIDs.
	ID string `json:"id"`
	// CA is the file on the same node that holds the CA's certificate, and N its position in that file, from 1.
	CA       string    `json:"ca"`
	N        int       `json:"n"`
	NotAfter time.Time `json:"not_after"`
}

// KeyID returns the identifier of a public key, given as a DER-encoded SubjectPublicKeyInfo.
func KeyID(public []byte) string {
	sum := sha256.Sum256(public)
	return hex.EncodeToString(sum[:])
}

// IsCA reports whether a file with this use holds CA certificates.
func IsCA(use string) bool { return use == "ca" || strings.HasSuffix(use, "-ca") }

// subjectTypes maps the OIDs of subject attributes to OpenSSL's names.
var subjectTypes = map[string]string{
	"2.5.4.3": "CN", "2.5.4.5": "serialNumber", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.9": "street",
	"2.5.4.10": "O", "2.5.4.11": "OU", "2.5.4.17": "postalCode", "0.9.2342.19200300.100.1.1": "UID",
	"0.9.2342.19200300.100.1.25": "DC", "1.2.840.113549.1.9.1": "emailAddress",
}

// listSubjectParts returns the attributes of a subject as TYPE=value, in their original order.
func listSubjectParts(name pkix.Name) []string {
	var parts []string
	for _, part := range name.Names {
		kind := subjectTypes[part.Type.String()]
		if kind == "" {
			kind = part.Type.String()
		}
		if value := remote.Clean(fmt.Sprint(part.Value)); value != "" {
			parts = append(parts, kind+"="+value)
		}
	}
	return parts
}

// TrustOf returns the node's CA file against which the certificate with the given use is verified.
func (n NodeFacts) TrustOf(use string) (CertFacts, bool) {
	return FindCert(Host{Facts: n}, CertSigners[use])
}

// pki is where kubeadm keeps its certificates.
const pki = "/etc/kubernetes/pki"

// kubeadmPhases maps certificate files, relative to pki, to their names in "kubeadm certs renew".
var kubeadmPhases = map[string]string{
	"etcd/server.crt": "etcd-server", "etcd/peer.crt": "etcd-peer",
	"etcd/healthcheck-client.crt": "etcd-healthcheck-client", "apiserver-etcd-client.crt": "apiserver-etcd-client",
	"apiserver.crt": "apiserver",
}

// KubeadmPhase returns kubeadm's name for a certificate, or "" if kubeadm cannot renew it. Renewal requires kubeadm on
// the node and the CA's key next to the certificates.
func (h Certs) KubeadmPhase(s CertSpec) string {
	file, ok := strings.CutPrefix(s.Path, h.Path(pki)+"/")
	key := h.Path(pki + "/etcd/ca.key")
	if s.Use == "kube" {
		key = h.Path(pki + "/ca.key")
	}
	if !ok || !h.Facts.Platform.Traits().MakesCerts || h.Facts.Host.Kubeadm == "" ||
		!slices.ContainsFunc(h.Facts.Authorities, func(a AuthorityFacts) bool { return a.Key == key }) {
		return ""
	}
	return kubeadmPhases[file]
}

// kubeadmTime allows for kubeadm first trying to reach an API server that is down.
const kubeadmTime = 3 * time.Minute

// RenewByKubeadm renews a certificate with kubeadm, which generates a new private key and copies the SANs, usages and
// subject from the old certificate. The old certificate and key are backed up under tag.
func (h Certs) RenewByKubeadm(s CertSpec, tag string) (remote.Command, error) {
	phase := h.KubeadmPhase(s)
	c := script.Command("cert-kubeadm.sh", remote.Change, kubeadmTime, msg.M("command.cert-kubeadm", "phase", phase),
		h.Facts.Host.Kubeadm, phase, h.Path(pki), s.Path, s.Key, tag)
	return c, cmp.Or(script.CheckTag(tag), validatePaths([]string{h.Facts.Host.Kubeadm, s.Path, s.Key}))
}

// AnswerFile returns the path at which a run expects an externally signed certificate.
func (h Certs) AnswerFile(s CertSpec, tag string) string {
	return path.Join(h.Dir(tag), s.baseName()+".pem")
}
