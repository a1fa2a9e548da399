package controlplane

import (
	"context"
	"net"
	"net/url"
)

// AskDistro queries the API server of a K3s, RKE2 or k0s server with the admin kubeconfig that the server keeps for
// itself. Without a usable one nothing is asked, and so nothing is claimed.
func (p *Probe) AskDistro(ctx context.Context, kubeconfig string) {
	out, err := p.run(ctx, "plane-distro.sh", kubeconfig)
	if err != nil {
		return
	}
	sections, _ := SplitSections(out) // none if the output is truncated
	files := map[string][]byte{}
	for _, s := range sections {
		files[s.Name], _ = s.DecodeFile()
	}
	id := parseKubeconfigWith(files["admin"], files)
	server, err := url.Parse(id.server)
	if err != nil || server.Scheme != "https" || server.Port() == "" {
		return
	}
	// k0s names the node's address or a load balancer there. Its own API server has the same port on loopback.
	if host := server.Hostname(); host != "::1" {
		server.Host = net.JoinHostPort("127.0.0.1", server.Port())
	}
	id.server = "https://" + server.Host
	p.id, p.Node = id, Node{Name: p.Node.Name, Server: id.server}
	p.ask(ctx, requestTimeout, requestTimeout)
}
