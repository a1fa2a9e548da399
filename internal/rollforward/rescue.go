package rollforward

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
	"github.com/novatui/novatui/internal/replay"
	"github.com/novatui/novatui/internal/rescue"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
)

// rescueJob is one rescue, with what it has downloaded.
type rescueJob struct {
	Request
	work  scratch
	files rescue.Files
	wals  []*raftlog.WAL
	notes []msg.Msg
}

// rescued is a new snapshot in the scratch directory. Its Last is zero unless it reaches the end of the WALs or a gap.
type rescued struct {
	replay.Result
	path   string
	report rescue.Report
	// base is the revision from which the WALs were applied.
	base int64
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
	// The databases come first, so that those of running members are not ahead of their WALs.
	j.fetchDatabases(ctx)
	readAt := time.Now().UTC().Truncate(time.Second)
	wals, notes := j.work.fetchWALs(ctx, r.Facts.Nodes, 0)
	j.wals, j.notes = wals, append(j.notes, notes...)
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
		var agree bool
		replayed.report, agree, err = j.files.CheckReplayed(rescue.Source{Name: "WAL", Path: replayed.path})
		if err != nil || agree {
			return replayed, err
		}
	}
	log, used := replay.MergeLongest(j.wals)
	made := rescued{Result: replay.Result{Used: used}, path: filepath.Join(j.work.dir, "rescued.db")}
	if made.report, err = j.files.Run(ctx, log, j.Progress, made.path); made.report.ReachesLogEnd {
		made.Last = log.End
	}
	made.Revision, made.base = made.report.Revision, made.report.StoredRevision
	return made, err
}

// replayWALs replays from the cluster's first entry, or else from an older snapshot. It returns no path if neither works.
func (j *rescueJob) replayWALs(ctx context.Context) (made rescued, err error) {
	made = rescued{path: filepath.Join(j.work.dir, "replayed.db"), base: 1}
	if made.Result, err = replay.RunFromBootstrap(ctx, j.wals, j.Progress, made.path); !errors.Is(err, replay.ErrNeedsSnapshot) {
		return made, err
	}
	for base := range j.fetchOlderSnapshots(ctx) {
		made.base = base.Revision
		if made.Result, err = replay.Run(ctx, replay.Job{Base: base, WALs: j.wals, Progress: j.Progress}, made.path); !errors.As(err, new(msg.Error)) {
			return made, err
		}
	}
	return rescued{}, nil
}

// keep moves the snapshot out of the scratch directory, and writes the report beside it.
func (j *rescueJob) keep(made rescued, readAt time.Time) (result Result, err error) {
	content := history.Read(made.path)
	switch {
	case content.Condition != history.Whole:
		return result, fmt.Errorf("verifying the rescued snapshot: %s", content.Error)
	case content.Keys == 0:
		return result, msg.Error{Msg: msg.M("rescue.nothing")}
	}
	name := filepath.Join(j.Dir, fmt.Sprintf("rescued_%s_%s_%d", j.Name, readAt.Format("2006-01-02_150405"), made.Revision))
	result = Result{Path: name + ".db", Replay: workflows.Replay{BaseRevision: made.base, Missing: made.Missing}, Rescue: summarize(made.report, name+".tsv")}
	members := max(len(j.Facts.Nodes), len(content.PeerURLs))
	if made.Last.Index > 0 {
		result.Replay.End = etcdops.LogFacts{Term: made.Last.Term, Index: made.Last.Index, ClusterID: strconv.FormatUint(made.Used[0].ClusterID, 16)}
		result.Rescue.Complete = made.Missing == 0 && made.CountIntact() > members/2
	}
	if result.Rescue.Complete && len(result.Rescue.ListDoubts()) == 0 {
		result.Replay.CompleteAt = readAt
	}
	// A plan takes a file's time for that of its data, unless the data has Kubernetes' leases.
	asOf := cmp.Or(content.Kubernetes.AsOf, readAt)
	err = errors.Join(os.Chtimes(made.path, asOf, asOf), writeFile(result.Rescue.Report, math.MaxInt64, made.report.Write),
		writeSummary(result.Path, *result.Rescue))
	if err == nil {
		err = os.Rename(made.path, result.Path)
	}
	if err != nil {
		return Result{}, fmt.Errorf("keeping the rescued snapshot: %w", err)
	}
	j.describe(made, result, members)
	return result, nil
}

// maxNamed is how many objects a plan names.
const maxNamed = 20

func summarize(r rescue.Report, path string) *workflows.Rescue {
	summary := &workflows.Rescue{
		Exact: r.Count(rescue.Exact), Unverified: r.Count(rescue.Unverified), MayBeOlder: r.Count(rescue.MayBeOlder),
		MayBeDeleted: r.Count(rescue.MayBeDeleted), Lost: r.Count(rescue.Lost),
		LostRevisions: r.CountLostRevisions(), LostRanges: len(r.LostRanges), AuthUncertain: r.AuthUncertain, Report: path,
	}
	const maxKeyBytes = 400
	for _, o := range r.Objects[:min(maxNamed, len(r.Objects)-summary.Exact)] {
		summary.Keys = append(summary.Keys, remote.OneLine(strings.ToValidUTF8(o.Key[:min(len(o.Key), maxKeyBytes)], "?")))
	}
	return summary
}

func (j *rescueJob) describe(made rescued, result Result, members int) {
	add := func(m msg.Msg) { j.notes = append(j.notes, m) }
	var used []string
	for _, w := range j.wals {
		if !slices.Contains(made.Used, w) {
			add(msg.M("replay.node.other", "node", w.Name))
		} else if used = append(used, w.Name); w.Corrupt > 0 {
			add(msg.M("replay.node.corrupt", "node", w.Name, "places", w.Corrupt, "end", w.EndLost))
		}
	}
	for _, name := range made.report.Unused {
		add(msg.M("rescue.unused", "source", name))
	}
	if made.Last.Index > 0 && made.Revision > made.base {
		add(msg.M("replay.reached", "nodes", used, "from", made.base, "to", made.Revision))
	}
	switch {
	case made.Last.Index == 0:
		add(msg.M("rescue.end-unknown", "revision", made.Revision))
	case made.Missing > 0:
		add(msg.M("replay.gap", "index", made.Last.Index+1, "missing", made.Missing))
	case !result.Rescue.Complete:
		add(msg.M("replay.minority", "intact", made.CountIntact(), "members", members))
	}
	add(msg.M("rescue.counts", "revision", made.Revision, "counts", result.Rescue.ListCounts()))
	add(msg.M("rescue.report", "path", result.Rescue.Report))
	add(msg.M("replay.kept", "path", result.Path))
}
