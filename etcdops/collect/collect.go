// Package collect reads a cluster's facts. It runs read-only scripts and the agent on the nodes, and queries etcd over
// the same connections. It reaches a node only through remote.Conn.
package collect

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/network/netprobe"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

// Conns gives the connection to a node. It may connect again when the last
// connection broke. An error matches one of remote's sentinels.
type Conns interface {
	Conn(ctx context.Context, node string) (remote.Conn, error)
}

// Collector learns facts about a cluster. It keeps connections to etcd open
// between calls; Close ends them. Its methods may be called from several
// goroutines at once.
type Collector struct {
	nodes []remote.Node
	// passed: see PassOver.
	passed passedTag
	// login: see UseLogin.
	login *Login
	// vault: see UseStarVault.
	vault starvault.Settings

	access  *nodeAccess
	clients *clientPool
	reader  copyReader
	search  copySearch
	closer  closerCache
	usage   usageMeter

	baselines Baselines

	progress atomic.Pointer[collectProgress]
}

// askTimeout is how long an endpoint may take to answer on a fast network.
const askTimeout = 2 * time.Second

// hashTimeout bounds the computation of a hash over all keys of a small database.
const hashTimeout = 10 * time.Second

// NewCollector makes a Collector; nothing is asked before Collect.
func NewCollector(cfg nodeops.Config, nodes []remote.Node, conns Conns) *Collector {
	access := &nodeAccess{cfg: cfg, conns: conns}
	clients := &clientPool{cfg: cfg, conns: conns, known: map[string]nodeState{}, open: map[route]*endpoint{}}
	reader := copyReader{access: access, clients: clients, local: &localFiles{}}
	return &Collector{
		nodes: slices.Clone(nodes), access: access, clients: clients, reader: reader,
		search: copySearch{reader: reader},
		closer: closerCache{access: access, byNode: map[string]closer{}},
		usage:  usageMeter{access: access},

		baselines: Baselines{access: access, mirrors: map[string]mirrorReading{}, surveys: map[string]takenSurvey{}},
	}
}

// Close ends the connections to etcd. The nodes' own connections belong to
// whoever gave Conns.
func (c *Collector) Close() error {
	c.clients.close()
	return nil
}

// Collect learns everything: the probes of etcd and of the control plane on every node
// at the same time, then the questions to etcd. A node or an endpoint that fails is told in its
// own facts; the error is for what makes the whole impossible: no nodes, or the
// context ended.
func (c *Collector) Collect(ctx context.Context) (etcdops.Facts, error) {
	f, err := c.collect(ctx, make(planeProbes, len(c.nodes)))
	if err != nil {
		return f, err
	}
	if c.login.prompt(ctx, f.Auth) { // here and not in a run, whose steps have deadlines
		c.clients.forgetGrants()
		return c.Collect(ctx)
	}
	c.usage.fill(ctx, &f)
	return f, ctx.Err()
}

// CollectEtcd is Collect without the control plane, which no guard and no step depends on.
func (c *Collector) CollectEtcd(ctx context.Context) (etcdops.Facts, error) {
	return c.collect(ctx, nil)
}

