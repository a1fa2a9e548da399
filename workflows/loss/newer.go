package loss

import (
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// NewerDataExists is the one rule for every procedure that sets data aside: what has
// changes that the data which stay lack is named, and goes only when a phrase is typed. stays is the
// copy that stays, goes are the nodes whose data are set aside.
func NewerDataExists(in *planning.Input, stays func(etcdops.Facts) (etcdops.Copy, bool), goes []string) guard.Rule {
	return guard.Rule{ID: NewerDataID, Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		said, compared, unread := map[Fate]msg.Msg{}, 0, []string(nil)
		for _, node := range goes {
			switch how, own, r := FateOf(in, f, stays, node); how {
			case GoesAlone:
				return guard.BlockOverridable(explainLoss(in, f, own, r)).WithFact("%s", keysOf(r.First))
			case GoesUnread:
				unread = append(unread, node)
				said[how] = DescribeUnread(f, unread)
			case GoesForeign:
				said[how] = msg.M("guard.newer-data-exists.foreign", "node", node)
			case GoesPerhaps:
				if r.MayHaveParted {
					return guard.BlockOverridable(msg.M("guard.newer-data-exists.unproved", "node", node, "n", r.Absent.Count(), "objects", ObjectNames(r.Absent))).WithFact("%s", keysOf(r.Absent))
				}
				said[how] = msg.M("guard.newer-data-exists.absent", "node", node, "n", r.Absent.Count(), "objects", ObjectNames(r.Absent))
			case goesHeld:
				said[how] = msg.M("guard.newer-data-exists.majority")
			case GoesCovered:
				compared++
			case NothingGoes:
			}
		}
		for _, how := range []Fate{GoesUnread, GoesForeign, GoesPerhaps} {
			if m, ok := said[how]; ok {
				return guard.Warn(m)
			}
		}
		if m, ok := said[goesHeld]; ok {
			return guard.Pass(m)
		}
		if compared == 0 {
			return guard.Pass(msg.M("guard.newer-data-exists.none"))
		}
		return guard.Pass(msg.M("guard.newer-data-exists.compared", "n", compared))
	}}
}

// DescribeUnread returns the warning for nodes whose data could not be compared. It gives a reason only if that holds for
// every node that it names, and names wiped nodes only if there are no others.
func DescribeUnread(f etcdops.Facts, nodes []string) msg.Msg {
	var withData []string
	var why any
	for _, node := range nodes {
		own, _ := f.Copies.Of(node)
		if IsWiped(query.Node(f, node), own) {
			continue
		}
		if reason := whyUnread(f, node, own); len(withData) == 0 {
			why = reason
		} else if !reflect.DeepEqual(why, reason) {
			why = ""
		}
		withData = append(withData, node)
	}
	if len(withData) == 0 {
		return msg.M("guard.newer-data-exists.unread", "node", nodes, "why", msg.M("guard.newer-data-exists.wiped"), "wiped", true)
	}
	return msg.M("guard.newer-data-exists.unread", "node", withData, "why", why)
}

// whyUnread says why the data of a node could not be compared; empty where nobody knows.
func whyUnread(f etcdops.Facts, node string, own etcdops.Copy) any {
	// Not copies.state.*: in Russian those agree with "snapshot", not with "data".
	if own.Condition == etcddb.Torn {
		return msg.M("guard.newer-data-exists.torn")
	}
	if own.Condition == etcddb.Damaged {
		return msg.M("guard.newer-data-exists.damaged")
	}
	return f.Copies.Unseen[node]
}

// IsWiped reports whether a node has only what a failed start leaves in an empty data directory: no WAL, and a database
// without a bucket for keys.
func IsWiped(n nodeops.NodeFacts, own etcdops.Copy) bool {
	return !n.WAL.HasWAL && own.Unreadable != nil && own.Unreadable.Cause == backupfile.CauseOtherBolt
}

// Fate is what it means that the data of a node are set aside.
type Fate int

