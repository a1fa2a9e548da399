package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

func newSnapshotDiff(p *program) *cobra.Command {
	return &cobra.Command{
		Use: "diff COPY COPY",
		Example: `  novatui snapshot diff live backup.db
  novatui snapshot diff monday.db tuesday.db
  novatui snapshot diff live master-1:/tmp/etcd.db -o json | jq -r '.removed[] | .kind'`,
		Args: exactly(copyArg(), copyArg()),
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.withCopies(cmd.Context(), args, func(_ *session.Session, from []session.Source) error {
				return p.diffObjects(cmd.Context(), args, from)
			})
		},
	}
}

// diffJSON is the JSON of `novatui snapshot diff -o json`: the way from the first copy to the second.
type diffJSON struct {
	Schema string `json:"schema"`
	From   string `json:"from"`
	To     string `json:"to"`
	objects.Difference
}

func (p *program) diffObjects(ctx context.Context, names []string, from []session.Source) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	x := make([]history.Index, len(from))
	for _, err := range remote.Each(from, func(i int, s session.Source) (err error) {
		x[i], err = s.Index(ctx)
		return err
	}) {
		if err != nil {
			return badFile(err, msg.M("copies.hint.unread"))
		}
	}
	if a, b := x[0].Kubernetes, x[1].Kubernetes; a.Known() && b.Known() && a.UID != b.UID {
		return wrongUsage(msg.M("copies.foreign", "from", names[0], "to", names[1], "first", day(a.Created), "second", day(b.Created)), msg.M("copies.hint.foreign"))
	}
	d := objects.Diff(x[0], x[1])
	if format == "json" {
		return writeJSON(p.stdout, diffJSON{"novatui/diff/v1", names[0], names[1], d})
	}
	d = d.Lasting()
	older := history.Precedes(x[1], x[0])
	p.say("%s", sentence(p.t("copies.diff.from", "from", names[0], "since", msg.Stamp(x[0].Kubernetes.AsOf), "to", names[1], "time", msg.Stamp(x[1].Kubernetes.AsOf),
		"known", !x[0].Kubernetes.AsOf.IsZero() && !x[1].Kubernetes.AsOf.IsZero()), ""))
	p.say("%s", sentence(p.msgs().S(d.Count().Message(older)), ""))
	return p.listChanges(d, older)
}

// mostRows bounds a table for people.
const mostRows = 60

// listChanges prints what is lost first.
func (p *program) listChanges(d objects.Difference, older bool) error {
	how := "forward."
	if older {
		how = "back."
	}
	t := textTable{header: []string{p.t("copies.col.change"), p.t("copies.col.kind"), p.t("copies.col.namespace"), p.t("copies.col.name")}}
	left := 0
	for _, part := range []struct {
		id  string
		all []objects.Object
	}{{"removed", d.Removed}, {"added", d.Added}, {"changed", d.Changed}} {
		for _, o := range part.all {
			if len(t.rows) == mostRows {
				left++
				continue
			}
			t.add(p.t("copies.change."+how+part.id), o.Kind, o.Namespace, o.Name)
		}
	}
	if len(t.rows) == 0 {
		return nil
	}
	if err := t.write(p.stdout); err != nil {
		return err
	}
	if left > 0 {
		p.say("%s", p.t("copies.more", "n", left))
	}
	return nil
}
