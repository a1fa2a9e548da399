package collect

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/authored"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

// splitSide is one side of a split, with the last change of each of its keys.
type splitSide struct {
	etcdops.Copy
	last   map[string]etcddb.Change
	values map[string][]byte
}

func newSplitSide(c etcdops.Copy, x etcddb.Index) *splitSide {
	s := &splitSide{Copy: c, last: map[string]etcddb.Change{}}
	for _, change := range x.Changes {
		s.last[change.Key] = change
	}
	return s
}

// findLive returns the last change of a key that exists.
func (s *splitSide) findLive(key string) (etcddb.Change, bool) {
	change, ok := s.last[key]
	return change, ok && !change.Deleted
}

// hasWritten reports whether the side has written or deleted a key after a revision. A running member lists no
// deletions, but the other side shows that the key existed.
func (s *splitSide) hasWritten(key string, other *splitSide, after int64) bool {
	if change, ok := s.last[key]; ok {
		return change.Revision > after
	}
	theirs, exists := other.findLive(key)
	return exists && theirs.Created <= after
}

// split is a member's data beside what the cluster serves.
type split struct {
	own, served *splitSide
	registry    string
	// ownKeys and servedKeys are those that people have changed, the newest first.
	ownKeys, servedKeys []string
}

// mostSplitDirs bounds the directories that are named on the agent's command line. Beyond it, all objects are read.
const mostSplitDirs = 1000

// readSplit reads the keys in which two copies differ, and decides who has changed them. own.To is their relation.
func (r copyReader) readSplit(ctx context.Context, f *etcdops.Facts, own, served etcdops.Copy, ownIndex, servedIndex etcddb.Index) (split, error) {
	s := split{own: newSplitSide(own, ownIndex), served: newSplitSide(served, servedIndex), registry: objects.Registry(servedIndex)}
	keys, dirs := s.listDiffering()
	if len(dirs) > mostSplitDirs {
		dirs = []string{s.registry + "/"}
	}
	if len(dirs) > 0 {
		if err := errors.Join(remote.Each([]*splitSide{s.own, s.served}, func(_ int, side *splitSide) (err error) {
			side.values, err = r.readPrefixes(ctx, f, side.Copy, dirs)
			return err
		})...); err != nil {
			return s, fmt.Errorf("reading the objects that differ: %w", err)
		}
	}
	for _, key := range keys {
		onOwn, onServed := s.own.hasWritten(key, s.served, own.To.Common), s.served.hasWritten(key, s.own, own.To.Common)
		if _, isObject := kubeobject.Of(s.registry, key); isObject {
			onOwn, onServed = authored.Attribute(authored.Side{Value: s.own.values[key], Written: onOwn},
				authored.Side{Value: s.served.values[key], Written: onServed}, own.To.Since)
		}
		if onOwn {
			s.ownKeys = append(s.ownKeys, key)
		}
		if onServed {
			s.servedKeys = append(s.servedKeys, key)
		}
	}
	return s, nil
}

// listDiffering returns the keys that a person may have changed, the newest first, and the directories of their objects.
func (s split) listDiffering() (keys, dirs []string) {
	all := maps.Clone(s.own.last)
	maps.Copy(all, s.served.last)
	for key := range all {
		own, isOwn := s.own.findLive(key)
		served, isServed := s.served.findLive(key)
		o, isObject := kubeobject.Of(s.registry, key)
		switch {
		case isOwn == isServed && (!isOwn || own.Revision == served.Revision && own.Revision <= s.own.To.Common):
		case isObject && !authored.IsDerived(o):
			keys, dirs = append(keys, key), append(dirs, path.Dir(key)+"/")
		case !isObject && !strings.HasPrefix(key, s.registry+"/") && key != compactionKey && (own.Revision != served.Revision || own.Version != served.Version):
			keys = append(keys, key) // another program's
		}
	}
	findNewest := func(key string) int64 { return max(s.own.last[key].Revision, s.served.last[key].Revision) }
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(findNewest(b), findNewest(a)), cmp.Compare(a, b)) })
	slices.Sort(dirs)
	return keys, slices.Compact(dirs)
}

