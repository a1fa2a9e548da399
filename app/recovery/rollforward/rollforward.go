// Package rollforward makes the snapshot that keeps the writes after a backup. It downloads a snapshot and the nodes' WALs, and
// replays them on this machine: the nodes are only read, and their agent needs no etcd server code. `snapshot
// recover` does the same with files that were copied from the nodes.
package rollforward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
)

// Request names a snapshot that was inspected, and how far to replay it.
type Request struct {
	Conns collect.Conns
	Facts etcdops.Facts
	// Dir gets the work files and the result, whose name contains Name.
	Dir, Name string
	// Snapshot is zero to start from the cluster's first entry. Then the error may be replay.ErrNeedsSnapshot.
	Snapshot nodeops.Snapshot
	Until    replay.Target
	// Progress and OnVersion are as in replay.Job.
	Progress  func(done, total uint64)
	OnVersion func(replay.Version)
	// temporary means that the result will not be restored.
	temporary bool
	// copied, if set, are read instead of the nodes.
	copied *Files
	// history, if set, is the one to recover, also if a newer one has replaced it.
	history *lineage.History
}

// Result is the new snapshot.
type Result struct {
	Path     string
	Replay   planning.Replay
	Caveats  planning.Caveats
	Revision int64
	// Rescue is set only by Rescue.
	Rescue *planning.Rescue
	// Notes say what was read, what was reached, and what was not. They are also set beside an error.
	Notes []msg.Msg
	// fallsShort means that a source has later writes, which another method may reach.
	fallsShort bool
	// excess is as in newest.
	excess []rescue.Excess
}

// Run writes the new snapshot.
func Run(ctx context.Context, r Request) (result Result, err error) {
	work, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return result, err
	}
	defer work.remove()
	from := r.openSource(work)
	var base etcddb.Copy
	if r.Snapshot.Path != "" {
		if base, err = from.readBase(ctx, r.Snapshot); err != nil {
			return result, fmt.Errorf("reading %s: %w", r.Snapshot.Path, err)
		}
	}
	readAt := time.Now().UTC().Truncate(time.Second)
	wals, notes, missed := from.readWALs(ctx, lineage.FindFirstNeeded(base))
	if r.copied == nil {
		wals = append(wals, work.readWALBeside(ctx, r.Snapshot, lineage.FindFirstNeeded(base))...)
	}
	job := replay.Job{Base: base, WALs: wals, History: r.history, Restores: r.Facts.Copies.Restores, Until: r.Until, Progress: r.Progress, OnVersion: r.OnVersion}
	archives, archiveNotes := work.addArchives(ctx, r.Snapshot, &job)
	if result.Notes = append(notes, archiveNotes...); ctx.Err() != nil {
		return result, ctx.Err()
	}
	if r.Snapshot.Path == "" {
		if job.Base, err = replay.MakeFirstSnapshot(ctx, r.chooseHistory(wals), r.Progress, filepath.Join(work.dir, "base.db")); err != nil {
			return result, err
		}
	}
	part := filepath.Join(work.dir, "replayed.db")
	replayed, err := replay.Run(ctx, job, part)
	if err != nil { // A refusal would say that there is nothing to replay, which is unknown while a WAL is missed.
		return result, cmp.Or(missed, err)
	}
	if err := r.refuseSuperseded(replayed); err != nil {
		return result, err
	}
	notes, used := describeWALs(job.WALs, replayed.History)
	result.Notes = slices.Concat(result.Notes, notes, describeReplay(replayed, used))
	result.Revision, result.Replay = replayed.Revision, planning.Replay{BaseRevision: replayed.Base.Revision, Moment: r.Until.Time}
	result.Caveats.Warnings = replayed.Warnings
	end := newest{Result: replayed, path: part}
	doubts, err := work.checkEnd(ctx, r, job, &end, &result)
	if err != nil {
		return result, err
	}
	result.recordEnd(replayed, doubts)
	archivedAt := dateByArchive(archives, replayed)
	if r.Until.IsZero() {
		result.describeEnd(doubts, end.excess, readAt, archivedAt)
		result.fallsShort = end.fallsShort(doubts)
	}
	result.Path = filepath.Join(r.Dir, fmt.Sprintf("replayed_%s_%s_%d.db", r.Name, readAt.Format("2006-01-02_150405"), replayed.Revision))
	result.Notes = append(result.Notes, replayed.Warnings...)
	if !r.temporary {
		result.Notes = append(result.Notes, msg.M("replay.kept", "path", result.Path))
	}
	// A plan takes a file's time for that of its data, unless the data has Kubernetes' leases.
	asOf := cmp.Or(etcddb.Read(part).Kubernetes.AsOf, result.Replay.CompleteAt, archivedAt, r.Snapshot.Modified)
	if err = os.Chtimes(part, asOf, asOf); err == nil {
		err = os.Rename(part, result.Path)
	}
	if err != nil {
		return result, fmt.Errorf("keeping the replayed snapshot: %w", err)
	}
	return result, nil
}

