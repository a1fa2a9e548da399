package remains

import (
	"bytes"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// How the values of Kubernetes' objects begin.
const (
	ProtobufPrefix = "k8s\x00"
	JSONPrefix     = `{"`
)

const (
	// maxField and maxNesting are far above those of Kubernetes' messages.
	maxField   = 200
	maxNesting = 64
)

// HasChecksum reports whether a checksum of a WAL or a snapshot covers the value.
func (r *Record) HasChecksum() bool { return r.Logged || r.DB.IsSnapshot && r.InTree }

// Equals reports whether two copies have the same value and lease.
func (r *Record) Equals(other *Record) bool {
	return r.Lease == other.Lease && bytes.Equal(r.Value, other.Value)
}

// Confirms reports whether two copies agree, other than by the same fault.
func (r *Record) Confirms(other *Record) bool {
	return r.Equals(other) && (!r.carved || !other.carved) && !r.HasBlankSector() && (r.Offset != other.Offset || IsWellFormed(r.Value))
}

// IsSelfEvident reports whether a copy needs no other. Where a write was lost or torn, a page or its end has what it had
// before, and that may be valid content of the same layout. So a record needs a revision in each of its sectors, or one
// before and one after it in the same page, and then content in which zeros and garbage would show.
func (r *Record) IsSelfEvident() bool {
	const lowByte = 7 // of the revision at the beginning of a record
	first, next := r.Offset+lowByte, r.End+lowByte
	stamped, last := r.stamp/SectorBytes, (r.End-1)/SectorBytes
	switch {
	case r.carved:
		return false
	case stamped <= first/SectorBytes+1 && (last == stamped || last == stamped+1 && r.followed && last == next/SectorBytes):
		return true
	}
	return r.followed && first/r.DB.PageSize == next/r.DB.PageSize && isText([]byte(r.Key)) && IsWellFormed(r.Value)
}

// HasBlankSector reports whether a sector of the value is zeroed.
func (r *Record) HasBlankSector() bool {
	for at := (r.stamp/SectorBytes + 1) * SectorBytes; at < r.End; at += SectorBytes {
		if r.DB.isZero(at, at+SectorBytes) {
			return true
		}
	}
	return false
}

// IsWellFormed reports whether a value consists of text, JSON and protobuf alone, in which zeros and garbage show.
func IsWellFormed(value []byte) bool {
	if message, ok := bytes.CutPrefix(value, []byte(ProtobufPrefix)); ok {
		return isMessage(message, 0)
	}
	return isString(value)
}

func isString(b []byte) bool {
	return isText(b) && (!bytes.HasPrefix(b, []byte(JSONPrefix)) || json.Valid(b))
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
