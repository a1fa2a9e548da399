// Package ancestry decides which copies of the data lead to the history that the members have run last.
//
// A history is known by its member IDs. A restore with a new token changes all of them, and the replacement of a member
// one at a time, so two lists with a common ID are of one history. A rollback brings the old IDs back with the old
// directories. What IDs cannot show is where a restore began, and that is in its record.
package ancestry

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/majority"
)

// Restore is the record of a run that has bootstrapped the cluster anew.
type Restore struct {
	// At is when the old members had stopped, at the latest.
	At time.Time `json:"at"`
	// StartedBy is when the new members had started, at the latest and by the nodes' clocks.
	StartedBy time.Time `json:"started_by,omitzero"`
	// Founded are the IDs of the new members, and Replaced those of the old ones, if they were known.
	Founded  []string `json:"founded"`
	Replaced []string `json:"replaced,omitempty"`
	// Source is what was restored, SourceSHA256 the sum of its uncompressed file, and Bump what was added to its revision.
	Source       Source `json:"source"`
	SourceSHA256 string `json:"source_sha256,omitempty"`
	Bump         int64  `json:"bump,omitempty"`
	// Served means that a new member became healthy.
	Served     bool `json:"served,omitempty"`
	RolledBack bool `json:"rolled_back,omitempty"`
}

// Source is a copy of the data.
type Source struct {
	Members  []string `json:"members,omitempty"`
	Revision int64    `json:"revision"`
	// At is the time of its content.
	At time.Time `json:"at,omitzero"`
}

// Evidence is all that is known about the histories of a cluster.
type Evidence struct {
	// Restores begin with the oldest.
	Restores []Restore
	// Running has, for each node whose member has served, that member's ID and any that it is known to list.
	Running [][]string
	Nodes   int
	Sources []Source
}

// Trace returns the descent of each of the sources.
func Trace(e Evidence) []etcddb.Descent {
	t := newTracer(e)
	current, decided := t.chooseCurrent()
	line := t.listAncestors(current)
	hasKin := slices.ContainsFunc(e.Sources, func(s Source) bool {
		own := t.identify(s.Members)
		fork, isInLine := line[own]
		return own != unknown && (own == current || isInLine && s.Revision <= fork)
	})
	descents := make([]etcddb.Descent, len(e.Sources))
	for i, s := range e.Sources {
		own := t.identify(s.Members)
		fork, isInLine := line[own]
		switch {
		case own == unknown:
		case !decided:
			descents[i] = etcddb.Undecided
		case own == current:
			descents[i] = etcddb.OfCurrent
		case isInLine && s.Revision <= fork:
			descents[i] = etcddb.OfAncestor
		case t.wasRolledBack(own), current != unknown && (hasKin || t.wasReplaced(own)):
			descents[i] = etcddb.OfOther
		case current != unknown: // It may be from before all members were replaced, one by one.
			descents[i] = etcddb.Undecided
		}
	}
	return descents
}

// FindFork returns the last revision of an earlier history that restores have carried into a later one. Each is given by
// some of its member IDs.
func FindFork(restores []Restore, later, earlier []string) (revision int64, found bool) {
	t := newTracer(Evidence{Restores: restores, Running: [][]string{later, earlier}})
	if t.identify(earlier) == unknown {
		return 0, false
	}
	revision, found = t.listAncestors(t.identify(later))[t.identify(earlier)]
	return revision, found
}

// historyID names a history by one of its member IDs.
type historyID string

const unknown historyID = ""

type tracer struct {
	Evidence
	// parents is a disjoint-set forest of member IDs.
	parents map[string]string
	// last is the index of the newest restore that has served and was not rolled back, or -1.
	last int
}

func newTracer(e Evidence) tracer {
	t := tracer{Evidence: e, parents: map[string]string{}, last: -1}
	lists := slices.Clone(e.Running)
	for i, r := range e.Restores {
		if lists = append(lists, r.Replaced, r.Source.Members); r.Served && !r.RolledBack {
			t.last = i
		}
	}
	for _, s := range e.Sources {
		lists = append(lists, s.Members)
	}
	// The newest history comes first, because its lists may have IDs of the older ones, but not the other way round.
	for _, r := range slices.Backward(e.Restores) {
		t.join(r.Founded)
		for before := 0; before != len(lists); {
			before = len(lists)
			lists = slices.DeleteFunc(lists, func(list []string) bool {
				isOwn := t.continues(list, r)
				if isOwn {
					t.join(t.dropInherited(list))
				}
				return isOwn
			})
		}
	}
	for _, list := range lists {
		t.join(list)
	}
	return t
}

