package workflows

import (
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
)

// LostSince returns the time after which a plan discards all writes; false if it restores no snapshot, or loses nothing.
func LostSince(p engine.Plan) (time.Time, bool) {
	loss := p.Loss
	if loss.Kind == "" {
		loss = dataloss.ConvertEarlier(p.Lost)
	}
	return loss.After, !loss.After.IsZero() && p.Undoes == "" && p.Procedure != string(nodeops.ProcedureRejoin) && p.Procedure != string(nodeops.ProcedureSalvage)
}

// SnapshotWrittenAt returns when the file that a plan restores was last written, or zero if that is unknown. The
// snapshot has no later write. It may have some after LostSince, which comes from its leases and so is early.
func SnapshotWrittenAt(p engine.Plan) time.Time {
	o, err := Open(p)
	if err != nil || len(o.Before.Snapshots) == 0 || o.Before.Snapshots[0].Own { // a member may still write to its database
		return time.Time{}
	}
	return o.Before.Snapshots[0].Modified
}
