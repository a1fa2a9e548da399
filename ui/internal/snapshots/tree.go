package snapshots

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/ui/overlay"
)

// changeTree is the changes since a snapshot, by namespace and kind.
type changeTree struct {
	snapshotview.Changes
	file              snapshotview.File
	taken, comparedAt time.Time

	rows   []treeRow // those that are shown
	at     int
	filter overlay.Editor
	typing bool
	// toggled are the groups that the operator has folded or unfolded.
	toggled map[group]bool
	// marked are the objects to write.
	marked map[kubeobject.Object]bool
	// exports is the result of the last write.
	exports []snapshotview.Export

	// history is set if the changes are from the WALs. versionAt is then the position among the selected object's
	// versions, and parent the tree that it was opened from, if any.
	history   *snapshotview.History
	versionAt int
	parent    *changeTree
}

// group is a namespace, or with kind the objects of one kind in it. The namespace "" is the cluster scope.
type group struct{ namespace, kind string }

type rowType int

const (
	namespaceRow rowType = iota
	kindRow
	objectRow
)

type treeRow struct {
	rowType
	group
	// changes are those below a group that pass the filter, or the one of an object.
	changes []snapshotview.Change
	folded  bool
}

// foldAbove is the number of objects beyond which a kind starts folded, so that pods do not hide the rest.
const foldAbove = 8

const namespaceKind = "Namespace"

// findNamespace returns the namespace under which an object is shown. A Namespace is shown with its contents.
func findNamespace(id kubeobject.Object) string {
	if id.Kind == namespaceKind {
		return id.Name
	}
	return id.Namespace
}

// newChangeTree sorts the namespaces with deletions first, and the deleted objects first in each kind.
func newChangeTree(changes snapshotview.Changes) *changeTree {
	worst := map[string]snapshotview.ChangeType{}
	for _, c := range changes.List {
		if known, ok := worst[findNamespace(c.Object)]; !ok || c.Type < known {
			worst[findNamespace(c.Object)] = c.Type
		}
	}
	changes.List = slices.SortedFunc(slices.Values(changes.List), func(a, b snapshotview.Change) int {
		x, y := findNamespace(a.Object), findNamespace(b.Object)
		return cmp.Or(cmp.Compare(worst[x], worst[y]), cmp.Compare(x, y), cmp.Compare(a.Object.Kind, b.Object.Kind),
			cmp.Compare(a.Type, b.Type), cmp.Compare(a.Object.Name, b.Object.Name))
	})
	t := &changeTree{Changes: changes, toggled: map[group]bool{}, marked: map[kubeobject.Object]bool{}}
	t.buildRows()
	return t
}

// matchesFilter reports whether a change has every word: a sign for its type, or a part of "kind namespace/name".
func matchesFilter(c snapshotview.Change, words []string) bool {
	name := strings.ToLower(c.Object.String())
	return !slices.ContainsFunc(words, func(word string) bool {
		if len(word) == 1 && strings.Contains("-+~", word) {
			return word != changeStyles[c.Type].sign
		}
		return !strings.Contains(name, word)
	})
}

// splitBy returns the runs of changes that have the same key.
func splitBy(changes []snapshotview.Change, key func(kubeobject.Object) string) [][]snapshotview.Change {
	var runs [][]snapshotview.Change
	start := 0
	for i := range changes {
		if i+1 == len(changes) || key(changes[i+1].Object) != key(changes[i].Object) {
			runs, start = append(runs, changes[start:i+1]), i+1
		}
	}
	return runs
}

