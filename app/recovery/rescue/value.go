package rescue

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/data/remains"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// chooseCopy returns the best of the copies of one put, or nil if all are corrupt. bbolt has no checksums, so a value
// is verified only by a second copy, or where every part of it shows that it is in its place.
func chooseCopy(copies []*remains.Record) (best *remains.Record, verified bool) {
	copies = slices.DeleteFunc(slices.Clone(copies), func(r *remains.Record) bool { return r.Cut })
	if i := slices.IndexFunc(copies, (*remains.Record).HasChecksum); i >= 0 {
		return copies[i], !copies[i].Guessed
	}
	if i := slices.IndexFunc(copies, (*remains.Record).IsSelfEvident); i >= 0 {
		disputed := slices.ContainsFunc(copies[i+1:], func(r *remains.Record) bool { return !r.Equals(copies[i]) && r.IsSelfEvident() })
		return copies[i], !disputed
	}
	for i, r := range copies {
		if slices.ContainsFunc(copies[:i], r.Confirms) {
			return r, true
		}
	}
	for _, r := range copies {
		if remains.IsWellFormed(r.Value) {
			return r, false
		}
		if best == nil && !isCorrupt(r) {
			best = r
		}
	}
	return best, false
}

func isKubernetesKey(key string) bool { return nodeops.ShortKey(key) != key }

// isCorrupt reports whether an API server could not read the value. One such object fails every list of its kind.
func isCorrupt(r *remains.Record) bool {
	_, _, encrypted := etcddb.SealedBy(r.Value)
	switch {
	case !isKubernetesKey(r.Key):
		return false
	case encrypted:
		return r.HasBlankSector()
	case bytes.HasPrefix(r.Value, []byte(remains.JSONPrefix)):
		return !json.Valid(r.Value)
	case bytes.HasPrefix(r.Value, []byte(remains.ProtobufPrefix)):
		_, err := objects.Decode(r.Value)
		return err != nil && !errors.As(err, new(msg.Error)) // That is a kind which novatui does not know.
	}
	return false
}
