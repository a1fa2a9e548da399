// Package pki finds the files among etcd's certificates, keys and CAs that are missing or wrong, and decides what the
// procedure renew puts in their place. It is made of pure functions, so that the diagnosis, the guards and the plan agree.
package pki

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/internal/pemcert"
)

// Kind says what is wrong with a file.
type Kind int

// The kinds of violation.
const (
	// Unreadable is a file whose content is unknown, so that it is never replaced.
	Unreadable Kind = iota
	// NoCert and NoKey are files that are missing, empty or do not parse.
	NoCert
	NoKey
	KeyMismatch
	Untrusted
	WrongUsage
	WrongName
	// WrongCA is a CA file that is not the cluster's.
	WrongCA
)

// Violation is something wrong with a certificate, its key, or a CA file.
type Violation struct {
	Kind Kind
	Cert nodeops.CertFacts
	// Lacks is the name or the key usage that the certificate should have.
	Lacks string
}

// IsCA reports whether a file holds the certificates of CAs.
func IsCA(c nodeops.CertFacts) bool { return nodeops.IsCA(c.Use) }

// OfMember reports whether etcd itself shows a certificate, to clients or to other members, or trusts by it. The others
// are those with which etcd is asked.
func OfMember(c nodeops.CertFacts) bool {
	return !slices.Contains([]string{"client", "api", "kube", "tool"}, c.Use)
}

func findCert(n nodeops.NodeFacts, use string) (nodeops.CertFacts, bool) {
	if at := slices.IndexFunc(n.Certs, func(c nodeops.CertFacts) bool { return c.Use == use }); at >= 0 {
		return n.Certs[at], true
	}
	return nodeops.CertFacts{}, false
}

// FindViolations returns the violations of a node, those of its CAs first. A file with several uses is judged for each.
// Expiry is no violation here, and Kubernetes' own certificates are left to package invariant.
func FindViolations(f etcdops.Facts, n nodeops.NodeFacts) []Violation {
	var cas, leaves []Violation
	for _, c := range n.Certs {
		switch {
		case strings.HasPrefix(c.Use, "kube"), c.Error != "" && !mayLack(f, n, c):
		case c.Error != "" && IsCA(c):
			cas = append(cas, Violation{Kind: classifyDefect(c.Defect), Cert: c})
		case c.Error != "":
			leaves = append(leaves, Violation{Kind: classifyDefect(c.Defect), Cert: c})
		case !IsCA(c):
			leaves = append(leaves, checkLeaf(f, n, c)...)
		case isWrongCA(f, n, c):
			cas = append(cas, Violation{Kind: WrongCA, Cert: c})
		}
	}
	return append(cas, leaves...)
}

// mayLack reports whether a file that could not be used counts against a node. A healthy member may see other files
// than the probe does, unless its peers' files were seen.
func mayLack(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) bool {
	return !n.Endpoint.Healthy || c.Defect != "" && slices.ContainsFunc(f.Nodes, func(peer nodeops.NodeFacts) bool {
		theirs, ok := findCert(peer, c.Use)
		return ok && theirs.Error == ""
	})
}

func classifyDefect(d pemcert.Defect) Kind {
	switch d {
	case pemcert.CertMissing, pemcert.CertInvalid:
		return NoCert
	case pemcert.KeyMissing, pemcert.KeyInvalid:
		return NoKey
	}
	return Unreadable
}

// neededUsages says that members are client and server to each other (etcd's transport security guide). Go checks both.
var neededUsages = map[string][]string{"peer": {"server", "client"}, "server": {"server"}, "client": {"client"}}

func checkLeaf(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) []Violation {
	var violations []Violation
	// A member that takes part in a quorum proves that its certificates fit, but for one that changed under open connections.
	proved := n.Endpoint.Healthy && !isShownToPeers(f, n, c)
	if !proved && isUntrusted(f, n, c) {
		violations = append(violations, Violation{Kind: Untrusted, Cert: c})
	}
	if c.KeyMatches != nil && !*c.KeyMatches {
		violations = append(violations, Violation{Kind: KeyMismatch, Cert: c})
	}
	if proved || c.Use == "client" && n.ClientUse != "" { // etcd is asked with another certificate.
		return violations
	}
	for _, usage := range neededUsages[c.Use] {
		// A healthy member may dial with another certificate (--peer-client-cert-file), or with none.
		if !n.Endpoint.Healthy && len(c.Usages) > 0 && !slices.Contains(c.Usages, usage) {
			violations = append(violations, Violation{Kind: WrongUsage, Cert: c, Lacks: usage})
		}
	}
	return append(violations, checkNames(f, n, c)...)
}

