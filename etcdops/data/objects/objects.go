// Package objects tells the objects of Kubernetes in a copy of etcd's data: which there are, what differs between two
// copies, and what one looked like, so that it can be made again.
package objects

import (
	"iter"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// Registry is what an API server has put before the keys of its objects (--etcd-prefix): "/registry" as a rule. The
// namespace kube-system, which every Kubernetes has, tells it.
func Registry(x etcddb.Index) string {
	for _, c := range x.Changes {
		if prefix, ok := etcddb.RegistryOf(c.Key); ok {
			return prefix
		}
	}
	return etcddb.DefaultRegistry
}

// Found is an object that exists in a copy, with its last change.
type Found struct {
	kubeobject.Object
	Change etcddb.Change
}

// List lists the objects that exist in a copy, by kind, namespace and name.
func List(x etcddb.Index) []Found {
	registry, last := Registry(x), map[string]int{}
	for i, c := range x.Changes {
		last[c.Key] = i
	}
	var all []Found
	for i, c := range x.Changes {
		if o, ok := kubeobject.Of(registry, c.Key); ok && last[c.Key] == i && !c.Deleted {
			all = append(all, Found{o, c})
		}
	}
	slices.SortFunc(all, func(a, b Found) int { return kubeobject.Compare(a.Object, b.Object) })
	return all
}

// All yields the objects of a key list by kind, namespace and name: those of one namespace, or with "" all.
func All(keys etcddb.KeyList, namespace string) iter.Seq[Found] {
	type directory struct {
		path string
		of   kubeobject.Object // the kind and namespace of every object in it
	}
	var dirs []directory
	for _, path := range keys.Dirs() {
		if o, ok := kubeobject.Of(keys.Registry, path+"name"); ok && (namespace == "" || o.Namespace == namespace) {
			dirs = append(dirs, directory{path, o})
		}
	}
	slices.SortStableFunc(dirs, func(a, b directory) int { return kubeobject.Compare(a.of, b.of) })
	return func(yield func(Found) bool) {
		for _, dir := range dirs {
			for key, revision := range keys.Keys(dir.path) {
				o := dir.of
				if o.Name = key[len(dir.path):]; o.Name != "" && !yield(Found{o, etcddb.Change{Key: key, Revision: revision}}) {
					return
				}
			}
		}
	}
}

// Difference is what happens to the objects on the way from one copy to another: whoever restores the second one
// in the place of the first loses Removed, and gets the others as they are there.
type Difference struct {
	Removed []kubeobject.Object `json:"removed"`
	Changed []kubeobject.Object `json:"changed"`
	Added   []kubeobject.Object `json:"added"`
}

// Diff compares the objects of two copies of one Kubernetes. One is changed where its value differs; see
// etcddb.Change.LeavesSameValue.
func Diff(from, to etcddb.Index) Difference {
	d := Difference{Removed: []kubeobject.Object{}, Changed: []kubeobject.Object{}, Added: []kubeobject.Object{}}
	was := map[kubeobject.Object]etcddb.Change{}
	for _, o := range List(from) {
		was[o.Object] = o.Change
	}
	for _, o := range List(to) {
		before, there := was[o.Object]
		delete(was, o.Object)
		switch {
		case !there:
			d.Added = append(d.Added, o.Object)
		case !before.LeavesSameValue(o.Change):
			d.Changed = append(d.Changed, o.Object)
		}
	}
	for o := range was {
		d.Removed = append(d.Removed, o)
	}
	slices.SortFunc(d.Removed, kubeobject.Compare)
	return d
}

// Lasting is the difference without what the parts of Kubernetes write all the time.
func (d Difference) Lasting() Difference {
	lasting := func(all []kubeobject.Object) []kubeobject.Object {
		return slices.DeleteFunc(slices.Clone(all), kubeobject.Object.Fleeting)
	}
	return Difference{lasting(d.Removed), lasting(d.Changed), lasting(d.Added)}
}

// Counts says in numbers what happens to the objects where one copy takes the place of another.
type Counts struct {
	Removed int `json:"removed,omitempty"`
	Changed int `json:"changed,omitempty"`
	Added   int `json:"added,omitempty"`
	// Disks are the persistent volumes among those that come or go.
	Disks int `json:"disks,omitempty"`
}

// Count counts the lasting objects of a difference.
func (d Difference) Count() Counts {
	d = d.Lasting()
	c := Counts{Removed: len(d.Removed), Changed: len(d.Changed), Added: len(d.Added)}
	for _, o := range slices.Concat(d.Removed, d.Added) {
		if o.Kind == "PersistentVolume" {
			c.Disks++
		}
	}
	return c
}

// Message is a sentence. On the way back in time objects vanish and return, and forward they are deleted and new.
func (c Counts) Message(back bool) msg.Msg {
	direction := "forward."
	if back {
		direction = "back."
	}
	var parts []msg.Msg
	for _, part := range []struct {
		id string
		n  int
	}{{"removed", c.Removed}, {"changed", c.Changed}, {"added", c.Added}} {
		if part.n > 0 {
			parts = append(parts, msg.M("copies.diff."+direction+part.id, "n", part.n))
		}
	}
	switch {
	case len(parts) == 0:
		return msg.M("copies.diff.same")
	case c.Disks > 0:
		return msg.M("copies.diff.disks", "parts", parts, "n", c.Disks)
	}
	return msg.M("copies.diff.parts", "parts", parts)
}