const (
	NothingGoes Fate = iota // there are none, or they are what stays
	GoesCovered             // all of it is in what stays
	goesHeld                // a healthy majority has every write that it has acknowledged
	GoesPerhaps             // some of it is not there any more: deleted since, or lost
	GoesForeign             // it is of another Kubernetes
	GoesUnread              // it could not be compared
	GoesAlone               // it has what nothing else has
)

// FateOf compares a node's data with those that stay. A rejoin's reference may be a member of another cluster, and
// agreeing with that proves nothing.
func FateOf(in *planning.Input, f etcdops.Facts, stays func(etcdops.Facts) (etcdops.Copy, bool), node string) (Fate, etcdops.Copy, etcddb.Relation) {
	how, own, r := compareWithKept(in, f, stays, node)
	keep, _ := stays(f)
	agrees := how == GoesCovered || how == goesHeld || isSameCopy(own, keep)
	if agrees && in.Request.Procedure == nodeops.ProcedureRejoin && isInWrongCluster(in.Verdict, keep) {
		return GoesUnread, own, r
	}
	return how, own, r
}

func isInWrongCluster(v etcdops.Verdict, c etcdops.Copy) bool {
	holder, _ := v.MemberOn(c.Node)
	return c.Kind == etcddb.Member && holder.State == nodeops.StateWrongCluster
}

func compareWithKept(in *planning.Input, f etcdops.Facts, stays func(etcdops.Facts) (etcdops.Copy, bool), node string) (Fate, etcdops.Copy, etcddb.Relation) {
	n, _ := f.NodeByName(node)
	keep, known := stays(f)
	own, found := f.Copies.Of(node)
	if !found || !known {
		if n.Data.HasDB || n.Endpoint.Answers {
			return GoesUnread, own, etcddb.Relation{}
		}
		return NothingGoes, own, etcddb.Relation{}
	}
	switch r := relation(own, keep); {
	case isSameCopy(own, keep):
		return NothingGoes, own, r
	case r.Loses() && r.First.Count() > 0:
		return GoesAlone, own, r
	case anotherKubernetes(own, r):
		return GoesForeign, own, r
	case r.Line == etcddb.Unknown && isReplayed(in, n):
		return GoesCovered, own, r
	case isInconclusive(r) && isHeldByMajority(in, n, own):
		return goesHeld, own, r
	case r.Line == etcddb.Unknown:
		return GoesUnread, own, r
	case r.Line == etcddb.Older && r.Absent.Count() > 0:
		return GoesPerhaps, own, r
	default:
		return GoesCovered, own, r
	}
}

func isSameCopy(a, b etcdops.Copy) bool { return a.Node == b.Node && a.Path == b.Path }

// LostWith says what the cluster loses with the data that a plan sets aside, and where nobody knows.
func LostWith(in *planning.Input, stays func(etcdops.Facts) (etcdops.Copy, bool), goes []string) []msg.Msg {
	var lost []msg.Msg
	told := map[string]bool{}
	for _, node := range goes {
		args := []any{"node", node, "aside", in.AsidePath(node)}
		switch how, own, r := FateOf(in, in.Facts, stays, node); how {
		case GoesAlone:
			id := "lost.newer"
			if told[keysOf(r.First)] {
				id += ".same"
			}
			told[keysOf(r.First)] = true
			lost = append(lost, msg.M(id, append(args, "member", in.Label(node), "n", r.First.Count(), "objects", ObjectNames(r.First), "all", allObjects(r.First))...))
		case GoesForeign:
			lost = append(lost, msg.M("lost.foreign", args...))
		case GoesPerhaps:
			lost = append(lost, msg.M("lost.absent", append(args, "n", r.Absent.Count(), "objects", ObjectNames(r.Absent), "all", allObjects(r.Absent))...))
		case GoesUnread:
			if IsWiped(in.Node(node), own) {
				lost = append(lost, msg.M("lost.wiped", "node", node))
				continue
			}
			lost = append(lost, msg.M("lost.unread", append(args, "member", in.Label(node))...))
		case NothingGoes, GoesCovered, goesHeld:
		}
	}
	return lost
}

