package diagnosis

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// sourceChooser chooses the copy of the data from which a cluster is salvaged or restored.
type sourceChooser struct {
	facts    etcdops.Facts
	replaced replacement
	fromOwn  bool // set where it chooses a database that a member still has
}

// restoreFrom recommends to restore all nodes from a file whose data is as of a moment.
func (sc *sourceChooser) restoreFrom(node, path string, asOf time.Time, why string, pairs ...any) etcdops.Recommendation {
	pairs = append(pairs, "node", collect.DescribeNode(node), "path", path, "time", shortTime(asOf))
	r := act(nodeops.ProcedureRestore, listNodeNames(sc.facts), why, pairs...)
	r.Snapshot = nodepath.Join(node, path)
	return r
}

// salvageOrRestore recommends a salvage from the first of the intact members, unless another copy is ahead of it.
func (sc *sourceChooser) salvageOrRestore(intact []string) etcdops.Recommendation {
	first := intact[0]
	newer, objects := findNewerCopy(sc.facts, first)
	behind, args := objects > 0, []any{"behind", first, "n", objects}
	switch {
	case behind && newer.Kind != etcddb.Snapshot && slices.Contains(intact, newer.Node):
		return act(nodeops.ProcedureSalvage, []string{newer.Node}, "salvage-newer", append(args, "source", newer.Node)...)
	case behind && newer.Path != "":
		sc.fromOwn = newer.Kind == etcddb.Data
		return sc.restoreFrom(newer.Node, newer.Path, newer.Moment(), "restore-newer", args...)
	}
	return act(nodeops.ProcedureSalvage, intact[:1], "salvage", "source", first)
}

// withoutSoundMember recommends a restore. Without a verified copy, stale members and their own database files come first.
func (sc *sourceChooser) withoutSoundMember(stale []string, files []OwnDatabase) etcdops.Recommendation {
	if r, ok := sc.fromNewestCopy(); ok {
		return r
	}
	if len(stale) > 0 {
		return unsafeTo("stale-left", "nodes", stale)
	}
	if len(files) > 0 {
		sc.fromOwn = true
		var nodes []string
		for _, d := range files {
			nodes = append(nodes, d.Node)
		}
		return unsafeTo(more(nodes, "own-database", "own-databases"), "node", nodes[0], "nodes", nodes, "path", files[0].Path)
	}
	return sc.withoutVerifiedCopy()
}

// fromNewestCopy recommends to restore from the newest sound copy, where all of them are known. It
// may be the database of a member that does not start.
func (sc *sourceChooser) fromNewestCopy() (etcdops.Recommendation, bool) {
	list := sc.facts.Snapshots()
	if len(list) == 0 || list[0].Condition != etcddb.Whole || !list[0].Trusted() || list[0].Foreign {
		return etcdops.Recommendation{}, false
	}
	s, why := list[0], "restore-copy"
	if s.Kind == etcddb.Data {
		why, sc.fromOwn = "restore-own", true
	}
	return sc.restoreFrom(s.Node, s.Path, s.Time(), why, "revision", s.Revision, "unread", unreadSince(sc.facts, s.Time())), true
}

// insteadOfReplacement: their Kubernetes is put back, from the newest copy of it.
func (sc *sourceChooser) insteadOfReplacement() etcdops.Recommendation {
	c := sc.replaced.theirs
	switch {
	case sc.replaced.loss.Evidence == etcdops.LossCA:
		r := unsafeTo("replaced-lost", "since", shortTime(sc.replaced.served.Created))
		r.LacksSnapshot = true
		return r
	case c.Kind == "":
		return sc.withoutVerifiedCopy()
	}
	return sc.restoreFrom(c.Node, c.Path, c.Moment(), "replaced", "api", hasAPI(sc.facts), "unread", unreadSince(sc.facts, c.Moment()))
}

// withoutVerifiedCopy advises where only a restore helps, and no copy is both verified and trusted.
func (sc *sourceChooser) withoutVerifiedCopy() etcdops.Recommendation {
	list := sc.facts.Snapshots()
	mayServe := func(s nodeops.Snapshot) bool { return s.Usable() && !s.Foreign }
	switch {
	case slices.ContainsFunc(list, mayServe) && !sc.replaced.is:
		return act(nodeops.ProcedureRestore, listNodeNames(sc.facts), "restore-unverified")
	case sc.facts.Copies.LookedAt.IsZero() && !sc.replaced.is:
		return act(nodeops.ProcedureRestore, listNodeNames(sc.facts), "restore-unsearched")
	}
	isLocal := func(s nodeops.Snapshot) bool { return s.Node == etcdops.LocalNode }
	r := unsafeTo("no-copy", "unread", unreadSince(sc.facts, time.Time{}))
	if len(sc.facts.Copies.Unsearched) > 0 {
		r = unsafeTo("no-copy-yet", "unread", unreadSince(sc.facts, time.Time{}))
	} else if dirs := sc.facts.Copies.LocalDirs; len(dirs) > 0 && !slices.ContainsFunc(list, isLocal) {
		r = addNote(r, msg.M("local.none-left", "dirs", shortened(dirs)))
	}
	r.LacksSnapshot = true
	return r
}

// unreadSince names what may be newer than a moment, and nobody has looked into: files for which the
// time was up, and nodes and directories that could not be searched.
func unreadSince(f etcdops.Facts, at time.Time) msg.Msg {
	files := slices.Sorted(maps.Keys(f.Copies.Unseen))
	for _, c := range f.Copies.List {
		if c.Condition == etcddb.Unread && c.Doubt.Reason == "" && c.Modified.After(at) {
			files = append(files, nodepath.Join(c.Node, c.Path))
		}
	}
	files = append(files, f.Copies.ListUnsearched()...)
	if len(files) == 0 {
		return msg.Msg{}
	}
	return msg.M("diagnosis.rec.unread", "files", shortened(files))
}

