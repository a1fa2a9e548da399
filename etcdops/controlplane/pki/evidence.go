package pki

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// MayBeHarmless reports whether a violation is a name that the server certificate lacks, and no call was seen to fail for
// it. Clients may reach the member by another name.
func MayBeHarmless(n nodeops.NodeFacts, f Violation) bool {
	said := n.Endpoint.Error
	return f.Kind == WrongName && f.Cert.Use == "server" && (!strings.Contains(said, "x509:") || strings.Contains(said, "has expired"))
}

// listFirmViolations returns a node's violations without those that may be harmless. A server certificate that is evidently
// another machine's stays among them: it is for another node, or has the names of a wrong peer certificate.
func listFirmViolations(f etcdops.Facts, n nodeops.NodeFacts) []Violation {
	all := FindViolations(f, n)
	return slices.DeleteFunc(slices.Clone(all), func(violation Violation) bool {
		return MayBeHarmless(n, violation) && !isForOtherNode(f, n, violation.Cert) && !slices.ContainsFunc(all, func(o Violation) bool {
			return o.Kind == WrongName && o.Cert.Use == "peer" && hasTLSPeers(f, n) && !f.Expired(n, o.Cert) && slices.Equal(o.Cert.SANs, violation.Cert.SANs)
		})
	})
}

// listViolationsToRepair returns the violations that justify a new key. Every member is unhealthy once certificates have
// expired, so what it has served with until then is held against no file.
func listViolationsToRepair(f etcdops.Facts, n nodeops.NodeFacts) []Violation {
	return slices.DeleteFunc(listFirmViolations(f, n), func(violation Violation) bool {
		c := violation.Cert
		// Without a certificate of its own etcdctl borrows the member's, which need not be made for that.
		borrowed := !OfMember(c) && slices.ContainsFunc(n.Certs, func(o nodeops.CertFacts) bool { return OfMember(o) && !IsCA(o) && o.Path == c.Path && o.Key == c.Key })
		unused := c.Use == "peer" && !hasTLSPeers(f, n)
		switch violation.Kind {
		case WrongName, WrongUsage:
			return borrowed || unused || f.Expired(n, c)
		case Untrusted:
			return borrowed || unused
		default:
			return false
		}
	})
}

// listSoleNames returns those of a node's own names that no other node has too.
func listSoleNames(f etcdops.Facts, n nodeops.NodeFacts) []string {
	return slices.DeleteFunc(listOwnNames(f, n), func(name string) bool {
		return slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool { return o.Node != n.Node && slices.Contains(listOwnNames(f, o), name) })
	})
}

// isForOtherNode reports whether a certificate is valid for another node, and not for this one.
func isForOtherNode(f etcdops.Facts, n nodeops.NodeFacts, c nodeops.CertFacts) bool {
	return !CoversNode(c, listSoleNames(f, n)) && slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool { return CoversNode(c, listSoleNames(f, o)) })
}

// isIssuedHere reports whether the cluster's CA signed a certificate for this node, so that its names are worth keeping.
func (p nodePlanner) isIssuedHere(c nodeops.CertFacts) bool {
	misnamed := slices.ContainsFunc(p.violations, func(f Violation) bool { return f.Kind == WrongName && f.Cert.Path == c.Path })
	return isSignedBy(c, findRightCA(p.facts, p.node, c.Use)) &&
		(CoversNode(c, listSoleNames(p.facts, p.node)) || !misnamed && !isForOtherNode(p.facts, p.node, c) && !p.isCopy(c))
}

// isCopy reports whether another file, on any node, has the same certificate.
func (p nodePlanner) isCopy(c nodeops.CertFacts) bool {
	return slices.ContainsFunc(p.facts.Nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(n.Certs, func(o nodeops.CertFacts) bool { return (n.Node != p.node.Node || o.Path != c.Path) && SameCerts(o, c) })
	})
}

// mayMisleadClients reports whether a file is the server certificate, and the CA that would sign it is only a guess.
// Without ETCDCTL_CACERT the probe takes --trusted-ca-file, which verifies the clients and may be another CA than theirs.
func (p nodePlanner) mayMisleadClients(file string) bool {
	server, _ := findCert(p.node, "server")
	ca := findRightCA(p.facts, p.node, "server")
	if server.Path != file || len(ca.DER) == 0 || p.isClientsCAConfigured() {
		return false
	}
	seen := false
	for _, n := range p.facts.Nodes {
		theirs, _ := findCert(n, "server")
		if isSignedBy(theirs, ca) {
			return false
		}
		seen = seen || len(theirs.DER) > 0
	}
	// kubeadm has one CA for etcd, unless a certificate shows otherwise.
	return seen || !p.node.Platform.Traits().MakesCerts
}

// isClientsCAConfigured reports whether etcdctl or the API server verifies etcd with the file that the probe took.
func (p nodePlanner) isClientsCAConfigured() bool {
	if env := p.node.Env.Values; env["ETCDCTL_CACERT"] != "" || env["ETCDCTL_CA_FILE"] != "" {
		return true
	}
	ca, _ := p.node.TrustOf("server")
	return slices.ContainsFunc(p.facts.ControlPlane.Nodes, func(n controlplane.Node) bool {
		m, _ := n.Manifest(controlplane.APIServer)
		return n.Name == p.node.Node && m.Value("etcd-cafile") == ca.Path
	})
}
