package nodeops

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
)

// Snapshot is a backup on a node, from the probe that lists it to the step that restores it. Each stage fills in more
// fields: the probe those of a directory listing, the agent's search the content, and the inspection for a plan the
// checksums. A field that no stage has filled is zero.
type Snapshot struct {
	Node string `json:"node"`
	Path string `json:"path"`
	// Member is set where Path is ARCHIVE#MEMBER.
	Member    string    `json:"member,omitempty"`
	SizeBytes int64     `json:"size_bytes"`
	Modified  time.Time `json:"modified"`
	Archive   bool      `json:"archive"` // compressed, or in an archive
	// Doubt says why another user could have written it.
	Doubt SnapshotDoubt `json:"doubt,omitzero"`
	// NovaVersion, KubernetesVersion and TakenAt are from a file name of the vendor's form.
	NovaVersion       string    `json:"nova_version,omitempty"`
	KubernetesVersion string    `json:"kubernetes_version,omitempty"`
	TakenAt           time.Time `json:"taken_at"` // local time of the node that saved it

	// From the search.

	Kind      etcddb.Kind      `json:"kind,omitempty"`
	Condition etcddb.Condition `json:"condition,omitempty"`
	// Packing is the form of an Archive. Plans of earlier versions have a .tar.gz without it.
	Packing      etcddb.Packing `json:"packing,omitempty"`
	ContentBytes int64          `json:"content_bytes"` // of the database inside
	AsOf         time.Time      `json:"as_of,omitzero"`
	Revision     int64          `json:"revision"`
	TotalKeys    int64          `json:"total_keys"`
	Version      string         `json:"version,omitempty"` // storage version, from 3.6 on
	// ClusterUID is that of the namespace kube-system in it.
	ClusterUID string `json:"cluster_uid,omitempty"`
	// ClusterVersion is the minor version of etcd that wrote it ("3.5.0").
	ClusterVersion string `json:"cluster_version,omitempty"`
	// HasChecksum means that it ends with etcd's SHA-256, and that this is correct.
	HasChecksum bool `json:"has_checksum,omitempty"`
	// Distro is what the restore of K3s, RKE2 or k0s depends on.
	Distro etcddb.Distro `json:"distro,omitzero"`
	// PeerURLs are those of the members in it, which identify its cluster.
	PeerURLs []string `json:"peer_urls,omitempty"`
	// Foreign means that it is of another Kubernetes than this cluster's backups, on other addresses.
	Foreign bool `json:"-"`
	// Lacks is the changes that the newest data has and the snapshot does not.
	Lacks etcddb.Only `json:"lacks,omitzero"`
	// MemberIDs identify its history, and Descent relates that to the members'.
	MemberIDs []string       `json:"member_ids,omitempty"`
	Descent   etcddb.Descent `json:"descent,omitempty"`
	// WrittenAt is set only in the plans of earlier versions.
	//
	// Deprecated: use Descent.
	WrittenAt time.Time `json:"written_at,omitzero"`

	// From the inspection.

	SHA256        string `json:"sha256"` // of the file
	ContentSHA256 string `json:"content_sha256"`
	// Hash is verified by novatui, because snapshot status does not do that.
	Hash SnapshotHash `json:"hash"`
	// EtcdSum is the SHA-256 that etcd appended to the database, in hexadecimal, if it is correct.
	EtcdSum string `json:"etcd_sum,omitempty"`
	// CopiedDB means that the size is a multiple of 512, as for a copied database but rarely a truncated snapshot.
	CopiedDB bool `json:"copied_db"`
	// Own means that it is the database of the node's member, which a restore reads once etcd is stopped.
	Own bool `json:"own,omitempty"`
	// Pair is the archive that OpenShift saved with it.
	Pair Pair `json:"pair,omitzero"`
	// Error is why it cannot be read. Why explains that to the user, where the agent has inspected the file.
	Error string  `json:"error,omitempty"`
	Why   msg.Msg `json:"why,omitzero"`
}

// NewSnapshot returns a Snapshot with the fields that can be derived from its path.
func NewSnapshot(node, file string) Snapshot {
	s := Snapshot{Node: node, Path: file, Archive: IsArchive(file)}
	if name, ok := ParseSnapshotName(path.Base(file)); ok {
		s.NovaVersion, s.KubernetesVersion, s.TakenAt = name.NovaVersion, name.KubernetesVersion, name.TakenAt
	} else if takenAt, ok := etcddb.ParseSnapshotTime(file); ok {
		s.TakenAt = takenAt
	}
	return s
}

// ApplyCopy fills in what the agent has read from a backup, in a search or an inspection.
func ApplyCopy(s *Snapshot, c etcddb.Copy) {
	s.Member, s.SizeBytes, s.Modified = c.Member, c.SizeBytes, c.Modified
	s.Kind, s.Condition, s.Packing, s.Archive = c.Kind, c.Condition, c.Packing, c.Packing != etcddb.Plain
	s.ContentBytes, s.AsOf, s.Revision, s.TotalKeys = c.ContentBytes, c.Kubernetes.AsOf, c.Revision, c.Keys
	s.Version, s.PeerURLs = remote.Clean(c.Version), addURLs(nil, c.PeerURLs)
	s.ClusterVersion, s.HasChecksum, s.Distro = remote.Clean(c.ClusterVersion), c.HasChecksum, c.Distro.Clean()
	s.ClusterUID, s.MemberIDs = remote.Clean(c.Kubernetes.UID), ListMemberIDs(CleanMembers(c.Members))
}

// File returns Path without the member of an archive.
func (s Snapshot) File() string { return etcddb.FileOf(s.Path, s.Member) }

// Trusted reports whether only root and etcd's own user could have written it.
func (s Snapshot) Trusted() bool { return s.Doubt.Reason == "" }

// Time returns the snapshot's time, taken from its content, or else its name, or else its modification time.
func (s Snapshot) Time() time.Time {
	if !s.AsOf.IsZero() {
		return s.AsOf
	}
	if !s.TakenAt.IsZero() {
		return s.TakenAt
	}
	return s.Modified
}

// Usable reports whether the snapshot is intact or has not been read yet.
func (s Snapshot) Usable() bool {
	return s.Condition == etcddb.Whole || s.Condition == etcddb.Unread
}

// SortSnapshots sorts snapshots as they are offered: intact, unread, untrusted, foreign, unusable, and by CompareRecency
// within each.
func SortSnapshots(files []Snapshot) {
	rank := func(s Snapshot) int {
		switch {
		case !s.Usable():
			return 4
		case s.Foreign:
			return 3
		case !s.Trusted():
			return 2
		case s.Condition == etcddb.Unread:
			return 1
		}
		return 0
	}
	byRecency := CompareRecency(files, func(s Snapshot) Recency {
		return Recency{Descent: s.Descent, AsOf: s.Time(), Revision: s.Revision, Saved: s.Modified}
	})
	slices.SortStableFunc(files, func(a, b Snapshot) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), byRecency(a, b), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Path, b.Path))
	})
}
