package etcdops

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// CertSoon is how long before its end a certificate has to be renewed.
const CertSoon = 30 * 24 * time.Hour

// certClock is the moment by which the certificates of a node are judged: the earlier one of
// its own clock and of the operator's. Where only one of them says that a certificate has
// expired, that clock may be wrong, and a new certificate would not help.
func (f Facts) certClock(n nodeops.NodeFacts) time.Time {
	return f.CollectedAt.Add(time.Duration(min(n.Host.SkewMillis, 0)) * time.Millisecond)
}

// DueCerts lists the certificates of a node that have expired or will within CertSoon, each
// file once, the first to end first: those that etcd, etcdctl and the API server show to
// others. An authority is none of them.
func (f Facts) DueCerts(n nodeops.NodeFacts) []nodeops.CertFacts {
	var due []nodeops.CertFacts
	now := f.certClock(n)
	for _, c := range n.Certs {
		known := slices.ContainsFunc(due, func(d nodeops.CertFacts) bool { return d.Path == c.Path })
		if !known && !nodeops.IsCA(c.Use) && !c.NotAfter.IsZero() && c.NotAfter.Sub(now) < CertSoon {
			due = append(due, c)
		}
	}
	slices.SortStableFunc(due, func(a, b nodeops.CertFacts) int { return a.NotAfter.Compare(b.NotAfter) })
	return due
}

// Expired reports whether a certificate of a node has ended.
func (f Facts) Expired(n nodeops.NodeFacts, c nodeops.CertFacts) bool {
	return !c.NotAfter.IsZero() && f.certClock(n).After(c.NotAfter)
}

// AuthorityFor finds a private key with which a certificate can be signed so that those who
// look at it on a node trust it: on the node itself, or else on another one that was reached.
// For a machine that has no settings yet, name one that has.
func (f Facts) AuthorityFor(node, use string) (signer string, a nodeops.AuthorityFacts, ok bool) {
	h, err := f.Host(node)
	trusted, known := nodeops.FindCert(h, nodeops.CertSigners[use])
	if err != nil || !known {
		return "", a, false
	}
	nodes := slices.Clone(f.Nodes)
	slices.SortStableFunc(nodes, func(x, y nodeops.NodeFacts) int {
		switch {
		case x.Node == node && y.Node != node:
			return -1
		case y.Node == node && x.Node != node:
			return 1
		}
		return 0
	})
	for _, n := range nodes {
		for _, a := range n.Authorities {
			if n.Reachable && slices.Contains(trusted.KeyIDs, a.ID) {
				return n.Node, a, true
			}
		}
	}
	return "", a, false
}
