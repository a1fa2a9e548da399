package encryption

import (
	"bytes"
	"cmp"
	"context"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// Group is the objects of one resource that name the same key.
type Group struct {
	Key KeyID `json:"key"`
	// Resource is as a configuration names it, or empty where the API group is not known.
	Resource string `json:"resource,omitempty"`
	Objects  int    `json:"objects"`
}

// Sample is some stored values of a group. One that is not encrypted needs none.
type Sample struct {
	Group
	Values Values `json:"values,omitempty"`
}

const (
	// valuesPerSample are spread from the oldest write to the newest, because a key may have been replaced under its name.
	valuesPerSample = 4
	// prefixesPerSample bounds the values that are added to those.
	prefixesPerSample = 32
	// maxSampleBytes bounds what is sent to each node. A group without values counts as not checked.
	maxSampleBytes = 16 << 20
)

// ReadSamples returns a sample of each group in a backup file or a database. root and path are as for etcddb.Inspect.
func ReadSamples(ctx context.Context, root, path string) ([]Sample, error) {
	s := &sampler{seed: maphash.MakeSeed()}
	s.noteRevision(nil)
	if err := etcddb.ReadTwice(ctx, root, path, s.noteRevision, s.keepValue); err != nil {
		return nil, err
	}
	s.chooseValues()
	return s.samples, nil
}

// sampler finds the keys that exist in a first pass, and keeps the values of a few in a second. It knows keys by their
// hashes: a database may have millions.
type sampler struct {
	seed     maphash.Seed
	registry string
	writes   int
	// directories numbers each directory of etcd's keys with each encryption key used in it. Its resource is known only
	// once the registry is.
	directories map[directory]int
	existing    map[uint64]write

	samples []Sample
	chosen  map[uint64]int // the index in samples
	size    int
}

type directory struct {
	path string
	key  KeyID
	// prefix tells keys apart whose names differ only after a colon.
	prefix string
}

// write is the last write to a key.
type write struct {
	hash             uint64
	directory, order int
}

func (s *sampler) noteRevision(r *etcddb.Revision) {
	if r == nil {
		s.directories, s.existing = map[directory]int{}, map[uint64]write{}
		return
	}
	if registry, ok := etcddb.RegistryOf(string(r.Key)); ok && s.registry == "" {
		s.registry = registry
	}
	hash := maphash.Bytes(s.seed, r.Key)
	if r.Deleted {
		delete(s.existing, hash)
		return
	}
	dir := directory{path: string(r.Key[:bytes.LastIndexByte(r.Key, '/')+1]), key: identifyKey(r.Value)}
	if dir.key.isLocal() {
		dir.prefix = string(findLongestPrefix(r.Value))
	}
	if _, known := s.directories[dir]; !known {
		s.directories[dir] = len(s.directories)
	}
	s.writes++
	s.existing[hash] = write{hash, s.directories[dir], s.writes}
}

// groupWrites returns the writes of the existing keys by their group, which has no count yet.
func (s *sampler) groupWrites() map[Group][]write {
	groups := make([]Group, len(s.directories))
	for dir, i := range s.directories {
		groups[i].Key = dir.key
		if o, ok := kubeobject.Of(cmp.Or(s.registry, etcddb.DefaultRegistry), dir.path+"name"); ok {
			groups[i].Resource = kubeobject.ResourceOfKind(o.Kind)
		}
	}
	writes := map[Group][]write{}
	for _, w := range s.existing {
		// Plaintext of no known resource may be another program's.
		if g := groups[w.directory]; g.Resource != "" || g.Key.Provider != Identity {
			writes[g] = append(writes[g], w)
		}
	}
	return writes
}

// chooseValues ends the first pass, if that has not happened yet.
func (s *sampler) chooseValues() {
	if s.chosen != nil {
		return
	}
	s.chosen = map[uint64]int{}
	byGroup, prefixes := s.groupWrites(), make([]string, len(s.directories))
	for dir, i := range s.directories {
		prefixes[i] = dir.prefix
	}
	for i, g := range slices.SortedFunc(maps.Keys(byGroup), compareGroups) {
		writes := byGroup[g]
		g.Objects = len(writes)
		s.samples = append(s.samples, Sample{Group: g})
		if !g.Key.isLocal() {
			continue
		}
		s.samples[i].Values = Values{}
		slices.SortFunc(writes, func(a, b write) int { return a.order - b.order })
		for n := range valuesPerSample {
			s.chosen[writes[n*(len(writes)-1)/(valuesPerSample-1)].hash] = i
		}
		for _, w := range chooseByPrefix(writes, prefixes) {
			s.chosen[w.hash] = i
		}
	}
}

// chooseByPrefix returns the oldest write with each prefix. A prefix that is partly ciphertext is rare and short, so
// those are the first to be left out.
func chooseByPrefix(writes []write, prefixOfDirectory []string) (chosen []write) {
	counts := map[string]int{}
	for _, w := range writes {
		prefix := prefixOfDirectory[w.directory]
		if counts[prefix]++; counts[prefix] == 1 {
			chosen = append(chosen, w)
		}
	}
	slices.SortStableFunc(chosen, func(a, b write) int {
		x, y := prefixOfDirectory[a.directory], prefixOfDirectory[b.directory]
		return cmp.Or(counts[y]-counts[x], len(y)-len(x))
	})
	return chosen[:min(len(chosen), prefixesPerSample)]
}

func compareGroups(a, b Group) int {
	return cmp.Or(cmp.Compare(a.Key.Name, b.Key.Name), cmp.Compare(a.Key.Provider, b.Key.Provider), cmp.Compare(a.Resource, b.Resource))
}

func (s *sampler) keepValue(r *etcddb.Revision) {
	if s.chooseValues(); r == nil { // a later revision of a key replaces an earlier one anyway
		return
	}
	i, chosen := s.chosen[maphash.Bytes(s.seed, r.Key)]
	if !chosen {
		return
	}
	sample, etcdKey := s.samples[i], string(r.Key)
	s.size -= len(sample.Values[etcdKey])
	delete(sample.Values, etcdKey)
	if identifyKey(r.Value) == sample.Key && s.size+len(r.Value) <= maxSampleBytes {
		sample.Values[etcdKey] = bytes.Clone(r.Value)
		s.size += len(r.Value)
	}
}
