package bundle

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	cryptorand "crypto/rand"
	"crypto/x509"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/test/testkit"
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
		`https://altair:6443 node="deneb" sirius=https://[fd12::1]:2380 git.acme.com lb.msk7.acme.ru`)
	b.Facts.Nodes = append(b.Facts.Nodes, nodeops.NodeFacts{Node: "vega-1.msk7.acme.ru"})
	b.Facts.Nodes[0].Node = "m1"
	// The replacements are random, so no alternative may match other digits, decimal or hexadecimal.
	left := regexp.MustCompile(`(?i)vega|10[._-]1[._-]2[._-]\d|2a02:6b8|fd12::|altair|deneb|sirius|acme|msk7`)
	text := b.Facts.Nodes[0].Error
	for _, b := range []*Bundle{b, {Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "vega-1.msk7.acme.ru", Error: text}}}}} {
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

func TestHostsAsProgramsPrintThem(t *testing.T) {
	for _, c := range []struct{ node, member, line, want string }{
		{"vega-1.acme.co.uk", "", "NODE_vega_1_acme_co_uk_IP NODE_vega_1_acme_co_uk_ETCD_NAME", "NODE_node1_domain2_example_IP NODE_node1_domain2_example_ETCD_NAME"},
		{"vega.cluster.local", "", "vega.cluster.local", "node1.cluster.local"},
		{"vega", "vega-0a1b2c3d", "vega-0a1b2c3d=https://vega:2380", "node1-0a1b2c3d=https://node1:2380"},
		{"10.1.2.3", "etcd-10.1.2.3", "etcd-10.1.2.3 NODE_10_1_2_3_IP", "etcd-<a>.<b>.<c>.<d> NODE_<a>_<b>_<c>_<d>_IP"},
		{"10-1-2-3", "", "10-1-2-3", "node1"},
		{"m1", "", "lookup 3.2.1.10.in-addr.arpa. on 10.1.2.3:53", "lookup <d>.<c>.<b>.<a>.in-addr.arpa. on <a>.<b>.<c>.<d>:53"},
		{"m1", "", strings.Repeat("a.1.", 16) + "ip6.arpa.", "***.ip6.arpa."},
		{"m1", "", "jump host ops@vega:22: EOF", "jump host ops@host1:22: EOF"},
		{"m1", "", "ssh: connect to host vega port 22", "ssh: connect to host host1 port 22"},
		{"m1", "", "Could not resolve hostname vega: unknown", "Could not resolve hostname host1: unknown"},
		{"m1", "", "ops@vega: Permission denied (publickey).", "ops@host1: Permission denied (publickey)."},
		{"m1", "", "lookup vega on 127.0.0.53:53: no such host", "lookup host1 on 127.0.0.53:53: no such host"},
		{"rancher", "dev", "/var/lib/rancher /dev/sda https://kube-apiserver", "/var/lib/rancher /dev/sda https://kube-apiserver"},
	} {
		b := newBundle(c.line)
		b.Facts.Nodes[0].Node, b.Facts.Nodes[0].Address, b.Facts.Members = c.node, "10.1.2.3", []nodeops.Member{{Name: c.member}}
		n := anonymize(t, b).Facts.Nodes[0]
		ip := strings.Split(n.Address, ".")
		if want := strings.NewReplacer("<a>", ip[0], "<b>", ip[1], "<c>", ip[2], "<d>", ip[3]).Replace(c.want); n.Journal[0].Text != want {
			t.Errorf("%q has become %q, want %q", c.line, n.Journal[0].Text, want)
		}
	}
}

// The time of a rewrite grows with the square of the longest name.
func TestOverlongNameIsNoHost(t *testing.T) {
	if longest := collectNames(newBundle("https://" + strings.Repeat("a.", 1000))).longest; longest > 253 {
		t.Errorf("a name has %d bytes", longest)
	}
}

func TestSHA1SignatureStaysRefused(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), cryptorand.Reader)
	testkit.Must(t, err)
	ca := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, SignatureAlgorithm: x509.ECDSAWithSHA1}
	der, err := x509.CreateCertificate(cryptorand.Reader, ca, ca, key.Public(), key)
	testkit.Must(t, err)
	b := newBundle()
	b.Facts.Nodes[0].Certs = []nodeops.CertFacts{{DER: [][]byte{der}}}
	for _, cert := range append(listCerts(b), listCerts(anonymize(t, b))...) {
		if cert.CheckSignatureFrom(cert) == nil {
			t.Errorf("the %s signature is accepted", cert.SignatureAlgorithm)
		}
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
			nodeops.CertFacts{DER: [][]byte{certs[0].Raw}, KeyIDs: []string{nodeops.KeyID(certs[0].RawSubjectPublicKeyInfo)}})
	}
	verify := func(n nodeops.NodeFacts) (results []bool) {
		for _, c := range n.Certs {
			certs := pki.ParseDER(c.DER)
			results = append(results, nodeops.KeyID(certs[0].RawSubjectPublicKeyInfo) == c.KeyIDs[0])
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
