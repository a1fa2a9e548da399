package kubeobject

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strings"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// The bounds of a measurement, which runs on a control-plane node beside etcd.
const (
	// recordOverhead is what a revision takes beside its key and value: the page element, the revision and the protobuf.
	recordOverhead = 50
	maxKeys        = 4_000_000
	maxBins        = 200_000
	// Names are kept of the first maxNamed objects, and beyond that of those with at least namedBytes.
	maxNamed   = 50_000
	namedBytes = 32 << 10
	// maxJSON is how much JSON is parsed for its managedFields. Protobuf costs next to nothing.
	maxJSON = 1 << 30
	// topShares, topGroups and topNames bound the result.
	topShares = 50
	topGroups = 10
	topNames  = 200
)

// OtherKeys stands for the kind of keys that hold no Kubernetes object.
const OtherKeys = "(other keys)"

// Measured is a Usage with the totals of all revisions.
type Measured struct {
	Usage
	LiveBytes    int64 `json:"live_bytes"`
	HistoryBytes int64 `json:"old_revisions_bytes"`
}

// bin collects the revisions of one kind, namespace and writer.
type bin struct {
	Group
	historyBytes int64
	named        []Weight
}

type binKey struct{ kind, namespace, writer string }

// liveKey is the last revision of a key.
type liveKey struct {
	bin        *bin
	bytes      int32
	finalizers bool
}

type meter struct {
	registry string
	seed     maphash.Seed
	live     map[uint64]liveKey
	names    map[uint64]string
	bins     map[binKey]*bin
	jsonRead int
	overflow bool
}

// Measure says what fills the database file of an etcd, which may be running. registry is the API server's
// --etcd-prefix. Only metadata is decoded.
func Measure(ctx context.Context, path, registry string) (Measured, error) {
	m := &meter{
		registry: registry, seed: maphash.MakeSeed(),
		live: map[uint64]liveKey{}, names: map[uint64]string{}, bins: map[binKey]*bin{},
	}
	if err := etcddb.ScanLive(ctx, path, m.add); err != nil {
		return Measured{}, err
	}
	if m.overflow {
		return Measured{}, errors.New("the database has too many keys to be measured")
	}
	return m.sum(), nil
}

func (m *meter) add(r etcddb.Revision) {
	if m.overflow = m.overflow || len(m.live) > maxKeys || len(m.bins) > maxBins; m.overflow {
		return
	}
	hash, size := maphash.Bytes(m.seed, r.Key), len(r.Key)+len(r.Value)+recordOverhead
	old, existed := m.live[hash]
	if existed {
		old.bin.historyBytes += int64(old.bytes)
	}
	delete(m.names, hash)
	o, isObject := Of(m.registry, string(r.Key))
	if !isObject {
		o = Object{Kind: OtherKeys, Name: string(r.Key)}
	}
	if r.Deleted {
		delete(m.live, hash)
		m.findBin(o, "").historyBytes += int64(size)
		return
	}
	metadata := m.readMetadata(r.Value)
	m.live[hash] = liveKey{bin: m.findBin(o, writerOf(metadata)), bytes: int32(size), finalizers: len(metadata.Finalizers) > 0} //nolint:gosec // etcd's values are below 2 GiB
	if len(m.names) < maxNamed || size >= namedBytes {
		m.names[hash] = clipName(o.Name)
	}
}

// clipName also detaches a name from the longer string that it is a part of.
func clipName(name string) string { return strings.Clone(name[:min(len(name), 253)]) }

func (m *meter) findBin(o Object, writer string) *bin {
	b := m.bins[binKey{o.Kind, o.Namespace, writer}]
	if b == nil {
		b = &bin{Group: Group{Kind: clipName(o.Kind), Namespace: clipName(o.Namespace), Writer: clipName(writer)}}
		m.bins[binKey{b.Kind, b.Namespace, b.Writer}] = b
	}
	return b
}

