package pki

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// DefaultValidity is kubeadm's. It applies where no peer has a certificate to follow.
const DefaultValidity = 365 * 24 * time.Hour

// model is a peer's certificate in which no violation was found.
type model struct {
	node nodeops.NodeFacts
	cert nodeops.CertFacts
}

func (p nodePlanner) listModels(use string) []model {
	var models []model
	for _, peer := range p.facts.Nodes {
		c, ok := findCert(peer, use)
		if ok && peer.Node != p.node.Node && c.Error == "" &&
			!slices.ContainsFunc(listFirmViolations(p.facts, peer), func(f Violation) bool { return f.Cert.Path == c.Path }) {
			models = append(models, model{peer, c})
		}
	}
	return models
}

// adopt returns the subject and the names of a model, with this node's names in place of the peer's.
func (p nodePlanner) adopt(like model) nodeops.CertSpec {
	words := map[string]string{}
	for pair := range slices.Chunk(pairNames(like.node, p.node), 2) {
		words[pair[0]] = cmp.Or(words[pair[0]], pair[1])
	}
	for _, use := range []string{"peer", "server"} {
		if from, to := listDialled(p.facts, like.node, use), listDialled(p.facts, p.node, use); len(from) == 1 && len(to) == 1 && !isLoopback(from[0]) {
			words[from[0]] = cmp.Or(words[from[0]], to[0])
		}
	}
	return nodeops.CertSpec{Subject: like.cert.Name, SANs: like.cert.SANs}.Renamed(words)
}

// describeCert returns the certificate that takes the place of c, which has all the uses. It reports false if no subject
// and names are known that etcd accepts.
func (p nodePlanner) describeCert(c nodeops.CertFacts, uses []string) (nodeops.CertSpec, bool) {
	ca, _ := p.node.TrustOf(c.Use)
	s := nodeops.CertSpec{Use: c.Use, Path: c.Path, Key: c.Key, CA: ca.Path, Usages: []string{"client"}, Valid: DefaultValidity, Owner: p.findOwner()}
	if p.facts.Expired(p.node, nodeops.CertFacts{NotAfter: c.NotAfter.Add(-etcdops.CertSoon)}) {
		s.After = c.NotAfter
	}
	models := p.listModels(c.Use)
	if len(models) > 0 {
		// One that is issued for less than CertSoon would be due at once.
		if valid := models[0].cert.NotAfter.Sub(models[0].cert.NotBefore); valid > 2*etcdops.CertSoon {
			s.Valid = valid
		}
	}
	// etcd shows its server certificate as a client too, when its gateway calls it.
	if isShownByMember(uses) {
		s.Usages, s.SANs = []string{"server", "client"}, p.listNames(models)
	}
	if p.isIssuedHere(c) {
		s.SANs = MergeNames(append(s.SANs, c.SANs...), nil, nil)
	}
	for _, s.Subject = range p.listSubjects(c, uses, models) {
		if p.isAllowed(s, uses) {
			return s, true
		}
	}
	return s, false
}

func isShownByMember(uses []string) bool {
	return slices.Contains(uses, "server") || slices.Contains(uses, "peer")
}

// kubeadmUsers are the common names that kubeadm gives etcd's clients.
var kubeadmUsers = map[string]string{"api": "kube-apiserver-etcd-client", "tool": "kube-etcd-healthcheck-client"}

// listSubjects returns the subjects that a new certificate may have, the best first. A client's common name may be a
// user of etcd, so it is never made up.
func (p nodePlanner) listSubjects(c nodeops.CertFacts, uses []string, models []model) [][]string {
	var subjects [][]string
	if len(c.Name) > 0 && p.isIssuedHere(c) && !p.isCopy(c) {
		subjects = append(subjects, slices.Clone(c.Name))
	}
	if subject := p.findCommonSubject(models); len(subject) > 0 {
		subjects = append(subjects, subject)
	}
	if isShownByMember(uses) {
		if allowed := listAllowed(p.node, peerAllowedCN); len(allowed) == 1 && slices.Contains(uses, "peer") {
			subjects = append(subjects, []string{"CN=" + allowed[0]})
		}
		return append(subjects, []string{"CN=" + cmp.Or(p.node.Host.Hostname, p.node.Node)})
	}
	for _, use := range uses {
		user := "CN=" + kubeadmUsers[use]
		if kubeadmUsers[use] != "" && p.node.Platform.Traits().MakesCerts &&
			!slices.ContainsFunc(models, func(like model) bool { return !slices.Contains(like.cert.Name, user) }) {
			subjects = append(subjects, []string{user})
		}
	}
	return subjects
}

// findCommonSubject returns the subject to which those of all models translate, or nil. A single model does not show
// whether its subject is shared, so that must have the name of its node in it.
func (p nodePlanner) findCommonSubject(models []model) []string {
	if len(models) == 0 {
		return nil
	}
	subject := p.adopt(models[0]).Subject
	if len(models) == 1 && slices.Equal(subject, models[0].cert.Name) ||
		slices.ContainsFunc(models, func(like model) bool { return !slices.Equal(p.adopt(like).Subject, subject) }) {
		return nil
	}
	return subject
}

