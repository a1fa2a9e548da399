// Package invariant checks what must hold between the files and settings of a control plane, whatever its programs log:
// a file that is named exists and parses, a key matches its certificate, a certificate is accepted where it is shown,
// and an endpoint that is dialled is listened on. It is made of pure functions.
//
// A violation usually has two suspects, such as a certificate and the CA that rejects it, and one wrong file causes
// many violations. Check therefore blames the fewest suspects that account for all of them.
package invariant

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"path"
	"reflect"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Kind names an invariant by the way in which it is violated.
type Kind string

// The kinds of violation.
const (
	Missing      Kind = "missing"
	Empty        Kind = "empty"
	Directory    Kind = "directory"
	WrongContent Kind = "content"
	// Unmounted is a path in a container that no volume provides.
	Unmounted Kind = "unmounted"
	// DataElsewhere is a --data-dir beside the member's data, on the same volume.
	DataElsewhere Kind = "data-elsewhere"
	// ForeignAddress is a listen address that the node does not have.
	ForeignAddress Kind = "address"
	// ForeignAdvertised is such an address that the API server publishes to the pods.
	ForeignAdvertised Kind = "advertised"
	// ProbeDenied is an API server that demands a login of the kubelet's probes.
	ProbeDenied Kind = "probe"
	// WrongFile is a setting that names an intact file with another purpose. The fault's value is the usual file.
	WrongFile   Kind = "file"
	NoListener  Kind = "listener"
	KeyMismatch Kind = "key"
	Untrusted   Kind = "untrusted"
	WrongUsage  Kind = "usage"
	WrongName   Kind = "name"
	WrongUser   Kind = "user"
	// NotCA is a CA file that holds only the certificate which it is to verify.
	NotCA Kind = "not-ca"
)

// Suspect is a file on a node, or one setting in it.
type Suspect struct {
	Node, Path string
	// Setting is empty for the whole file.
	Setting string
}

// violation is an invariant that does not hold.
type violation struct {
	kind Kind
	// suspects begin with the one that is more often at fault.
	suspects []Suspect
	// parties are the suspects together with those that were acquitted; nil if none was.
	parties []Suspect
	// value is the path, address or name in question.
	value string
	// evidence says what was observed.
	evidence msg.Msg
	nonFatal bool
	// replacements has the change that would end it, for those suspects that have an evident one.
	replacements map[Suspect]replacement
}

// Culprit is a suspect that is blamed, with the first violation that it accounts for. Package planecheck makes a cause of it.
type Culprit struct {
	Suspect
	Kind  Kind
	Value string
	// Other is the other suspect of that violation; zero if it has none.
	Other Suspect
	// Reference is the first setting that names the file; zero if the suspect is a setting itself.
	Reference controlplane.Reference
	// Readers are the programs on the node that read it.
	Readers []string
	// CopyOf is a file in the same directory with the same certificate or key.
	CopyOf   string
	Evidence []msg.Msg
	// NonFatal says that the readers start and serve in spite of it, so that it explains no crash.
	NonFatal bool
	// Correction is zero unless the right value of a setting is evident.
	Correction Correction
}

// Result is what Check has found.
type Result struct {
	Culprits []Culprit
	// Verified lists the nodes on which every named credential was read, and compared with its counterparts.
	Verified []string
	// Differences are by node.
	Differences map[string][]etcdops.Difference
}

// Check evaluates the invariants within each node. With together it also does so between the nodes, which must then be
// those of one cluster.
func Check(f etcdops.Facts, together bool) Result {
	c := newCluster(f, together)
	r := Result{Differences: c.compareNodes()}
	var violations []violation
	for _, check := range []func(*node) []violation{(*node).checkFiles, (*node).checkDataDir, (*node).checkEndpoints, (*node).checkPairs, (*node).checkTrust} {
		for _, n := range c.nodes {
			violations = append(violations, check(n)...)
		}
	}
	r.Culprits = c.blame(c.acquitShared(violations), r.Differences)
	for _, n := range c.nodes {
		if n.isVerified() {
			r.Verified = append(r.Verified, n.Name)
		}
	}
	return r
}