// anotherKubernetes reports whether a copy is of another Kubernetes than the one that stays: nothing in it
// can be compared. An empty database is of none.
func anotherKubernetes(c etcdops.Copy, r etcddb.Relation) bool {
	return r.Line == etcddb.Foreign && (c.Kubernetes.Known() || c.Kubernetes.Orphaned || c.Kubernetes.Absent && c.Revision > 1)
}

// relation says how one copy lies to another. All were compared with the reference alone.
func relation(a, b etcdops.Copy) etcddb.Relation {
	switch {
	case b.Reference:
		return a.CompareEdits()
	case a.Reference:
		return b.CompareEdits().Turned()
	case a.To.Line == etcddb.Same || a.To.Line == etcddb.Older: // the reference has all of it
		return b.CompareEdits().Turned()
	}
	return etcddb.Relation{}
}

// explainLoss returns what goes with a copy.
func explainLoss(in *planning.Input, f etcdops.Facts, c etcdops.Copy, r etcddb.Relation) msg.Msg {
	member := in.Label(c.Node)
	args := []any{"member", member, "node", c.Node, "n", r.First.Count(), "changes", r.First.Changes, "objects", ObjectNames(r.First)}
	if r.Since.IsZero() {
		return msg.M("guard.newer-data-exists.lost", args...)
	}
	return msg.M("guard.newer-data-exists.lost-since", append(args, "since", TimeOfDay(r.Since, f.CollectedAt))...)
}

// Named is how many objects a sentence names.
const Named = 4

// ObjectNames returns the first objects, as people call them: "ConfigMap default/settings".
func ObjectNames(o etcddb.Only) []string { return firstObjects(o, Named) }

// allObjects are those that the comparison has kept by name, for a report.
func allObjects(o etcddb.Only) []string { return firstObjects(o, len(o.Objects)) }

func firstObjects(o etcddb.Only, n int) []string {
	var names []string
	for _, key := range o.Objects[:min(n, len(o.Objects))] {
		names = append(names, formatKey(key))
	}
	if o.Count() > n {
		names = append(names, "…")
	}
	return names
}

// formatKey returns the name of a key's object, or the key if it has none.
func formatKey(key string) string {
	short := nodeops.ShortKey(key)
	if o, ok := kubeobject.Of(strings.TrimSuffix(key, "/"+short), key); ok {
		return o.String()
	}
	return short
}

func keysOf(o etcddb.Only) string {
	return strings.Join(o.Objects, " ")
}

// Served is what the healthy members have: it stays where one member is replaced.
func Served(f etcdops.Facts) (etcdops.Copy, bool) { return f.Copies.Reference() }

// OfNode is the copy of a node's member.
func OfNode(node string) func(etcdops.Facts) (etcdops.Copy, bool) {
	return func(f etcdops.Facts) (etcdops.Copy, bool) { return f.Copies.Of(node) }
}

// FromFile is the copy that is a file on a node.
func FromFile(node, path string) func(etcdops.Facts) (etcdops.Copy, bool) {
	return func(f etcdops.Facts) (etcdops.Copy, bool) { return query.FindFile(f.Copies, node, path) }
}

// SetsAside reports whether a procedure sets data of members aside, so that all copies
// have to be known before.
func SetsAside(p nodeops.Procedure) bool {
	return planning.Replaces(p) || p == nodeops.ProcedureRejoin
}

// NewerThanSnapshot is newerDataExists for a restore. Where the chosen file could not be compared, its
// revision says less: a member that goes further, or of which nobody knows how far it goes, is worth
// more than a snapshot.
func NewerThanSnapshot(in *planning.Input) guard.Rule {
	return guard.Rule{ID: NewerDataID, Evaluate: func(f etcdops.Facts, v etcdops.Verdict) guard.Result {
		if c, ok := in.ChosenCopy(f); ok && (c.Reference || c.To.Line != etcddb.Unknown) {
			said := NewerDataExists(in, in.ChosenCopy, lists.Without(query.NodeNames(f), in.Gone())).Evaluate(f, v)
			unsure := said.Status == engine.Warn
			if rest := newerByRevision(in, f, selectUncompared(in, f, v)); unsure && rest.Status != engine.Pass {
				said = rest
			}
			newer, known := newerFile(f, c)
			file := msg.M("guard.newer-data-exists.file", "node", collect.DescribeNode(newer.Node), "path", newer.Path, "n", c.To.CountMissing(),
				"arguments", FormatRestoreArguments(in, newer))
			switch {
			case known && said.Status == engine.Pass:
				return guard.Warn(file)
			case known && unsure:
				said.Reason = msg.M("guard.newer-data-exists.both", "file", file, "members", said.Reason)
			}
			return said
		}
		return newerByRevision(in, f, v)
	}}
}

