package planecheck

import (
	"crypto/x509"
	"net/netip"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
)

// leaf is one of the API server's certificates, as kubeadm issues it.
type leaf struct {
	// name and ca are files below pkiDir, without their endings.
	name, ca          string
	certFlag, keyFlag string
	user              string
}

const (
	servingLeaf       = "apiserver"
	kubeletClientLeaf = "apiserver-kubelet-client"
)

var leaves = []leaf{
	{servingLeaf, "ca", "--tls-cert-file", "--tls-private-key-file", "kube-apiserver"},
	{kubeletClientLeaf, "ca", "--kubelet-client-certificate", "--kubelet-client-key", "kube-apiserver-kubelet-client"},
	{"apiserver-etcd-client", "etcd/ca", "--etcd-certfile", "--etcd-keyfile", "kube-apiserver-etcd-client"},
	{"front-proxy-client", "front-proxy-ca", "--proxy-client-cert-file", "--proxy-client-key-file", "front-proxy-client"},
}

// issuer decides which certificates of a node can be issued anew, and with which names.
type issuer struct{ *node }

func (n *node) issuer() issuer { return issuer{n} }

// reissuesKubeadmCerts reports whether renew looks after Kubernetes' certificates on the node. Without NotBefore the
// facts are those of a run that an earlier version planned for etcd alone.
func (n *node) reissuesKubeadmCerts() bool {
	ca, _ := n.Cert(clusterCA)
	return n.hasKubeadmCerts() && !ca.NotBefore.IsZero() && n.host.Platform.Traits().MakesCerts
}

// isRenewable reports whether renew replaces the file that a fault blames.
func (n issuer) isRenewable(culprit invariant.Culprit) bool {
	if culprit.Setting != "" || culprit.Kind == invariant.Directory {
		return false
	}
	r := pki.PlanRepair(n.cluster.facts, []string{n.Name})
	r.Certs = append(r.Certs, n.listReissues()...)
	return r.Replaces(n.Name, culprit.Path)
}

// listReissues returns the API server's certificates that are blamed and can be issued anew, unless they are repaired
// with etcd's.
func (n issuer) listReissues() []pki.Reissue {
	if !n.reissuesKubeadmCerts() || n.cluster.hasTwoClusters() {
		return nil
	}
	var all []pki.Reissue
	for _, l := range leaves {
		cert, key := n.certs.pkiPath(l.name+".crt"), n.certs.pkiPath(l.name+".key")
		culprits := slices.DeleteFunc(n.listCulprits(), func(f invariant.Culprit) bool { return f.Path != cert && f.Path != key })
		if len(culprits) == 0 || !n.usesKubeadmPaths(l) || pki.PlanRepair(n.cluster.facts, []string{n.Name}).Replaces(n.Name, cert) {
			continue
		}
		issue, ok := n.findSigner(l)
		issue.Spec = n.describeLeaf(l)
		if ok && len(issue.Spec.Subject) > 0 && !slices.ContainsFunc(culprits, func(f invariant.Culprit) bool { return !n.isCuredBy(f, issue.Spec) }) {
			all = append(all, issue)
		}
	}
	return all
}

// usesKubeadmPaths reports whether the flags of a certificate and its key name kubeadm's files, and nothing else does.
func (n issuer) usesKubeadmPaths(l leaf) bool {
	flags := map[string]string{n.certs.pkiPath(l.name + ".crt"): l.certFlag, n.certs.pkiPath(l.name + ".key"): l.keyFlag}
	named := map[string]bool{}
	for _, r := range n.References() {
		if flag, ok := flags[r.Path]; ok {
			if r.Reader != controlplane.APIServer || r.Setting.Name != flag || r.Unmounted {
				return false
			}
			named[flag] = true
		}
	}
	return len(named) == len(flags)
}

// isCuredBy reports whether a new certificate ends a fault. It does not where a setting expects something else than
// kubeadm's certificate, such as another CA.
func (n issuer) isCuredBy(f invariant.Culprit, s nodeops.CertSpec) bool {
	old := n.certs.readCerts(s.Path)
	switch f.Kind {
	case invariant.Missing, invariant.Empty, invariant.WrongContent, invariant.KeyMismatch, invariant.WrongUsage:
		return true
	case invariant.Untrusted:
		return len(old) > 0 && !pemcert.VerifyChain(old, n.certs.readCerts(s.CA))
	case invariant.WrongName:
		return pki.CoversHost(nodeops.CertFacts{SANs: s.SANs}, f.Value)
	case invariant.WrongUser:
		return !slices.Contains(s.Subject, "CN="+f.Value)
	default:
		return false
	}
}

// findSigner returns a node, this one if possible, with the key of a valid CA that this node and all its peers trust.
func (n issuer) findSigner(l leaf) (pki.Reissue, bool) {
	for _, signer := range append([]*node{n.node}, n.cluster.nodes...) {
		key, _ := signer.File(signer.certs.pkiPath(l.ca + ".key"))
		for at, ca := range signer.certs.readIntact(l.ca + ".crt") {
			id := controlplane.IdentifyKey(ca.PublicKey)
			if key.Credentials == nil || key.Credentials.Key != id || !ca.IsCA || n.cluster.facts.Expired(n.host, nodeops.CertFacts{NotAfter: ca.NotAfter}) {
				continue
			}
			distrusted := n.cluster.anyNode(func(peer *node) bool {
				theirs := peer.certs.readIntact(l.ca + ".crt")
				return (peer == n.node || len(theirs) > 0) && !slices.ContainsFunc(theirs, func(c *x509.Certificate) bool { return controlplane.IdentifyKey(c.PublicKey) == id })
			})
			if !distrusted {
				a := nodeops.AuthorityFacts{Key: signer.certs.pkiPath(l.ca + ".key"), CA: signer.certs.pkiPath(l.ca + ".crt"), N: at + 1, NotAfter: ca.NotAfter}
				return pki.Reissue{Node: n.Name, Signer: signer.Name, Authority: a}, true
			}
		}
	}
	return pki.Reissue{}, false
}

