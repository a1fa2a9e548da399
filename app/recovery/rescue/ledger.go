package rescue

import (
	"slices"
	"sort"

	"github.com/novatui/novatui/etcdops/data/remains"
)

// ledger is all known writes of one history, and the revisions of which some may be unknown.
type ledger struct {
	// dbs begin with the member's database that goes furthest.
	dbs []*remains.Database
	// records and those of byKey are in the order of their revisions.
	records []*remains.Record
	byKey   map[string][]*remains.Record
	// last is the last revision.
	last int64
	// compacted and compacting are the highest of any root.
	compacted, compacting int64
	// missing are the revisions that may have an unknown write. Most were compacted, which is no loss.
	missing remains.Spans
	// superseded are missing revisions that only wrote keys which have a later record.
	superseded remains.Spans
	// endLost means that there may be revisions after the last, because the tree ends in a hole.
	endLost bool
	// putsAlone means that no put shares its revision, as is the case for all writes of an API server.
	putsAlone bool
}

func newLedger(dbs []*remains.Database) *ledger {
	l := &ledger{dbs: dbs, byKey: map[string][]*remains.Record{}, last: 1}
	for _, db := range dbs {
		l.records = append(l.records, db.Records...)
		l.last, l.compacted, l.compacting = max(l.last, db.Last), max(l.compacted, db.Compacted), max(l.compacting, db.Compacting)
	}
	slices.SortStableFunc(l.records, remains.CompareRecords)
	l.putsAlone = !slices.ContainsFunc(l.records, func(r *remains.Record) bool { return r.Sub > 0 && !r.Deleted && isKubernetesKey(r.Key) })
	for _, r := range l.records {
		if r.Key != "" {
			l.byKey[r.Key] = append(l.byKey[r.Key], r)
		}
	}
	l.endLost = dbs[0].Holes.Contains(remains.Endless) &&
		!slices.ContainsFunc(dbs, func(db *remains.Database) bool { return db.TreeLast == l.last && !db.Holes.Contains(remains.Endless) })
	l.missing = remains.NewSpans(remains.Span{First: remains.FirstRevision, Last: l.last}).Subtract(l.findComplete())
	l.superseded = l.findSuperseded()
	return l
}

// splitLast splits records before those of the last revision.
func splitLast(records []*remains.Record) (earlier, last []*remains.Record) {
	i := len(records)
	for i > 0 && records[i-1].Revision == records[len(records)-1].Revision {
		i--
	}
	return records[:i], records[i:]
}

// splitAfter splits records after those of a revision.
func splitAfter(records []*remains.Record, revision int64) (upTo, later []*remains.Record) {
	i := sort.Search(len(records), func(i int) bool { return records[i].Revision > revision })
	return records[:i], records[i:]
}

func findLiveUntil(copies []*remains.Record) (until int64) {
	for _, r := range copies {
		until = max(until, r.LiveUntil)
	}
	return until
}

// findComplete returns the revisions of which all writes are known.
func (l *ledger) findComplete() remains.Spans {
	var complete []remains.Span
	for rest, writes := splitLast(l.records); len(writes) > 0; rest, writes = splitLast(rest) {
		next := int64(0)
		for _, r := range writes {
			if r.Sub > next {
				break
			}
			if next = r.Sub + 1; r.Closes || l.putsAlone && r.Sub == 0 && !r.Deleted && isKubernetesKey(r.Key) {
				complete = append(complete, remains.Span{First: r.Revision, Last: r.Revision})
				break
			}
		}
	}
	return remains.NewSpans(complete...)
}

// findSuperseded counts by the versions of the keys how many puts each run of missing revisions had. If that is all of
// them, no other key has changed there. Most of an idle cluster's revisions renew a few leases.
func (l *ledger) findSuperseded() remains.Spans {
	puts := make([]int64, len(l.missing))
	for key, records := range l.byKey {
		for rest, copies := splitLast(records); len(copies) > 0 && l.putsAlone && isKubernetesKey(key); rest, copies = splitLast(rest) {
			r := copies[0]
			from, unknown := r.Create, r.Version-1
			if _, before := splitLast(rest); len(before) > 0 && before[0].Revision >= r.Create {
				from, unknown = findLiveUntil(before)+1, r.Version-before[0].Version-1
			}
			i := l.missing.Locate(from)
			if !r.Deleted && unknown > 0 && i < len(l.missing) && l.missing.Locate(r.Revision) == i+1 {
				puts[i] += unknown
			}
		}
	}
	var superseded []remains.Span
	for i, run := range l.missing {
		if puts[i] == run.Last-run.First+1 {
			superseded = append(superseded, run)
		}
	}
	return remains.NewSpans(superseded...)
}

// findLost returns the missing revisions that may have had the last write of a key.
func (l *ledger) findLost() remains.Spans {
	old := remains.NewSpans(remains.Span{Last: l.compacting})
	for _, db := range l.dbs {
		old = old.Intersect(remains.NewSpans(append(slices.Clone(db.Holes), remains.Span{First: db.TreeLast + 1, Last: remains.Endless})...))
	}
	return l.missing.Intersect(remains.NewSpans(append(old, remains.Span{First: l.compacting + 1, Last: remains.Endless})...))
}

// isCompacted reports whether a compaction has removed a write. So its key was deleted, or its next write is lost.
func (l *ledger) isCompacted(copies []*remains.Record) bool {
	inUse := slices.ContainsFunc(copies, func(r *remains.Record) bool { return r.InTree && r.DB == l.dbs[0] })
	return !inUse && slices.ContainsFunc(l.dbs, func(db *remains.Database) bool { return db.HasCompacted(copies) })
}

// findLastDeleted returns the first key that the last revision is known to have deleted, or "".
func (l *ledger) findLastDeleted() (first string) {
	for key, writes := range l.byKey {
		if r := writes[len(writes)-1]; r.Revision == l.last && r.Deleted && !r.Guessed && (first == "" || key < first) {
			first = key
		}
	}
	return first
}
