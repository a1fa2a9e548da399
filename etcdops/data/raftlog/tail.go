package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// ErrDiscontinuous means that intact records do not follow from those before them: entries are missing between them, or
// they are of another WAL.
var ErrDiscontinuous = errors.New("the WAL does not continue the entries before it")

// Tail is how far a WAL that is still being written has been verified.
type Tail struct {
	// Offset is where the next record begins in its segment. Set it to 0 for the next segment.
	Offset int64
	// Last is the index of the last entry, and Term its term.
	Last, Term uint64
	// Needed is the index from which on no entry may be missing.
	Needed uint64

	crc     uint32
	started bool
}

// Advance returns the tail after the intact records with which data, read at Offset, begins. If data ends within a
// record, wanted is the size of that record. Beside ErrDiscontinuous, the tail is that before the break.
func (t Tail) Advance(data []byte) (next Tail, wanted int64, err error) {
	decoder := wal.NewDecoder(section{bytes.NewReader(data), bufferInfo{size: int64(len(data))}})
	decoder.UpdateCRC(t.crc)
	var record walpb.Record
	for start := t.Offset; ; {
		rest := data[t.Offset-start:]
		if len(rest) < frameBytes {
			return t, frameBytes, nil
		}
		frame := binary.LittleEndian.Uint64(rest)
		if frame == 0 || !isFrame(frame) {
			return t, 0, nil
		}
		if size := frameBytes + int64(frame&(1<<56-1)+frame>>56&7); size > int64(len(rest)) { //nolint:gosec // isFrame bounds it.
			return t, size, nil
		}
		// Each segment begins with the checksum of the one before it.
		if decoder.Decode(&record) != nil || (record.GetType() == wal.CrcType) != (t.Offset == 0) {
			return t, 0, nil //nolint:nilerr // The record is still being written.
		}
		if err := t.addRecord(&record); err != nil {
			return t, 0, err
		}
		decoder.UpdateCRC(t.crc)
		t.Offset = start + decoder.LastOffset()
	}
}

func (t *Tail) addRecord(record *walpb.Record) error {
	switch record.GetType() {
	case wal.CrcType:
		if t.started && record.GetCrc() != t.crc {
			return ErrDiscontinuous
		}
	case wal.EntryType:
		var entry raftpb.Entry
		if proto.Unmarshal(record.GetData(), &entry) != nil || entry.GetIndex() > max(t.Last+1, t.Needed) {
			return ErrDiscontinuous
		}
		t.Last, t.Term = entry.GetIndex(), entry.GetTerm()
	}
	t.crc, t.started = record.GetCrc(), true
	return nil
}

// bufferInfo has what etcd's decoder asks of a file.
type bufferInfo struct {
	fs.FileInfo
	size int64
}

func (bufferInfo) Name() string { return "buffer" }

func (b bufferInfo) Size() int64 { return b.size }
