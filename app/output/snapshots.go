package output

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backup/novabackup"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/remote"
)

// SnapshotList is the JSON of `novatui snapshot list -o json`.
type SnapshotList struct {
	Schema string            `json:"schema"`
	Copies []ListedSnapshot  `json:"copies"`
	Unseen map[string]string `json:"unseen"`                 // nodes that could not be searched, and why
	Nova   *NovaBackups      `json:"nova_backups,omitempty"` // absent unless the cluster is Nova
}

// ListedSnapshot is a row of `snapshot list`.
type ListedSnapshot struct {
	etcdops.Copy
	// Token is empty unless the cluster is known to be K3s or RKE2.
	Token distro.TokenFit `json:"token,omitempty"`
}

// NovaBackups is the state of Nova's own backup jobs.
type NovaBackups struct {
	novabackup.Status
	// AsOf is the time of the data that was read when no member responds.
	AsOf time.Time `json:"as_of,omitzero"`
}

// pathWidth is the CutTo of a snapshot's path: enough for a file name with a date.
const pathWidth = 28

// WriteSnapshots writes the table of `snapshot list`. A column that no snapshot has a value for is left out.
func (c Console) WriteSnapshots(list []ListedSnapshot) error {
	if len(list) == 0 {
		c.PrintWrapped(c.T("copies.none"))
		return nil
	}
	var reference etcdops.Copy
	if i := slices.IndexFunc(list, func(row ListedSnapshot) bool { return row.Reference }); i >= 0 {
		reference = list[i].Copy
	}
	versus := c.T("cmd.snapshot.col.vs-newest")
	if reference.Kind == etcddb.Member {
		versus = c.T("copies.col.differs")
	}
	t := Table{Columns: []Column{
		{Title: c.T("copies.col.as-of")},
		{Title: c.T("cmd.col.node"), OmitEmpty: true, CutTo: NameWidth},
		{Title: c.T("copies.col.copy"), CutTo: pathWidth, KeepEnd: true},
		{Title: c.T("cmd.col.revision"), Right: true, WideOnly: true},
		{Title: c.T("copies.col.keys"), Right: true, WideOnly: true},
		{Title: c.T("copies.col.size"), Right: true, Drop: 3},
		{Title: c.T("cmd.snapshot.col.status"), CutTo: NameWidth},
		{Title: c.T("distro-backup.col.token"), OmitEmpty: true, Drop: 5},
		{Title: versus, OmitEmpty: true, CutTo: NameWidth},
		{Title: c.T("copies.col.sealed"), OmitEmpty: true, CutTo: NameWidth, Drop: 4},
		{Title: "NOVA", OmitEmpty: true, Drop: 2},
		{Title: "KUBERNETES", OmitEmpty: true, Drop: 1},
		{Title: c.T("copies.col.beside"), OmitEmpty: true, WideOnly: true},
	}}
	for _, row := range list {
		snap := row.Copy
		var revision, keys, token, difference string
		if row.Token != "" {
			token = c.T("distro-backup.col.token." + string(row.Token))
		}
		if snap.Condition == etcddb.Whole {
			revision, keys = strconv.FormatInt(snap.Revision, 10), strconv.FormatInt(snap.Keys, 10)
		}
		where := snap.Path
		if snap.Kind == etcddb.Member { // A member does not count its keys.
			where, keys = c.T("copies.member"), ""
		}
		if reference.Reference {
			difference = c.formatDifference(snap, reference.Empty)
		}
		// Only the release that saved a snapshot may restore it.
		saved, _ := snap.Saved()
		t.Add(c.formatMoment(snap.Moment()), snap.Node, where, revision, keys, c.FormatBytes(snap.SizeBytes), c.formatState(row), token, difference,
			formatKeys(snap), saved.NovaVersion, cmp.Or(saved.KubernetesVersion, snap.Distro.Release), c.formatBeside(snap))
	}
	err := c.WriteTable(t)
	if slices.ContainsFunc(list, func(row ListedSnapshot) bool { return row.Copy.HasOldLeases() }) {
		c.PrintWrapped(c.T("copies.as-of.bound"))
	}
	if slices.ContainsFunc(list, func(row ListedSnapshot) bool { return row.Token == distro.TokenMismatch }) {
		c.PrintWrapped(c.T("distro-backup.list.mismatch"))
	}
	return err
}

// formatMoment returns a local time to the minute, or for -o wide with seconds and zone.
func (c Console) formatMoment(t time.Time) string {
	if c.Wide || t.IsZero() {
		return msg.Stamp(t)
	}
	return t.Local().Format("2006-01-02 15:04")
}

