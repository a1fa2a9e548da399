package remains

import (
	"bytes"
	"encoding/binary"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
)

const (
	// SectorBytes is the least that a disk loses or garbles.
	SectorBytes = 512
	// revisionBytes is the length of a key of the bucket "key": revision, '_', sub-revision. A tombstone adds 't'.
	revisionBytes = 17
	// FirstRevision is that of the first write.
	FirstRevision = 2
)

// Record is one copy of a put or a deletion, in a database file or in the WAL.
type Record struct {
	Key           string
	Revision, Sub int64
	// Create and Version are 0 where the WAL does not tell them.
	Create, Version, Lease int64
	// LiveUntil is a revision up to which the key is known to have had no later write.
	LiveUntil int64

	// DB is nil for a record of the WAL, which has Entry and Hash instead of a value.
	DB          *Database
	Value       []byte
	Entry, Hash uint64
	// Offset and End delimit it in the file. stamp is where it repeats its revision, which shows that the sector and
	// the page there are its own.
	Offset, stamp, End int

	Deleted bool
	// InTree means that the file's tree has it. carved means that not even a leaf does: it was found by its looks.
	InTree, carved bool
	// Cut means that its end is overwritten.
	Cut bool
	// followed means that the leaf's next record is intact, and padded that the leaf ends after it as it should.
	followed, padded bool
	// Closes means that no other write has its revision and a higher sub-revision.
	Closes bool
	// Logged means that the WAL has this value, and Guessed that etcd may have refused the request.
	Logged, Guessed bool
}

func parseRevision(key []byte) (revision, sub int64, ok bool) {
	if len(key) < revisionBytes || key[8] != '_' || len(key) > revisionBytes && string(key[revisionBytes:]) != "t" {
		return 0, 0, false
	}
	main, second := binary.BigEndian.Uint64(key), binary.BigEndian.Uint64(key[9:])
	if main == 0 || main >= Endless/2 || second > math.MaxInt32 {
		return 0, 0, false
	}
	return int64(main), int64(second), true
}

func isRevision(key []byte) bool { _, _, ok := parseRevision(key); return ok }

// FormatRevision returns a key of the bucket "key".
func FormatRevision(revision, sub int64) []byte {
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
func (db *Database) parseRecord(e boltpages.Element) *Record {
	revision, sub, ok := parseRevision(e.Key)
	if !ok {
		return nil
	}
	f, limit := fields{e.Value}, e.Offset+len(e.Key)+len(e.Value)
	r := &Record{DB: db, Revision: revision, Sub: sub, LiveUntil: revision, Offset: e.Offset, Deleted: len(e.Key) > revisionBytes}
	key := f.readBytes(1)
	switch {
	case len(e.Value) == 0: // The mark of a revision bump.
		r.Deleted = true
	case key == nil:
		return nil
	case !r.Deleted:
		r.Create = f.readNumber(2)
		r.stamp = limit - len(f.rest) + 1
		repeated := f.readNumber(3)
		if r.Version = f.readNumber(4); repeated != revision || r.Create <= 0 || r.Create > revision || r.Version <= 0 {
			return nil
		}
		r.Value, r.Lease = f.readBytes(5), f.readNumber(6)
	}
	r.Key, r.End = string(key), limit-len(f.rest)
	for id := r.Offset/db.PageSize + 1; id*db.PageSize < r.End && !r.Cut; id++ {
		r.Cut = db.HasHeader(id) // The page was reused.
	}
	return r
}

// isWithinSector reports whether no fault of a disk can change a part of the record and leave the rest.
func (r *Record) isWithinSector() bool { return r.Offset/SectorBytes == (r.End-1)/SectorBytes }

// readLeaf returns a record for each element of a leaf, or nil where it is corrupt.
func (db *Database) readLeaf(leaf boltpages.Page, keys boltformat.Range, inTree bool) []*Record {
	records := make([]*Record, len(leaf.Elements))
	var previous []byte
	for i, e := range leaf.Elements {
		r := db.parseRecord(e)
		if r == nil || !keys.Contains(e.Key) || bytes.Compare(e.Key, previous) <= 0 {
			continue
		}
		end := e.Offset + len(e.Key) + len(e.Value)
		r.InTree, r.Cut, r.End = inTree, r.Cut || r.End != end, end
		r.padded = end == leaf.End && db.isZero(end, (end+SectorBytes-1)/SectorBytes*SectorBytes)
		records[i], previous = r, e.Key
	}
	linkRecords(records)
	return records
}

// linkRecords notes what the neighbors in a leaf show about each record. A tombstone does not repeat its revision, so
// one in two sectors needs them both.
func linkRecords(records []*Record) {
	for i, r := range records {
		if r == nil {
			continue
		}
		if i+1 < len(records) && records[i+1] != nil {
			// The overflow pages of a free leaf may belong to a later leaf of the same layout.
			r.followed = r.InTree || records[i+1].Revision <= r.Revision+1
		}
		supported := (i == 0 || records[i-1] != nil) && (r.followed || r.padded) && isText([]byte(r.Key))
		if r.Deleted && (r.Cut || !r.isWithinSector() && !supported) {
			records[i] = nil
		}
	}
}

func (db *Database) isZero(from, to int) bool {
	return len(bytes.TrimLeft(db.Data[from:min(to, len(db.Data))], "\x00")) == 0
}

// carveRecords finds the records that begin within a part of the file, where the header of their leaf is lost.
func (db *Database) carveRecords(from, to int) (records []*Record) {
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
		if r != nil && (r.Deleted && r.isWithinSector() || r.Value != nil) {
			r.carved, records = true, append(records, r)
		}
	}
}
