package pki_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/test/testkit"
)

func ip(i int) string { return fmt.Sprint("192.0.2.", i+1) }

func (s scene) sign(name string, hosts ...string) *testkit.Cert {
	return s.ca.Issue(s.t, testkit.CertSpec{Name: name, Hosts: hosts, Until: year})
}

func loseKey(c *nodeops.CertFacts) { c.Error, c.Defect = "no key", pemcert.KeyMissing }

func expectRepair(t *testing.T, f etcdops.Facts, want string, nodes ...string) pki.Repair {
	t.Helper()
	r := pki.PlanRepair(f, nodes)
	if got := describe(t, r); got != want {
		t.Fatalf("got %q, want %q", got, want)
	}
	return r
}

func TestServerIsSignedOnlyByTheCAOfItsClients(t *testing.T) {
	s := newScene(t)
	for i, d := range s.disks {
		d["server"] = s.issue(s.other, i)
	}
	expectRepair(t, s.collect(), "", everyNode...)

	f := s.collect()
	f.Nodes[0].Env.Values["ETCDCTL_CACERT"] = dir + "ca.crt"
	f.ControlPlane.Nodes = []controlplane.Node{{Name: "cp2", Manifests: []controlplane.Manifest{{
		Pod: controlplane.APIServer, Flags: []controlplane.Flag{{Name: "etcd-cafile", Value: dir + "ca.crt"}},
	}}}}
	expectRepair(t, f, "cp1 server.crt by cp1; cp2 server.crt by cp2", everyNode...)

	s.disks[0]["server"] = nil
	expectRepair(t, s.collect(), "", everyNode...)
	s.install(s.ca, 2)
	expectRepair(t, s.collect(), "cp1 server.crt by cp1; cp2 server.crt by cp2", everyNode...)
}

func TestPeerSubject(t *testing.T) {
	for name, c := range map[string]struct {
		names          [3]string // The second node's file is missing if it has no name, and else its key is.
		setting, value string
		want           string // It is empty for a refusal.
	}{
		"its own":            {names: [3]string{"etcd", "mine", "etcd"}, want: "mine"},
		"a shared one":       {names: [3]string{"etcd", "", "etcd"}, want: "etcd"},
		"addresses":          {names: [3]string{ip(0), "", ip(2)}, want: ip(1)},
		"one for each node":  {names: [3]string{"ant", "", "cat"}, want: "cp2"},
		"the allowed one":    {names: [3]string{"etcd", "mine", "etcd"}, setting: "CERT_ALLOWED_CN", value: "etcd", want: "etcd"},
		"none that is known": {names: [3]string{"ant", "", "cat"}, setting: "CERT_ALLOWED_CN", value: "ant,bee,cat"},
		"in a config file":   {names: [3]string{"ant", "", "cat"}, setting: "ALLOWED_CN", value: "[ant bee cat]"},
		"an allowed host":    {names: [3]string{"etcd", "", "etcd"}, setting: "CERT_ALLOWED_HOSTNAME", value: "etcd.example", want: "etcd"},
		"another host":       {names: [3]string{"etcd", "", "etcd"}, setting: "CERT_ALLOWED_HOSTNAME", value: "other.example"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			for i, d := range s.disks {
				if d["peer"] = nil; c.names[i] != "" {
					d["peer"] = s.sign(c.names[i], ip(i), "etcd.example")
				}
			}
			f := s.collect()
			if c.names[1] != "" {
				loseKey(&f.Nodes[1].Certs[1])
			}
			f.Nodes[0].Env.Values["ETCD_PEER_"+c.setting] = c.value
			if c.want == "" {
				expectRepair(t, f, "refusal.subject", "cp2")
			} else if got := expectRepair(t, f, "cp2 peer.crt by cp2", "cp2").Certs[0].Spec.Subject; !slices.Equal(got, []string{"CN=" + c.want}) {
				t.Errorf("issued to %v", got)
			}
		})
	}
}

func TestUserOfClientIsNotMadeUp(t *testing.T) {
	s := newScene(t)
	collect := func(c *testkit.Cert) etcdops.Facts {
		s.disks[0]["admin"] = c
		f := s.collect()
		f.Nodes = f.Nodes[:1]
		n, matches := &f.Nodes[0], false
		n.Platform, n.Certs[2] = "", s.disks[0].read("client", "admin")
		n.Certs[2].KeyMatches = &matches
		return f
	}
	if got := expectRepair(t, collect(s.sign("root")), "cp1 admin.crt by cp1", "cp1").Certs[0].Spec.Subject; !slices.Equal(got, []string{"CN=root"}) {
		t.Errorf("issued to %v", got)
	}
	for _, c := range []*testkit.Cert{nil, s.disks[0]["peer"], s.other.Issue(t, testkit.CertSpec{Name: "root"})} {
		expectRepair(t, collect(c), "", "cp1")
	}
}