// describeLeaf returns the certificate to issue. Its subject is empty if it is unknown.
func (n issuer) describeLeaf(l leaf) nodeops.CertSpec {
	s := nodeops.CertSpec{
		Use: l.name, Path: n.certs.pkiPath(l.name + ".crt"), Key: n.certs.pkiPath(l.name + ".key"), CA: n.certs.pkiPath(l.ca + ".crt"),
		Usages: []string{"client"}, Valid: pki.DefaultValidity,
	}
	if l.name == servingLeaf {
		s.Usages, s.SANs = []string{"server"}, n.listServingNames()
	}
	groups, known := n.findGroups(l)
	for _, group := range groups {
		s.Subject = append(s.Subject, "O="+group)
	}
	if known {
		s.Subject = append(s.Subject, "CN="+l.user)
	}
	return s
}

// findGroups returns the groups of a certificate, which differ between the versions of kubeadm. Without a peer to
// follow, the kubelets' client gets those of admin.conf.
func (n issuer) findGroups(l leaf) (groups []string, known bool) {
	for _, peer := range n.cluster.nodes {
		if certs := peer.certs.readIntact(l.name + ".crt"); peer != n.node && len(certs) > 0 && certs[0].Subject.CommonName == l.user {
			return certs[0].Subject.Organization, true
		}
	}
	if l.name != kubeletClientLeaf {
		return nil, true
	}
	if admin := n.certs.readCerts(n.path("/etc/" + adminConfig)); len(admin) > 0 && admin[0].Subject.CommonName == "kubernetes-admin" {
		return admin[0].Subject.Organization, true
	}
	return nil, false
}

// listOwnNames returns the names and addresses at which the node's API server, and no other, is reached.
func (n *node) listOwnNames() []string {
	m, _ := n.Manifest(controlplane.APIServer)
	return append(pki.ListHosts(n.LocalServer()), m.Value("advertise-address"), strings.ToLower(n.host.Host.Hostname))
}

// listServingNames returns the names that the API server's certificate needs.
func (n issuer) listServingNames() []string {
	const service = "kubernetes.default.svc"
	m, _ := n.Manifest(controlplane.APIServer)
	names := append(n.listOwnNames(), "kubernetes", "kubernetes.default", service, service+".cluster.local")
	// kubeadm makes the issuer of the cluster's DNS domain.
	if issuer := pki.ListHosts(m.Value("service-account-issuer")); len(issuer) > 0 && strings.HasPrefix(issuer[0], service+".") {
		names = append(names, issuer[0])
	}
	primary, _, _ := strings.Cut(m.Value("service-cluster-ip-range"), ",")
	if services, err := netip.ParsePrefix(primary); err == nil {
		names = append(names, services.Masked().Addr().Next().String())
	}
	var lists [][]string
	var foreign []string
	for _, peer := range n.cluster.nodes {
		names = append(names, n.listDialledBy(peer)...)
		if certs := peer.certs.readIntact(servingLeaf + ".crt"); peer != n.node && len(certs) > 0 {
			lists, foreign = append(lists, listSANs(certs[0])), peer.listOwnNames()
		}
	}
	return pki.MergeNames(append(names, n.listOldServingNames()...), lists, foreign)
}

// listOldServingNames returns the names in the API server's present certificate, such as kubeadm's certSANs, if the
// cluster's CA has signed it for this node.
func (n issuer) listOldServingNames() []string {
	old := n.certs.readCerts(n.certs.pkiPath(servingLeaf + ".crt"))
	if len(old) == 0 || !pemcert.VerifyChain(old, n.certs.readCerts(n.certs.pkiPath("ca.crt"))) {
		return nil
	}
	sole := slices.DeleteFunc(n.listOwnNames(), n.isNameOfPeer)
	if names := listSANs(old[0]); pki.CoversNode(nodeops.CertFacts{SANs: names}, sole) {
		return names
	}
	return nil
}

func (n issuer) isNameOfPeer(host string) bool {
	return n.cluster.anyNode(func(peer *node) bool { return peer != n.node && slices.Contains(peer.listOwnNames(), host) })
}

func listSANs(c *x509.Certificate) []string {
	names := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	return names
}

// listDialledBy returns the servers in a node's kubeconfigs that may be this node's API server.
func (n issuer) listDialledBy(client *node) []string {
	var names []string
	for _, r := range client.References() {
		f, _ := client.File(r.Path)
		if f.Credentials == nil || f.Credentials.Kubeconfig == nil || client.certs.isBlamed(r.Path) {
			continue
		}
		for _, host := range pki.ListHosts(f.Credentials.Kubeconfig.Server) {
			if !n.isNameOfPeer(host) {
				names = append(names, host, f.Credentials.Kubeconfig.ServerName)
			}
		}
	}
	return names
}
