package invariant

import (
	"crypto/x509"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
)

// checkTrust follows the connections that the node's programs open, and finds the certificates that either end rejects.
func (n *node) checkTrust() []violation {
	const api, etcd = controlplane.APIServer, controlplane.Etcd
	serving, proxy := n.readLast(api, "--tls-cert-file"), n.readLast(api, "--proxy-client-cert-file")
	proxyCA := n.readLast(api, "--requestheader-client-ca-file")
	violations := slices.Concat(
		verify(proxy, proxyCA, x509.ExtKeyUsageClientAuth),
		checkIssuer(proxy, proxyCA),
		verify(n.readLast(api, "--kubelet-client-certificate"), n.readLast(controlplane.Kubelet, "clientCAFile"), x509.ExtKeyUsageClientAuth),
		n.checkProxyName(proxy),
	)
	for i := range violations { // They break only aggregated APIs, and logs and exec.
		violations[i].nonFatal = true
	}
	if !n.hasSNICerts() { // Pods get this CA to verify the API server with.
		violations = append(violations, verify(serving, n.readLast(controlplane.ControllerManager, "--root-ca-file"), x509.ExtKeyUsageServerAuth)...)
	}
	manifest, _ := n.Manifest(api)
	for _, target := range n.listEtcdServers() {
		server := target.node.readLast(etcd, "--cert-file")
		violations = slices.Concat(violations,
			verify(server, n.readLast(api, "--etcd-cafile"), x509.ExtKeyUsageServerAuth),
			verifyName(server, target.url.Hostname(), n.suspectFlag(manifest, "etcd-servers")),
			verify(n.readLast(api, "--etcd-certfile"), target.node.readLast(etcd, "--trusted-ca-file"), x509.ExtKeyUsageClientAuth))
	}
	violations = append(violations, n.checkPeerCert()...)
	for _, k := range n.listKubeconfigs() {
		for _, server := range n.listAPIServers(k) {
			violations = slices.Concat(violations, server.verifyServer(k),
				verify(k.client, server.readLast(api, "--client-ca-file"), x509.ExtKeyUsageClientAuth))
		}
	}
	return violations
}

// checkPeerCert verifies the member's certificate as each of its peers does. etcd reads the file for every handshake, so a
// wrong one goes unnoticed only while the connections last.
func (n *node) checkPeerCert() []violation {
	cert := n.readLast(controlplane.Etcd, "--peer-cert-file")
	m, _ := n.Manifest(controlplane.Etcd)
	usages := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	if m.Value("peer-client-cert-file") == "" {
		usages = append(usages, x509.ExtKeyUsageClientAuth)
	}
	var violations []violation
	for _, peer := range n.listPeers() {
		if peer != n {
			ca := peer.readLast(controlplane.Etcd, "--peer-trusted-ca-file")
			violations = append(violations, verify(cert, ca, usages...)...)
		}
	}
	for _, u := range parseURLFlag(m, "initial-advertise-peer-urls") {
		// The peers dial what the member list has.
		listed := slices.ContainsFunc(n.cluster.members, func(m nodeops.Member) bool { return slices.Contains(m.PeerURLs, u.String()) })
		if listed && u.Scheme == "https" && len(n.cluster.members) > 1 && n.resolve(u.Hostname()) == n {
			violations = append(violations, verifyName(cert, u.Hostname(), n.suspectFlag(m, "initial-advertise-peer-urls"))...)
		}
	}
	return violations
}

var usageNames = map[x509.ExtKeyUsage]string{x509.ExtKeyUsageServerAuth: "serverAuth", x509.ExtKeyUsageClientAuth: "clientAuth"}

// verify checks a certificate as the party does that trusts ca. Expiry has findings of its own.
func verify(cert, ca credential, usages ...x509.ExtKeyUsage) []violation {
	if len(cert.certs) == 0 || len(ca.certs) == 0 {
		return nil
	}
	leaf := cert.certs[0]
	if !pemcert.VerifyChain(cert.certs, ca.certs) {
		return []violation{{
			kind: Untrusted, suspects: listSuspects(cert, ca), value: cert.Path,
			evidence: msg.M("evidence.not-signed",
				"path", cert.Path, "node", cert.Node, "issuer", leaf.Issuer.String(), "ca", ca.Path, "peer", ca.Node, "subject", ca.certs[0].Subject.String()),
		}}
	}
	for _, usage := range usages {
		if len(leaf.ExtKeyUsage) > 0 && !slices.Contains(leaf.ExtKeyUsage, usage) && !slices.Contains(leaf.ExtKeyUsage, x509.ExtKeyUsageAny) {
			return []violation{{
				kind: WrongUsage, suspects: listSuspects(cert), value: usageNames[usage],
				evidence: msg.M("evidence.lacks-usage", "path", cert.Path, "subject", leaf.Subject.String(), "usage", usageNames[usage]),
			}}
		}
	}
	return nil
}

