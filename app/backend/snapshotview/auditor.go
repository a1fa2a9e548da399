package snapshotview

import (
	"context"
	"time"
)

// Auditor tells the review of a restore whose changes it discards.
type Auditor interface {
	// ListLostChanges returns what people changed after a snapshot, which was taken between since and written. The
	// latter is zero if it is unknown.
	ListLostChanges(ctx context.Context, since, written time.Time) (Attribution, error)
}
