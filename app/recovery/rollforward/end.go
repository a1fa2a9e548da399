package rollforward

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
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
)

// newest is a new snapshot that goes as far as its sources do.
type newest struct {
	replay.Result
	path string
	// base is the snapshot that it was made from, if any.
	base etcddb.Copy
	// excess are the databases whose pages contradict it.
	excess []rescue.Excess
}

// setBase takes the base of the replay, whose file has some time where it was found.
func (n *newest) setBase(modified time.Time) {
	n.base = n.Base
	n.base.Modified = modified
}

// listDoubts returns every reason why the cluster may have acknowledged writes that the snapshot lacks, the gravest
// first. Only an empty list means that nothing is lost.
func (n *newest) listDoubts(f etcdops.Facts) (doubts []lineage.Doubt, err error) {
	members, err := lineage.ReadMembers(n.path)
	if err != nil {
		return nil, fmt.Errorf("reading the members of the new snapshot: %w", err)
	}
	for _, e := range n.excess {
		doubt := lineage.Doubt{Gravity: lineage.Evident, Reason: msg.M("replay.later-database", "node", e.Name, "revision", e.Revision, "reached", n.Revision)}
		if e.Differs {
			doubt = lineage.Doubt{Gravity: lineage.Unbounded, Reason: msg.M("replay.rival", "nodes", []string{e.Name})}
		}
		doubts = append(doubts, doubt)
	}
	if len(doubts) == 0 {
		doubts = append(doubts, n.findLaterCopy(f))
	}
	if n.Disputed > 0 {
		doubts = append(doubts, lineage.Doubt{Gravity: lineage.Unbounded, Reason: msg.M("replay.disputed", "count", n.Disputed)})
	}
	if n.Last.Index == 0 {
		doubts = append(doubts, n.History.CheckRivals(), lineage.Doubt{Gravity: lineage.Unproved, Reason: msg.M("rescue.end-unknown", "revision", n.Revision)})
	} else {
		doubts = append(doubts, n.History.CheckEnd(lineage.Reach{Base: n.base.Applied, Last: n.Last.Index, Members: members}))
	}
	slices.SortStableFunc(doubts, func(a, b lineage.Doubt) int { return cmp.Compare(b.Gravity, a.Gravity) })
	return slices.DeleteFunc(doubts, lineage.Doubt.IsZero), nil
}

// findLaterCopy looks for a later revision among the intact databases and snapshots, which the probe has read. A backup
// from before the base may be of a history that a restore has discarded.
func (n *newest) findLaterCopy(f etcdops.Facts) lineage.Doubt {
	kubernetes := etcddb.Read(n.path).Kubernetes.UID
	for _, c := range f.Copies.List {
		switch {
		case c.Condition != etcddb.Whole || c.Revision <= n.Revision || c.Kubernetes.UID != kubernetes:
		case c.Kind == etcddb.Snapshot && n.History.HasLeftBehind(c.Copy, f.Copies.Restores):
		case c.Kind == etcddb.Snapshot && c.Doubt.Reason == "" && c.Modified.After(n.base.Modified):
			return lineage.Doubt{Gravity: lineage.Evident, Reason: msg.M("replay.later-snapshot", "node", collect.DescribeNode(c.Node), "path", c.Path, "revision", c.Revision, "reached", n.Revision)}
		case (c.Kind == etcddb.Member || c.Kind == etcddb.Data) && !n.History.ExcludesDatabase(c.Node):
			return lineage.Doubt{Gravity: lineage.Evident, Reason: msg.M("replay.later-member", "node", c.Node, "revision", c.Revision, "reached", n.Revision)}
		}
	}
	return lineage.Doubt{}
}

// fallsShort reports whether a source shows later writes.
func (n *newest) fallsShort(doubts []lineage.Doubt) bool {
	return n.Missing > 0 || n.hasLaterDatabase() || slices.ContainsFunc(doubts, func(d lineage.Doubt) bool { return d.Gravity == lineage.Evident })
}

