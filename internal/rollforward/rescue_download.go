package rollforward

import (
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
	"github.com/novatui/novatui/internal/rescue"
	"github.com/novatui/novatui/remote"
)

const (
	// growthBytes is how much a running member's database may have grown since it was seen.
	growthBytes = 256 << 20
	// maxOlderSnapshots is how many are tried. An older one than these has little that is still current.
	maxOlderSnapshots = 3
)

// fetchDatabases reads the members' databases. Of one that a bad disk cuts short, it keeps the beginning.
func (j *rescueJob) fetchDatabases(ctx context.Context) {
	nodes := slices.DeleteFunc(slices.Clone(j.Facts.Nodes), func(n etcdops.NodeFacts) bool { return !n.Reachable || !n.Data.HasDB })
	locate := func(i int) string { return filepath.Join(j.work.dir, fmt.Sprintf("member-%d.db", i)) }
	for i, err := range remote.Each(nodes, func(i int, n etcdops.NodeFacts) error {
		return j.fetchFile(ctx, n.Node, path.Join(n.Data.Actual(), "member/snap/db"), locate(i), n.Data.DBBytes+growthBytes)
	}) {
		if unread := j.files.AddMember(rescue.Source{Name: nodes[i].Node, Path: locate(i)}); err == nil {
			err = unread
		}
		if err != nil {
			j.notes = append(j.notes, msg.M("rescue.database.unread", "node", nodes[i].Node, "why", remote.OneLine(err.Error())))
		}
	}
}

func (j *rescueJob) fetchFile(ctx context.Context, node, from, to string, limit int64) error {
	host, err := j.Facts.Host(node)
	if err != nil {
		return err
	}
	read, err := host.CatFile(from)
	if err != nil {
		return err
	}
	return j.work.download(ctx, node, read, to, limit)
}

// fetchOlderSnapshots yields the newest snapshots that a restore would accept, and adds them to the files.
func (j *rescueJob) fetchOlderSnapshots(ctx context.Context) iter.Seq[history.Copy] {
	return func(yield func(history.Copy) bool) {
		tried := map[int64]bool{}
		for _, s := range j.Facts.Snapshots() {
			if s.Kind != history.Snapshot || s.Condition != history.Whole || !s.Trusted() || tried[s.Revision] || len(tried) == maxOlderSnapshots {
				continue
			}
			tried[s.Revision] = true
			name := s.Node + ":" + s.Path
			base, err := j.fetchOlderSnapshot(ctx, s)
			if err == nil && base.Applied == 0 { // An earlier rescue has made it, so it may not be exact.
				continue
			}
			if err == nil {
				err = j.files.AddSnapshot(rescue.Source{Name: name, Path: base.Path})
			}
			if err != nil {
				j.notes = append(j.notes, msg.M("rescue.snapshot.unread", "source", name, "why", remote.OneLine(err.Error())))
			} else if !yield(base) {
				return
			}
		}
	}
}

// fetchOlderSnapshot returns an uncompressed copy of a snapshot that was only listed, if its checksum is correct.
func (j *rescueJob) fetchOlderSnapshot(ctx context.Context, s etcdops.Snapshot) (base history.Copy, err error) {
	own := scratch{conns: j.Conns}
	if own.dir, err = os.MkdirTemp(j.work.dir, "snapshot-"); err != nil {
		return base, err
	}
	if s.Node != etcdops.LocalNode {
		file := filepath.Join(own.dir, "downloaded")
		if err := j.fetchFile(ctx, s.Node, s.File(), file, s.SizeBytes); err != nil {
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
	return own.fetchSnapshot(ctx, j.Facts, s)
}