// compactionKey is where the API servers agree on who compacts.
const compactionKey = "compact_rev_key"

// mostEditsNamed is how many objects of a side the facts keep by name.
const mostEditsNamed = 20

func nameEdits(keys []string) (named etcddb.Only) {
	for _, key := range keys[:min(len(keys), mostEditsNamed)] {
		named.Objects = append(named.Objects, remote.Clean(key))
	}
	named.More = len(keys) - len(named.Objects)
	return named
}

// findEdits returns nil unless a member has changes that the serving cluster lacks, and both can be read.
func (r copyReader) findEdits(ctx context.Context, f *etcdops.Facts, own, served etcdops.Copy, ownIndex, servedIndex etcddb.Index) *etcdops.Edits {
	if !own.IsMemberData() || served.Kind != etcddb.Member || own.To.Line != etcddb.Parted && own.To.Line != etcddb.Newer || own.To.First.Count() == 0 {
		return nil
	}
	s, err := r.readSplit(ctx, f, own, served, ownIndex, servedIndex)
	if err != nil {
		return nil // Every changed key counts then.
	}
	return &etcdops.Edits{Own: nameEdits(s.ownKeys), Served: nameEdits(s.servedKeys), OwnAreCertain: s.areOwnCertain()}
}

func (s split) areOwnCertain() (certain bool) {
	isAfterSplit := func(revision int64) bool { return s.own.To.Conflict > 0 && revision >= s.own.To.Conflict }
	for _, key := range s.ownKeys {
		change, exists := s.own.findLive(key)
		if _, isServed := s.served.findLive(key); exists && !isServed && !isAfterSplit(change.Created) {
			return false
		}
		if o, err := objects.Decode(s.own.values[key]); err == nil && isAfterSplit(change.Revision) {
			certain = certain || authored.WasWrittenByCommand(o)
		}
	}
	return certain
}

// ExportedEdits are the objects that people have changed on a member alone.
type ExportedEdits struct {
	// YAML has Saved objects, ready for kubectl apply.
	YAML  []byte
	Saved int
	// Skipped are the keys that are encrypted, or hold no object that can be written.
	Skipped []string
}

// ExportEdits reads again what the facts have as the edits of a node's member, which may have gone on since.
func (c *Collector) ExportEdits(ctx context.Context, f etcdops.Facts, node string) (exported ExportedEdits, err error) {
	own, _ := f.Copies.Of(node)
	served, _ := f.Copies.Reference()
	ownIndex, err := c.reader.indexOf(ctx, &f, own)
	if n, _ := f.NodeByName(node); err != nil && own.Kind == etcddb.Member { // It has stopped since.
		own.Kind, own.Path = etcddb.Data, path.Join(n.Data.Actual(), "member/snap/db")
		ownIndex, err = c.reader.indexOf(ctx, &f, own)
	}
	servedIndex, servedErr := c.reader.indexOf(ctx, &f, served)
	if err := errors.Join(err, servedErr); err != nil {
		return exported, fmt.Errorf("comparing %s with the cluster: %w", node, err)
	}
	s, err := c.reader.readSplit(ctx, &f, own, served, ownIndex, servedIndex)
	if err != nil {
		return exported, err
	}
	return s.export(), nil
}

func (s split) export() (exported ExportedEdits) {
	var found []objects.Stored
	var documents [][]byte
	for _, key := range slices.Sorted(slices.Values(s.ownKeys)) {
		if _, exists := s.own.findLive(key); !exists {
			continue
		}
		o, err := objects.Decode(s.own.values[key])
		if err == nil {
			_, err = o.Manifest()
		}
		if err != nil {
			exported.Skipped = append(exported.Skipped, remote.OneLine(key))
			continue
		}
		found = append(found, o)
	}
	slices.SortStableFunc(found, func(a, b objects.Stored) int { return a.Rank() - b.Rank() })
	for _, o := range found {
		manifest, _ := o.Manifest() // It has worked above.
		documents = append(documents, manifest)
	}
	exported.YAML, exported.Saved = bytes.Join(documents, []byte("---\n")), len(documents)
	return exported
}
