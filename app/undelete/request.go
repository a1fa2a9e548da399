// Package undelete turns the values in a snapshot into manifests that bring deleted objects back. It decides what is
// left out, and reports that, every change, and the commands that finish the job. The rules for a single object are
// in etcdops/data/objects.
package undelete

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

// Request names one object, or a namespace with its contents.
type Request struct {
	// Source is the snapshot as the user named it.
	Source string
	// Until is the revision up to which the snapshot was replayed; zero if it was not.
	Until int64
	// Flags lead another novatui command to the same cluster.
	Flags []string
	// Live is set if the values are the cluster's current ones and its recent deletions.
	Live bool
	// Kind is as the user typed it.
	Kind, Namespace, Name string
	// Only, unless it is nil, limits a namespace to some objects. It need not have the Namespace itself.
	Only map[kubeobject.Object]bool
	// DeletedOnly limits a live namespace to the objects that were deleted from it. Load sets Only to them.
	DeletedOnly bool
	// kubectl is set by Load and LoadEach.
	kubectl kubectl
	// keyFile is the encryption config that the user has named. Load sets it.
	keyFile string
}

// Error is a request that cannot be answered as it was made.
type Error struct{ What, Hint msg.Msg }

func (e *Error) Error() string { return msg.Error{Msg: e.What}.Error() }

// IsNamespace reports whether the request is for a namespace with its contents.
func (r Request) IsNamespace() bool { return kubeobject.Object{Kind: "Namespace"}.Is(r.Kind) }

// SplitByNamespace returns copies of a request for exactly some objects: one for each namespace, and for each
// cluster-scoped object.
func (r Request) SplitByNamespace(ids []kubeobject.Object) (requests []Request) {
	positions := map[kubeobject.Object]int{}
	for _, id := range ids {
		group := id
		if id.Namespace != "" {
			group = kubeobject.Object{Kind: "Namespace", Name: id.Namespace}
		}
		if i, ok := positions[group]; ok {
			requests[i].Kind, requests[i].Namespace, requests[i].Name = group.Kind, "", group.Name
			requests[i].Only[id] = true
			continue
		}
		r.Kind, r.Namespace, r.Name, r.Only = id.Kind, id.Namespace, id.Name, map[kubeobject.Object]bool{id: true}
		positions[group], requests = len(requests), append(requests, r)
	}
	return requests
}

// wants reports whether Only admits an object.
func (r Request) wants(id kubeobject.Object) bool { return r.Only == nil || r.Only[id] }

// createsNamespace reports whether the Namespace itself comes back, and its controllers with it.
func (r Request) createsNamespace() bool {
	return r.IsNamespace() && r.wants(kubeobject.Object{Kind: "Namespace", Name: r.Name})
}

// isUnchosen reports whether the user has not picked the objects, so that those which must not come back are left out.
func (r Request) isUnchosen() bool { return r.createsNamespace() || r.DeletedOnly }

// Selection returns the keys that Build needs, so that the source is read once.
func (r Request) Selection() etcddb.Selection {
	const volumes = "/persistentvolumes/"
	switch {
	case r.IsNamespace():
		return etcddb.Selection{
			Suffixes: []string{"/namespaces/" + r.Name},
			Contains: append(namespacePatterns(r.Name), volumes, "/clusterrolebindings/"),
		}
	case kubeobject.Object{Kind: "PersistentVolumeClaim"}.Is(r.Kind):
		return etcddb.Selection{Suffixes: []string{"/" + r.Name}, Contains: []string{volumes}}
	}
	return etcddb.Selection{Suffixes: []string{"/" + r.Name}}
}

// namespacePatterns returns substrings of which every key in a namespace has one.
func namespacePatterns(name string) []string {
	if name != "registry" {
		return []string{"/" + name + "/"}
	}
	// Every key begins with /registry/, so the last character of the resource has to be part of the pattern.
	var patterns []string
	for _, last := range "abcdefghijklmnopqrstuvwxyz0123456789" {
		patterns = append(patterns, string(last)+"/registry/")
	}
	return patterns
}

// store holds the selected values by their objects.
type store map[kubeobject.Object][]byte

func newStore(selected etcddb.Selected) store {
	s := store{}
	for key, value := range selected.Values {
		if id, ok := kubeobject.Of(selected.Registry, key); ok {
			s[id] = value
		}
	}
	return s
}