// FormatRestoreArguments returns the arguments of `novatui restore` for another source, with the request's options. There
// are none after --until: a source that is newer than that point cannot be replayed up to it.
func FormatRestoreArguments(in *planning.Input, source etcdops.Copy) string {
	r := in.Request
	if r.Replay.Discarded != nil || !r.Replay.Moment.IsZero() {
		return ""
	}
	name := nodepath.Join(source.Node, source.Path)
	if source.Node == etcdops.LocalNode {
		name = source.Path
	}
	words := []string{remote.Quote(name)}
	for _, node := range in.Gone() {
		words = append(words, "--gone", remote.Quote(node))
	}
	return strings.Join(words, " ")
}

// selectUncompared limits a verdict to the members whose data was neither compared with the chosen snapshot nor found
// corrupt, such as a database that is too large for the search.
func selectUncompared(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) etcdops.Verdict {
	isSettled := func(node string) bool {
		how, _, _ := FateOf(in, f, in.ChosenCopy, node)
		_, corrupt := f.Copies.FindCorrupt(node)
		return how != GoesUnread || corrupt
	}
	v.Members = slices.DeleteFunc(slices.Clone(v.Members), func(m etcdops.MemberVerdict) bool { return isSettled(m.Node) })
	v.Causes = slices.DeleteFunc(slices.Clone(v.Causes), func(c etcdops.Cause) bool { return isSettled(c.Node) })
	return v
}

// newerFile is the newest copy, where that is a file with changes that the chosen one lacks. It stays
// where it is, so that choosing an older one is no loss.
func newerFile(f etcdops.Facts, chosen etcdops.Copy) (etcdops.Copy, bool) {
	newest, known := f.Copies.Reference()
	return newest, known && newest.Doubt.Reason == "" && chosen.To.Second.Changes > 0 &&
		(newest.Kind == etcddb.Snapshot || newest.Kind == etcddb.Aside)
}

func newerByRevision(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) guard.Result {
	var revision int64 // It stays 0 without a snapshot, and for one that could not be read.
	if len(in.Snapshots) > 0 {
		revision = in.Snapshots[0].Revision
	}
	for _, m := range v.Members {
		n, _ := f.NodeByName(m.Node)
		if m.State == nodeops.StateWrongCluster && m.SoundKnown && !m.Sound {
			continue // what it serves is worth nothing here
		}
		if n.Endpoint.Answers && revision == 0 {
			return guard.BlockOverridable(msg.M("guard.newer-data-exists.any", "member", m.Member.Name, "node", m.Node))
		}
		if n.Endpoint.Answers && n.Endpoint.Revision > revision {
			return guard.BlockOverridable(msg.M("guard.newer-data-exists.live", "member", m.Member.Name, "node", m.Node, "ahead", n.Endpoint.Revision-revision)).
				WithFact("%s=%d snapshot=%d", m.Node, n.Endpoint.Revision, revision)
		}
		if query.MayBeSound(m, n) {
			return guard.BlockOverridable(msg.M("guard.newer-data-exists.stopped", "member", m.Member.Name, "node", m.Node))
		}
	}
	files := diagnosis.OwnDatabases(f, v.Causes)
	if len(files) > 0 && !slices.ContainsFunc(in.Snapshots, func(s nodeops.Snapshot) bool { return s.CopiedDB }) {
		return guard.BlockOverridable(msg.M("guard.newer-data-exists.database", "node", files[0].Node, "path", files[0].Path))
	}
	return guard.Pass(msg.M("guard.newer-data-exists.pass"))
}
