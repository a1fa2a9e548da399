package raftlog

import (
	"cmp"
	"hash/crc32"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// digest stands for an entry's data. Its lowest bit marks a request, whose ID no other entry has.
type digest uint32

func isRequest(entry *raftpb.Entry) bool {
	return entry.GetType() == raftpb.EntryNormal && len(entry.GetData()) > 0
}

func makeDigest(entry *raftpb.Entry) digest {
	d := digest(crc32.ChecksumIEEE(entry.GetData()) << 1)
	if isRequest(entry) {
		d |= 1
	}
	return d
}

// Relation is what two WALs show about each other.
type Relation int

const (
	// Disjoint WALs have no request in common, and do not contradict each other.
	Disjoint Relation = iota
	// Overlapping WALs have the same request at one index and term.
	Overlapping
	// Conflicting WALs cannot be of one raft log. A restore or --force-new-cluster lies between them.
	Conflicting
)

// Compare compares all entries that two WALs have at the same indexes.
func Compare(a, b *WAL) Relation {
	if _, err := Merge([]*WAL{a, b}); err != nil || a.ClusterID != b.ClusterID && a.ClusterID != 0 && b.ClusterID != 0 {
		return Conflicting
	}
	relation, theirs := Disjoint, slices.Concat(b.fragments...)
	for _, r := range slices.Concat(a.fragments...) {
		for _, other := range theirs {
			for index := max(r.first, other.first); r.term == other.term && index <= min(r.last, other.last); index++ {
				switch d := r.digests[index-r.first]; {
				case d != other.digests[index-other.first]:
					return Conflicting
				case d&1 == 1:
					relation = Overlapping
				}
			}
		}
	}
	return relation
}

// Stamp is the time in a request's ID, by the clock of the member that proposed it: when that member started, plus a
// millisecond for each 256 requests since (etcd's pkg/idutil). It is zero if there is none.
type Stamp uint64

// stampShift drops the 16 bits of the member above a stamp.
const stampShift = 16

// NewStamp returns the stamp of a member that starts at a time.
func NewStamp(at time.Time) Stamp {
	const counterBits = 8
	return Stamp(at.UnixMilli()) << (stampShift + counterBits) //nolint:gosec // etcd keeps the low 40 bits too.
}

// IsAfter allows for the stamps' overflow, which happens every 34 years.
func (s Stamp) IsAfter(other Stamp) bool {
	return s != 0 && (other == 0 || int64(s-other) > 0) //nolint:gosec // The difference is meant to wrap.
}

// MemberChange is an entry that adds, promotes or removes a member.
type MemberChange struct {
	EntryID
	Member uint64
	// Votes is false for a learner and for a member that is removed.
	Votes bool
}

// The fields of etcdserverpb.InternalRaftRequest that a scan reads. Decoding all of it would copy every value.
const (
	idField, headerField, versionField protowire.Number = 1, 100, 1300
	putField, deleteField, txnField    protowire.Number = 4, 5, 6
)

func (s *scanner) noteContent(entry *raftpb.Entry) {
	if isRequest(entry) {
		s.HasRequests = true
		s.noteRequest(entry.GetData())
		return
	}
	var change raftpb.ConfChange
	if entry.GetType() != raftpb.EntryConfChange || proto.Unmarshal(entry.GetData(), &change) != nil {
		return
	}
	if kind := change.GetType(); kind != raftpb.ConfChangeUpdateNode {
		s.changes = append(s.changes, MemberChange{EntryID{entry.GetTerm(), entry.GetIndex()}, change.GetNodeId(), kind == raftpb.ConfChangeAddNode})
	}
}

func (s *scanner) noteRequest(data []byte) {
	if isV2Request(data) {
		if s.noteID(data); string(FindField(data, v2PathField)) == "/0/version" {
			s.noteVersion(FindField(data, v2ValueField))
		}
		return
	}
	for len(data) > 0 {
		number, kind, n := protowire.ConsumeField(data)
		if n < 0 {
			return
		}
		switch {
		case number == putField || number == deleteField || number == txnField:
			s.HasWrites = true
		case number == versionField:
			s.noteVersion(FindField(FindField(data, versionField), 1))
		case number == headerField && kind == protowire.BytesType:
			header, _ := protowire.ConsumeBytes(data[protowire.SizeTag(number):n])
			s.noteID(header)
		}
		data = data[n:]
	}
}

// noteVersion ignores the 3.0.0 with which a cluster of etcd 3.4 or 3.5 begins.
func (s *scanner) noteVersion(version []byte) {
	if s.ClusterVersion == "" && string(version) != "3.0.0" {
		s.ClusterVersion = string(version)
	}
}

// noteID takes a message that begins with the ID of a request.
func (s *scanner) noteID(message []byte) {
	if number, kind, n := protowire.ConsumeTag(message); number == idField && kind == protowire.VarintType {
		if id, _ := protowire.ConsumeVarint(message[n:]); Stamp(id << stampShift).IsAfter(s.Started) {
			s.Started = Stamp(id << stampShift)
			s.Begun = cmp.Or(s.Begun, s.Started)
		}
	}
}
