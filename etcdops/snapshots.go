package etcdops

import (
	"maps"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// Snapshots is what a restore could start from, on all nodes, in the order of SortSnapshots. Where
// the copies of the data were looked for these are all of them: also data that somebody set
// aside, and the databases of members that are down.
func (f Facts) Snapshots() []nodeops.Snapshot {
	var all []nodeops.Snapshot
	for _, n := range f.Nodes {
		all = append(all, f.Copies.ListMissed(n)...)
	}
	for _, c := range f.Copies.List {
		empty := c.Empty || c.Condition == etcddb.Whole && c.Keys == 0 // a member that was started without its data leaves one
		if c.Kind != etcddb.Member && !empty {
			s := c.ToSnapshot()
			s.Foreign = f.IsOfOtherCluster(c)
			all = append(all, s)
		}
	}
	for i, s := range all {
		if _, failed := f.Copies.FindFailure(s.Node, s.Path); failed {
			all[i].Condition = etcddb.Damaged
		}
	}
	nodeops.SortSnapshots(all)
	return all
}

// ListMissed returns the snapshots that the probe saw on a node, and the search did not get to.
func (c CopiesFacts) ListMissed(n nodeops.NodeFacts) []nodeops.Snapshot {
	if _, unseen := c.Unseen[n.Node]; !c.LookedAt.IsZero() && !unseen && len(c.Unsearched[n.Node]) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.Snapshots), func(s nodeops.Snapshot) bool { return c.Has(n.Node, s.Path) })
}

// Has reports whether the search found a file.
func (c CopiesFacts) Has(node, path string) bool {
	return slices.ContainsFunc(c.List, func(one Copy) bool { return one.Node == node && one.Path == path })
}

// ListHolders returns the reachable nodes on which a backup with this path was found.
func (f Facts) ListHolders(path string) []string {
	var nodes []string
	for _, n := range f.Nodes {
		listed := slices.ContainsFunc(n.Snapshots, func(s nodeops.Snapshot) bool { return s.Path == path })
		if n.Reachable && (listed || f.Copies.Has(n.Node, path)) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// ListUnsearched returns the directories in which the search is incomplete, as NODE:DIR.
func (c CopiesFacts) ListUnsearched() []string {
	var all []string
	for _, node := range slices.Sorted(maps.Keys(c.Unsearched)) {
		for _, dir := range c.Unsearched[node] {
			all = append(all, nodepath.Join(node, dir))
		}
	}
	return all
}

// mostUnsearchedShown keeps the message short. The likeliest directories of a node come first.
const mostUnsearchedShown = 5

// ExplainNoSnapshot says why Snapshots is empty. Only the search of `snapshot list` shows that there is none.
func (f Facts) ExplainNoSnapshot() msg.Msg {
	switch dirs := f.Copies.ListUnsearched(); {
	case len(dirs) > 0:
		if len(dirs) > mostUnsearchedShown {
			dirs = append(dirs[:mostUnsearchedShown], "…")
		}
		return msg.M("copies.incomplete", "dirs", dirs)
	case f.Copies.LookedAt.IsZero() || len(f.Copies.Unseen) > 0:
		dirs = slices.Clone(f.Config.SnapshotDirs)
		for _, n := range f.Nodes {
			if dir := n.Distro.SnapshotDir; dir != "" && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
		return msg.M("copies.unsearched", "dirs", dirs)
	case slices.ContainsFunc(f.Copies.List, func(c Copy) bool { return c.Kind == etcddb.Snapshot }):
		return msg.M("copies.only-empty")
	}
	return msg.M("cmd.diagnose.no-snapshots")
}

// ToSnapshot returns the backup that the search has found, with how it compares to the newest data.
func (c Copy) ToSnapshot() nodeops.Snapshot {
	s := nodeops.NewSnapshot(c.Node, c.Path)
	nodeops.ApplyCopy(&s, c.Copy)
	s.Doubt, s.Lacks, s.Descent = nodeops.SnapshotDoubt(c.Doubt), c.To.Second, c.Descent
	s.Lacks.Changes = c.To.CountMissing()
	return s
}
