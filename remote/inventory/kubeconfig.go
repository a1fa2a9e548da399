package inventory

import (
	"net/url"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets/msg"
)

// kube is what is read of a kubeconfig: where the API server of the current context is.
// The keys and tokens of its users are never looked at.
type kube struct {
	Current  string `yaml:"current-context"`
	Contexts []struct {
		Name    string
		Context struct{ Cluster string }
	}
	Clusters []struct {
		Name    string
		Cluster struct{ Server yaml.Node }
	}
}

// server takes the one address that a kubeconfig has. It leads to a master, but need not be
// that master's own: it may belong to a load balancer, or wander from one to another.
func (p *parser) server(data []byte) string {
	var k kube
	if err := yaml.Unmarshal(data, &k); err != nil {
		// Not the error itself: it quotes the file, which holds secrets.
		p.fail(1, msg.M("source.kubeconfig"))
		return ""
	}
	cluster := ""
	for _, c := range k.Contexts {
		if c.Name == k.Current {
			cluster = c.Context.Cluster
		}
	}
	for _, c := range k.Clusters {
		if c.Name != cluster && (k.Current != "" || len(k.Clusters) > 1) {
			continue
		}
		line := c.Cluster.Server.Line
		u, err := url.Parse(c.Cluster.Server.Value)
		if err != nil || u.Hostname() == "" {
			p.fail(line, msg.M("inventory.bad-url", "key", "server", "value", shown(c.Cluster.Server.Value)))
			return ""
		}
		host := p.checkAddress(line, u.Hostname())
		if !leadsAway(host) {
			p.fail(line, msg.M("source.loopback", "value", shown(host)))
		}
		return host
	}
	p.fail(1, msg.M("source.no-context", "context", shown(k.Current)))
	return ""
}