// list returns the matching objects by kind, namespace and name.
func (s store) list(match func(kubeobject.Object) bool) []kubeobject.Object {
	ids := slices.DeleteFunc(slices.Collect(maps.Keys(s)), func(id kubeobject.Object) bool { return !match(id) })
	slices.SortFunc(ids, func(a, b kubeobject.Object) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return ids
}

// lookUp returns an object that the decision about another depends on; ok is false if it is absent or unreadable.
func (s store) lookUp(kind, namespace, name string) (o objects.Stored, ok bool) {
	o, err := objects.Decode(s[kubeobject.Object{Kind: kind, Namespace: namespace, Name: name}])
	return o, err == nil
}

// isCustom reports whether an object's kind is given as PLURAL.GROUP.
func isCustom(id kubeobject.Object) bool { return strings.Contains(id.Kind, ".") }

// find returns the requested objects, and those of other API groups that a built-in kind took precedence over.
func (r Request) find(s store) (found, shadowed []kubeobject.Object, err error) {
	found = s.list(func(id kubeobject.Object) bool {
		if r.IsNamespace() {
			return (id.Namespace == r.Name || id.Kind == "Namespace" && id.Name == r.Name) && r.wants(id)
		}
		// Without a namespace it is kubectl's, where the kind has one.
		return id.Name == r.Name && (id.Namespace == r.Namespace || r.Namespace == "" && id.Namespace == "default") && id.Is(r.Kind)
	})
	switch {
	case len(found) == 0:
		return nil, nil, r.notFound(s)
	case len(found) == 1 || r.IsNamespace():
		return found, nil, nil
	case !isCustom(found[0]): // built-in kinds sort first, and kubectl prefers them too
		return found[:1], found[1:], nil
	}
	var kinds []string
	for _, id := range found {
		kinds = append(kinds, id.Kind)
	}
	return nil, nil, &Error{
		What: msg.M("undelete.ambiguous", "kind", r.Kind, "kinds", kinds),
		Hint: msg.M("undelete.hint.ambiguous", "command", r.getCommand(found[0])),
	}
}

// notFound names the namespaces that have an object of that name, and where else to look.
func (r Request) notFound(s store) error {
	name := path(kubeobject.Object{Namespace: r.Namespace, Name: r.Name})
	hint := msg.M("copies.hint.no-object", "live", r.Live)
	var elsewhere []string
	for _, id := range s.list(func(id kubeobject.Object) bool { return id.Name == r.Name && id.Namespace != "" && id.Is(r.Kind) }) {
		elsewhere = append(elsewhere, path(id))
	}
	if elsewhere = slices.Compact(elsewhere); len(elsewhere) > 0 && !r.IsNamespace() {
		const shown = 5
		if len(elsewhere) > shown {
			elsewhere = append(elsewhere[:shown], "…")
		}
		name = cmp.Or(r.Namespace, "default") + "/" + r.Name
		hint = msg.M("copies.hint.namespace", "name", elsewhere, "more", hint)
	}
	source := msg.Raw(r.Source)
	if r.Until > 0 {
		source = msg.M("cmd.until.label", "name", r.Source, "revision", r.Until)
	}
	hint = msg.M("cmd.until.hint.deleted", "more", hint, "command", r.formatLastVersionCommand())
	return &Error{What: msg.M("copies.no-object", "kind", r.Kind, "name", name, "copy", source), Hint: hint}
}

// formatLastVersionCommand returns the command that prints the requested object as it was before its deletion.
func (r Request) formatLastVersionCommand() string {
	kind, name := strings.ToLower(r.Kind), path(kubeobject.Object{Namespace: r.Namespace, Name: r.Name})
	return r.snapshotCommand("get", r.Source, kind, name, "--until", "before "+kind+" "+name+" was deleted")
}

// path returns [NAMESPACE/]NAME.
func path(id kubeobject.Object) string { return strings.TrimPrefix(id.Namespace+"/"+id.Name, "/") }

// getCommand returns the command that prints one object of the same source.
func (r Request) getCommand(id kubeobject.Object) string {
	args := []string{"get", r.Source, strings.ToLower(id.Kind), path(id)}
	if r.Until > 0 {
		args = append(args, "--until", strconv.FormatInt(r.Until, 10))
	}
	return r.snapshotCommand(args...)
}

func (r Request) snapshotCommand(args ...string) string {
	return shellLine(slices.Concat([]string{"novatui", "snapshot"}, args, r.Flags)...)
}

// shellLine quotes a command for a shell: names come from the snapshot, and are not trusted.
func shellLine(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = remote.Quote(word)
	}
	return strings.Join(quoted, " ")
}
