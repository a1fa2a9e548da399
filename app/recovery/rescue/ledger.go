package rescue

import (
	"slices"
	"sort"
)

// ledger is all known writes of one history, and the revisions of which some may be unknown.
type ledger struct {
	// dbs begin with the member's database that goes furthest.
	dbs []*database
	// records and those of byKey are in the order of their revisions.
	records []*record
	byKey   map[string][]*record
	// last is the last revision.
	last int64
	// compacted and compacting are the highest of any root.
	compacted, compacting int64
	// missing are the revisions that may have an unknown write. Most were compacted, which is no loss.
	missing spans
	// superseded are missing revisions that only wrote keys which have a later record.
	superseded spans
	// endLost means that there may be revisions after the last, because the tree ends in a hole.
	endLost bool
	// putsAlone means that no put shares its revision, as is the case for all writes of an API server.
	putsAlone bool
}

func newLedger(dbs []*database) *ledger {
	l := &ledger{dbs: dbs, byKey: map[string][]*record{}, last: 1}
	for _, db := range dbs {
		l.records = append(l.records, db.records...)
		l.last, l.compacted, l.compacting = max(l.last, db.last), max(l.compacted, db.compacted), max(l.compacting, db.compacting)
	}
	slices.SortStableFunc(l.records, compareRecords)
	l.putsAlone = !slices.ContainsFunc(l.records, func(r *record) bool { return r.sub > 0 && !r.deleted && isKubernetesKey(r.key) })
	for _, r := range l.records {
		if r.key != "" {
			l.byKey[r.key] = append(l.byKey[r.key], r)
		}
	}
	l.endLost = dbs[0].holes.contains(endless) &&
		!slices.ContainsFunc(dbs, func(db *database) bool { return db.treeLast == l.last && !db.holes.contains(endless) })
	l.missing = newSpans(Span{firstRevision, l.last}).subtract(l.findComplete())
	l.superseded = l.findSuperseded()
	return l
}

// splitLast splits records before those of the last revision.
func splitLast(records []*record) (earlier, last []*record) {
	i := len(records)
	for i > 0 && records[i-1].revision == records[len(records)-1].revision {
		i--
	}
	return records[:i], records[i:]
}

// splitAfter splits records after those of a revision.
func splitAfter(records []*record, revision int64) (upTo, later []*record) {
	i := sort.Search(len(records), func(i int) bool { return records[i].revision > revision })
	return records[:i], records[i:]
}

func findLiveUntil(copies []*record) (until int64) {
	for _, r := range copies {
		until = max(until, r.liveUntil)
	}
	return until
}

// findComplete returns the revisions of which all writes are known.
func (l *ledger) findComplete() spans {
	var complete []Span
	for rest, writes := splitLast(l.records); len(writes) > 0; rest, writes = splitLast(rest) {
		next := int64(0)
		for _, r := range writes {
			if r.sub > next {
				break
			}
			if next = r.sub + 1; r.closes || l.putsAlone && r.sub == 0 && !r.deleted && isKubernetesKey(r.key) {
				complete = append(complete, Span{r.revision, r.revision})
				break
			}
		}
	}
	return newSpans(complete...)
}

// findSuperseded counts by the versions of the keys how many puts each run of missing revisions had. If that is all of
// them, no other key has changed there. Most of an idle cluster's revisions renew a few leases.
func (l *ledger) findSuperseded() spans {
	puts := make([]int64, len(l.missing))
	for key, records := range l.byKey {
		for rest, copies := splitLast(records); len(copies) > 0 && l.putsAlone && isKubernetesKey(key); rest, copies = splitLast(rest) {
			r := copies[0]
			from, unknown := r.create, r.version-1
			if _, before := splitLast(rest); len(before) > 0 && before[0].revision >= r.create {
				from, unknown = findLiveUntil(before)+1, r.version-before[0].version-1
			}
			i := l.missing.locate(from)
			if !r.deleted && unknown > 0 && i < len(l.missing) && l.missing.locate(r.revision) == i+1 {
				puts[i] += unknown
			}
		}
	}
	var superseded []Span
	for i, run := range l.missing {
		if puts[i] == run.Last-run.First+1 {
			superseded = append(superseded, run)
		}
	}
	return newSpans(superseded...)
}

// findLost returns the missing revisions that may have had the last write of a key.
func (l *ledger) findLost() spans {
	old := newSpans(Span{0, l.compacting})
	for _, db := range l.dbs {
		old = old.intersect(newSpans(append(slices.Clone(db.holes), Span{db.treeLast + 1, endless})...))
	}
	return l.missing.intersect(newSpans(append(old, Span{l.compacting + 1, endless})...))
}

// isCompacted reports whether a compaction has removed a write. So its key was deleted, or its next write is lost.
func (l *ledger) isCompacted(copies []*record) bool {
	inUse := slices.ContainsFunc(copies, func(r *record) bool { return r.inTree && r.db == l.dbs[0] })
	return !inUse && slices.ContainsFunc(l.dbs, func(db *database) bool { return db.hasCompacted(copies) })
}

// findLastDeleted returns the first key that the last revision is known to have deleted, or "".
func (l *ledger) findLastDeleted() (first string) {
	for key, writes := range l.byKey {
		if r := writes[len(writes)-1]; r.revision == l.last && r.deleted && !r.guessed && (first == "" || key < first) {
			first = key
		}
	}
	return first
}
