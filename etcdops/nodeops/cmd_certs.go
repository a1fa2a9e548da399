package nodeops

import (
	"cmp"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// A certificate is issued in three steps: Request on the node that uses it, Sign on the node with the CA's private key,
// and Place on the first node. Only the CSR and the certificate are transferred, never a private key.

// CertSpec specifies a certificate to issue for a node.
type CertSpec struct {
	Use  string // server, peer, client, api, kube or tool, as in CertFacts
	Path string // of the certificate
	Key  string // of its private key, which is generated only if it does not exist
	CA   string // the CA file against which the certificate is verified
	// Subject holds the subject's attributes in order: "O=etcd", "CN=etcd-member-master-1".
	Subject []string
	SANs    []string // DNS names and IP addresses
	Usages  []string // extended key usages: server, client; empty allows any
	// Valid is the validity period. The certificate never outlives the CA.
	Valid time.Duration
	// After is the expiry of the certificate being replaced, which the new one must outlive.
	After time.Time
	// Owner and KeyOwner apply to new files. Existing files keep their ownership.
	Owner, KeyOwner Owner
}

// Default ownership of a certificate and its key, the same as kubeadm's.
var (
	certOwner = Owner{User: "root", Group: "root", Mode: "0644"}
	keyOwner  = Owner{User: "root", Group: "root", Mode: "0600"}
)

// CertSigners maps the use of a certificate to the use of the CA file that verifies it: clients verify the server, the
// server its clients, and peers each other. "kube" is the serving certificate of the node's API server.
var CertSigners = map[string]string{"server": "client-ca", "peer": "peer-ca", "client": "ca", "api": "ca", "tool": "ca", "kube": "kube-ca"}

// Certs builds the commands that issue etcd's certificates on a node.
type Certs struct{ Host }

// Certs returns the command builder for the node's certificates.
func (h Host) Certs() Certs { return Certs{h} }

// Of returns the spec for renewing the node's certificate with the given use: the same subject, SANs, usages and
// validity period. It returns false if the certificate is unreadable, or its key or CA file is unknown.
func (h Certs) Of(use string) (CertSpec, bool) {
	c, ok := FindCert(h.Host, use)
	if !ok || c.Error != "" || c.Key == "" {
		return CertSpec{}, false
	}
	ca, _ := FindCert(h.Host, CertSigners[use])
	return CertSpec{
		Use: use, Path: c.Path, Key: c.Key, CA: ca.Path, Subject: slices.Clone(c.Name), SANs: slices.Clone(c.SANs),
		Usages: slices.Clone(c.Usages), Valid: c.NotAfter.Sub(c.NotBefore), After: c.NotAfter, Owner: certOwner, KeyOwner: keyOwner,
	}, ca.Path != ""
}

func FindCert(h Host, use string) (CertFacts, bool) {
	return lists.Find(h.Facts.Certs, func(c CertFacts) bool { return c.Use == use })
}

// Renamed returns the spec for another node, or for a node with a new name or address. It replaces each key of words
// with its value in the subject and SANs, matching whole words only: master-1 does not match master-10. It clears
// After, because the new certificate need not outlive the old one.
func (s CertSpec) Renamed(words map[string]string) CertSpec {
	s.Subject, s.SANs, s.After = slices.Clone(s.Subject), slices.Clone(s.SANs), time.Time{}
	for i, part := range s.Subject {
		kind, value, _ := strings.Cut(part, "=")
		s.Subject[i] = kind + "=" + replaceWords(value, words)
	}
	for i, name := range s.SANs {
		s.SANs[i] = replaceWords(name, words)
	}
	slices.Sort(s.SANs)
	s.SANs = slices.Compact(s.SANs)
	return s
}

// replaceWords replaces words in a single pass, so that two addresses can be swapped.
func replaceWords(text string, words map[string]string) string {
	olds := make([]string, 0, len(words))
	for old := range words {
		if old != "" {
			olds = append(olds, regexp.QuoteMeta(old))
		}
	}
	if len(olds) == 0 {
		return text
	}
	slices.SortFunc(olds, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	isWord := func(i int) bool {
		return i >= 0 && i < len(text) && (text[i] == ':' || text[i] >= '0' && text[i] <= '9' || text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z')
	}
	var out strings.Builder
	done := 0
	for _, at := range regexp.MustCompile(strings.Join(olds, "|")).FindAllStringIndex(text, -1) {
		if isWord(at[0]-1) || isWord(at[1]) || at[1] < len(text) && text[at[1]] == '-' {
			continue
		}
		out.WriteString(text[done:at[0]] + words[text[at[0]:at[1]]])
		done = at[1]
	}
	return out.String() + text[done:]
}

// Fits reports whether the installed certificate c satisfies the spec.
func (s CertSpec) Fits(c CertFacts) bool {
	yes := func(b *bool) bool { return b != nil && *b }
	has := func(list []string) func(string) bool {
		return func(one string) bool {
			return !slices.ContainsFunc(list, func(o string) bool { return isSameSAN(o, one) })
		}
	}
	return c.Error == "" && yes(c.KeyMatches) && yes(c.ChainOK) && c.NotAfter.After(s.After) &&
		!slices.ContainsFunc(s.SANs, has(c.SANs)) && (len(c.Usages) == 0 || !slices.ContainsFunc(s.Usages, has(c.Usages)))
}

// isSameSAN reports whether two SANs are equal, allowing for different notations of an IP address.
func isSameSAN(a, b string) bool {
	x, errX := netip.ParseAddr(a)
	y, errY := netip.ParseAddr(b)
	return strings.EqualFold(a, b) || errX == nil && errY == nil && x.Unmap() == y.Unmap()
}

// Dir returns the directory on a node in which a run keeps CSRs and expects externally signed certificates.
func (h Certs) Dir(tag string) string { return path.Join(h.RunDir(tag), "certs") }

// RequestFile returns the file name of the certificate's CSR in Certs.Dir.
func (s CertSpec) RequestFile() string { return s.baseName() + ".csr" }

// baseName returns the certificate's file name without directory and extension.
func (s CertSpec) baseName() string {
	base := path.Base(s.Path)
	return strings.TrimSuffix(base, path.Ext(base))
}

// Request creates a CSR in Dir on the node that will use the certificate, and the private key if there is none.
// ReadRequest parses the CSR file.
func (h Certs) Request(s CertSpec, tag string) (remote.Command, error) {
	extensions, err := s.formatExtensions()
	subject, subjectErr := s.formatSubject()
	o := s.KeyOwner
	c := script.Command("cert-request.sh", remote.Change, fileTimeout, msg.M("command.cert-request", "path", s.Path),
		append([]string{h.Dir(tag), s.baseName(), s.Key, o.User, o.Group, o.Mode, o.SELinux, subject}, extensions...)...)
	return c, cmp.Or(err, subjectErr, script.CheckTag(tag), validatePaths([]string{s.Key, s.Path, h.Dir(tag)}), validateOwner(o))
}

// Sign signs the CSR of node with the CA key on this node, and writes the certificate to SignedFile, which
// ReadCertificate parses. request is the result of ReadRequest, usually as a slot.
func (h Certs) Sign(a AuthorityFacts, s CertSpec, node, request, tag string) (remote.Command, error) {
	extensions, err := s.formatExtensions()
	if s.Valid < time.Minute {
		err = cmp.Or(err, errors.New("the certificate would be valid for less than a minute"))
	}
	dir := path.Dir(h.SignedFile(s, node, tag))
	c := script.Command("cert-sign.sh", remote.Change, fileTimeout, msg.M("command.cert-sign", "path", s.Path, "node", node, "key", a.Key),
		append([]string{
			dir, a.Key, a.CA, strconv.Itoa(a.N), strconv.FormatInt(int64(s.Valid/time.Second), 10),
			strconv.FormatInt(a.NotAfter.Unix(), 10), request,
		}, extensions...)...)
	return c, cmp.Or(err, script.CheckTag(tag), validatePaths([]string{a.Key, a.CA, dir}))
}

// SignedFile returns the path to which Sign writes the certificate of node.
func (h Certs) SignedFile(s CertSpec, node, tag string) string {
	return path.Join(h.Dir(tag), "signed", node, s.baseName(), "signed.pem")
}

// Place installs a certificate atomically and backs up the previous one under tag. It refuses a certificate that does
// not match the private key or would not be trusted. certificate is the result of ReadCertificate, usually as a slot,
// or a path on the node.
func (h Certs) Place(s CertSpec, certificate, tag string) (remote.Command, error) {
	o := s.Owner
	c := script.Command("cert-place.sh", remote.Change, fileTimeout, msg.M("command.cert-place", "path", s.Path),
		s.Path, s.Key, s.CA, tag, certificate, o.User, o.Group, o.Mode, o.SELinux)
	return c, cmp.Or(script.CheckTag(tag), validatePaths([]string{s.Path, s.Key, s.CA}), validateOwner(o))
}

// FileBack restores file from its backup under tag, and backs up the current file under keep. It is not an error if
// there is no backup to restore.
func (h Host) FileBack(file, tag, keep string) (remote.Command, error) {
	return buildRevertCommand(file, tag, keep)
}

// Show prints the installed certificate, its public key and its CA file. ReadCert parses the output.
func (h Certs) Show(s CertSpec) (remote.Command, error) {
	c := script.Command("cert-show.sh", remote.Read, fileTimeout, msg.M("command.cert-show", "path", s.Path), s.Path, s.Key, s.CA)
	return c, validatePaths([]string{s.Path, s.Key, s.CA})
}

// ReadCert parses the output of Certs.Show.
func (s CertSpec) ReadCert(answer []byte) CertFacts {
	c := CertFacts{Use: s.Use, Path: s.Path, Key: s.Key}
	v := script.Answer(answer)
	text := func(name string) []byte {
		b, err := base64.StdEncoding.DecodeString(v[name])
		if err != nil {
			return nil
		}
		return b
	}
	if v["certificate"] == "" {
		c.Error = "missing"
		return c
	}
	certs := ParseCert(&c, text("certificate"))
	c.KeyMatches = MatchKey(certs, text("public"))
	if authorities, err := pemcert.Parse(text("authorities")); err == nil && len(certs) > 0 {
		ok := pemcert.VerifyChain(certs, authorities)
		c.ChainOK = &ok
	}
	return c
}

// ReadRequest verifies the CSR that Certs.Request wrote, and returns it as base64-encoded DER for Certs.Sign.
func ReadRequest(file []byte) (string, error) {
	block, _ := pem.Decode(file)
	if block == nil {
		return "", errors.New("the file contains no signing request")
	}
	r, err := x509.ParseCertificateRequest(block.Bytes)
	if err == nil {
		err = r.CheckSignature()
	}
	if err != nil {
		return "", fmt.Errorf("reading a signing request: %w", err)
	}
	return base64.StdEncoding.EncodeToString(block.Bytes), nil
}

// ReadCertificate returns the certificate that Certs.Sign wrote as base64-encoded DER for Certs.Place.
func ReadCertificate(file []byte) (string, error) {
	certs, err := pemcert.Parse(file)
	if err != nil {
		return "", fmt.Errorf("reading a signed certificate: %w", err)
	}
	return base64.StdEncoding.EncodeToString(certs[0].Raw), nil
}

// sanName matches a DNS name that is valid in a SAN.
var sanName = lazyregexp.MustParse(`^(\*\.)?[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$`)

// formatExtensions returns the certificate's X.509 extensions as lines of OpenSSL config.
func (s CertSpec) formatExtensions() ([]string, error) {
	lines := []string{"basicConstraints = critical,CA:FALSE", "keyUsage = critical,digitalSignature,keyEncipherment"}
	var usages, names []string
	for _, u := range s.Usages {
		word := map[string]string{"server": "serverAuth", "client": "clientAuth"}[u]
		if word == "" {
			return nil, fmt.Errorf("%q is not a certificate usage", u)
		}
		usages = append(usages, word)
	}
	if len(usages) > 0 {
		lines = append(lines, "extendedKeyUsage = "+strings.Join(usages, ","))
	}
	for _, name := range s.SANs {
		if a, err := netip.ParseAddr(name); err == nil && a.Zone() == "" {
			names = append(names, "IP:"+a.String())
		} else if sanName().MatchString(name) {
			names = append(names, "DNS:"+name)
		} else {
			return nil, fmt.Errorf("%q cannot be a name in a certificate", name)
		}
	}
	if len(names) > 0 {
		lines = append(lines, "subjectAltName = "+strings.Join(names, ","))
	}
	return lines, nil
}

// subjectPart matches a subject attribute: a type name or OID, and a value.
var subjectPart = regexp.MustCompile(`^[A-Za-z0-9.]+=.+$`)

// formatSubject returns the subject in OpenSSL's format: /O=etcd/CN=etcd-member-master-1.
func (s CertSpec) formatSubject() (string, error) {
	var b strings.Builder
	for _, part := range s.Subject {
		if !subjectPart.MatchString(part) || strings.ContainsFunc(part, unicode.IsControl) || script.IsSlot(part) {
			return "", fmt.Errorf("%q cannot be a part of a certificate's subject", part)
		}
		b.WriteString("/" + strings.NewReplacer(`\`, `\\`, `/`, `\/`, `+`, `\+`).Replace(part))
	}
	return cmp.Or(b.String(), "/"), nil
}
