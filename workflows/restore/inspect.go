package restore

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/planning"
)

// InspectAll resolves the request's snapshot references and looks into each.
func InspectAll(ctx context.Context, site draft.Site, f etcdops.Facts, r planning.Request, known []nodeops.Snapshot) ([]nodeops.Snapshot, error) {
	if len(r.Snapshots) == 0 {
		return nil, draft.BadRequest(msg.M("request.snapshot"))
	}
	var infos []nodeops.Snapshot
	for _, ref := range r.Snapshots {
		holders := holdersOf(f, ref)
		if len(holders) == 0 {
			return nil, draft.BadRequest(msg.M("request.snapshot-nowhere", "path", ref.Path))
		}
		for _, node := range holders {
			info, err := site.Inspect(ctx, f, node, ref.Path, slices.Concat(known, infos))
			if err != nil {
				return nil, fmt.Errorf("inspecting snapshot %s on %s: %w", ref.Path, node, err)
			}
			info.Own = isOwnDatabase(f, info)
			infos = append(infos, info)
		}
	}
	return infos, nil
}

// holdersOf lists the nodes that a reference can mean: the one it names, or
// every reachable one on which a copy of that path was found.
func holdersOf(f etcdops.Facts, ref planning.SnapshotRef) []string {
	if ref.Node != "" {
		return []string{ref.Node}
	}
	var nodes []string
	for _, n := range f.Nodes {
		has := slices.ContainsFunc(n.Snapshots, func(s nodeops.Snapshot) bool { return s.Path == ref.Path }) ||
			slices.ContainsFunc(f.Copies.List, func(c etcdops.Copy) bool { return c.Node == n.Node && c.Path == ref.Path })
		if n.Reachable && has {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}
