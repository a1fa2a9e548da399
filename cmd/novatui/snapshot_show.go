package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"maps"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

func newSnapshotShow(p *program) *cobra.Command {
	var namespace string
	cmd := &cobra.Command{
		Use: "show COPY",
		Example: `  novatui snapshot show backup.db
  novatui snapshot show master-1:/opt/backup/etcd.db.tar.gz --namespace shop
  novatui snapshot show live -o json`,
		Args: exactly(copyArg()),
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.withCopies(cmd.Context(), args, func(_ *session.Session, from []session.Source) error {
				return p.showObjects(cmd.Context(), args[0], from[0], namespace)
			})
		},
	}
	cmd.Flags().StringVarP(&namespace, "namespace", "n", "", "help.flag.namespace")
	return cmd
}

// showObjects never holds all objects in memory: a snapshot may have a million.
func (p *program) showObjects(ctx context.Context, name string, from session.Source, namespace string) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	// By default the heap grows to twice the key list. The list has few pointers, so collecting often is cheap.
	const gcPercent = 25
	defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	keys, err := session.ListKeys(ctx, from)
	if err != nil {
		return err
	}
	all := objects.All(keys, namespace)
	if format == "json" {
		return writeObjectsJSON(p.stdout, keys, all)
	}
	t := textTable{header: []string{p.t("copies.col.kind"), p.t("copies.col.name")}}
	summary := objectSummary{kinds: map[string]map[string]int{}}
	for o := range all {
		summary.add(o)
		if namespace != "" {
			t.add(o.Kind, o.Name)
		}
	}
	asOf := keys.Kubernetes.AsOf
	p.say("%s", sentence(p.t("copies.holds", "copy", name, "n", summary.total, "namespace", namespace, "known", !asOf.IsZero(), "time", msg.Stamp(asOf)), ""))
	if summary.total == 0 {
		return nil
	}
	p.say("%s", sentence(p.t("copies.changed-last", "objects", summary.formatLatest()), ""))
	if namespace == "" {
		t.header = []string{p.t("copies.col.kind"), ">" + p.t("copies.col.n"), p.t("copies.col.namespaces")}
		summary.addRows(&t)
	}
	return t.write(p.stdout)
}

// writeObjectsJSON streams what writeJSON would write of the schema novatui/objects/v1.
func writeObjectsJSON(w io.Writer, keys history.KeyList, all iter.Seq[objects.Found]) error {
	out := bufio.NewWriter(w)
	var err error
	write := func(before string, value any, indent string) {
		text, marshalErr := json.MarshalIndent(value, indent, "  ")
		_, _ = out.WriteString(before) // Flush reports it
		_, _ = out.Write(text)
		err = cmp.Or(err, marshalErr)
	}
	write("{\n  \"kubernetes\": ", keys.Kubernetes, "  ")
	_, _ = out.WriteString(",\n  \"objects\": [")
	separator, end := "\n    ", "]"
	for o := range all {
		write(separator, o.Object, "    ")
		separator, end = ",\n    ", "\n  ]"
	}
	write(end+",\n  \"revision\": ", keys.Revision, "  ")
	_, _ = out.WriteString(",\n  \"schema\": \"novatui/objects/v1\"\n}\n")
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

func (s *objectSummary) addRows(t *textTable) {
	for _, kind := range slices.Sorted(maps.Keys(s.kinds)) {
		total := 0
		for _, n := range s.kinds[kind] {
			total += n
		}
		t.add(kind, strconv.Itoa(total), formatTopNamespaces(s.kinds[kind]))
	}
}

// formatTopNamespaces names the namespaces with most objects.
func formatTopNamespaces(counts map[string]int) string {
	const shown = 4
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	more := ""
	if len(names) > shown {
		names, more = names[:shown], ", …"
	}
	for i, name := range names {
		names[i] = fmt.Sprintf("%s %d", remote.Clean(name), counts[name])
	}
	return strings.Join(names, ", ") + more
}
