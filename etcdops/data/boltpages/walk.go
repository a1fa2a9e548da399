package boltpages

import (
	"bytes"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// Visitor gets the parts of a tree in the order of their keys.
type Visitor struct {
	// IsKey reports whether a branch may have this key.
	IsKey func([]byte) bool
	// Leaf gets a leaf and the keys that it may have.
	Leaf func(Page, boltformat.Range)
	// Hole gets the keys of a subtree that cannot be read.
	Hole func(boltformat.Range)
}

type walker struct {
	File
	Visitor
	visited map[int]bool
}

// WalkPage visits the tree below a page.
func (f File) WalkPage(id int, v Visitor) {
	walker{f, v, map[int]bool{}}.walk(id, boltformat.Range{}, 0)
}

// WalkBucket visits the tree of a bucket.
func (f File) WalkBucket(bucket Element, v Visitor) {
	if !bucket.IsBucket || len(bucket.Value) < boltformat.BucketHeaderSize {
		v.Hole(boltformat.Range{})
		return
	}
	if root := boltformat.Bucket(bucket.Value).Root(); root != 0 {
		f.WalkPage(f.toPageID(root), v)
		return
	}
	start := bucket.Offset + len(bucket.Key)
	if end := start + len(bucket.Value); len(bucket.Value) >= boltformat.BucketHeaderSize+boltformat.HeaderSize {
		if inline, ok := f.parsePage(start+boltformat.BucketHeaderSize, end); ok && inline.IsLeaf && inline.End == end {
			v.Leaf(inline, boltformat.Range{})
			return
		}
	}
	v.Hole(boltformat.Range{})
}

func (w walker) walk(id int, keys boltformat.Range, depth int) {
	page, ok := w.ReadPage(id)
	if !ok || w.visited[id] || depth > boltformat.MaxDepth || !w.fits(page, keys) {
		w.Hole(keys)
		return
	}
	w.visited[id] = true
	if page.IsLeaf {
		w.Leaf(page, keys)
		return
	}
	for i, e := range page.Elements {
		below := boltformat.Range{Min: e.Key, Max: keys.Max}
		if i+1 < len(page.Elements) {
			below.Max = page.Elements[i+1].Key
		}
		w.walk(w.toPageID(e.child), below, depth+1)
	}
}

// fits reports whether a page is the one that its parent means. A parent repeats the first key of each child, which
// gives away most pages whose last write was lost.
func (w walker) fits(page Page, keys boltformat.Range) bool {
	if keys.Min != nil && (len(page.Elements) == 0 || !bytes.Equal(page.Elements[0].Key, keys.Min)) {
		return false
	}
	for i, e := range page.Elements {
		if page.IsLeaf {
			break
		}
		if e.Key == nil || !w.IsKey(e.Key) || !keys.Contains(e.Key) || i > 0 && bytes.Compare(page.Elements[i-1].Key, e.Key) >= 0 {
			return false
		}
	}
	return true
}
