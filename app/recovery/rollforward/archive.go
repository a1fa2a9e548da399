package rollforward

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// addArchives adds to a job the WALs of the archive beside a snapshot on this machine, if there is one.
func (s scratch) addArchives(ctx context.Context, snapshot nodeops.Snapshot, job *replay.Job) (archives []walarchive.Archive, notes []msg.Msg) {
	if snapshot.Node != etcdops.LocalNode {
		return nil, nil
	}
	archives, err := walarchive.Open(ctx, snapshot.Path, *job, filepath.Join(s.dir, "probed.db"))
	if err != nil {
		notes = []msg.Msg{msg.M("archive.unread", "why", engine.Rewritten(engine.Explain(err), remote.OneLine))}
	}
	for _, a := range archives {
		job.WALs = append(job.WALs, a.WALs...)
	}
	return archives, notes
}

// dateByArchive returns the time of an archive's last copy if a replay has reached its entries, or else zero.
func dateByArchive(archives []walarchive.Archive, replayed replay.Result) time.Time {
	for _, a := range archives {
		if slices.ContainsFunc(a.WALs, replayed.History.Includes) && replayed.Last.Index >= a.LastIndex {
			return a.CopiedAt.Truncate(time.Second)
		}
	}
	return time.Time{}
}
