// Package session is the way from a cluster file to its nodes: the connections, the looks at the cluster, the
// runs that this machine and the nodes know of, and the wizard's backend over all that. It prints nothing.
package session

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/debuglog"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/workflows/engine"
)

// StateDir is the folder in which runs and saved files are kept.
type StateDir string

// Runs is where runs are kept.
func (d StateDir) Runs() string { return filepath.Join(string(d), "runs") }

// Saved is where the wizard saves plans and panes.
func (d StateDir) Saved() string { return filepath.Join(string(d), "saved") }

// Options are what a session needs beside its cluster.
type Options struct {
	SSH  ssh.Options
	Dirs StateDir
	// Etcd is for a cluster with etcd's authentication enabled.
	Etcd etcdops.Credentials
	// Led is how the operator was led to the cluster. Every run keeps it, so that the commands that are shown
	// with a run's name need nothing more than that name.
	Led engine.Origin
	// Whole: a run keeps this list of nodes, so nobody is missing in it.
	Whole bool
	// Joined is told the list of nodes when others were found and taken in.
	Joined func(nodes string)
	// Words speak the operator's language.
	Words func() *msg.Printer
	// Waits is told why an answer takes long; nil where a screen says so.
	Waits func(why msg.Msg)
	// PassOver is the tag of a run of which no look sees what it has laid aside: see etcdops.Collector.
	PassOver string
	// FullBackups is a directory to look in for a full backup, before those that are remembered.
	FullBackups string
	// Version and OnEvent are for the engine: see there.
	Version string
	OnEvent func(engine.Event)
	// Log gets connections, commands, facts and verdicts, without secrets; nil for no log.
	Log *slog.Logger
}

// Session is the pool of connections to a cluster, and the collector over it. Every command that needs the
// cluster has one.
type Session struct {
	Options
	cluster   inventory.Cluster
	transport *ssh.Transport
	pool      *ssh.Pool
	collector *etcdops.Collector
	programs  *etcdops.NodePrograms
	login     *etcdops.Login

	mu sync.Mutex
	// fresh are connections that replaced ones whose answer was lost; replaced
	// are those that fresh ones replaced in turn, kept open for whoever still
	// uses them.
	fresh    map[string]remote.Conn
	replaced []remote.Conn
	// The newest facts, and the judgement over them, which is made when somebody first
	// asks for it; nil before the first look.
	facts   etcdops.Facts
	verdict func() etcdops.Verdict
	reached map[string]bool // nodes that were connected to
	ahead   *etcdops.Facts  // of the look for nodes that nobody named; see lookedAhead
	// silent are nodes that have just not answered: the look that follows does not wait
	// for them once more.
	silent map[string]silence
	// lately are the nodes whose last look found them silent. quiet are those that were so when the
	// run under way was planned: it looks at the cluster again and again, and waits for them once
	// in a while only.
	lately map[string]silence
	quiet  []string
	// refused are the errors of nodes of which the operator declined a question. A look, which
	// comes by itself, does not ask him again; trying that node again does.
	refused map[string]error
	// chosen are the files on this machine that a restore is planned from.
	chosen []string
}

var (
	_ engine.Conns       = (*Session)(nil)
	_ engine.Reconnector = (*Session)(nil)
)

// New makes a session. Connections are made when they are first needed.
func New(cluster inventory.Cluster, o Options) *Session {
	s := &Session{
		Options: o, cluster: cluster, fresh: map[string]remote.Conn{}, reached: map[string]bool{},
		silent: map[string]silence{}, lately: map[string]silence{}, refused: map[string]error{},
	}
	s.transport = ssh.New(o.SSH)
	s.pool = ssh.NewPool(s.transport, cluster.Nodes)
	s.programs = etcdops.NewNodePrograms(s.agents())
	s.login = etcdops.NewLogin(o.Etcd, o.SSH.Asker)
	s.collects()
	return s
}

// collects makes the collector for the nodes that there are now.
func (s *Session) collects() {
	s.collector = etcdops.NewCollector(configOf(s.cluster), s.cluster.Nodes, looking{s})
	s.collector.UsePrograms(s.programs)
	s.collector.UseLogin(s.login)
	s.collector.UseStarVault(s.cluster.StarVault.Address, s.cluster.StarVault.CAFile)
	s.collector.PassOver(s.PassOver)
	s.collector.UseFailures(s.listFailedSources)
	s.collector.UseLocalBackups(s.listLocalBackups)
}