func checkNames(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) (violations []Violation) {
	if _, moved := n.Moved(); moved { // Its addresses are about to change.
		return nil
	}
	hosts := listDialled(f, n, c.Use)
	if n.Endpoint.Healthy && slices.ContainsFunc(hosts, func(host string) bool { return CoversHost(c, host) }) {
		return nil // Its peers try each of its URLs.
	}
	for _, host := range hosts {
		if !CoversHost(c, host) && !isMistyped(n, c, host) {
			violations = append(violations, Violation{Kind: WrongName, Cert: c, Lacks: host})
		}
	}
	return violations
}

// isShownToPeers reports whether c is a peer certificate that was read and is in use.
func isShownToPeers(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) bool {
	return c.Use == "peer" && len(c.DER) > 0 && hasTLSPeers(f, n)
}

// hasTLSPeers reports whether a member shows its peer certificate to anybody. Flags may be left over, and a single
// member has no peers.
func hasTLSPeers(f etcdops.Facts, n nodeops.NodeFacts) bool {
	return cmp.Or(len(f.Members), len(f.Nodes)) > 1 && len(listDialled(f, n, "peer")) > 0
}

// isSignedBy reports whether a certificate is known to chain to a CA file.
func isSignedBy(c, ca nodeops.CertFacts) bool {
	certs := ParseDER(c.DER)
	return len(certs) > 0 && pemcert.VerifyChain(certs, ParseDER(ca.DER))
}

// isUntrusted reports whether the cluster's CA did not sign a certificate. It is false where that CA is unknown.
func isUntrusted(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) bool {
	own, known := n.TrustOf(c.Use)
	if !known || own.Error == "" && !isWrongCA(f, n, own) {
		return c.ChainOK != nil && !*c.ChainOK
	}
	agreed, _ := FindAgreedCA(f, own.Use)
	certs, cas := ParseDER(c.DER), ParseDER(agreed.Cert.DER)
	return len(certs) > 0 && len(cas) > 0 && !pemcert.VerifyChain(certs, cas)
}

// ParseDER returns those of the certificates that parse.
func ParseDER(ders [][]byte) []*x509.Certificate {
	var certs []*x509.Certificate
	for _, der := range ders {
		if cert, err := x509.ParseCertificate(der); err == nil {
			certs = append(certs, cert)
		}
	}
	return certs
}

// listDialled returns the hosts at which the server or the peer certificate of a node is asked for. The members dial
// each other as the member list says, whatever the flags are.
func listDialled(f etcdops.Facts, n nodeops.NodeFacts, use string) []string {
	m, _ := f.MemberOf(n.Node)
	switch {
	case use == "server" && n.Endpoint.AdvertisedError != "": // The advertised URL is more suspect than the certificate.
		return ListHosts(n.Endpoint.ClientURL)
	case use == "server":
		return ListHosts(n.Env.ClientURLs()...)
	case use == "peer" && len(m.PeerURLs) > 0:
		return ListHosts(m.PeerURLs...)
	case use == "peer":
		return ListHosts(n.Env.PeerURLs()...)
	}
	return nil
}

