package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Archive is what became of the WAL archive that continues the snapshot.
type Archive struct {
	// Revision is the last one that the replay has reached, and Problem why it has failed.
	Revision int64  `json:"revision,omitempty"`
	Problem  string `json:"problem,omitempty"`
	TookMS   int64  `json:"took_ms"`
}

// replayArchive returns the file that a restore would use after the loss of all disks: the snapshot with its archive, if
// it has one. remove must be called also after an error.
func (r *Result) replayArchive(ctx context.Context, c output.Console, file session.File, dirs session.StateDir) (_ session.File, remove func(), _ error) {
	x, began := r.File, time.Now()
	snapshot := nodeops.Snapshot{
		Node: etcdops.LocalNode, Path: file.Path, Member: x.Member, SizeBytes: x.SizeBytes, Modified: x.Modified,
		ContentBytes: x.ContentBytes, ContentSHA256: x.ContentSHA256,
	}
	saved := x.Copy
	saved.Path = file.Path
	end := walarchive.FindEnd(saved)
	if end <= saved.Applied {
		return file, func() {}, nil
	}
	replayed, remove, err := rollforward.RunTemporary(ctx, rollforward.Request{Dir: dirs.Saved(), Snapshot: snapshot})
	r.Archive = &Archive{Revision: replayed.Revision, TookMS: time.Since(began).Milliseconds()}
	switch refusal, isRefusal := errors.AsType[msg.Error](err); {
	case err == nil && (replayed.Replay.Missing > 0 || replayed.Replay.End.Index < end):
		r.Archive.Problem = c.T("rehearse.archive.short", "reached", replayed.Replay.End.Index, "end", end)
		return file, remove, nil
	case err == nil:
		return session.File{Path: replayed.Path, Scratch: file.Scratch}, remove, nil
	case isRefusal && ctx.Err() == nil:
		r.Archive.Problem = c.Printer.S(append(replayed.Notes, refusal.Msg)[0]) // A note says why an archive was not read.
		return file, remove, nil
	}
	return file, remove, fmt.Errorf("replaying the WAL archive: %w", err)
}

func (a *Archive) format(c output.Console) []string {
	if a == nil {
		return nil
	}
	return []string{c.T("rehearse.archive", "revision", a.Revision, "problem", a.Problem)}
}