type cluster struct {
	nodes    []*node
	members  []nodeops.Member
	together bool
	// parsed holds each certificate by its DER: most are compared with many others.
	parsed map[string]*x509.Certificate
}

type node struct {
	controlplane.Node
	cluster    *cluster
	host       nodeops.NodeFacts
	references []controlplane.Reference
	// now is the node's clock when it was probed.
	now time.Time
}

func newCluster(f etcdops.Facts, together bool) *cluster {
	c := &cluster{members: f.Members, together: together, parsed: map[string]*x509.Certificate{}}
	for _, plane := range f.ControlPlane.Nodes {
		host, _ := f.NodeByName(plane.Name)
		// An operator or a distribution's server writes these files itself, in layouts that are not kubeadm's.
		if traits := host.Platform.Traits(); host.Reachable && !traits.Operated && traits.Distro == nil {
			now := f.CollectedAt.Add(time.Duration(host.Host.SkewMillis) * time.Millisecond)
			n := &node{Node: plane, cluster: c, host: host, references: plane.References(), now: now}
			if !n.runsEtcdPod() {
				n.references = slices.DeleteFunc(n.references, func(r controlplane.Reference) bool { return r.Reader == controlplane.Etcd })
			}
			c.nodes = append(c.nodes, n)
		}
	}
	return c
}

func (c *cluster) find(name string) *node {
	return c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.Name == name })]
}

// listPeers returns the nodes that this one is compared with, itself included.
func (n *node) listPeers() []*node {
	if !n.cluster.together {
		return []*node{n}
	}
	return n.cluster.nodes
}

func (n *node) runsEtcdPod() bool { return n.host.Service.Pod() && !n.host.Service.Missing }

// findManifest returns the valid manifest of a component that the kubelet is meant to run.
func (n *node) findManifest(component string) (controlplane.Manifest, bool) {
	m, ok := n.Manifest(component)
	return m, ok && m.Error == "" && (component != controlplane.Etcd || n.runsEtcdPod())
}

// startupTime is how long a program has to run to prove that it could load its configuration.
const startupTime = 30 * time.Second

// findStart returns when a program started, if it has got through its start.
func (n *node) findStart(program string) (time.Time, bool) {
	process, _ := n.Component(program)
	if program == controlplane.Etcd {
		process = controlplane.Component{Running: len(n.host.Running) > 0, AgeSeconds: n.host.Service.SinceSeconds}
	}
	age := time.Duration(process.AgeSeconds) * time.Second
	return n.now.Add(-age), process.Running && age >= startupTime
}

// blame picks the suspect with the most violations, again and again, until none is left.
func (c *cluster) blame(violations []violation, differences map[string][]etcdops.Difference) []Culprit {
	var culprits []Culprit
	for len(violations) > 0 {
		counts := map[Suspect]int{}
		for _, v := range violations {
			for _, s := range v.suspects {
				counts[s]++
			}
		}
		worst := slices.MaxFunc(violations, func(a, b violation) int { return countMost(a, counts) - countMost(b, counts) })
		culprit := slices.MaxFunc(worst.suspects, func(a, b Suspect) int {
			return cmp.Or(counts[a]-counts[b], c.compareSuspicion(a, b, differences))
		})
		var own, rest []violation
		for _, v := range violations {
			if slices.Contains(v.suspects, culprit) {
				own = append(own, v)
			} else {
				rest = append(rest, v)
			}
		}
		culprits, violations = append(culprits, c.find(culprit.Node).describeCulprit(culprit, own)), rest
	}
	return culprits
}

func countMost(v violation, counts map[Suspect]int) int {
	most := 0
	for _, s := range v.suspects {
		most = max(most, counts[s])
	}
	return most
}

