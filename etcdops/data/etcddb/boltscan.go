package etcddb

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

const (
	// releaseAfter is how many pages are read before the mapping is released, so that a database of gigabytes does not
	// count as the program's memory.
	releaseAfter = 1024
	// maxBuckets bounds the names that are kept. etcd has a dozen buckets.
	maxBuckets = 100
)

// pairVisitor receives the pairs of a bucket in the order of their keys. key and value must not be kept.
type pairVisitor func(key, value []byte) error

// elementVisitor receives the elements of a bucket's leaves.
type elementVisitor func(isBucket bool, key, value []byte) error

// boltScan is one pass over all pages of a database.
type boltScan struct {
	*boltFile
	claimed []bool // by page id: reachable or free
	mapped  uint64 // pages since the last release
}

// scan reads the named buckets, returns the names of all, and checks in the same pass what `bbolt check` does: every page
// has its own id and a valid type, is reachable once or free, and holds its keys in order and within its parent's range.
func (b *boltFile) scan(visitors map[string]pairVisitor) (buckets []string, err error) {
	s := &boltScan{boltFile: b, claimed: make([]bool, b.high)}
	visitBucket := func(isBucket bool, key, value []byte) error {
		if !isBucket {
			return corruptPage(b.root, "holds a value where only buckets can be")
		}
		if len(buckets) < maxBuckets {
			buckets = append(buckets, string(key))
		}
		return s.scanBucket(value, 1, visitors[string(key)])
	}
	err = guardFault(func() error {
		if err := s.claimMetaPages(); err != nil {
			return err
		}
		err := s.scanPage(b.root, 0, boltformat.Range{}, visitBucket)
		if err != nil || b.freelist == boltformat.NoFreelist { // etcd writes none as a rule: then every other page is free
			return err
		}
		return s.checkFreelist()
	})
	return buckets, err
}

func corruptPage(id uint64, what string) error {
	return fmt.Errorf("%w: page %d %s", errDamaged, id, what)
}

// locatePage returns the file from a page on, whose id must be below b.high.
func (b *boltFile) locatePage(id uint64) boltformat.Page { return b.data[id*b.page:] }

func (s *boltScan) claimMetaPages() error {
	for id := range uint64(2) {
		if id >= s.high || s.locatePage(id).ID() != id || s.locatePage(id).Type() != boltformat.MetaPage {
			return corruptPage(id, "is not a meta page")
		}
		s.claimed[id] = true
	}
	return nil
}

// claimPage returns a page with its overflow pages, and marks them all as reachable.
func (s *boltScan) claimPage(id uint64) (boltformat.Page, error) {
	if id >= s.high {
		return nil, corruptPage(id, "is out of bounds")
	}
	page := s.locatePage(id)
	pages := uint64(page.Overflow()) + 1
	if page.ID() != id || pages > s.high-id {
		return nil, corruptPage(id, "has an invalid header")
	}
	for i := id; i < id+pages; i++ {
		if s.claimed[i] {
			return nil, corruptPage(i, "is referenced twice")
		}
		s.claimed[i] = true
	}
	s.mapped += pages
	if s.mapped > releaseAfter {
		s.mapped = 0
		_ = unix.Madvise(s.data, unix.MADV_DONTNEED) // only advice; the pages stay in the page cache
	}
	return page[:pages*s.page], nil
}

