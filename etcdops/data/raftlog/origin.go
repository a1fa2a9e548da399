package raftlog

import (
	"iter"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// ListSpans yields the first and the last index of each part of the log that has no gap, in their order.
func (l Log) ListSpans() iter.Seq2[uint64, uint64] {
	return func(yield func(first, last uint64) bool) {
		for last := uint64(0); ; {
			var first uint64
			for _, r := range l.runs {
				if r.first > last && (first == 0 || r.first < first) {
					first = r.first
				}
			}
			if _, last = l.FindSpan(first); first == 0 || !yield(first, last) {
				return
			}
		}
	}
}

// StartsEmpty reports whether the WAL shows that its cluster was bootstrapped without data. The first entries add the
// members, in term 1. A restore writes the same, and then a raft snapshot that stands for the data.
func (w *WAL) StartsEmpty() bool {
	if len(w.fragments) == 0 || w.fragments[0][0].first != 1 || w.fragments[0][0].term != 1 {
		return false
	}
	start := w.fragments[0][0].start
	file, err := openSegment(start.file)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	var record walpb.Record
	for records := file.readRecords(start); records.read(&record) == nil; {
		var entry raftpb.Entry
		switch {
		case record.GetType() == wal.StateType:
		case record.GetType() != wal.EntryType || proto.Unmarshal(record.GetData(), &entry) != nil:
			return false
		case entry.GetTerm() > 1:
			return true
		}
	}
	return false
}
