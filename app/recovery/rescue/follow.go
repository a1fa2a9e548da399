package rescue

import (
	"context"
	"encoding/binary"
	"hash/maphash"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// A WAL has requests, not their outcomes, and etcd's applier needs an exact database to find those: one lost key would
// fail a transaction and shift all later revisions. So the log is followed from anchor to anchor instead. An anchor is
// an entry whose put a database has, which gives its revision. Where the outcome of a request is unknown, it is taken
// to have written; if the next anchor then gets the right revision, all these guesses were right. That holds only while
// no guess can make a later request write nothing, so a request that fails because of one ends the segment.

var hashSeed = maphash.MakeSeed()

func hashPut(key, value []byte, lease int64) uint64 {
	var h maphash.Hash
	h.SetSeed(hashSeed)
	for _, part := range [][]byte{binary.AppendVarint(binary.AppendVarint(nil, lease), int64(len(key))), key, value} {
		_, _ = h.Write(part)
	}
	return h.Sum64()
}

// findAnchors returns revisions by the index of their entry, and marks the records whose value the log confirms.
func (l *ledger) findAnchors(ctx context.Context, log raftlog.Log) (map[uint64]int64, error) {
	type match struct {
		copies  []*record
		entries int
		index   uint64
		// admitted means that the lock of that entry, if it has one, fits the record's revisions.
		admitted bool
	}
	matches := map[uint64]match{}
	for _, r := range l.records {
		if !r.deleted && !r.cut {
			hash := hashPut([]byte(r.key), r.value, r.lease)
			matches[hash] = match{copies: append(matches[hash].copies, r)}
		}
	}
	for e, err := range log.ReadAllRequests(ctx) {
		if err != nil {
			return nil, err
		}
		lock, locked := lineage.FindLock(e.Request)
		for _, put := range raftlog.ListPuts(e.Request) {
			hash := hashPut(put.Key, put.Value, put.Lease)
			if m, found := matches[hash]; found {
				matches[hash] = match{m.copies, m.entries + 1, e.Index, !locked || lock.Admits(m.copies[0].create, m.copies[0].revision)}
			}
		}
	}
	anchors := map[uint64]int64{}
	for _, m := range matches {
		for _, r := range m.copies {
			r.logged = m.entries > 0
		}
		if revision := m.copies[0].revision; m.entries == 1 && m.admitted && revision == m.copies[len(m.copies)-1].revision {
			anchors[m.index] = revision
		}
	}
	return anchors, nil
}

// segment is the entries since the last anchor.
type segment struct {
	// start is the revision of that anchor, and verified means that the segment before it has led there.
	start    int64
	verified bool
	// revision is that of the last write, and certain that of the last one before any guess.
	revision, certain int64
	guessed           bool
	// failed means that the rest of the entries cannot be followed.
	failed bool
	// writes have the last record of each key, and certainWrites those before any guess.
	writes, certainWrites map[string]*record
}

// follower turns the entries of a log into records.
type follower struct {
	*ledger
	segment
	leases *leases
	// gap is the last revision before the segment that may have an unknown write.
	gap int64
	// firstLost is the first revision that may have had the last write of an unknown key.
	firstLost int64
	// accepted has the last record of each key in the followed revisions.
	accepted map[string]*record
	followed []Span
	// reached is the last entry that the ledger is known to include.
	reached uint64
	// outdated has, by key, the highest revision and version that it is known to have left behind.
	outdated map[outdatedField]int64
	// alarms and authentication let etcd refuse a write.
	alarms      map[alarm]bool
	authEnabled bool
	authChanged bool
}

type alarm struct {
	member uint64
	kind   pb.AlarmType
}

// followLog adds the writes of a log to the ledger. It reports whether the ledger then ends where the log does.
func (f *follower) followLog(ctx context.Context, log raftlog.Log, progress func(done, total uint64)) (complete bool, err error) {
	anchors, err := f.findAnchors(ctx, log)
	if err != nil || !f.isReachable(anchors, log.End.Index) {
		return false, err
	}
	f.failed, f.firstLost = true, f.findLost().findNext(0)
	var first, previous uint64
	for e, err := range log.ReadAllRequests(ctx) {
		if err != nil {
			return false, err
		}
		if e.Index != previous+1 {
			f.failed = true
			f.leases.noteGap()
		}
		if previous = e.Index; first == 0 {
			first = e.Index
		}
		f.followEntry(e)
		if revision, found := anchors[e.Index]; found {
			f.reachAnchor(revision)
			f.reached = e.Index
		}
		// The consistent index may confirm a segment, but not refute it: the last leaf may be stale.
		if db := f.dbs[0]; e.Index == db.index && !f.failed && f.revision == db.treeLast && !db.holes.contains(endless) {
			f.reachAnchor(f.revision)
		}
		if progress != nil {
			progress(e.Index-first, log.End.Index-first)
		}
	}
	if complete = f.acceptTail() && previous == log.End.Index; complete {
		f.reached = previous
	}
	f.addAccepted()
	// The entries that could not be followed may have changed any key.
	f.endLost = f.endLost || !complete && log.End.Index > f.dbs[0].index
	return complete, nil
}

// isReachable reports whether a log can lead from an anchor to the last compaction: an entry adds at most one revision.
// The log from before a restore has anchors too, but its later writes were discarded, and the bump has skipped their
// revisions and marked them as compacted.
func (l *ledger) isReachable(anchors map[uint64]int64, end uint64) bool {
	for index, revision := range anchors {
		if revision+int64(end-index) >= l.compacting { //nolint:gosec // A log is far shorter than that.
			return true
		}
	}
	return false
}

func (f *follower) reachAnchor(revision int64) {
	verified := !f.failed && f.revision == revision
	if verified {
		for _, r := range f.writes {
			r.guessed = false
		}
		f.accept(f.writes, revision)
	} else if gap := f.missing.findLast(revision); gap > f.start {
		f.gap = max(f.gap, gap)
	}
	f.segment = segment{start: revision, verified: verified, revision: revision, certain: revision, writes: map[string]*record{}}
}

func (f *follower) accept(writes map[string]*record, last int64) {
	maps.Copy(f.accepted, writes)
	f.followed = append(f.followed, Span{f.start + 1, last})
}

// acceptTail takes the entries after the last anchor, and reports whether these were all. Nothing verifies a guess
// there, so it stays marked.
func (f *follower) acceptTail() bool {
	if !f.verified {
		return false
	}
	complete := !f.failed && f.revision >= f.last
	if f.guessed && !complete {
		f.writes, f.revision = f.certainWrites, f.certain
	}
	for key, r := range f.certainWrites { // A doubtful deletion leaves the value before it.
		if f.writes[key] != r {
			f.addRecord(r)
		}
	}
	f.accept(f.writes, f.revision)
	f.last, f.endLost = max(f.last, f.revision), f.endLost && !complete
	return complete
}

func (f *follower) addAccepted() {
	for _, r := range f.accepted {
		f.addRecord(r)
	}
	f.missing = f.missing.subtract(newSpans(f.followed...))
}

// addRecord puts a record after the other copies of its write.
func (l *ledger) addRecord(r *record) {
	upTo, _ := splitAfter(l.byKey[r.key], r.revision)
	l.byKey[r.key] = slices.Insert(l.byKey[r.key], len(upTo), r)
}

// guess notes that the next write may not have happened.
func (f *follower) guess() {
	if !f.guessed {
		f.guessed, f.certainWrites = true, maps.Clone(f.writes)
	}
}

// commit gives the writes of an entry the next revision, unless a database has other writes there.
func (f *follower) commit(writes []*record, deletes bool) {
	revision := f.revision + 1
	upTo, _ := splitAfter(f.records, revision)
	_, stored := splitLast(upTo)
	for _, known := range stored {
		if known.revision != revision || known.deleted && deletes {
			continue
		}
		i := slices.IndexFunc(writes, func(r *record) bool { return r.key == known.key && r.deleted == known.deleted })
		if i < 0 {
			f.failed = true
			return
		}
		writes[i].create, writes[i].version = known.create, known.version
	}
	for i, r := range writes {
		r.revision, r.sub, r.liveUntil, r.logged, r.guessed = revision, int64(i), revision, true, f.guessed
		f.writes[r.key] = r
	}
	if f.revision = revision; !f.guessed {
		f.certain = revision
	}
}

// keyState is what is known of a key at the follower's revision.
type keyState struct {
	// known means that exists and record are right. Otherwise the key may exist although exists is not set.
	known, exists bool
	// record is the last known write; never nil.
	record *record
	// copies are those of that write. A corrupt one may have lost its lease.
	copies []*record
}

// knowsAllKeys reports whether a key of which nothing is known does not exist.
func (f *follower) knowsAllKeys() bool {
	return f.gap == 0 || f.gap <= f.compacting && f.compacting <= f.revision && f.firstLost > f.gap && !f.dbs[0].stale
}

func (f *follower) findState(key string) keyState {
	upTo, later := splitAfter(f.byKey[key], f.revision)
	_, copies := splitLast(upTo)
	for _, r := range []*record{f.accepted[key], f.writes[key]} {
		if r != nil && r.revision <= f.revision && (len(copies) == 0 || r.revision >= copies[0].revision) {
			_, copies = splitLast(append(slices.Clip(copies), r))
		}
	}
	return f.deriveState(copies, later)
}

// deriveState takes the copies of a key's last write, the one from the log last, and the key's later records.
func (f *follower) deriveState(copies, later []*record) keyState {
	state := keyState{record: &record{deleted: true}, copies: copies}
	if len(copies) > 0 {
		state.record = copies[len(copies)-1]
	}
	switch {
	case len(copies) > 0 && findLiveUntil(copies) >= f.gap:
		state.known, state.exists = true, !state.record.deleted
	case len(later) > 0 && !later[0].deleted && later[0].create <= f.certain:
		state.exists = true
	case f.knowsAllKeys() && (state.record.deleted || f.isCompacted(copies)):
		state = keyState{known: true, record: &record{deleted: true}}
	}
	return state
}
