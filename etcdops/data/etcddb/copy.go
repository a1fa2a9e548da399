// Package etcddb reads copies of etcd's data where they lie, and says whose they are, as of
// when, and which of two has what the other lacks.
//
// A copy is judged by what is in it, never by who holds it: a member that serves may serve an
// empty cluster, and data that were set aside may be the newest there are. Everything here works on files
// and plain data. It runs on the operator's machine, and on the nodes, where the files are.
package etcddb

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// Kind is where a copy was found.
type Kind string

// The kinds of copies.
const (
	Member   Kind = "member"   // what a member that answers serves
	Data     Kind = "data"     // the data directory that a member has, or had
	Aside    Kind = "aside"    // a data directory that somebody set aside
	Snapshot Kind = "snapshot" // a snapshot file, or a database that somebody copied
)

// Condition is what is known of a copy's soundness.
type Condition string

// The conditions of a copy. Only Whole may ever be restored from.
const (
	Unread  Condition = ""        // nobody has looked into it
	Whole   Condition = "whole"   // it was read to its end
	Torn    Condition = "torn"    // its end is missing
	Damaged Condition = "damaged" // it was read, and makes no sense
	Growing Condition = "growing" // somebody still writes to it: no copy yet
	// Unreadable is a file that may hold an intact database, but not as it is: encrypted, or mangled by a terminal.
	Unreadable Condition = "unreadable"
)

// Packing names the layers around a database as file extensions do, the innermost first: "tar.zst".
type Packing string

// The commonest packings.
const (
	Plain Packing = ""
	Gzip  Packing = "gz"
	Zstd  Packing = "zst"
	Tar   Packing = "tar.gz"
	Zip   Packing = "zip"
)

// Copy is one copy of a cluster's data.
type Copy struct {
	Node string `json:"node,omitempty"`
	Kind Kind   `json:"kind"`
	// Path is the file: the database itself, also of a data directory. Empty for a member that
	// answers, which is asked.
	Path string `json:"path,omitempty"`
	// Member is set where Path is ARCHIVE#MEMBER, or an archive with identical copies of one database.
	Member    string    `json:"member,omitempty"`
	Packing   Packing   `json:"packing,omitempty"`
	SizeBytes int64     `json:"size_bytes,omitempty"` // of the file as it lies there
	Modified  time.Time `json:"modified,omitzero"`
	// ContentBytes is the size of the database in a packed file, and in any that was looked into.
	ContentBytes int64 `json:"content_bytes,omitempty"`
	// Owner is the name or the id of who owns the file, and Mode is as chmod takes it. Doubt says why
	// somebody else could have written it.
	Owner string `json:"owner,omitempty"`
	Mode  string `json:"mode,omitempty"`
	Doubt Doubt  `json:"doubt,omitzero"`

	Condition Condition `json:"condition,omitempty"`
	Error     string    `json:"error,omitempty"` // why it is not whole, or could not be read
	// Blank means that a member's corrupt database has no trace of any record, so that a rescue could read nothing in it.
	Blank bool `json:"blank,omitempty"`
	// Unreadable is the recognised reason why the file cannot be read as a backup of etcd.
	Unreadable *backupfile.UnreadableError `json:"unreadable,omitempty"`

	Kubernetes Kubernetes `json:"kubernetes,omitzero"`
	// Sealed are the keys without which some objects cannot be read.
	Sealed []Sealed `json:"sealed,omitempty"`
	// Auth is the state of etcd's authentication in it.
	Auth Auth `json:"auth,omitzero"`
	// Beside is what was saved with a snapshot.
	Beside Beside `json:"beside,omitzero"`
	// Revision is the last one in it, and Compacted up to where its history was dropped.
	Revision  int64 `json:"revision,omitempty"`
	Compacted int64 `json:"compacted,omitempty"`
	// LeaseRevision is the revision of the middle one of the LastLeases.
	LeaseRevision int64 `json:"lease_revision,omitempty"`
	// Keys are those that exist at Revision.
	Keys int64 `json:"keys,omitempty"`
	// Applied is the last entry of the raft log that is in it, and Term is that entry's. A member's log
	// goes further than its database.
	Applied uint64 `json:"applied,omitempty"`
	Term    uint64 `json:"term,omitempty"`
	// Version is the release whose form of data it has, from 3.6 on ("3.6.0").
	Version string `json:"version,omitempty"`
	// ClusterVersion is the minor version of etcd that all members had ("3.5.0").
	ClusterVersion string `json:"cluster_version,omitempty"`
	// HasChecksum means that it ends with etcd's SHA-256, and that this is correct. A copied database has none.
	HasChecksum bool `json:"has_checksum,omitempty"`
	// PeerURLs are those of the members that it knows.
	PeerURLs []string `json:"peer_urls,omitempty"`
	// Members is its member list, whose IDs identify its history.
	Members []ListedMember `json:"members,omitempty"`
	Distro  Distro         `json:"distro,omitzero"`
}

