// Package raftlog reads the write-ahead logs (WALs) of etcd's members, also corrupt ones, and combines them into the
// cluster's raft log. It only reads the files, and keeps no entry in memory.
package raftlog

import (
	"context"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// EntryID identifies an entry within one cluster: two logs that have it agree on all entries up to it.
type EntryID struct{ Term, Index uint64 }

// isAfter is raft's comparison of two logs by their last entries.
func (id EntryID) isAfter(other EntryID) bool {
	return id.Term > other.Term || id.Term == other.Term && id.Index > other.Index
}

// run is consecutive entries of one term in one file.
type run struct {
	term, first, last uint64
	start             position
}

// fragment is a part of a member's log that was read without a gap.
type fragment []run

func (f fragment) end() EntryID {
	if len(f) == 0 {
		return EntryID{}
	}
	return EntryID{f[len(f)-1].term, f[len(f)-1].last}
}

func (f fragment) findTerm(index uint64) (term uint64, found bool) {
	for i := len(f) - 1; i >= 0 && f[i].last >= index; i-- {
		if f[i].first <= index {
			return f[i].term, true
		}
	}
	return 0, false
}

// truncate drops the entries from an index on.
func (f fragment) truncate(index uint64) fragment {
	for len(f) > 0 && f[len(f)-1].first >= index {
		f = f[:len(f)-1]
	}
	if len(f) > 0 {
		f[len(f)-1].last = min(f[len(f)-1].last, index-1)
	}
	return f
}

// WAL is the index of one member's WAL.
type WAL struct {
	// Name labels it in messages.
	Name                string
	ClusterID, MemberID uint64
	// Corrupt counts the places that could not be read.
	Corrupt int
	// EndLost means that the last of those places is at the end, so the member may have acknowledged later entries. A
	// record that was only partly written is no such loss: it was never acknowledged.
	EndLost bool

	fragments []fragment
	// committed has, by term, the last index that the member knew to be committed.
	committed map[uint64]uint64
	// samples are the checksums of some entries.
	samples map[EntryID]uint32
}

// sampleEvery is the distance between samples.
const sampleEvery = 32

var segmentName = regexp.MustCompile(`^[0-9a-f]{16}-([0-9a-f]{16})\.wal$`)

// SelectSegments returns the names of a WAL's files, in their order, without those that end before an index.
func SelectSegments(names []string, index uint64) []string {
	names = slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !segmentName.MatchString(name) })
	for len(names) > 1 && ParseFirstIndex(names[1]) <= index {
		names = names[1:]
	}
	return names
}

// ParseFirstIndex returns the index that was next when a file of SelectSegments was created.
func ParseFirstIndex(name string) uint64 {
	first, _ := strconv.ParseUint(segmentName.FindStringSubmatch(name)[1], 16, 64) // It has 16 hex digits.
	return first
}

// ListSegments is SelectSegments for the files in a directory.
func ListSegments(dir string, index uint64) ([]string, error) {
	files, err := os.ReadDir(dir)
	var names []string
	for _, file := range files {
		if file.Type().IsRegular() {
			names = append(names, file.Name())
		}
	}
	return SelectSegments(names, index), err
}

// FindCommitted returns the last index that the member knew to be committed.
func (w *WAL) FindCommitted() (last uint64) {
	for _, index := range w.committed {
		last = max(last, index)
	}
	return last
}

// Scan indexes the WAL in a directory. Corruption is no error: it continues at the next record that it can verify.
func Scan(ctx context.Context, name, dir string) (*WAL, error) {
	return ScanFrom(ctx, name, dir, 0)
}

// ScanFrom is Scan without the files that end before an index.
func ScanFrom(ctx context.Context, name, dir string, index uint64) (*WAL, error) {
	files, err := ListSegments(dir, index)
	if err != nil {
		return nil, fmt.Errorf("listing the WAL of %s: %w", name, err)
	}
	s := scanner{WAL: &WAL{Name: name, committed: map[uint64]uint64{}, samples: map[EntryID]uint32{}}}
	for _, file := range files {
		if err := s.scanSegment(ctx, filepath.Join(dir, file)); err != nil {
			return nil, fmt.Errorf("reading the WAL of %s: %w", name, err)
		}
	}
	s.endFragment()
	return s.WAL, nil
}

