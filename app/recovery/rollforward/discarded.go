package rollforward

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/workflows/planning"
)

// maxDiscarded bounds each list of objects in a plan.
const maxDiscarded = 200

// findDiscarded returns what a restore of the snapshot at path gives up. withKeys adds the keys that are not Kubernetes'.
func findDiscarded(end newest, path string, withKeys bool) (*planning.Discarded, error) {
	from, fromErr := etcddb.ReadIndex(end.path)
	to, toErr := etcddb.ReadIndex(path)
	switch err := errors.Join(fromErr, toErr); {
	case errors.Is(err, etcddb.ErrTooLarge):
		return &planning.Discarded{Revision: end.Revision, Uncompared: true}, nil
	case err != nil:
		return nil, fmt.Errorf("comparing with the end of the WALs: %w", err)
	}
	d := objects.Diff(from, to).Lasting()
	if withKeys {
		addPlainKeys(&d, listPlainKeys(from), listPlainKeys(to))
	}
	first := func(all []kubeobject.Object) []kubeobject.Object { return all[:min(len(all), maxDiscarded)] }
	return &planning.Discarded{
		Revision: end.Revision, Counts: d.Count(),
		Named: objects.Difference{Removed: first(d.Removed), Changed: first(d.Changed), Added: first(d.Added)},
	}, nil
}

// listPlainKeys returns the last change of each existing key that is neither an object nor the API server's own.
func listPlainKeys(x etcddb.Index) map[string]etcddb.Change {
	registry, keys := objects.Registry(x), map[string]etcddb.Change{}
	for _, c := range x.Changes {
		_, isObject := kubeobject.Of(registry, c.Key)
		isInternal := x.Kubernetes.Known() && (strings.HasPrefix(c.Key, registry+"/") || c.Key == "compact_rev_key")
		if delete(keys, c.Key); !c.Deleted && !isObject && !isInternal {
			keys[c.Key] = c
		}
	}
	return keys
}

func addPlainKeys(d *objects.Difference, from, to map[string]etcddb.Change) {
	all := maps.Clone(from)
	maps.Copy(all, to)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		switch o := (kubeobject.Object{Kind: "key", Name: shortenKey(key)}); {
		case to[key].Revision == 0:
			d.Removed = append(d.Removed, o)
		case from[key].Revision == 0:
			d.Added = append(d.Added, o)
		case !from[key].LeavesSameValue(to[key]):
			d.Changed = append(d.Changed, o)
		}
	}
}
