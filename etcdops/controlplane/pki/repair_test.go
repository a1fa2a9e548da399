package pki_test

import (
	"encoding/base64"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/test/testkit"
)

const (
	dir  = "/etc/kubernetes/pki/etcd/"
	year = 365 * 24 * time.Hour
)

// disk holds a node's certificates by their names in dir. A nil one is missing.
type disk map[string]*testkit.Cert

// scene is three kubeadm nodes whose members are down, before their files are read.
type scene struct {
	t         *testing.T
	ca, other *testkit.Cert
	disks     []disk
}

func (s scene) issue(ca *testkit.Cert, i int) *testkit.Cert {
	name := fmt.Sprint("cp", i+1)
	return ca.Issue(s.t, testkit.CertSpec{Name: name, Hosts: []string{name, name + ".example", fmt.Sprint("192.0.2.", i+1), "etcd.example"}, Until: year})
}

func (s scene) install(ca *testkit.Cert, i int) {
	s.disks[i] = disk{"ca": ca, "server": s.issue(ca, i), "peer": s.issue(ca, i)}
}

func newScene(t *testing.T) scene {
	spec := testkit.CertSpec{Name: "etcd-ca", Until: 9 * year}
	s := scene{t: t, ca: testkit.NewCA(t, spec), other: testkit.NewCA(t, spec), disks: make([]disk, 3)}
	for i := range s.disks {
		s.install(s.ca, i)
	}
	return s
}

func (d disk) read(use, name string) nodeops.CertFacts {
	spec := nodeops.CertSpec{Use: use, Path: dir + name + ".crt"}
	answer := ""
	if name != "ca" {
		spec.Key = dir + name + ".key"
		if d["ca"] != nil {
			answer = "authorities=" + base64.StdEncoding.EncodeToString([]byte(d["ca"].PEM)) + "\n"
		}
	}
	if d[name] == nil {
		return nodeops.CertFacts{Use: use, Path: spec.Path, Key: spec.Key, Error: "missing", Defect: pemcert.CertMissing}
	}
	return spec.ReadCert([]byte(answer + "certificate=" + base64.StdEncoding.EncodeToString([]byte(d[name].PEM)) + "\n"))
}

// collect returns the facts. Each node has the key of the CA that it has.
func (s scene) collect() etcdops.Facts {
	f := etcdops.Facts{CollectedAt: time.Now()}
	for i, d := range s.disks {
		n := nodeops.NodeFacts{Node: fmt.Sprint("cp", i+1), Reachable: true, Platform: nodeops.PlatformKubeadm}
		n.Host.Hostname = n.Node
		n.Env.Values = map[string]string{
			"ETCD_ADVERTISE_CLIENT_URLS":       fmt.Sprintf("https://192.0.2.%d:2379", i+1),
			"ETCD_INITIAL_ADVERTISE_PEER_URLS": fmt.Sprintf("https://192.0.2.%d:2380", i+1),
		}
		n.Certs = []nodeops.CertFacts{
			d.read("server", "server"), d.read("peer", "peer"), d.read("client", "server"), d.read("ca", "ca"), d.read("peer-ca", "ca"), d.read("client-ca", "ca"),
		}
		if ca := n.Certs[3]; ca.Error == "" {
			n.Authorities = []nodeops.AuthorityFacts{{Key: dir + "ca.key", ID: ca.KeyIDs[0], CA: ca.Path, N: 1, NotAfter: ca.NotAfter}}
		}
		f.Nodes = append(f.Nodes, n)
	}
	return f
}

func describe(t *testing.T, r pki.Repair) string {
	var parts []string
	for _, ca := range r.CAs {
		parts = append(parts, fmt.Sprintf("%s ca.crt from %s", ca.Node, ca.From.Node))
	}
	for _, c := range r.Certs {
		parts = append(parts, fmt.Sprintf("%s %s by %s", c.Node, path.Base(c.Spec.Path), c.Signer))
	}
	if !r.Refusal.Zero() {
		parts = append(parts, strings.TrimPrefix(r.Refusal.ID, "reissue."))
		for _, lang := range msg.Languages {
			if text := msg.New(lang).S(r.Refusal); strings.Contains(text, "<no value>") || strings.Contains(text, r.Refusal.ID) {
				t.Errorf("%s: %s", lang, text)
			}
		}
	}
	return strings.Join(parts, "; ")
}

