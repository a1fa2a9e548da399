package workflows

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// AssessRecovery returns how a procedure is expected to keep writes that its snapshot lacks, or "". source is that
// snapshot; while none is chosen it is zero, and any usable one counts. Only the plan shows which method gets furthest.
func AssessRecovery(f etcdops.Facts, v etcdops.Verdict, p nodeops.Procedure, source nodeops.Snapshot) etcdops.Recovery {
	r := v.Recommended
	switch {
	case p == nodeops.ProcedureRebuild && f.FullBackupContinued && !v.Quorum.Holds: // Beside a quorum the snapshot is not used.
		return etcdops.RecoveryReplay
	case p != nodeops.ProcedureRestore:
		return ""
	case r.Procedure == p && r.Recovery != "":
		return r.Recovery
	case v.State != etcdops.ClusterQuorumLost && r.Procedure != nodeops.ProcedureSalvage:
		return ""
	}
	sources := []nodeops.Snapshot{source}
	if source.Path == "" {
		sources = f.Snapshots()
	}
	if slices.ContainsFunc(sources, func(s nodeops.Snapshot) bool { return s.Usable() && (f.CanReplay(s) || f.CanRescue()) }) {
		return etcdops.RecoveryReplay
	}
	return ""
}