// isAbandoned reports whether a source (NODE:PATH) is of a history that the members have left.
func (sc *sourceChooser) isAbandoned(source string) bool {
	return slices.ContainsFunc(sc.facts.Snapshots(), func(s nodeops.Snapshot) bool {
		return nodepath.Join(s.Node, s.Path) == source && s.Descent == etcddb.OfOther
	})
}

// addRecovery makes a restore get back the writes that no snapshot has, where the members' files may still have them.
func (sc *sourceChooser) addRecovery(r etcdops.Recommendation) etcdops.Recommendation {
	switch {
	case r.Procedure == nodeops.ProcedureRestore && sc.canReplay(r.Snapshot):
		r = addReplay(r)
	case sc.replaced.is || !sc.facts.CanRescue():
	case r.Procedure == nodeops.ProcedureRestore && sc.isAbandoned(r.Snapshot):
		r = act(nodeops.ProcedureRestore, listNodeNames(sc.facts), "rescue-abandoned", "source", r.Snapshot)
		r.Recovery, sc.fromOwn = etcdops.RecoveryRescue, false
	case r.Procedure == nodeops.ProcedureRestore:
		r = addNote(r, msg.M("recovery.rec.may-rescue"))
	case sc.fromOwn:
	case r.LacksSnapshot && len(sc.facts.Copies.Unsearched) == 0:
		r = act(nodeops.ProcedureRestore, listNodeNames(sc.facts), "rescue")
		r.Recovery, r.LacksSnapshot = etcdops.RecoveryRescue, true
	}
	return r
}

func addReplay(r etcdops.Recommendation) etcdops.Recommendation {
	r.Recovery = etcdops.RecoveryReplay
	return addNote(r, msg.M("recovery.rec.replay"))
}

func addNote(r etcdops.Recommendation, note msg.Msg) etcdops.Recommendation {
	r.Why = msg.M("diagnosis.rec.with-note", "why", r.Why, "note", note)
	return r
}

// canReplay reports whether a readable WAL or an archive continues a snapshot, which is given as NODE:PATH. The WALs of
// a cluster that has replaced the real one do not count.
func (sc *sourceChooser) canReplay(source string) bool {
	readable := sc.facts
	readable.Nodes = slices.Clone(sc.facts.Nodes)
	for i, n := range readable.Nodes {
		if !n.Log.Known() || sc.replaced.is {
			readable.Nodes[i].WAL.FirstEntry = 0
		}
	}
	return slices.ContainsFunc(sc.facts.Snapshots(), func(s nodeops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == source && readable.CanReplay(s) })
}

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
		slices.ContainsFunc(f.Nodes, func(other nodeops.NodeFacts) bool { return other.Log.SeenRevision > 1 })
}

// findNewerCopy returns the member's database or the trusted snapshot that has all that a member has, and
// how many objects it has changed since.
func findNewerCopy(f etcdops.Facts, node string) (newer etcdops.Copy, objects int) {
	own, _ := f.Copies.Of(node)
	n, _ := f.NodeByName(node)
	for _, c := range f.Copies.List {
		var to etcddb.Relation
		switch {
		case c.Reference:
			to = own.To
		case own.Reference:
			to = c.To.Turned()
		}
		usable := c.Kind != etcddb.Aside && c.Doubt.Reason == "" && (c.Kind == etcddb.Snapshot || !slices.Contains(LeftOut(f), c.Node))
		// The database of a stopped member lags behind its log, which a salvage replays.
		known := n.Endpoint.Answers || n.Log.Known() && n.Log.Index < c.Applied
		abandoned := c.Descent == etcddb.OfOther && own.Descent != etcddb.OfOther || own.Revision-c.Revision >= etcddb.Bumped
		if usable && known && !abandoned && to.Line == etcddb.Older && !to.MayHaveParted && to.Second.Count() > 0 {
			return c, to.Second.Count()
		}
	}
	return etcdops.Copy{}, 0
}

// explainSource adds to a restore or a salvage which sources are skipped, and why.
func explainSource(f etcdops.Facts, r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure != nodeops.ProcedureRestore && r.Procedure != nodeops.ProcedureSalvage && !r.Unsafe {
		return r
	}
	if later, ok := findAbandonedSource(f, r.Snapshot); ok {
		r = addNote(r, msg.M("diagnosis.rec.abandoned", "source", nodepath.Join(later.Node, later.Path)))
	}
	var sources []string
	for i, s := range f.Copies.Failed {
		sources = append(sources, strings.TrimSuffix(nodepath.Join(s.Node, s.Path), ":"))
		if i+1 == len(f.Copies.Failed) || f.Copies.Failed[i+1].Run != s.Run {
			r = addNote(r, msg.M("diagnosis.rec.failed-source", "sources", shortened(sources), "run", s.Run))
			sources = nil
		}
	}
	return r
}

// findAbandonedSource returns a source that is later than the chosen one (NODE:PATH), and was passed over for its history.
func findAbandonedSource(f etcdops.Facts, chosen string) (nodeops.Snapshot, bool) {
	list := f.Snapshots()
	at := slices.IndexFunc(list, func(s nodeops.Snapshot) bool { return nodepath.Join(s.Node, s.Path) == chosen })
	return lists.Find(list[at+1:], func(s nodeops.Snapshot) bool {
		return at >= 0 && s.Descent == etcddb.OfOther && s.Trusted() && cmp.Or(s.Time().Compare(list[at].Time()), cmp.Compare(s.Revision, list[at].Revision)) > 0
	})
}
