package collect

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/script"
)

// LogEnd is the end of a log with what is needed to write one more record to it.
type LogEnd struct {
	nodeops.LogFacts
	// File is the last file of the log, and Offset is where its last whole record ends.
	File   string
	Offset int64

	crc   uint32
	state *raftpb.HardState
}

// ErrLogCut says that what was sent of a log does not show its end; the whole file does.
var ErrLogCut = raftlog.ErrCut

// ParseLogEnd reads what Host.LogEnd printed. ErrLogCut asks for the whole file. A
// record that was not written whole is no part of the log, as for etcd itself, which
// cuts it off when it opens the log (server/storage/wal: decoder.go, repair.go).
func ParseLogEnd(out []byte) (LogEnd, error) {
	end, _, err := parseLogTail(out)
	return end, err
}

// parseLogTail is ParseLogEnd, and also returns the part of the file that was sent.
func parseLogTail(out []byte) (LogEnd, raftlog.Chunk, error) {
	o := probeOutput{parts: splitProbe(out, nodeops.LogMark)}
	v := script.Answer(o.find("file"))
	size, err := strconv.ParseInt(v["size"], 10, 64)
	from, err2 := strconv.ParseInt(v["from"], 10, 64)
	end, tail := LogEnd{File: v["name"]}, raftlog.Chunk{Offset: from, SegmentSize: size}
	whole := len(o.parts) > 0 && o.parts[len(o.parts)-1].name == "end"
	if !whole || !raftlog.IsSegment(end.File) || err != nil || err2 != nil || size > nodeops.MaxLogFile || from < 0 || from > size {
		return LogEnd{}, tail, errors.New("reading the raft log: unexpected output")
	}
	head, err := unpacked(o.find("head"), v["gzip"] == "1")
	if err == nil {
		tail.Data, err = unpacked(o.find("tail"), v["gzip"] == "1")
	}
	if err == nil {
		end.ClusterID, end.MemberID, err = findIDs(raftlog.Chunk{Data: head, SegmentSize: size})
	}
	if err == nil {
		err = end.readTail(tail)
	}
	if err != nil {
		return LogEnd{}, tail, err
	}
	return end, tail, nil
}

// unpacked reads a piece of a file that was sent as text.
func unpacked(text []byte, gzipped bool) ([]byte, error) {
	b, err := decode(text)
	if err != nil || !gzipped {
		return b, err
	}
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		return nil, fmt.Errorf("unpacking the raft log: %w", err)
	}
	b, err = io.ReadAll(io.LimitReader(z, nodeops.MaxLogFile+1))
	if err == nil && len(b) > nodeops.MaxLogFile {
		err = errors.New("it is too large")
	}
	if err != nil {
		return nil, fmt.Errorf("unpacking the raft log: %w", err)
	}
	return b, nil
}

// findIDs reads the IDs of the cluster and the member in the beginning of a file of the log.
func findIDs(head raftlog.Chunk) (cluster, member string, err error) {
	record, next := head.Peek(0)
	for record != nil && record.GetType() != wal.MetadataType {
		record, next = head.Peek(next)
	}
	var m etcdserverpb.Metadata
	if err := proto.Unmarshal(record.GetData(), &m); err != nil || m.GetClusterID() == 0 {
		return "", "", fmt.Errorf("%w: it has no member ID", raftlog.ErrCorrupt)
	}
	return nodeops.FormatID(m.GetClusterID()), nodeops.FormatID(m.GetNodeID()), nil
}

// readTail finds the end of the log in a chunk that may begin within a record.
func (e *LogEnd) readTail(tail raftlog.Chunk) error {
	if tail.Offset == 0 {
		e.Index = max(raftlog.ParseFirstIndex(e.File), 1) - 1 // The file is named after the entry that comes first in it.
		return e.readRecords(tail, 0, 0)
	}
	at, crc, found := tail.FindIntact()
	if !found || e.readRecords(tail, at, crc) != nil || e.Index == 0 {
		return ErrLogCut
	}
	return nil
}

// readRecords follows the records from an offset on, whose checksums continue crc.
func (e *LogEnd) readRecords(tail raftlog.Chunk, at int64, crc uint32) error {
	end, crc, err := tail.ReadToEnd(at, crc, e.take)
	if err != nil {
		return err
	}
	if e.state == nil {
		return ErrLogCut
	}
	e.Offset, e.crc, e.Commit = tail.Offset+end, crc, e.state.GetCommit()
	e.Term = cmp.Or(e.Term, e.state.GetTerm()) // A file that was just begun has no entry.
	return nil
}

// take notes what a record says of the end of the log.
func (e *LogEnd) take(rec *walpb.Record) error {
	var err error
	switch rec.GetType() {
	case wal.EntryType:
		// One that has the index of an earlier one replaces it and all behind it.
		var entry raftpb.Entry
		err = proto.Unmarshal(rec.GetData(), &entry)
		e.Term, e.Index = entry.GetTerm(), entry.GetIndex()
		e.SeenRevision = max(e.SeenRevision, findSeenRevision(&entry))
	case wal.StateType:
		var s raftpb.HardState
		err = proto.Unmarshal(rec.GetData(), &s)
		e.state = &s
	case wal.SnapshotType:
		// A member that was far behind got a snapshot in place of the entries.
		var s walpb.Snapshot
		err = proto.Unmarshal(rec.GetData(), &s)
		if s.GetIndex() > e.Index {
			e.Term, e.Index = s.GetTerm(), s.GetIndex()
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", raftlog.ErrCorrupt, err)
	}
	return nil
}

// findSeenRevision returns the mod revision that an entry's transaction expects a key to have, or 0.
func findSeenRevision(e *raftpb.Entry) int64 {
	var r etcdserverpb.InternalRaftRequest
	if e.GetType() != raftpb.EntryNormal || proto.Unmarshal(e.GetData(), &r) != nil {
		return 0
	}
	return raftlog.FindComparedRevision(r.GetTxn())
}

// Committed is the record that marks every entry of the log as committed, in octal as
// printf takes it; empty when they are. It is what a new leader of the member's log
// would write: raft commits all that a leader has. So it is right only where the
// other members are proved to be down, and their logs do not go further.
func (e LogEnd) Committed() (string, error) {
	if e.Unconfirmed() == 0 {
		return "", nil
	}
	term, vote := e.state.GetTerm(), e.state.GetVote()
	if term < e.Term {
		term, vote = e.Term, 0 // the entry was written, the state behind it was not
	}
	w := logWriter{crc: e.crc}
	w.record(wal.StateType, w.marshal(&raftpb.HardState{Term: &term, Vote: &vote, Commit: &e.Index}))
	if w.err != nil {
		return "", fmt.Errorf("marking the raft log: %w", w.err)
	}
	return octal(w.out), nil
}
