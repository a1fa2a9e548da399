package snapshotview

import (
	"context"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// Progress is called, outside Update, with the number of WAL entries that are replayed.
type Progress func(done, total uint64)

// MaxVersions bounds the versions of one object. The oldest are left out.
const MaxVersions = 200

// History is what the WALs have after a snapshot.
type History struct {
	// Changes lists each object by its last version, also one that was both created and deleted.
	Changes
	// Versions has the newest first.
	Versions map[kubeobject.Object][]Version
	// Revision is the last one that the WALs reach. Unless Complete, there may be later writes.
	Revision int64
	Complete bool
	// Notes say which WALs were read.
	Notes  []Note
	Values VersionReader
}

// VersionReader holds the content of a History's versions.
type VersionReader interface {
	// ReadVersion is Source.ReadObject for a version that is no deletion.
	ReadVersion(ctx context.Context, id kubeobject.Object, v Version, reveal bool) (Manifest, error)
	// Close frees their disk space.
	Close()
}

// Event is how a version came about.
type Event string

// The events. EventOriginal is the version that the snapshot has.
const (
	EventOriginal    Event = "original"
	EventCreated     Event = "created"
	EventModified    Event = "modified"
	EventTerminating Event = "terminating"
	EventDeleted     Event = "deleted"
)

// Version is an object as one write has left it.
type Version struct {
	Event    Event
	Revision int64
	// Time is the last known one before the write, and zero if there is none.
	Time time.Time
	// Until is the revision at which to read this version.
	Until int64
}
