package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
)

var (
	// ErrCut means that a chunk does not show where its segment's records end.
	ErrCut = errors.New("the end of the raft log is not in the part that was read")
	// ErrCorrupt means that etcd would not open the WAL.
	ErrCorrupt = errors.New("the raft log is corrupt")
)

// Chunk is a part of a segment, in memory. Its methods count offsets from the start of Data.
type Chunk struct {
	Data []byte
	// Offset is where Data begins in the segment.
	Offset, SegmentSize int64
}

func (c Chunk) readFrom(at int64) section {
	return section{bytes.NewReader(c.Data[at:]), bufferInfo{size: int64(len(c.Data)) - at}}
}

// measureRecord returns the size of the record at an offset, with its frame, or 0 if there is none.
func (c Chunk) measureRecord(at int64) int64 {
	rest := c.Data[at:]
	if len(rest) < frameBytes || binary.LittleEndian.Uint64(rest) == 0 {
		return 0
	}
	return parseFrame(binary.LittleEndian.Uint64(rest))
}

// Peek returns the record at an offset, or nil, and the offset of the next one. It does not verify the checksum.
func (c Chunk) Peek(at int64) (record *walpb.Record, next int64) {
	if size := c.measureRecord(at); size == 0 || at+size > int64(len(c.Data)) { // This spares a search most decoders.
		return nil, at
	}
	record, size := peekRecord(c.readFrom(at))
	return record, at + size
}

// FindIntact returns the first record whose checksum continues that of the one before it, and that checksum.
func (c Chunk) FindIntact() (offset int64, crc uint32, found bool) {
	for at := int64(0); at+frameBytes < int64(len(c.Data)); at += frameBytes {
		first, next := c.Peek(at)
		if first == nil || first.Crc == nil {
			continue
		}
		second, _ := c.Peek(next)
		if second != nil && second.Crc != nil && UpdateCRC(first.GetCrc(), second.GetData()) == second.GetCrc() {
			return next, first.GetCrc(), true
		}
	}
	return 0, 0, false
}

// ReadToEnd visits the records from an offset on, whose checksums continue crc. It returns where the last one ends, and
// its checksum. A torn record is no part of the log: etcd cuts it off too (server/storage/wal: decoder.go, repair.go).
func (c Chunk) ReadToEnd(at int64, crc uint32, visit func(*walpb.Record) error) (end int64, last uint32, err error) {
	records := newRecordReader(c.readFrom(at), position{offset: at, crc: crc})
	for {
		before, record := records.locateNext(), &walpb.Record{}
		if records.read(record) != nil {
			return before.offset, before.crc, c.checkEnd(before.offset)
		}
		if record.GetType() == wal.CrcType && before.crc != 0 && before.crc != record.GetCrc() {
			return 0, 0, fmt.Errorf("%w at %d", ErrCorrupt, c.Offset+before.offset)
		}
		if err := visit(record); err != nil {
			return 0, 0, err
		}
	}
}

// checkEnd returns nil if the record that cannot be read at an offset is absent or torn. A disk writes whole sectors, so
// one of a torn record's is still all zeros. etcd's decoder cannot tell: it counts sectors from where it began to read.
func (c Chunk) checkEnd(at int64) error {
	const sectorBytes = 512
	next, length := at+c.measureRecord(at), int64(len(c.Data))
	switch {
	case next == at, next > length && c.Offset+length == c.SegmentSize, c.Offset+next-frameBytes > c.SegmentSize:
		return nil
	case next > length:
		return ErrCut
	}
	for start := at + frameBytes; start < next; {
		end := min(next, start+sectorBytes-(c.Offset+start)%sectorBytes)
		if len(bytes.Trim(c.Data[start:end], "\x00")) == 0 {
			return nil
		}
		start = end
	}
	return fmt.Errorf("%w at %d", ErrCorrupt, c.Offset+at)
}
