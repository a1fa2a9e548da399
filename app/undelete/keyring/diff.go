package keyring

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

// Diff is objects.Diff of two sources and their indexes, without the objects that were only encrypted again: a key
// rotation rewrites every Secret. What cannot be decrypted remains changed, with a warning.
func (k *Keyring) Diff(ctx context.Context, sources []session.Source, x []etcddb.Index) (objects.Difference, error) {
	d := objects.Diff(x[0], x[1])
	candidates := listCandidates(d.Changed, x)
	if len(candidates) == 0 {
		return d, nil
	}
	same, unknown, err := k.compareValues(ctx, sources, candidates)
	if ctx.Err() != nil {
		return d, ctx.Err()
	}
	d.Changed = slices.DeleteFunc(d.Changed, func(o kubeobject.Object) bool { return same[o] })
	switch {
	case k.Warn == nil:
	case err != nil:
		k.Warn(msg.M("encryption.diff.unread", "why", remote.OneLine(err.Error())))
	case unknown > 0:
		k.Warn(msg.M("encryption.diff.unknown", "n", unknown))
	}
	return d, nil
}

// listCandidates returns the changed objects that may be encrypted in either source, by their keys in etcd.
func listCandidates(changed []kubeobject.Object, x []etcddb.Index) map[string]kubeobject.Object {
	isChanged := make(map[kubeobject.Object]bool, len(changed))
	for _, o := range changed {
		isChanged[o] = !o.Fleeting()
	}
	candidates := map[string]kubeobject.Object{}
	for _, index := range x {
		registry := objects.Registry(index)
		for _, c := range index.Changes {
			if !c.Encrypted {
				continue
			}
			if o, ok := kubeobject.Of(registry, c.Key); ok && isChanged[o] {
				candidates[c.Key] = o
			}
		}
	}
	return candidates
}

// compareValues returns the objects whose plaintext is the same although it is stored differently, and how many could not
// be decrypted.
func (k *Keyring) compareValues(ctx context.Context, sources []session.Source, candidates map[string]kubeobject.Object) (same map[kubeobject.Object]bool, unknown int, err error) {
	var values [2]encryption.Values
	for _, err := range remote.Each(sources, func(i int, from session.Source) error {
		selected, err := session.Select(ctx, from, etcddb.Selection{Prefixes: coverKeys(slices.Collect(maps.Keys(candidates)))})
		values[i] = selected.Values
		return err
	}) {
		if err != nil {
			return nil, 0, err
		}
	}
	maps.DeleteFunc(candidates, func(key string, _ kubeobject.Object) bool {
		return !isEncrypted(values[0][key]) && !isEncrypted(values[1][key])
	})
	for _, side := range values {
		maps.DeleteFunc(side, func(key string, _ []byte) bool { return candidates[key] == kubeobject.Object{} })
		if err := k.Decrypt(ctx, side, sources...); err != nil {
			return nil, 0, err
		}
	}
	same = map[kubeobject.Object]bool{}
	for key, o := range candidates {
		if isEncrypted(values[0][key]) || isEncrypted(values[1][key]) {
			unknown++
			continue
		}
		same[o] = bytes.Equal(values[0][key], values[1][key])
	}
	return same, unknown, nil
}

func isEncrypted(value []byte) bool {
	_, _, encrypted := etcddb.SealedBy(value)
	return encrypted
}

// maxPrefixes keeps the agent's command line short.
const maxPrefixes = 100

// coverKeys returns few prefixes of which each key has one: the keys, or else their directories, and so on upwards.
func coverKeys(keys []string) []string {
	for slices.Sort(keys); len(keys) > maxPrefixes; {
		depth := 0
		for _, key := range keys {
			depth = max(depth, strings.Count(strings.TrimSuffix(key, "/"), "/"))
		}
		for i, key := range keys {
			if key = strings.TrimSuffix(key, "/"); strings.Count(key, "/") == depth {
				keys[i] = key[:strings.LastIndexByte(key, '/')+1]
			}
		}
		slices.Sort(keys)
		keys = slices.Compact(keys)
	}
	return keys
}
