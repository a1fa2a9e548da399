package workflows

import (
	"time"

	"github.com/novatui/novatui/workflows/engine"
)

// LostSince returns the time after which a plan discards all writes; false if it restores no snapshot. It reads the
// plan's own statement of the loss, which plans of every version have.
func LostSince(p engine.Plan) (time.Time, bool) {
	for _, loss := range p.Lost {
		if text, ok := loss.Args["time"].(string); ok && (loss.ID == "restore.lost" || loss.ID == "restore.lost.counted") {
			at, err := time.Parse(time.DateTime+" MST", text)
			return at, err == nil && !at.IsZero()
		}
	}
	return time.Time{}, false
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
