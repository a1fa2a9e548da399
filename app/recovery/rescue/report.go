package rescue

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/novatui/novatui/internal/text/untrusted"
)

// Status says how a key of the new snapshot compares with the cluster's. The worse, the higher.
type Status int

const (
	// Exact has the cluster's value, mod revision and lease as of the report's revision.
	Exact Status = iota
	// Unverified is the key's last write, but nothing confirms that all of its value is intact.
	Unverified
	// MayBeOlder may have been changed or deleted in a lost revision.
	MayBeOlder
	// MayBeDeleted may be a leftover, whose deletion or later write a compaction has removed.
	MayBeDeleted
	// Lost has no readable value, and is not in the snapshot.
	Lost
)

func (s Status) String() string {
	return [...]string{"exact", "unverified", "may-be-older", "may-be-deleted", "lost"}[s]
}

// Object is a key and what has become of it.
type Object struct {
	Key      string
	Status   Status
	Revision int64
	// Unverified means that its value is, whatever else the status says. Opaque means that, besides, the value has parts
	// that look like garbage, as encrypted and binary data do.
	Unverified, Opaque bool
}

func compareObjects(a, b Object) int {
	rank := func(o Object) int {
		if o.Opaque {
			return 2*int(o.Status) + 1
		}
		return 2 * int(o.Status)
	}
	return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(a.Key, b.Key))
}

// Report is what a rescue has found.
type Report struct {
	// Revision is that of the new snapshot, and StoredRevision the last one in any file.
	Revision, StoredRevision int64
	// Objects are sorted by status, the worst first, then opaque ones first, and by key.
	Objects []Object
	// LostRevisions are writes to unknown keys. LostRanges are older, and had an unknown number of objects.
	LostRevisions, LostRanges []Span
	// AuthUncertain means that etcd's users and roles may be older, or are missing.
	AuthUncertain bool
	// ReachesLogEnd means that Revision is that of the log's last entry.
	ReachesLogEnd bool
	// Unused names the files of other histories.
	Unused []string
	// Excess are the members' databases among them that may have later writes.
	Excess []Excess
}

// MarkOutdated notes that the cluster had later writes, which may have changed any object.
func (r *Report) MarkOutdated() {
	for i, o := range r.Objects {
		r.Objects[i].Status = max(o.Status, MayBeOlder)
	}
	slices.SortFunc(r.Objects, compareObjects)
}

// Count returns the number of objects with a status.
func (r Report) Count(status Status) (n int) {
	for _, o := range r.Objects {
		if o.Status == status {
			n++
		}
	}
	return n
}

// CountLostRevisions returns the number of revisions in LostRevisions.
func (r Report) CountLostRevisions() (n int64) {
	for _, s := range r.LostRevisions {
		n += s.Last - s.First + 1
	}
	return n
}

// Write writes a line of tab-separated fields for each object and each lost span. It has no values.
func (r Report) Write(to io.Writer) error {
	w := bufio.NewWriter(to)
	fmt.Fprintln(w, "STATUS\tREVISION\tKEY")
	for _, s := range r.LostRanges {
		fmt.Fprintf(w, "lost-range\t%d-%d\t?\n", s.First, s.Last)
	}
	for _, s := range r.LostRevisions {
		fmt.Fprintf(w, "lost-revisions\t%d-%d\t?\n", s.First, s.Last)
	}
	for _, o := range r.Objects {
		status, key := o.Status.String(), o.Key
		if o.Unverified && o.Status != Unverified {
			status += "," + Unverified.String()
		}
		if o.Opaque {
			status += ",opaque"
		}
		if untrusted.OneLine(key) != key {
			key = strconv.Quote(key)
		}
		fmt.Fprintf(w, "%s\t%d\t%s\n", status, o.Revision, key)
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("writing the rescue's report: %w", err)
	}
	return nil
}
