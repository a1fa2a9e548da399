package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/debuglog"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
)

// connections has the SSH connections to the nodes, and knows which nodes are not worth waiting for.
type connections struct {
	options   *Options
	cluster   *inventory.Cluster
	transport *ssh.Transport
	pool      *ssh.Pool
	login     *collect.Login

	mu sync.Mutex
	// fresh are connections that replaced ones whose answer was lost; replaced
	// are those that fresh ones replaced in turn, kept open for whoever still
	// uses them.
	fresh    map[string]remote.Conn
	replaced []remote.Conn
	reached  map[string]bool // nodes that were connected to
	// silent are nodes that have just not answered: the look that follows does not wait
	// for them once more.
	silent map[string]silence
	// lately are the nodes whose last look found them silent. quiet are those that were so when the
	// run under way was planned: it looks at the cluster again and again, and waits for them once
	// in a while only.
	lately map[string]silence
	quiet  []string
	// refused are the errors of nodes of which the operator declined a question. A look, which
	// comes by itself, does not ask again; trying that node again does.
	refused map[string]error
}

func newConnections(o *Options, cluster *inventory.Cluster) *connections {
	transport := ssh.New(o.SSH)
	return &connections{
		options: o, cluster: cluster, transport: transport, pool: ssh.NewPool(transport, cluster.Nodes), login: collect.NewLogin(o.Etcd, o.SSH.Asker),
		fresh: map[string]remote.Conn{}, reached: map[string]bool{},
		silent: map[string]silence{}, lately: map[string]silence{}, refused: map[string]error{},
	}
}

func (c *connections) close() {
	c.mu.Lock()
	conns := slices.AppendSeq(slices.Clone(c.replaced), maps.Values(c.fresh))
	c.mu.Unlock()
	for _, conn := range conns {
		_ = conn.Close()
	}
	_, _ = c.pool.Close(), c.transport.Close()
}

func findNode(cluster inventory.Cluster, name string) (remote.Node, error) {
	for _, n := range cluster.Nodes {
		if n.Name == name {
			return n, nil
		}
	}
	return remote.Node{}, fmt.Errorf("no node %q in cluster %s", name, cluster.Name)
}

func (c *connections) Conn(ctx context.Context, name string) (remote.Conn, error) {
	n, err := findNode(*c.cluster, name)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	conn, ok := c.fresh[name]
	c.mu.Unlock()
	if ok && open(conn) {
		return c.wrapConn(conn), nil
	}
	conn, err = c.pool.Conn(ctx, n)
	if err != nil && c.options.Log != nil {
		c.options.Log.Warn("connect", "node", name, "kind", remote.FailureOf(err), "error", err.Error())
	}
	return c.wrapConn(conn), err
}

// wrapConn puts the log above the login, so that it never sees etcd's password.
func (c *connections) wrapConn(conn remote.Conn) remote.Conn {
	return debuglog.WrapConn(c.login.Wrap(conn), c.options.Log)
}

// open reports whether a connection has not broken, as far as it knows.
func open(c remote.Conn) bool {
	e, ok := c.(interface{ Err() error })
	return !ok || e.Err() == nil
}

func (c *connections) Reconnect(ctx context.Context, name string) (remote.Conn, error) {
	n, err := findNode(*c.cluster, name)
	if err != nil {
		return nil, err
	}
	conn, err := c.pool.Fresh(ctx, n)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, ok := c.fresh[name]; ok {
		c.replaced = append(c.replaced, old)
	}
	c.fresh[name] = conn
	return c.wrapConn(conn), nil
}

func (c *connections) connect(ctx context.Context, name string, progress func(phase string)) error {
	n, err := findNode(*c.cluster, name)
	if err != nil {
		return err
	}
	if d, ok := c.options.SSH.Asker.(*Questions); ok {
		d.setRefused(name, false)
	}
	_, err = c.pool.Connect(ctx, n, func(ph remote.Phase) { progress(string(ph)) })
	c.remember(name, err)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.silent, name)
	if err == nil {
		c.reached[name] = true
		return nil
	}
	if remote.FailureOf(err).Silent() {
		c.silent[name] = silence{err, time.Now()}
	}
	return &backend.ConnectError{Kind: string(remote.FailureOf(err)), Err: c.said(err)}
}

