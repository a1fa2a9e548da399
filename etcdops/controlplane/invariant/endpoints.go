package invariant

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// defaultPorts are those of the components without --secure-port.
var defaultPorts = map[string]string{controlplane.APIServer: "6443", controlplane.ControllerManager: "10257", controlplane.Scheduler: "10259"}

// etcd's ports. Of two settings that disagree, the one with another port is more often wrong.
const (
	clientPort = "2379"
	peerPort   = "2380"
)

// listener is an address that a component is configured to listen on, with the settings that say so.
type listener struct {
	host, port     string
	hostAt, portAt Suspect
}

func (l listener) String() string { return net.JoinHostPort(l.host, l.port) }

// accepts reports whether a connection to an address may reach the listener. What a name resolves to is unknown.
func (l listener) accepts(host, port string) bool {
	own, ownErr := netip.ParseAddr(l.host)
	dialled, dialledErr := netip.ParseAddr(host)
	return l.port == port && (ownErr != nil || dialledErr != nil || own.IsUnspecified() || own == dialled)
}

func acceptsAny(listeners []listener, host, port string) bool {
	return slices.ContainsFunc(listeners, func(l listener) bool { return l.accepts(host, port) })
}

func parseURLs(texts []string) []*url.URL {
	var urls []*url.URL
	for _, text := range texts {
		if u, err := url.Parse(text); err == nil && u.Host != "" {
			urls = append(urls, u)
		}
	}
	return urls
}

func parseURLFlag(m controlplane.Manifest, flag string) []*url.URL {
	return parseURLs(strings.Split(m.Value(flag), ","))
}

func findPort(u *url.URL) string { return cmp.Or(u.Port(), "443") }

func (n *node) securePort() string {
	m, _ := n.Manifest(controlplane.APIServer)
	return cmp.Or(m.Value("secure-port"), defaultPorts[controlplane.APIServer])
}

func (n *node) hasName(host string) bool {
	short := func(name string) string { first, _, _ := strings.Cut(strings.ToLower(name), "."); return first }
	_, err := netip.ParseAddr(host)
	return err != nil && host != "" && short(host) == short(n.host.Host.Hostname)
}

// resolve returns the node that a host means to this one; nil if it is none of them, or unknown.
func (n *node) resolve(host string) *node {
	if ip, err := netip.ParseAddr(host); host == "localhost" || err == nil && ip.IsLoopback() || n.host.HasAddress(host) {
		return n
	}
	for _, peer := range n.listPeers() {
		if peer.host.HasAddress(host) || peer.hasName(host) {
			return peer
		}
	}
	return nil
}

// listEtcdListeners returns the addresses in some of etcd's --listen flags.
func (n *node) listEtcdListeners(flags ...string) []listener {
	m, ok := n.findManifest(controlplane.Etcd)
	var listeners []listener
	for _, flag := range flags {
		for _, u := range parseURLFlag(m, flag) {
			if at := n.suspectFlag(m, flag); ok {
				listeners = append(listeners, listener{u.Hostname(), u.Port(), at, at})
			}
		}
	}
	return listeners
}

// listProbeListeners returns the addresses at which a component answers the kubelet's probes.
func (n *node) listProbeListeners(component string, m controlplane.Manifest) []listener {
	if component == controlplane.Etcd {
		return n.listEtcdListeners("listen-metrics-urls", "listen-client-http-urls", "listen-client-urls")
	}
	port, given := m.Flag("secure-port")
	if given && port.Value == "" || m.Value("port") != "" { // Its value is a separate word, or it serves plain HTTP too.
		return nil
	}
	return []listener{{m.Value("bind-address"), cmp.Or(port.Value, defaultPorts[component]), n.suspectFlag(m, "bind-address"), n.suspectFlag(m, "secure-port")}}
}

// checkDial checks that a setting dials one of the node's listeners. With plausible, it is the listener that is suspected first.
func (n *node) checkDial(dialler Suspect, host, port string, plausible bool, listeners []listener) []violation {
	if len(listeners) == 0 || acceptsAny(listeners, host, port) {
		return nil
	}
	nearest := listeners[max(0, slices.IndexFunc(listeners, func(l listener) bool { return l.port == port }))]
	suspects := []Suspect{dialler, nearest.hostAt}
	if nearest.port != port {
		suspects[1] = nearest.portAt
	}
	if plausible {
		slices.Reverse(suspects)
	}
	address := net.JoinHostPort(host, port)
	return []violation{{
		kind: NoListener, suspects: suspects, value: address, replacements: n.pairDial(dialler, host, port, listeners),
		evidence: msg.M("evidence.listeners",
			"flag", dialler.Setting, "path", path.Base(dialler.Path), "address", address, "listeners", fmt.Sprint(listeners)),
	}}
}

