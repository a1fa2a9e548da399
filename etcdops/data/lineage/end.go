package lineage

import (
	"maps"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/internal/majority"
)

// Doubt says why a cluster may have acknowledged writes that a new snapshot lacks. It is zero if there are none.
type Doubt struct {
	Gravity Gravity
	Reason  msg.Msg
}

// Gravity is how much is known about such writes. The worse, the higher.
type Gravity int

const (
	// Unproved means that nothing shows them, and nothing rules them out.
	Unproved Gravity = iota + 1
	// Evident means that a file shows later entries or revisions.
	Evident
	// Unbounded means that they are of another history, so their revisions may be below the snapshot's.
	Unbounded
)

// IsZero reports whether there is no doubt.
func (d Doubt) IsZero() bool { return d.Gravity == 0 }

// Reach is how far a new snapshot has got in a history.
type Reach struct {
	// Base is the index from which on the log was applied, and Last the last one that was.
	Base, Last uint64
	// Members are those that the data names: true for a voter, false for a learner.
	Members map[uint64]bool
}

// CheckEnd returns what the WALs leave open about a new snapshot. Each acknowledged write is in the WALs of a majority
// of the voters, so the log is complete if it was read from another majority, and nothing contradicts that.
func (h *History) CheckEnd(r Reach) Doubt {
	if doubt := h.CheckRivals(); !doubt.IsZero() {
		return doubt
	}
	if end := h.Log.End.Index; r.Last < end {
		return Doubt{Evident, msg.M("replay.gap", "index", r.Last+1, "missing", end-r.Last)}
	}
	for _, w := range slices.Concat(h.WALs, h.set.unassigned) {
		if w.Commit > r.Last && (h.Includes(w) || w.ClusterID == h.FindClusterID()) {
			return Doubt{Evident, msg.M("replay.later-commit", "node", w.Name, "commit", w.Commit, "index", r.Last)}
		}
	}
	voters, known := h.listVoters(r.Members)
	if !known {
		return Doubt{Unproved, msg.M("replay.voters-unknown")}
	}
	intact := countVoters(voters, slices.DeleteFunc(slices.Clone(h.WALs), func(w *raftlog.WAL) bool { return w.EndLost || w.End().Index < r.Base }))
	if !majority.IsReached(intact, len(voters)) {
		return Doubt{Unproved, msg.M("replay.minority", "intact", intact, "members", len(voters))}
	}
	return Doubt{}
}

// CheckRivals returns a doubt if a node has writes of another history that may be the cluster's. That is ruled out only
// for one that is older and has lost its quorum: a restore or a salvage has left its members behind.
func (h *History) CheckRivals() Doubt {
	for _, other := range h.listOthers() {
		if other.hasWrites() && (!h.isNewer(other) || other.mayHaveQuorum(h)) {
			return Doubt{Unbounded, msg.M("replay.rival", "nodes", other.listNodes(h))}
		}
	}
	return Doubt{}
}

// ListStale returns the members that a restore or a salvage has left behind, each with the last index of its WAL. It
// returns none while any other history may be the cluster's.
func (h *History) ListStale() (ends map[string]uint64) {
	if !h.CheckRivals().IsZero() {
		return nil
	}
	ends = map[string]uint64{}
	for _, other := range h.listOthers() {
		for _, w := range other.listOwnWALs(h) {
			if h.isNewer(other) {
				ends[w.Name] = w.End().Index
			}
		}
	}
	return ends
}

// FindSuccessor returns the nodes of a history that has replaced this one and has had writes since, if there is one.
func (h *History) FindSuccessor() (nodes []string) {
	for _, other := range h.listOthers() {
		if other.hasWrites() && other.isNewer(h) && !other.hasDisplaced(h) && !h.mayHaveQuorum(other) {
			return other.listNodes(h)
		}
	}
	return nil
}

// mayHaveQuorum reports whether the members that have not followed a successor may be a majority. A member whose WAL
// was not read may be among them.
func (h *History) mayHaveQuorum(successor *History) bool {
	stayed, followed := h.listOwnWALs(successor), len(successor.listOwnWALs(h))
	voters, known := h.listVoters(nil)
	if !known {
		return len(stayed) >= followed
	}
	return majority.IsReached(max(countVoters(voters, stayed), len(voters)-followed), len(voters))
}

// listOwnWALs returns the members' WALs that another history does not include.
func (h *History) listOwnWALs(other *History) []*raftlog.WAL {
	return slices.DeleteFunc(slices.Clone(h.WALs), func(w *raftlog.WAL) bool { return w.Archived || other.Includes(w) })
}

// listVoters returns the voters at the end of the log. Members change one at a time, so a majority of these also meets
// every majority from before the last change, whether that was applied or not.
func (h *History) listVoters(stored map[uint64]bool) (voters []uint64, known bool) {
	votes := map[uint64]bool{}
	// A log from its first entry knows better: a restore by etcd 3.4 leaves the former members in the database.
	first, _ := h.Log.FindSpan(h.Log.End.Index)
	if known = first == 1 && len(h.Log.Changes) > 0; !known {
		for _, w := range h.WALs { // Nothing has shown that it does not vote.
			if w.MemberID != 0 {
				votes[w.MemberID] = true
			}
		}
		maps.Copy(votes, stored)
	}
	for _, change := range h.Log.Changes {
		votes[change.Member] = change.Votes
	}
	maps.DeleteFunc(votes, func(_ uint64, votes bool) bool { return !votes })
	return slices.Collect(maps.Keys(votes)), known || len(stored) > 0
}

// CountVoters returns how many of the voters have one of some members' WALs, of whichever history, and how many voters
// there are. Both are 0 if the voters are unknown. members is as in Reach.
func (h *History) CountVoters(members map[uint64]bool, wals []*raftlog.WAL) (found, all int) {
	voters, known := h.listVoters(members)
	if !known {
		return 0, 0
	}
	return countVoters(voters, slices.DeleteFunc(slices.Clone(wals), func(w *raftlog.WAL) bool { return w.Archived })), len(voters)
}

// countVoters returns how many voters have one of some WALs.
func countVoters(voters []uint64, wals []*raftlog.WAL) (n int) {
	for _, id := range voters {
		if slices.ContainsFunc(wals, func(w *raftlog.WAL) bool { return w.MemberID == id }) {
			n++
		}
	}
	return n
}
