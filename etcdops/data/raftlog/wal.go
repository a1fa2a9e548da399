// Package raftlog reads the write-ahead logs (WALs) of etcd's members, also corrupt ones, and combines them into the
// cluster's raft log. It only reads the files, and keeps no entry in memory.
package raftlog

import (
	"context"
	"fmt"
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
	// digests begin with that of the run's first entry.
	digests []digest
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
	// EndLost means that the member may have acknowledged later entries: no entry follows the last of those places, or
	// the last file is not as etcd leaves it. A record that a power cut has torn counts too, because sectors that were
	// zeroed later look the same.
	EndLost bool
	// Archived marks a copy, which stands for no member.
	Archived bool
	// HasRequests means that a leader has sent it a request, and HasWrites that one of them is about keys. A bootstrap
	// alone writes the same entries every time.
	HasRequests, HasWrites bool
	// Commit is the highest commit index that it mentions, also of an entry that it lacks.
	Commit uint64
	// ClusterVersion is the first one that an entry sets, such as "3.5.0". A cluster's first entries do, and an upgrade.
	ClusterVersion string
	// Begun is the stamp of its first request, and Started the latest of any.
	Begun, Started Stamp

	fragments []fragment
	// committed has, by term, the last index that the member knew to be committed.
	committed map[uint64]uint64
	changes   []MemberChange
}

var segmentName = regexp.MustCompile(`^[0-9a-f]{16}-([0-9a-f]{16})\.wal$`)

// IsSegment reports whether a name is that of a WAL's file.
func IsSegment(name string) bool { return segmentName.MatchString(name) }

// SelectSegments returns the names of a WAL's files, in their order, without those that end before an index.
func SelectSegments(names []string, index uint64) []string {
	names = slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !IsSegment(name) })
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
	s := scanner{WAL: &WAL{Name: name, committed: map[uint64]uint64{}}}
	for _, file := range files {
		if err := s.scanSegment(ctx, filepath.Join(dir, file)); err != nil {
			return nil, fmt.Errorf("reading the WAL of %s: %w", name, err)
		}
	}
	s.endFragment()
	s.EndLost = s.EndLost || !s.endsAsAllocated
	return s.WAL, nil
}

type scanner struct {
	*WAL
	current fragment
	// crc is that of the last record, which the next segment repeats.
	crc uint32
	// extends means that the next entry may be added to the last run.
	extends bool
	// endsAsAllocated means that zeros follow the last record, up to the size that etcd allocates for a file in advance.
	// A file without them was cut short, or has had a successor.
	endsAsAllocated bool
}

// endFragment keeps what follows from being joined to what was read. Its first index may well be the next one, but the
// lost records may have replaced entries.
func (s *scanner) endFragment() {
	if len(s.current) > 0 {
		s.fragments = append(s.fragments, s.current)
	}
	s.current = nil
}

func (s *scanner) noteCorruption() {
	s.Corrupt, s.EndLost = s.Corrupt+1, true
	s.endFragment()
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
			s.endsAsAllocated = blank && end < file.info.Size() && file.info.Size() >= wal.SegmentSizeBytes
			return nil
		}
		if s.noteCorruption(); !found {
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
		s.crc = record.GetCrc()
	}
	return 0, ctx.Err()
}

func (s *scanner) addRecord(record *walpb.Record, at position) (err error) {
	switch record.GetType() {
	case wal.CrcType:
		if record.GetCrc() != s.crc && len(s.current) > 0 { // A segment, or the end of one, is missing.
			s.noteCorruption()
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
			s.Commit = max(s.Commit, state.GetCommit())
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
	if !s.extends || len(s.current) == 0 || id != (EntryID{end.Term, end.Index + 1}) {
		if id.Index > end.Index+1 {
			s.endFragment()
		}
		// An entry replaces the one with its index, and all after it.
		s.current = append(s.current.truncate(id.Index), run{term: id.Term, first: id.Index, start: at})
		s.changes = slices.DeleteFunc(s.changes, func(c MemberChange) bool { return c.Index >= id.Index })
	}
	r := &s.current[len(s.current)-1]
	r.last, r.digests = id.Index, append(r.digests, makeDigest(entry))
	s.extends, s.EndLost = true, false
	s.noteContent(entry)
}

// addSnapshot notes a raft snapshot. One that the leader sent replaces the member's log.
func (s *scanner) addSnapshot(id EntryID) {
	s.committed[id.Term], s.Commit = max(s.committed[id.Term], id.Index), max(s.Commit, id.Index)
	if term, found := s.current.findTerm(id.Index); found && term != id.Term || id.Index > s.current.end().Index {
		s.endFragment()
	}
}
