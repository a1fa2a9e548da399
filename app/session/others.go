package session

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
)

// Whoever names one master on the command line means its whole cluster. The rest is found
// from what that node tells, and nothing is logged in to before the operator has seen it.
// A cluster file says which nodes there are, and is not questioned.

const (
	// lookAheadFor is how long the look that found the others serves as the first one at
	// the cluster.
	lookAheadFor = 10 * time.Second
	// ResolveTime bounds the look for the addresses of nodes that do not answer.
	ResolveTime = 2 * time.Second
)

// Others implements backend.Backend.
func (s *Session) Others(ctx context.Context) (backend.Others, error) {
	if s.cluster.Path != "" || s.Whole {
		return backend.Others{}, nil
	}
	r, err := s.Search(ctx)
	if err != nil {
		return backend.Others{}, err
	}
	s.prober.ahead.Store(&r.Facts)
	return OthersOf(s.cluster, r), nil
}

// Rest is what a look at some nodes tells of the rest of their cluster.
type Rest struct {
	diagnosis.Others
	Facts etcdops.Facts
	// Wanders: the only node was named by the address of an API server, which is not that
	// of the machine. The machine is among Found, by its own address.
	Wanders bool
}

// Search looks at the cluster's nodes, and for the members that run on none of them.
func (s *Session) Search(ctx context.Context) (Rest, error) {
	f, err := s.collector.Collect(ctx)
	if err != nil {
		return Rest{}, fmt.Errorf("looking for the other members: %w", err)
	}
	r := Rest{Facts: f}
	if f.Platform() == "" || !f.Diagnosed() { // nothing is known of its members
		return r, nil
	}
	r.Others = diagnosis.FindOthers(f, resolved(ctx, f))
	if s.cluster.Server != "" {
		if own, ok := diagnosis.Behind(f.Nodes[0]); ok && (inventory.Peer{Hosts: own.Hosts}).Address() != "" {
			r.Found, r.Wanders = append([]diagnosis.Other{own}, r.Found...), true
		}
	}
	return r, nil
}

// Grown are the nodes of a cluster with the machines that were found. Those that were named
// and not reached are left out where each may be one of them.
func (r Rest) Grown(nodes []remote.Node) []remote.Node {
	peers := make([]inventory.Peer, len(r.Found))
	for i, m := range r.Found {
		peers[i] = inventory.Peer{Name: m.Name, Hosts: m.Hosts}
	}
	all := inventory.With(nodes, peers)
	if len(all) == len(nodes) {
		return all
	}
	return slices.DeleteFunc(all, func(n remote.Node) bool {
		return slices.Contains(r.Unplaced, n.Name) || r.Wanders && n.Name == nodes[0].Name
	})
}

// OthersOf says of what was found which machines it leads to.
func OthersOf(c inventory.Cluster, r Rest) backend.Others {
	o := backend.Others{Alone: len(r.Found) == 0 && r.Open && len(c.Nodes) == 1}
	for _, m := range r.Found {
		row := backend.Found{Name: m.Name, Address: inventory.Peer{Hosts: m.Hosts}.Address(), From: msg.M("others.from.etcd")}
		if m.Node != "" {
			row.From = msg.M("others.from."+m.From, "node", m.Node)
		}
		if row.Address == "" {
			row.Told = remote.Clean(strings.Join(m.Hosts, " "))
		}
		o.Found = append(o.Found, row)
	}
	led := slices.ContainsFunc(o.Found, func(f backend.Found) bool { return f.Address != "" })
	if led {
		all := r.Grown(c.Nodes)
		o.Nodes, o.Size = inventory.List(all), len(all)
	}
	switch {
	case o.Alone:
		o.Text = msg.M("others.alone", "node", c.Nodes[0].Name)
	case r.Wanders:
		o.Text = msg.M("others.behind", "server", c.Server)
	default:
		o.Text = msg.M("others.found", "n", len(o.Found))
	}
	switch {
	case len(o.Found) == 0:
	case !led:
		o.Notes = append(o.Notes, msg.M("others.no-way"))
	case len(r.Unplaced) > 0:
		o.Notes = append(o.Notes, msg.M("others.left", "nodes", r.Unplaced))
	}
	if r.Open && led {
		o.Notes = append(o.Notes, msg.M("others.open"))
	}
	return o
}

// resolved are the addresses of the nodes that do not answer: by these alone can it be told
// which members they are.
func resolved(ctx context.Context, f etcdops.Facts) map[string][]string {
	ctx, cancel := context.WithTimeout(ctx, ResolveTime)
	defer cancel()
	silent := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool {
		return n.Reachable || net.ParseIP(n.Address) != nil
	})
	found := make([][]string, len(silent))
	remote.Each(silent, func(i int, n nodeops.NodeFacts) error {
		var err error
		found[i], err = net.DefaultResolver.LookupHost(ctx, n.Address)
		return err // an alias of ssh_config, most likely
	})
	aliases := map[string][]string{}
	for i, n := range silent {
		aliases[n.Node] = found[i]
	}
	return aliases
}

// ErrNames says that a name would mean another node than before.
var ErrNames = errors.New("the nodes that were found change the names of those that were given")

// Join implements backend.Backend. The connections that are open stay.
func (s *Session) Join(o backend.Others) (backend.ClusterInfo, error) {
	c, err := inventory.FromNodes(o.Nodes)
	if err != nil {
		return backend.ClusterInfo{}, fmt.Errorf("taking the nodes that were found: %w", err)
	}
	// Another machine has told of these. That makes this one a node only where it runs etcd.
	inventory.MarkLocal(c.Nodes, func(address string) bool {
		named := slices.ContainsFunc(s.cluster.Nodes, func(n remote.Node) bool { return n.Local && n.Address == address })
		return named || IsHere(address) && RunsEtcd("/")
	})
	for _, n := range c.Nodes {
		if old, err := s.Node(n.Name); err == nil && (old.Address != n.Address || old.Port != n.Port) {
			return backend.ClusterInfo{}, fmt.Errorf("%w: --nodes %s", ErrNames, o.Nodes)
		}
	}
	err = s.collector.Close() // its connections to etcd
	s.cluster, s.Led.Nodes = c, o.Nodes
	if s.Joined != nil {
		s.Joined(o.Nodes)
	}
	s.collects()
	s.prober.ahead.Store(nil)
	return s.Cluster(), err
}

// Cluster is the cluster as the wizard shows it.
func (s *Session) Cluster() backend.ClusterInfo {
	info := InfoOf(s.cluster)
	info.Drill, info.StateDir, info.Login = s.Led.Drill, string(s.Dirs), s.conns.loginWords()
	info.Flags = s.origin().Flags()
	return info
}

// InfoOf is a cluster as its file describes it to the wizard.
func InfoOf(c inventory.Cluster) backend.ClusterInfo {
	info := backend.ClusterInfo{Name: c.Name, Environment: c.Environment, Platform: c.Platform}
	for _, n := range c.Nodes {
		info.Nodes = append(info.Nodes, backend.NodeInfo{Name: n.Name, Address: n.Address, SSH: SSHCommand(n)})
	}
	return info
}

// SSHCommand is what the operator types to log in to a node as novatui does.
func SSHCommand(n remote.Node) string {
	command := "ssh"
	for _, arg := range append(ssh.Arguments(n), n.Address) {
		command += " " + remote.Quote(arg)
	}
	return command
}