// scanBucket checks a bucket and those in it. visit may be nil.
func (s *boltScan) scanBucket(header boltformat.Bucket, depth int, visit pairVisitor) error {
	if len(header) < boltformat.BucketHeaderSize || depth > boltformat.MaxDepth {
		return fmt.Errorf("%w: a bucket has an invalid header", errDamaged)
	}
	visitElement := func(isBucket bool, key, value []byte) error {
		switch {
		case isBucket:
			return s.scanBucket(value, depth+1, nil)
		case visit == nil:
			return nil
		}
		return visit(key, value)
	}
	if root := header.Root(); root != 0 {
		return s.scanPage(root, 0, boltformat.Range{}, visitElement)
	}
	inline := boltformat.Page(header[boltformat.BucketHeaderSize:])
	if len(inline) < boltformat.HeaderSize || inline.Type() != boltformat.LeafPage {
		return fmt.Errorf("%w: an inline bucket has an invalid page", errDamaged)
	}
	return scanLeaf(0, inline, boltformat.Range{}, func(isBucket bool, key, value []byte) error {
		if isBucket { // bbolt never writes that, and it could lead back into itself
			return fmt.Errorf("%w: an inline bucket holds a bucket", errDamaged)
		}
		return visitElement(false, key, value)
	})
}

func (s *boltScan) scanPage(id uint64, depth int, keys boltformat.Range, visit elementVisitor) error {
	page, err := s.claimPage(id)
	switch {
	case err != nil:
		return err
	case page.Type() == boltformat.LeafPage:
		return scanLeaf(id, page, keys, visit)
	case page.Type() != boltformat.BranchPage || page.Count() == 0 || depth > boltformat.MaxDepth:
		return corruptPage(id, "is neither a leaf nor a branch")
	}
	key, child, err := readBranchElement(id, page, 0)
	for i := 1; err == nil && i <= page.Count(); i++ {
		if !keys.Contains(key) {
			return corruptPage(id, "has keys out of order")
		}
		next, nextChild := keys.Max, uint64(0)
		if i < page.Count() {
			next, nextChild, err = readBranchElement(id, page, i)
			if err != nil {
				return err
			}
			if bytes.Compare(key, next) >= 0 {
				return corruptPage(id, "has keys out of order")
			}
		}
		err = s.scanPage(child, depth+1, boltformat.Range{Min: key, Max: next}, visit)
		key, child = next, nextChild
	}
	return err
}

func readBranchElement(id uint64, page boltformat.Page, i int) (key []byte, child uint64, err error) {
	e, child, ok := page.ReadBranchElement(i)
	if !ok || e.End > len(page) {
		return nil, 0, corruptPage(id, "has an element out of bounds")
	}
	return page[e.Start:e.KeyEnd], child, nil
}

func scanLeaf(id uint64, page boltformat.Page, keys boltformat.Range, visit elementVisitor) error {
	var previous []byte
	for i := range page.Count() {
		e, ok := page.ReadLeafElement(i)
		if !ok || e.End > len(page) {
			return corruptPage(id, "has an element out of bounds")
		}
		key := page[e.Start:e.KeyEnd]
		if !keys.Contains(key) || i > 0 && bytes.Compare(previous, key) >= 0 {
			return corruptPage(id, "has keys out of order")
		}
		if err := visit(e.Flags&boltformat.BucketFlag != 0, key, page[e.KeyEnd:e.End]); err != nil {
			return err
		}
		previous = key
	}
	return nil
}

// checkFreelist checks that the free pages are exactly those that the scan did not reach.
func (s *boltScan) checkFreelist() error {
	const idSize, countInFirstID = 8, 0xFFFF
	page, err := s.claimPage(s.freelist)
	if err != nil {
		return err
	}
	count, ids := uint64(page.Count()), page[boltformat.HeaderSize:] //nolint:gosec // It has 16 bits.
	if count == countInFirstID {
		count, ids = binary.LittleEndian.Uint64(ids), ids[idSize:]
	}
	if page.Type() != boltformat.FreelistPage || count > uint64(len(ids))/idSize {
		return corruptPage(s.freelist, "is not a valid freelist")
	}
	for i := range count {
		id := binary.LittleEndian.Uint64(ids[i*idSize:])
		if id >= s.high || s.claimed[id] {
			return corruptPage(id, "is freed twice, or freed and in use")
		}
		s.claimed[id] = true
	}
	for id, claimed := range s.claimed {
		if !claimed {
			return corruptPage(uint64(id), "is neither reachable nor free")
		}
	}
	return nil
}
