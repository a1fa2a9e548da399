package rollforward

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// SelectSnapshotChecks returns the findings about a plan's snapshot. They must pass before it is replayed, because the
// new file would hide what they are about.
func SelectSnapshotChecks(findings []engine.Finding) []engine.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f engine.Finding) bool { return !strings.HasPrefix(f.ID, "snapshot-") })
}

// BuildRequest returns the request to restore the new snapshot.
func (r Result) BuildRequest(gone []string, overrides map[string]string) workflows.Request {
	return workflows.Request{
		Procedure: etcdops.ProcedureRestore, Gone: gone, Overrides: overrides, Replay: r.Replay, Rescue: r.Rescue,
		Snapshots: []workflows.SnapshotRef{{Node: etcdops.LocalNode, Path: r.Path}},
	}
}
