package diagnosis

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// unread takes the settings of a node away, and with them the address at which its etcd is asked.
func unread(f *etcdops.Facts, i int) {
	n := &f.Nodes[i-1]
	n.Env.Exists, n.Env.Values = false, nil
	n.Endpoint = nodeops.EndpointFacts{Error: "no client URL is configured"}
}

// TestUnreadSettings: etcd runs, and nobody could ask it. So it is neither down nor lost.
func TestUnreadSettings(t *testing.T) {
	all := brokenBy(3, func(f *etcdops.Facts) {
		for i := range f.Nodes {
			unread(f, i+1)
		}
		f.Members, f.MembersFrom = nil, ""
	})
	check(t, verdictCase{"", all, unknown, "quorum-lost", fixCause, "master-1 master-2 master-3", false})
	v := Diagnose(all())
	said := describe(v)
	if v.Causes[0].Confidence != etcdops.Possible || !strings.Contains(said, "Quorum is unknown") || !strings.Contains(said, "/etc/etcd.env") {
		t.Errorf("%s", said)
	}
	for _, m := range v.Members {
		if m.State != nodeops.StateNoAccess {
			t.Errorf("%s is called %s", m.Node, m.State)
		}
	}
	one := brokenBy(3, func(f *etcdops.Facts) { unread(f, 2) })
	check(t, verdictCase{"", one, degraded, "", fixCause, "master-2", false})
	if said := describe(Diagnose(one())); strings.Contains(said, " down") {
		t.Errorf("%s", said)
	}
	// One that is stopped is down, whatever can be read.
	check(t, verdictCase{"", brokenBy(3, func(f *etcdops.Facts) { stopped(f, 2); unread(f, 2) }), degraded, "bad-config master-2", fixCause, "master-2", false})
}

// Whatever the other members do, quorum is lost only if those that cannot be queried could not have one.
func TestUnqueriedMembers(t *testing.T) {
	for unqueried := range 4 {
		for _, wiped := range []bool{false, true} {
			f := brokenBy(3, func(f *etcdops.Facts) {
				for i := range f.Nodes {
					if n := &f.Nodes[i]; i < unqueried {
						n.Endpoint = nodeops.EndpointFacts{ClientURL: n.Endpoint.ClientURL, Asked: true, Error: "TLS: bad certificate", PeerOnly: true}
					} else if stopped(f, i+1); wiped {
						badDB(f, i+1)
					}
				}
			})()
			v := Diagnose(f)
			if said := describe(v); unqueried < 2 && v.State != lost ||
				unqueried >= 2 && (v.State != unknown || v.Recommended.Procedure != none || strings.Contains(said, "lost") || !strings.Contains(said, "cannot be queried")) {
				t.Errorf("%d unqueried, the others corrupt: %t: %s", unqueried, wiped, said)
			}
		}
	}
}
