package walarchive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// shareTimeout is how long a diagnosis waits for the directories of this machine.
const shareTimeout = 2 * time.Second

// Archive is the part of a WAL archive that continues one snapshot.
type Archive struct {
	// WALs have EndLost set: the cluster may have acknowledged writes after the last copy.
	WALs []*raftlog.WAL
	// The entries up to LastIndex include every write that was acknowledged before CopiedAt.
	LastIndex uint64
	CopiedAt  time.Time
}

// Open returns the archived histories beside a snapshot on this machine, FILE or ARCHIVE#MEMBER, that are verified to
// continue it, the last copied first: its own, and those that began with its restore. job.Base is that snapshot, or its
// uncompressed copy, and scratch is as for replay.Verify. An error means that there may be more.
func Open(ctx context.Context, snapshot string, job replay.Job, scratch string) (archives []Archive, err error) {
	file, err := filepath.Abs(snapshot)
	if err == nil {
		_, file, err = etcddb.ResolveLinks(file)
	}
	if err != nil {
		return nil, fmt.Errorf("locating the WAL archive: %w", err)
	}
	histories, unread := readArchives(filepath.Dir(file))
	for _, h := range histories {
		isOwn, from := h.continues(job.Base), uint64(0)
		if !h.mayFollowRestore(job.Base) {
			if from = lineage.FindFirstNeeded(job.Base); !isOwn {
				continue
			}
		}
		job.WALs, err = h.scanStreams(ctx, from)
		// For a snapshot that others could have written, a restore already needs an override.
		if err == nil && etcddb.CheckLocalWriters(file).Reason == "" {
			err = h.checkWriters()
		}
		if err != nil {
			return archives, err
		}
		switch err = replay.Verify(ctx, job, scratch); {
		case err == nil:
			// Only a point in time can lie in an earlier history than the one that began with a restore.
			if archives = append(archives, Archive{WALs: job.WALs, LastIndex: h.LastIndex, CopiedAt: h.CopiedAt}); job.Until.IsZero() || isOwn {
				return archives, nil
			}
		case !errors.As(err, new(msg.Error)):
			return archives, err
		}
	}
	return archives, unread
}

// mayFollowRestore reports whether the history has its first entry, and has begun with a later state than a snapshot's.
func (h historyDir) mayFollowRestore(snapshot etcddb.Copy) bool {
	kept, _ := raftlog.ListSegments(h.streams[0].path, 0)
	return len(kept) > 0 && raftlog.ParseFirstIndex(kept[0]) == 0 && h.Base.Kubernetes == snapshot.Kubernetes.UID && h.Base.Revision > snapshot.Revision
}

func (h historyDir) scanStreams(ctx context.Context, from uint64) (wals []*raftlog.WAL, err error) {
	for _, s := range h.streams[h.countStreamsBefore(from):] {
		w, err := raftlog.ScanFrom(ctx, filepath.Base(h.locateRoot()), s.path, from)
		if err != nil {
			return nil, err
		}
		w.EndLost, w.Archived, wals = true, true, append(wals, w)
	}
	return wals, nil
}

// checkWriters refuses entries that another user could have written: a replay would make that user cluster admin.
func (h historyDir) checkWriters() error {
	for _, s := range h.streams {
		names, err := raftlog.ListSegments(s.path, 0)
		if err != nil {
			return err
		}
		for _, name := range names {
			if doubt := etcddb.CheckLocalWriters(filepath.Join(s.path, name)); doubt.Reason != "" {
				return msg.Error{Msg: msg.M("archive.untrusted", "why", nodeops.SnapshotDoubt(doubt).Message())}
			}
		}
	}
	return nil
}

// DateArchives returns, for each snapshot on this machine, the time of the last copy to an archive that seems to
// continue it, or zero. It returns nothing if a directory does not respond.
func DateArchives(snapshots []etcdops.Copy) []time.Time {
	return etcddb.ReadLocal(shareTimeout, func() []time.Time {
		times, byDir := make([]time.Time, len(snapshots)), map[string][]historyDir{}
		for i, s := range snapshots {
			dir := filepath.Dir(s.File())
			if _, read := byDir[dir]; !read {
				byDir[dir], _ = readArchives(dir) // A replay reports what cannot be read.
			}
			if at := slices.IndexFunc(byDir[dir], func(h historyDir) bool { return h.continues(s.Copy) }); at >= 0 {
				times[i] = byDir[dir][at].CopiedAt
			}
		}
		return times
	})
}

// MayContinue reports whether an archive beside a snapshot on this machine was being written when that was saved.
func MayContinue(snapshot nodeops.Snapshot) bool {
	histories, _ := readArchives(filepath.Dir(snapshot.File())) // A replay reports what cannot be read.
	return slices.ContainsFunc(histories, func(h historyDir) bool {
		return h.beginsBefore(snapshot.Modified) && h.CopiedAt.After(snapshot.Modified)
	})
}

// FindEnd returns the last entry of the archive that continues a snapshot on this machine; 0 if none of its cluster's does.
func FindEnd(snapshot etcddb.Copy) uint64 {
	histories, _ := readArchives(filepath.Dir(snapshot.File())) // A replay reports what cannot be read.
	h, _ := lists.Find(histories, func(h historyDir) bool { return h.continues(snapshot) })
	return h.LastIndex
}
