package planning

import "github.com/novatui/novatui/assets/msg"

// Rescue says how sure a snapshot is that was made from corrupt databases and WALs. It counts objects.
type Rescue struct {
	Exact int `json:"exact"`
	// Unverified have their last value, but no checksum or second copy confirms all of it.
	Unverified int `json:"unverified,omitempty"`
	// FirstUnverified is the lowest mod revision among them.
	FirstUnverified int64 `json:"first_unverified,omitempty"`
	// MayBeOlder may have been changed or deleted in a lost revision.
	MayBeOlder int `json:"may_be_older,omitempty"`
	// MayBeDeleted are from free pages or an older snapshot.
	MayBeDeleted int `json:"may_be_deleted,omitempty"`
	// Lost have no readable value.
	Lost int `json:"lost,omitempty"`
	// LostRevisions counts writes to unknown objects, and LostRanges older holes with an unknown number of objects.
	LostRevisions int64 `json:"lost_revisions,omitempty"`
	LostRanges    int   `json:"lost_ranges,omitempty"`
	// AuthUncertain means that etcd's users and roles may be older, or are missing.
	AuthUncertain bool `json:"auth_uncertain,omitempty"`
	// Complete means that the cluster has acknowledged no write after the snapshot's revision.
	Complete bool `json:"complete,omitempty"`
	// Keys are those of the first objects that are not exact, the worst first.
	Keys []string `json:"keys,omitempty"`
	// Report is the file of the operator's machine that lists every object.
	Report string `json:"report"`
}

// ListDoubts returns a label for each count of what is not exact.
func (r Rescue) ListDoubts() (doubts []msg.Msg) {
	add := func(n int64, label msg.Msg) {
		if n > 0 {
			doubts = append(doubts, label)
		}
	}
	add(int64(r.Unverified), msg.M("rescue.count.unverified", "count", r.Unverified))
	add(int64(r.MayBeOlder), msg.M("rescue.count.older", "count", r.MayBeOlder))
	add(int64(r.MayBeDeleted), msg.M("rescue.count.deleted", "count", r.MayBeDeleted))
	add(int64(r.Lost), msg.M("rescue.count.lost", "count", r.Lost))
	add(r.LostRevisions, msg.M("rescue.count.revisions", "n", r.LostRevisions))
	add(int64(r.LostRanges), msg.M("rescue.count.ranges", "n", r.LostRanges))
	if r.AuthUncertain {
		doubts = append(doubts, msg.M("rescue.count.auth"))
	}
	return doubts
}

// ListCounts is ListDoubts after the number of exact objects.
func (r Rescue) ListCounts() []msg.Msg {
	return append([]msg.Msg{msg.M("rescue.count.exact", "count", r.Exact)}, r.ListDoubts()...)
}
