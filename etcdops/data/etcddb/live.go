package etcddb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// Revision is one revision of a key. Key and Value must not be kept.
type Revision struct {
	Key, Value []byte
	Deleted    bool
}

// childPage is an element of a branch: a page and the first key in it.
type childPage struct {
	id    uint64
	first []byte
}

// ScanLive visits the revisions in the database of a running etcd in their order, for statistics. Read starts again when
// etcd commits, which a busy one does ten times a second. ScanLive lists the leaf pages first, which takes milliseconds,
// and skips those that etcd has reused by the time it reaches them: as a rule only the last one.
func ScanLive(ctx context.Context, path string, visit func(Revision)) (err error) {
	for range attempts {
		var b *boltFile
		b, err = openBolt(path)
		if err != nil {
			break
		}
		listed := false
		err = guardFault(func() error {
			leaves, err := b.listKeyLeaves()
			if err != nil {
				return err
			}
			listed = true
			return b.visitLeaves(ctx, leaves, visit)
		})
		err = errors.Join(err, b.close())
		if listed {
			break
		}
	}
	if err != nil {
		return fmt.Errorf("reading %s: %w", path, err)
	}
	return nil
}

// guardFault turns the fault of reading a mapped file that was truncated into an error.
func guardFault(read func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if fault := recover(); fault != nil {
			if _, isFault := fault.(interface{ Addr() uintptr }); !isFault {
				panic(fault)
			}
			err = errTorn
		}
	}()
	return read()
}

// pageAt returns a page with its overflow pages, if it has that id and type.
func (b *boltFile) pageAt(id uint64, kind uint16) (boltformat.Page, bool) {
	if id >= b.high {
		return nil, false
	}
	page := b.locatePage(id)
	size := (uint64(page.Overflow()) + 1) * b.page
	if size > uint64(len(page)) {
		return nil, false
	}
	return page[:size], page.ID() == id && page.Type() == kind
}

// listKeyLeaves returns the leaves of the bucket key. A bucket that is so small that it is stored inline has none.
func (b *boltFile) listKeyLeaves() ([]childPage, error) {
	tops, err := b.listLeaves(b.root)
	if err != nil {
		return nil, err
	}
	root, found := uint64(0), false
	for _, top := range tops {
		page, ok := b.pageAt(top.id, boltformat.LeafPage)
		if !ok {
			return nil, corruptPage(top.id, "is not a leaf")
		}
		err := scanLeaf(top.id, page, boltformat.Range{}, func(isBucket bool, key, value []byte) error {
			if isBucket && string(key) == bucketKey && len(value) >= boltformat.BucketHeaderSize {
				root, found = boltformat.Bucket(value).Root(), true
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	switch {
	case !found:
		return nil, fmt.Errorf("%w: the bucket %q is missing", errDamaged, bucketKey)
	case root == 0:
		return nil, nil
	}
	return b.listLeaves(root)
}

// listLeaves walks a tree level by level. All leaves are at the same depth, so it reads only the first of them.
func (b *boltFile) listLeaves(root uint64) ([]childPage, error) {
	level := []childPage{{id: root}}
	for range boltformat.MaxDepth {
		if _, isLeaf := b.pageAt(level[0].id, boltformat.LeafPage); isLeaf {
			return level, nil
		}
		var below []childPage
		for _, branch := range level {
			page, ok := b.pageAt(branch.id, boltformat.BranchPage)
			if !ok || uint64(len(below)+page.Count()) > b.high { //nolint:gosec // Both are counts.
				return nil, corruptPage(branch.id, "is not a branch")
			}
			for i := range page.Count() {
				key, child, err := readBranchElement(branch.id, page, i)
				if err != nil {
					return nil, err
				}
				below = append(below, childPage{child, bytes.Clone(key[:min(len(key), 64)])})
			}
		}
		level = below
		if len(level) == 0 {
			break
		}
	}
	return nil, corruptPage(root, "has no leaves below it")
}

func (b *boltFile) visitLeaves(ctx context.Context, leaves []childPage, visit func(Revision)) error {
	// A compaction rewrites many pages at once, and then the figures would be wrong.
	tolerated, mapped := 4+len(leaves)/100, uint64(0)
	for i, leaf := range leaves {
		if err := ctx.Err(); err != nil {
			return err
		}
		keys := boltformat.Range{Min: leaf.first}
		if i+1 < len(leaves) {
			keys.Max = leaves[i+1].first
		}
		page, ok := b.pageAt(leaf.id, boltformat.LeafPage)
		ok = ok && scanLeaf(leaf.id, page, keys, func(_ bool, key, value []byte) error {
			r, err := parseRecord(key, value)
			if err == nil && r.key != nil {
				visit(Revision{Key: r.key, Value: r.value, Deleted: r.deleted})
			}
			return err
		}) == nil
		if !ok {
			if b.unchanged() {
				return corruptPage(leaf.id, "is not a valid leaf")
			}
			tolerated--
			if tolerated < 0 {
				return errChanging
			}
		}
		mapped += uint64(len(page)) / b.page
		if mapped > releaseAfter {
			mapped = 0
			_ = unix.Madvise(b.data, unix.MADV_DONTNEED) // only advice; the pages stay in the page cache
		}
	}
	return nil
}
