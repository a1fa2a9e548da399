// Package snapshotview declares what the wizard's Snapshots tab needs from the program, and the data that crosses that
// boundary. app/backend/snapshotbrowser implements it.
package snapshotview

import (
	"context"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Source does what the `novatui snapshot` commands do. It prints nothing, and writes nothing to the cluster.
type Source interface {
	// ListSnapshots returns the snapshots on the nodes, and those that were saved to the working directory.
	ListSnapshots(ctx context.Context) (Listing, error)
	// SaveSnapshot saves and verifies a snapshot in the working directory.
	SaveSnapshot(ctx context.Context) (Verification, error)
	// VerifySnapshot checks one file. The error says that it could not be read, so that nothing is known.
	VerifySnapshot(ctx context.Context, f File) (Verification, error)
	// CompareSnapshot returns what has changed in the live data since a snapshot.
	CompareSnapshot(ctx context.Context, f File) (Changes, error)
	// ReadObject returns an object as a snapshot has it. The values of a Secret are masked unless reveal is set.
	ReadObject(ctx context.Context, f File, id kubeobject.Object, reveal bool) (Manifest, error)
	// ReadLiveObject is ReadObject for the live data, by Manifest.Key. The YAML is empty if the object is gone.
	ReadLiveObject(ctx context.Context, id kubeobject.Object, key string, reveal bool) (Manifest, error)
	// WriteObjects saves these objects and no others, in one YAML file for each namespace and cluster-scoped object.
	// With their Namespace, those that controllers recreate and finished Jobs are left out.
	WriteObjects(ctx context.Context, f File, ids []kubeobject.Object) ([]Export, error)
	// SearchAuditLogs returns who deleted or changed an object, as `novatui who` does. The snapshot supplies its owners.
	SearchAuditLogs(ctx context.Context, f File, id kubeobject.Object) (Attribution, error)
	// ListLostChanges returns what people changed after a snapshot, which was taken between since and written. The
	// latter is zero if it is unknown.
	ListLostChanges(ctx context.Context, since, written time.Time) (Attribution, error)
	// ReadHistory replays the members' WALs, and returns the versions of the objects that were written after a snapshot.
	ReadHistory(ctx context.Context, f File, progress Progress) (History, error)
	// WriteVersion saves a YAML file for an object as it was at a revision, as `snapshot get --until` prints it.
	WriteVersion(ctx context.Context, f File, id kubeobject.Object, until int64, progress Progress) (Export, error)
	// FormatCommand returns `novatui ARGS` for this cluster, quoted for a shell. It does not block.
	FormatCommand(args ...string) string
}

// File is a snapshot file. Size and Modified tell it from an earlier file of the same name.
type File struct {
	// Node is empty for a file on this machine.
	Node, Path string
	Size       int64
	Modified   int64 // in Unix nanoseconds
}

// Name returns the file as the commands take it.
func (f File) Name() string { return nodepath.Join(f.Node, f.Path) }

// Listing is the result of a search for snapshots.
type Listing struct {
	Live Live
	// Snapshots has the newest first.
	Snapshots []Snapshot
	// Dir is the directory on this machine that was searched.
	Dir string
	// Warnings name what could not be searched.
	Warnings []msg.Msg
	// SearchedAt is when the nodes were searched.
	SearchedAt time.Time
	// WALsSeen means that it is known where a member's WAL begins, so that a snapshot that is not Continued is too old.
	WALsSeen bool
}

// Live is the data that the cluster serves.
type Live struct {
	Revision, SizeBytes int64
	// Members counts those that respond, and Healthy those of them that pass etcd's health check.
	Members, Healthy int
	// Empty means that it lacks the cluster's objects.
	Empty bool
}

// DescribeLive returns the live data as the facts show it.
func DescribeLive(f etcdops.Facts) Live {
	served, ok := f.Served()
	live := Live{Revision: served.Revision, SizeBytes: served.SizeBytes, Empty: ok && f.LacksObjects(served.Copy)}
	for _, n := range f.Nodes {
		if n.Endpoint.Answers {
			live.Members++
		}
		if n.Endpoint.Healthy {
			live.Healthy++
		}
	}
	return live
}

// Snapshot is a file, or identical files on several nodes.
type Snapshot struct {
	// Copy describes the first of Files.
	Copy  etcdops.Copy
	Files []File
	// Since counts the changes in the live data since the snapshot. It is nil where they were not compared.
	Since *objects.Counts
	// Foreign means that it is of another Kubernetes cluster than the live data.
	Foreign bool
	// Continued means that a member's WAL reaches back to it. Only a replay verifies that.
	Continued bool
}

// Verification is what `snapshot verify` says of a file.
type Verification struct {
	File  File
	Valid bool
	Notes []msg.Msg
}

// ChangeType is what has happened to an object since a snapshot.
type ChangeType int

// The types of changes.
const (
	Deleted ChangeType = iota
	Changed
	Added
)

// Change is an object that differs between a snapshot and the live data.
type Change struct {
	Object kubeobject.Object
	Type   ChangeType
}

// MaxChanges bounds Changes.List.
const MaxChanges = 20_000

// Changes is what has happened since a snapshot, without Events and Leases.
type Changes struct {
	// List has the deleted objects first, so that they are the last to be left out.
	List   []Change
	Counts objects.Counts
	// Omitted counts the changes beyond MaxChanges.
	Omitted int
}

// Manifest is an object as YAML.
type Manifest struct {
	YAML   string
	Secret bool
	// Key is the one in etcd. Only ReadObject sets it.
	Key string
}

// Note is a line of advice, and the command that it leads up to, if any.
type Note struct {
	Text    msg.Msg
	Command string
}

// Attribution is what the audit logs say about an object.
type Attribution struct {
	// Summary is the answer, and Searched says on what it is based.
	Summary, Searched []msg.Msg
	// Uncertain is a heading and the changes that a snapshot may or may not have.
	Uncertain []msg.Msg
	// Next leads up to Commands, which restore the object. It may be zero.
	Next     msg.Msg
	Commands []string
}

// Export is the result of one `snapshot get`.
type Export struct {
	// Object is the Namespace for several objects in it.
	Object kubeobject.Object
	// Written counts the objects in the file. Wanted counts those that were asked for; zero for all of a Namespace.
	Written, Wanted int
	// Until is the revision up to which the snapshot was replayed; zero if it was not.
	Until int64
	// Path is empty where no file was written.
	Path      string
	Err       error
	HasSecret bool
	// The notes are those of undelete.Plan. The commands of Steps name Path.
	Missing, Warnings, Changed, Skipped, Recreated, Steps []Note
}
