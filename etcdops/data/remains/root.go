package remains

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"slices"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
)

// maxRoots bounds the roots whose trees are tried.
const maxRoots = 16

// Root is the list of buckets as of one transaction. Free pages keep those of earlier ones.
type Root struct {
	file    boltpages.File
	page    int
	Buckets map[string]boltpages.Element
	// Index is the last entry of the log that was applied.
	Index uint64
	// Up to Compacted, the tree has only the last write of each key. Up to Compacting, it may lack older writes.
	Compacted, Compacting int64
	StorageVersion        []byte
}

// findRoots returns the intact roots of a file, newest first.
func findRoots(file boltpages.File) (roots []Root) {
	for id := range file.CountPages() {
		page, ok := file.ReadPage(id)
		if !ok || len(page.Elements) == 0 || page.IsLeaf && !page.Elements[0].IsBucket || !isText(page.Elements[0].Key) {
			continue
		}
		if r, ok := readRoot(file, id); ok {
			roots = append(roots, r)
		}
	}
	slices.SortFunc(roots, func(a, b Root) int {
		return cmp.Or(cmp.Compare(b.Compacting, a.Compacting), cmp.Compare(b.Compacted, a.Compacted), cmp.Compare(b.Index, a.Index))
	})
	// A restore starts the indexes anew, so a meta page knows better.
	current := file.FindRoot()
	if i := slices.IndexFunc(roots, func(r Root) bool { return r.page == current }); i > 0 {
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

func readRoot(file boltpages.File, id int) (r Root, ok bool) {
	var buckets []boltpages.Element
	if file.WalkPage(id, collect(&buckets, &ok)); !ok {
		return r, false
	}
	r = Root{file: file, page: id, Buckets: map[string]boltpages.Element{}}
	for _, b := range buckets {
		ok, r.Buckets[string(b.Key)] = ok && b.IsBucket && isText(b.Key), b
	}
	meta, intact := r.ReadBucket(schema.Meta)
	for _, e := range meta {
		ok = r.readMeta(e) && ok
	}
	r.Compacting = max(r.Compacting, r.Compacted)
	return r, ok && intact && r.Buckets[schema.Key.String()].IsBucket && r.Buckets[schema.Meta.String()].IsBucket
}

// readMeta reports whether an element of the bucket "meta" is intact.
func (r *Root) readMeta(e boltpages.Element) (ok bool) {
	switch string(e.Key) {
	case string(schema.FinishedCompactKeyName):
		r.Compacted, _, ok = parseRevision(e.Value)
	case string(schema.ScheduledCompactKeyName):
		r.Compacting, _, ok = parseRevision(e.Value)
	case string(schema.MetaConsistentIndexKeyName):
		if ok = len(e.Value) == 8; ok {
			r.Index = binary.BigEndian.Uint64(e.Value)
		}
	case string(schema.MetaStorageVersionName):
		r.StorageVersion, ok = e.Value, isText(e.Value)
	default:
		ok = isText(e.Key)
	}
	return ok
}

// ReadBucket returns the elements of a small bucket, and whether it has no others.
func (r Root) ReadBucket(bucket backend.Bucket) (elements []boltpages.Element, intact bool) {
	header, found := r.Buckets[bucket.String()]
	if !found {
		return nil, r.Buckets != nil
	}
	r.file.WalkBucket(header, collect(&elements, &intact))
	return elements, intact
}

// listMembers returns the IDs in the root's member list, if that is intact.
func (r Root) listMembers() (ids []string) {
	elements, intact := r.ReadBucket(schema.Members)
	for _, e := range elements {
		if intact && IsValidElement(schema.Members, e) {
			ids = append(ids, string(e.Key))
		}
	}
	return ids
}

// IsAuthEnabled reports whether the root says so, or cannot tell.
func (r Root) IsAuthEnabled() bool {
	elements, intact := r.ReadBucket(schema.Auth)
	return !intact || slices.ContainsFunc(elements, func(e boltpages.Element) bool {
		return string(e.Key) == string(schema.AuthEnabledKeyName) && string(e.Value) != "\x00"
	})
}

// IsValidElement reports whether etcd could have written an element to one of its small buckets.
func IsValidElement(bucket backend.Bucket, e boltpages.Element) bool {
	var user authpb.User
	var role authpb.Role
	switch bucket.ID() {
	case schema.AuthUsers.ID():
		return proto.Unmarshal(e.Value, &user) == nil && string(user.Name) == string(e.Key) && isText(user.Password)
	case schema.AuthRoles.ID():
		return proto.Unmarshal(e.Value, &role) == nil && string(role.Name) == string(e.Key)
	case schema.Members.ID():
		return isText(e.Key) && json.Valid(e.Value)
	case schema.Cluster.ID():
		return isText(e.Key) && isText(e.Value)
	}
	return isText(e.Key) && !e.IsBucket
}