// Inventory is the cluster as its file, or the list of its nodes, describes it.
func (s *Session) Inventory() inventory.Cluster { return s.cluster }

// Close ends every connection, and deletes the intermediate files that have expired.
func (s *Session) Close() {
	s.cleanIntermediates()
	s.mu.Lock()
	conns := s.replaced
	for _, c := range s.fresh {
		conns = append(conns, c)
	}
	s.mu.Unlock()
	err := s.collector.Close()
	for _, c := range conns {
		err = errors.Join(err, c.Close())
	}
	if err = errors.Join(err, s.pool.Close(), s.transport.Close()); err != nil {
		// Nothing depends on how a connection ends that is no longer needed.
		_ = err
	}
}

// Node is a node of the cluster.
func (s *Session) Node(name string) (remote.Node, error) {
	for _, n := range s.cluster.Nodes {
		if n.Name == name {
			return n, nil
		}
	}
	return remote.Node{}, fmt.Errorf("no node %q in cluster %s", name, s.cluster.Name)
}

// Conn implements engine.Conns and etcdops.Conns: the connection to a node,
// made when there is none, made again when it broke.
func (s *Session) Conn(ctx context.Context, name string) (remote.Conn, error) {
	n, err := s.Node(name)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	c, ok := s.fresh[name]
	s.mu.Unlock()
	if ok && open(c) {
		return s.wrapConn(c), nil
	}
	c, err = s.pool.Conn(ctx, n)
	if err != nil && s.Log != nil {
		s.Log.Warn("connect", "node", name, "kind", remote.FailureOf(err), "error", err.Error())
	}
	return s.wrapConn(c), err
}

// wrapConn puts the log above the login, so that it never sees etcd's password.
func (s *Session) wrapConn(c remote.Conn) remote.Conn {
	return debuglog.WrapConn(s.login.Wrap(c), s.Log)
}

// open reports whether a connection has not broken, as far as it knows.
func open(c remote.Conn) bool {
	e, ok := c.(interface{ Err() error })
	return !ok || e.Err() == nil
}

// Reconnect implements engine.Reconnector: a connection of its own, because the
// old one lost an answer. It is tried again while the node is unreachable: what
// broke the old one may well last a few seconds longer. The old one stays open
// for those who still use it.
func (s *Session) Reconnect(ctx context.Context, name string) (remote.Conn, error) {
	n, err := s.Node(name)
	if err != nil {
		return nil, err
	}
	c, err := s.pool.Fresh(ctx, n)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if old, ok := s.fresh[name]; ok {
		s.replaced = append(s.replaced, old)
	}
	s.fresh[name] = c
	return s.wrapConn(c), nil
}

// Connect implements backend.Backend.
func (s *Session) Connect(ctx context.Context, name string, progress func(phase string)) error {
	n, err := s.Node(name)
	if err != nil {
		return err
	}
	if d, ok := s.SSH.Asker.(*Questions); ok {
		d.setRefused(name, false)
	}
	_, err = s.pool.Connect(ctx, n, func(ph remote.Phase) { progress(string(ph)) })
	s.remember(name, err)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.silent, name)
	if err == nil {
		s.reached[name] = true
		return nil
	}
	if remote.FailureOf(err).Silent() {
		s.silent[name] = silence{err, time.Now()}
	}
	return &backend.ConnectError{Kind: string(remote.FailureOf(err)), Err: s.said(err)}
}

// remember keeps why a node was not connected to, where that was the operator's own wish.
func (s *Session) remember(name string, err error) {
	d, ok := s.SSH.Asker.(*Questions)
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(s.refused, name); err != nil && ok && d.refused(name) {
		s.refused[name] = err
	}
}

// said puts why a connection failed into the chosen language. The node's name is
// not in it: it stands beside it wherever it is shown.
func (s *Session) said(err error) error {
	var known *ssh.Error
	if !errors.As(err, &known) {
		return err
	}
	return &spoken{error: err, text: s.Words().S(known.Text)}
}

// spoken is an error with its text in the chosen language.
type spoken struct {
	error
	text string
}

func (e *spoken) Error() string { return e.text }

func (e *spoken) Unwrap() error { return e.error }
