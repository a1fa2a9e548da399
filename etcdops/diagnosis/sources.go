package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// PassedOver reports whether a member is no source for a salvage: it failed one, or its history is a prefix
// of another copy's.
func PassedOver(f etcdops.Facts, node string) bool {
	_, objects := findNewerCopy(f, node)
	return objects > 0 || isBootstrappedAnew(f, node) || f.Copies.FailedSalvage(node)
}

// isBootstrappedAnew reports whether a member has never had a write, while another node's WAL shows that the cluster has.
// Its data is intact, and its IDs are the old ones.
func isBootstrappedAnew(f etcdops.Facts, node string) bool {
	own, _ := f.Copies.Of(node)
	n, _ := f.NodeByName(node)
	return max(own.Revision, n.Endpoint.Revision) == 1 && !n.Endpoint.Healthy && n.Log.Term <= 1 &&
		slices.ContainsFunc(f.Nodes, func(other etcdops.NodeFacts) bool { return other.Log.SeenRevision > 1 })
}

// findNewerCopy returns the member's database or the trusted snapshot that has all that a member has, and
// how many objects it has changed since.
func findNewerCopy(f etcdops.Facts, node string) (newer etcdops.Copy, objects int) {
	own, _ := f.Copies.Of(node)
	n, _ := f.NodeByName(node)
	for _, c := range f.Copies.List {
		var to history.Relation
		switch {
		case c.Reference:
			to = own.To
		case own.Reference:
			to = c.To.Turned()
		}
		usable := c.Kind != history.Aside && c.Doubt.Reason == "" && (c.Kind == history.Snapshot || !slices.Contains(LeftOut(f), c.Node))
		// The database of a stopped member lags behind its log, which a salvage replays.
		known := n.Endpoint.Answers || n.Log.Known() && n.Log.Index < c.Applied
		abandoned := own.Revision-c.Revision >= history.Bumped
		if usable && known && !abandoned && to.Line == history.Older && !to.MayHaveParted && to.Second.Count() > 0 {
			return c, to.Second.Count()
		}
	}
	return etcdops.Copy{}, 0
}

// salvageOrRestore recommends a salvage from the first of the intact members, unless another copy is ahead of it.
func (j *judge) salvageOrRestore(intact []string) etcdops.Recommendation {
	first := intact[0]
	newer, objects := findNewerCopy(j.f, first)
	behind, args := objects > 0, []any{"behind", first, "n", objects}
	switch {
	case behind && newer.Kind != history.Snapshot && slices.Contains(intact, newer.Node):
		return act(etcdops.ProcedureSalvage, []string{newer.Node}, "salvage-newer", append(args, "source", newer.Node)...)
	case behind && newer.Path != "":
		j.fromOwn = newer.Kind == history.Data
		r := act(etcdops.ProcedureRestore, j.nodeNames(), "restore-newer", append(args, "node", etcdops.DescribeNode(newer.Node), "path", newer.Path, "time", shortTime(newer.Moment()))...)
		r.Snapshot = nodepath.Join(newer.Node, newer.Path)
		return r
	}
	return act(etcdops.ProcedureSalvage, intact[:1], "salvage", "source", first)
}

// avoidFailedSalvage leaves the choice to the operator where the member that is ahead has failed a salvage.
func (j *judge) avoidFailedSalvage(r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure == etcdops.ProcedureSalvage && j.f.Copies.FailedSalvage(r.Nodes[0]) {
		return unsafeTo("failed-ahead", "node", r.Nodes[0])
	}
	return r
}

// explainSource adds to a restore or a salvage which sources are skipped, and why.
func (j *judge) explainSource(r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure != etcdops.ProcedureRestore && r.Procedure != etcdops.ProcedureSalvage && !r.Unsafe {
		return r
	}
	add := func(note msg.Msg) { r.Why = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", note) }
	if replaced, ok := findReplacedState(j.f, r.Snapshot); ok {
		add(msg.M("diagnosis.rec.restored-since", "source", nodepath.Join(replaced.Node, replaced.Path)))
	}
	var sources []string
	for i, s := range j.f.Copies.Failed {
		sources = append(sources, strings.TrimSuffix(nodepath.Join(s.Node, s.Path), ":"))
		if i+1 == len(j.f.Copies.Failed) || j.f.Copies.Failed[i+1].Run != s.Run {
			add(msg.M("diagnosis.rec.failed-source", "sources", shortened(sources), "run", s.Run))
			sources = nil
		}
	}
	return r
}

// findReplacedState returns a copy that looks newer by its leases than the chosen one (NODE:PATH), which was restored since.
func findReplacedState(f etcdops.Facts, chosen string) (etcdops.Snapshot, bool) {
	list := f.Snapshots()
	at := slices.IndexFunc(list, func(s etcdops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == chosen && !s.WrittenAt.IsZero() })
	if at < 0 {
		return etcdops.Snapshot{}, false
	}
	for _, s := range list[at+1:] {
		if s.Condition == history.Whole && s.AsOf.After(list[at].AsOf) {
			return s, true
		}
	}
	return etcdops.Snapshot{}, false
}
