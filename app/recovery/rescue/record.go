package rescue

import (
	"bytes"
	"encoding/binary"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
)

const (
	// sectorBytes is the least that a disk loses or garbles.
	sectorBytes = 512
	// revisionBytes is the length of a key of the bucket "key": revision, '_', sub-revision. A tombstone adds 't'.
	revisionBytes = 17
	// firstRevision is that of the first write.
	firstRevision = 2
)

// record is one copy of a put or a deletion, in a database file or in the WAL.
type record struct {
	key           string
	revision, sub int64
	// create and version are 0 where the WAL does not tell them.
	create, version, lease int64
	// liveUntil is a revision up to which the key is known to have had no later write.
	liveUntil int64

	// db is nil for a record of the WAL, which has entry and hash instead of a value.
	db          *database
	value       []byte
	entry, hash uint64
	// offset and end delimit it in the file. stamp is where it repeats its revision, which shows that the sector and
	// the page there are its own.
	offset, stamp, end int

	deleted bool
	// inTree means that the file's tree has it. carved means that not even a leaf does: it was found by its looks.
	inTree, carved bool
	// cut means that its end is overwritten.
	cut bool
	// followed means that the leaf's next record is intact, and padded that the leaf ends after it as it should.
	followed, padded bool
	// closes means that no other write has its revision and a higher sub-revision.
	closes bool
	// logged means that the WAL has this value, and guessed that etcd may have refused the request.
	logged, guessed bool
}

func parseRevision(key []byte) (revision, sub int64, ok bool) {
	if len(key) < revisionBytes || key[8] != '_' || len(key) > revisionBytes && string(key[revisionBytes:]) != "t" {
		return 0, 0, false
	}
	main, second := binary.BigEndian.Uint64(key), binary.BigEndian.Uint64(key[9:])
	if main == 0 || main >= endless/2 || second > math.MaxInt32 {
		return 0, 0, false
	}
	return int64(main), int64(second), true
}

func isRevision(key []byte) bool { _, _, ok := parseRevision(key); return ok }

func formatRevision(revision, sub int64) []byte {
	return binary.BigEndian.AppendUint64(append(binary.BigEndian.AppendUint64(nil, uint64(revision)), '_'), uint64(sub)) //nolint:gosec // Neither is negative.
}

// fields reads an mvccpb.KeyValue as etcd writes it: in the order of the field numbers, and without zero values.
type fields struct{ rest []byte }

func (f *fields) skipTag(number protowire.Number, kind protowire.Type) ([]byte, bool) {
	return bytes.CutPrefix(f.rest, []byte{byte(protowire.EncodeTag(number, kind))}) //nolint:gosec // Numbers below 16 fit.
}

func (f *fields) readBytes(number protowire.Number) []byte {
	rest, found := f.skipTag(number, protowire.BytesType)
	value, n := protowire.ConsumeBytes(rest)
	if !found || n < 0 || len(value) == 0 {
		return nil
	}
	f.rest = rest[n:]
	return value
}

func (f *fields) readNumber(number protowire.Number) int64 {
	rest, found := f.skipTag(number, protowire.VarintType)
	value, n := protowire.ConsumeVarint(rest)
	if !found || n != protowire.SizeVarint(value) || value == 0 {
		return 0
	}
	f.rest = rest[n:]
	return int64(value) //nolint:gosec // That is how protobuf stores an int64.
}

// parseRecord reads a record from the beginning of an element's value. It returns nil unless its name and revision
// are intact.
func (db *database) parseRecord(e boltpages.Element) *record {
	revision, sub, ok := parseRevision(e.Key)
	if !ok {
		return nil
	}
	f, limit := fields{e.Value}, e.Offset+len(e.Key)+len(e.Value)
	r := &record{db: db, revision: revision, sub: sub, liveUntil: revision, offset: e.Offset, deleted: len(e.Key) > revisionBytes}
	key := f.readBytes(1)
	switch {
	case len(e.Value) == 0: // The mark of a revision bump.
		r.deleted = true
	case key == nil:
		return nil
	case !r.deleted:
		r.create = f.readNumber(2)
		r.stamp = limit - len(f.rest) + 1
		repeated := f.readNumber(3)
		if r.version = f.readNumber(4); repeated != revision || r.create <= 0 || r.create > revision || r.version <= 0 {
			return nil
		}
		r.value, r.lease = f.readBytes(5), f.readNumber(6)
	}
	r.key, r.end = string(key), limit-len(f.rest)
	for id := r.offset/db.PageSize + 1; id*db.PageSize < r.end && !r.cut; id++ {
		r.cut = db.HasHeader(id) // The page was reused.
	}
	return r
}

// isWithinSector reports whether no fault of a disk can change a part of the record and leave the rest.
func (r *record) isWithinSector() bool { return r.offset/sectorBytes == (r.end-1)/sectorBytes }

// readLeaf returns a record for each element of a leaf, or nil where it is corrupt.
func (db *database) readLeaf(leaf boltpages.Page, keys boltformat.Range, inTree bool) []*record {
	records := make([]*record, len(leaf.Elements))
	var previous []byte
	for i, e := range leaf.Elements {
		r := db.parseRecord(e)
		if r == nil || !keys.Contains(e.Key) || bytes.Compare(e.Key, previous) <= 0 {
			continue
		}
		end := e.Offset + len(e.Key) + len(e.Value)
		r.inTree, r.cut, r.end = inTree, r.cut || r.end != end, end
		r.padded = end == leaf.End && db.isZero(end, (end+sectorBytes-1)/sectorBytes*sectorBytes)
		records[i], previous = r, e.Key
	}
	linkRecords(records)
	return records
}

// linkRecords notes what the neighbors in a leaf show about each record. A tombstone does not repeat its revision, so
// one in two sectors needs them both.
func linkRecords(records []*record) {
	for i, r := range records {
		if r == nil {
			continue
		}
		if i+1 < len(records) && records[i+1] != nil {
			// The overflow pages of a free leaf may belong to a later leaf of the same layout.
			r.followed = r.inTree || records[i+1].revision <= r.revision+1
		}
		supported := (i == 0 || records[i-1] != nil) && (r.followed || r.padded) && isText([]byte(r.key))
		if r.deleted && (r.cut || !r.isWithinSector() && !supported) {
			records[i] = nil
		}
	}
}

func (db *database) isZero(from, to int) bool {
	return len(bytes.TrimLeft(db.Data[from:min(to, len(db.Data))], "\x00")) == 0
}

// carveRecords finds the records that begin within a part of the file, where the header of their leaf is lost.
func (db *database) carveRecords(from, to int) (records []*record) {
	const mark, markOffset = "_\x00\x00\x00\x00", 8
	for at := from; ; at++ {
		limit := min(to+markOffset+len(mark)-1, len(db.Data))
		i := bytes.Index(db.Data[min(at+markOffset, limit):limit], []byte(mark))
		if at += i; i < 0 || at+revisionBytes+1 >= len(db.Data) {
			return records
		}
		keyEnd := at + revisionBytes
		if db.Data[keyEnd] == 't' {
			keyEnd++
		}
		r := db.parseRecord(boltpages.Element{Key: db.Data[at:keyEnd], Value: db.Data[keyEnd:], Offset: at})
		if r != nil && (r.deleted && r.isWithinSector() || r.value != nil) {
			r.carved, records = true, append(records, r)
		}
	}
}
