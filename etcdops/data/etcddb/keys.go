package etcddb

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"iter"
	"maps"
	"slices"
)

// KeyList is the keys that exist in a copy, in a quarter of an Index's memory: the part of a key up to its last slash is
// stored once, and the rest without a pointer or a header.
type KeyList struct {
	Kubernetes Kubernetes
	Revision   int64
	Registry   string // the API server's --etcd-prefix
	// dirs has the changes below each directory as a row of revision (negative for a deletion), length and name.
	dirs map[string]*[]byte
}

// ListKeys lists the keys of a backup file. root and path are as for Inspect.
func ListKeys(ctx context.Context, root, path string) (KeyList, error) {
	l := KeyList{dirs: map[string]*[]byte{}}
	c, err := readRecords(ctx, root, path, func(r *record) {
		if r == nil {
			clear(l.dirs)
			return
		}
		l.add(r.key, r.revision, r.deleted)
	})
	l.Kubernetes, l.Revision, l.Registry = c.Kubernetes, c.Revision, cmp.Or(l.Registry, DefaultRegistry)
	return l, err
}

// KeyList returns the keys that exist at the end of an index.
func (x Index) KeyList() KeyList {
	l := KeyList{Kubernetes: x.Kubernetes, Revision: x.Revision, dirs: map[string]*[]byte{}}
	for _, c := range x.Changes {
		l.add([]byte(c.Key), c.Revision, c.Deleted)
	}
	l.Registry = cmp.Or(l.Registry, DefaultRegistry)
	return l
}

func (l *KeyList) add(key []byte, revision int64, deleted bool) {
	if l.Registry == "" && bytes.HasSuffix(key, ofNamespace) {
		l.Registry, _ = RegistryOf(string(key))
	}
	split := bytes.LastIndexByte(key, '/') + 1
	row := l.dirs[string(key[:split])]
	if row == nil {
		row = new([]byte)
		l.dirs[string(key[:split])] = row
	}
	if deleted {
		revision = -revision
	}
	name := key[split:]
	*row = append(binary.AppendUvarint(binary.AppendVarint(*row, revision), uint64(len(name))), name...)
}

// Dirs returns the directories of the keys in order, each with its trailing slash.
func (l KeyList) Dirs() []string { return slices.Sorted(maps.Keys(l.dirs)) }

// Keys yields the keys that exist in one of Dirs in order, each with the revision of its last change.
func (l KeyList) Keys(dir string) iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		row := *l.dirs[dir]
		decode := func(at int) (name []byte, revision int64, end int) {
			revision, n := binary.Varint(row[at:])
			size, m := binary.Uvarint(row[at+n:])
			end = at + n + m + int(size) //nolint:gosec // the bytes were written by this package
			return row[at+n+m : end], revision, end
		}
		nameAt := func(at int) []byte {
			name, _, _ := decode(at)
			return name
		}
		var changes []int
		for at := 0; at < len(row); _, _, at = decode(at) {
			changes = append(changes, at)
		}
		slices.SortFunc(changes, func(a, b int) int { return cmp.Or(bytes.Compare(nameAt(a), nameAt(b)), b-a) })
		for _, at := range slices.CompactFunc(changes, func(a, b int) bool { return bytes.Equal(nameAt(a), nameAt(b)) }) {
			if name, revision, _ := decode(at); revision > 0 && !yield(dir+string(name), revision) {
				return
			}
		}
	}
}
