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

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/recovery/lineage"
	"github.com/novatui/novatui/internal/recovery/rescue"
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

func (s scratch) fetchDatabases(ctx context.Context, f etcdops.Facts, nodes []etcdops.NodeFacts) []database {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n etcdops.NodeFacts) bool { return !n.Reachable || !n.Data.HasDB })
	dbs := make([]database, len(nodes))
	for i, err := range remote.Each(nodes, func(i int, n etcdops.NodeFacts) error {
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
		} else if err := cmp.Or(db.err, files.AddMember(db.Source)); err != nil {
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

// fetchOlderSnapshots yields the newest snapshots that a restore would accept, and adds them to the files.
func (j *rescueJob) fetchOlderSnapshots(ctx context.Context) iter.Seq[history.Copy] {
	return func(yield func(history.Copy) bool) {
		tried := map[int64]bool{}
		for _, s := range dropOtherHistories(j.Facts.Snapshots()) {
			if s.Kind != history.Snapshot || s.Condition != history.Whole || !s.Trusted() || tried[s.Revision] || len(tried) == maxOlderSnapshots {
				continue
			}
			tried[s.Revision] = true
			name := nodepath.Join(s.Node, s.Path)
			if j.copied != nil { // There are no nodes to tell apart.
				name = s.Path
			}
			base, err := j.from.readListed(ctx, s)
			if err == nil && base.Applied == 0 { // An earlier rescue has made it, so it may not be exact.
				continue
			}
			if err == nil {
				err = j.files.AddSnapshot(rescue.Source{Name: name, Path: base.Path})
			}
			if err != nil {
				j.notes = append(j.notes, msg.M("rescue.snapshot.unread", "source", name, "why", remote.OneLine(err.Error())))
			} else if base.Modified = s.Modified; !yield(base) {
				return
			}
		}
	}
}

// dropOtherHistories leaves out the snapshots whose writes may have been discarded, if any is known to lead to the members'
// history. Otherwise only their content can tell.
func dropOtherHistories(all []etcdops.Snapshot) []etcdops.Snapshot {
	if !slices.ContainsFunc(all, func(s etcdops.Snapshot) bool {
		return s.Descent == history.OfCurrent || s.Descent == history.OfAncestor
	}) {
		return all
	}
	return slices.DeleteFunc(all, func(s etcdops.Snapshot) bool { return s.Descent == history.OfOther })
}

// readListed returns an uncompressed copy of a snapshot that was only listed, if its checksum is correct.
func (n nodeSource) readListed(ctx context.Context, s etcdops.Snapshot) (base history.Copy, err error) {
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
	inspected, err := history.Inspect(ctx, own.dir, s.Path)
	if err != nil {
		return base, err
	}
	if inspected.Hash != history.HashOK {
		return base, errors.New("its checksum is missing or wrong")
	}
	s.ContentBytes, s.ContentSHA256 = inspected.ContentBytes, inspected.ContentSHA256
	return own.fetchSnapshot(ctx, n.facts, s)
}