// compareSuspicion orders two suspects with equally many violations. The more suspicious names an unusual file, is a
// copy of another file, embeds another CA, differs from its peers, or was changed later.
func (c *cluster) compareSuspicion(a, b Suspect, differences map[string][]etcdops.Difference) int {
	// kubeadm writes a node's files within moments of each other.
	const apart = 5 * time.Second
	weigh := func(s Suspect) (weight int, age time.Duration) {
		n := c.find(s.Node)
		if _, unusual := n.findMisdirected(s); unusual {
			weight += 4
		}
		if n.findOriginal(s) != "" || n.hasOtherCA(s) {
			weight += 2
		}
		if slices.ContainsFunc(differences[s.Node], func(d etcdops.Difference) bool { return d.Path == s.Path && d.Setting == s.Setting }) {
			weight++
		}
		f, _ := n.File(s.Path)
		return weight, n.now.Sub(f.Changed)
	}
	weightA, ageA := weigh(a)
	weightB, ageB := weigh(b)
	return cmp.Or(weightA-weightB, cmp.Compare((ageB-ageA)/apart, 0))
}

// hasOtherCA reports whether a suspect is a kubeconfig that rejects the API server, which the node's own CA has signed.
func (n *node) hasOtherCA(s Suspect) bool {
	serving, ca := n.readLast(controlplane.APIServer, "--tls-cert-file"), n.readLast(controlplane.APIServer, "--client-ca-file")
	return len(ca.certs) > 0 && len(verify(serving, ca)) == 0 && slices.ContainsFunc(n.listKubeconfigs(), func(k kubeconfig) bool {
		return k.ca.Suspect == s && len(verify(serving, k.ca)) > 0
	})
}

// findOriginal returns another file in the same directory that has the suspect's certificate or key.
func (n *node) findOriginal(s Suspect) string {
	own, _ := n.File(s.Path)
	if s.Setting != "" || own.Credentials == nil {
		return ""
	}
	a := own.Credentials
	for _, f := range n.Files {
		b := f.Credentials
		if b == nil || f.Path == s.Path || path.Dir(f.Path) != path.Dir(s.Path) || a.Key != b.Key {
			continue
		}
		if slices.EqualFunc(a.Certs, b.Certs, bytes.Equal) && (a.Key != "" || len(a.Certs) > 0) {
			return f.Path
		}
	}
	return ""
}

func (n *node) describeCulprit(culprit Suspect, violations []violation) Culprit {
	first := violations[0]
	parties := slices.Concat(first.suspects, first.parties)
	f := Culprit{Suspect: culprit, Kind: first.kind, Value: first.value, CopyOf: n.findOriginal(culprit)}
	f.NonFatal = !slices.ContainsFunc(violations, func(v violation) bool { return !v.nonFatal })
	if r, unusual := n.findMisdirected(culprit); unusual {
		f.Kind, f.Value, f.Other = WrongFile, n.findUsualFile(r), Suspect{Node: n.Name, Path: r.Path}
	} else if at := slices.IndexFunc(parties, func(s Suspect) bool { return s != culprit }); at >= 0 {
		f.Other = parties[at]
	}
	f.Correction = n.correctFlag(culprit, violations)
	for _, v := range violations {
		if !slices.ContainsFunc(f.Evidence, func(m msg.Msg) bool { return reflect.DeepEqual(m, v.evidence) }) {
			f.Evidence = append(f.Evidence, v.evidence)
		}
	}
	for _, name := range controlplane.StaticPods() {
		if m, ok := n.Manifest(name); ok && m.Path == culprit.Path {
			f.Readers = []string{name}
		}
	}
	for _, r := range n.references {
		if r.Path != culprit.Path || slices.Contains(f.Readers, r.Reader) {
			continue
		}
		if len(f.Readers) == 0 && culprit.Setting == "" {
			f.Reference = r
		}
		f.Readers = append(f.Readers, r.Reader)
	}
	return f
}
