package planning

import "github.com/novatui/novatui/etcdops/data/objects"

// Discarded is what the WALs have after the point in time that a restore returns to.
type Discarded struct {
	// Revision is the last one that the WALs reach.
	Revision int64 `json:"revision"`
	// Counts is what the restore does to the objects of that revision, and Named has the first of each list.
	Counts objects.Counts     `json:"counts,omitzero"`
	Named  objects.Difference `json:"named,omitzero"`
	// Uncompared means that there were too many keys, so that the objects are unknown.
	Uncompared bool `json:"uncompared,omitempty"`
}
