package diagnosis

import (
	"fmt"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const renew = nodeops.ProcedureRenew

// ends gives a node certificates that end so long after the facts, below an authority that ends
// at another time.
func ends(f *etcdops.Facts, i int, leaf, authority time.Duration) *nodeops.NodeFacts {
	n, at := &f.Nodes[i-1], f.CollectedAt
	n.Certs = nil
	for _, use := range []string{"server", "peer", "client"} {
		n.Certs = append(n.Certs, nodeops.CertFacts{
			Use: use, Path: "/ssl/" + use + ".pem", Key: "/ssl/" + use + "-key.pem",
			NotBefore: at.Add(leaf).AddDate(-1, 0, 0), NotAfter: at.Add(leaf), SANs: []string{fmt.Sprint("10.0.0.", i)},
		})
	}
	for _, use := range []string{"ca", "peer-ca", "client-ca"} {
		n.Certs = append(n.Certs, nodeops.CertFacts{Use: use, Path: "/ssl/ca.pem", NotBefore: at.AddDate(-9, 0, 0), NotAfter: at.Add(authority)})
	}
	return n
}

// TestExpiredCertificatesAreRenewed: before anything is restarted, and not where a new
// certificate would be worth nothing.
func TestExpiredCertificatesAreRenewed(t *testing.T) {
	const year, month = 365 * 24 * time.Hour, 30 * 24 * time.Hour
	for _, c := range []verdictCase{
		{"valid for long", brokenBy(3, func(f *etcdops.Facts) { ends(f, 2, year, 9*year) }), healthy, "", none, "", false},
		{"soon", brokenBy(3, func(f *etcdops.Facts) { ends(f, 2, month/4, 9*year) }), healthy, "", renew, "master-2", false},
		{"soon, as its authority", brokenBy(3, func(f *etcdops.Facts) { ends(f, 2, month/4, month/4) }), healthy, "", none, "", false},
		{"one cut off, another one stopped", brokenBy(5, func(f *etcdops.Facts) {
			silent(f, 2)
			ends(f, 2, -time.Hour, 9*year)
			stopped(f, 3)
		}), degraded, "cert-expired master-2", renew, "master-2", false},
		{"all", brokenBy(3, func(f *etcdops.Facts) {
			for i := 1; i <= 3; i++ {
				silent(f, i)
				ends(f, i, -time.Hour, 9*year)
			}
		}), lost, "cert-expired master-1", renew, "master-1 master-2 master-3", false},
		{"with their authority", brokenBy(3, func(f *etcdops.Facts) {
			for i := 1; i <= 3; i++ {
				silent(f, i)
				ends(f, i, -time.Hour, -time.Hour)
			}
		}), lost, "cert-expired master-1", fixCause, "master-1 master-2 master-3", false},
		// Those who ask etcd have none that is valid. That keeps no member down.
		{"those of clients, two members stopped", brokenBy(3, func(f *etcdops.Facts) {
			for i := 1; i <= 3; i++ {
				n := ends(f, i, year, 9*year)
				n.Certs[2].NotAfter = f.CollectedAt.Add(-time.Hour)
			}
			silent(f, 1).Endpoint.Answers = true
			stopped(f, 2)
			stopped(f, 3)
		}), lost, "stopped-by-supervisor master-2", restart, "master-2 master-3", false},
		{"by a clock that is wrong", brokenBy(3, func(f *etcdops.Facts) {
			silent(f, 2)
			ends(f, 2, year, 9*year).Host.SkewMillis = (2 * year).Milliseconds()
		}), degraded, "clock-skew master-2", fixCause, "master-2", false},
	} {
		t.Run(c.name, func(t *testing.T) { check(t, c) })
	}
}
