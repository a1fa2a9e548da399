// Package boltformat is the layout of a bbolt file (bbolt, internal/common: page.go, meta.go, bucket.go). It says where
// the fields are. What to do about a corrupt one is up to its callers.
package boltformat

import (
	"bytes"
	"encoding/binary"
	"hash/fnv"
)

// Sizes, in bytes.
const (
	MinPageSize      = 1 << 10
	MaxPageSize      = 1 << 16
	HeaderSize       = 16
	ElementSize      = 16
	BucketHeaderSize = 16
	MetaSize         = 64
	// MetaPrefixSize reaches the end of Meta.PageSize.
	MetaPrefixSize = 12
)

// The types of pages.
const (
	BranchPage   = 0x01
	LeafPage     = 0x02
	MetaPage     = 0x04
	FreelistPage = 0x10
)

const (
	// BucketFlag marks an element whose value is a Bucket.
	BucketFlag = 0x01
	// NoFreelist is the Meta.Freelist of a file in which every unreachable page is free.
	NoFreelist = 1<<64 - 1
	// MaxDepth is far above that of any tree that bbolt builds.
	MaxDepth = 40

	magic   = 0xED0CDAED
	version = 2
)

var little = binary.LittleEndian

// Page begins with the header of a page, which must be complete.
type Page []byte

// ID returns the number that the page claims to have.
func (p Page) ID() uint64 { return little.Uint64(p) }

// Type returns one of the types of pages, unless the page is corrupt.
func (p Page) Type() uint16 { return little.Uint16(p[8:]) }

// Count returns the number of elements.
func (p Page) Count() int { return int(little.Uint16(p[10:])) }

// Overflow returns the number of pages that continue this one.
func (p Page) Overflow() uint32 { return little.Uint32(p[12:]) }

// Element locates a key, and the value that follows it, from the start of their page. Both may be out of bounds.
type Element struct {
	Start, KeyEnd, End int
	// Flags are a leaf's.
	Flags uint32
}

// ReadLeafElement returns an element of a leaf, or false if the page ends within its table.
func (p Page) ReadLeafElement(i int) (Element, bool) {
	at := HeaderSize + i*ElementSize
	if at+ElementSize > len(p) {
		return Element{}, false
	}
	fields := p[at : at+ElementSize]
	start := at + int(little.Uint32(fields[4:]))
	keyEnd := start + int(little.Uint32(fields[8:]))
	return Element{start, keyEnd, keyEnd + int(little.Uint32(fields[12:])), little.Uint32(fields)}, true
}

// ReadBranchElement returns an element of a branch and the page below it, or false if the page ends within its table.
func (p Page) ReadBranchElement(i int) (e Element, child uint64, ok bool) {
	at := HeaderSize + i*ElementSize
	if at+ElementSize > len(p) {
		return Element{}, 0, false
	}
	start := at + int(little.Uint32(p[at:]))
	end := start + int(little.Uint32(p[at+4:]))
	return Element{Start: start, KeyEnd: end, End: end}, little.Uint64(p[at+8:]), true
}

// Bucket is the value of an element with BucketFlag. Its header must be complete.
type Bucket []byte

// Root returns the root page, or 0 if the bucket's only page follows its header.
func (b Bucket) Root() uint64 { return little.Uint64(b) }

// Meta is what follows the header of a meta page. It may be cut short: missing fields read as 0.
type Meta []byte

// FindMeta returns the Meta of the page at an offset of a file.
func FindMeta(file []byte, offset int) Meta { return file[min(offset+HeaderSize, len(file)):] }

func (m Meta) readField(offset int) uint64 {
	if offset+8 > len(m) {
		return 0
	}
	return little.Uint64(m[offset:])
}

// HasMagic reports whether it begins with bbolt's magic number, and reaches the page size.
func (m Meta) HasMagic() bool { return len(m) >= MetaPrefixSize && little.Uint32(m) == magic }

// IsIntact reports whether it is complete and matches its checksum.
func (m Meta) IsIntact() bool {
	if len(m) < MetaSize {
		return false
	}
	sum := fnv.New64a()
	_, _ = sum.Write(m[:MetaSize-8])
	return m.readField(MetaSize-8) == sum.Sum64()
}

// IsValid reports whether bbolt would accept it.
func (m Meta) IsValid() bool { return m.HasMagic() && little.Uint32(m[4:]) == version && m.IsIntact() }

// PageSize returns the size of the file's pages. It needs HasMagic.
func (m Meta) PageSize() uint32 { return little.Uint32(m[8:]) }

// Root returns the root page of the tree of buckets.
func (m Meta) Root() uint64 { return m.readField(16) }

// Freelist returns the page that lists the free ones, or NoFreelist.
func (m Meta) Freelist() uint64 { return m.readField(32) }

// HighWater returns the number of pages up to the last one in use.
func (m Meta) HighWater() uint64 { return m.readField(40) }

// Transaction returns the ID of the transaction that wrote it.
func (m Meta) Transaction() uint64 { return m.readField(48) }

// Range is the keys that a page may hold: from Min on and below Max. nil is no limit.
type Range struct{ Min, Max []byte }

// Contains reports whether a key is within the range.
func (r Range) Contains(key []byte) bool {
	return bytes.Compare(key, r.Min) >= 0 && (r.Max == nil || bytes.Compare(key, r.Max) < 0)
}