// checkEndpoints finds the addresses that are dialled and not listened on, or listened on and not the node's.
func (n *node) checkEndpoints() []violation {
	violations := n.checkListenAddresses()
	for _, component := range controlplane.StaticPods() {
		m, ok := n.findManifest(component)
		samePlace := func(a, b controlplane.HTTPProbe) bool { return a.Host == b.Host && a.Port == b.Port }
		probes := slices.CompactFunc(slices.Clone(m.Probes), samePlace)
		for _, probe := range probes {
			if at := (Suspect{Node: n.Name, Path: m.Path, Setting: probe.Name}); ok {
				found := n.checkDial(at, probe.Host, strconv.Itoa(probe.Port), true, n.listProbeListeners(component, m))
				if len(found) > 0 && len(probes) > 1 { // Probes that disagree do not show where to listen.
					found[0].replacements = nil
				}
				violations = append(violations, found...)
			}
		}
	}
	violations = slices.Concat(violations, n.checkProbeLogin(), n.checkAdvertised(), n.checkEtcdServers())
	for _, k := range n.listKubeconfigs() {
		violations = append(violations, n.checkServer(k)...)
	}
	return violations
}

// checkProbeLogin finds an API server that answers the kubelet's probes with 401, and is killed for it (kubernetes/kubeadm#798).
func (n *node) checkProbeLogin() []violation {
	m, _ := n.findManifest(controlplane.APIServer)
	anonymous, err := strconv.ParseBool(m.Value("anonymous-auth"))
	at := slices.IndexFunc(m.Probes, func(p controlplane.HTTPProbe) bool {
		return p.Name != "readinessProbe" && !p.HasHeaders && strconv.Itoa(p.Port) == n.securePort()
	})
	if err != nil || anonymous || at < 0 {
		return nil
	}
	return []violation{{
		kind: ProbeDenied, suspects: []Suspect{n.suspectFlag(m, "anonymous-auth")}, value: m.Probes[at].Name,
		evidence: msg.M("evidence.anonymous", "probe", m.Probes[at].Name),
	}}
}

// checkListenAddresses leaves out a node that has lost the address of its member, which the procedure readdress repairs.
func (n *node) checkListenAddresses() []violation {
	isForeign := func(host string) bool {
		ip, err := netip.ParseAddr(host)
		return err == nil && !ip.IsLoopback() && !ip.IsUnspecified() && !n.host.HasAddress(host)
	}
	moved := slices.ContainsFunc(parseURLs(n.host.Env.PeerURLs()), func(u *url.URL) bool { return isForeign(u.Hostname()) })
	if moved || len(n.host.Host.Addresses) == 0 {
		return nil
	}
	var violations []violation
	// An address behind NAT is foreign too, but it is usually public, or in the certificate.
	api, _ := n.findManifest(controlplane.APIServer)
	if host := api.Value("advertise-address"); isForeign(host) && net.ParseIP(host).IsPrivate() && !n.mayServeName(host) {
		violations = append(violations, violation{
			kind: ForeignAdvertised, suspects: []Suspect{n.suspectFlag(api, "advertise-address")}, value: host, nonFatal: true,
			evidence: msg.M("evidence.advertise", "address", host),
		})
	}
	for _, component := range controlplane.StaticPods() {
		m, ok := n.findManifest(component)
		if _, runs := n.findStart(component); !ok || runs {
			continue
		}
		listeners := n.listProbeListeners(component, m)
		if component == controlplane.Etcd {
			listeners = append(listeners, n.listEtcdListeners("listen-peer-urls")...)
		}
		for _, l := range listeners {
			if isForeign(l.host) {
				violations = append(violations, violation{
					kind: ForeignAddress, suspects: []Suspect{l.hostAt}, value: l.host,
					evidence: msg.M("evidence.no-interface", "flag", l.hostAt.Setting, "address", l.String()),
				})
			}
		}
	}
	return violations
}

