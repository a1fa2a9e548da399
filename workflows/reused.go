package workflows

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// ErrPlanUsed refuses a plan of which an earlier run has already moved data. It matches engine.ErrPlanStale.
var ErrPlanUsed = fmt.Errorf("the plan has already been run: %w", engine.ErrPlanStale)

// checkUnused returns ErrPlanUsed if a run has moved data under the plan's tag. A second run would take those files for
// its own, and the identity does not tell restored data from the data that it has replaced.
func checkUnused(saved Opened, now etcdops.Facts) error {
	var nodes []string
	for _, n := range now.Nodes {
		if hasMovedData(n, saved.Tag) && !hasMovedData(query.Node(saved.Before.Facts, n.Node), saved.Tag) {
			nodes = append(nodes, n.Node)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrPlanUsed, msg.Error{Msg: msg.M("saved-plan.used", "nodes", nodes)})
}

// hasMovedData reports whether a node has data that was renamed under a tag, wholly or in part, or the mark of a
// staged restore whose directory has been swapped in. The mark outlasts a rollback.
func hasMovedData(n nodeops.NodeFacts, tag string) bool {
	has := func(paths []string, ending string) bool {
		return slices.ContainsFunc(paths, func(p string) bool { return strings.HasSuffix(p, tag+ending) })
	}
	return has(n.Asides, "") || has(n.Asides, ".part") || has(n.Kept, ".new.ok") && !has(n.Asides, ".new")
}

// hasRunDir reports whether a run has left its directory under a tag on any node.
func hasRunDir(f etcdops.Facts, tag string) bool {
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return slices.ContainsFunc(n.Runs, func(dir string) bool { return path.Base(dir) == tag })
	})
}
