// Package boltpages reads what is left of a corrupt bbolt file. Where etcdops/data/etcddb stops at the first bad page, this
// package continues, and says which keys it has passed over. It never writes.
package boltpages

import (
	"fmt"
	"os"
	"syscall"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

const usualPageSize = 4096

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
	for size := boltformat.MinPageSize; size <= boltformat.MaxPageSize; size *= 2 {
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
func (f File) CountPages() int {
	return (len(f.Data) + f.PageSize - boltformat.HeaderSize) / f.PageSize
}

// HasHeader reports whether a page begins with its own number and a type. An overflow page does not.
func (f File) HasHeader(id int) bool {
	if id < 0 || id >= f.CountPages() {
		return false
	}
	header := boltformat.Page(f.Data[id*f.PageSize:])
	kind := header.Type()
	return header.ID() == uint64(id) && (kind == boltformat.LeafPage || kind == boltformat.BranchPage || kind == boltformat.MetaPage)
}

// ReadPage returns a leaf or a branch.
func (f File) ReadPage(id int) (Page, bool) {
	if !f.HasHeader(id) {
		return Page{}, false
	}
	offset := id * f.PageSize
	return f.parsePage(offset, offset+(int(boltformat.Page(f.Data[offset:]).Overflow())+1)*f.PageSize)
}

// parsePage relies on bbolt leaving no byte between the elements: a corrupt table hardly ever adds up.
func (f File) parsePage(offset, limit int) (Page, bool) {
	page := boltformat.Page(f.Data[offset:])
	kind, count := page.Type(), page.Count()
	p := Page{IsLeaf: kind == boltformat.LeafPage, Offset: offset, End: offset + boltformat.HeaderSize + count*boltformat.ElementSize}
	if p.End > min(limit, len(f.Data)) || !p.IsLeaf && (kind != boltformat.BranchPage || count == 0) {
		return Page{}, false
	}
	for i := range count {
		at, child, _ := page.ReadBranchElement(i) // The table is within the file.
		if p.IsLeaf {
			at, _ = page.ReadLeafElement(i)
			child = 0
		}
		e := Element{Offset: offset + at.Start, IsBucket: at.Flags == boltformat.BucketFlag, child: child}
		if e.Offset != p.End || at.KeyEnd == at.Start || offset+at.End > limit {
			return Page{}, false
		}
		p.End = offset + at.End
		if at.End <= len(page) {
			e.Key, e.Value = page[at.Start:at.KeyEnd:at.KeyEnd], page[at.KeyEnd:at.End:at.End]
		}
		p.Elements = append(p.Elements, e)
	}
	return p, true
}

// FindRoot returns the root page according to the newest intact meta page, or 0 if there is none.
func (f File) FindRoot() (root int) {
	var newest uint64
	for id := range 2 {
		meta := boltformat.FindMeta(f.Data, id*f.PageSize)
		if meta.IsIntact() && meta.Transaction() >= newest {
			root, newest = f.toPageID(meta.Root()), meta.Transaction()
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
