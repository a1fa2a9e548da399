package history

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"runtime/debug"

	"golang.org/x/sys/unix"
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

// keyRange is the keys that a page may hold: from min, and below max where that is not nil.
type keyRange struct{ min, max []byte }

// boltScan is one pass over all pages of a database.
type boltScan struct {
	*boltFile
	claimed []bool // by page id: reachable or free
	mapped  uint64 // pages since the last release
}

// scan reads the named buckets, returns the names of all, and checks in the same pass what `bbolt check` does: every page
// has its own id and a valid type, is reachable once or free, and holds its keys in order and within its parent's range.
func (b *boltFile) scan(visitors map[string]pairVisitor) (buckets []string, err error) {
	// A file that is truncated while it is mapped ends in a fault.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if fault := recover(); fault != nil {
			if _, isFault := fault.(interface{ Addr() uintptr }); !isFault {
				panic(fault)
			}
			err = errTorn
		}
	}()
	s := &boltScan{boltFile: b, claimed: make([]bool, b.high)}
	if err := s.claimMetaPages(); err != nil {
		return nil, err
	}
	err = s.scanPage(b.root, 0, keyRange{}, func(isBucket bool, key, value []byte) error {
		if !isBucket {
			return corruptPage(b.root, "holds a value where only buckets can be")
		}
		if len(buckets) < maxBuckets {
			buckets = append(buckets, string(key))
		}
		return s.scanBucket(value, 1, visitors[string(key)])
	})
	if err == nil && b.freelist != noFreelist { // etcd writes none as a rule: then every other page is free
		err = s.checkFreelist()
	}
	return buckets, err
}

func corruptPage(id uint64, what string) error {
	return fmt.Errorf("%w: page %d %s", errDamaged, id, what)
}

func pageType(page []byte) uint16 { return binary.LittleEndian.Uint16(page[8:]) }

func pageCount(page []byte) uint64 { return uint64(binary.LittleEndian.Uint16(page[10:])) }

func (s *boltScan) claimMetaPages() error {
	for id := range uint64(2) {
		if id >= s.high || binary.LittleEndian.Uint64(s.data[id*s.page:]) != id || pageType(s.data[id*s.page:]) != metaPage {
			return corruptPage(id, "is not a meta page")
		}
		s.claimed[id] = true
	}
	return nil
}

// claimPage returns a page with its overflow pages, and marks them all as reachable.
func (s *boltScan) claimPage(id uint64) ([]byte, error) {
	if id >= s.high {
		return nil, corruptPage(id, "is out of bounds")
	}
	page := s.data[id*s.page:]
	pages := uint64(binary.LittleEndian.Uint32(page[12:])) + 1
	if binary.LittleEndian.Uint64(page) != id || pages > s.high-id {
		return nil, corruptPage(id, "has an invalid header")
	}
	for i := id; i < id+pages; i++ {
		if s.claimed[i] {
			return nil, corruptPage(i, "is referenced twice")
		}
		s.claimed[i] = true
	}
	if s.mapped += pages; s.mapped > releaseAfter {
		s.mapped = 0
		_ = unix.Madvise(s.data, unix.MADV_DONTNEED) // only advice; the pages stay in the page cache
	}
	return page[:pages*s.page], nil
}

// scanBucket checks a bucket and those in it. visit may be nil.
func (s *boltScan) scanBucket(header []byte, depth int, visit pairVisitor) error {
	if len(header) < bucketHeader || depth > deepest {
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
	if root := binary.LittleEndian.Uint64(header); root != 0 {
		return s.scanPage(root, 0, keyRange{}, visitElement)
	}
	inline := header[bucketHeader:]
	if len(inline) < pageHeader || pageType(inline) != leafPage {
		return fmt.Errorf("%w: an inline bucket has an invalid page", errDamaged)
	}
	return scanLeaf(0, inline, keyRange{}, func(isBucket bool, key, value []byte) error {
		if isBucket { // bbolt never writes that, and it could lead back into itself
			return fmt.Errorf("%w: an inline bucket holds a bucket", errDamaged)
		}
		return visitElement(false, key, value)
	})
}

func (s *boltScan) scanPage(id uint64, depth int, keys keyRange, visit elementVisitor) error {
	page, err := s.claimPage(id)
	switch {
	case err != nil:
		return err
	case pageType(page) == leafPage:
		return scanLeaf(id, page, keys, visit)
	case pageType(page) != branchPage || pageCount(page) == 0 || depth > deepest:
		return corruptPage(id, "is neither a leaf nor a branch")
	}
	key, child, err := readBranchElement(id, page, 0)
	for i := uint64(1); err == nil && i <= pageCount(page); i++ {
		if !keys.contains(key) {
			return corruptPage(id, "has keys out of order")
		}
		next, nextChild := keys.max, uint64(0)
		if i < pageCount(page) {
			if next, nextChild, err = readBranchElement(id, page, i); err != nil {
				return err
			}
			if bytes.Compare(key, next) >= 0 {
				return corruptPage(id, "has keys out of order")
			}
		}
		err = s.scanPage(child, depth+1, keyRange{key, next}, visit)
		key, child = next, nextChild
	}
	return err
}

func (r keyRange) contains(key []byte) bool {
	return bytes.Compare(key, r.min) >= 0 && (r.max == nil || bytes.Compare(key, r.max) < 0)
}

func readBranchElement(id uint64, page []byte, i uint64) (key []byte, child uint64, err error) {
	le, at := binary.LittleEndian, pageHeader+i*elementSize
	e, err := part(page, at, elementSize)
	if err == nil {
		key, err = part(page, at+uint64(le.Uint32(e)), uint64(le.Uint32(e[4:])))
	}
	if err != nil {
		return nil, 0, corruptPage(id, "has an element out of bounds")
	}
	return key, le.Uint64(e[8:]), nil
}

func scanLeaf(id uint64, page []byte, keys keyRange, visit elementVisitor) error {
	le := binary.LittleEndian
	var previous []byte
	for i := range pageCount(page) {
		at := pageHeader + i*elementSize
		e, err := part(page, at, elementSize)
		if err != nil {
			return corruptPage(id, "has an element out of bounds")
		}
		keySize := uint64(le.Uint32(e[8:]))
		pair, err := part(page, at+uint64(le.Uint32(e[4:])), keySize+uint64(le.Uint32(e[12:])))
		if err != nil {
			return corruptPage(id, "has an element out of bounds")
		}
		key := pair[:keySize]
		if !keys.contains(key) || i > 0 && bytes.Compare(previous, key) >= 0 {
			return corruptPage(id, "has keys out of order")
		}
		if err := visit(le.Uint32(e)&bucketElement != 0, key, pair[keySize:]); err != nil {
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
	count, ids := pageCount(page), page[pageHeader:]
	if count == countInFirstID {
		count, ids = binary.LittleEndian.Uint64(ids), ids[idSize:]
	}
	if pageType(page) != freelistPage || count > uint64(len(ids))/idSize {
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