// refuseSuperseded refuses a history that a newer one has replaced. A point in time is a deliberate return, also to
// before a restore.
func (r Request) refuseSuperseded(replayed replay.Result) error {
	if nodes := replayed.History.FindSuccessor(); len(nodes) > 0 && r.Until.IsZero() && !r.temporary && r.history == nil {
		return msg.Error{Msg: msg.M("replay.superseded", "nodes", nodes, "revision", replayed.Revision)}
	}
	return nil
}

// RunTemporary is Run for a snapshot that is only read. remove deletes it, and must also be called after an error.
func RunTemporary(ctx context.Context, r Request) (result Result, remove func(), err error) {
	private, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return result, func() {}, err
	}
	r.Dir, r.temporary = private.dir, true
	result, err = Run(ctx, r)
	return result, private.remove, err
}

// checkEnd returns the doubts about the end of a job's log, and adds to the result what its target discards. That takes
// a replay to the end, because no database may be left to compare with. It moves end there.
func (s scratch) checkEnd(ctx context.Context, r Request, job replay.Job, end *newest, result *Result) (doubts []lineage.Doubt, err error) {
	end.setBase(r.Snapshot.Modified)
	if r.temporary { // Nothing is replaced, so the databases are not worth their download.
		return end.listDoubts(r.Facts)
	}
	if !job.Until.IsZero() {
		reached := end.path
		job.Until, job.OnVersion, end.path = replay.Target{}, nil, filepath.Join(s.dir, "newest.db")
		if end.Result, err = replay.Run(ctx, job, end.path); err != nil {
			return nil, fmt.Errorf("replaying the writes after the point in time: %w", err)
		}
		end.setBase(r.Snapshot.Modified)
		if result.Replay.Discarded, err = findDiscarded(*end, reached, r.copied != nil); err != nil {
			return nil, err
		}
	}
	doubts, notes, err := end.checkDatabases(ctx, r.openSource(s), r.Facts)
	result.Notes = append(result.Notes, notes...)
	return doubts, err
}

// fetchWALs returns the WALs that could be read, a note for each node that has none, and the first failed download.
func (s scratch) fetchWALs(ctx context.Context, nodes []nodeops.NodeFacts, after uint64) (wals []*raftlog.WAL, notes []msg.Msg, missed error) {
	wals = make([]*raftlog.WAL, len(nodes))
	for i, err := range remote.Each(nodes, func(i int, n nodeops.NodeFacts) (err error) {
		from := after
		if n.WAL.FirstEntry == 1 { // It may have begun with a restore, and then the snapshot's index means nothing in it.
			from = 0
		}
		if n.Reachable && n.WAL.Exists {
			wals[i], err = s.fetchWAL(ctx, n, from)
		}
		return err
	}) {
		if missed == nil && errors.Is(err, errNotDownloaded) {
			missed = fmt.Errorf("%s: %w", nodes[i].Node, err)
		}
		switch n := nodes[i]; {
		case !n.Reachable:
			notes = append(notes, msg.M("replay.node.unread", "node", n.Node, "why", n.WhyNot()))
		case err != nil:
			notes = append(notes, msg.M("replay.node.unread", "node", n.Node, "why", remote.OneLine(err.Error())))
		case wals[i] == nil:
			notes = append(notes, msg.M("replay.node.none", "node", n.Node))
		}
	}
	return slices.DeleteFunc(wals, func(w *raftlog.WAL) bool { return w == nil }), notes, missed
}
