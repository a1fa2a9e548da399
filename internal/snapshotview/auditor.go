package snapshotview

import (
	"context"
	"time"
)

// Auditor tells the review of a restore whose changes it discards.
type Auditor interface {
	// ListRecentChanges returns what people changed, as `novatui who --since` does.
	ListRecentChanges(ctx context.Context, since time.Time) (Attribution, error)
}