// remember keeps why a node was not connected to, where that was the operator's own wish.
func (c *connections) remember(name string, err error) {
	d, ok := c.options.SSH.Asker.(*Questions)
	c.mu.Lock()
	defer c.mu.Unlock()
	if delete(c.refused, name); err != nil && ok && d.refused(name) {
		c.refused[name] = err
	}
}

// said puts why a connection failed into the chosen language. The node's name is
// not in it: it stands beside it wherever it is shown.
func (c *connections) said(err error) error {
	var known *ssh.Error
	if !errors.As(err, &known) {
		return err
	}
	return &spoken{error: err, text: c.options.Words().S(known.Text)}
}

// spoken is an error with its text in the chosen language.
type spoken struct {
	error
	text string
}

func (e *spoken) Error() string { return e.text }

func (e *spoken) Unwrap() error { return e.error }

// connected are the nodes that were connected to in this session.
func (c *connections) connected() []remote.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.cluster.Nodes), func(n remote.Node) bool { return !c.reached[n.Name] })
}

// loginWords say who logs in to the nodes. Those of a lab let nobody but us in.
func (c *connections) loginWords() msg.Msg {
	for _, n := range c.cluster.Nodes {
		if n.Root != "" || n.Local {
			continue
		}
		if program, version := c.transport.LoginProgram(n); program != "" {
			return msg.M("ui.connect.by-ssh", "program", program, "version", version)
		}
		return msg.M("ui.connect.by-itself")
	}
	return msg.Msg{}
}

// looking is the connections as the collector of facts has them, where errors end in
// what people read.
type looking struct{ *connections }

// silence is that a node did not answer.
type silence struct {
	err error
	at  time.Time
}

// silentFor is how long a node that did not answer is taken to be silent, once.
const silentFor = 30 * time.Second

// Conn implements etcdops.Conns.
func (l looking) Conn(ctx context.Context, name string) (remote.Conn, error) {
	l.mu.Lock()
	silent, ok := l.silent[name]
	refused := l.refused[name]
	l.mu.Unlock()
	if refused != nil {
		return nil, l.said(refused)
	}
	if ok && time.Since(silent.at) < silentFor {
		return nil, l.said(silent.err)
	}
	c, err := l.connections.Conn(ctx, name)
	l.remember(name, err)
	l.mu.Lock()
	delete(l.lately, name)
	if err != nil && remote.FailureOf(err).Silent() {
		l.lately[name] = silence{err, time.Now()}
		if slices.Contains(l.quiet, name) {
			l.silent[name] = l.lately[name]
		}
	}
	l.mu.Unlock()
	return c, l.said(err)
}

// expectSilence has a run's probes skip the nodes that were silent when it was planned.
func (c *connections) expectSilence(quiet []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.quiet = quiet
	for _, node := range quiet { // the look before the run has just waited for them
		if silent, ok := c.lately[node]; ok {
			c.silent[node] = silent
		}
	}
}

// retrySilent has the next probe try the silent nodes again, except those that a run expects to be silent.
func (c *connections) retrySilent() {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.silent, func(name string, _ silence) bool { return !slices.Contains(c.quiet, name) })
}

// retry has the next probe try some nodes, even if they were silent a moment ago.
func (c *connections) retry(nodes []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.silent, func(name string, _ silence) bool { return slices.Contains(nodes, name) })
}

// runCommand fails unless a command succeeds on a node. doing begins the error, except that of the connection.
func runCommand(ctx context.Context, conns collect.Conns, node, doing string, command remote.Command, streams remote.Streams) (stdout []byte, err error) {
	conn, err := conns.Conn(ctx, node)
	if err != nil {
		return nil, err
	}
	result, err := conn.Run(ctx, command, streams)
	if err == nil {
		err = result.Check(node, command)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	return result.Stdout, nil
}
