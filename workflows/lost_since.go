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