// formatKeys names the keys that a copy needs.
func formatKeys(snap etcdops.Copy) string {
	var keys []string
	for _, k := range snap.Sealed {
		keys = append(keys, k.Key)
	}
	return strings.Join(keys, ", ")
}

// formatBeside says what was saved with a snapshot; empty for other copies than those whose names tell when they were saved.
func (c Console) formatBeside(snap etcdops.Copy) string {
	if snap.Beside == (etcddb.Beside{}) {
		return ""
	}
	return c.T("copies.beside", "masters", snap.Beside.Masters, "starvault", snap.Beside.StarVault)
}

// formatState says whether a copy can be restored from.
func (c Console) formatState(snap ListedSnapshot) string {
	if snap.Empty {
		return c.T("copies.state.empty")
	}
	if snap.Condition == etcddb.Whole && snap.Doubt.Reason != "" {
		return c.T("copies.doubt")
	}
	if label := snap.Label(); !label.Zero() {
		return c.Printer.S(label)
	}
	if snap.Token == distro.TokenMismatch { // Its own column may be hidden.
		return c.T("distro-backup.status.wrong-token")
	}
	if snap.Condition == etcddb.Whole && snap.Distro.K0s != nil && !snap.Distro.K0s.Complete() {
		return c.T("distro-backup.status.incomplete")
	}
	if snap.Condition == etcddb.Unread {
		return c.T("copies.unread")
	}
	if snap.Condition == etcddb.Whole && snap.Kind == etcddb.Member {
		return c.T("cmd.snapshot.status.serving")
	}
	if snap.Descent == etcddb.OfOther {
		return c.T("cmd.snapshot.status.other-history")
	}
	return c.T("cmd.snapshot.status." + string(snap.Condition))
}

// formatDifference returns how many objects a restore from snap would add, change and delete in the live or the newest
// data. lost says that this data lacks the cluster's objects.
func (c Console) formatDifference(snap etcdops.Copy, lost bool) string {
	switch n := snap.Instead.Removed + snap.Instead.Changed + snap.Instead.Added; {
	case snap.Reference:
		return emptyCell
	case lost && !snap.Empty && snap.To.Line == etcddb.Foreign:
		return c.T("copies.differs.full")
	case snap.To.Line == etcddb.Unknown:
		return c.T("copies.differs.unknown")
	case snap.To.Line == etcddb.Foreign:
		return c.T("copies.differs.foreign")
	case n == 0:
		return c.T("copies.differs.nothing")
	default:
		// Instead is what a restore would do: it removes what was added since.
		return fmt.Sprintf("+%d ~%d -%d", snap.Instead.Removed, snap.Instead.Changed, snap.Instead.Added)
	}
}

// objectWidth is the CutTo of what identifies an object in its table.
const objectWidth = 40

// WriteObjects prints a summary of the objects of a snapshot, or with a namespace the list of them.
func (c Console) WriteObjects(name, namespace string, keys etcddb.KeyList, all iter.Seq[objects.Found]) error {
	t := Table{Columns: []Column{{Title: c.T("copies.col.kind"), CutTo: NameWidth}, {Title: c.T("copies.col.name"), CutTo: objectWidth}}}
	summary := objectSummary{kinds: map[string]map[string]int{}}
	for o := range all {
		summary.add(o)
		if namespace != "" {
			t.Add(o.Kind, o.Name)
		}
	}
	asOf := keys.Kubernetes.AsOf
	c.PrintWrapped(c.T("copies.holds", "copy", name, "n", summary.total, "namespace", namespace, "known", !asOf.IsZero(), "time", msg.Stamp(asOf)))
	if summary.total == 0 {
		return nil
	}
	c.PrintWrapped(c.T("copies.changed-last", "objects", summary.formatLatest()))
	if namespace == "" {
		t.Columns = []Column{
			{Title: c.T("copies.col.kind"), CutTo: objectWidth},
			{Title: c.T("copies.col.n"), Right: true},
			{Title: c.T("copies.col.namespaces"), CutTo: NameWidth},
		}
		summary.addRows(&t, c.Wide)
	}
	return c.WriteTable(t)
}

// ObjectList is the JSON of `novatui snapshot show -o json`.
type ObjectList struct {
	Kubernetes etcddb.Kubernetes   `json:"kubernetes"`
	Objects    []kubeobject.Object `json:"objects"`
	Revision   int64               `json:"revision"`
	Schema     string              `json:"schema"`
}

