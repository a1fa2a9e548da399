package session

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// site is the session as a procedure meets it (workflows.Site).
type site struct{ *Session }

var _ workflows.Site = site{}

// Collect asks etcd everywhere, and the given nodes for everything; the first
// time, and with nodes nil, all of them.
func (s site) Collect(ctx context.Context, prev etcdops.Facts, nodes []string) (etcdops.Facts, error) {
	s.mu.Lock()
	looked := s.verdict != nil
	s.mu.Unlock()
	if !looked || nodes == nil {
		return s.collectWith(ctx, s.collector.CollectEtcd)
	}
	s.mu.Lock()
	for _, node := range nodes { // who is named is tried, also where it was silent a moment ago
		delete(s.silent, node)
	}
	s.mu.Unlock()
	f, err := s.collector.CollectNodes(ctx, prev, nodes)
	return s.keep(s.programs.Equip(ctx, s, f), err)
}

// Status asks for the states of units and endpoints only. The first time it
// asks for everything: a run that is resumed begins with the facts of its plan,
// and of those the collector knows neither certificates nor URLs.
func (s site) Status(ctx context.Context, prev etcdops.Facts) (etcdops.Facts, error) {
	s.mu.Lock()
	looked := s.verdict != nil
	s.mu.Unlock()
	if !looked {
		return s.collect(ctx)
	}
	f, err := s.collector.Status(ctx, prev)
	if err != nil {
		return f, fmt.Errorf("asking for the state of etcd: %w", err)
	}
	return f, nil
}

// Readyz asks a node's API server alone.
func (s site) Readyz(ctx context.Context, node string) etcdops.ReadyzFacts {
	return s.collector.Readyz(ctx, node)
}

// FindCopies finds all copies of the data on the nodes, and compares them.
func (s site) FindCopies(ctx context.Context, f etcdops.Facts, files bool) (etcdops.Facts, error) {
	if files {
		s.collector.CompareFiles()
	}
	return s.findCopies(ctx, f)
}

// CompareCopy compares a copy that FindCopies has only listed.
func (s site) CompareCopy(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts {
	return s.collector.CompareCopy(ctx, f, node, path)
}

// Inspect looks into a snapshot file on a node. A file that cannot be read is
// told in the answer, so that the guard snapshot-sound can say what is wrong;
// the error is for a node that cannot be asked.
func (s site) Inspect(ctx context.Context, f etcdops.Facts, node, path string, known []etcdops.Snapshot) (etcdops.Snapshot, error) {
	if node == etcdops.LocalNode {
		return s.collector.InspectLocalSnapshot(ctx, path)
	}
	h, err := f.Host(node)
	if err != nil {
		return etcdops.Snapshot{}, fmt.Errorf("%w: %w", workflows.ErrRequest, err)
	}
	conn, err := s.Conn(ctx, node)
	if err != nil {
		return etcdops.Snapshot{Node: node, Path: path}, err
	}
	path, pair, err := h.FindPair(ctx, conn, path)
	if err != nil {
		return etcdops.Snapshot{Node: node, Path: path}, err
	}
	var modified time.Time
	for _, found := range h.Facts.Snapshots {
		if found.Path == path {
			modified = found.Modified
		}
	}
	if same, ok := seenBefore(ctx, h, conn, path, known); ok {
		same.Node, same.Path, same.Pair = node, path, pair
		if !modified.IsZero() {
			same.Modified = modified
		}
		return same, nil
	}
	seen, err := s.programs.InspectSnapshot(ctx, conn, h, path, f.CollectedAt.UTC().Format(engine.TagLayout))
	if err != nil {
		return seen, fmt.Errorf("looking into a snapshot on %s: %w", node, err)
	}
	if !modified.IsZero() {
		seen.Modified = modified
	}
	seen.Pair = pair
	return seen, nil
}

// seenBefore finds the file among what was looked into before, by its sha256.
// Whatever keeps it from being compared, the look itself will tell.
func seenBefore(ctx context.Context, h etcdops.Host, conn remote.Conn, path string, known []etcdops.Snapshot) (etcdops.Snapshot, bool) {
	if len(known) == 0 {
		return etcdops.Snapshot{}, false
	}
	sum, err := h.SumFile(ctx, conn, path)
	if err != nil {
		return etcdops.Snapshot{}, false
	}
	i := slices.IndexFunc(known, func(k etcdops.Snapshot) bool {
		return k.SHA256 == sum.SHA256 && k.SizeBytes == sum.SizeBytes && k.Error == "" &&
			(k.Packing != history.Plain || k.Archive == etcdops.IsArchive(path))
	})
	if i < 0 {
		return etcdops.Snapshot{}, false
	}
	return known[i], true
}

// Kubernetes reads through a node's endpoint what Kubernetes' parts say of themselves.
func (s site) Kubernetes(ctx context.Context, node string, revision int64) (etcdops.KubernetesFacts, error) {
	f, _, err := s.lastFacts(ctx)
	if err != nil {
		return etcdops.KubernetesFacts{}, err
	}
	n, ok := f.NodeByName(node)
	if !ok {
		return etcdops.KubernetesFacts{}, fmt.Errorf("reading Kubernetes' signs of life: no node %q", node)
	}
	return s.collector.Kubernetes(ctx, n, revision)
}

// OwnProgram has the agent, for nodes that have no tool for a snapshot.
func (s site) OwnProgram() etcdops.OwnProgram { return s.agents() }

// Equip says of every node whether novatui's own program can be used there.
func (s site) Equip(ctx context.Context, f etcdops.Facts) etcdops.Facts {
	return s.programs.EquipAll(ctx, s, f)
}

// CountKeys counts the users' keys through a node's endpoint, at a revision.
func (s site) CountKeys(ctx context.Context, node string, revision int64) (int64, error) {
	f, _, err := s.lastFacts(ctx)
	if err != nil {
		return 0, err
	}
	n, ok := f.NodeByName(node)
	if !ok {
		return 0, fmt.Errorf("counting keys: no node %q", node)
	}
	return s.collector.CountKeys(ctx, n, revision)
}