type scanner struct {
	*WAL
	current fragment
	// crc is that of the last record, which the next segment repeats.
	crc uint32
	// extends means that the next entry may be added to the last run.
	extends bool
}

// endFragment keeps what follows from being joined to what was read. Its first index may well be the next one, but the
// lost records may have replaced entries.
func (s *scanner) endFragment() {
	if len(s.current) > 0 {
		s.fragments = append(s.fragments, s.current)
	}
	s.current = nil
}

func (s *scanner) scanSegment(ctx context.Context, path string) error {
	file, err := openSegment(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	for at := (position{file: path}); ; {
		end, cause := s.scanRecords(ctx, file.readRecords(at))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		next, found, blank, err := file.findIntact(ctx, end)
		if err != nil {
			return err
		}
		if !found && end > 0 && (blank || file.isTorn(end, cause)) {
			return nil
		}
		s.endFragment()
		if s.Corrupt++; !found {
			s.EndLost = true
			return nil
		}
		at = next
	}
}

// scanRecords returns the offset of the first record that it cannot read, and why.
func (s *scanner) scanRecords(ctx context.Context, records recordReader) (end int64, cause error) {
	var record walpb.Record
	s.extends = false
	for ctx.Err() == nil {
		at := records.locateNext()
		if err := records.read(&record); err != nil {
			return at.offset, err
		}
		if err := s.addRecord(&record, at); err != nil {
			return at.offset, err
		}
		s.crc, s.EndLost = record.GetCrc(), false
	}
	return 0, ctx.Err()
}

func (s *scanner) addRecord(record *walpb.Record, at position) (err error) {
	switch record.GetType() {
	case wal.CrcType:
		if record.GetCrc() != s.crc && len(s.current) > 0 { // A segment, or the end of one, is missing.
			s.Corrupt++
			s.endFragment()
		}
	case wal.MetadataType:
		var m etcdserverpb.Metadata
		if err = proto.Unmarshal(record.GetData(), &m); err == nil {
			s.ClusterID, s.MemberID = m.GetClusterID(), m.GetNodeID()
		}
	case wal.EntryType:
		var entry raftpb.Entry
		if err = proto.Unmarshal(record.GetData(), &entry); err == nil && entry.GetIndex() > 0 {
			s.addEntry(&entry, at)
		}
	case wal.StateType:
		var state raftpb.HardState
		if err = proto.Unmarshal(record.GetData(), &state); err == nil {
			if term, found := s.current.findTerm(state.GetCommit()); found {
				s.committed[term] = max(s.committed[term], state.GetCommit())
			}
		}
	case wal.SnapshotType:
		var snapshot walpb.Snapshot
		if err = proto.Unmarshal(record.GetData(), &snapshot); err == nil {
			s.addSnapshot(EntryID{snapshot.GetTerm(), snapshot.GetIndex()})
		}
	default: // The checksum does not cover the type.
		err = fmt.Errorf("its type is %d", record.GetType())
	}
	if err != nil {
		return fmt.Errorf("decoding a WAL record: %w", err)
	}
	return nil
}

func (s *scanner) addEntry(entry *raftpb.Entry, at position) {
	id, end := EntryID{entry.GetTerm(), entry.GetIndex()}, s.current.end()
	if id.Index%sampleEvery == 0 {
		s.samples[id] = crc32.ChecksumIEEE(entry.GetData())
	}
	switch {
	case s.extends && len(s.current) > 0 && id == EntryID{end.Term, end.Index + 1}:
		s.current[len(s.current)-1].last++
		return
	case id.Index > end.Index+1:
		s.endFragment()
	default: // An entry replaces the one with its index, and all after it.
		s.current = s.current.truncate(id.Index)
	}
	s.current, s.extends = append(s.current, run{id.Term, id.Index, id.Index, at}), true
}

// addSnapshot notes a raft snapshot. One that the leader sent replaces the member's log.
func (s *scanner) addSnapshot(id EntryID) {
	s.committed[id.Term] = max(s.committed[id.Term], id.Index)
	if term, found := s.current.findTerm(id.Index); found && term != id.Term || id.Index > s.current.end().Index {
		s.endFragment()
	}
}
