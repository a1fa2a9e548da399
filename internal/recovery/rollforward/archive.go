package rollforward

import (
	"context"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/format/raftlog"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/internal/recovery/walarchive"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// addArchive returns the nodes' WALs with those of the archive beside a snapshot on this machine, if there is one.
func addArchive(ctx context.Context, snapshot etcdops.Snapshot, base history.Copy, nodes []*raftlog.WAL) (archive walarchive.Archive, wals []*raftlog.WAL, notes []msg.Msg) {
	if snapshot.Node != etcdops.LocalNode {
		return archive, nodes, nil
	}
	archive, err := walarchive.Open(ctx, snapshot.Path, base)
	if err != nil {
		notes = []msg.Msg{msg.M("archive.unread", "why", engine.Rewritten(engine.Explain(err), remote.OneLine))}
	}
	return archive, append(nodes, archive.WALs...), notes
}

// dateByArchive returns the time of the archive's last copy if a replay has reached its entries, or else zero.
func dateByArchive(archive walarchive.Archive, replayed replay.Result) time.Time {
	if replayed.Last.Index < archive.LastIndex {
		return time.Time{}
	}
	return archive.CopiedAt.Truncate(time.Second)
}
