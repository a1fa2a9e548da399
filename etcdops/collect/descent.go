package collect

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// UseRestores tells the collector how to list the cluster's earlier restores, the oldest first.
func (c *Collector) UseRestores(list func(context.Context, etcdops.Facts) []ancestry.Restore) {
	c.search.restores = list
}

// ListRestores returns the cluster's restores, the oldest first. A search for copies puts them into the facts.
func (c *Collector) ListRestores(ctx context.Context, f etcdops.Facts) []ancestry.Restore {
	return c.search.listRestores(ctx, f)
}

func (s *copySearch) listRestores(ctx context.Context, f etcdops.Facts) []ancestry.Restore {
	if s.restores == nil {
		return nil
	}
	return s.restores(ctx, f)
}

// rankCopies sorts f.Copies.List in the order in which a restore should choose, and marks what decides that.
func (s *copySearch) rankCopies(ctx context.Context, f *etcdops.Facts) {
	f.Copies.Restores = s.listRestores(ctx, *f)
	etcdops.SortCopies(f.Copies.List)
	markEmptyCopies(f)
	markDescents(f, f.Copies.Restores)
	etcdops.SortCopies(f.Copies.List)
}

// markDescents sets Copy.Descent.
func markDescents(f *etcdops.Facts, restores []ancestry.Restore) {
	e := ancestry.Evidence{Nodes: len(f.Nodes)}
	for _, c := range f.Copies.List {
		source := ancestry.Source{Revision: c.Revision, At: c.Moment()}
		if c.Condition == etcddb.Whole && !c.Empty && !f.IsOfOtherCluster(c) {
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
		same := slices.IndexFunc(e.Sources, func(s ancestry.Source) bool { return s.Revision == r.Source.Revision && s.At.Equal(r.Source.At) })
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
func listRunningIDs(f etcdops.Facts, n nodeops.NodeFacts) (ids []string) {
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

// markEmptyCopies sets Copy.Empty. It goes from the oldest copy to the newest, since an empty one is evidence against none.
func markEmptyCopies(f *etcdops.Facts) {
	list := f.Copies.List
	lastUsed := map[string]time.Time{}
	for _, c := range list {
		lastUsed[c.Kubernetes.UID] = nodeops.Latest(lastUsed[c.Kubernetes.UID], c.Moment())
	}
	for i, c := range slices.Backward(list) {
		if n, _ := f.NodeByName(c.Node); c.Kind == etcddb.Member {
			list[i].Empty = f.FindLoss(n.Endpoint).Evidence != ""
		} else if c.Condition == etcddb.Whole {
			list[i].Empty = c.Keys == 0 || f.FindLossSince(c.Kubernetes, lastUsed[c.Kubernetes.UID]).Evidence != "" && !f.IsOfOtherCluster(c)
		}
	}
}