// WriteObjectsJSON writes an ObjectList. It streams the objects, because a snapshot may have a million.
func WriteObjectsJSON(w io.Writer, keys etcddb.KeyList, all iter.Seq[objects.Found]) error {
	const opening = "\n  \"objects\": ["
	empty, err := json.MarshalIndent(ObjectList{keys.Kubernetes, []kubeobject.Object{}, keys.Revision, "novatui/objects/v1"}, "", "  ")
	head, tail, _ := strings.Cut(string(empty), opening)
	out := bufio.NewWriter(w)
	_, _ = out.WriteString(head + opening) // Flush reports it
	separator, end := "\n    ", ""
	for o := range all {
		text, marshalErr := json.MarshalIndent(o.Object, "    ", "  ")
		_, _ = out.WriteString(separator)
		_, _ = out.Write(text)
		separator, end, err = ",\n    ", "\n  ", cmp.Or(err, marshalErr)
	}
	_, _ = out.WriteString(end + tail + "\n")
	if err = cmp.Or(err, out.Flush()); err != nil {
		return fmt.Errorf("writing JSON: %w", err)
	}
	return nil
}

// objectSummary counts objects, and keeps those that were changed last.
type objectSummary struct {
	total  int
	kinds  map[string]map[string]int // by kind and namespace
	latest []objects.Found           // the newest first
}

func (s *objectSummary) add(o objects.Found) {
	const shown = 5
	s.total++
	if s.kinds[o.Kind] == nil {
		s.kinds[o.Kind] = map[string]int{}
	}
	s.kinds[o.Kind][o.Namespace]++
	if o.Fleeting() || o.Kind == "Node" {
		return
	}
	at := len(s.latest)
	for at > 0 && s.latest[at-1].Change.Revision < o.Change.Revision {
		at--
	}
	s.latest = slices.Insert(s.latest, at, o)
	s.latest = s.latest[:min(shown, len(s.latest))]
}

func (s *objectSummary) formatLatest() string {
	names := make([]string, len(s.latest))
	for i, o := range s.latest {
		names[i] = remote.Clean(o.String())
	}
	return strings.Join(names, ", ")
}

func (s *objectSummary) addRows(t *Table, wide bool) {
	for _, kind := range slices.Sorted(maps.Keys(s.kinds)) {
		total := 0
		for _, n := range s.kinds[kind] {
			total += n
		}
		t.Add(kind, strconv.Itoa(total), formatTopNamespaces(s.kinds[kind], wide))
	}
}

// formatTopNamespaces names the namespaces with most objects, or if wide all of them in that order.
func formatTopNamespaces(counts map[string]int, wide bool) string {
	const shown = 4
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	more := ""
	if len(names) > shown && !wide {
		names, more = names[:shown], ", …"
	}
	for i, name := range names {
		names[i] = fmt.Sprintf("%s %d", remote.Clean(name), counts[name])
	}
	return strings.Join(names, ", ") + more
}

// Diff is the JSON of `novatui snapshot diff -o json`: the way from the first copy to the second.
type Diff struct {
	Schema string `json:"schema"`
	From   string `json:"from"`
	To     string `json:"to"`
	objects.Difference
}

// maxRows bounds the table of changes in a terminal, so that the deletions at its top stay on the screen.
const maxRows = 60

// WriteChanges prints the objects that differ, the deleted ones first.
func (c Console) WriteChanges(d objects.Difference) error {
	t := Table{Columns: []Column{
		{Title: c.T("copies.col.change")},
		{Title: c.T("copies.col.kind"), CutTo: NameWidth},
		{Title: c.T("copies.col.namespace"), CutTo: NameWidth},
		{Title: c.T("copies.col.name"), CutTo: objectWidth},
	}}
	bounded, left := c.tableWidth() < math.MaxInt, 0
	for _, part := range []struct {
		label string
		all   []kubeobject.Object
	}{
		{"- " + c.T("copies.change.forward.removed"), d.Removed},
		{"+ " + c.T("copies.change.forward.added"), d.Added},
		{"~ " + c.T("copies.change.forward.changed"), d.Changed},
	} {
		for _, o := range part.all {
			if bounded && len(t.rows) == maxRows {
				left++
				continue
			}
			t.Add(part.label, o.Kind, o.Namespace, o.Name)
		}
	}
	if len(t.rows) == 0 {
		return nil
	}
	if err := c.WriteTable(t); err != nil {
		return err
	}
	if left > 0 {
		c.Printf("%s", c.T("copies.more", "n", left))
	}
	return nil
}
