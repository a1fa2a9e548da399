package rollforward

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// SelectSourceChecks returns the findings about the files that a plan starts from. They must pass before a replay,
// because the new files would hide what they are about. For a rebuild that is all of them: it also copies the nodes'
// archives.
func SelectSourceChecks(plain engine.Plan, findings []engine.Finding) []engine.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f engine.Finding) bool {
		return plain.Procedure != string(nodeops.ProcedureRebuild) && !strings.HasPrefix(f.ID, "snapshot-") && f.ID != "rescue-exact"
	})
}

// BuildRequest returns the request to restore the new snapshot.
func (r Result) BuildRequest(gone []string, overrides map[string]string) planning.Request {
	return planning.Request{
		Procedure: nodeops.ProcedureRestore, Gone: gone, Overrides: overrides, Replay: r.Replay, Rescue: r.Rescue, Caveats: r.Caveats,
		Snapshots: []planning.SnapshotRef{{Node: etcdops.LocalNode, Path: r.Path}},
	}
}

// ReplaceSource returns the request of a restore or a rebuild with the new snapshot in place of the plan's. For a
// rebuild it copies the nodes' archives beside the snapshot.
func (r Result) ReplaceSource(plain workflows.Opened, overrides map[string]string) (planning.Request, error) {
	request := r.BuildRequest(plain.Request.Gone, overrides)
	if plain.Before.Rebuild == nil {
		return request, nil
	}
	request.Procedure = nodeops.ProcedureRebuild
	return request, plain.Before.Rebuild.Backup.CopyArchives(r.Path)
}
