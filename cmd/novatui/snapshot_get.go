package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

func newSnapshotGet(p *program) *cobra.Command {
	return &cobra.Command{
		Use: "get COPY KIND [NAMESPACE/]NAME",
		Example: `  novatui snapshot get live deployment shop/web
  novatui snapshot get backup.db namespace shop | kubectl apply -f -
  novatui snapshot get master-1:/tmp/etcd.db widgets.example.com shop/first`,
		Args: exactly(copyArg(), msg.M("usage.arg.kind"), msg.M("usage.arg.object")),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := p.outputFormat("yaml"); err != nil {
				return err
			}
			return p.withCopies(cmd.Context(), args[:1], func(s *session.Session, from []session.Source) error {
				w := wanted{copy: args[0], kind: args[1]}
				w.namespace, w.name, _ = strings.Cut(args[2], "/")
				if w.name == "" {
					w.namespace, w.name = "", args[2]
				}
				return p.getObjects(cmd.Context(), s, from[0], w)
			})
		},
	}
}

// wanted is what somebody wants back.
type wanted struct{ copy, kind, namespace, name string }

// all reports whether it is a namespace, with everything in it.
func (w wanted) all() bool { return (objects.Object{Kind: "Namespace"}).Is(w.kind) }

func (w wanted) has(o objects.Object) bool {
	if w.all() {
		return o.Namespace == w.name || o.Kind == "Namespace" && o.Name == w.name
	}
	// Without a namespace it is kubectl's, where the kind has one.
	return o.Is(w.kind) && o.Name == w.name && (o.Namespace == w.namespace || w.namespace == "" && o.Namespace == "default")
}

func (p *program) getObjects(ctx context.Context, s *session.Session, from session.Source, w wanted) error {
	x, err := from.Index(ctx)
	if err != nil {
		return badFile(err, msg.M("copies.hint.unread"))
	}
	registry, prefixes, again := objects.Registry(x), map[string]bool{}, 0
	for _, o := range objects.List(x) {
		switch {
		case !w.has(o.Object):
		case w.all() && o.Fleeting():
			again++
		default:
			prefixes[o.Change.Key[:strings.LastIndexByte(o.Change.Key, '/')+1]] = true // that of its kind and namespace
		}
	}
	values := map[string][]byte{}
	if len(prefixes) > 0 {
		if values, err = from.Values(ctx, slices.Sorted(maps.Keys(prefixes))); err != nil {
			return fmt.Errorf("reading objects: %w", err)
		}
	}
	if w.copy == session.Live {
		deleted, err := s.Deleted(ctx, registry+"/")
		if err != nil {
			return err //nolint:wrapcheck // it says what was done
		}
		maps.Copy(values, deleted)
	}
	maps.DeleteFunc(values, func(key string, _ []byte) bool {
		o, ok := objects.Of(registry, key)
		return !ok || !w.has(o) || w.all() && o.Fleeting()
	})
	if len(values) == 0 {
		return w.missing(objects.List(x))
	}
	return p.writeManifests(values, w, again)
}

// missing says that a copy lacks what is wanted, or where it has an object of that name.
func (w wanted) missing(all []objects.Found) error {
	name, hint := strings.TrimPrefix(w.namespace+"/"+w.name, "/"), msg.M("copies.hint.no-object", "live", w.copy == session.Live)
	if i := slices.IndexFunc(all, func(o objects.Found) bool { return o.Is(w.kind) && o.Name == w.name && o.Namespace != "" }); i >= 0 {
		name = cmp.Or(w.namespace, "default") + "/" + w.name
		hint = msg.M("copies.hint.namespace", "name", remote.Clean(all[i].Namespace)+"/"+w.name)
	}
	return wrongUsage(msg.M("copies.no-object", "kind", w.kind, "name", name, "copy", w.copy), hint)
}

// writeManifests prints objects as kubectl apply takes them. Of what Kubernetes makes again by itself, only what was
// asked for by its name is among them; again of them were left out before.
func (p *program) writeManifests(values map[string][]byte, w wanted, again int) error {
	var manifests [3][]string
	var disks []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		o, err := objects.Decode(values[key])
		if err != nil {
			var said msg.Error
			if !errors.As(err, &said) {
				return fmt.Errorf("reading %s: %w", key, err)
			}
			if !w.all() {
				return badFile(err, msg.M("copies.hint.encrypted"))
			}
			p.say("%s", sentence(p.t("copies.left-out", "key", remote.Clean(key), "why", said.Msg), ""))
			continue
		}
		if w.all() && o.MadeAgain() {
			again++
			continue
		}
		if o.GetKind() == "Secret" && onTerminal(p.stdout) {
			return wrongUsage(msg.M("copies.secret"), msg.M("copies.hint.secret"))
		}
		text, err := o.Manifest()
		if err != nil {
			return err //nolint:wrapcheck // it names the object
		}
		if o.Disk() != "" {
			disks = append(disks, remote.Clean(o.GetName()))
		}
		manifests[o.Turn()] = append(manifests[o.Turn()], string(text))
	}
	if _, err := fmt.Fprint(p.stdout, strings.Join(slices.Concat(manifests[:]...), "---\n")); err != nil {
		return fmt.Errorf("writing objects: %w", err)
	}
	if again > 0 {
		p.say("%s", sentence(p.t("copies.made-again", "n", again), ""))
	}
	if len(disks) > 0 {
		p.say("%s", sentence(p.t("copies.disks", "claims", disks), ""))
	}
	return nil
}