func (n *newest) hasLaterDatabase() bool {
	return slices.ContainsFunc(n.excess, func(e rescue.Excess) bool { return e.Revision > n.Revision })
}

// checkDatabases is listDoubts after reading the databases that the probe could not. They show writes that were zeroed
// in a WAL, or that only a node without a WAL has, and it records those in n.
func (n *newest) checkDatabases(ctx context.Context, from source, f etcdops.Facts) (doubts []lineage.Doubt, notes []msg.Msg, err error) {
	var files rescue.Files
	defer files.Close()
	dbs := from.readUncompared(ctx, n)
	if notes = addDatabases(&files, dbs, n.History); len(dbs) > 0 {
		if _, n.excess, err = files.CheckReplayed(rescue.Source{Path: n.path}); err != nil {
			return nil, notes, fmt.Errorf("comparing the replay with the databases: %w", err)
		}
	}
	doubts, err = n.listDoubts(f)
	return doubts, notes, cmp.Or(ctx.Err(), err)
}

// recordEnd notes in a result how far the log was applied, and what that leaves open.
func (r *Result) recordEnd(applied replay.Result, doubts []lineage.Doubt) {
	if r.Replay.Missing = applied.Missing; applied.Last.Index > 0 {
		r.Replay.End = nodeops.LogFacts{Term: applied.Last.Term, Index: applied.Last.Index, ClusterID: strconv.FormatUint(applied.History.FindClusterID(), 16)}
		r.Caveats.Stale = applied.History.ListStale()
	}
	if r.Caveats.Checked = true; len(doubts) > 0 {
		r.Caveats.Doubt, r.Caveats.Unbounded = doubts[0].Reason, doubts[0].Gravity == lineage.Unbounded
	}
}

// describeEnd notes up to when a replay without a target has every write, or why it may not.
func (r *Result) describeEnd(doubts []lineage.Doubt, excess []rescue.Excess, readAt, archivedAt time.Time) {
	switch {
	case len(doubts) == 0:
		r.Replay.CompleteAt = readAt
	case !archivedAt.IsZero() && doubts[0].Gravity == lineage.Unproved:
		r.Caveats.Doubt = msg.M("archive.reached", "time", msg.Stamp(archivedAt))
		r.Notes = append(r.Notes, r.Caveats.Doubt)
	default:
		r.Notes = append(r.Notes, listReasons(doubts)...)
		if slices.ContainsFunc(excess, func(e rescue.Excess) bool { return !e.Differs }) { // A database has later writes of this history.
			r.Notes = append(r.Notes, msg.M("replay.offer-rescue"))
		}
	}
}

// describeWALs returns a note for each WAL that is not used or not intact, and the names of those that are used.
func describeWALs(wals []*raftlog.WAL, h *lineage.History) (notes []msg.Msg, used []string) {
	for _, w := range wals {
		switch {
		case !h.Includes(w) && !w.HasRequests:
			notes = append(notes, msg.M("replay.node.empty", "node", w.Name))
		case !h.Includes(w):
			notes = append(notes, msg.M("replay.node.other", "node", w.Name))
		case w.Corrupt > 0:
			notes = append(notes, msg.M("replay.node.corrupt", "node", w.Name, "places", w.Corrupt, "end", w.EndLost))
		case w.EndLost && !w.Archived:
			notes = append(notes, msg.M("replay.node.short", "node", w.Name))
		}
		if h.Includes(w) {
			used = append(used, w.Name)
		}
	}
	return notes, slices.Compact(used)
}

// describeReplay says from where to where the WALs of some names were applied.
func describeReplay(replayed replay.Result, names []string) (notes []msg.Msg) {
	if replayed.Restored {
		notes = append(notes, msg.M("replay.restored", "revision", replayed.Base.Revision))
	}
	return append(notes, msg.M("replay.reached", "nodes", names, "from", replayed.Base.Revision, "to", replayed.Revision))
}

func listReasons(doubts []lineage.Doubt) (reasons []msg.Msg) {
	for _, d := range doubts {
		reasons = append(reasons, d.Reason)
	}
	return reasons
}
