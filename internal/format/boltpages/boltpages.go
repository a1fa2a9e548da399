// Package boltpages reads what is left of a corrupt bbolt file. Where etcdops/history stops at the first bad page, this
// package continues, and says which keys it has passed over. It never writes.
package boltpages

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"os"
	"syscall"

	"github.com/novatui/novatui/internal/format/backupfile"
)

// The format of bbolt's pages (internal/common: page.go, meta.go, bucket.go).
const (
	headerBytes       = 16
	elementBytes      = 16
	bucketHeaderBytes = 16
	metaBytes         = 64
	branchPage        = 0x01
	leafPage          = 0x02
	metaPage          = 0x04
	bucketElement     = 0x01
	usualPageSize     = 4096
)

var little = binary.LittleEndian

// File is the content of a bbolt file.
type File struct {
	Data     []byte
	PageSize int
}

// Element is a key of a page. In a file that ends before the element does, Key and Value are nil.
type Element struct {
	Key, Value []byte
	// Offset is that of the key in the file. The value follows it.
	Offset   int
	IsBucket bool
	child    uint64
}

// Page is a leaf or a branch whose header and element table are intact. Its keys and values may be corrupt.
type Page struct {
	IsLeaf bool
	// Offset and End delimit what it has written to the file, overflow pages included.
	Offset, End int
	Elements    []Element
}

// Map maps a file that nothing else writes to.
func Map(path string) (data []byte, unmap func(), err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return nil, func() {}, err
	}
	data, err = syscall.Mmap(int(file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_SHARED) //nolint:gosec // A descriptor.
	if err != nil {
		return nil, nil, fmt.Errorf("mapping %s: %w", path, err)
	}
	return data, func() { _ = syscall.Munmap(data) }, nil
}

// New takes the page size with which most pages have their own number, so that it needs no meta page.
func New(data []byte) File {
	best, most := File{data, usualPageSize}, 0
	for size := backupfile.MinPageSize; size <= backupfile.MaxPageSize; size *= 2 {
		f, headers := File{data, size}, 0
		for id := 1; id < f.CountPages(); id++ {
			if f.HasHeader(id) {
				headers++
			}
		}
		if headers > most {
			best, most = f, headers
		}
	}
	return best
}

// CountPages returns the number of pages whose header is within the file.
func (f File) CountPages() int { return (len(f.Data) + f.PageSize - headerBytes) / f.PageSize }

// HasHeader reports whether a page begins with its own number and a type. An overflow page does not.
func (f File) HasHeader(id int) bool {
	if id < 0 || id >= f.CountPages() {
		return false
	}
	header := f.Data[id*f.PageSize:]
	kind := little.Uint16(header[8:])
	return little.Uint64(header) == uint64(id) && (kind == leafPage || kind == branchPage || kind == metaPage)
}

// ReadPage returns a leaf or a branch.
func (f File) ReadPage(id int) (Page, bool) {
	if !f.HasHeader(id) {
		return Page{}, false
	}
	offset := id * f.PageSize
	return f.parsePage(offset, offset+(int(little.Uint32(f.Data[offset+12:]))+1)*f.PageSize)
}

// parsePage relies on bbolt leaving no byte between the elements: a corrupt table hardly ever adds up.
func (f File) parsePage(offset, limit int) (Page, bool) {
	kind, count := little.Uint16(f.Data[offset+8:]), int(little.Uint16(f.Data[offset+10:]))
	p := Page{IsLeaf: kind == leafPage, Offset: offset, End: offset + headerBytes + count*elementBytes}
	if p.End > min(limit, len(f.Data)) || !p.IsLeaf && (kind != branchPage || count == 0) {
		return Page{}, false
	}
	for i := range count {
		at := offset + headerBytes + i*elementBytes
		field := func(n int) int { return int(little.Uint32(f.Data[at+4*n:])) }
		e, keyBytes, valueBytes := Element{Offset: at + field(0), child: little.Uint64(f.Data[at+8:])}, field(1), 0
		if p.IsLeaf {
			e, keyBytes, valueBytes = Element{Offset: at + field(1), IsBucket: field(0) == bucketElement}, field(2), field(3)
		}
		if e.Offset != p.End || keyBytes == 0 || keyBytes+valueBytes > limit-p.End {
			return Page{}, false
		}
		if p.End += keyBytes + valueBytes; p.End <= len(f.Data) {
			e.Key, e.Value = f.Data[e.Offset:][:keyBytes:keyBytes], f.Data[e.Offset+keyBytes:p.End:p.End]
		}
		p.Elements = append(p.Elements, e)
	}
	return p, true
}

// FindRoot returns the root page according to the newest intact meta page, or 0 if there is none.
func (f File) FindRoot() (root int) {
	var newest uint64
	for id := range 2 {
		at := id*f.PageSize + headerBytes
		if at+metaBytes > len(f.Data) {
			break
		}
		meta, sum := f.Data[at:at+metaBytes], fnv.New64a()
		_, _ = sum.Write(meta[:metaBytes-8])
		if transaction := little.Uint64(meta[48:]); little.Uint64(meta[metaBytes-8:]) == sum.Sum64() && transaction >= newest {
			root, newest = f.toPageID(little.Uint64(meta[16:])), transaction
		}
	}
	return root
}

// toPageID returns 0 for a page that is out of bounds. That is a meta page, which no tree has.
func (f File) toPageID(stored uint64) int {
	if stored >= uint64(f.CountPages()) { //nolint:gosec // A count.
		return 0
	}
	return int(stored) //nolint:gosec // It is below a count.
}