func (t tracer) join(ids []string) {
	for _, id := range ids {
		if root, first := t.findRoot(id), t.findRoot(ids[0]); root != first {
			t.parents[root] = first
		}
	}
}

// continues reports whether a list has a member of the history that a restore has begun.
func (t tracer) continues(list []string, r Restore) bool {
	return len(r.Founded) > 0 && slices.ContainsFunc(list, func(id string) bool { return t.findRoot(id) == t.findRoot(r.Founded[0]) })
}

// dropInherited leaves out the IDs of a restore's source, which etcdctl 3.4 and early 3.5 leave in the restored database.
func (t tracer) dropInherited(list []string) []string {
	for _, r := range slices.Backward(t.Restores) {
		if t.continues(list, r) {
			return slices.DeleteFunc(slices.Clone(list), func(id string) bool { return slices.Contains(r.Source.Members, id) })
		}
	}
	return list
}

func (t tracer) findRoot(id string) string {
	for t.parents[id] != "" {
		id = t.parents[id]
	}
	return id
}

func (t tracer) identify(members []string) historyID {
	if members = t.dropInherited(members); len(members) == 0 {
		return unknown
	}
	return historyID(t.findRoot(members[0]))
}

// findFounding returns the index of the restore that has begun a history, or -1.
func (t tracer) findFounding(h historyID) int {
	return slices.IndexFunc(t.Restores, func(r Restore) bool { return h != unknown && t.identify(r.Founded) == h })
}

func (t tracer) wasRolledBack(h historyID) bool {
	i := t.findFounding(h)
	return i >= 0 && t.Restores[i].RolledBack
}

// wasReplaced reports whether the records show a history from before the last restore.
func (t tracer) wasReplaced(h historyID) bool {
	founding := t.findFounding(h)
	return founding >= 0 && founding < t.last || founding < 0 && slices.ContainsFunc(t.Restores[:t.last+1], func(r Restore) bool {
		return t.identify(r.Replaced) == h || t.identify(r.Source.Members) == h
	})
}

// findLastUse returns the latest time at which a history is known to have been the cluster's.
func (t tracer) findLastUse(h historyID) (at time.Time) {
	if i := t.findFounding(h); i >= 0 {
		at = t.Restores[i].At
	}
	for _, s := range t.Sources {
		if t.identify(s.Members) == h && s.At.After(at) {
			at = s.At
		}
	}
	return at
}

// chooseCurrent returns the history that the members have run last. It is unknown without any evidence, and undecided
// where the evidence conflicts.
func (t tracer) chooseCurrent() (current historyID, decided bool) {
	var restored, most historyID
	if t.last >= 0 {
		restored = t.identify(t.Restores[t.last].Founded)
	}
	votes := map[historyID]int{}
	for _, members := range t.Running {
		h := t.identify(members)
		if votes[h]++; majority.IsReached(votes[h], t.Nodes) {
			most = h
		}
	}
	switch {
	case most != unknown && !t.wasReplaced(most):
		return most, true
	case votes[restored] > 0:
		// The others were away during the restore. A majority with later writes may instead have been restored by hand with its old IDs.
		return restored, !t.hasLaterRival(restored, func(h historyID) bool { return h != most && t.wasReplaced(h) })
	case most != unknown: // A rollback by hand shows in later writes. Otherwise these may be old disks.
		return most, t.findLastUse(most).After(t.findLastUse(restored))
	}
	current = restored
	for h := range votes {
		if t.wasReplaced(h) || t.wasRolledBack(h) {
			continue
		}
		if current != unknown {
			return unknown, false
		}
		current = h
	}
	return current, current == unknown || !t.hasLaterRival(current, t.wasRolledBack)
}

// hasLaterRival reports whether a source is of a history that may have followed one, by a restore or a rollback
// without a record. That may have brought earlier IDs back. isExcused are the histories that may have run beside it.
func (t tracer) hasLaterRival(h historyID, isExcused func(historyID) bool) bool {
	lastUse := t.findLastUse(h)
	return slices.ContainsFunc(t.Sources, func(s Source) bool {
		own := t.identify(s.Members)
		return own != unknown && own != h && !isExcused(own) && !t.wasRolledBack(own) && s.At.After(lastUse)
	})
}

// listAncestors returns the histories that restores lead back to, each with the last revision that was carried over.
func (t tracer) listAncestors(h historyID) map[historyID]int64 {
	line := map[historyID]int64{}
	for i, before := t.findFounding(h), len(t.Restores); i >= 0 && i < before; i, before = t.findFounding(h), i {
		source := t.Restores[i].Source
		h = t.identify(source.Members)
		line[h] = source.Revision
	}
	return line
}
