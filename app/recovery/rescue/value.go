package rescue

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const (
	protobufPrefix = "k8s\x00"
	jsonPrefix     = `{"`
	// maxField and maxNesting are far above those of Kubernetes' messages.
	maxField   = 200
	maxNesting = 64
)

// chooseCopy returns the best of the copies of one put, or nil if all are corrupt. bbolt has no checksums, so a value
// is verified only by a second copy, or where every part of it shows that it is in its place.
func chooseCopy(copies []*record) (best *record, verified bool) {
	copies = slices.DeleteFunc(slices.Clone(copies), func(r *record) bool { return r.cut })
	if i := slices.IndexFunc(copies, (*record).hasChecksum); i >= 0 {
		return copies[i], !copies[i].guessed
	}
	if i := slices.IndexFunc(copies, (*record).isSelfEvident); i >= 0 {
		disputed := slices.ContainsFunc(copies[i+1:], func(r *record) bool { return !r.equals(copies[i]) && r.isSelfEvident() })
		return copies[i], !disputed
	}
	for i, r := range copies {
		if slices.ContainsFunc(copies[:i], r.confirms) {
			return r, true
		}
	}
	for _, r := range copies {
		if isWellFormed(r.value) {
			return r, false
		}
		if best == nil && !r.isCorrupt() {
			best = r
		}
	}
	return best, false
}

func (r *record) hasChecksum() bool { return r.logged || r.db.isSnapshot && r.inTree }

func (r *record) equals(other *record) bool {
	return r.lease == other.lease && bytes.Equal(r.value, other.value)
}

// confirms reports whether two copies agree, other than by the same fault.
func (r *record) confirms(other *record) bool {
	return r.equals(other) && (!r.carved || !other.carved) && !r.hasBlankSector() && (r.offset != other.offset || isWellFormed(r.value))
}

// isSelfEvident reports whether a copy needs no other. Where a write was lost or torn, a page or its end has what it had
// before, and that may be valid content of the same layout. So a record needs a revision in each of its sectors, or one
// before and one after it in the same page, and then content in which zeros and garbage would show.
func (r *record) isSelfEvident() bool {
	const lowByte = 7 // of the revision at the beginning of a record
	first, next := r.offset+lowByte, r.end+lowByte
	stamped, last := r.stamp/sectorBytes, (r.end-1)/sectorBytes
	switch {
	case r.carved:
		return false
	case stamped <= first/sectorBytes+1 && (last == stamped || last == stamped+1 && r.followed && last == next/sectorBytes):
		return true
	}
	return r.followed && first/r.db.PageSize == next/r.db.PageSize && isText([]byte(r.key)) && isWellFormed(r.value)
}

func (r *record) hasBlankSector() bool {
	for at := (r.stamp/sectorBytes + 1) * sectorBytes; at < r.end; at += sectorBytes {
		if r.db.isZero(at, at+sectorBytes) {
			return true
		}
	}
	return false
}

func isKubernetesKey(key string) bool { return nodeops.ShortKey(key) != key }

// isCorrupt reports whether an API server could not read the value. One such object fails every list of its kind.
func (r *record) isCorrupt() bool {
	_, _, encrypted := etcddb.SealedBy(r.value)
	switch {
	case !isKubernetesKey(r.key):
		return false
	case encrypted:
		return r.hasBlankSector()
	case bytes.HasPrefix(r.value, []byte(jsonPrefix)):
		return !json.Valid(r.value)
	case bytes.HasPrefix(r.value, []byte(protobufPrefix)):
		_, err := objects.Decode(r.value)
		return err != nil && !errors.As(err, new(msg.Error)) // That is a kind which novatui does not know.
	}
	return false
}

// isWellFormed reports whether a value consists of text, JSON and protobuf alone, in which zeros and garbage show.
func isWellFormed(value []byte) bool {
	if message, ok := bytes.CutPrefix(value, []byte(protobufPrefix)); ok {
		return isMessage(message, 0)
	}
	return isString(value)
}

func isString(b []byte) bool {
	return isText(b) && (!bytes.HasPrefix(b, []byte(jsonPrefix)) || json.Valid(b))
}

func isText(b []byte) bool {
	return !slices.ContainsFunc(b, func(c byte) bool { return c < ' ' && c != '\n' && c != '\t' && c != '\r' }) && utf8.Valid(b)
}

// isMessage reports whether b is protobuf as Kubernetes writes it: numbers, strings and messages, by field number.
func isMessage(b []byte, depth int) bool {
	for previous := protowire.Number(0); len(b) > 0; {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 || number < previous || number > maxField || depth > maxNesting {
			return false
		}
		b, previous = b[n:], number
		var content []byte
		switch kind {
		case protowire.VarintType:
			_, n = protowire.ConsumeVarint(b)
		case protowire.BytesType:
			content, n = protowire.ConsumeBytes(b)
		default:
			return false
		}
		if n < 0 || !isString(content) && !isMessage(content, depth+1) {
			return false
		}
		b = b[n:]
	}
	return true
}
