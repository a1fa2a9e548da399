package pki

import (
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Reissue is a certificate that is issued with a new key.
type Reissue struct {
	Node string
	// Spec has an empty Owner where new files belong to root.
	Spec nodeops.CertSpec
	// Signer is the node with the CA's key. If it is empty, Authority has only NotAfter, and the CSR is signed elsewhere.
	Signer    string
	Authority nodeops.AuthorityFacts
}

// Restore is a CA file that gets the certificates of the other nodes' files.
type Restore struct {
	Node, Path string
	Owner      nodeops.Owner
	From       CA
}

// Repair is what the procedure renew does about the violations of some nodes.
type Repair struct {
	CAs   []Restore
	Certs []Reissue
	// Refusal says why a member that is not healthy cannot be repaired. Its node has no CAs and no Certs then.
	Refusal msg.Msg
}

// IsEmpty reports whether there is nothing to repair or to refuse.
func (r Repair) IsEmpty() bool { return len(r.CAs)+len(r.Certs) == 0 && r.Refusal.Zero() }

// Replaces reports whether the repair writes a file on a node.
func (r Repair) Replaces(node, file string) bool {
	return slices.ContainsFunc(r.CAs, func(ca Restore) bool { return ca.Node == node && ca.Path == file }) ||
		slices.ContainsFunc(r.Certs, func(c Reissue) bool { return c.Node == node && (c.Spec.Path == file || c.Spec.Key == file) })
}

// Changes reports whether the repair writes any file on a node.
func (r Repair) Changes(node string) bool {
	return slices.ContainsFunc(r.CAs, func(ca Restore) bool { return ca.Node == node }) ||
		slices.ContainsFunc(r.Certs, func(c Reissue) bool { return c.Node == node })
}

// PlanRepair returns the repair of etcd's certificates on some nodes.
func PlanRepair(f etcdops.Facts, nodes []string) Repair {
	var all Repair
	for _, node := range nodes {
		n, _ := f.NodeByName(node)
		// The facts that earlier versions stored have neither field, and their runs must keep their steps.
		current := slices.ContainsFunc(n.Certs, func(c nodeops.CertFacts) bool { return len(c.DER) > 0 || c.Defect != "" })
		if !current || !n.Reachable || n.Platform.Foreign() || n.Platform.Traits().Operated {
			continue
		}
		r := nodePlanner{facts: f, node: n, violations: listViolationsToRepair(f, n)}.plan()
		all.CAs, all.Certs = append(all.CAs, r.CAs...), append(all.Certs, r.Certs...)
		// A healthy member's violations must not keep its other certificates from being renewed in time.
		if all.Refusal.Zero() && !n.Endpoint.Healthy {
			all.Refusal = r.Refusal
		}
	}
	return all
}

type nodePlanner struct {
	facts      etcdops.Facts
	node       nodeops.NodeFacts
	violations []Violation
}

func (p nodePlanner) hasViolation(file string) bool {
	return slices.ContainsFunc(p.violations, func(f Violation) bool { return f.Cert.Path == file })
}

func (p nodePlanner) refuse(why string, c nodeops.CertFacts, args ...any) msg.Msg {
	return msg.M("reissue.refusal."+why, append([]any{"node", p.node.Node, "path", c.Path}, args...)...)
}

func (p nodePlanner) plan() Repair {
	var r Repair
	for _, c := range p.listWanted() {
		if r.Replaces(p.node.Node, c.Path) || p.mayMisleadClients(c.Path) {
			continue
		}
		refusal := p.checkPaths(c)
		switch {
		case !refusal.Zero():
		case IsCA(c):
			refusal = p.addCA(&r, c)
		default:
			refusal = p.addCert(&r, c)
		}
		if !refusal.Zero() && OfMember(c) {
			return Repair{Refusal: refusal}
		}
	}
	return r
}

// listWanted returns the files to replace, CAs first.
func (p nodePlanner) listWanted() []nodeops.CertFacts {
	var wanted []nodeops.CertFacts
	for _, violation := range p.violations {
		wanted = append(wanted, violation.Cert)
	}
	// The usual renewal finds no signer for a certificate whose CA is not in place.
	for _, c := range p.facts.DueCerts(p.node) {
		if ca, _ := p.node.TrustOf(c.Use); p.hasViolation(ca.Path) {
			wanted = append(wanted, c)
		}
	}
	return append(wanted, p.listLostWithCA()...)
}

// listLostWithCA returns the clients' certificates that the peers have beside their CA, where that is missing here.
// No setting of etcd names them, so the probe does not report them as missing.
func (p nodePlanner) listLostWithCA() []nodeops.CertFacts {
	var lost []nodeops.CertFacts
	for _, use := range []string{"api", "tool"} {
		ca, _ := p.node.TrustOf(use)
		if _, has := findCert(p.node, use); has || ca.Defect == "" || !p.hasViolation(ca.Path) {
			continue
		}
		for _, like := range p.listModels(use) {
			c := nodeops.CertFacts{Use: use, Path: translatePath(like.node, p.node, like.cert.Path), Key: translatePath(like.node, p.node, like.cert.Key)}
			if path.Dir(c.Path) == path.Dir(ca.Path) {
				lost = append(lost, c)
			}
		}
	}
	return lost
}

// checkPaths returns why a file must not be written; zero if it may. A setting with a wrong path is to be corrected,
// and may name a file that something else needs.
func (p nodePlanner) checkPaths(c nodeops.CertFacts) msg.Msg {
	isOthers := func(file string) bool {
		return slices.ContainsFunc(p.node.Authorities, func(a nodeops.AuthorityFacts) bool { return a.Key == file }) ||
			slices.ContainsFunc(p.node.Certs, func(o nodeops.CertFacts) bool {
				return (o.Path == file || o.Key == file) && (o.Path != c.Path || o.Key != c.Key)
			})
	}
	switch {
	case slices.ContainsFunc(p.violations, func(f Violation) bool { return f.Kind == Unreadable && f.Cert.Path == c.Path }):
		return p.refuse("unreadable", c, "error", c.Error)
	case !p.isUsualPath(c) || !IsCA(c) && c.Key == "":
		return p.refuse("path", c, "key", c.Key)
	case c.Key == c.Path, isOthers(c.Path), c.Key != "" && isOthers(c.Key):
		return p.refuse("shared", c)
	}
	return msg.Msg{}
}

// kubeadmFiles are the files that kubeadm has for each use, below its PKI directory and without their endings.
var kubeadmFiles = map[string][]string{
	"server": {"etcd/server"}, "peer": {"etcd/peer"}, "api": {"apiserver-etcd-client"}, "tool": {"etcd/healthcheck-client"},
	"client": {"etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"},
	"ca":     {"etcd/ca"}, "peer-ca": {"etcd/ca"}, "client-ca": {"etcd/ca"},
}

// isUsualPath reports whether a certificate and its key are where kubeadm puts them or, elsewhere, where the peers have
// theirs. Peers that follow no common pattern say nothing against a path.
func (p nodePlanner) isUsualPath(c nodeops.CertFacts) bool {
	if p.node.Platform.Traits().MakesCerts {
		return slices.ContainsFunc(kubeadmFiles[c.Use], func(name string) bool {
			base := p.node.Root + "/etc/kubernetes/pki/" + name
			return c.Path == base+".crt" && (IsCA(c) || c.Key == base+".key")
		})
	}
	var usual [][2]string
	for _, peer := range p.facts.Nodes {
		if theirs, ok := findCert(peer, c.Use); ok && peer.Node != p.node.Node && theirs.Error == "" {
			usual = append(usual, [2]string{translatePath(peer, p.node, theirs.Path), translatePath(peer, p.node, theirs.Key)})
		}
	}
	return slices.Contains(usual, [2]string{c.Path, c.Key}) || len(slices.Compact(usual)) != 1
}

// translatePath returns the path on one node that corresponds to a path on another.
func translatePath(from, to nodeops.NodeFacts, file string) string {
	if file == "" {
		return ""
	}
	return to.Root + strings.NewReplacer(pairNames(from, to)...).Replace(strings.TrimPrefix(file, from.Root))
}

// pairNames returns each name of one node, followed by the corresponding name of another.
func pairNames(from, to nodeops.NodeFacts) []string {
	var pairs []string
	for _, pair := range [][2]string{{from.Host.Hostname, to.Host.Hostname}, {from.Node, to.Node}, {from.Env.Name(), to.Env.Name()}} {
		if pair[0] != "" && pair[1] != "" && pair[0] != pair[1] {
			pairs = append(pairs, pair[:]...)
		}
	}
	return pairs
}

// findOwner returns the owner of new files: whom etcd runs as.
func (p nodePlanner) findOwner() nodeops.Owner {
	if d := p.node.Data; d.Owner != "" && d.Group != "" {
		return nodeops.Owner{User: d.Owner, Group: d.Group}
	}
	return nodeops.Owner{User: p.node.Service.User, Group: p.node.Service.User}
}

func (p nodePlanner) addCA(r *Repair, ca nodeops.CertFacts) msg.Msg {
	agreed, ok := FindAgreedCA(p.facts, ca.Use)
	for _, o := range p.node.Certs { // One file may have uses for which the peers have several.
		if other, _ := FindAgreedCA(p.facts, o.Use); o.Path == ca.Path && !SameCerts(other.Cert, agreed.Cert) {
			ok = false
		}
	}
	if !ok {
		return p.refuse("no-ca", ca)
	}
	r.CAs = append(r.CAs, Restore{Node: p.node.Node, Path: ca.Path, Owner: p.findOwner(), From: agreed})
	return msg.Msg{}
}

// findRightCA returns the CA file with which a node verifies a certificate, as it is once the node is repaired.
func findRightCA(f etcdops.Facts, n nodeops.NodeFacts, use string) nodeops.CertFacts {
	own, _ := n.TrustOf(use)
	if own.Defect == "" && !isWrongCA(f, n, own) {
		return own
	}
	agreed, _ := FindAgreedCA(f, own.Use)
	return agreed.Cert
}

func (p nodePlanner) addCert(r *Repair, c nodeops.CertFacts) msg.Msg {
	uses := []string{c.Use}
	for _, o := range p.node.Certs {
		if o.Path == c.Path && o.Use != c.Use {
			uses = append(uses, o.Use)
		}
	}
	ca := findRightCA(p.facts, p.node, c.Use)
	if len(ca.KeyIDs) == 0 {
		return p.refuse("no-trust", c)
	}
	trusted := slices.Clone(ca.KeyIDs)
	for _, n := range p.facts.Nodes {
		for _, use := range uses {
			theirs := findRightCA(p.facts, n, use)
			trusted = slices.DeleteFunc(trusted, func(id string) bool { return len(theirs.KeyIDs) > 0 && !slices.Contains(theirs.KeyIDs, id) })
			lost, _ := n.TrustOf(use)
			if len(trusted) == 0 || len(theirs.KeyIDs) == 0 && hasLostOtherCA(n, lost.Use, ca) {
				return p.refuse("other-ca", c, "other", n.Node)
			}
		}
	}
	spec, known := p.describeCert(c, uses)
	if !known {
		return p.refuse("subject", c)
	}
	issue := Reissue{Node: p.node.Node, Spec: spec, Authority: nodeops.AuthorityFacts{NotAfter: ca.NotAfter}}
	if signer, a, ok := p.findSigner(trusted); ok {
		issue.Signer, issue.Authority = signer, a
	}
	r.Certs = append(r.Certs, issue)
	return msg.Msg{}
}

// findSigner returns a node with the key of one of the CAs, this one if possible.
func (p nodePlanner) findSigner(trusted []string) (string, nodeops.AuthorityFacts, bool) {
	for _, n := range append([]nodeops.NodeFacts{p.node}, p.facts.Nodes...) {
		for _, a := range n.Authorities {
			if n.Reachable && slices.Contains(trusted, a.ID) {
				return n.Node, a, true
			}
		}
	}
	return "", nodeops.AuthorityFacts{}, false
}