// The settings with which etcd accepts only some of the certificates that its CA has signed.
const (
	peerAllowedCN         = "ETCD_PEER_CERT_ALLOWED_CN"
	peerAllowedHostname   = "ETCD_PEER_CERT_ALLOWED_HOSTNAME"
	clientAllowedHostname = "ETCD_CLIENT_CERT_ALLOWED_HOSTNAME"
)

// configKeys are the names that these settings have in the facts if they come from a config file, which has lists.
var configKeys = map[string]string{
	peerAllowedCN: "ETCD_PEER_ALLOWED_CN", peerAllowedHostname: "ETCD_PEER_ALLOWED_HOSTNAME", clientAllowedHostname: "ETCD_ALLOWED_HOSTNAME",
}

func listAllowed(n nodeops.NodeFacts, setting string) []string {
	listed := strings.Fields(strings.Trim(n.Env.Values[configKeys[setting]], "[]"))
	return append(listed, strings.FieldsFunc(n.Env.Values[setting], func(r rune) bool { return r == ',' })...)
}

// isAllowed reports whether the settings of all members let a certificate in.
func (p nodePlanner) isAllowed(s nodeops.CertSpec, uses []string) bool {
	passes := func(setting string, has func(string) bool) bool {
		return !slices.ContainsFunc(p.facts.Nodes, func(n nodeops.NodeFacts) bool {
			allowed := listAllowed(n, setting)
			return len(allowed) > 0 && !slices.ContainsFunc(allowed, has)
		})
	}
	hasHost := func(host string) bool { return CoversHost(nodeops.CertFacts{SANs: s.SANs}, host) }
	if slices.Contains(uses, "peer") {
		return passes(peerAllowedHostname, hasHost) && passes(peerAllowedCN, func(cn string) bool { return slices.Contains(s.Subject, "CN="+cn) })
	}
	return isShownByMember(uses) || passes(clientAllowedHostname, hasHost)
}

// listOwnNames returns the names and addresses of a node's member, from its URLs and the member list.
func listOwnNames(f etcdops.Facts, n nodeops.NodeFacts) []string {
	m, _ := f.MemberOf(n.Node)
	listened := strings.Split(n.Env.Values["ETCD_LISTEN_CLIENT_URLS"]+","+n.Env.Values["ETCD_LISTEN_PEER_URLS"], ",")
	return append(ListHosts(slices.Concat(n.Env.ClientURLs(), n.Env.PeerURLs(), m.PeerURLs, listened)...), n.Host.Hostname)
}

// listNames returns the names for the member's certificate: its own, the loopback, and those that the models share,
// as they are or with each node's name in them.
func (p nodePlanner) listNames(models []model) []string {
	var lists, adopted [][]string
	var foreign []string
	own := append(listOwnNames(p.facts, p.node), "localhost", "127.0.0.1", "::1")
	for _, like := range models {
		lists, adopted = append(lists, like.cert.SANs), append(adopted, p.adopt(like).SANs)
		foreign = append(listOwnNames(p.facts, like.node), like.node.Node, like.node.Env.Name())
		for _, a := range listFixedAddresses(like.node) {
			foreign = append(foreign, a.IP)
			if CoversHost(like.cert, a.IP) {
				own = append(own, p.matchAddresses(a)...)
			}
		}
	}
	return MergeNames(MergeNames(own, lists, foreign), adopted, foreign)
}

// listFixedAddresses returns the addresses from which a node may call its peers. Behind NAT none of its URLs has them,
// and yet etcd looks for the caller's address in its certificate (client/pkg/transport, checkCertSAN).
func listFixedAddresses(n nodeops.NodeFacts) []nodeops.AddressFacts {
	return slices.DeleteFunc(slices.Clone(n.Host.Addresses), func(a nodeops.AddressFacts) bool {
		ip, err := netip.ParseAddr(a.IP)
		return err != nil || !ip.IsGlobalUnicast() || a.Extra
	})
}

// matchAddresses returns this node's addresses of the family of a peer's: those on a device of the same name, if it has any.
func (p nodePlanner) matchAddresses(theirs nodeops.AddressFacts) []string {
	var family, device []string
	for _, a := range listFixedAddresses(p.node) {
		if strings.Contains(a.IP, ":") != strings.Contains(theirs.IP, ":") {
			continue
		}
		family = append(family, a.IP)
		if a.Device == theirs.Device {
			device = append(device, a.IP)
		}
	}
	if len(device) > 0 {
		return device
	}
	return family
}

// MergeNames returns own with the names that are in all the peers' lists, sorted. A single peer's list does not show
// which names are shared, so those that are known to be that peer's are left out of it.
func MergeNames(own []string, peers [][]string, ofOnlyPeer []string) []string {
	names := slices.Clone(own)
	for _, name := range slices.Concat(peers...) {
		shared := !slices.ContainsFunc(peers, func(list []string) bool { return !slices.Contains(list, name) })
		isPeers := func(o string) bool { return strings.HasPrefix(strings.ToLower(name)+".", strings.ToLower(o)+".") }
		if shared && (len(peers) > 1 || !slices.ContainsFunc(ofOnlyPeer, isPeers)) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}
