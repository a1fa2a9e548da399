package rollforward

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/planning"
)

// Method is how a snapshot was made from copied files.
type Method string

// The methods.
const (
	MethodReplay Method = "replay"
	MethodRescue Method = "rescue"
	MethodCopy   Method = "copy" // An intact database that no WAL continues.
)

// Options say what to recover from copied files.
type Options struct {
	// Out is the new snapshot. No file of ListOutputs may exist.
	Out string
	// History is Files.Current or one of Files.Histories.
	History *lineage.History
	// Chosen means that the user has named that history, so that no later snapshot takes its place.
	Chosen bool
	Until  replay.Target
	// Rescue trusts no member's database, even if its structure is intact.
	Rescue bool
	// Stopped is the user's word that no member has run since its files were copied. No file can show that.
	Stopped  bool
	Progress func(done, total uint64)
	// onlyMembers never takes a snapshot as it is.
	onlyMembers bool
}

// Recovered is a snapshot that was made from copied files.
type Recovered struct {
	Result
	Method Method
	// Base names the input that was replayed or copied, if any.
	Base string
	// Member names the member whose WAL goes furthest, or else one whose database was read.
	Member  string
	Content etcddb.Copy
	Loss    dataloss.Statement
	// passedOver means that it has taken the place of another method's result.
	passedOver bool
}

// recovery tries one method after another, until no input shows a later write.
type recovery struct {
	Request
	best    Recovered
	refusal error
}

// Recover writes a new snapshot. A refusal is a msg.Error. After any error there is no new file.
func (f *Files) Recover(ctx context.Context, o Options) (Recovered, error) {
	r := &recovery{Request: Request{Facts: f.buildFacts(), Until: o.Until, Progress: o.Progress, copied: f, history: o.History}}
	snapshots, databases := f.listIntact(InputSnapshot, o.History), f.listIntact(InputMember, o.History)
	ahead := slices.DeleteFunc(slices.Clone(databases), func(in Input) bool { return in.Database.Applied < o.History.Log.End.Index })
	noBase := []Input{{}}
	// Snapshots and WALs have checksums, so they come before the databases.
	attempts := []attempt{{MethodReplay, snapshots}, {MethodReplay, noBase}, {MethodReplay, databases}}
	switch {
	case o.Rescue:
		attempts = []attempt{{MethodRescue, noBase}}
	case o.Until.IsZero():
		attempts = append(attempts, attempt{MethodCopy, ahead}, attempt{MethodRescue, noBase})
	}
	for _, a := range attempts {
		if r.best.Path != "" && !r.best.fallsShort {
			break
		}
		if err := r.tryBases(ctx, a); err != nil {
			return Recovered{}, err
		}
	}
	if o.Until.IsZero() && !o.Rescue && !o.onlyMembers {
		if err := r.tryBases(ctx, attempt{MethodCopy, r.selectLater(snapshots, o.Chosen)}); err != nil {
			return Recovered{}, err
		}
	}
	if r.best.Path == "" {
		return Recovered{}, r.explainRefusal()
	}
	return f.keepRecovered(r.best, o)
}

// selectLater returns the snapshots that are newer than the best result, the newest first. Their Leases decide, because
// a higher revision may be of a history that a restore has discarded.
func (r *recovery) selectLater(snapshots []Input, chosen bool) []Input {
	slices.SortStableFunc(snapshots, func(a, b Input) int { return b.Database.Kubernetes.AsOf.Compare(a.Database.Kubernetes.AsOf) })
	switch {
	case r.best.Path == "": // One of a restore that was rolled back is the last resort.
		wasRolledBack := func(in Input) bool { return etcdops.WasRolledBack(r.copied.restores, in.Database.ListMemberIDs()) }
		return slices.Concat(slices.DeleteFunc(slices.Clone(snapshots), wasRolledBack), snapshots)
	case len(snapshots) == 0 || chosen:
		return nil
	}
	reached := etcddb.Read(r.best.Path).Kubernetes
	return slices.DeleteFunc(snapshots, func(in Input) bool {
		k := in.Database.Kubernetes
		return in.Database.Revision <= r.best.Revision || k.UID != reached.UID || !k.AsOf.After(reached.AsOf) || r.history.HasLeftBehind(in.Database, r.copied.restores)
	})
}

// attempt is a method with the inputs that it may start from, the best first.
type attempt struct {
	method Method
	bases  []Input
}