var everyNode = []string{"cp1", "cp2", "cp3"}

func TestPlanRepair(t *testing.T) {
	for name, c := range map[string]struct {
		files func(scene)
		facts func(second *nodeops.NodeFacts)
		want  string
	}{
		"intact":                      {},
		"a missing certificate":       {files: func(s scene) { s.disks[1]["peer"] = nil }, want: "cp2 peer.crt by cp2"},
		"another node's certificate":  {files: func(s scene) { s.disks[1]["server"] = s.disks[0]["server"] }, want: "cp2 server.crt by cp2"},
		"a certificate of another CA": {files: func(s scene) { s.disks[1]["peer"] = s.issue(s.other, 1) }, want: "cp2 peer.crt by cp2"},
		"only the CA is missing":      {files: func(s scene) { s.disks[1]["ca"] = nil }, want: "cp2 ca.crt from cp1"},
		"only the CA is wrong":        {files: func(s scene) { s.disks[0]["ca"] = s.other }, want: "cp1 ca.crt from cp2"},
		"the directory is gone": {
			files: func(s scene) { s.disks[1] = nil }, want: "cp2 ca.crt from cp1; cp2 server.crt by cp1; cp2 peer.crt by cp1",
		},
		"another cluster's directory": {
			files: func(s scene) { s.install(s.other, 0) }, want: "cp1 ca.crt from cp2; cp1 server.crt by cp2; cp1 peer.crt by cp2",
		},
		"a majority has a CA that signed nothing": {
			files: func(s scene) { s.disks[0]["ca"], s.disks[1]["ca"] = s.other, s.other }, want: "refusal.no-ca",
		},
		"the others disagree": {files: func(s scene) { s.disks[0]["ca"] = nil; s.install(s.other, 1) }, want: "refusal.no-ca"},
		"a peer would not trust the signer": {
			files: func(s scene) {
				s.install(s.other, 1)
				s.install(testkit.NewCA(s.t, testkit.CertSpec{Until: year}), 2)
				s.disks[0]["peer"] = nil
			},
			want: "refusal.other-ca",
		},
		"a flag with a wrong path": {
			files: func(s scene) { s.disks[1]["peer"] = nil },
			facts: func(n *nodeops.NodeFacts) { n.Certs[1].Path = dir + "pear.crt" }, want: "refusal.path",
		},
		"a flag that names the CA's key": {
			files: func(s scene) { s.disks[1]["peer"] = nil },
			facts: func(n *nodeops.NodeFacts) { n.Authorities[0].Key = n.Certs[1].Key }, want: "refusal.shared",
		},
		"a file that was not read": {
			facts: func(n *nodeops.NodeFacts) { n.Certs[1].Error = "permission denied" }, want: "refusal.unreadable",
		},
		"facts of an earlier version": {
			files: func(s scene) { s.disks[1]["peer"] = s.issue(s.other, 1) },
			facts: func(n *nodeops.NodeFacts) {
				for i := range n.Certs {
					n.Certs[i].DER = nil
				}
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			if c.files != nil {
				c.files(s)
			}
			f := s.collect()
			if c.facts != nil {
				c.facts(&f.Nodes[1])
			}
			if got := describe(t, pki.PlanRepair(f, everyNode)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestNamesAreNotThoseOfTheWrongCertificate(t *testing.T) {
	for _, wrong := range [][]int{{1}, {1, 2}} {
		s := newScene(t)
		for _, i := range wrong {
			s.disks[i]["peer"] = s.disks[0]["peer"]
		}
		spec := pki.PlanRepair(s.collect(), everyNode).Certs[0].Spec
		want := []string{"127.0.0.1", "192.0.2.2", "::1", "cp2", "cp2.example", "etcd.example", "localhost"}
		if !slices.Equal(spec.SANs, want) || !slices.Equal(spec.Subject, []string{"CN=cp2"}) {
			t.Errorf("wrong on %v: issued to %v for %v", wrong, spec.Subject, spec.SANs)
		}
	}
}
