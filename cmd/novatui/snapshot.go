package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

func newSnapshot(p *program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "snapshot",
		GroupID: groupRepair,
		Example: `  novatui snapshot list
  novatui snapshot verify backup.db.tar.gz
  novatui snapshot diff live backup.db
  novatui snapshot get live deployment shop/web | kubectl apply -f -`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	cmd.AddCommand(newSnapshotList(p), newSnapshotSave(p), newSnapshotTimer(p), newSnapshotVerify(p), newSnapshotShow(p), newSnapshotDiff(p),
		newSnapshotGet(p), newSnapshotPut(p), newSnapshotFetch(p))
	return cmd
}

// copyArg is an argument that names a copy of the data.
func copyArg() msg.Msg { return msg.M("usage.arg.copy") }

// withCopies calls use with the copies that were named: files of this machine, and what a cluster has, for which it
// is connected to.
func (p *program) withCopies(ctx context.Context, names []string, use func(*session.Session, []session.Source) error) error {
	sources := make([]session.Source, len(names))
	var s *session.Session
	for i, name := range names {
		if !session.OnNode(name) {
			sources[i] = session.File{Path: name, Scratch: string(p.stateDir())}
			continue
		}
		if s == nil {
			p.looks = true
			var err error
			if s, err = p.openSession(ctx); err != nil {
				return err
			}
			defer s.Close()
		}
		var err error
		if sources[i], err = s.Source(ctx, name); err != nil {
			return err
		}
	}
	return use(s, sources)
}

func newSnapshotList(p *program) *cobra.Command {
	return &cobra.Command{
		Use: "list [FOLDER...]",
		Example: `  novatui snapshot list
  novatui snapshot list /mnt/backup
  novatui snapshot list -o json | jq -r '.copies[] | select(.condition == "whole") | .path'`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return p.listHere(cmd.Context(), args)
			}
			return p.listCopies(cmd.Context())
		},
	}
}

// copiesJSON is the JSON of `novatui snapshot list -o json`.
type copiesJSON struct {
	Schema string            `json:"schema"`
	Copies []etcdops.Copy    `json:"copies"`
	Unseen map[string]string `json:"unseen"` // nodes that could not be searched, and why
}

func (p *program) listCopies(ctx context.Context) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	f, err := s.Copies(ctx)
	if err != nil {
		return err
	}
	if format == "json" {
		out := copiesJSON{Schema: "novatui/snapshots/v1", Copies: []etcdops.Copy{}, Unseen: map[string]string{}}
		out.Copies = append(out.Copies, f.Copies.List...)
		for node, why := range f.Copies.Unseen {
			out.Unseen[node] = why
		}
		return errors.Join(writeJSON(p.stdout, out), p.sawSomething(f))
	}
	if err := p.writeCopies(f.Copies.List); err != nil {
		return err
	}
	for _, n := range f.Nodes {
		if why := f.Copies.Unseen[n.Node]; why != "" {
			p.say("%s", sentence(p.t("copies.unseen", "node", n.Node, "why", why), ""))
		}
	}
	return p.sawSomething(f)
}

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

func (p *program) showObjects(ctx context.Context, name string, from session.Source, namespace string) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	x, err := from.Index(ctx)
	if err != nil {
		return err //nolint:wrapcheck // it names the copy
	}
	all := objects.List(x)
	if namespace != "" {
		all = slices.DeleteFunc(all, func(o objects.Found) bool { return o.Namespace != namespace })
	}
	if format == "json" {
		list := make([]objects.Object, len(all))
		for i, o := range all {
			list[i] = o.Object
		}
		return writeJSON(p.stdout, map[string]any{
			"schema": "novatui/objects/v1", "kubernetes": x.Kubernetes, "revision": x.Revision, "objects": list,
		})
	}
	p.say("%s", sentence(p.t("copies.holds", "copy", name, "n", len(all), "namespace", namespace, "known", !x.Kubernetes.AsOf.IsZero(), "time", msg.Stamp(x.Kubernetes.AsOf)), ""))
	if len(all) == 0 {
		return nil
	}
	p.say("%s", sentence(p.t("copies.changed-last", "objects", changedLast(all)), ""))
	t := textTable{header: []string{p.t("copies.col.kind"), ">" + p.t("copies.col.n"), p.t("copies.col.namespaces")}}
	if namespace != "" {
		t.header = []string{p.t("copies.col.kind"), p.t("copies.col.name")}
	}
	for len(all) > 0 {
		n := slices.IndexFunc(all, func(o objects.Found) bool { return o.Kind != all[0].Kind })
		if n < 0 {
			n = len(all)
		}
		if namespace == "" {
			t.add(all[0].Kind, strconv.Itoa(n), namespacesOf(all[:n]))
		} else {
			for _, o := range all[:n] {
				t.add(o.Kind, o.Name)
			}
		}
		all = all[n:]
	}
	return t.write(p.stdout)
}

// namespacesOf says in which namespaces objects are, those with most first.
func namespacesOf(all []objects.Found) string {
	counts := map[string]int{}
	for _, o := range all {
		counts[o.Namespace]++
	}
	delete(counts, "")
	names := make([]string, 0, len(counts))
	for name := range counts {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int {
		if n := counts[b] - counts[a]; n != 0 {
			return n
		}
		return strings.Compare(a, b)
	})
	const shown = 4
	more := ""
	if len(names) > shown {
		names, more = names[:shown], ", …"
	}
	for i, name := range names {
		names[i] = fmt.Sprintf("%s %d", remote.Clean(name), counts[name])
	}
	return strings.Join(names, ", ") + more
}
