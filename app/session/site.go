package session

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
)

// site is the session as a procedure meets it (workflows.Site).
type site struct{ *Session }

var _ draft.Site = site{}

// Collect asks etcd everywhere, and the given nodes for everything; the first
// time, and with nodes nil, all of them.
func (s site) Collect(ctx context.Context, prev etcdops.Facts, nodes []string) (etcdops.Facts, error) {
	_, verdict := s.prober.peek()
	if verdict == nil || nodes == nil {
		return s.prober.collectWith(ctx, s.collector.CollectEtcd)
	}
	s.conns.retry(nodes)
	f, err := s.collector.CollectNodes(ctx, prev, nodes)
	return s.prober.keep(s.agent.programs.Equip(ctx, s, f), err)
}

// Status asks for the states of units and endpoints only. The first time it
// asks for everything: a run that is resumed begins with the facts of its plan,
// and of those the collector knows neither certificates nor URLs.
func (s site) Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error) {
	_, verdict := s.prober.peek()
	if verdict == nil {
		return s.prober.collect(ctx)
	}
	f, err := s.collector.Status(ctx, prev)
	if err != nil {
		return f, fmt.Errorf("asking for the state of etcd: %w", err)
	}
	return f, nil
}

// Readyz asks a node's API server alone.
func (s site) Readyz(ctx context.Context, node string) nodeops.ReadyzFacts {
	return s.collector.Readyz(ctx, node)
}

// FindCopies finds all copies of the data on the nodes, and compares them.
func (s site) FindCopies(ctx context.Context, f etcdops.Facts, files bool) (etcdops.Facts, error) {
	if files {
		s.collector.CompareFiles()
	}
	return s.prober.findCopies(ctx, f)
}

// CompareCopy compares a copy that FindCopies has only listed.
func (s site) CompareCopy(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts {
	return s.collector.CompareCopy(ctx, f, node, path)
}

// Inspect looks into a snapshot file on a node. A file that cannot be read is
// told in the answer, so that the guard snapshot-sound can say what is wrong;
// the error is for a node that cannot be asked.
func (s site) Inspect(ctx context.Context, f etcdops.Facts, node, path string, known []nodeops.Snapshot) (nodeops.Snapshot, error) {
	if node == etcdops.LocalNode {
		return s.collector.InspectLocalSnapshot(ctx, path)
	}
	h, err := f.Host(node)
	if err != nil {
		return nodeops.Snapshot{}, fmt.Errorf("%w: %w", draft.ErrRequest, err)
	}
	conn, err := s.Conn(ctx, node)
	if err != nil {
		return nodeops.Snapshot{Node: node, Path: path}, err
	}
	path, pair, err := h.FindPair(ctx, conn, path)
	if err != nil {
		return nodeops.Snapshot{Node: node, Path: path}, err
	}
	// An earlier result has the checksums, but not all of the content that guards need.
	if f.Copies.IsUnread(node, path) && len(known) > 0 && known[0].Node == node {
		known = nil
	}
	seen, found := seenBefore(ctx, h, conn, path, known)
	if found {
		seen.Node, seen.Path = node, path
	} else {
		seen, err = s.agent.programs.InspectSnapshot(ctx, conn, h, path, f.CollectedAt.UTC().Format(engine.TagLayout))
	}
	if err != nil {
		return seen, fmt.Errorf("looking into a snapshot on %s: %w", node, err)
	}
	for _, listed := range h.Facts.Snapshots {
		if listed.Path == path && !listed.Modified.IsZero() {
			seen.Modified = listed.Modified
		}
	}
	seen.Pair = pair
	return seen, nil
}

// seenBefore finds the file among what was looked into before, by its sha256.
// Whatever keeps it from being compared, the look itself will tell.
func seenBefore(ctx context.Context, h nodeops.Host, conn remote.Conn, path string, known []nodeops.Snapshot) (nodeops.Snapshot, bool) {
	if len(known) == 0 {
		return nodeops.Snapshot{}, false
	}
	sum, err := h.Snapshots().SumFile(ctx, conn, path)
	if err != nil {
		return nodeops.Snapshot{}, false
	}
	i := slices.IndexFunc(known, func(k nodeops.Snapshot) bool {
		return k.SHA256 == sum.SHA256 && k.SizeBytes == sum.SizeBytes && k.Error == "" &&
			(k.Packing != etcddb.Plain || k.Archive == nodeops.IsArchive(path))
	})
	if i < 0 {
		return nodeops.Snapshot{}, false
	}
	return known[i], true
}

// Kubernetes reads through a node's endpoint what Kubernetes' parts say of themselves.
func (s site) Kubernetes(ctx context.Context, node string, revision int64) (etcdops.KubernetesFacts, error) {
	n, err := s.findNodeFacts(ctx, node, "reading Kubernetes' signs of life")
	if err != nil {
		return etcdops.KubernetesFacts{}, err
	}
	return s.collector.Kubernetes(ctx, n, revision)
}

// OwnProgram has the agent, for nodes that have no tool for a snapshot.
func (s site) OwnProgram() nodeops.OwnProgram { return newAgents(s.SSH.Warn) }

// Equip says of every node whether novatui's own program can be used there.
func (s site) Equip(ctx context.Context, f etcdops.Facts) etcdops.Facts {
	return s.agent.programs.EquipAll(ctx, s, f)
}

// CountKeys counts the users' keys through a node's endpoint, at a revision.
func (s site) CountKeys(ctx context.Context, node string, revision int64) (int64, error) {
	n, err := s.findNodeFacts(ctx, node, "counting keys")
	if err != nil {
		return 0, err
	}
	return s.collector.CountKeys(ctx, n, revision)
}

// ExportEdits returns the objects that people have changed only on a node's member.
func (s site) ExportEdits(ctx context.Context, f etcdops.Facts, node string) (collect.ExportedEdits, error) {
	return s.collector.ExportEdits(ctx, f, node)
}

func (s site) findNodeFacts(ctx context.Context, node, doing string) (nodeops.NodeFacts, error) {
	f, err := s.LastFacts(ctx)
	n, found := f.NodeByName(node)
	if err == nil && !found {
		err = fmt.Errorf("%s: no node %q", doing, node)
	}
	return n, err
}

// DescribeAccess returns how a command on the operator's machine reaches the cluster as this session does.
func (s site) DescribeAccess() runbook.Access {
	access := runbook.Access{Flags: s.origin().Flags(), Routes: map[string]runbook.Route{}}
	users := s.ListSSHUsers()
	for _, n := range s.cluster.Nodes {
		route := runbook.Route{Sudo: n.Sudo != "never" && users[n.Name] != "root"}
		if !n.Local {
			route.SSH = slices.Concat([]string{"ssh"}, ssh.Arguments(n), []string{"--", n.Address})
		}
		access.Routes[n.Name] = route
	}
	return access
}