// readMetadata returns nothing for a value that is encrypted, or is no object.
func (m *meter) readMetadata(value []byte) meta.ObjectMeta {
	if bytes.HasPrefix(value, []byte("{")) {
		if m.jsonRead += len(value); m.jsonRead > maxJSON {
			return meta.ObjectMeta{}
		}
	}
	var o meta.PartialObjectMetadata
	if !etcddb.ReadObject(value, &o) {
		return meta.ObjectMeta{}
	}
	return o.ObjectMeta
}

// writerOf returns the manager that owns most of an object's content. One that added a label or a status did not make it large.
func writerOf(o meta.ObjectMeta) string {
	writer, most := "", -1
	for _, entry := range o.ManagedFields {
		owned := 0
		if entry.FieldsV1 != nil && entry.Subresource == "" {
			fields := entry.FieldsV1.GetRawBytes()
			if slices.ContainsFunc([]string{`"f:data"`, `"f:binaryData"`, `"f:spec"`}, func(f string) bool { return bytes.Contains(fields, []byte(f)) }) {
				owned = len(fields)
			}
		}
		if owned > most {
			writer, most = entry.Manager, owned
		}
	}
	return writer
}

func (m *meter) sum() Measured {
	var total Measured
	perPlace := map[binKey]int64{}
	for hash, k := range m.live {
		b, name := k.bin, m.names[hash]
		b.Objects, b.Bytes, b.Finalizers = b.Objects+1, b.Bytes+int64(k.bytes), b.Finalizers || k.finalizers
		if name != "" {
			b.named = append(b.named, Weight{Object{b.Kind, b.Namespace, name}, int64(k.bytes), b.Writer})
		}
		// The controller manager puts this one into every namespace, and puts it back.
		if b.Kind != "ConfigMap" || name != "kube-root-ca.crt" {
			perPlace[binKey{kind: b.Kind, namespace: b.Namespace}]++
		}
	}
	bins := slices.SortedFunc(maps.Values(m.bins), func(a, b *bin) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Writer, b.Writer))
	})
	for i, b := range bins {
		total.LiveBytes, total.HistoryBytes = total.LiveBytes+b.Bytes, total.HistoryBytes+b.historyBytes
		slices.SortFunc(b.named, heavierFirst)
		total.Largest = append(total.Largest, b.named[:min(len(b.named), topShares)]...)
		if i < topGroups && b.Objects > 0 {
			total.Groups = append(total.Groups, b.describe(perPlace[binKey{kind: b.Kind, namespace: b.Namespace}]))
		}
	}
	slices.SortFunc(total.Largest, heavierFirst)
	total.Largest = total.Largest[:min(len(total.Largest), topShares)]
	total.Kinds = sumShares(bins, func(b *bin) string { return b.Kind })
	total.Namespaces = sumShares(bins, func(b *bin) string { return b.Namespace })
	total.Writers = sumShares(bins, func(b *bin) string { return b.Writer })
	return total
}

func heavierFirst(a, b Weight) int {
	return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), Compare(a.Object, b.Object))
}

// describe returns the group of a bin, whose namespace has inPlace objects of its kind.
func (b *bin) describe(inPlace int64) Group {
	g := b.Group
	if g.Whole = g.Objects >= inPlace; !g.Whole || g.Kind == "Secret" {
		for _, w := range b.named[:min(len(b.named), topNames)] {
			g.Names, g.NamedBytes = append(g.Names, w.Name), g.NamedBytes+w.Bytes
		}
	}
	return g
}

// sumShares adds up the bins by a name, leaves out those without one, and returns the largest.
func sumShares(bins []*bin, nameOf func(*bin) string) []Share {
	sums := map[string]Share{}
	for _, b := range bins {
		if name := nameOf(b); name != "" {
			s := sums[name]
			sums[name] = Share{name, s.Objects + b.Objects, s.Bytes + b.Bytes, s.HistoryBytes + b.historyBytes}
		}
	}
	shares := slices.SortedFunc(maps.Values(sums), func(a, b Share) int {
		return cmp.Or(cmp.Compare(b.Bytes+b.HistoryBytes, a.Bytes+a.HistoryBytes), cmp.Compare(a.Name, b.Name))
	})
	return shares[:min(len(shares), topShares)]
}
