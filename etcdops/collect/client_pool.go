package collect

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// clientPool keeps the connections to the members' etcd, and what the last probe of each node found for opening them.
type clientPool struct {
	cfg   nodeops.Config
	conns Conns

	mu    sync.Mutex
	known map[string]nodeState
	open  map[route]*endpoint
}

// route is a client URL as dialled from a node.
type route struct{ node, url string }

// nodeState is what the pool keeps of a node between calls. It holds
// private keys and never leaves the collector. It is replaced as a whole: a call
// that goes on at the same time keeps what it began with.
type nodeState struct {
	material material
	limit    time.Duration
}

func (p *clientPool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.open {
		e.close()
	}
	p.known, p.open = map[string]nodeState{}, map[route]*endpoint{}
}

// forgetGrants makes each client log in again.
func (p *clientPool) forgetGrants() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.open {
		e.setGrant(grant{})
	}
}

// state is what is kept of a node; false before its first Collect.
func (p *clientPool) state(node string) (nodeState, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s, ok := p.known[node]
	return s, ok
}

// remember keeps what the tunnel's client needs. A client made with another
// identity, or to a server that had another one, is closed.
func (p *clientPool) remember(node string, m material, trip time.Duration) nodeState {
	// A slow link slows the questions as well: opening the tunnel, TLS and the
	// question are about four round trips.
	s := nodeState{material: m, limit: askTimeout + min(4*trip, 4*askTimeout)}
	p.mu.Lock()
	defer p.mu.Unlock()
	// A connection that was opened before etcd's certificate was replaced says nothing of the new one.
	if old := p.known[node].material; !m.client.same(old.client) || !bytes.Equal(m.certs["server"], old.certs["server"]) {
		p.drop(node)
	}
	p.known[node] = s
	return s
}

// drop closes the clients of a node; p.mu is held.
func (p *clientPool) drop(node string) {
	for r, e := range p.open {
		if r.node == node {
			e.close()
			delete(p.open, r)
		}
	}
}

// client gives the open connection from a node to a URL, or a fresh one when
// there is none or dialling failed before.
func (p *clientPool) client(node, url string) (*endpoint, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := route{node, url}
	if e := p.open[r]; e != nil {
		if !e.broken() {
			return e, nil
		}
		e.close()
		delete(p.open, r)
	}
	m := p.known[node].material
	e, err := newEndpoint(url, p.dialFrom(node), m.client, m.now)
	if err != nil {
		return nil, err
	}
	p.open[r] = e
	return e, nil
}

func (m material) now() time.Time { return time.Now().Add(m.skew) }

// dialFrom opens connections as seen from a node.
func (p *clientPool) dialFrom(node string) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := p.conns.Conn(ctx, node)
		if err != nil {
			return nil, err
		}
		return conn.Dial(ctx, network, addr)
	}
}

// endpointOf is the connection to the etcd of a node. It needs a Collect before it.
func (p *clientPool) endpointOf(n nodeops.NodeFacts) (*endpoint, error) {
	url := nodeops.Host{Config: p.cfg, Facts: n}.ClientURL()
	if _, ok := p.state(n.Node); !ok || url == "" {
		return nil, fmt.Errorf("no information about etcd on %s", n.Node)
	}
	e, err := p.client(n.Node, reachableURL(url))
	if err != nil {
		return nil, fmt.Errorf("connecting to etcd on %s: %w", n.Node, err)
	}
	return e, nil
}
