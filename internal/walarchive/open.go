package walarchive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
	"github.com/novatui/novatui/internal/replay"
)

const (
	// comparedEntries is how many entries two logs are compared by. Few are without a request, which has a unique ID.
	comparedEntries = 256
	// shareTimeout is how long a diagnosis waits for the directories of this machine.
	shareTimeout = 2 * time.Second
)

// Archive is the part of a WAL archive that continues one snapshot. It is zero if there is none.
type Archive struct {
	// WALs have EndLost set: the cluster may have acknowledged writes after the last copy.
	WALs []*raftlog.WAL
	// The entries up to LastIndex include every write that was acknowledged before CopiedAt.
	LastIndex uint64
	CopiedAt  time.Time
}

// Open returns the archived WALs beside a snapshot on this machine, FILE or ARCHIVE#MEMBER, which are verified to
// continue it. base is that snapshot, or its uncompressed copy. An error means that there may be such WALs.
func Open(ctx context.Context, snapshot string, base history.Copy) (Archive, error) {
	file, err := filepath.Abs(snapshot)
	if err == nil {
		_, file, err = history.ResolveLinks(file)
	}
	if err != nil {
		return Archive{}, fmt.Errorf("locating the WAL archive: %w", err)
	}
	histories, unread := readArchives(filepath.Dir(file))
	for _, h := range histories {
		if !h.continues(base) {
			continue
		}
		wals, err := h.scanStreams(ctx, replay.FindFirstNeeded(base))
		// For a snapshot that others could have written, a restore already needs an override.
		if err == nil && history.CheckLocalWriters(file).Reason == "" {
			err = h.checkWriters()
		}
		if err != nil {
			return Archive{}, err
		}
		if err = replay.VerifyWALs(ctx, base, wals); err == nil {
			return Archive{WALs: wals, LastIndex: h.LastIndex, CopiedAt: h.CopiedAt}, nil
		} else if !errors.As(err, new(msg.Error)) {
			return Archive{}, err
		}
	}
	return Archive{}, unread
}

func (h historyDir) scanStreams(ctx context.Context, from uint64) (wals []*raftlog.WAL, err error) {
	for _, s := range h.streams[h.countStreamsBefore(from):] {
		w, err := raftlog.ScanFrom(ctx, filepath.Base(h.locateRoot()), s.path, from)
		if err != nil {
			return nil, err
		}
		w.EndLost, wals = true, append(wals, w)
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
			if doubt := history.CheckLocalWriters(filepath.Join(s.path, name)); doubt.Reason != "" {
				return msg.Error{Msg: msg.M("archive.untrusted", "why", etcdops.SnapshotDoubt(doubt).Message())}
			}
		}
	}
	return nil
}

// Join returns the archive's WALs with those of the nodes, less the strangers: WALs that have the archive's cluster ID
// and not its history. Members that lost their data directories bootstrap such a cluster.
func (a Archive) Join(ctx context.Context, nodes []*raftlog.WAL) (joined, strangers []*raftlog.WAL, err error) {
	if len(a.WALs) == 0 {
		return nodes, nil, nil
	}
	var committed uint64
	for _, w := range a.WALs {
		committed = max(committed, w.FindCommitted())
	}
	for _, w := range nodes {
		fits := w.ClusterID != a.WALs[0].ClusterID || beginsAfter(w, committed) // The replay reports both.
		if !fits {
			if fits, err = shareEntries(ctx, a.WALs, w, min(committed, w.FindCommitted())); err != nil {
				return nil, nil, err
			}
		}
		if fits {
			joined = append(joined, w)
		} else {
			strangers = append(strangers, w)
		}
	}
	return append(joined, a.WALs...), strangers, nil
}

// beginsAfter reports whether a WAL goes beyond an index that it lacks.
func beginsAfter(w *raftlog.WAL, index uint64) bool {
	log, _ := raftlog.Merge([]*raftlog.WAL{w}) // With a conflict it has nothing.
	_, found := log.FindTerm(index)
	return !found && log.End.Index > index
}

// shareEntries reports whether some WALs and another have the same entry at a committed index, and before it.
func shareEntries(ctx context.Context, known []*raftlog.WAL, other *raftlog.WAL, index uint64) (bool, error) {
	ours, ourErr := raftlog.Merge(known)
	theirs, theirErr := raftlog.Merge([]*raftlog.WAL{other})
	ourFirst, _ := ours.FindSpan(index)
	theirFirst, _ := theirs.FindSpan(index)
	if ourErr != nil || theirErr != nil || ourFirst == 0 || theirFirst == 0 {
		return false, nil //nolint:nilerr // A conflict is an answer.
	}
	first := max(ourFirst, theirFirst, index-min(index, comparedEntries))
	var entries []*raftpb.Entry
	for entry, err := range ours.ReadEntries(ctx, first, index) {
		if err != nil {
			return false, err
		}
		entries = append(entries, entry)
	}
	for entry, err := range theirs.ReadEntries(ctx, first, index) {
		if err != nil {
			return false, err
		}
		if same := entries[entry.GetIndex()-first]; same.GetTerm() != entry.GetTerm() || !bytes.Equal(same.GetData(), entry.GetData()) {
			return false, nil
		}
	}
	// Two bootstraps begin with the same member changes.
	return slices.ContainsFunc(entries, func(e *raftpb.Entry) bool { return e.GetType() == raftpb.EntryNormal && len(e.GetData()) > 0 }), nil
}

// DateArchives returns, for each snapshot on this machine, the time of the last copy to an archive that seems to
// continue it, or zero. It returns nothing if a directory does not respond.
func DateArchives(snapshots []etcdops.Copy) []time.Time {
	return history.ReadLocal(shareTimeout, func() []time.Time {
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
func MayContinue(snapshot etcdops.Snapshot) bool {
	histories, _ := readArchives(filepath.Dir(snapshot.File())) // A replay reports what cannot be read.
	return slices.ContainsFunc(histories, func(h historyDir) bool {
		return h.beginsBefore(snapshot.Modified) && h.CopiedAt.After(snapshot.Modified)
	})
}
