package raftlog

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
)

const (
	// frameBytes is the size of the length before a record, and what records are aligned to.
	frameBytes = 8
	// maxRecordBytes is far above the 10 MiB that etcd advises as the limit of a request.
	maxRecordBytes = 64 << 20
	readBuffer     = 256 << 10
)

// position is where a record begins, with the checksum that its own continues.
type position struct {
	file   string
	offset int64
	crc    uint32
}

// segment is an open file of a WAL.
type segment struct {
	*os.File
	info fs.FileInfo
}

func openSegment(path string) (segment, error) {
	file, err := os.Open(path)
	if err != nil {
		return segment{}, err
	}
	info, err := file.Stat()
	if err != nil {
		return segment{}, errors.Join(err, file.Close())
	}
	return segment{file, info}, nil
}

// section is the rest of a segment, as etcd's decoder takes it.
type section struct {
	io.Reader
	info fs.FileInfo
}

func (s section) FileInfo() (fs.FileInfo, error) { return s.info, nil }

func (s segment) readFrom(offset int64) io.Reader {
	return io.NewSectionReader(s, offset, s.info.Size()-offset)
}

// recordReader reads consecutive records with etcd's decoder, which verifies their checksums.
type recordReader struct {
	decoder wal.Decoder
	start   position
}

func newRecordReader(data section, from position) recordReader {
	r := recordReader{wal.NewDecoder(data), from}
	r.decoder.UpdateCRC(from.crc)
	return r
}

func (s segment) readRecords(from position) recordReader {
	return newRecordReader(section{bufio.NewReaderSize(s.readFrom(from.offset), readBuffer), s.info}, from)
}

// locateNext returns the position after the last record that was read.
func (r recordReader) locateNext() position {
	return position{r.start.file, r.start.offset + r.decoder.LastOffset(), r.decoder.LastCRC()}
}

// read returns io.EOF at zeros, and io.ErrUnexpectedEOF at a record that was only partly written.
func (r recordReader) read(record *walpb.Record) error {
	if err := r.decoder.Decode(record); err != nil {
		return fmt.Errorf("reading a WAL record: %w", err)
	}
	if record.GetType() == wal.CrcType {
		r.decoder.UpdateCRC(record.GetCrc())
	}
	return nil
}

// findIntact returns the first position from an offset on at which a record can be verified. The record before it
// supplies the checksum, and is not verified itself. blank reports that only zeros were passed.
func (s segment) findIntact(ctx context.Context, offset int64) (at position, found, blank bool, err error) {
	words, blank := bufio.NewReaderSize(s.readFrom(offset), readBuffer), true
	var word [frameBytes]byte
	for ; ; offset += frameBytes {
		if _, err := io.ReadFull(words, word[:]); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return position{}, false, blank, nil
		} else if err != nil {
			return position{}, false, blank, err
		}
		frame := binary.LittleEndian.Uint64(word[:])
		if frame == 0 {
			continue
		}
		if blank = false; !isFrame(frame) {
			continue
		}
		if err := ctx.Err(); err != nil {
			return position{}, false, false, err
		}
		if at, found = s.tryRecords(offset); found {
			return at, true, false, nil
		}
	}
}

// isFrame reports whether a word can be the length of a record. Its top byte is 0x80 plus the padding, if there is any.
func isFrame(word uint64) bool {
	length, padding := word&(1<<56-1), word>>56&7
	return length <= maxRecordBytes && (length+padding)%frameBytes == 0
}

// isTorn reports whether the record at an offset failed only because it was not written completely. etcd's decoder
// says the same of garbage in the place of its length.
func (s segment) isTorn(offset int64, cause error) bool {
	var word [frameBytes]byte
	_, _ = s.ReadAt(word[:], offset) // What is missing counts as zeros.
	return errors.Is(cause, io.ErrUnexpectedEOF) && isFrame(binary.LittleEndian.Uint64(word[:]))
}

// tryRecords returns the position of the second record at an offset, if its checksum continues that of the first.
func (s segment) tryRecords(offset int64) (second position, ok bool) {
	record, size := peekRecord(section{s.readFrom(offset), s.info})
	if record == nil {
		return position{}, false
	}
	second = position{s.Name(), offset + size, record.GetCrc()}
	err := newRecordReader(section{s.readFrom(second.offset), s.info}, second).read(record)
	return second, err == nil && record.GetType() != wal.CrcType && len(record.GetData()) > 0
}

// peekRecord returns the record with which data begins, or nil, and its size.
func peekRecord(data section) (*walpb.Record, int64) {
	var record walpb.Record
	decoder := wal.NewDecoderAdvanced(true, data)
	_ = decoder.Decode(&record) // Its checksum continues an unknown one. The decoder then keeps the record, and moves on.
	if decoder.LastOffset() == 0 {
		return nil, 0
	}
	return &record, decoder.LastOffset()
}

// parseFrame returns the size of a record with its frame and its padding.
func parseFrame(word uint64) int64 {
	size := frameBytes + word&(1<<56-1)
	if word>>63 == 1 {
		size += word >> 56 & 7
	}
	return int64(size) //nolint:gosec // It has 57 bits.
}

// AppendFramed appends an encoded record with its frame and its padding.
func AppendFramed(segment, record []byte) []byte {
	word, padding := uint64(len(record)), (frameBytes-len(record)%frameBytes)%frameBytes
	if padding > 0 {
		word |= uint64(0x80|padding) << 56 //nolint:gosec // It is below 8.
	}
	return slices.Concat(binary.LittleEndian.AppendUint64(segment, word), record, make([]byte, padding))
}

// UpdateCRC returns the checksum of a record with this data, after one with the checksum crc.
func UpdateCRC(crc uint32, data []byte) uint32 {
	return crc32.Update(crc, crc32.MakeTable(crc32.Castagnoli), data)
}