func (t *changeTree) buildRows() {
	words := strings.Fields(strings.ToLower(t.filter.Value()))
	shown := slices.DeleteFunc(slices.Clone(t.List), func(c snapshotview.Change) bool { return !matchesFilter(c, words) })
	t.rows = nil
	for _, inNamespace := range splitBy(shown, findNamespace) {
		g := group{namespace: findNamespace(inNamespace[0].Object)}
		// What was only added is not what anybody looks for after a deletion.
		folded := t.toggled[g] != (len(words) == 0 && t.Counts.Removed > 0 && countChanges(inNamespace).Added == len(inNamespace))
		if t.rows = append(t.rows, treeRow{namespaceRow, g, inNamespace, folded}); folded {
			continue
		}
		for _, ofKind := range splitBy(inNamespace, func(id kubeobject.Object) string { return id.Kind }) {
			g.kind = ofKind[0].Object.Kind
			missed := ofKind[0].Type == snapshotview.Deleted && !monitor.IsRoutine(ofKind[0].Object)
			folded := t.toggled[g] != (len(ofKind) > foldAbove && !missed && len(words) == 0)
			t.rows = append(t.rows, treeRow{kindRow, g, ofKind, folded})
			for i := 0; !folded && i < len(ofKind); i++ {
				t.rows = append(t.rows, treeRow{objectRow, g, ofKind[i : i+1], false})
			}
		}
	}
	t.at = max(0, min(t.at, len(t.rows)-1))
}

// applyFilter shows all matches, also those in groups that were folded.
func (t *changeTree) applyFilter() {
	clear(t.toggled)
	t.at = 0
	t.buildRows()
}

// selectObject moves the cursor to an object, and unfolds its groups. It reports whether the tree has the object.
func (t *changeTree) selectObject(id kubeobject.Object) bool {
	find := func(want rowType) int {
		return slices.IndexFunc(t.rows, func(r treeRow) bool {
			return r.rowType == want && slices.ContainsFunc(r.changes, func(c snapshotview.Change) bool { return c.Object == id })
		})
	}
	for _, level := range []rowType{namespaceRow, kindRow} {
		at := find(level)
		if at < 0 {
			return false
		}
		if row := t.rows[at]; row.folded {
			t.toggled[row.group] = !t.toggled[row.group]
			t.buildRows()
		}
	}
	t.at = find(objectRow)
	return true
}

func (t *changeTree) findSelected() (treeRow, bool) {
	if len(t.rows) == 0 {
		return treeRow{}, false
	}
	return t.rows[t.at], true
}

// listObjects returns what marking a row means: the objects below it that pass the filter. Added objects are not in the snapshot.
func (r treeRow) listObjects() []kubeobject.Object {
	var ids []kubeobject.Object
	for _, c := range r.changes {
		if c.Type != snapshotview.Added {
			ids = append(ids, c.Object)
		}
	}
	return ids
}

// countMarked returns how many objects of a row are marked, and how many can be.
func (t *changeTree) countMarked(r treeRow) (marked, all int) {
	ids := r.listObjects()
	for _, id := range ids {
		if t.marked[id] {
			marked++
		}
	}
	return marked, len(ids)
}

// countHidden returns how many marked objects the filter hides.
func (t *changeTree) countHidden() int {
	hidden := len(t.marked)
	for _, r := range t.rows {
		if r.rowType == namespaceRow {
			shown, _ := t.countMarked(r)
			hidden -= shown
		}
	}
	return hidden
}

// toggleMark marks the objects of a row, or unmarks them if all are marked.
func (t *changeTree) toggleMark(r treeRow) {
	marked, all := t.countMarked(r)
	for _, id := range r.listObjects() {
		if t.marked[id] = true; marked == all {
			delete(t.marked, id)
		}
	}
}

// countFiles returns how many files some objects are written to.
func countFiles(ids []kubeobject.Object) int {
	files := map[kubeobject.Object]bool{}
	for _, id := range ids {
		if namespace := findNamespace(id); namespace != "" {
			id = kubeobject.Object{Kind: namespaceKind, Name: namespace}
		}
		files[id] = true
	}
	return len(files)
}

// listWanted returns the marked objects, or without marks those of the selected row.
func (t *changeTree) listWanted() []kubeobject.Object {
	if row, ok := t.findSelected(); ok && len(t.marked) == 0 {
		return row.listObjects()
	}
	return slices.SortedFunc(maps.Keys(t.marked), func(a, b kubeobject.Object) int { return cmp.Compare(a.String(), b.String()) })
}
