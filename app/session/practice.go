package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/restore"
)

// OnNode runs novatui itself on a node.
func (s *Session) OnNode(ctx context.Context, h nodeops.Host, do nodeops.OnNode) ([]byte, error) {
	return s.agent.run(ctx, h, do)
}

// Practised finds the run that has prepared this cluster for its last drill, whichever machine began it, and brings
// what the nodes know of it here. It is empty where there was none.
func (r RunStore) Practised(ctx context.Context) (string, error) {
	found, failed := r.list(ctx, r.cluster.Nodes)
	if len(found) == 0 {
		var errs []error
		for node, err := range failed {
			errs = append(errs, fmt.Errorf("%s: %w", node, err))
		}
		return "", errors.Join(errs...)
	}
	ids := slices.Sorted(maps.Keys(groupByRun(r.cluster.Nodes, found))) // they begin with a time
	last := -1
	for i, id := range ids {
		if isOf(id, nodeops.ProcedurePractice) {
			last = i
		}
	}
	if last < 0 {
		return "", nil
	}
	for i, id := range ids[last:] { // with what has taken it back, if anything has
		if i > 0 && !isOf(id, nodeops.ProcedureRollback) {
			continue
		}
		if err := r.adoptRun(ctx, r.LookElsewhere(ctx, r.cluster.Nodes, id), id, true); err != nil {
			return "", err
		}
	}
	return ids[last], nil
}

// CheckProgramRuns returns an error unless the agent starts on every node.
func (s *Session) CheckProgramRuns(ctx context.Context, f etcdops.Facts) error {
	ready := protocol.Encode(&protocol.Ready{}, protocol.Options{Version: protocol.Version})
	errs := remote.Each(f.Nodes, func(_ int, n nodeops.NodeFacts) error {
		_, err := s.OnNode(ctx, nodeops.Host{Config: f.Config, Facts: n}, nodeops.OnNode{Args: ready})
		return err
	})
	for i, err := range errs {
		if err != nil {
			return msg.Error{Msg: msg.M("practice.no-program", "node", f.Nodes[i].Node, "why", engine.Explain(err))}
		}
	}
	return nil
}

// WhyNotStaging is workflows.WhyNotStaging with the cluster file as it is on disk now: a drill lasts for hours, and
// the session has read the file at its start.
func (s *Session) WhyNotStaging(f etcdops.Facts) msg.Msg {
	f.Config.Environment = s.cluster.Environment
	if s.cluster.Path != "" {
		now, _, err := inventory.Load(s.cluster.Path)
		if err != nil {
			return msg.M("practice.revoked.unreadable", "why", engine.Explain(err))
		}
		f.Config.Environment = now.Environment
	}
	return restore.WhyNotStaging(f)
}

// SinceBefore compares what the cluster serves with the snapshot that the run of a tag has taken before it changed
// anything: how many objects there were, and what is not as it was then.
func (s *Session) SinceBefore(ctx context.Context, tag string) (int, objects.Difference, error) {
	f, _, err := s.Diagnose(ctx)
	if err != nil {
		return 0, objects.Difference{}, err
	}
	return s.DiffSince(ctx, f, tag)
}

// DiffSince is SinceBefore for facts that were just collected.
func (s *Session) DiffSince(ctx context.Context, f etcdops.Facts, tag string) (int, objects.Difference, error) {
	if len(f.Nodes) == 0 {
		return 0, objects.Difference{}, msg.Error{Msg: msg.M("copies.silent")}
	}
	h := nodeops.Host{Config: f.Config, Facts: f.Nodes[0]}
	was, err := s.Source(ctx, nodepath.Join(h.Facts.Node, path.Join(h.RunDir(tag), "snapshot.db")))
	if err != nil {
		return 0, objects.Difference{}, err
	}
	before, err := was.Index(ctx)
	if err != nil {
		return 0, objects.Difference{}, fmt.Errorf("reading the snapshot of before: %w", err)
	}
	live, err := s.Source(ctx, Live)
	if err != nil {
		return 0, objects.Difference{}, err
	}
	now, err := ReadLatestIndex(ctx, live)
	if err != nil {
		return 0, objects.Difference{}, fmt.Errorf("reading what the cluster serves: %w", err)
	}
	return len(objects.List(before)), objects.Diff(before, now).Lasting(), nil
}

// LeftSince are the folders that runs have left beside etcd's data since the run of a tag, by node and quoted for a shell.
func (s *Session) LeftSince(tag string) map[string][]string {
	facts, _ := s.prober.peek()
	left := map[string][]string{}
	for _, n := range facts.Nodes {
		for _, aside := range n.Asides {
			if at := strings.LastIndex(aside, "novatui-"); at >= 0 && aside[at+len("novatui-"):] > tag {
				left[n.Node] = append(left[n.Node], remote.Quote(aside))
			}
		}
	}
	return left
}
