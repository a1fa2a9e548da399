package etcdops

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// CopiesFacts is what is known of all copies of the data: what members serve, and what lies on the
// nodes.
type CopiesFacts struct {
	// LookedAt is when the nodes were searched; zero where they were not.
	LookedAt time.Time `json:"looked_at,omitzero"`
	// Took is how long that search took, with the comparisons.
	Took Millis `json:"took_ms,omitempty"`
	// List is in the order of SortCopies. Of one node, the member that answers stands for its data directory.
	List []Copy `json:"list,omitempty"`
	// Unseen are the nodes that could not be searched, with the reason in the reader's words.
	Unseen map[string]string `json:"unseen,omitempty"`
	// Unsearched are, by node, the directories in which the search is incomplete: they may hold more backups.
	Unsearched map[string][]string `json:"unsearched,omitempty"`
	// Failed are the sources that failed a restore or a salvage and are unchanged, where they are now.
	Failed []FailedSource `json:"failed,omitempty"`
	// LocalDirs are the directories of the operator's machine that were searched, because snapshots were saved there.
	LocalDirs []string `json:"local_dirs,omitempty"`
	// Stored has the member lists in the nodes' WALs. They are read only while no member is healthy.
	Stored map[string]StoredMembers `json:"stored_members,omitempty"`
	// Restores are the records of the runs that have restored the cluster, the oldest first.
	Restores []ancestry.Restore `json:"restores,omitempty"`
	// Stamp stands for the failed runs and the files that were known at the search, which is repeated when it changes.
	Stamp string `json:"-"`
}

// Copy is one copy, and how it lies to the reference: what a quorum serves, or else the newest.
type Copy struct {
	etcddb.Copy
	// Reference says that the others were compared with this one.
	Reference bool            `json:"reference,omitempty"`
	To        etcddb.Relation `json:"to,omitzero"`
	// Instead is what happens to the objects where this copy takes the place of that one.
	Instead objects.Counts `json:"instead,omitzero"`
	// Mark is what the node's member was when this was its copy: another one has other data.
	Mark string `json:"mark,omitempty"`
	// Edits are set for a member with changes that the serving cluster lacks, if the objects of both could be read.
	Edits *Edits `json:"edits,omitempty"`
	// Descent is how it relates to the history that the members have run last.
	Descent etcddb.Descent `json:"descent,omitempty"`
	// WrittenAt is set only in the plans of earlier versions.
	//
	// Deprecated: use Descent.
	WrittenAt time.Time `json:"written_at,omitzero"`
	// Empty means that it is intact and lacks the cluster's objects; see Facts.FindLoss.
	Empty bool `json:"empty,omitempty"`
	// ArchivedUntil is the time of the last copy to the WAL archive that continues a snapshot on the operator's machine.
	ArchivedUntil time.Time `json:"archived_until,omitzero"`
	// CurrentAt is a time before which the cluster acknowledged no write that the snapshot lacks.
	// Only the machine that has saved it knows one.
	CurrentAt time.Time `json:"current_at,omitzero"`
	// ReadLate means that the search had no time for it, and a plan has read it. A comparison would time out too.
	ReadLate bool `json:"read_late,omitempty"`
}

// Saved is what the name of a snapshot says, where it is of the vendor's form.
func (c Copy) Saved() (nodeops.SnapshotName, bool) {
	return nodeops.ParseSnapshotName(path.Base(c.Path))
}

// DateWrites returns the latest time up to which the copy is known to have the cluster's writes, or zero. It does not
// order copies, because most have only their Leases to go by.
func (c Copy) DateWrites() time.Time {
	if c.Descent == etcddb.OfOther { // It was current only in a history that lacked the members' last writes.
		return c.Kubernetes.AsOf
	}
	return nodeops.Latest(c.Kubernetes.AsOf, c.CurrentAt)
}

// IsMemberData reports whether it is a member's copy, which goes when the member changes. Other files stay as they are.
func (c Copy) IsMemberData() bool { return c.Kind == etcddb.Member || c.Kind == etcddb.Data }