// ListMemberIDs returns the IDs of Members.
func (c Copy) ListMemberIDs() (ids []string) {
	for _, m := range c.Members {
		ids = append(ids, m.ID)
	}
	return ids
}

// File returns Path without the member of an archive.
func (c Copy) File() string { return FileOf(c.Path, c.Member) }

// Stamp identifies a file by its path, size and modification time.
func (c Copy) Stamp() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %d %s", c.SizeBytes, c.Modified.UnixNano(), c.File()))
	return hex.EncodeToString(sum[:8])
}

// Moment returns the time of the data: by its content, or else by a name of K3s or RKE2, or else by its file.
func (c Copy) Moment() time.Time {
	if !c.Kubernetes.AsOf.IsZero() {
		return c.Kubernetes.AsOf
	}
	// A download changes the file's time. A later number than that is not a time at all.
	if named, ok := ParseSnapshotTime(c.File()); ok && named.Before(c.Modified) {
		return named
	}
	return c.Modified
}

// stampedName matches the time in the names that novatui and the vendor give to snapshots.
var stampedName = regexp.MustCompile(`[0-9]{4}-[0-9]{2}-[0-9]{2}_[0-9]{6}`)

// DateTaking returns when a snapshot was taken, if its name and its file agree on that: a name has no time zone, and a
// download changes the file's time. Otherwise it returns Moment, as it does for data that was stale when it was saved,
// which must not look new.
func (c Copy) DateTaking() time.Time {
	const saving, stale = 10 * time.Minute, time.Hour
	for _, zone := range []*time.Location{time.UTC, time.Local} {
		named, err := time.ParseInLocation("2006-01-02_150405", stampedName.FindString(path.Base(c.File())), zone)
		if err == nil && c.Modified.Sub(named).Abs() < saving && named.Sub(c.Moment()) < stale {
			return named
		}
	}
	return c.Moment()
}

// HasOldLeases reports whether the file is clearly younger than its last Lease. Kubernetes was down then, the member
// was stale, or the file is a copy. AsOf is then only the earliest time at which the snapshot can have been taken.
func (c Copy) HasOldLeases() bool {
	const renewal = 10 * time.Second
	return !c.Kubernetes.AsOf.IsZero() && c.Modified.Sub(c.Kubernetes.AsOf) > 2*renewal
}

// FileOf returns ARCHIVE of a path ARCHIVE#MEMBER, and any path as it is where member is empty.
func FileOf(path, member string) string {
	if member == "" {
		return path
	}
	return strings.TrimSuffix(path, "#"+member)
}

// Kubernetes says which Kubernetes data belong to, and as of when. All of it survives a restore.
type Kubernetes struct {
	// UID and Created are those of the namespace kube-system, which is as old as its cluster.
	UID     string    `json:"uid,omitempty"`
	Created time.Time `json:"created,omitzero"`
	// AsOf is when a part of Kubernetes last said that it lives. Every kubelet does each ten
	// seconds, so this is when the data were last served, by the clocks of the nodes.
	AsOf time.Time `json:"as_of,omitzero"`
	// Orphaned means that Kubernetes has written here, but kube-system is missing. An API server that keeps
	// running while etcd loses its data leaves that: it renews leases, and takes the namespaces from its cache.
	Orphaned bool `json:"orphaned,omitempty"`
	// Kubeadm means that the ConfigMap kubeadm-config exists, which kubeadm init writes and no API server does.
	Kubeadm bool `json:"kubeadm,omitempty"`
	// Absent means that all keys of a running member were listed, and none is a valid kube-system.
	Absent bool `json:"absent,omitempty"`
}

// Known reports whether it was Kubernetes' data at all.
func (k Kubernetes) Known() bool { return k.UID != "" }
