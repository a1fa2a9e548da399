// Package rollforward makes the snapshot for `plan restore --replay`. It downloads a snapshot and the nodes' WALs, and
// replays them on this machine: the nodes are only read, and their agent needs no etcd server code.
package rollforward

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
	"github.com/novatui/novatui/internal/replay"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
)

// Request names a snapshot that was inspected, and how far to replay it.
type Request struct {
	Conns etcdops.Conns
	Facts etcdops.Facts
	// Dir gets the work files and the result, whose name contains Name.
	Dir, Name string
	// Snapshot is zero to start from the cluster's first entry. Then the error may be replay.ErrNeedsSnapshot.
	Snapshot etcdops.Snapshot
	Until    replay.Target
	// Progress and OnVersion are as in replay.Job.
	Progress  func(done, total uint64)
	OnVersion func(replay.Version)
	// temporary means that the result will not be restored.
	temporary bool
}

// Result is the new snapshot.
type Result struct {
	Path   string
	Replay workflows.Replay
	// Revision is set only by Run.
	Revision int64
	// Rescue is set only by Rescue.
	Rescue *workflows.Rescue
	// Notes say what was read, what was reached, and what was not. They are also set beside an error.
	Notes []msg.Msg
}

// Run writes the new snapshot.
func Run(ctx context.Context, r Request) (result Result, err error) {
	work, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return result, err
	}
	defer work.remove()
	var base history.Copy
	if r.Snapshot.Path != "" {
		if base, err = work.fetchSnapshot(ctx, r.Facts, r.Snapshot); err != nil {
			return result, fmt.Errorf("reading %s: %w", r.Snapshot.Path, err)
		}
	}
	readAt := time.Now().UTC().Truncate(time.Second)
	wals, notes := work.fetchWALs(ctx, r.Facts.Nodes, replay.FindFirstNeeded(base))
	archive, wals, archiveNotes := addArchive(ctx, r.Snapshot, base, wals)
	if result.Notes = append(notes, archiveNotes...); ctx.Err() != nil {
		return result, ctx.Err()
	}
	if r.Snapshot.Path == "" {
		if base, err = replay.MakeFirstSnapshot(ctx, wals, r.Progress, filepath.Join(work.dir, "base.db")); err != nil {
			return result, err
		}
	}
	part := filepath.Join(work.dir, "replayed.db")
	job := replay.Job{Base: base, WALs: wals, Until: r.Until, Progress: r.Progress, OnVersion: r.OnVersion}
	replayed, err := replay.Run(ctx, job, part)
	if err != nil {
		return result, err
	}
	// A node may be left out of the cluster file, and a member may have been added since the snapshot.
	members := max(len(r.Facts.Nodes), len(base.PeerURLs))
	result.Replay = workflows.Replay{BaseRevision: base.Revision, Missing: replayed.Missing, End: etcdops.LogFacts{
		Term: replayed.Last.Term, Index: replayed.Last.Index, ClusterID: strconv.FormatUint(replayed.Used[0].ClusterID, 16),
	}}
	if r.Until.IsZero() && replayed.Missing == 0 && replayed.CountIntact() > members/2 {
		result.Replay.CompleteAt = readAt
	}
	if !r.temporary {
		if result.Replay.Discarded, err = work.findDiscarded(ctx, job, part); err != nil {
			return result, err
		}
	}
	result.Revision = replayed.Revision
	result.Path = filepath.Join(r.Dir, fmt.Sprintf("replayed_%s_%s_%d.db", r.Name, readAt.Format("2006-01-02_150405"), replayed.Revision))
	archivedAt := dateByArchive(archive, replayed)
	result.Notes = append(result.Notes, describeReplay(r, wals, replayed, result, members, archivedAt)...)
	// A plan takes a file's time for that of its data, unless the data has Kubernetes' leases.
	asOf := cmp.Or(history.Read(part).Kubernetes.AsOf, result.Replay.CompleteAt, archivedAt, r.Snapshot.Modified)
	if err = os.Chtimes(part, asOf, asOf); err == nil {
		err = os.Rename(part, result.Path)
	}
	if err != nil {
		return result, fmt.Errorf("keeping the replayed snapshot: %w", err)
	}
	return result, nil
}

// fetchWALs returns the WALs that could be read, and a note for each node that has none.
func (s scratch) fetchWALs(ctx context.Context, nodes []etcdops.NodeFacts, after uint64) (wals []*raftlog.WAL, notes []msg.Msg) {
	wals = make([]*raftlog.WAL, len(nodes))
	for i, err := range remote.Each(nodes, func(i int, n etcdops.NodeFacts) (err error) {
		if n.Reachable && n.WAL.Exists {
			wals[i], err = s.fetchWAL(ctx, n, after)
		}
		return err
	}) {
		switch n := nodes[i]; {
		case !n.Reachable:
			notes = append(notes, msg.M("replay.node.unread", "node", n.Node, "why", n.WhyNot()))
		case err != nil:
			notes = append(notes, msg.M("replay.node.unread", "node", n.Node, "why", remote.OneLine(err.Error())))
		case wals[i] == nil:
			notes = append(notes, msg.M("replay.node.none", "node", n.Node))
		}
	}
	return slices.DeleteFunc(wals, func(w *raftlog.WAL) bool { return w == nil }), notes
}

func describeReplay(r Request, wals []*raftlog.WAL, replayed replay.Result, result Result, members int, archivedAt time.Time) (notes []msg.Msg) {
	var used []string
	for _, w := range wals {
		if !slices.Contains(replayed.Used, w) {
			notes = append(notes, msg.M("replay.node.other", "node", w.Name))
			continue
		}
		if used = append(used, w.Name); w.Corrupt > 0 {
			notes = append(notes, msg.M("replay.node.corrupt", "node", w.Name, "places", w.Corrupt, "end", w.EndLost))
		}
	}
	notes = append(notes, msg.M("replay.reached", "nodes", slices.Compact(used), "from", result.Replay.BaseRevision, "to", replayed.Revision))
	switch {
	case replayed.Missing > 0:
		notes = append(notes, msg.M("replay.gap", "index", replayed.Last.Index+1, "missing", replayed.Missing))
	case !r.Until.IsZero() || !result.Replay.CompleteAt.IsZero():
	case !archivedAt.IsZero():
		notes = append(notes, msg.M("archive.reached", "time", msg.Stamp(archivedAt)))
	default:
		notes = append(notes, msg.M("replay.minority", "intact", replayed.CountIntact(), "members", members))
	}
	return append(notes, msg.M("replay.kept", "path", result.Path))
}
