package etcdops

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"regexp"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/internal/nodeops"
	"github.com/novatui/novatui/remote/script"
)

// LogEnd is the end of a log with what is needed to write one more record to it.
type LogEnd struct {
	LogFacts
	// File is the last file of the log, and Offset is where its last whole record ends.
	File   string
	Offset int64

	crc   uint32
	state *raftpb.HardState
}

// ErrLogCut says that what was sent of a log does not show its end; the whole file does.
var ErrLogCut = errors.New("the end of the raft log is not in the part that was read")

// errLogBad: etcd itself would not open such a log.
var errLogBad = errors.New("the raft log is corrupt")

// The types of a log's records (server/storage/wal/wal.go).
const (
	recordMetadata = 1 + iota
	recordEntry
	recordState
	recordCRC
	recordSnapshot
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// logFile is the name of a file of the log: its number, and its first entry.
var logFile = regexp.MustCompile(`^[0-9a-f]{16}-([0-9a-f]{16})\.wal$`)

// ParseLogEnd reads what Host.LogEnd printed. ErrLogCut asks for the whole file. A
// record that was not written whole is no part of the log, as for etcd itself, which
// cuts it off when it opens the log (server/storage/wal: decoder.go, repair.go).
func ParseLogEnd(out []byte) (LogEnd, error) {
	o := probeOutput{parts: splitProbe(out, nodeops.LogMark)}
	v := script.Answer(o.find("file"))
	name := logFile.FindStringSubmatch(v["name"])
	size, err := strconv.ParseInt(v["size"], 10, 64)
	from, err2 := strconv.ParseInt(v["from"], 10, 64)
	whole := len(o.parts) > 0 && o.parts[len(o.parts)-1].name == "end"
	if !whole || name == nil || err != nil || err2 != nil || size > nodeops.MaxLogFile || from < 0 || from > size {
		return LogEnd{}, errors.New("reading the raft log: unexpected output")
	}
	head, err := unpacked(o.find("head"), v["gzip"] == "1")
	if err != nil {
		return LogEnd{}, err
	}
	tail, err := unpacked(o.find("tail"), v["gzip"] == "1")
	if err != nil {
		return LogEnd{}, err
	}
	r := logReader{b: tail, from: from, size: size, end: LogEnd{File: v["name"]}}
	if r.end.ClusterID, err = clusterOf(head, size); err != nil {
		return LogEnd{}, err
	}
	if from > 0 {
		err = r.readTail()
	} else {
		// The file is named after the entry that comes first in it.
		if first, err := strconv.ParseUint(name[1], 16, 64); err == nil && first > 0 {
			r.end.Index = first - 1
		}
		err = r.read(0, 0)
	}
	if err != nil {
		return LogEnd{}, err
	}
	return r.end, nil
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

// clusterOf reads the cluster's id in the beginning of a file of the log.
func clusterOf(head []byte, size int64) (string, error) {
	r := logReader{b: head, size: size}
	for at := 0; ; {
		rec, next, err := r.record(at)
		if err != nil {
			return "", fmt.Errorf("%w: it has no member ID", errLogBad)
		}
		if rec.GetType() == recordMetadata {
			var m etcdserverpb.Metadata
			if err := proto.Unmarshal(rec.GetData(), &m); err != nil || m.GetClusterID() == 0 {
				return "", fmt.Errorf("%w: it has no member ID", errLogBad)
			}
			return strconv.FormatUint(m.GetClusterID(), 16), nil
		}
		at = next
	}
}

// logReader reads a piece of a file of the log: b, which begins at from.
type logReader struct {
	b          []byte
	from, size int64
	end        LogEnd
}

// errTorn: a record was not written whole.
var errTorn = errors.New("the record is incomplete")

// record reads the one at an offset of the piece, and says where the next begins.
// io.EOF: there is none. Its checksum is not compared here.
func (r *logReader) record(at int) (*walpb.Record, int, error) {
	whole := r.from+int64(len(r.b)) == r.size
	rest := r.b[at:]
	if len(rest) == 0 {
		return nil, at, io.EOF // what was not sent behind it are zeros
	}
	if len(rest) < 8 {
		return nil, at, errTorn
	}
	field := binary.LittleEndian.Uint64(rest)
	if field == 0 {
		return nil, at, io.EOF
	}
	// The length stands in the lower 56 bits; the upper ones tell how many bytes
	// fill the record up to a multiple of 8.
	length, pad := int64(field&(1<<56-1)), int64(0)
	if field>>63 == 1 {
		pad = int64(field >> 56 & 7)
	}
	switch {
	case length > r.size-r.from-int64(at)-pad:
		return nil, at, errTorn
	case 8+length+pad > int64(len(rest)) && whole:
		return nil, at, errTorn
	case 8+length+pad > int64(len(rest)):
		return nil, at, ErrLogCut
	}
	next := at + int(8+length+pad)
	var rec walpb.Record
	if err := proto.Unmarshal(rest[8:8+length], &rec); err != nil {
		return nil, next, r.damage(at, next)
	}
	return &rec, next, nil
}

// damage tells a record that was not written whole from one that went bad: a disk
// writes whole sectors, so that one of them is still all zeros.
func (r *logReader) damage(at, next int) error {
	const sector = 512
	for i := at + 8; i < next; {
		end := min(next, i+sector-int((r.from+int64(i))%sector))
		if len(bytes.Trim(r.b[i:end], "\x00")) == 0 {
			return errTorn
		}
		i = end
	}
	return fmt.Errorf("%w at %d", errLogBad, r.from+int64(at))
}

// read follows the records from an offset on. Each one's checksum goes on from that
// of the one before it, crc.
func (r *logReader) read(at int, crc uint32) error {
	for {
		rec, next, err := r.record(at)
		if err == nil && rec.GetType() == recordCRC {
			if crc != 0 && crc != rec.GetCrc() {
				return fmt.Errorf("%w at %d", errLogBad, r.from+int64(at))
			}
			at, crc = next, rec.GetCrc()
			continue
		}
		if err == nil {
			if sum := crc32.Update(crc, castagnoli, rec.GetData()); sum != rec.GetCrc() {
				err = r.damage(at, next)
			}
		}
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, errTorn):
			r.end.Offset, r.end.crc = r.from+int64(at), crc
			if r.end.state == nil {
				return ErrLogCut
			}
			r.end.Commit = r.end.state.GetCommit()
			if r.end.Term == 0 {
				r.end.Term = r.end.state.GetTerm() // a file that was just begun
			}
			return nil
		case err != nil:
			return err
		}
		if err := r.take(rec); err != nil {
			return err
		}
		at, crc = next, rec.GetCrc()
	}
}

