package collect

import (
	"context"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

// compareCopies compares the copies that matter with the reference.
func (s *copySearch) compareCopies(ctx context.Context, f *etcdops.Facts) {
	list := f.Copies.List
	at := referenceAt(f, list)
	if at < 0 {
		return
	}
	list[at].Reference = true
	if chosen := toCompare(f, list, at, s.compareFiles.Load()); len(chosen) > 1 {
		s.reader.compareChosen(ctx, f, chosen)
	}
}

// CompareCopy compares one more copy with the reference. A search compares the newest ones only, and somebody may
// choose an older one. One that the search had no time for only gets the content that its inspection has found.
func (c *Collector) CompareCopy(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts {
	return c.search.compareOne(ctx, c.search.addInspected(ctx, f, node, path), node, path)
}

func (s *copySearch) compareOne(ctx context.Context, f etcdops.Facts, node, path string) etcdops.Facts {
	list := slices.Clone(f.Copies.List)
	reference := slices.IndexFunc(list, func(one etcdops.Copy) bool { return one.Reference })
	at := slices.IndexFunc(list, func(one etcdops.Copy) bool {
		return one.Node == node && one.Path == path && !one.Reference && one.Condition == etcddb.Whole && one.To.Line == etcddb.Unknown && !isSlowToCompare(one)
	})
	if reference < 0 || at < 0 {
		return f
	}
	f.Copies.List = list
	s.reader.compareChosen(ctx, &f, []int{reference, at})
	s.update(f.Copies)
	return f
}

// compareChosen compares some copies, by their places in the list, with the first of them.
func (r copyReader) compareChosen(ctx context.Context, f *etcdops.Facts, chosen []int) {
	list := f.Copies.List
	defer compareTwins(list)
	if chosen = r.access.reuseComparisons(list, chosen); len(chosen) == 1 || list[chosen[0]].ReadLate { // reading the reference takes its time
		return
	}
	indexes := make([]etcddb.Index, len(chosen))
	remote.Each(chosen, func(i, which int) (err error) {
		indexes[i], err = r.indexOf(ctx, f, list[which])
		return err
	})
	r.catchUpReference(ctx, f, list[chosen[0]], indexes)
	past := pastStates{clients: r.clients, facts: f, listed: map[pastState]etcddb.Index{}}
	for i, which := range chosen[1:] {
		to := etcddb.Compare(indexes[i+1], indexes[0])
		if to.Line == etcddb.Parted {
			// Where the values cannot be read, the revisions decide.
			_ = r.digestValues(ctx, f, list[which], indexes[i+1], listSuspects(indexes[i+1], indexes[0]))
			_ = r.digestValues(ctx, f, list[chosen[0]], indexes[0], listSuspects(indexes[0], indexes[i+1]))
			to = etcddb.Compare(indexes[i+1], indexes[0])
		}
		if a, b := list[which], list[chosen[0]]; a.Empty != b.Empty && a.Kubernetes.Known() != b.Kubernetes.Known() && min(a.Revision, b.Revision) > 1 {
			to = etcddb.Relation{Line: etcddb.Foreign} // without kube-system there is no UID that says so
		}
		if to.MayHaveParted || list[which].IsMemberData() && (to.Line == etcddb.Parted || to.Absent.Count() > 0) {
			common := min(indexes[i+1].Revision, indexes[0].Revision)
			to = etcddb.CompareStates(past.list(ctx, list[which], indexes[i+1], common), past.list(ctx, list[chosen[0]], indexes[0], common))
		}
		for _, keys := range [][]string{to.First.Objects, to.Second.Objects, to.Absent.Objects} {
			for k := range keys {
				keys[k] = remote.Clean(keys[k])
			}
		}
		list[which].To = to
		list[which].Edits = r.findEdits(ctx, f, list[which], list[chosen[0]], indexes[i+1], indexes[0])
		if to.Line != etcddb.Foreign && to.Line != etcddb.Unknown {
			list[which].Instead = objects.Diff(indexes[0], indexes[i+1]).Count()
		}
	}
}

// catchUpReference reads a serving reference, the first of the indexes, again if another copy has a later revision.
// Otherwise the writes between two reads would look like data that only one member has.
func (r copyReader) catchUpReference(ctx context.Context, f *etcdops.Facts, reference etcdops.Copy, indexes []etcddb.Index) {
	isLater := func(x etcddb.Index) bool { return x.Revision > indexes[0].Revision }
	n, _ := f.NodeByName(reference.Node)
	if reference.Kind != etcddb.Member || !n.Endpoint.Healthy || indexes[0].Revision == 0 || !slices.ContainsFunc(indexes, isLater) {
		return
	}
	e, err := r.clients.endpointOf(n)
	if err != nil {
		return
	}
	// A linearizable read waits for all that any member has applied. Without one, the later index is still the better.
	_ = e.call(ctx, askTimeout, func(ctx context.Context) error {
		_, err := e.kv.Get(ctx, "health")
		return err //nolint:wrapcheck // It is ignored.
	})
	if x, err := e.index(ctx, indexLimit, reference.Kubernetes); err == nil {
		indexes[0] = x
	}
}

// pastStates lists the keys of running members at earlier revisions. The current keys alone do not tell a key
// that was deleted from one that the member never had.
type pastStates struct {
	clients *clientPool
	facts   *etcdops.Facts
	listed  map[pastState]etcddb.Index
}

type pastState struct {
	node     string
	revision int64
}

// list returns the current index of a copy and, for a running member, its index at a revision, or at the
// oldest one that is not compacted.
func (p pastStates) list(ctx context.Context, of etcdops.Copy, current etcddb.Index, revision int64) []etcddb.Index {
	at := pastState{of.Node, max(revision, of.Compacted)}
	if of.Kind != etcddb.Member || at.revision >= current.Revision {
		return []etcddb.Index{current}
	}
	if _, ok := p.listed[at]; !ok {
		n, _ := p.facts.NodeByName(of.Node)
		e, err := p.clients.endpointOf(n)
		if err != nil {
			return []etcddb.Index{current}
		}
		readable, err := e.findReadable(ctx, indexLimit, at.revision, current.Revision)
		if err != nil || readable == current.Revision {
			return []etcddb.Index{current}
		}
		x, err := e.indexAt(ctx, indexLimit, of.Kubernetes, readable)
		if err != nil { // compacted meanwhile: the comparison says what it cannot tell
			return []etcddb.Index{current}
		}
		p.listed[at] = x
	}
	return []etcddb.Index{current, p.listed[at]}
}

// toCompare chooses the reference, the members and the newest of the others. Members that have said
// that they hold what the reference holds are not read for it.
func toCompare(f *etcdops.Facts, list []etcdops.Copy, reference int, compareFiles bool) []int {
	chosen, others := []int{reference}, 0
	if n, _ := f.NodeByName(list[reference].Node); !compareFiles && list[reference].Kind == etcddb.Member && n.Endpoint.Healthy {
		others = mostCompared // a quorum serves: nobody restores from a file
	}
	for i, one := range list {
		switch {
		case i == reference:
		case sameHash(f, one, list[reference]):
			list[i].To.Line = etcddb.Same
		case one.Condition != etcddb.Whole, one.ReadLate, isSlowToCompare(one) && !isSlowToCompare(list[reference]), !one.IsMemberData() && others == mostCompared:
		default:
			if !one.IsMemberData() {
				others++
			}
			chosen = append(chosen, i)
		}
	}
	return chosen
}

// compareTwins says of copies that were not compared what is known of others with the same in them:
// one snapshot often lies on several nodes.
func compareTwins(list []etcdops.Copy) {
	for i, one := range list {
		if one.Reference || one.IsMemberData() || one.Condition != etcddb.Whole || one.To.Line != etcddb.Unknown {
			continue
		}
		for _, twin := range list {
			if !holdsAs(one, twin) {
				continue
			}
			if twin.Reference {
				list[i].To.Line = etcddb.Same
				break
			}
			if twin.To.Line != etcddb.Unknown {
				list[i].To, list[i].Instead = twin.To, twin.Instead
				break
			}
		}
	}
}

// holdsAs reports whether two copies say the same of what is in them.
func holdsAs(c etcdops.Copy, d etcdops.Copy) bool {
	return c.Kubernetes == d.Kubernetes && c.Revision == d.Revision && c.Keys == d.Keys && c.Applied == d.Applied && c.Term == d.Term
}

// sameHash reports whether two members have said that they hold the same: nothing is left to compare.
func sameHash(f *etcdops.Facts, a, b etcdops.Copy) bool {
	m, _ := f.NodeByName(a.Node)
	n, _ := f.NodeByName(b.Node)
	return a.Kind == etcddb.Member && b.Kind == etcddb.Member && m.Endpoint.Hash != "" &&
		m.Endpoint.Hash == n.Endpoint.Hash && m.Endpoint.ClusterID == n.Endpoint.ClusterID
}

// referenceAt is the copy with which the others are compared: what most of the healthy members
// serve, unless a restore has left them behind, or else the newest of this cluster.
func referenceAt(f *etcdops.Facts, list []etcdops.Copy) int {
	clusters, alike := map[string]int{}, map[string]int{}
	for _, n := range f.Nodes {
		weight := len(f.Nodes) // One member of the restored cluster outweighs all that it has left behind.
		if f.IsLeftBehind(n.Node) {
			weight = 1
		}
		if e := n.Endpoint; e.Healthy {
			clusters[e.ClusterID] += weight
			alike[e.ClusterID+e.Hash] += weight
		}
	}
	best, most := -1, [2]int{}
	for i, c := range list {
		n, _ := f.NodeByName(c.Node)
		e := n.Endpoint
		// The cluster comes first, because a member may have failed to give its hash.
		if weight := [2]int{clusters[e.ClusterID], alike[e.ClusterID+e.Hash]}; c.Kind == etcddb.Member && e.Healthy && slices.Compare(weight[:], most[:]) > 0 {
			best, most = i, weight
		}
	}
	if best >= 0 {
		return best
	}
	canServe := func(c etcdops.Copy) bool {
		return c.Condition == etcddb.Whole && !c.Empty && !isSlowToCompare(c) && !f.IsOfOtherCluster(c)
	}
	if i := slices.IndexFunc(list, canServe); i >= 0 {
		return i
	}
	return slices.IndexFunc(list, func(c etcdops.Copy) bool { return c.Condition == etcddb.Whole })
}