// MarkMember changes when a node's member serves, stops, or gets other data.
func MarkMember(n nodeops.NodeFacts) string {
	e := n.Endpoint
	return fmt.Sprintf("%t %s %s %t", e.Answers, e.ClusterID, e.MemberID, n.Data.HasDB)
}

// Reference is the copy with which the others were compared; ok is false where there is none.
func (c CopiesFacts) Reference() (Copy, bool) {
	return lists.Find(c.List, func(c Copy) bool { return c.Reference })
}

// Of is the member's own copy on a node: what it serves, or what lies in its data directory.
func (c CopiesFacts) Of(node string) (Copy, bool) {
	return lists.Find(c.List, func(c Copy) bool { return c.Node == node && c.IsMemberData() })
}

func PortsOf(urls []string) []string {
	var ports []string
	for _, one := range urls {
		if u, err := url.Parse(one); err == nil && u.Port() != "" {
			ports = append(ports, u.Port())
		}
	}
	return ports
}

// AddServedCopy adds what a node's member serves. Its data directory holds the same, a moment later.
func AddServedCopy(n nodeops.NodeFacts, found []Copy) []Copy {
	e := n.Endpoint
	for i := range found {
		if found[i].Kind == etcddb.Data && n.Env.Volume.Unmounted { // the member does not see that directory
			found[i].Kind = etcddb.Aside
		}
		if found[i].IsMemberData() {
			found[i].Mark = MarkMember(n)
		}
	}
	if !e.Answers {
		return found
	}
	var file Copy
	found = slices.DeleteFunc(found, func(c Copy) bool {
		if c.Kind == etcddb.Data {
			file = c
		}
		return c.Kind == etcddb.Data
	})
	return append(found, Copy{Mark: MarkMember(n), Copy: etcddb.Copy{
		Node: n.Node, Kind: etcddb.Member, Condition: etcddb.Whole, Kubernetes: e.Kubernetes,
		Revision: e.Revision, Compacted: max(file.Compacted, e.CompactRevision), SizeBytes: e.DBSize, Applied: e.Applied, Term: e.RaftTerm,
		Sealed: file.Sealed, LeaseRevision: file.LeaseRevision, Distro: file.Distro,
	}})
}

// SortCopies puts the newest first (nodeops.CompareRecency). Copies that could not be read come last.
func SortCopies(list []Copy) {
	byRecency := nodeops.CompareRecency(list, func(c Copy) nodeops.Recency {
		return nodeops.Recency{Descent: c.Descent, AsOf: c.Moment(), Revision: c.Revision, Saved: c.Modified}
	})
	slices.SortStableFunc(list, func(a, b Copy) int {
		if whole := a.Condition == etcddb.Whole; whole != (b.Condition == etcddb.Whole) {
			if whole {
				return -1
			}
			return 1
		}
		return cmp.Or(byRecency(a, b), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Path, b.Path))
	})
}

// A search reads for seconds only, but the guards of a restore go by its result. So a large backup gets its content
// from the inspection, which has no such limit.

// IsUnread reports whether the search has listed a backup, but had no time to read it.
func (c CopiesFacts) IsUnread(node, path string) bool { return c.FindUnread(node, path) >= 0 }

func (c CopiesFacts) FindUnread(node, path string) int {
	return slices.IndexFunc(c.List, func(one Copy) bool {
		return one.Node == node && one.Path == path && !one.IsMemberData() && one.Condition == etcddb.Unread && one.Error == ""
	})
}

// Served is what the cluster serves now, as a copy: by the member that has the most of it.
func (f Facts) Served() (Copy, bool) {
	var best nodeops.NodeFacts
	for _, n := range f.Nodes {
		if n.Endpoint.Answers && (best.Node == "" || n.Endpoint.Revision > best.Endpoint.Revision) {
			best = n
		}
	}
	if best.Node == "" {
		return Copy{}, false
	}
	return AddServedCopy(best, nil)[0], true
}
