package lineage

import (
	"slices"
	"strconv"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// foundingTerm is that of the entries which a restore or a bootstrap writes. The first election ends it.
const foundingTerm = 1

func formatID(id uint64) string { return strconv.FormatUint(id, 16) }

// ListMembers returns the IDs of the members that the WALs show. It leaves out those of the former cluster, which a
// restore without some nodes adds and removes at once.
func (h *History) ListMembers() (ids []string) {
	for _, change := range h.Log.Changes {
		if id := formatID(change.Member); change.Term == foundingTerm && !change.Votes {
			ids = slices.DeleteFunc(ids, func(other string) bool { return other == id })
		} else {
			ids = append(ids, id)
		}
	}
	for _, w := range h.WALs {
		if w.MemberID != 0 {
			ids = append(ids, formatID(w.MemberID))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// HasMemberOf reports whether a snapshot lists one of the history's members.
func (h *History) HasMemberOf(snapshot etcddb.Copy) bool {
	return etcdops.ShareMember(h.ListMembers(), snapshot.ListMemberIDs())
}

// BeginsWithRestore reports whether the log is there from its first entry, and has begun with data.
func (h *History) BeginsWithRestore() bool {
	founds := len(h.Log.Changes) > 0 && h.Log.Changes[0].EntryID == raftlog.EntryID{Term: foundingTerm, Index: 1}
	return founds && !h.StartsEmpty()
}

// FindRestore returns the record of the restore that has written the log's first entries. A restore by hand gets the
// same member IDs if it takes the token from the config, so the members must also have started during the run.
func (h *History) FindRestore(restores []ancestry.Restore) (record ancestry.Restore, found bool) {
	members := h.ListMembers()
	for _, r := range slices.Backward(restores) {
		startedInTime := slices.ContainsFunc(h.WALs, func(w *raftlog.WAL) bool {
			return w.FindFirst() == 1 && w.Begun != 0 && !w.Begun.IsAfter(raftlog.NewStamp(r.StartedBy))
		})
		if startedInTime && !r.StartedBy.IsZero() && etcdops.ShareMember(r.Founded, members) {
			return r, h.BeginsWithRestore()
		}
	}
	return record, false
}

// HasLeftBehind reports whether a snapshot is of other members than the history's, whose later writes the cluster has
// given up: by a rollback, or by a restore of earlier data. Without a record, it shows in that the history's members
// have started again since the snapshot was taken.
func (h *History) HasLeftBehind(snapshot etcddb.Copy, restores []ancestry.Restore) bool {
	members, theirs := h.ListMembers(), snapshot.ListMemberIDs()
	if len(theirs) == 0 || etcdops.ShareMember(members, theirs) {
		return false
	}
	_, isAncestor := ancestry.FindFork(restores, members, theirs)
	taken := snapshot.Kubernetes.AsOf
	return isAncestor || etcdops.WasRolledBack(restores, theirs) || !taken.IsZero() && h.findStarted().IsAfter(raftlog.NewStamp(taken))
}
