package etcdops

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// ChooseSaver is the member of which a snapshot is taken: a healthy one that has applied most, and not the leader, which has
// more to do.
func (f Facts) ChooseSaver() (nodeops.NodeFacts, bool) {
	var best nodeops.NodeFacts
	for _, n := range f.Nodes {
		e := n.Endpoint
		switch {
		case !e.Healthy || len(e.Alarms) > 0 && best.Node != "":
		case best.Node == "", best.Endpoint.IsLeader(), !e.IsLeader() && e.Applied > best.Endpoint.Applied:
			best = n
		}
	}
	return best, best.Node != ""
}

// HasHealthyMember reports whether Save has a member to take a snapshot of.
func (f Facts) HasHealthyMember() bool {
	_, found := f.ChooseSaver()
	return found
}

// ListSurvivors returns the nodes whose data may be worth saving while there is no quorum, the newest first.
func (f Facts) ListSurvivors() (nodes []nodeops.NodeFacts) {
	for _, n := range f.Nodes {
		own, _ := f.Copies.Of(n.Node)
		_, corrupt := f.Copies.FindCorrupt(n.Node)
		if (n.Endpoint.Answers || n.Reachable && n.Data.HasDB) && !corrupt && !own.Empty && !slices.Contains(n.Endpoint.Alarms, "CORRUPT") {
			nodes = append(nodes, n)
		}
	}
	rank := func(n nodeops.NodeFacts) int {
		if i := slices.IndexFunc(f.Copies.List, func(c Copy) bool { return c.Node == n.Node && c.IsMemberData() && c.Condition == etcddb.Whole }); i >= 0 {
			return i
		}
		return len(f.Copies.List) // It was not read, so only its WAL can tell.
	}
	slices.SortStableFunc(nodes, func(a, b nodeops.NodeFacts) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Log.Term, a.Log.Term), cmp.Compare(b.Log.Index, a.Log.Index))
	})
	return nodes
}
