package rollforward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
)

// rescueJob is one rescue, with what it has downloaded.
type rescueJob struct {
	Request
	work  scratch
	from  source
	files rescue.Files
	wals  []*raftlog.WAL
	// current is the history that is rescued.
	current *lineage.History
	notes   []msg.Msg
}

// rescued is a new snapshot in the scratch directory. Its Last is zero unless it reaches the end of the WALs or a gap.
// Its base has at least the revision from which they were applied.
type rescued struct {
	newest
	report rescue.Report
}

// Rescue writes a new snapshot from what is left on the nodes: WALs, corrupt databases and older snapshots. It ignores
// the request's Snapshot and Until. A refusal is a msg.Error.
func Rescue(ctx context.Context, r Request) (result Result, err error) {
	j := &rescueJob{Request: r}
	if j.work, err = newScratch(r.Conns, r.Dir); err != nil {
		return result, err
	}
	defer j.work.remove()
	defer j.files.Close()
	j.from = r.openSource(j.work)
	// The databases come first, so that those of running members are not ahead of their WALs.
	dbs := j.from.readDatabases(ctx)
	readAt := time.Now().UTC().Truncate(time.Second)
	wals, notes, _ := j.from.readWALs(ctx, 0) // The notes name a failed download.
	j.wals, j.current = wals, r.chooseHistory(wals)
	j.notes = append(addDatabases(&j.files, dbs, j.current), notes...)
	made, err := j.makeSnapshot(ctx)
	if err = cmp.Or(ctx.Err(), err); err == nil {
		result, err = j.keep(made, readAt)
	}
	result.Notes = j.notes
	return result, err
}

// makeSnapshot prefers a replay, which is exact, to reading the pages of the databases.
func (j *rescueJob) makeSnapshot(ctx context.Context) (rescued, error) {
	replayed, err := j.replayWALs(ctx)
	if err != nil {
		return rescued{}, err
	}
	if replayed.path != "" {
		replayed.report, replayed.excess, err = j.files.CheckReplayed(rescue.Source{Name: "WAL", Path: replayed.path})
		if err != nil || !replayed.hasLaterDatabase() {
			return replayed, err
		}
	}
	var made rescued
	made.History, made.path = j.current, filepath.Join(j.work.dir, "rescued.db")
	if made.report, err = j.files.Run(ctx, j.current.Log, j.Progress, made.path); made.report.ReachesLogEnd {
		made.Last = j.current.Log.End
	}
	made.Revision, made.base.Revision, made.excess = made.report.Revision, made.report.StoredRevision, made.report.Excess
	return made, err
}

// replayWALs replays from the cluster's first entry, or else from an older snapshot. It returns no path if neither works.
func (j *rescueJob) replayWALs(ctx context.Context) (made rescued, err error) {
	made.path, made.base.Revision = filepath.Join(j.work.dir, "replayed.db"), 1
	if made.Result, err = replay.RunFromBootstrap(ctx, j.current, j.Progress, made.path); !errors.Is(err, replay.ErrNeedsSnapshot) {
		return made, err
	}
	for base := range j.fetchOlderSnapshots(ctx) {
		made.Result, err = replay.Run(ctx, replay.Job{Base: base, History: j.current, Restores: j.Facts.Copies.Restores, Progress: j.Progress}, made.path)
		if made.setBase(base.Modified); !errors.As(err, new(msg.Error)) {
			return made, err
		}
	}
	return rescued{}, nil
}

// keep moves the snapshot out of the scratch directory, and writes the report beside it.
func (j *rescueJob) keep(made rescued, readAt time.Time) (result Result, err error) {
	content := etcddb.Read(made.path)
	switch {
	case content.Condition != etcddb.Whole:
		return result, fmt.Errorf("verifying the rescued snapshot: %s", content.Error)
	case content.Keys == 0:
		return result, msg.Error{Msg: msg.M("rescue.nothing")}
	}
	name := filepath.Join(j.Dir, fmt.Sprintf("rescued_%s_%s_%d", j.Name, readAt.Format("2006-01-02_150405"), made.Revision))
	doubts, err := made.listDoubts(j.Facts)
	if err != nil {
		return result, err
	}
	if len(doubts) > 0 && doubts[0].Gravity >= lineage.Evident {
		made.report.MarkOutdated()
	}
	result = Result{Path: name + ".db", Revision: made.Revision, Replay: planning.Replay{BaseRevision: made.base.Revision}, Rescue: summarize(made.report, name+".tsv")}
	result.recordEnd(made.Result, doubts)
	result.Rescue.Complete, result.excess = len(doubts) == 0, made.excess
	if result.Rescue.Complete && len(result.Rescue.ListDoubts()) == 0 {
		result.Replay.CompleteAt = readAt
	}
	// A plan takes a file's time for that of its data, unless the data has Kubernetes' leases.
	asOf := cmp.Or(content.Kubernetes.AsOf, readAt)
	err = errors.Join(writeSummary(made.path, *result.Rescue), os.Chtimes(made.path, asOf, asOf), writeFile(result.Rescue.Report, made.report.Write))
	if err == nil {
		err = os.Rename(made.path, result.Path)
	}
	if err != nil {
		return Result{}, fmt.Errorf("keeping the rescued snapshot: %w", err)
	}
	j.describe(made, result, doubts)
	return result, nil
}

// maxNamed is how many objects a plan names.
const maxNamed = 20

func summarize(r rescue.Report, path string) *planning.Rescue {
	summary := &planning.Rescue{
		Exact: r.Count(rescue.Exact), Unverified: r.Count(rescue.Unverified), MayBeOlder: r.Count(rescue.MayBeOlder),
		MayBeDeleted: r.Count(rescue.MayBeDeleted), Lost: r.Count(rescue.Lost),
		LostRevisions: r.CountLostRevisions(), LostRanges: len(r.LostRanges), AuthUncertain: r.AuthUncertain, Report: path,
	}
	for _, o := range r.Objects {
		if o.Status == rescue.Unverified {
			summary.FirstUnverified = min(cmp.Or(summary.FirstUnverified, o.Revision), o.Revision)
		}
	}
	for _, o := range r.Objects[:min(maxNamed, len(r.Objects)-summary.Exact)] {
		summary.Keys = append(summary.Keys, shortenKey(o.Key))
	}
	return summary
}

// shortenKey returns a key as it can be printed.
func shortenKey(key string) string {
	const maxKeyBytes = 400
	return remote.OneLine(strings.ToValidUTF8(key[:min(len(key), maxKeyBytes)], "?"))
}

func (j *rescueJob) describe(made rescued, result Result, doubts []lineage.Doubt) {
	add := func(m ...msg.Msg) { j.notes = append(j.notes, m...) }
	notes, used := describeWALs(j.wals, j.current)
	add(notes...)
	for _, name := range made.report.Unused {
		add(msg.M("rescue.unused", "source", name))
	}
	if made.Base = made.base; made.Last.Index > 0 && made.Revision > made.base.Revision {
		add(describeReplay(made.Result, used)...)
	}
	add(listReasons(doubts)...)
	add(msg.M("rescue.counts", "revision", made.Revision, "counts", result.Rescue.ListCounts()))
	add(msg.M("rescue.report", "path", result.Rescue.Report))
	add(msg.M("replay.kept", "path", result.Path))
}
