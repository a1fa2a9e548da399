package collect

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The questions to etcd itself: on its client port, on its peer port, and through the tunnel
// of another node.

// askAs is the identity with which etcd is asked: that of etcdctl or, where it has expired or is for
// servers only, another one that lies on the node, whose use is told: the API server's for etcd,
// then a tool's, then the member's own. A certificate that cannot ask must not make a cluster look dead.
func askAs(ctx context.Context, conn remote.Conn, n nodeops.NodeFacts, m material) (as identity, use string) {
	h, now := nodeops.Host{Facts: n}, m.now()
	if client, _ := nodeops.FindCert(h, "client"); client.NotAfter.IsZero() || isUsableAt(client, now) {
		return m.client, ""
	}
	for _, use := range []string{"api", "tool", "peer"} {
		c, ok := nodeops.FindCert(h, use)
		if !ok || c.Error != "" || c.Key == "" || !isUsableAt(c, now) {
			continue
		}
		if key, err := readSecret(ctx, conn, c.Key); err == nil {
			return identity{ca: m.client.ca, cert: m.certs[use], key: key, host: m.client.host}, use
		}
	}
	return m.client, ""
}

// isUsableAt reports whether a client can show a certificate at a moment.
func isUsableAt(c nodeops.CertFacts, at time.Time) bool {
	return !at.Before(c.NotBefore) && at.Before(c.NotAfter) && (len(c.Usages) == 0 || slices.Contains(c.Usages, "client"))
}

// askNode queries the etcd of a node, and stores the result in the node's facts.
func (p *clientPool) askNode(ctx context.Context, n *nodeops.NodeFacts, s nodeState) answer {
	urls := nodeops.Host{Config: p.cfg, Facts: *n}.ClientURLs()
	if len(urls) == 0 {
		n.Endpoint = nodeops.EndpointFacts{Error: "no client URL is configured"}
		return answer{}
	}
	if m, moved := n.Moved(); moved { // whoever answers there is another one
		n.Endpoint = nodeops.EndpointFacts{ClientURL: urls[0], Error: "the node does not have the address " + m.Old}
		return answer{}
	}
	a := p.askMember(ctx, *n, reachableURL(urls[0]), s.limit)
	n.Endpoint = a.facts
	return a
}

// reachableURL replaces an address that only means "every interface".
func reachableURL(s string) string {
	u, err := url.Parse(s)
	if err != nil {
		return s
	}
	if host := u.Hostname(); host == "0.0.0.0" || host == "::" {
		u.Host = net.JoinHostPort("127.0.0.1", u.Port())
	}
	return u.String()
}

// askPeerPort fills in what the peer port of a silent or leaderless member
// knows. Its private key is read for this alone, and forgotten at once.
func askPeerPort(ctx context.Context, conn remote.Conn, n *nodeops.NodeFacts, s nodeState) {
	urls := n.Env.PeerURLs()
	closed := slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Use == "peer" && !p.Listening })
	if _, moved := n.Moved(); moved || len(urls) == 0 || closed || len(n.Endpoint.OwnMembers) > 0 {
		return
	}
	id := identity{ca: s.material.certs["peer-ca"], cert: s.material.certs["peer"]}
	if file := n.Env.PeerCert().Key; file != "" {
		key, err := readSecret(ctx, conn, file)
		if err != nil {
			return
		}
		id.key = key
	}
	v, err := askPeer(ctx, reachableURL(urls[0]), conn.Dial, id, s.material.now, s.limit)
	if err != nil {
		return
	}
	e := &n.Endpoint
	e.PeerAnswers = true
	e.OwnMembers, e.OwnMembersFrom = v.members, "peer"
	e.ClusterID = cmp.Or(e.ClusterID, v.clusterID)
	e.Version = cmp.Or(e.Version, v.version)
	for _, m := range v.members {
		if e.MemberID == "" && slices.ContainsFunc(m.PeerURLs, func(p string) bool { return nodeops.IsSameURL(p, urls[0]) }) {
			e.MemberID = m.ID
		}
	}
}

// teller is a node through whose tunnel others are asked, with what is known of it: one whose etcd
// answers.
func (p *clientPool) teller(f *etcdops.Facts) (node string, known nodeState, ok bool) {
	i := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable && n.Endpoint.Answers })
	if i < 0 {
		return "", known, false
	}
	known, ok = p.state(f.Nodes[i].Node)
	return f.Nodes[i].Node, known, ok
}

// askStrangers asks the members that are on none of our nodes whether they are there: nobody may
// take the machine of one that serves for gone.
func (p *clientPool) askStrangers(ctx context.Context, f *etcdops.Facts) {
	via, helper, ok := p.teller(f)
	if !ok {
		return
	}
	remote.Each(f.Members, func(i int, m nodeops.Member) error {
		if d := f.Platform().Traits().Distro; m.Node != "" || len(m.ClientURLs) == 0 || d != nil && d.LoopbackOnly {
			return nil
		}
		e, err := newEndpoint(reachableURL(m.ClientURLs[0]), p.dialFrom(via), helper.material.client, helper.material.now)
		if err != nil {
			return err
		}
		defer e.close()
		f.Members[i].Answers = e.ask(ctx, helper.limit).facts.Answers
		return nil
	})
}

// askUnreachable asks the members of nodes that cannot be reached over SSH, or whose settings name no
// address, through the tunnel of another node: their etcd may be well. It reports
// whether anything was learnt.
func (p *clientPool) askUnreachable(ctx context.Context, f *etcdops.Facts, answers map[string]answer) bool {
	via, helper, ok := p.teller(f)
	if !ok {
		return false
	}
	found := make([]*answer, len(f.Nodes))
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		m, ok := f.MemberOf(n.Node)
		if n.Reachable && !n.Unasked() || !ok || len(m.ClientURLs) == 0 {
			return nil
		}
		e, err := newEndpoint(reachableURL(m.ClientURLs[0]), p.dialFrom(via),
			helper.material.client, helper.material.now)
		if err != nil {
			return err
		}
		defer e.close()
		a := e.ask(ctx, helper.limit)
		a.facts.Via = via
		found[i] = &a
		return nil
	})
	learnt := false
	for i, a := range found {
		if a != nil {
			f.Nodes[i].Endpoint = a.facts
			answers[f.Nodes[i].Node] = *a
			learnt = true
		}
	}
	return learnt
}

// readSecret reads a private key of a node into memory.
func readSecret(ctx context.Context, conn remote.Conn, file string) (secret, error) {
	if err := script.CheckPath(file); err != nil {
		return nil, err
	}
	c := remote.Command{
		Argv: []string{"cat", "--", file}, Effect: remote.Read, Timeout: nodeops.QuickTimeout, Quiet: true,
		MaxOutput: 64 << 10,
	}
	res, err := nodeops.RunChecked(ctx, conn, conn.Node().Name, c)
	if err != nil {
		return nil, fmt.Errorf("reading a private key: %w", err)
	}
	return secret(res.Stdout), nil
}
