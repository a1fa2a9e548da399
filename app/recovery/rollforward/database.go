package rollforward

import (
	"context"
	"errors"
	"path"
	"path/filepath"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// copyDatabase returns a copy of a member's database. It has no checksum, and each start of etcd changes it, so only
// its structure is verified.
func (s scratch) copyDatabase(ctx context.Context, f etcdops.Facts, db nodeops.Snapshot) (etcddb.Copy, error) {
	file := filepath.Join(s.dir, "base.db")
	if err := s.fetchFile(ctx, f, db.Node, db.Path, file, db.SizeBytes+growthBytes); err != nil {
		return etcddb.Copy{}, err
	}
	base := etcddb.Read(file)
	if base.Condition != etcddb.Whole {
		return base, errors.New(base.Error)
	}
	return base, nil
}

// readWALBeside returns the WAL of a data directory that was renamed or copied, if the base is its database. The member
// may have run on since, so that WAL proves no more about the end of the log than an archive does.
func (s scratch) readWALBeside(ctx context.Context, base nodeops.Snapshot, after uint64) (wals []*raftlog.WAL) {
	if base.Own || base.Kind == etcddb.Data || path.Base(path.Dir(base.Path)) != "snap" {
		return nil
	}
	var w *raftlog.WAL
	var err error
	if dir := path.Join(base.Path, "../../wal"); base.Node == etcdops.LocalNode {
		w, err = raftlog.Scan(ctx, dir, dir)
	} else {
		var n nodeops.NodeFacts
		n.Node, n.WAL.Path = base.Node, dir
		w, err = s.fetchWAL(ctx, n, after)
	}
	if err != nil || w == nil { // The database may have been copied alone.
		return nil
	}
	w.Name, w.Archived, w.EndLost = path.Join(base.Path, "../../wal"), true, true
	return []*raftlog.WAL{w}
}
