package planecheck

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
)

const pkiDir = "/etc/kubernetes/pki"

// Method says how a certificate is renewed.
type Method int

// The methods.
const (
	// ByKubeadm is `kubeadm certs renew`.
	ByKubeadm Method = iota
	// ForKubelet is `kubeadm kubeconfig user`: the other command leaves the kubelet's certificate to its own rotation.
	ForKubelet
	// FromAdmin copies the certificate of admin.conf.
	FromAdmin
)

// DueCert is a certificate of Kubernetes that has expired or soon will.
type DueCert struct {
	// Path is built here and never taken from the facts, which may come from a run that a node stored.
	Path     string
	Subject  string
	NotAfter time.Time
	Method   Method
	// Name is its name in `kubeadm certs renew`, or else a label.
	Name string
	// Reader is the component, or the kubelet, that must restart to use a new one.
	Reader string
}

// KeyPath returns the file with the certificate's private key, which is the same file unless that ends in ".crt".
func (c DueCert) KeyPath() string {
	if base, ok := strings.CutSuffix(c.Path, ".crt"); ok {
		return base + ".key"
	}
	return c.Path
}

// NodeRenewal is what the procedure renew does for Kubernetes on one node.
type NodeRenewal struct {
	Node  string
	Certs []DueCert
	// Reissues are the API server's certificates that are missing or wrong. None of them is among Certs.
	Reissues []pki.Reissue
	// Pods are the components, other than etcd, whose manifests are in place.
	Pods []string
	// Server is the URL of the node's own API server.
	Server string
}

// Renewal is what the procedure renew does for Kubernetes, beside the certificates of etcdops.Facts.DueCerts.
type Renewal struct {
	// Checked says that the certificates of every node were read, on a platform where the procedure renews them.
	Checked bool
	// Count is the number of due certificates, an expired CA and the reissued ones included.
	Count int
	// Copies is how many of them are in root's copy of admin.conf. They are no reason for a renewal.
	Copies int
	// Refusal says why they cannot be renewed, and what to do. Nodes is empty then.
	Refusal msg.Msg
	Nodes   []NodeRenewal
}

// NodeNames returns the names of Nodes.
func (r Renewal) NodeNames() []string {
	names := make([]string, len(r.Nodes))
	for i, n := range r.Nodes {
		names[i] = n.Node
	}
	return names
}

// PlanRenewal returns the renewal of Kubernetes' certificates on some nodes.
func PlanRenewal(f etcdops.Facts, v etcdops.Verdict, nodes []string) Renewal {
	return planRenewal(slices.DeleteFunc(slices.Clone(newCluster(f, v).nodes), func(n *node) bool { return !slices.Contains(nodes, n.host.Node) }))
}

func planRenewal(nodes []*node) Renewal {
	r := Renewal{Checked: true}
	for _, n := range nodes {
		if !n.reissuesKubeadmCerts() {
			r.Checked = false
			continue
		}
		reissues := n.issuer().listReissues()
		replaced := pki.Repair{Certs: reissues}
		due := slices.DeleteFunc(n.certs.listDue(), func(c DueCert) bool { return replaced.Replaces(n.Name, c.Path) })
		r.Count += len(due) + len(reissues)
		if slices.ContainsFunc(due, func(c DueCert) bool { return c.Method == FromAdmin }) {
			r.Copies++
		}
		if _, expired := n.certs.findExpiredCA(); expired {
			r.Count++
		}
		if r.Refusal.Zero() {
			r.Refusal = n.explainRefusal(due, len(reissues) > 0)
		}
		if len(due)+len(reissues) > 0 {
			r.Nodes = append(r.Nodes, NodeRenewal{Node: n.Name, Certs: due, Reissues: reissues, Pods: n.listPods(), Server: n.LocalServer()})
		}
	}
	if !r.Refusal.Zero() {
		r.Nodes = nil
	}
	return r
}

func (n *node) listPods() []string {
	return slices.DeleteFunc(slices.Clone(allComponents), func(name string) bool {
		_, inPlace := n.Manifest(name)
		return !inPlace
	})
}