// tryBases takes the result of the first base that is not refused, if that gets further than the best one.
func (r *recovery) tryBases(ctx context.Context, a attempt) error {
	run := map[Method]func(context.Context, Request) (Result, error){MethodReplay: Run, MethodRescue: Rescue, MethodCopy: copyBase}[a.method]
	for _, base := range a.bases {
		own, err := newScratch(nil, filepath.Join(r.copied.dir, string(a.method)))
		if err != nil {
			return err
		}
		r.Dir, r.Snapshot = own.dir, nodeops.Snapshot{Path: base.Name, Modified: base.Database.Modified}
		result, err := run(ctx, r.Request)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, replay.ErrNeedsSnapshot):
		case errors.As(err, new(msg.Error)):
			r.noteRefusal(err)
		case err != nil:
			return err
		case result.Revision > r.best.Revision && !r.leavesHistory(base, result):
			r.best = Recovered{Result: result, Method: a.method, Base: base.Name, passedOver: r.best.Path != ""}
			return nil
		default:
			own.remove()
			return nil
		}
	}
	return nil
}

// leavesHistory reports whether a result would replace a replay with data that an intact member of the history
// contradicts. Its higher revision then says nothing. A snapshot is chosen by its Leases instead.
func (r *recovery) leavesHistory(base Input, result Result) bool {
	if r.best.Method != MethodReplay || base.Kind == InputSnapshot || r.history.Includes(base.WAL) || result.Replay.End.Index > 0 {
		return false
	}
	return slices.ContainsFunc(r.copied.listIntact(InputMember, r.history), func(in Input) bool {
		return r.history.Includes(in.WAL) && slices.ContainsFunc(result.excess, func(e rescue.Excess) bool { return e.Differs && e.Name == in.Name })
	})
}

// noteRefusal keeps the first refusal that is about the point in time, and not about a base that the WALs do not continue.
func (r *recovery) noteRefusal(err error) {
	refusal, _ := errors.AsType[lineage.Refusal](err)
	if r.Snapshot.Path == "" && (refusal.Reason == lineage.TimeBefore || refusal.Reason == lineage.RevisionBefore) {
		// No snapshot can be older than the cluster's first entry.
		r.refusal = msg.Error{Msg: msg.M("recover.until.too-early", "first", refusal.Msg.Args["first"])}
	}
	if !r.Until.IsZero() && slices.Contains([]lineage.Reason{0, lineage.NotDeleted}, refusal.Reason) {
		r.refusal = cmp.Or(r.refusal, err)
	}
}

// explainRefusal names what is missing.
func (r *recovery) explainRefusal() error {
	hasDatabase := slices.ContainsFunc(r.copied.Inputs, func(in Input) bool { return in.Database.Path != "" })
	first, _ := r.history.Log.FindSpan(r.history.Log.End.Index)
	why := msg.M("recover.nothing")
	switch {
	case r.refusal != nil:
		return r.refusal
	case !r.Until.IsZero() && first == 0:
		why = msg.M("recover.until.no-wal")
	case !r.Until.IsZero():
		why = msg.M("recover.until.no-base")
	case !hasDatabase && first > 0 && (first > 1 || !r.history.StartsEmpty()):
		why = msg.M("recover.no-database", "first", first, "restored", first == 1)
	}
	return msg.Error{Msg: why}
}

// copyBase is Run for a base that no WAL continues.
func copyBase(ctx context.Context, r Request) (result Result, err error) {
	end := newest{path: filepath.Join(r.Dir, "copied.db")}
	if end.base, err = r.copied.readBase(ctx, r.Snapshot); err != nil {
		return result, err
	}
	if err := replay.Copy(end.base, end.path); err != nil {
		return result, err
	}
	end.History, end.Revision = r.history, end.base.Revision
	doubts, notes, err := end.checkDatabases(ctx, r.copied, r.Facts)
	if err != nil {
		return result, err
	}
	result = Result{Path: end.path, Revision: end.Revision, Replay: planning.Replay{BaseRevision: end.Revision}, fallsShort: end.fallsShort(doubts)}
	doubts[len(doubts)-1].Reason = msg.M("recover.not-continued", "name", r.Snapshot.Path) // The mildest says so of a rescue.
	result.recordEnd(end.Result, doubts)
	result.excess = end.excess
	walNotes, _ := describeWALs(r.copied.wals, r.history)
	result.Notes = slices.Concat(walNotes, notes, listReasons(doubts))
	return result, os.Chtimes(end.path, end.base.Modified, end.base.Modified)
}
