package etcdops

import (
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/internal/nodeops"
	"github.com/novatui/novatui/remote"
)

// askMember queries a node's member at its advertised client URL, and at its listen URLs if that one does not lead to
// it. etcd never checks what it advertises, so a member with a wrong URL still votes and serves.
func (p *clientPool) askMember(ctx context.Context, n NodeFacts, advertised string, limit time.Duration) answer {
	first := p.askURL(ctx, n.Node, advertised, limit)
	// A certificate that lacks the advertised name is a cause of its own, which renew repairs.
	if first.isFrom(n) || errors.As(first.statusErr, new(x509.HostnameError)) {
		return first
	}
	urls := nodeops.ListFallbackURLs(n, advertised)
	answers := make([]answer, len(urls))
	remote.Each(urls, func(i int, url string) error {
		answers[i] = p.askURL(ctx, n.Node, url, limit)
		return nil
	})
	at := slices.IndexFunc(answers, func(a answer) bool { return a.isFrom(n) })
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
		found.facts.AdvertisedError = "another member responds: " + first.facts.MemberID
	}
	return found
}

func (p *clientPool) askURL(ctx context.Context, node, url string, limit time.Duration) answer {
	e, err := p.client(node, url)
	if err != nil {
		return answer{facts: EndpointFacts{ClientURL: url, Error: err.Error()}}
	}
	return e.ask(ctx, limit)
}

// isFrom reports whether etcd responded, and its member list does not show it to be another member than the node's.
// A learner returns no list, nor does a member that denies access.
func (a answer) isFrom(n NodeFacts) bool {
	members := a.facts.OwnMembers
	at := slices.IndexFunc(members, func(m Member) bool { return m.ID == a.facts.MemberID })
	if at < 0 {
		return a.facts.Answers || a.facts.Denied
	}
	hasPeerURL := func(m Member) bool { return nodeOf([]NodeFacts{n}, m) != "" }
	if slices.ContainsFunc(members, hasPeerURL) {
		return hasPeerURL(members[at])
	}
	return members[at].Name == n.Env.Name()
}