// checkIssuer finds a certificate in the place of its own CA. crypto/x509 accepts that, but kubeadm cannot renew it.
func checkIssuer(cert, ca credential) []violation {
	if len(cert.certs) == 0 || len(ca.certs) != 1 {
		return nil
	}
	leaf := cert.certs[0]
	if !leaf.Equal(ca.certs[0]) || leaf.IsCA || slices.Equal(leaf.RawIssuer, leaf.RawSubject) {
		return nil
	}
	return []violation{{
		kind: NotCA, suspects: listSuspects(ca), value: ca.Path,
		evidence: msg.M("evidence.not-issuer", "path", ca.Path, "subject", leaf.Subject.String(), "issuer", leaf.Issuer.String()),
	}}
}

// verifyName checks that a server's certificate has the name that a setting dials.
func verifyName(server credential, name string, dialler Suspect) []violation {
	if len(server.certs) == 0 || server.certs[0].VerifyHostname(name) == nil {
		return nil
	}
	names := slices.Clone(server.certs[0].DNSNames)
	for _, ip := range server.certs[0].IPAddresses {
		names = append(names, ip.String())
	}
	return []violation{{
		kind: WrongName, suspects: listSuspects(server, credential{Suspect: dialler}), value: name,
		evidence: msg.M("evidence.dialled-name",
			"path", server.Path, "node", server.Node, "names", strings.Join(names, " "), "client", dialler.Path, "peer", dialler.Node, "name", name),
	}}
}

// hasSNICerts reports whether the API server may show another certificate than that of --tls-cert-file.
func (n *node) hasSNICerts() bool {
	m, _ := n.Manifest(controlplane.APIServer)
	_, has := m.Flag("tls-sni-cert-key")
	return has
}

// verifyServer checks the certificate of the node's API server as the user of a kubeconfig does.
func (n *node) verifyServer(k kubeconfig) []violation {
	if n.hasSNICerts() || len(k.ca.certs) == 0 {
		return nil
	}
	cert := n.readLast(controlplane.APIServer, "--tls-cert-file")
	if violations := verify(cert, k.ca, x509.ExtKeyUsageServerAuth); len(violations) > 0 {
		return violations
	}
	return verifyName(cert, k.name, k.Suspect)
}

// checkProxyName finds a front proxy's certificate whose name the aggregated API servers are told to reject.
func (n *node) checkProxyName(proxy credential) []violation {
	m, _ := n.Manifest(controlplane.APIServer)
	allowed := m.Value("requestheader-allowed-names")
	if len(proxy.certs) == 0 || strings.Trim(allowed, `"'`) == "" {
		return nil
	}
	user := proxy.certs[0].Subject.CommonName
	if slices.Contains(strings.Split(allowed, ","), user) {
		return nil
	}
	return []violation{{
		kind: WrongUser, suspects: listSuspects(proxy, credential{Suspect: n.suspectFlag(m, "requestheader-allowed-names")}), value: user,
		evidence: msg.M("evidence.proxy-name", "path", proxy.Path, "user", user, "allowed", allowed),
	}}
}

// listAPIServers returns the nodes whose API server a kubeconfig may reach: the one that it names, or else all, by way of
// a load balancer.
func (n *node) listAPIServers(k kubeconfig) []*node {
	target := n.resolve(k.server.Hostname())
	switch {
	case (target == nil || target.securePort() != findPort(k.server)) && n.hasTLSProxy():
		return nil
	case target != nil && !target.holdsFloating(k.server.Hostname()):
		return []*node{target}
	}
	return n.listPeers()
}

// holdsFloating reports whether an address is a virtual IP that is on this node for now: one beside its own, for which
// another node has a certificate too.
func (n *node) holdsFloating(host string) bool {
	m, _ := n.Manifest(controlplane.APIServer)
	added := slices.ContainsFunc(n.host.Host.Addresses, func(a nodeops.AddressFacts) bool { return a.IP == host && (a.Extra || a.Bits == 32) })
	return added && host != m.Value("advertise-address") &&
		slices.ContainsFunc(n.listPeers(), func(peer *node) bool { return peer != n && peer.mayServeName(host) })
}

// mayServeName reports whether the API server's certificate has a name, or is unknown.
func (n *node) mayServeName(name string) bool {
	return len(verifyName(n.readLast(controlplane.APIServer, "--tls-cert-file"), name, Suspect{})) == 0
}

// hasTLSProxy reports whether the cluster's endpoint passed kubectl's verification although no API server would.
func (n *node) hasTLSProxy() bool {
	configs := n.listKubeconfigs()
	admin := slices.IndexFunc(configs, func(k kubeconfig) bool { return k.reader == controlplane.Kubectl })
	return admin >= 0 && n.Balancer.Status != 0 &&
		!slices.ContainsFunc(n.listPeers(), func(peer *node) bool { return len(peer.verifyServer(configs[admin])) == 0 })
}

// etcdServer is an entry of --etcd-servers, with the node whose static pod it means.
type etcdServer struct {
	url  *url.URL
	node *node
}

func (n *node) listEtcdServers() []etcdServer {
	var servers []etcdServer
	for _, u := range parseURLs(n.EtcdServers()) {
		target := n.resolve(u.Hostname())
		if target != nil && u.Scheme == "https" && acceptsAny(target.listEtcdListeners("listen-client-urls"), u.Hostname(), u.Port()) {
			servers = append(servers, etcdServer{u, target})
		}
	}
	return servers
}
