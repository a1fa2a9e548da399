package nodeops

import (
	"net"
	"net/url"
	"slices"
)

// maxFallbackURLs bounds the connections that one node's config can cause.
const maxFallbackURLs = 8

// ListFallbackURLs returns where else to query a member that does not respond at its advertised client URL: where
// it listens, with loopback last because other nodes cannot use it. The list is empty if etcd is known to
// listen at the advertised URL, which saves a second wait for a frozen member. DNS names are not resolved for that.
func ListFallbackURLs(n NodeFacts, advertised string) []string {
	if n.Platform.Traits().Distro != nil { // A distribution generates both settings.
		return nil
	}
	// The server certificate may be valid for only one of these.
	hosts := []string{"127.0.0.1"}
	for _, u := range parseHTTPURLs(append(n.Env.PeerURLs(), advertised)) {
		hosts = append(hosts, u.Hostname())
	}
	var external, loopback []string
	for _, listener := range n.listClientListeners(advertised) {
		candidates := []string{listener.Hostname()}
		if isWildcard(listener.Hostname()) {
			candidates = hosts
		}
		for _, host := range candidates {
			candidate := (&url.URL{Scheme: listener.Scheme, Host: net.JoinHostPort(host, listener.Port())}).String()
			isLoopback := host == "localhost" || net.ParseIP(host).IsLoopback()
			switch same := IsSameURL(candidate, advertised); {
			case same && (host == listener.Hostname() || isLoopback || n.HasAddress(host)):
				return nil
			case same, slices.Contains(external, candidate), slices.Contains(loopback, candidate):
			case isLoopback:
				loopback = append(loopback, candidate)
			default:
				external = append(external, candidate)
			}
		}
	}
	urls := slices.Concat(external, loopback)
	return urls[:min(len(urls), maxFallbackURLs)]
}

// parseHTTPURLs skips Unix sockets and invalid URLs.
func parseHTTPURLs(texts []string) []*url.URL {
	var urls []*url.URL
	for _, text := range texts {
		if u, err := url.Parse(text); err == nil && (u.Scheme == "http" || u.Scheme == "https") {
			urls = append(urls, u)
		}
	}
	return urls
}

// listQueryURLs returns the URLs at which novatui and etcdctl query the node's member.
func (h Host) listQueryURLs() []string {
	if e := h.Facts.Endpoint; e.AdvertisedError != "" {
		return []string{e.ClientURL}
	}
	return h.ClientURLs()
}

// ClientURL returns the one URL for requests that must reach this member only; empty if none is configured.
func (h Host) ClientURL() string {
	if urls := h.listQueryURLs(); len(urls) > 0 {
		return urls[0]
	}
	return ""
}
