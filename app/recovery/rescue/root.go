package rescue

import (
	"cmp"
	"encoding/binary"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
)

// maxRoots bounds the roots whose trees are tried.
const maxRoots = 16

// root is the list of buckets as of one transaction. Free pages keep those of earlier ones.
type root struct {
	file    boltpages.File
	page    int
	buckets map[string]boltpages.Element
	// index is the last entry of the log that was applied.
	index uint64
	// Up to compacted, the tree has only the last write of each key. Up to compacting, it may lack older writes.
	compacted, compacting int64
	storageVersion        []byte
}

// findRoots returns the intact roots of a file, newest first.
func findRoots(file boltpages.File) (roots []root) {
	for id := range file.CountPages() {
		page, ok := file.ReadPage(id)
		if !ok || len(page.Elements) == 0 || page.IsLeaf && !page.Elements[0].IsBucket || !isText(page.Elements[0].Key) {
			continue
		}
		if r, ok := readRoot(file, id); ok {
			roots = append(roots, r)
		}
	}
	slices.SortFunc(roots, func(a, b root) int {
		return cmp.Or(cmp.Compare(b.compacting, a.compacting), cmp.Compare(b.compacted, a.compacted), cmp.Compare(b.index, a.index))
	})
	// A restore starts the indexes anew, so a meta page knows better.
	current := file.FindRoot()
	if i := slices.IndexFunc(roots, func(r root) bool { return r.page == current }); i > 0 {
		roots = slices.Concat(roots[i:i+1], roots[:i], roots[i+1:])
	}
	return roots[:min(len(roots), maxRoots)]
}

// collect returns a visitor that lists the elements of a tree, and clears intact if it lacks some.
func collect(elements *[]boltpages.Element, intact *bool) boltpages.Visitor {
	*intact = true
	return boltpages.Visitor{
		IsKey: func([]byte) bool { return true },
		Hole:  func(boltformat.Range) { *intact = false },
		Leaf: func(leaf boltpages.Page, keys boltformat.Range) {
			for _, e := range leaf.Elements {
				if e.Key != nil && keys.Contains(e.Key) {
					*elements = append(*elements, e)
				} else {
					*intact = false
				}
			}
		},
	}
}

func readRoot(file boltpages.File, id int) (r root, ok bool) {
	var buckets []boltpages.Element
	if file.WalkPage(id, collect(&buckets, &ok)); !ok {
		return r, false
	}
	r = root{file: file, page: id, buckets: map[string]boltpages.Element{}}
	for _, b := range buckets {
		ok, r.buckets[string(b.Key)] = ok && b.IsBucket && isText(b.Key), b
	}
	meta, intact := r.readBucket(schema.Meta)
	for _, e := range meta {
		ok = r.readMeta(e) && ok
	}
	r.compacting = max(r.compacting, r.compacted)
	return r, ok && intact && r.buckets[schema.Key.String()].IsBucket && r.buckets[schema.Meta.String()].IsBucket
}

// readMeta reports whether an element of the bucket "meta" is intact.
func (r *root) readMeta(e boltpages.Element) (ok bool) {
	switch string(e.Key) {
	case string(schema.FinishedCompactKeyName):
		r.compacted, _, ok = parseRevision(e.Value)
	case string(schema.ScheduledCompactKeyName):
		r.compacting, _, ok = parseRevision(e.Value)
	case string(schema.MetaConsistentIndexKeyName):
		if ok = len(e.Value) == 8; ok {
			r.index = binary.BigEndian.Uint64(e.Value)
		}
	case string(schema.MetaStorageVersionName):
		r.storageVersion, ok = e.Value, isText(e.Value)
	default:
		ok = isText(e.Key)
	}
	return ok
}

// readBucket returns the elements of a small bucket, and whether it has no others.
func (r root) readBucket(bucket backend.Bucket) (elements []boltpages.Element, intact bool) {
	header, found := r.buckets[bucket.String()]
	if !found {
		return nil, r.buckets != nil
	}
	r.file.WalkBucket(header, collect(&elements, &intact))
	return elements, intact
}
