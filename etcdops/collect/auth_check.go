package collect

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// UseLogin gives the collector the credentials for an etcd with authentication. Call it before Collect.
func (c *Collector) UseLogin(l *Login) { c.login = l }

// askedNode is a node whose etcd responded, if only with a refusal.
type askedNode struct {
	nodeops.NodeFacts
	client *endpoint
	state  nodeState
}

func (p *clientPool) listAsked(f *etcdops.Facts) []askedNode {
	var all []askedNode
	for _, n := range f.Nodes {
		if e := n.Endpoint; !e.Answers && !e.Denied || e.Learner || e.Via != "" {
			continue
		}
		state, _ := p.state(n.Node)
		if client, err := p.endpointOf(n); err == nil {
			all = append(all, askedNode{n, client, state})
		}
	}
	return all
}

// fillAuth finds out whether etcd checks users, and what each user may do.
func (p *clientPool) fillAuth(ctx context.Context, f *etcdops.Facts, login *Login) {
	user, _ := login.credentials()
	f.Auth = etcdops.AuthFacts{Login: nodeops.AuthUser{Name: remote.Clean(user)}}
	asked := p.listAsked(f)
	if f.Auth.Enabled = detectAuth(ctx, f, asked); !f.Auth.Enabled {
		return
	}
	clients := make([]nodeops.AuthUser, len(asked))
	remote.Each(asked, func(i int, n askedNode) error {
		cert, _ := nodeops.FindCert(nodeops.Host{Facts: n.NodeFacts}, cmp.Or(n.ClientUse, "client"))
		clients[i] = nodeops.ParseCertUser(n.Node, cert)
		clients[i].Access = n.client.checkRoot(withCertificateOnly(ctx), n.state.limit)
		return nil
	})
	weakest := max(0, slices.IndexFunc(clients, func(u nodeops.AuthUser) bool { return u.Access.Refused() }))
	f.Auth.Client = clients[weakest]
	if n := asked[weakest]; user != "" && f.Auth.NeedsLogin() {
		f.Auth.Login.Node, f.Auth.Login.Access = n.Node, n.checkLogin(ctx)
	}
	login.setNeeded(f.Auth.NeedsLogin())
	for _, n := range asked {
		cert, found := nodeops.FindCert(nodeops.Host{Facts: n.NodeFacts}, "api")
		api := nodeops.ParseCertUser(n.Node, cert)
		if !found || cert.Key == "" || slices.ContainsFunc(f.Auth.API, func(u nodeops.AuthUser) bool { return u.Name == api.Name }) {
			continue
		}
		if api.Access = p.checkAPI(ctx, n, cert); api.Access != "" {
			f.Auth.API = append(f.Auth.API, api)
		}
	}
}

// detectAuth reports whether etcd checks users. A certificate with the root role meets no refusal, so etcd is asked
// outright, but only where something is wrong: a healthy cluster is spared the request.
func detectAuth(ctx context.Context, f *etcdops.Facts, asked []askedNode) bool {
	if slices.ContainsFunc(asked, func(n askedNode) bool {
		return n.Endpoint.Denied || IsDenied(errors.New(n.Endpoint.HashError)) || n.client.currentGrant().token != ""
	}) {
		return true
	}
	healthy := slices.IndexFunc(asked, func(n askedNode) bool { return n.Endpoint.Healthy })
	if healthy < 0 {
		return false
	}
	via := asked[healthy]
	troubled := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		_, hasAPI := nodeops.FindCert(nodeops.Host{Facts: n}, "api")
		e := n.Endpoint
		return !e.Healthy || len(e.Alarms) > 0 || e.Hash != via.Endpoint.Hash || e.ClusterID != via.Endpoint.ClusterID || hasAPI && !n.Readyz.OK
	})
	return troubled && via.client.checksUsers(ctx, via.state.limit)
}

// checkLogin returns the access of the operator's user, or "" if etcd cannot log anybody in, as without quorum.
func (n askedNode) checkLogin(ctx context.Context) nodeops.Access {
	access := n.client.checkRoot(ctx, n.state.limit)
	switch g := n.client.currentGrant(); {
	case g.rejected:
		return nodeops.AccessBadPassword
	case g.token == "":
		return ""
	}
	return access
}

// checkAPI asks etcd with the API server's certificate, whose private key is read for this alone.
func (p *clientPool) checkAPI(ctx context.Context, n askedNode, cert nodeops.CertFacts) nodeops.Access {
	conn, err := p.conns.Conn(ctx, n.Node)
	if err != nil {
		return ""
	}
	key, err := readSecret(ctx, conn, cert.Key)
	if err != nil {
		return ""
	}
	m := n.state.material
	e, err := newEndpoint(n.client.url, p.dialFrom(n.Node), identity{ca: m.client.ca, cert: m.certs["api"], key: key}, m.now)
	if err != nil {
		return ""
	}
	defer e.close()
	if access := e.checkRoot(ctx, n.state.limit); access != nodeops.AccessDenied {
		return access
	}
	return e.checkKeys(ctx, n.state.limit, n.Platform.Traits().Registry)
}

// lackError is the error of a request that needs the root role.
func lackError(a etcdops.AuthFacts) error {
	return msg.WithHint(msg.Error{Msg: msg.M("auth.lacks-root", "why", a.ExplainLack())}, msg.M("auth.how"))
}
