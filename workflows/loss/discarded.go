package loss

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
)

// describeDiscarded names the objects that a restore to a point in time deletes, reverts and brings back. path is the
// replayed snapshot.
func describeDiscarded(d *planning.Discarded, path string) []msg.Msg {
	switch {
	case d == nil:
		return nil
	case d.Uncompared:
		return []msg.Msg{msg.M("moments.lost.unknown", "revision", d.Revision)}
	case d.Counts == objects.Counts{}:
		return []msg.Msg{msg.M("moments.lost.none", "revision", d.Revision)}
	}
	const shown = 20
	var lost []msg.Msg
	shortened := false
	add := func(id string, n int, named []kubeobject.Object) {
		if n > 0 {
			lost = append(lost, msg.M(id, "n", n, "revision", d.Revision, "objects", listNames(named, shown, n), "all", listNames(named, n, n)))
		}
		shortened = shortened || n > shown
	}
	add("moments.lost.created", d.Counts.Removed, d.Named.Removed)
	add("moments.lost.changed", d.Counts.Changed, d.Named.Changed)
	add("moments.lost.deleted", d.Counts.Added, d.Named.Added)
	if shortened {
		lost = append(lost, msg.M("moments.lost.more", "file", remote.Quote(path), "revision", d.Revision))
	}
	return lost
}

// listNames returns the names of at most limit objects, and an ellipsis if that is not the total.
func listNames(named []kubeobject.Object, limit, total int) (names []string) {
	for _, o := range named[:min(len(named), limit)] {
		names = append(names, remote.OneLine(o.String()))
	}
	if len(names) < total {
		names = append(names, "…")
	}
	return names
}
