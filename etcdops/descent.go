package etcdops

import (
	"context"
	"slices"

	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

type (
	// RestoreRecord is what a run that has bootstrapped the cluster anew shows about its histories.
	RestoreRecord = ancestry.Restore
	// RestoredSource is the data that such a run began with.
	RestoredSource = ancestry.Source
)

// UseRestores tells the collector how to list the cluster's earlier restores, the oldest first.
func (c *Collector) UseRestores(list func(context.Context, Facts) []RestoreRecord) {
	c.search.restores = list
}

// FindFork is ancestry.FindFork.
func FindFork(restores []RestoreRecord, later, earlier []string) (revision int64, found bool) {
	return ancestry.FindFork(restores, later, earlier)
}

// WasRolledBack reports whether some members are those of a restore that was rolled back.
func WasRolledBack(restores []RestoreRecord, members []string) bool {
	return slices.ContainsFunc(restores, func(r RestoreRecord) bool { return r.RolledBack && ShareMember(r.Founded, members) })
}

// ShareMember reports whether two lists have a member ID in common, and so are of one history.
func ShareMember(a, b []string) bool {
	return slices.ContainsFunc(a, func(id string) bool { return slices.Contains(b, id) })
}

// ListRestores returns the cluster's restores, the oldest first. A search for copies puts them into the facts.
func (c *Collector) ListRestores(ctx context.Context, f Facts) []RestoreRecord {
	return c.search.listRestores(ctx, f)
}

func (s *copySearch) listRestores(ctx context.Context, f Facts) []RestoreRecord {
	if s.restores == nil {
		return nil
	}
	return s.restores(ctx, f)
}

// rankCopies sorts f.Copies.List in the order in which a restore should choose, and marks what decides that.
func (s *copySearch) rankCopies(ctx context.Context, f *Facts) {
	f.Copies.Restores = s.listRestores(ctx, *f)
	SortCopies(f.Copies.List)
	markEmptyCopies(f)
	markDescents(f, f.Copies.Restores)
	SortCopies(f.Copies.List)
}

// markDescents sets Copy.Descent.
func markDescents(f *Facts, restores []RestoreRecord) {
	e := ancestry.Evidence{Nodes: len(f.Nodes)}
	for _, c := range f.Copies.List {
		source := RestoredSource{Revision: c.Revision, At: c.Moment()}
		if c.Condition == etcddb.Whole && !c.Empty && !f.isOfOtherCluster(c) {
			source.Members = nodeops.ListMemberIDs(c.Members)
			if n, _ := f.NodeByName(c.Node); c.Kind == etcddb.Member {
				source.Members = listRunningIDs(*f, n)
			}
		}
		e.Sources = append(e.Sources, source)
	}
	for _, n := range f.Nodes {
		if ids := listRunningIDs(*f, n); len(ids) > 0 {
			e.Running = append(e.Running, ids)
		}
	}
	for _, r := range restores {
		if f.CAsCreatedAfter(r.At) { // The cluster was set up again, perhaps with the IDs that it once had.
			continue
		}
		// The plans of earlier versions lack the source's members, but the file may still be there.
		same := slices.IndexFunc(e.Sources, func(s RestoredSource) bool { return s.Revision == r.Source.Revision && s.At.Equal(r.Source.At) })
		if len(r.Source.Members) == 0 && same >= 0 {
			r.Source.Members = e.Sources[same].Members
		}
		e.Restores = append(e.Restores, r)
	}
	for i, descent := range ancestry.Trace(e) {
		f.Copies.List[i].Descent = descent
	}
}

// listRunningIDs returns the ID of a node's member and those that it lists. It returns none for a member that has never
// served, or that has bootstrapped an empty cluster: neither shows which history had the data.
func listRunningIDs(f Facts, n nodeops.NodeFacts) (ids []string) {
	own, _ := f.Copies.Of(n.Node)
	switch {
	case own.Empty:
	case n.Endpoint.Answers && n.Endpoint.MemberID != "":
		ids = []string{n.Endpoint.MemberID}
		for _, m := range n.Endpoint.OwnMembers {
			ids = append(ids, m.ID)
		}
	case n.Log.Known() && n.Log.Term > 1 && n.Log.MemberID != "": // A bootstrap and a restore write term 1.
		ids = append(nodeops.ListMemberIDs(f.Copies.Stored[n.Node].Members), n.Log.MemberID)
	case !n.Log.Known() && own.Condition == etcddb.Whole:
		ids = nodeops.ListMemberIDs(own.Members)
	}
	return ids
}
