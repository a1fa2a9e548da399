package bundle

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/format/pemcert"
	"github.com/novatui/novatui/internal/kube/pki"
	"github.com/novatui/novatui/internal/testkit"
)

func anonymize(t testing.TB, b *Bundle) *Bundle {
	t.Helper()
	b = redact(t, b)
	_, err := b.Anonymize()
	testkit.Must(t, err)
	return b
}

func TestNoFieldKeepsAHost(t *testing.T) {
	b := fillTexts(`etcd-Vega-1.pem\nvega-1 10.1.2.3:2380-\u003e10.1.2.4:1 %2F10.1.2.5 [2a02:6b8::f00d]:2380 ip-10-1-2-6 ` +
		`https://altair:6443 node="deneb" sirius=https://[fd12::1]:2380 git.acme.com lb.dc7.acme.ru`)
	b.Facts.Nodes = append(b.Facts.Nodes, etcdops.NodeFacts{Node: "vega-1.dc7.acme.ru"})
	b.Facts.Nodes[0].Node = "m1"
	left := regexp.MustCompile(`(?i)vega|10.1.2.\d|2a02:6b8|fd12::|altair|deneb|sirius|acme|dc7`)
	text := b.Facts.Nodes[0].Error
	for _, b := range []*Bundle{b, {Facts: etcdops.Facts{Nodes: []etcdops.NodeFacts{{Node: "vega-1.dc7.acme.ru", Error: text}}}}} {
		if found := left.FindAllString(encode(t, anonymize(t, b)), 10); found != nil {
			t.Errorf("left: %v", found)
		}
	}
}

func TestWhatNamesNobodyStays(t *testing.T) {
	const line = "2026-01-02T10:11:12Z v3.5.1.2 127.0.0.1 0.0.0.0 [::1]:2379 go.etcd.io/etcd /registry/pods m10 kubernetes.default.svc.cluster.local etcd.service"
	b := newBundle(line, "registry.acme.com")
	b.Facts.Config.Cluster = "etcd"
	if got := anonymize(t, b).Facts.Nodes[0].Journal[0].Text; got != line {
		t.Errorf("%s\nhas become\n%s", line, got)
	}
}

func TestAddressesKeepTheirSubnets(t *testing.T) {
	random, m := rand.New(rand.NewPCG(1, 1)), newAddressMap(&Bundle{}) //nolint:gosec // seeded, so that a failure repeats
	var addresses []netip.Addr
	for _, format := range []string{"10.0.%d.%d", "172.%d.0.%d", "192.168.%d.%d", "11.%d.0.%d", "fd00::%x:%x", "2a02:%x::%x"} {
		for range 20 {
			addresses = append(addresses, netip.MustParseAddr(fmt.Sprintf(format, random.IntN(40), random.IntN(256))))
		}
	}
	replaced := map[netip.Addr]netip.Addr{}
	for _, a := range addresses {
		x := netip.MustParseAddr(m.rewrite(a.String()))
		if replaced[a] = x; x == a || x.IsPrivate() != a.IsPrivate() || !x.IsGlobalUnicast() {
			t.Fatalf("%s has become %s", a, x)
		}
		for b, y := range replaced {
			for bits := range a.BitLen() + 1 {
				if netip.PrefixFrom(a, bits).Contains(b) != netip.PrefixFrom(x, bits).Contains(y) {
					t.Fatalf("%s and %s have become %s and %s, which differs at /%d", a, b, x, y, bits)
				}
			}
		}
	}
}

func TestCertificatesVerifyAsBefore(t *testing.T) {
	ca, namesake := testkit.NewCA(t, testkit.CertSpec{Name: "ca.acme.ru"}), testkit.NewCA(t, testkit.CertSpec{Name: "ca.acme.ru"})
	spec := testkit.CertSpec{Name: "vega-1", Hosts: []string{"vega-1", "*.dc7.acme.ru", "10.1.2.3"}}
	hosts := []string{"vega-1", "vega-1.dc7.acme.ru", "lb.dc7.acme.ru", "10.1.2.3", "10.1.2.4", "vega-1.acme.ru"}
	b := newBundle(hosts...)
	for _, issued := range []*testkit.Cert{ca, namesake, ca.Issue(t, spec), namesake.Issue(t, spec), testkit.SelfSign(t, spec)} {
		certs, err := pemcert.Parse([]byte(issued.PEM))
		testkit.Must(t, err)
		b.Facts.Nodes[0].Certs = append(b.Facts.Nodes[0].Certs,
			etcdops.CertFacts{DER: [][]byte{certs[0].Raw}, KeyIDs: []string{etcdops.KeyID(certs[0].RawSubjectPublicKeyInfo)}})
	}
	verify := func(n etcdops.NodeFacts) (results []bool) {
		for _, c := range n.Certs {
			certs := pki.ParseDER(c.DER)
			results = append(results, etcdops.KeyID(certs[0].RawSubjectPublicKeyInfo) == c.KeyIDs[0])
			for _, root := range n.Certs {
				results = append(results, pemcert.VerifyChain(certs, pki.ParseDER(root.DER)))
			}
			for _, host := range n.Journal {
				results = append(results, certs[0].VerifyHostname(host.Text) == nil)
			}
		}
		return results
	}
	anonymized := anonymize(t, b)
	if before, after := verify(b.Facts.Nodes[0]), verify(anonymized.Facts.Nodes[0]); !slices.Equal(before, after) {
		t.Errorf("before: %v\nafter:  %v", before, after)
	}
	for _, cert := range listCerts(anonymized) {
		if found := regexp.MustCompile("vega|acme|\x0a\x01\x02\x03").Find(cert.Raw); found != nil {
			t.Errorf("the certificate of %s still has %q", cert.Subject, found)
		}
	}
}
