package snapshotbrowser

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/recovery/pointintime"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// ListSnapshots implements snapshotview.Source.
func (b *Browser) ListSnapshots(ctx context.Context) (snapshotview.Listing, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Listing{}, err
	}
	defer b.unlock()
	facts, err := b.desk.Copies(ctx)
	if err != nil {
		return snapshotview.Listing{}, err
	}
	listing := snapshotview.Listing{Live: snapshotview.DescribeLive(facts), SearchedAt: facts.Copies.LookedAt}
	for _, node := range slices.Sorted(maps.Keys(facts.Copies.Unseen)) {
		listing.Warnings = append(listing.Warnings, msg.M("copies.unseen", "node", collect.DescribeNode(node), "why", facts.Copies.Unseen[node]))
	}
	local := slices.DeleteFunc(b.listLocal(ctx, &listing), func(c etcdops.Copy) bool {
		path, _, _ := etcddb.ResolveLinks(c.Path)
		return facts.Copies.Has(etcdops.LocalNode, path) // the directory is a remembered one
	})
	etcdops.SortCopies(local)
	etcdops.MarkEmptyFiles(local)
	listing.Snapshots = groupCopies(facts, local)
	listing.WALsSeen = !facts.Platform().Traits().Operated && slices.ContainsFunc(facts.Nodes, func(n nodeops.NodeFacts) bool { return n.WAL.FirstEntry > 0 })
	b.compareNewestLocal(ctx, listing.Snapshots)
	return listing, ctx.Err()
}

// listLocal returns the snapshots that `snapshot save` has named for this cluster in the working directory. Unlike
// `snapshot list DIR` it opens no other file and no subdirectory: this may be a home directory.
func (b *Browser) listLocal(ctx context.Context, listing *snapshotview.Listing) []etcdops.Copy {
	warn := func(err error) {
		listing.Warnings = append(listing.Warnings, msg.M("backup.skipped", "why", err.Error()))
	}
	var err error
	if listing.Dir, err = os.Getwd(); err != nil {
		warn(err)
		return nil
	}
	entries, err := os.ReadDir(listing.Dir)
	if err != nil {
		warn(err)
	}
	ours := regexp.MustCompile(`^etcd_snapshot_` + regexp.QuoteMeta(b.desk.Inventory().Name) + `_\d{4}-\d\d-\d\d_`)
	listed := map[snapshotview.File][]etcddb.Copy{}
	var copies []etcdops.Copy
	for _, entry := range entries {
		if !entry.Type().IsRegular() || !ours.MatchString(entry.Name()) {
			continue
		}
		file, err := statFile(filepath.Join(listing.Dir, entry.Name()))
		found, known := b.listed[file]
		if err == nil && !known {
			found, err = etcddb.ListFile(ctx, string(b.desk.Dirs), file.Path)
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			warn(err)
			continue
		}
		listed[file] = found
		for _, c := range found {
			copies = append(copies, etcdops.Copy{Copy: c})
		}
	}
	b.listed = listed
	return copies
}

func statFile(path string) (snapshotview.File, error) {
	info, err := os.Stat(path)
	if err != nil {
		return snapshotview.File{}, err
	}
	return snapshotview.File{Path: path, Size: info.Size(), Modified: info.ModTime().UnixNano()}, nil
}

// groupCopies returns the files on the nodes and the local ones, the newest usable backup first, with identical ones on
// different nodes as one.
func groupCopies(facts etcdops.Facts, local []etcdops.Copy) []snapshotview.Snapshot {
	reference, _ := facts.Copies.Reference()
	served, _ := facts.Served()
	copies := slices.Concat(facts.Copies.List, local)
	etcdops.SortCopies(copies)
	var all []snapshotview.Snapshot
	for _, c := range copies {
		if c.Kind == etcddb.Member {
			continue
		}
		if c.Node == etcdops.LocalNode {
			c.Node = ""
		}
		at := slices.IndexFunc(all, func(s snapshotview.Snapshot) bool { return isReplica(s, c) })
		if at < 0 {
			at, all = len(all), append(all, snapshotview.Snapshot{Copy: c})
		}
		s := &all[at]
		s.Files = append(s.Files, snapshotview.File{Node: c.Node, Path: c.Path, Size: c.SizeBytes, Modified: c.Modified.UnixNano()})
		s.Foreign = c.Kubernetes.Known() && served.Kubernetes.Known() && c.Kubernetes.UID != served.Kubernetes.UID
		s.Continued = !s.Foreign && pointintime.MayContinue(facts, c)
		if reference.Kind == etcddb.Member && c.To.Line != etcddb.Unknown && c.To.Line != etcddb.Foreign {
			// Instead counts what a restore would do, which is the way back.
			s.Since = &objects.Counts{Removed: c.Instead.Added, Changed: c.Instead.Changed, Added: c.Instead.Removed, Disks: c.Instead.Disks}
		}
	}
	slices.SortStableFunc(all, func(a, b snapshotview.Snapshot) int {
		return cmp.Or(cmp.Compare(rankByUse(a), rankByUse(b)), b.Copy.DateTaking().Compare(a.Copy.DateTaking()))
	})
	return all
}

// rankByUse puts the backups of this cluster before its data directories, and what should not be restored last. The
// first row is the selected one.
func rankByUse(s snapshotview.Snapshot) int {
	switch c := s.Copy; {
	case c.Condition != etcddb.Whole || c.Empty || s.Foreign || c.Doubt.Reason != "":
		return 2
	case c.Kind != etcddb.Snapshot:
		return 1
	}
	return 0
}

// isReplica reports whether c is the same snapshot as s on a further node. Only intact files can be known to be.
func isReplica(s snapshotview.Snapshot, c etcdops.Copy) bool {
	first := s.Copy
	if first.Node == "" || c.Node == "" || slices.ContainsFunc(s.Files, func(f snapshotview.File) bool { return f.Node == c.Node }) {
		return false
	}
	type identity struct {
		kind                 etcddb.Kind
		condition            etcddb.Condition
		uid, doubt           string
		revision, keys, size int64
		applied, term        uint64
	}
	identify := func(c etcdops.Copy) identity {
		return identity{c.Kind, c.Condition, c.Kubernetes.UID, c.Doubt.Reason, c.Revision, c.Keys, c.SizeBytes, c.Applied, c.Term}
	}
	return c.Kind == etcddb.Snapshot && c.Condition == etcddb.Whole && identify(first) == identify(c)
}

// compareNewestLocal counts the changes since the newest local snapshot. The others are compared when they are opened,
// because each comparison lists all keys of a member. After a failure the count stays unknown.
func (b *Browser) compareNewestLocal(ctx context.Context, all []snapshotview.Snapshot) {
	at := slices.IndexFunc(all, func(s snapshotview.Snapshot) bool {
		return s.Copy.Node == "" && s.Copy.Condition == etcddb.Whole && !s.Foreign
	})
	if at < 0 || all[at].Since != nil {
		return
	}
	if d, err := b.diffWithLive(ctx, all[at].Files[0]); err == nil {
		counts := d.Count()
		all[at].Since = &counts
	}
}
