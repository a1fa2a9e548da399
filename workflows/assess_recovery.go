package workflows

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
)

// AssessRecoveries returns the recoveries that are offered beside a procedure, because they may keep writes that its
// snapshot lacks. source is that snapshot; while none is chosen it is zero, and any usable one counts.
func AssessRecoveries(f etcdops.Facts, v etcdops.Verdict, p etcdops.Procedure, source etcdops.Snapshot) (offered []etcdops.Recovery) {
	r := v.Recommended
	if p == etcdops.ProcedureRebuild && f.FullBackupContinued && !v.Quorum.Holds { // Beside a quorum the snapshot is not used.
		return []etcdops.Recovery{etcdops.RecoveryReplay}
	}
	if p != etcdops.ProcedureRestore {
		return nil
	}
	if isReplayOffered(f, v, source) {
		offered = append(offered, etcdops.RecoveryReplay)
	}
	// Also beside a replay: the pages may go further than the WALs.
	if r.Procedure == etcdops.ProcedureRestore && (r.Recovery == etcdops.RecoveryRescue || f.CanRescue()) {
		offered = append(offered, etcdops.RecoveryRescue)
	}
	return offered
}

// isReplayOffered reports whether a restore would discard writes that WALs have, and that no member can serve any more.
// Where a salvage is recommended, the other members' WALs may have writes that the survivor lacks.
func isReplayOffered(f etcdops.Facts, v etcdops.Verdict, source etcdops.Snapshot) bool {
	r := v.Recommended
	isRecommended := r.Procedure == etcdops.ProcedureRestore && r.Recovery == etcdops.RecoveryReplay
	if !isRecommended && v.State != etcdops.ClusterQuorumLost && r.Procedure != etcdops.ProcedureSalvage {
		return false
	}
	if source.Path != "" {
		return f.CanReplay(source)
	}
	return isRecommended || slices.ContainsFunc(f.Snapshots(), func(s etcdops.Snapshot) bool { return s.Usable() && f.CanReplay(s) })
}
