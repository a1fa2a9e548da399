package backend

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// Offline is a Backend that shows a saved diagnosis. Its plans can be read, and nothing can be run.
type Offline interface {
	Backend
	// Recording answers at once.
	Recording() Recording
}

// Recording describes a saved diagnosis.
type Recording struct {
	At time.Time
	// Runs were in progress or unfinished then.
	Runs []engine.RunInfo
	// Difference is what was concluded then, if this version concludes otherwise.
	Difference msg.Msg
}
