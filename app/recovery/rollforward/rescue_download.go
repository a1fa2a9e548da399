package rollforward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

const (
	// growthBytes is how much a running member's database may have grown since it was seen.
	growthBytes = 256 << 20
	// maxOlderSnapshots is how many are tried. An older one than these has little that is still current.
	maxOlderSnapshots = 3
)

// database is a member's database on this machine.
type database struct {
	rescue.Source
	// err is why it was not read to its end. What a bad disk has given before that is kept.
	err error
}

func (s scratch) fetchDatabases(ctx context.Context, f etcdops.Facts, nodes []nodeops.NodeFacts) []database {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n nodeops.NodeFacts) bool { return !n.Reachable || !n.Data.HasDB })
	dbs := make([]database, len(nodes))
	for i, err := range remote.Each(nodes, func(i int, n nodeops.NodeFacts) error {
		dbs[i].Source = rescue.Source{Name: n.Node, Path: filepath.Join(s.dir, fmt.Sprintf("member-%d.db", i))}
		return s.fetchFile(ctx, f, n.Node, path.Join(n.Data.Actual(), "member/snap/db"), dbs[i].Path, n.Data.DBBytes+growthBytes)
	}) {
		dbs[i].err = err
	}
	return dbs
}

// addDatabases reads those that may be of a history, and returns a note for each other.
func addDatabases(files *rescue.Files, dbs []database, h *lineage.History) (notes []msg.Msg) {
	for _, db := range dbs {
		if h.ExcludesDatabase(db.Name) {
			notes = append(notes, msg.M("rescue.unused", "source", db.Name))
			continue
		}
		if slices.ContainsFunc(h.WALs, func(w *raftlog.WAL) bool { return w.Name == db.Name }) {
			db.Members = h.ListMembers()
		}
		if err := cmp.Or(db.err, files.AddMember(db.Source)); err != nil {
			notes = append(notes, msg.M("rescue.database.unread", "node", db.Name, "why", remote.OneLine(err.Error())))
		}
	}
	return notes
}

func (s scratch) fetchFile(ctx context.Context, f etcdops.Facts, node, from, to string, limit int64) error {
	host, err := f.Host(node)
	if err != nil {
		return err
	}
	read, err := host.CatFile(from)
	if err != nil {
		return err
	}
	return s.downloadFile(ctx, node, read, to, limit)
}

// fetchOlderSnapshots yields the snapshots onto which the WALs may be replayed, and adds them to the files.
func (j *rescueJob) fetchOlderSnapshots(ctx context.Context) iter.Seq[etcddb.Copy] {
	return func(yield func(etcddb.Copy) bool) {
		for _, s := range listOlderSnapshots(j.Facts, j.current) {
			source := rescue.Source{Name: nodepath.Join(s.Node, s.Path), Members: s.MemberIDs}
			if j.copied != nil { // There are no nodes to tell apart.
				source.Name = s.Path
			}
			base, err := j.from.readListed(ctx, s)
			// Without an index, an earlier rescue has made it. It may not be exact, so it counts only if it was restored.
			if source.Path = base.Path; err == nil && base.Applied > 0 {
				source.Fork, _ = ancestry.FindFork(j.Facts.Copies.Restores, j.current.ListMembers(), s.MemberIDs)
				err = j.files.AddSnapshot(source)
			}
			if err != nil {
				j.notes = append(j.notes, msg.M("rescue.snapshot.unread", "source", source.Name, "why", remote.OneLine(err.Error())))
			} else if base.Modified = s.Modified; !yield(base) {
				return
			}
		}
	}
}

// listOlderSnapshots returns the newest snapshots that a restore would accept, and then the files that may be the source
// of the restore with which the WALs begin. That is in the directory of the run, or is a database that the run has renamed.
func listOlderSnapshots(f etcdops.Facts, h *lineage.History) (listed []nodeops.Snapshot) {
	restore, recorded := h.FindRestore(f.Copies.Restores)
	for _, s := range dropOtherHistories(f.Snapshots()) {
		mayBeSource := recorded && s.Revision == restore.Source.Revision
		isRepeated := slices.ContainsFunc(listed, func(other nodeops.Snapshot) bool {
			isSameData := other.Revision == s.Revision && (len(s.MemberIDs) == 0 || etcdops.ShareMember(other.MemberIDs, s.MemberIDs))
			// Only a file's checksum identifies the source, so each that has its revision is worth a try.
			return isSameData && (!mayBeSource || other.Path == s.Path)
		})
		isWanted := s.Kind == etcddb.Snapshot && len(listed) < maxOlderSnapshots || mayBeSource && s.Kind != etcddb.Data
		if isWanted && s.Condition == etcddb.Whole && s.Trusted() && !isRepeated {
			listed = append(listed, s)
		}
	}
	return listed
}

// dropOtherHistories leaves out the snapshots whose writes may have been discarded, if any is known to lead to the members'
// history. Otherwise only their content can tell.
func dropOtherHistories(all []nodeops.Snapshot) []nodeops.Snapshot {
	if !slices.ContainsFunc(all, func(s nodeops.Snapshot) bool {
		return s.Descent == etcddb.OfCurrent || s.Descent == etcddb.OfAncestor
	}) {
		return all
	}
	return slices.DeleteFunc(all, func(s nodeops.Snapshot) bool { return s.Descent == etcddb.OfOther })
}

// readListed returns an uncompressed copy of a snapshot that was only listed, if its checksum is correct.
func (n nodeSource) readListed(ctx context.Context, s nodeops.Snapshot) (base etcddb.Copy, err error) {
	own := scratch{conns: n.work.conns}
	if own.dir, err = os.MkdirTemp(n.work.dir, "snapshot-"); err != nil {
		return base, err
	}
	if s.Node != etcdops.LocalNode {
		file := filepath.Join(own.dir, "downloaded")
		if err := own.fetchFile(ctx, n.facts, s.Node, s.File(), file, s.SizeBytes); err != nil {
			return base, err
		}
		s.Node, s.Path = etcdops.LocalNode, file+s.Path[len(s.File()):]
	}
	inspected, err := etcddb.Inspect(ctx, own.dir, s.Path)
	if err != nil {
		return base, err
	}
	isRestored := slices.ContainsFunc(n.facts.Copies.Restores, func(r ancestry.Restore) bool { return r.SourceSHA256 == inspected.ContentSHA256 })
	if inspected.Hash != etcddb.HashOK && !isRestored { // A member's database that was restored has none.
		return base, errors.New("its checksum is missing or wrong")
	}
	s.ContentBytes, s.ContentSHA256 = inspected.ContentBytes, inspected.ContentSHA256
	return own.fetchSnapshot(ctx, n.facts, s)
}