// ListHosts returns the hosts of those URLs that use TLS and name one host.
func ListHosts(urls ...string) []string {
	var hosts []string
	for _, s := range urls {
		u, err := url.Parse(s)
		if err != nil || u.Scheme != "https" || u.Hostname() == "" {
			continue
		}
		if ip, err := netip.ParseAddr(u.Hostname()); err != nil || !ip.IsUnspecified() {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

// isMistyped reports whether an advertised client address is more suspect than the certificate: the node does not have
// that address, and the certificate has one of the node's.
func isMistyped(n nodeops.NodeFacts, c nodeops.CertFacts, host string) bool {
	ip, err := netip.ParseAddr(host)
	return c.Use == "server" && err == nil && !ip.IsLoopback() && !n.HasAddress(host) &&
		slices.ContainsFunc(n.Host.Addresses, func(a nodeops.AddressFacts) bool { return CoversHost(c, a.IP) })
}

// CoversHost reports whether a certificate is valid for a host.
func CoversHost(c nodeops.CertFacts, host string) bool {
	return slices.ContainsFunc(c.SANs, func(san string) bool { return matchHost(san, host) })
}

// CoversNode reports whether a certificate is valid for one of a node's names. The loopback is that of every node.
func CoversNode(c nodeops.CertFacts, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return !isLoopback(name) && CoversHost(c, name) })
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// matchHost reports whether a name in a certificate is that of a host. A star stands for one label (RFC 6125, 6.4.3).
func matchHost(san, host string) bool {
	if a, err := netip.ParseAddr(host); err == nil {
		b, err := netip.ParseAddr(san)
		return err == nil && a.Unmap() == b.Unmap()
	}
	san, host = strings.ToLower(strings.TrimSuffix(san, ".")), strings.ToLower(strings.TrimSuffix(host, "."))
	if rest, ok := strings.CutPrefix(san, "*."); ok {
		_, parent, ok := strings.Cut(host, ".")
		return ok && parent == rest
	}
	return san == host
}

// CA is a CA file on a node.
type CA struct {
	Node string
	Cert nodeops.CertFacts
}

// SameCerts reports whether two files have the same certificates.
func SameCerts(a, b nodeops.CertFacts) bool { return slices.EqualFunc(a.DER, b.DER, bytes.Equal) }

// FindAgreedCA returns the cluster's CA file for a use: the one that a majority of the nodes has, or that all have which
// have one if it fits the certificates of the others.
// A CA that is known to have signed nothing is not the cluster's, however many nodes it was copied to.
func FindAgreedCA(f etcdops.Facts, use string) (CA, bool) {
	var files []CA
	voters, lacking := 0, 0
	for _, n := range f.Nodes {
		c, ok := findCert(n, use)
		switch {
		case !ok && n.Reachable:
			continue
		case len(c.DER) > 0:
			files = append(files, CA{Node: n.Node, Cert: c})
		case c.Defect != "":
			lacking++
		}
		voters++
	}
	for _, candidate := range files {
		same := slices.DeleteFunc(slices.Clone(files), func(o CA) bool { return !SameCerts(o.Cert, candidate.Cert) })
		agreed := majority.IsReached(len(same), voters) ||
			len(same)+lacking == voters && !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return hasLostOtherCA(n, use, candidate.Cert) })
		if agreed && !signsNothing(f, same...) {
			return candidate, true
		}
	}
	return CA{}, false
}

// hasLostOtherCA reports whether a node lacks its CA file for a use, and has certificates for it of which ca signed none.
func hasLostOtherCA(n nodeops.NodeFacts, use string, ca nodeops.CertFacts) bool {
	lost, _ := findCert(n, use)
	if lost.Defect == "" {
		return false
	}
	leaves := slices.DeleteFunc(slices.Clone(n.Certs), func(c nodeops.CertFacts) bool {
		trusted, _ := n.TrustOf(c.Use)
		return len(c.DER) == 0 || trusted.Path != lost.Path
	})
	return len(leaves) > 0 && !slices.ContainsFunc(leaves, func(c nodeops.CertFacts) bool { return isSignedBy(c, ca) })
}

// signsNothing reports whether copies of a CA reject all the certificates that are verified with them. A single
// certificate is no evidence, because it may be the wrong file itself.
func signsNothing(f etcdops.Facts, copies ...CA) bool {
	var rejected []nodeops.CertFacts
	for _, ca := range copies {
		n, _ := f.NodeByName(ca.Node)
		for _, c := range n.Certs {
			trusted, _ := n.TrustOf(c.Use)
			switch {
			case c.ChainOK == nil || trusted.Path != ca.Cert.Path:
			case *c.ChainOK:
				return false
			case !slices.ContainsFunc(rejected, func(o nodeops.CertFacts) bool { return SameCerts(o, c) }):
				rejected = append(rejected, c)
			}
		}
	}
	return len(rejected) > 1
}

// isWrongCA reports whether a CA file that parses has no CA in common with the cluster's or, where that is unknown,
// has signed nothing. Files that overlap are those of a rotation.
func isWrongCA(f etcdops.Facts, n nodeops.NodeFacts, ca nodeops.CertFacts) bool {
	if n.Endpoint.Healthy || len(ca.DER) == 0 {
		return false
	}
	if agreed, ok := FindAgreedCA(f, ca.Use); ok {
		return !slices.ContainsFunc(ca.KeyIDs, func(id string) bool { return slices.Contains(agreed.Cert.KeyIDs, id) })
	}
	return signsNothing(f, CA{Node: n.Node, Cert: ca})
}