func TestExpiryIsNoFaultOfNames(t *testing.T) {
	s := newScene(t)
	for i, d := range s.disks {
		d["server"] = s.sign("etcd", fmt.Sprintf("db%d.example", i))
		d["peer"] = s.ca.Issue(t, testkit.CertSpec{Name: "etcd", Hosts: []string{"peer.example"}, From: -50 * time.Minute, Until: -time.Minute})
	}
	f := s.collect()
	f.Nodes[0].Endpoint.Error = "x509: certificate has expired or is not yet valid"
	expectRepair(t, f, "", everyNode...)
	f.Nodes[1].Endpoint.Error = "x509: cannot validate certificate for 192.0.2.2 because it doesn't contain any IP SANs"
	expectRepair(t, f, "cp2 server.crt by cp2", everyNode...)
}

func TestPairOfAnotherMachineIsReplaced(t *testing.T) {
	s := newScene(t)
	s.disks[1]["server"], s.disks[1]["peer"] = s.sign("gone", "192.0.2.99"), s.sign("gone", "192.0.2.99")
	for _, c := range expectRepair(t, s.collect(), "cp2 server.crt by cp2; cp2 peer.crt by cp2", everyNode...).Certs {
		if slices.Contains(c.Spec.SANs, "192.0.2.99") || !slices.Equal(c.Spec.Subject, []string{"CN=cp2"}) {
			t.Errorf("issued to %v for %v", c.Spec.Subject, c.Spec.SANs)
		}
	}
}

func TestOwnNamesAreKept(t *testing.T) {
	s := newScene(t)
	s.disks[1]["peer"] = s.sign("cp2", "cp2", "only.example")
	got := expectRepair(t, s.collect(), "cp2 peer.crt by cp2", everyNode...).Certs[0].Spec.SANs
	if !slices.Contains(got, "only.example") || !slices.Contains(got, ip(1)) {
		t.Errorf("issued for %v", got)
	}
}

func TestNewCAIsNotSpread(t *testing.T) {
	s := newScene(t)
	s.disks[1]["ca"], s.disks[2]["ca"] = nil, nil
	expectRepair(t, s.collect(), "cp2 ca.crt from cp1; cp3 ca.crt from cp1", everyNode...)
	s.disks[0]["ca"], s.disks[0]["server"] = s.other, s.issue(s.other, 0)
	expectRepair(t, s.collect(), "refusal.no-ca", "cp2", "cp3")
	expectRepair(t, s.collect(), "refusal.other-ca", "cp1")
}

func TestUnusedPeerCertificateIsNotBlamed(t *testing.T) {
	for _, c := range []struct {
		scheme          string
		members, faults int
	}{{"https", 3, 1}, {"http", 3, 0}, {"https", 1, 0}} {
		s := newScene(t)
		s.disks[0]["peer"] = s.issue(s.other, 0)
		f := s.collect()
		f.Nodes[0].Endpoint.Healthy = true
		for i := range c.members {
			f.Members = append(f.Members, nodeops.Member{Node: everyNode[i], PeerURLs: []string{c.scheme + "://" + ip(i) + ":2380"}})
		}
		if got := pki.FindViolations(f, f.Nodes[0]); len(got) != c.faults {
			t.Errorf("%+v: %d faults", c, len(got))
		}
	}
}

func TestSourceAddressBehindNAT(t *testing.T) {
	s := newScene(t)
	s.disks[0]["peer"], s.disks[1]["peer"], s.disks[2]["peer"] = s.sign("cp1", ip(0), "10.0.0.1"), nil, nil
	f := s.collect()
	for i := range f.Nodes {
		f.Nodes[i].Host.Addresses = []nodeops.AddressFacts{
			{IP: fmt.Sprint("10.0.0.", i+1), Device: "eth0"}, {IP: "10.0.0.100", Device: "eth0", Extra: true}, {IP: "172.17.0.1", Device: "docker0"},
		}
	}
	got := expectRepair(t, f, "cp2 peer.crt by cp2", "cp2").Certs[0].Spec.SANs
	if want := []string{"10.0.0.2", "127.0.0.1", ip(1), "::1", "cp2", "localhost"}; !slices.Equal(got, want) {
		t.Errorf("issued for %v, want %v", got, want)
	}
}