func (c *Collector) collect(ctx context.Context, probes planeProbes) (etcdops.Facts, error) {
	if len(c.nodes) == 0 {
		return etcdops.Facts{}, errors.New("collecting facts: no nodes")
	}
	f := etcdops.Facts{Config: c.access.cfg, CollectedAt: time.Now(), Nodes: make([]nodeops.NodeFacts, len(c.nodes))}
	answers := make([]answer, len(c.nodes))
	progress := &collectProgress{began: f.CollectedAt}
	c.progress.Store(progress)
	logins := make([]time.Duration, len(c.nodes))
	errs := remote.Each(c.nodes, func(i int, n remote.Node) error {
		f.Nodes[i], answers[i] = c.collectNode(ctx, n, func(conn remote.Conn) {
			logins[i] = time.Since(progress.began)
			probes.start(ctx, i, conn)
		})
		progress.addNode(f.Nodes[i])
		return nil
	})
	f.LoginTook = etcdops.Millis(slices.Max(logins).Milliseconds())
	f, err := c.complete(ctx, f, answers, errs)
	if err == nil {
		nodes, members := slices.Clone(f.Nodes), slices.Clone(f.Members)
		var plane controlplane.Facts
		var vault starvault.Cluster
		var network netprobe.Facts
		var networkNodes []netprobe.Node
		if probes != nil {
			networkNodes = listNetworkNodes(f, probes.listNodes())
		}
		remote.Each([]func(){
			func() {
				c.clients.fillAuth(ctx, &f, c.login)
				c.clients.fillKubernetes(ctx, &f)
				c.closer.fill(ctx, &f, true)
			},
			func() { plane = c.clients.finishPlane(ctx, nodes, probes) },
			func() { network = c.access.measureNetwork(ctx, networkNodes) },
			func() {
				if probes != nil {
					vault = c.surveyStarVault(ctx, nodes, members)
				}
			},
		}, func(_ int, fn func()) error { fn(); return nil })
		f.ControlPlane, f.StarVault, f.Network = plane, vault, network
		c.clients.awaitTakeover(ctx, &f)
		c.access.findLostKeys(ctx, &f)
		f.Took = etcdops.Millis(time.Since(f.CollectedAt).Milliseconds())
	}
	return f, err
}

// CollectNodes is Collect for the machines of the named nodes, and Status for
// the others: before a step on one node, what lies on the others need not be
// read again, what their etcd says must. prev must come from the same
// Collector; a node of which it knows nothing is looked at whole. Errors are
// Collect's.
func (c *Collector) CollectNodes(ctx context.Context, prev etcdops.Facts, names []string) (etcdops.Facts, error) {
	began := time.Now()
	if len(prev.Nodes) != len(c.nodes) {
		return c.CollectEtcd(ctx)
	}
	f := prev
	f.CollectedAt, f.HashRevision, f.LoginTook, f.ControlPlane, f.StarVault = began, 0, 0, controlplane.Facts{}, starvault.Cluster{}
	f.Nodes, f.Network = slices.Clone(prev.Nodes), netprobe.Facts{}
	answers := make([]answer, len(c.nodes))
	errs := remote.Each(c.nodes, func(i int, n remote.Node) error {
		known, _ := c.clients.state(n.Name)
		if slices.Contains(names, n.Name) || f.Nodes[i].Node != n.Name || known.material.tools == nil {
			f.Nodes[i], answers[i] = c.collectNode(ctx, n, func(remote.Conn) {})
		} else {
			f.Nodes[i], answers[i] = c.statusNode(ctx, f.Nodes[i], began.Sub(prev.CollectedAt))
		}
		return nil
	})
	f, err := c.complete(ctx, f, answers, errs)
	c.closer.fill(ctx, &f, false)
	return f, err
}

// complete finishes a look that began at f.CollectedAt.
func (c *Collector) complete(ctx context.Context, f etcdops.Facts, answers []answer, errs []error) (etcdops.Facts, error) {
	c.finish(ctx, &f, answers, errs)
	c.clients.askStrangers(ctx, &f)
	c.awaitLeader(ctx, &f, answers, errs)
	c.clients.fillHashes(ctx, &f)
	c.access.fillLogs(ctx, &f)
	f.Copies = c.search.recall(&f)
	adoptStoredMembers(&f)
	f.Took = etcdops.Millis(time.Since(f.CollectedAt).Milliseconds())
	return f, ctx.Err()
}

// finish does what needs the answers of all nodes.
func (c *Collector) finish(ctx context.Context, f *etcdops.Facts, answers []answer, errs []error) {
	byNode := map[string]answer{}
	for i, err := range errs {
		if err != nil { // a panic, turned into an error by Each
			f.Nodes[i].Node, f.Nodes[i].Address = c.nodeName(i, f.Nodes[i])
			f.Nodes[i].ErrorKind, f.Nodes[i].Error = remote.FailureProbe, err.Error()
		}
		byNode[f.Nodes[i].Node] = answers[i]
	}
	mergeMembers(f, byNode)
	if c.clients.askUnreachable(ctx, f, byNode) {
		mergeMembers(f, byNode)
	}
	dropForeignAnswers(f)
	adoptAlarms(f)
}

