package main

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/recovery/pointintime"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// maxSearchedSnapshots bounds the wait for an object whose name was mistyped.
const maxSearchedSnapshots = 5

// deletedSearch tries the sources of snapshot get for a deleted object, the freshest first.
type deletedSearch struct {
	term    *terminal
	keys    *keyring.Keyring
	request undelete.Request
}

func formatObject(r undelete.Request) string { return r.Kind + " " + path.Join(r.Namespace, r.Name) }

func formatDeletion(r undelete.Request) string { return "before " + formatObject(r) + " was deleted" }

func isNotFound(err error) bool {
	worded, ok := errors.AsType[msg.Error](err)
	return ok && worded.Msg.ID == "copies.no-object"
}

func (d deletedSearch) findLastVersion(ctx context.Context, live sources) (undelete.Plan, error) {
	existing, err := d.findExisting(ctx, live.from[0])
	switch {
	case err != nil:
		return undelete.Plan{}, err
	case existing.Kind == "Namespace" && onTerminal(d.term.stdout): // A script may pipe the output into kubectl unread.
		return d.findDeletedContents(ctx, live)
	case existing.Kind != "": // A namespace that was created again would come back empty, as if that were all it had.
		return undelete.Plan{}, wrongUsage(msg.M("cmd.undelete.exists", "object", existing.String()), msg.M("cmd.undelete.hint.exists",
			"again", d.formatEarlierCommand(), "namespace", existing.Kind == "Namespace", "contents", d.formatCommand("--deleted-only")))
	}
	recent, err := loadObjects(ctx, d.keys, live, d.request)
	found := err == nil
	if !found && !isNotFound(err) {
		return recent, err
	}
	if !found || len(recent.Missing) > 0 || recent.LacksNamespace {
		d.term.printWrapped("cmd.undelete.not-live", "object", formatObject(d.request), "partly", found)
		replayed, err := d.searchWALs(ctx)
		if err == nil || ctx.Err() != nil {
			return replayed, err
		}
		d.term.printWrapped("cmd.undelete.no-replay", "why", d.term.console().FormatError(err))
	}
	if !found || recent.LacksNamespace {
		if older, err := d.searchSnapshots(ctx); !found || err == nil || ctx.Err() != nil {
			return older, err
		}
	}
	d.term.printWrapped("cmd.undelete.from.live")
	return recent, nil
}

// findDeletedContents returns the objects whose deletion from a namespace etcd still remembers.
func (d deletedSearch) findDeletedContents(ctx context.Context, live sources) (undelete.Plan, error) {
	d.request.DeletedOnly = true
	plan, err := loadObjects(ctx, d.keys, live, d.request)
	if isNotFound(err) || err == nil && len(plan.Objects)+len(plan.Missing)+len(plan.Skipped) == 0 {
		return plan, wrongUsage(msg.M("cmd.undelete.nothing-deleted", "name", d.request.Name), msg.M("cmd.undelete.hint.older", "again", d.formatEarlierCommand()))
	}
	if err == nil {
		d.term.printWrapped("cmd.undelete.from.contents", "name", d.request.Name)
		d.term.advise("cmd.undelete.hint.older", "again", d.formatEarlierCommand())
	}
	return plan, err
}

func (d deletedSearch) formatEarlierCommand() string {
	return d.formatCommand("--until", formatDeletion(d.request))
}

// findExisting returns the requested object if the cluster has it, and it is not being deleted.
func (d deletedSearch) findExisting(ctx context.Context, live session.Source) (kubeobject.Object, error) {
	r := d.request
	now, err := session.Select(ctx, live, etcddb.Selection{Suffixes: []string{"/" + r.Name}})
	if err != nil {
		return kubeobject.Object{}, badFile(err, msg.Msg{})
	}
	for key, value := range now.Values {
		id, ok := kubeobject.Of(now.Registry, key)
		if !ok || !id.Is(r.Kind) || id.Namespace != r.Namespace && (r.Namespace != "" || id.Namespace != "default") {
			continue
		}
		if stored, err := objects.Decode(value); err == nil && stored.GetDeletionTimestamp() != nil {
			d.term.printWrapped("cmd.undelete.terminating", "object", id.String())
			continue
		}
		return id, nil
	}
	return kubeobject.Object{}, nil
}

func (d deletedSearch) formatCommand(flags ...string) string {
	words := slices.Concat([]string{"novatui", "undelete", d.request.Kind, path.Join(d.request.Namespace, d.request.Name)}, flags, d.request.Flags)
	for i, word := range words {
		words[i] = remote.Quote(word)
	}
	return strings.Join(words, " ")
}

func (d deletedSearch) searchWALs(ctx context.Context) (plan undelete.Plan, err error) {
	until, err := parsePoint(formatDeletion(d.request))
	if err != nil {
		return plan, err
	}
	state, err := replayUntil(ctx, d.term, pointintime.Request{Session: d.keys.Session, Dirs: d.term.env.stateDir(), Name: session.Live, Until: until})
	if err != nil {
		return plan, err
	}
	defer state.Close()
	d.keys.Backup = state.Base
	if plan, err = loadObjects(ctx, d.keys, sources{from: []session.Source{state.File}, replayed: state}, d.request); err == nil {
		d.term.printWrapped("cmd.undelete.from.wal", "revision", state.Revision)
	}
	return plan, err
}

func (d deletedSearch) searchSnapshots(ctx context.Context) (plan undelete.Plan, err error) {
	facts, err := d.keys.Session.Copies(ctx)
	if err != nil {
		return plan, err
	}
	served, _ := facts.Served()
	snapshots := selectOwnSnapshots(facts.Copies.List, served.Kubernetes.UID)
	for _, c := range snapshots {
		name, source := c.Path, session.Source(session.File{Path: c.Path, Scratch: string(d.term.env.stateDir())})
		if c.Node != etcdops.LocalNode {
			name = nodepath.Join(c.Node, c.Path)
			if source, err = d.keys.Session.Source(ctx, name); err != nil {
				return plan, err
			}
		}
		if plan, err = loadObjects(ctx, d.keys, sources{labels: []string{name}, from: []session.Source{source}}, d.request); !isNotFound(err) && !plan.LacksNamespace {
			asOf := c.Kubernetes.AsOf
			d.term.printWrapped("cmd.undelete.from.snapshot", "name", name, "dated", !asOf.IsZero(), "time", asOf.UTC().Format(time.DateTime))
			return plan, err
		}
	}
	return plan, wrongUsage(msg.M("cmd.undelete.not-found", "object", formatObject(d.request), "count", len(snapshots)), msg.M("cmd.undelete.hint.not-found"))
}

// selectOwnSnapshots returns the newest intact and trusted snapshots of a cluster, one for each revision. Another
// cluster's may have a namespace of the same name.
func selectOwnSnapshots(newestFirst []etcdops.Copy, clusterUID string) (own []etcdops.Copy) {
	for _, c := range newestFirst {
		seen := slices.ContainsFunc(own, func(other etcdops.Copy) bool { return other.Revision == c.Revision })
		if !seen && c.Kind == etcddb.Snapshot && c.Condition == etcddb.Whole && c.Doubt.Reason == "" && c.Kubernetes.UID == clusterUID {
			own = append(own, c)
		}
	}
	return own[:min(len(own), maxSearchedSnapshots)]
}
