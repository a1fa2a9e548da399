package nodeops

import (
	"net"
	"net/url"
	"slices"
	"strconv"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// etcd reads its config only when it starts, so after an edit only the process's sockets tell where it listens.

// isWildcard reports whether a listener's host stands for every address of the node.
func isWildcard(host string) bool { return host == "" || net.ParseIP(host).IsUnspecified() }

// isListeningAt reports whether the member's process has a socket for a URL. A DNS name matches by its port alone.
func (n NodeFacts) isListeningAt(u *url.URL) bool {
	return slices.ContainsFunc(n.Listeners, func(listener string) bool {
		host, port, _ := net.SplitHostPort(listener)
		return port == u.Port() && (isWildcard(host) || net.ParseIP(u.Hostname()) == nil || etcdconf.IsSameHost(host, u.Hostname()))
	})
}

// ListUnappliedURLs returns the client and peer listen URLs of the config at which the running member does not listen.
func (n NodeFacts) ListUnappliedURLs() (urls []string) {
	if len(n.Listeners) == 0 || n.Platform.Traits().Distro != nil || n.Platform.Traits().Operated {
		return nil
	}
	for _, setting := range []string{"ETCD_LISTEN_CLIENT_URLS", "ETCD_LISTEN_PEER_URLS"} {
		for _, u := range parseHTTPURLs(etcdconf.SplitList(n.Env.Values[setting])) {
			if !n.isListeningAt(u) {
				urls = append(urls, u.String())
			}
		}
	}
	return urls
}

// listClientListeners returns the URLs at which the member may listen for clients: those of its config, unless the
// process has other sockets. These lack a scheme, so it is that of the advertised URL.
func (n NodeFacts) listClientListeners(advertised string) []*url.URL {
	configured := parseHTTPURLs(etcdconf.ListenClientURLs(n.Env))
	like := parseHTTPURLs([]string{advertised})
	if len(n.Listeners) == 0 || len(like) == 0 || !slices.ContainsFunc(configured, func(u *url.URL) bool { return !n.isListeningAt(u) }) {
		return configured
	}
	var urls []*url.URL
	for _, listener := range n.Listeners {
		u := &url.URL{Scheme: like[0].Scheme, Host: listener}
		// etcd would log a client on its peer port as a peer with a bad certificate.
		if !slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Use != "client" && strconv.Itoa(p.Port) == u.Port() }) {
			urls = append(urls, u)
		}
	}
	return urls
}

// hasSocketOn reports whether the member's process is bound to an address.
func (n NodeFacts) hasSocketOn(address string) bool {
	return slices.ContainsFunc(n.Listeners, func(listener string) bool {
		host, _, _ := net.SplitHostPort(listener)
		return etcdconf.IsSameHost(host, address)
	})
}