func (c *Collector) nodeName(i int, n nodeops.NodeFacts) (name, address string) {
	if n.Node != "" || i >= len(c.nodes) {
		return n.Node, n.Address
	}
	return c.nodes[i].Name, c.nodes[i].Address
}

// collectNode connects to a node, and runs beside on that connection while it collects the facts about etcd.
func (c *Collector) collectNode(ctx context.Context, node remote.Node, beside func(remote.Conn)) (n nodeops.NodeFacts, a answer) {
	n = nodeops.NodeFacts{Node: node.Name, Address: node.Address, Root: node.Root}
	conn, err := c.access.conns.Conn(ctx, node.Name)
	if err != nil {
		n.ErrorKind, n.Error = remote.FailureOf(err), remote.Clean(err.Error())
		return n, answer{}
	}
	errs := remote.Each([]func(){
		func() { n, a = c.probeNode(ctx, conn, n) },
		func() { beside(conn) },
	}, func(_ int, fn func()) error { fn(); return nil })
	if errs[0] != nil { // a panic
		n.ErrorKind, n.Error = remote.FailureProbe, errs[0].Error()
	}
	return n, a
}

// probeNode probes a node and asks its etcd.
func (c *Collector) probeNode(ctx context.Context, conn remote.Conn, n nodeops.NodeFacts) (nodeops.NodeFacts, answer) {
	out, m, err := c.look(ctx, conn, &n)
	if err != nil {
		n.ErrorKind, n.Error = remote.FailureOf(err), remote.Clean(err.Error())
	}
	if !n.Reachable {
		return n, answer{}
	}
	c.passed.filter(&n)
	m.client, n.ClientUse = askAs(ctx, conn, n, m)
	m.client.login = c.login
	s := c.clients.remember(n.Node, m, out.first.Sub(out.sent))
	var a answer
	var ready nodeops.ReadyzFacts
	taken, probed := false, n
	remote.Each([]func(){
		func() { a = c.clients.askNode(ctx, &n, s) },
		func() { taken = oldAddressTaken(ctx, conn, probed) },
		func() {
			if m.readyz != "" {
				ready = askReadyz(ctx, m.readyz, conn.Dial, min(s.limit, 2*askTimeout))
			}
		},
	}, func(_ int, fn func()) error { fn(); return nil })
	n.Readyz, n.OldAddressTaken = ready, taken
	if !a.facts.Answers || a.facts.LeaderID == "" {
		askPeerPort(ctx, conn, &n, s)
		n.Endpoint.PeerOnly = c.isPeerOnly(ctx, n, a, s.limit)
	}
	return n, a
}

// look runs the probe on a node. Where etcd's settings do not all stand in its env file, the probe has to
// be told where the data and the certificates are: it runs again, once in a session.
func (c *Collector) look(ctx context.Context, conn remote.Conn, n *nodeops.NodeFacts) (out probeOutput, m material, err error) {
	known, _ := c.clients.state(n.Node)
	empty, given, tools := *n, known.material.given, known.material.tools
	if tools == nil {
		tools = c.access.listPlannedTools(n.Node)
	}
	const most = 3 // a configuration file is named by one, read by the next, and gone by in the last
	final := ""
	for i := range most {
		if i == most-1 {
			final = lastGiven
		}
		out, err = probe(ctx, conn, c.access.cfg, tools, final+given)
		if !out.whole("env") { // without its settings nothing can be said of a node, and much would be said to be missing
			return out, m, err
		}
		*n = empty
		n.Reachable = true
		m = out.fill(n, c.access.cfg)
		m.given = etcdconf.FormatProbeHints(n.Env)
		again := out.find("again") != nil
		if err != nil || m.given == given && !again {
			break
		}
		if m.given == given {
			final = lastGiven
		}
		given = m.given
	}
	return out, m, err
}
