// Package session is the way from a cluster file to its nodes: the connections, the looks at the cluster, the
// runs that this machine and the nodes know of, and the wizard's backend over all that. It prints nothing.
package session

import (
	"context"
	"log/slog"
	"path/filepath"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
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
	Etcd collect.Credentials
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
// cluster has one. It joins parts that do not know it. Those with state point to its options and its cluster, because
// a caller may set an option later, and Join adds nodes.
type Session struct {
	Options
	Intermediates Intermediates

	cluster   inventory.Cluster
	conns     *connections
	agent     agentClient
	backups   *localBackups
	collector *collect.Collector
	prober    *prober
}

var (
	_ engine.Conns       = (*Session)(nil)
	_ engine.Reconnector = (*Session)(nil)
)

// New makes a session. Connections are made when they are first needed.
func New(cluster inventory.Cluster, o Options) *Session {
	s := &Session{Options: o, cluster: cluster}
	s.Intermediates.options = &s.Options
	s.conns = newConnections(&s.Options, &s.cluster)
	s.agent = agentClient{s.conns, collect.NewNodePrograms(newAgents(o.SSH.Warn))}
	s.backups = &localBackups{options: &s.Options, cluster: &s.cluster}
	s.prober = &prober{options: &s.Options, conns: s.conns, programs: s.agent.programs, findFullBackup: s.backups.findFullBackup}
	s.collects()
	return s
}

// collects makes the collector for the nodes that there are now.
func (s *Session) collects() {
	s.collector = s.prober.newCollector(s.cluster, looking{s.conns})
	s.collector.UseStarVault(s.cluster.StarVault.Address, s.cluster.StarVault.CAFile)
	s.collector.PassOver(s.PassOver)
	s.collector.UseFailures(func() []etcdops.FailedSource { return s.Runs().listFailedSources() })
	restores := &restoreLog{session: s}
	s.collector.UseRestores(restores.list)
	s.prober.listStops = restores.listStops
	s.collector.UseLocalBackups(s.backups.list)
	s.prober.collector = s.collector
}

// Inventory is the cluster as its file, or the list of its nodes, describes it.
func (s *Session) Inventory() inventory.Cluster { return s.cluster }

// Close ends every connection, and deletes the intermediate files that nothing needs.
func (s *Session) Close() {
	s.Intermediates.discardStreams()
	s.Intermediates.clean()
	_ = s.collector.Close() // Nothing depends on how a connection ends that is no longer needed.
	s.conns.close()
}

// Node is a node of the cluster.
func (s *Session) Node(name string) (remote.Node, error) { return findNode(s.cluster, name) }

// Conn implements engine.Conns and etcdops.Conns: the connection to a node,
// made when there is none, made again when it broke.
func (s *Session) Conn(ctx context.Context, name string) (remote.Conn, error) {
	return s.conns.Conn(ctx, name)
}

// Reconnect implements engine.Reconnector: a connection of its own, because the
// old one lost an answer. It is tried again while the node is unreachable: what
// broke the old one may well last a few seconds longer. The old one stays open
// for those who still use it.
func (s *Session) Reconnect(ctx context.Context, name string) (remote.Conn, error) {
	return s.conns.Reconnect(ctx, name)
}

// Connect implements backend.Backend.
func (s *Session) Connect(ctx context.Context, name string, progress func(phase string)) error {
	return s.conns.connect(ctx, name, progress)
}

// ListSSHUsers returns the account that novatui is logged in as on each connected node.
func (s *Session) ListSSHUsers() map[string]string { return s.conns.pool.ListUsers() }
