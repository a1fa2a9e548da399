package workflows

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// RecordRestore returns which history a run has begun, and from which data. It is zero unless the run bootstraps the cluster
// with a token of its own. All of it follows from the plan and the journal, so the runs of every version have a record.
func (o Opened) RecordRestore(state engine.State) (r ancestry.Restore) {
	if !planning.Replaces(o.Request.Procedure) || query.IsManual(o.Before.Facts) {
		return r
	}
	in := o.input()
	if in.UsesScript() {
		return r
	}
	r.At, r.Served = o.Before.Facts.CollectedAt, state.Outcome == engine.OutcomeDone
	if state.Ended.After(r.At) {
		r.At = state.Ended
	}
	for _, n := range in.Facts.Nodes {
		if urls := in.ReaddressedEnv(n.Node).PeerURLs(); len(urls) > 0 {
			r.Founded = append(r.Founded, etcdconf.FounderID(urls, in.RestoredToken()))
		}
		r.Served = r.Served || state.Step(planning.StepID(planning.StepWait, n.Node)).Status == engine.StatusDone
	}
	for _, m := range o.Before.Facts.Members {
		r.Replaced = appendID(r.Replaced, m.ID)
	}
	r.Source = describeRestored(in, r.Replaced)
	// A stopped member applies its WAL before it gives a snapshot.
	saved, _ := strconv.ParseInt(state.Values[planning.SlotRevision], 10, 64) // 0 if the run did not get so far
	r.Source.Revision, r.SourceSHA256 = max(in.SourceRevision(), saved), state.Values[planning.SlotSum]
	if r.SourceSHA256 == "" && len(in.Snapshots) > 0 {
		r.SourceSHA256 = in.Snapshots[0].ContentSHA256
	}
	if targets := in.Targets(); len(targets) > 0 {
		r.Bump = in.RevisionBump(in.Node(targets[0]))
	}
	r.StartedBy = boundStart(o.Before.Facts, state, r.Served)
	return r
}

// boundStart returns the time, by the fastest of the nodes' clocks, by which a run's members have started.
func boundStart(f etcdops.Facts, state engine.State, served bool) time.Time {
	// A member that the run has not seen serving may have been waiting for the others, or for its restart.
	const drift, unobserved = time.Second, 5 * time.Minute
	var skew int64
	for _, n := range f.Nodes {
		skew = max(skew, n.Host.SkewMillis+n.Host.SkewErrorMillis)
	}
	at := cmp.Or(state.Ended, state.Updated).Add(time.Duration(skew)*time.Millisecond + drift)
	if !served {
		return at.Add(unobserved)
	}
	return at
}

// describeRestored returns the members and the time of a run's source.
func describeRestored(in *planning.Input, replaced []string) ancestry.Source {
	if len(in.Snapshots) > 0 {
		return ancestry.Source{Members: in.Snapshots[0].MemberIDs, At: in.Snapshots[0].Time()}
	}
	if in.Request.Procedure == nodeops.ProcedurePractice {
		return ancestry.Source{Members: replaced}
	}
	n, _ := in.SalvageSource()
	own := appendID(appendID(nil, n.Endpoint.MemberID), n.Log.MemberID)
	if m, _ := in.Facts.MemberOf(n.Node); len(own) == 0 || slices.Contains(own, m.ID) {
		own = append(own, replaced...)
	}
	return ancestry.Source{Members: own}
}

func appendID(ids []string, id string) []string {
	if id == "" {
		return ids
	}
	return append(ids, id)
}
