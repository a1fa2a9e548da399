package etcddb

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
)

// mostValues bounds what is read of a copy at once, in bytes: a namespace has some megabytes.
const mostValues = 256 << 20

// DefaultRegistry is the default of the API server's --etcd-prefix.
const DefaultRegistry = "/registry"

// Selection selects the keys that begin with one of Prefixes, end with one of Suffixes or contain one of Contains.
type Selection struct{ Prefixes, Suffixes, Contains []string }

// Matches reports whether a key is selected.
func (s Selection) Matches(key string) bool {
	matchAny := func(patterns []string, match func(string, string) bool) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool { return match(key, pattern) })
	}
	return matchAny(s.Prefixes, strings.HasPrefix) || matchAny(s.Suffixes, strings.HasSuffix) || matchAny(s.Contains, strings.Contains)
}

// Selected is the result of a Selection.
type Selected struct {
	// Registry is the API server's --etcd-prefix.
	Registry string `json:"registry"`
	// Values has the selected keys that exist at the last revision.
	Values map[string][]byte `json:"values"`
}

// RegistryOf returns the API server's --etcd-prefix if key is that of the namespace kube-system, which every cluster has.
func RegistryOf(key string) (registry string, ok bool) {
	return strings.CutSuffix(key, string(ofNamespace))
}

// Select reads the selected keys of a backup file in one pass, and holds no other key in memory. root is as for Inspect.
func Select(ctx context.Context, root, path string, sel Selection) (Selected, error) {
	found, size := Selected{Values: map[string][]byte{}}, 0
	visit := func(r *record) {
		if r == nil {
			clear(found.Values)
			size = 0
			return
		}
		key := string(r.key)
		if registry, ok := RegistryOf(key); ok && found.Registry == "" {
			found.Registry = registry
		}
		if size > mostValues || !sel.Matches(key) {
			return
		}
		size += len(r.value) - len(found.Values[key])
		delete(found.Values, key)
		if !r.deleted {
			found.Values[key] = bytes.Clone(r.value)
		}
	}
	_, err := readRecords(ctx, root, path, visit)
	if err == nil && size > mostValues {
		err = fmt.Errorf("reading %s: the selected keys hold more than %d MiB", path, mostValues>>20)
	}
	found.Registry = cmp.Or(found.Registry, DefaultRegistry)
	return found, err
}

// Values reads what is written under the keys that begin with one of some prefixes and exist at the end of a copy,
// which may be packed. root is as for Inspect.
func Values(ctx context.Context, root, path string, prefixes []string) (map[string][]byte, error) {
	found, err := Select(ctx, root, path, Selection{Prefixes: prefixes})
	return found.Values, err
}
