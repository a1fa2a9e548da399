package collect

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// A member that was removed hears so from every member of its cluster, and stops itself (etcd
// server/etcdserver/api/rafthttp: 410 Gone). One of another cluster is only turned away, and
// goes on: two of three machines that were given up found the old cluster again when they come
// back, and serve what was true then. So a restored cluster that takes the place of lost
// machines keeps the old cluster's id, and its log begins with the removal of every old member.

// RestoredLog is the log that a restore has written, as long as etcd has not opened it.
type RestoredLog struct {
	File      string
	ClusterID string
	records   []*walpb.Record
}

// ParseRestoredLog reads what StagedLog printed.
func ParseRestoredLog(out []byte) (RestoredLog, error) {
	end, tail, err := parseLogTail(out)
	if err != nil {
		return RestoredLog{}, err
	}
	if tail.Offset != 0 {
		return RestoredLog{}, errors.New("the restored WAL is implausibly long")
	}
	l := RestoredLog{File: end.File, ClusterID: end.ClusterID}
	_, _, err = tail.ReadToEnd(0, 0, func(record *walpb.Record) error {
		l.records = append(l.records, record)
		return nil
	})
	return l, err
}

// Parts of a log, as WriteStagedLog takes them: a slot holds 8 KiB.
const (
	LogParts    = 4
	logPartSize = 1900 // bytes, each of which takes four characters
)

// Bury gives the log the id of an old cluster and lets it say that each of that one's members
// was added and removed again: this is how etcd remembers who was removed. The result is in
// octal, as printf takes it. All members of the new cluster must get it.
func (l RestoredLog) Bury(clusterID string, old []nodeops.Member) ([LogParts]string, error) {
	var parts [LogParts]string
	id, err := strconv.ParseUint(clusterID, 16, 64)
	if err != nil {
		return parts, fmt.Errorf("the old cluster's id: %w", err)
	}
	w := logWriter{}
	term, index := uint64(0), uint64(0)
	for _, rec := range l.records {
		data := rec.GetData()
		switch rec.GetType() {
		case wal.MetadataType:
			var m etcdserverpb.Metadata
			err = proto.Unmarshal(data, &m)
			m.ClusterID = &id
			data = w.marshal(&m)
		case wal.EntryType:
			var e raftpb.Entry
			err = proto.Unmarshal(data, &e)
			term, index = e.GetTerm(), e.GetIndex()
		case wal.StateType:
			var s raftpb.HardState
			err = proto.Unmarshal(data, &s)
			for _, m := range old {
				w.removal(m, term, &index)
			}
			s.Commit = &index
			data = w.marshal(&s)
		}
		if err != nil {
			return parts, fmt.Errorf("reading the restored log: %w", err)
		}
		w.record(rec.GetType(), data)
	}
	if len(w.out) > LogParts*logPartSize {
		w.err = errors.New("the WAL would be too long")
	}
	for i := range parts {
		piece := w.out[min(i*logPartSize, len(w.out)):min((i+1)*logPartSize, len(w.out))]
		if len(piece) == 0 {
			piece = []byte{0} // a zero behind the last record means that there is no other
		}
		parts[i] = octal(piece)
	}
	return parts, w.err
}

// logWriter writes the records of a log, each with a checksum that goes on from the last.
type logWriter struct {
	out []byte
	crc uint32
	err error
}

func (w *logWriter) marshal(m proto.Message) []byte {
	b, err := proto.Marshal(m)
	w.err = cmp.Or(w.err, err)
	return b
}

func (w *logWriter) record(kind int64, data []byte) {
	w.crc = raftlog.UpdateCRC(w.crc, data)
	crc := w.crc
	w.out = raftlog.AppendFramed(w.out, w.marshal(&walpb.Record{Type: &kind, Crc: &crc, Data: data}))
}

// removal writes the two entries of a member that joined and was removed. Its address does not
// matter: nobody calls it in between.
func (w *logWriter) removal(m nodeops.Member, term uint64, index *uint64) {
	id, err := strconv.ParseUint(m.ID, 16, 64)
	w.err = cmp.Or(w.err, err)
	context, err := json.Marshal(map[string]any{"id": id, "peerURLs": []string{"http://127.0.0.1:1"}})
	w.err = cmp.Or(w.err, err)
	for _, change := range []*raftpb.ConfChange{
		{Type: raftpb.ConfChangeAddNode.Enum(), NodeId: &id, Context: context, Id: new(uint64)},
		{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: &id, Id: new(uint64)},
	} {
		*index++
		at := *index
		w.record(wal.EntryType, w.marshal(&raftpb.Entry{Type: raftpb.EntryConfChange.Enum(), Term: &term, Index: &at, Data: w.marshal(change)}))
	}
}

// octal writes bytes as printf of every shell reads them.
func octal(b []byte) string {
	var text strings.Builder
	for _, c := range b {
		fmt.Fprintf(&text, "\\%03o", c)
	}
	return text.String()
}