// findDue returns the certificate in a file if it has expired or soon will, and is not among etcd's.
func (cs certificates) findDue(file string) (controlplane.Cert, bool) {
	c, ok := cs.plane.Cert(file)
	if !ok || c.NotAfter.IsZero() || slices.ContainsFunc(cs.host.Certs, func(e nodeops.CertFacts) bool { return e.Path == c.Path }) {
		return c, false
	}
	ahead := etcdops.CertSoon
	if file == kubeletRotated {
		// The kubelet rotates it after 70 to 90% of its lifetime, which may be short (client-go, util/certificate).
		ahead = min(ahead, c.NotAfter.Sub(c.NotBefore)/10)
	}
	return c, cs.facts.Expired(*cs.host, nodeops.CertFacts{NotAfter: c.NotAfter.Add(-ahead)})
}

// listDue returns the node's due certificates, in the order in which they are renewed.
func (cs certificates) listDue() []DueCert {
	var due []DueCert
	add := func(file, dir string, method Method, name, reader string) {
		if c, ok := cs.findDue(file); ok {
			due = append(due, DueCert{
				Path: cs.path(path.Join(dir, path.Base(file))), Subject: c.Subject, NotAfter: c.NotAfter, Method: method, Name: name, Reader: reader,
			})
		}
	}
	for _, r := range renewable {
		dir := path.Dir(pkiDir)
		if path.Dir(r.file) == "pki" {
			dir = pkiDir
		}
		add(r.file, dir, ByKubeadm, kubeadmName(r.file), r.reader)
	}
	if cs.homeCopiesAdmin() {
		add(homeConfig, "/root/.kube", FromAdmin, "/root/"+homeConfig, "")
	}
	if cs.kubeletCertFile() == kubeletRotated {
		add(kubeletRotated, "/var/lib/kubelet/pki", ForKubelet, kubelet, kubelet)
	} else {
		add(kubeletConfig, path.Dir(pkiDir), ForKubelet, kubelet, kubelet)
	}
	return due
}

// nodeUser matches the user name of a kubelet.
var nodeUser = regexp.MustCompile(`^system:node:[a-z0-9][a-z0-9.-]*$`)

// explainRefusal returns why the due certificates of the node cannot be renewed; zero if they can.
func (n *node) explainRefusal(due []DueCert, reissues bool) msg.Msg {
	if ca, expired := n.certs.findExpiredCA(); expired {
		return msg.M("kubecerts.ca-expired", "path", ca.Path, "node", n.Name, "date", ca.NotAfter.Format(time.DateOnly), "steps", msg.M("plane.ca-expired.do"))
	}
	var signed []string
	for _, c := range due {
		if c.Method != FromAdmin {
			signed = append(signed, c.Name)
		}
	}
	if steps := n.certs.explainNoSigner(signed...); !steps.Zero() {
		return steps
	}
	own := slices.IndexFunc(due, func(c DueCert) bool { return c.Method == ForKubelet })
	switch {
	case own >= 0 && !nodeUser.MatchString(due[own].Subject):
		return msg.M("kubecerts.kubelet-name", "node", n.Name, "path", due[own].Path)
	case own >= 0 && n.etcdMustStayDown():
		return msg.M("kubecerts.starts-etcd", "node", n.Name)
	case own < 0 && n.Kubelet.Down() && (reissues || slices.ContainsFunc(due, func(c DueCert) bool { return c.Reader != "" })):
		return msg.M("kubecerts.no-kubelet", "node", n.Name)
	}
	return msg.Msg{}
}

// warnOfExpiry returns one warning for all certificates that expire soon. Those that have expired are causes.
func (c *cluster) warnOfExpiry() risk.List {
	var nodes, names []string
	var first time.Time
	for _, n := range c.nodes {
		if !n.hasKubeadmCerts() {
			continue
		}
		due := n.certs.listDue()
		for _, file := range []string{clusterCA, frontProxyCA} {
			if ca, ok := n.certs.findDue(file); ok {
				due = append(due, DueCert{Name: kubeadmName(file), NotAfter: ca.NotAfter})
			}
		}
		for _, cert := range due {
			if c.facts.Expired(n.host, nodeops.CertFacts{NotAfter: cert.NotAfter}) {
				continue
			}
			nodes, names = append(nodes, n.Name), append(names, cert.Name)
			if first.IsZero() || cert.NotAfter.Before(first) {
				first = cert.NotAfter
			}
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.Sort(names)
	nodes = slices.Compact(nodes)
	text := msg.M("threat.kube-certs", "nodes", nodes, "names", slices.Compact(names), "date", first.Format(time.DateOnly))
	return risk.List{risk.New(risk.Certificate, text, nodes...).DueAt(first).FixedOnNodesBy("renew")}
}
