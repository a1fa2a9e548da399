package collect

import (
	"context"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// askMember queries a node's member at its advertised client URL, and at its listen URLs if that one does not lead to
// it. etcd never checks what it advertises, so a member with a wrong URL still votes and serves.
func (p *clientPool) askMember(ctx context.Context, n nodeops.NodeFacts, advertised string, limit time.Duration) answer {
	first := p.askURL(ctx, n.Node, advertised, limit)
	if first.isFrom(n) || lacksDNSName(first.dialErr) {
		return first
	}
	urls := nodeops.ListFallbackURLs(n, advertised)
	answers := make([]answer, len(urls))
	remote.Each(urls, func(i int, url string) error {
		answers[i] = p.askURL(ctx, n.Node, url, limit)
		return nil
	})
	at := slices.IndexFunc(answers, func(a answer) bool {
		// Another etcd may hold the port of a member that is down, so without a sign of its identity the service must run.
		m, _ := a.findResponder()
		return a.isFrom(n) && (hasPeerURL(n, m) || a.facts.Learner || n.Service.Running())
	})
	if at < 0 {
		return first
	}
	// The member may have started between the two queries.
	if n.Endpoint.AdvertisedError == "" {
		if first = p.askURL(ctx, n.Node, advertised, limit); first.isFrom(n) {
			return first
		}
	}
	found := answers[at]
	if found.facts.AdvertisedError = first.facts.Error; first.facts.Answers {
		other, _ := first.findResponder()
		found.facts.AdvertisedError = "another member responds: " + other.Name
	}
	return found
}

func (p *clientPool) askURL(ctx context.Context, node, url string, limit time.Duration) answer {
	e, err := p.client(node, url)
	if err != nil {
		return answer{facts: nodeops.EndpointFacts{ClientURL: url, Error: err.Error()}}
	}
	return e.ask(ctx, limit)
}

// lacksDNSName reports whether a server's certificate lacks the name that was dialled, which is a cause of its own.
func lacksDNSName(err error) bool {
	var mismatch x509.HostnameError
	return errors.As(err, &mismatch) && net.ParseIP(mismatch.Host) == nil
}

// isFrom reports whether etcd responded, and its member list does not show it to be another member than the node's.
func (a answer) isFrom(n nodeops.NodeFacts) bool {
	responder, listed := a.findResponder()
	switch {
	case !listed:
		return a.facts.Answers || a.facts.Denied
	case slices.ContainsFunc(a.facts.OwnMembers, func(m nodeops.Member) bool { return hasPeerURL(n, m) }):
		return hasPeerURL(n, responder)
	}
	return responder.Name == n.Env.Name()
}

// findResponder returns a member's entry in its own list. A learner returns no list, nor does a member that denies access.
func (a answer) findResponder() (nodeops.Member, bool) {
	return lists.Find(a.facts.OwnMembers, func(m nodeops.Member) bool { return m.ID == a.facts.MemberID })
}

func hasPeerURL(n nodeops.NodeFacts, m nodeops.Member) bool {
	return nodeOf([]nodeops.NodeFacts{n}, m) != ""
}

// mayRunUnqueried reports whether a member that has not responded shows a sign of life, and is neither frozen nor moved.
func mayRunUnqueried(n nodeops.NodeFacts) bool {
	listens := len(n.Listeners) > 0 || slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Listening })
	if e := n.Endpoint; e.Answers || e.Denied || e.ClientURL == "" || !e.PeerAnswers && (!listens || !n.Service.Running()) {
		return false
	}
	_, moved := n.Moved()
	return !moved && !slices.ContainsFunc(n.Running, func(p nodeops.ProcessFacts) bool { return p.StoppedState })
}

// isPeerOnly reports whether a member runs while something stops the queries before they reach it: a wrong address, a
// certificate or a firewall. That is no sign of lost quorum. etcd binds its client ports before it serves peers
// (embed.StartEtcd), so a member that waits for quorum, or is frozen, accepts the connection and lets it time out.
func (c *Collector) isPeerOnly(ctx context.Context, n nodeops.NodeFacts, before answer, limit time.Duration) bool {
	if !mayRunUnqueried(n) {
		return false
	}
	// The member may have started or ended since it was probed.
	if before.timedOut {
		if e, err := c.clients.client(n.Node, n.Endpoint.ClientURL); err != nil || e.acceptsConnections(ctx, limit) {
			return false
		}
	} else if again := c.clients.askURL(ctx, n.Node, n.Endpoint.ClientURL, limit); again.timedOut || again.facts.Answers {
		return false
	}
	now, err := c.access.showService(ctx, n, limit)
	if err != nil || !now.Seen() {
		return true
	}
	return now.Up() && now.MainPID == n.Service.MainPID && now.Restarts == n.Service.Restarts
}