// checkAdvertised finds the URLs that etcd announces and does not listen on. An address alone may differ because of
// NAT, so it counts only for a member that does not serve.
func (n *node) checkAdvertised() []violation {
	m, _ := n.findManifest(controlplane.Etcd)
	var violations []violation
	check := func(flag, usualPort string, listeners []listener) {
		for _, u := range parseURLFlag(m, flag) {
			host := u.Hostname()
			if n.host.Endpoint.Healthy && n.resolve(host) == nil {
				host = ""
			}
			plausible := u.Port() == usualPort && n.resolve(u.Hostname()) == n
			violations = append(violations, n.checkDial(n.suspectFlag(m, flag), host, u.Port(), plausible, listeners)...)
		}
	}
	check("advertise-client-urls", clientPort, n.listEtcdListeners("listen-client-urls"))
	// Once a member exists, its peers dial what the member list has, and no longer what its flag says.
	peers := n.listEtcdListeners("listen-peer-urls")
	for _, member := range n.cluster.members {
		for _, u := range parseURLs(member.PeerURLs) {
			if member.Node == n.Name && acceptsAny(peers, u.Hostname(), u.Port()) {
				return violations
			}
		}
	}
	check("initial-advertise-peer-urls", peerPort, peers)
	return violations
}

// checkEtcdServers finds an API server that fails, and none of whose --etcd-servers is listened on by the node that it names.
func (n *node) checkEtcdServers() []violation {
	m, _ := n.findManifest(controlplane.APIServer)
	var violations []violation
	for _, u := range parseURLs(n.EtcdServers()) {
		target := n.resolve(u.Hostname())
		if target == nil || n.Read.OK() || n.Ready.OK() {
			return nil
		}
		found := target.checkDial(n.suspectFlag(m, "etcd-servers"), u.Hostname(), u.Port(), u.Port() == clientPort, target.listEtcdListeners("listen-client-urls"))
		if len(found) == 0 {
			return nil
		}
		violations = append(violations, found...)
	}
	return violations
}

// checkServer finds a kubeconfig whose server accepted no connection, where that is not just an API server or a load
// balancer that is down.
func (n *node) checkServer(k kubeconfig) []violation {
	server, host, port := k.server.String(), k.server.Hostname(), findPort(k.server)
	dials := append(slices.Clip(n.ServerDials), n.Balancer)
	at := slices.IndexFunc(dials, func(r controlplane.Reply) bool {
		return r.Failed() && r.Status == 0 && r.Failure != controlplane.FailureTLS && (r.URL == server || strings.HasPrefix(r.URL, server+"/"))
	})
	target := n.resolve(host)
	if at < 0 || target != nil && target.securePort() == port {
		return nil
	}
	v := violation{kind: NoListener, suspects: []Suspect{k.Suspect}, value: k.server.Host, evidence: msg.M("evidence.server",
		"path", k.Path, "server", server, "reply", dials[at].Text)}
	if target != nil {
		m, _ := target.Manifest(controlplane.APIServer)
		if slices.ContainsFunc(m.Probes, func(p controlplane.HTTPProbe) bool { return strconv.Itoa(p.Port) == port }) {
			v.suspects = []Suspect{target.suspectFlag(m, "secure-port"), k.Suspect}
			return []violation{v}
		}
	}
	if !n.isAloneWith(k) {
		return nil
	}
	v.evidence = n.appendOtherServers(v.evidence, k)
	return []violation{v}
}

// appendOtherServers names the other servers in the node's kubeconfigs, since one of them is usually the right one.
func (n *node) appendOtherServers(text msg.Msg, k kubeconfig) msg.Msg {
	seen := []string{"", k.server.String()}
	for _, cert := range n.Certs {
		if !slices.Contains(seen, cert.Server) {
			seen = append(seen, cert.Server)
			text = msg.M("evidence.other-server", "first", text, "path", path.Base(cert.Path), "server", cert.Server)
		}
	}
	return text
}

// isAloneWith reports whether no kubeconfig of another name has the same server, and something speaks against that server:
// the others use another port there, or it is in no API server's certificate.
func (n *node) isAloneWith(k kubeconfig) bool {
	otherPort, certified := false, false
	for _, peer := range n.listPeers() {
		for _, cert := range peer.Certs {
			for _, u := range parseURLs([]string{cert.Server}) {
				if u.Host == k.server.Host && path.Base(cert.Path) != path.Base(k.Path) {
					return false
				}
				otherPort = otherPort || u.Host != k.server.Host && u.Hostname() == k.server.Hostname()
			}
		}
		certified = certified || peer.mayServeName(k.name)
	}
	return otherPort || !certified
}