// take notes what a record says of the end of the log.
func (r *logReader) take(rec *walpb.Record) error {
	var err error
	switch rec.GetType() {
	case recordEntry:
		// One that has the index of an earlier one replaces it and all behind it.
		var e raftpb.Entry
		err = proto.Unmarshal(rec.GetData(), &e)
		r.end.Term, r.end.Index = e.GetTerm(), e.GetIndex()
		r.end.SeenRevision = max(r.end.SeenRevision, findSeenRevision(&e))
	case recordState:
		var s raftpb.HardState
		err = proto.Unmarshal(rec.GetData(), &s)
		r.end.state = &s
	case recordSnapshot:
		// A member that was far behind got a snapshot in place of the entries.
		var s walpb.Snapshot
		if err = proto.Unmarshal(rec.GetData(), &s); s.GetIndex() > r.end.Index {
			r.end.Term, r.end.Index = s.GetTerm(), s.GetIndex()
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errLogBad, err)
	}
	return nil
}

// findSeenRevision returns the mod revision that an entry's transaction expects a key to have, or 0.
func findSeenRevision(e *raftpb.Entry) int64 {
	var r etcdserverpb.InternalRaftRequest
	if e.GetType() != raftpb.EntryNormal || proto.Unmarshal(e.GetData(), &r) != nil {
		return 0
	}
	if compares := r.GetTxn().GetCompare(); len(compares) > 0 && compares[0].Result == etcdserverpb.Compare_EQUAL {
		return compares[0].GetModRevision()
	}
	return 0
}

// readTail reads a piece that begins anywhere. A record is known by the next one,
// whose checksum goes on from its own.
func (r *logReader) readTail() error {
	for at := 0; at+8 < len(r.b); at += 8 {
		rec, next, err := r.record(at)
		if err != nil || rec.Crc == nil {
			continue
		}
		second, _, err := r.record(next)
		if err != nil || second.Crc == nil || crc32.Update(rec.GetCrc(), castagnoli, second.GetData()) != second.GetCrc() {
			continue
		}
		if err := r.read(next, rec.GetCrc()); err != nil || r.end.Index == 0 {
			return ErrLogCut
		}
		return nil
	}
	return ErrLogCut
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
	data, err := proto.Marshal(&raftpb.HardState{Term: &term, Vote: &vote, Commit: &e.Index})
	if err != nil {
		return "", fmt.Errorf("marking the raft log: %w", err)
	}
	kind, crc := int64(recordState), crc32.Update(e.crc, castagnoli, data)
	rec, err := proto.Marshal(&walpb.Record{Type: &kind, Crc: &crc, Data: data})
	if err != nil {
		return "", fmt.Errorf("marking the raft log: %w", err)
	}
	return octal(framed(rec)), nil
}
