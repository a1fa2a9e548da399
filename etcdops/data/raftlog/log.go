package raftlog

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/internal/lists"
)

// Log is the raft log of a cluster, as far as its members' WALs have it.
//
// It ends where the most up-to-date WAL does, as it would if that member were elected: a crash usually loses the record
// that marks the last acknowledged write as committed. So it may include an entry that no majority had, whose client
// saw at most a timeout.
type Log struct {
	End EntryID
	// Changes are in their order.
	Changes []MemberChange
	// runs have only entries of this log. Those of the most up-to-date WAL come first.
	runs []run
}

// ConflictError is two WALs of one cluster ID with different entries at an index.
type ConflictError struct {
	Names [2]string
	Index uint64
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("the WALs of %s and %s differ at index %d", e.Names[0], e.Names[1], e.Index)
}

// End returns the last entry of the member's log that could be read.
func (w *WAL) End() (end EntryID) {
	for _, f := range w.fragments {
		if f.end().isAfter(end) {
			end = f.end()
		}
	}
	return end
}

// FindFirst returns the first index of the member's log that could be read, or 0.
func (w *WAL) FindFirst() (first uint64) {
	for _, f := range w.fragments {
		if first == 0 || f[0].first < first {
			first = f[0].first
		}
	}
	return first
}

// Merge combines the WALs of one history. Its error is a *ConflictError.
func Merge(wals []*WAL) (Log, error) {
	wals = slices.SortedStableFunc(slices.Values(wals), func(a, b *WAL) int {
		return cmp.Or(cmp.Compare(b.End().Term, a.End().Term), cmp.Compare(b.End().Index, a.End().Index))
	})
	if len(wals) == 0 {
		return Log{}, nil
	}
	log, valid := Log{End: wals[0].End()}, findValidEntries(wals)
	owners := map[string]*WAL{}
	for _, w := range wals {
		for _, r := range slices.Concat(w.fragments...) {
			if r.last = min(r.last, valid[r.term]); r.last < r.first {
				continue
			}
			for _, other := range log.runs {
				if index := max(r.first, other.first); r.term != other.term && index <= min(r.last, other.last) {
					return Log{}, &ConflictError{[2]string{owners[other.start.file].Name, w.Name}, index}
				}
			}
			log.runs, owners[r.start.file] = append(log.runs, r), w
		}
	}
	for _, w := range wals {
		for _, change := range w.changes {
			if term, _ := log.FindTerm(change.Index); term == change.Term {
				log.Changes = append(log.Changes, change)
			}
		}
	}
	slices.SortFunc(log.Changes, func(a, b MemberChange) int { return cmp.Compare(a.Index, b.Index) })
	log.Changes = slices.Compact(log.Changes)
	return log, nil
}

// findValidEntries returns, by term, the last index that is known to belong to the log. A leader only appends, so all
// earlier entries of that term belong to it too, and so does what precedes any of them in a fragment. Other entries may
// have been replaced.
func findValidEntries(wals []*WAL) map[uint64]uint64 {
	end := wals[0].End()
	valid := map[uint64]uint64{end.Term: end.Index}
	var fragments []fragment
	for _, w := range wals {
		fragments = append(fragments, w.fragments...)
		for term, index := range w.committed {
			valid[term] = max(valid[term], index)
		}
	}
	for changed := true; changed; {
		changed = false
		for _, f := range fragments {
			for i := len(f) - 1; i > 0; i-- {
				if before := f[i-1]; f[i].first <= valid[f[i].term] && valid[before.term] < before.last {
					valid[before.term], changed = before.last, true
				}
			}
		}
	}
	return valid
}

func (l Log) findRun(index uint64) (run, bool) {
	return lists.Find(l.runs, func(r run) bool { return r.first <= index && index <= r.last })
}

// FindTerm returns the term of the entry at an index.
func (l Log) FindTerm(index uint64) (term uint64, found bool) {
	r, found := l.findRun(index)
	return r.term, found
}

// FindSpan returns the first and the last index of the entries that surround one without a gap. Both are 0 if the log
// lacks it.
func (l Log) FindSpan(index uint64) (first, last uint64) {
	for r, found := l.findRun(index); found; r, found = l.findRun(first - 1) {
		first = r.first
	}
	for r, found := l.findRun(index); found; r, found = l.findRun(last + 1) {
		last = r.last
	}
	return first, last
}

// ReadEntries yields the entries from first to last, which must be within a span. An error ends it.
func (l Log) ReadEntries(ctx context.Context, first, last uint64) iter.Seq2[*raftpb.Entry, error] {
	return func(yield func(*raftpb.Entry, error) bool) {
		for index := first; index <= last; {
			r, found := l.findRun(index)
			if !found {
				yield(nil, fmt.Errorf("no WAL has entry %d", index))
				return
			}
			r.first, r.last = index, min(r.last, last)
			more, err := r.read(ctx, yield)
			if err != nil {
				yield(nil, fmt.Errorf("reading %s: %w", r.start.file, err))
			}
			if !more {
				return
			}
			index = r.last + 1
		}
	}
}

// read yields the entries of a run, whose start may be that of an earlier one. It reports whether it yielded all.
func (r run) read(ctx context.Context, yield func(*raftpb.Entry, error) bool) (bool, error) {
	file, err := openSegment(r.start.file)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }()
	records := file.readRecords(r.start)
	var record walpb.Record
	for next := r.first; next <= r.last; {
		if err := cmp.Or(ctx.Err(), records.read(&record)); err != nil {
			return false, err
		}
		if record.GetType() != wal.EntryType {
			continue
		}
		entry := new(raftpb.Entry)
		if err := proto.Unmarshal(record.GetData(), entry); err != nil {
			return false, fmt.Errorf("decoding entry %d: %w", next, err)
		}
		if entry.GetIndex() < next {
			continue
		}
		if entry.GetIndex() != next || entry.GetTerm() != r.term {
			return false, fmt.Errorf("entry %d has changed since the scan", next)
		}
		if next++; !yield(entry, nil) {
			return false, nil
		}
	}
	return true, nil
}
