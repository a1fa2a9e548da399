package diagnosis

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Only novatui's own binary reads database files on a node. Where it did not, a verdict says so, and withholds what
// those files could overturn.

// checkUninspected adds to a verdict what was not inspected, and withdraws the conclusions that depend on it.
func checkUninspected(f etcdops.Facts, replaced replacement, v *etcdops.Verdict) {
	nodes := listUninspected(f, func(nodeops.NodeFacts) bool { return true })
	if len(nodes) == 0 {
		return
	}
	u := &v.Uninspected
	u.Nodes = nodes
	about := nodes
	if DataInDoubt(f, *v) {
		u.Question, about = findOpenQuestion(f, *v, nodes)
	}
	why := explainUninspected(f, about)
	switch u.Question {
	case etcdops.QuestionReplaced:
		u.Note = msg.M("uninspected.note.replaced", "why", why)
		withholdHealth(f, v, about[0])
	case etcdops.QuestionNewerMember:
		u.Note = msg.M("uninspected.note.newer-member", "why", why, "nodes", about)
		u.Disputed = slices.DeleteFunc(slices.Clone(about), func(node string) bool { return provedUseless(*v, node) })
		if r := v.Recommended; r.Procedure == nodeops.ProcedureRejoin && slices.Contains(u.Disputed, r.Nodes[0]) {
			v.Recommended = unsafeTo("disputed", "node", r.Nodes[0])
		}
	case etcdops.QuestionNewestCopy:
		u.Note = msg.M("uninspected.note.newest-copy", "why", why)
		if replaced.is && replaced.theirs.Kind == "" {
			v.Recommended = unsafeTo("emptied-unsearched")
			if replaced.loss.Evidence == etcdops.LossCA {
				v.Recommended = unsafeTo("replaced-unsearched", "since", shortTime(replaced.served.Created))
			}
		}
	default:
		u.Note = msg.M("uninspected.note.unneeded", "why", why)
	}
	if !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return lacksEvidence(f, n) }) {
		// The data was inspected, but there may be more backups.
		u.Note = msg.M("uninspected.note.incomplete", "why", why)
	}
}

// findOpenQuestion returns the gravest question that stays open, and the nodes whose files would answer it.
func findOpenQuestion(f etcdops.Facts, v etcdops.Verdict, uninspected []string) (etcdops.OpenQuestion, []string) {
	if v.State != etcdops.ClusterHealthy && v.State != etcdops.ClusterDegraded {
		return etcdops.QuestionNewestCopy, uninspected
	}
	if nodes := listUninspected(f, func(n nodeops.NodeFacts) bool { return olderFile(f, n) != "" && lacksEvidence(f, n) }); len(nodes) > 0 {
		return etcdops.QuestionReplaced, nodes
	}
	if nodes := listUninspected(f, func(n nodeops.NodeFacts) bool { return uncompared(f, n) && lacksEvidence(f, n) }); len(nodes) > 0 {
		return etcdops.QuestionNewerMember, nodes
	}
	return "", uninspected
}

// listUninspected lists the nodes that match and have files that were not read.
func listUninspected(f etcdops.Facts, match func(nodeops.NodeFacts) bool) []string {
	return selectNodes(f, func(n nodeops.NodeFacts) bool { return !whyUninspected(f, n).Zero() && match(n) })
}

// whyUninspected is zero for a node that was searched to the end, and whose files were all read or not needed.
func whyUninspected(f etcdops.Facts, n nodeops.NodeFacts) msg.Msg {
	why := whyUnread(f, n)
	if dirs := f.Copies.Unsearched[n.Node]; why.Zero() && len(dirs) > 0 {
		return msg.M("uninspected.why.incomplete", "dirs", shortened(dirs))
	}
	return why
}

// lacksEvidence reports whether a file that is known to exist on a node, and could change the verdict, was not read.
func lacksEvidence(f etcdops.Facts, n nodeops.NodeFacts) bool {
	if !whyUnread(f, n).Zero() {
		return true
	}
	if len(f.Copies.Unsearched[n.Node]) == 0 {
		return false
	}
	_, hasOwn := f.Copies.Of(n.Node)
	older := olderFile(f, n)
	return !n.Endpoint.Answers && n.Data.HasDB && !hasOwn || older != "" && !f.Copies.Has(n.Node, older)
}

// whyUnread is zero for a node whose files were all read, or were not needed.
func whyUnread(f etcdops.Facts, n nodeops.NodeFacts) msg.Msg {
	if !n.Uninspected.Zero() {
		return n.Uninspected
	}
	older := olderFile(f, n)
	for _, c := range f.Copies.List {
		// Old backups are often left unread for lack of time. They count only where they could change the verdict.
		if c.Node == n.Node && c.Condition == etcddb.Unread && c.Doubt.Reason == "" && (c.Kind == etcddb.Data || c.Path == older) {
			return msg.M("uninspected.why.unread", "path", etcdlog.Sanitize(c.Path), "error", c.Error)
		}
	}
	return msg.Msg{}
}

// explainUninspected gives each reason once, with the nodes that it applies to.
func explainUninspected(f etcdops.Facts, nodes []string) msg.Msg {
	var reasons []msg.Msg
	on := map[string][]string{}
	en := msg.New("en")
	for _, node := range nodes {
		n, _ := f.NodeByName(node)
		why := whyUninspected(f, n)
		if on[en.S(why)] == nil {
			reasons = append(reasons, why)
		}
		on[en.S(why)] = append(on[en.S(why)], node)
	}
	var all msg.Msg
	for _, why := range slices.Backward(reasons) {
		all = msg.M("uninspected.on", "why", why, "nodes", on[en.S(why)], "more", all)
	}
	return all
}

// olderFile returns an unread file on a node that may hold the Kubernetes that the served one replaced, or "".
func olderFile(f etcdops.Facts, n nodeops.NodeFacts) string {
	serving, ok := servingNode(f)
	if !ok || !mayReplace(f, serving) {
		return ""
	}
	e := serving.Endpoint
	born := e.Kubernetes.Created
	if born.IsZero() && !e.LacksKubernetes() {
		return "" // It is in use, though not by a Kubernetes that could be identified.
	}
	older := slices.DeleteFunc(slices.Clone(n.Snapshots), func(s nodeops.Snapshot) bool {
		return !mayPredate(f, s, born) || f.CAsCreatedAfter(s.Modified)
	})
	if len(older) == 0 && born.IsZero() && len(n.Asides) > 0 {
		return n.Asides[0]
	}
	slices.SortStableFunc(older, func(a, b nodeops.Snapshot) int { return b.Modified.Compare(a.Modified) })
	// A file that is older by its date comes before one that is only large, and neither kind stands for the other.
	dated := slices.IndexFunc(older, func(s nodeops.Snapshot) bool { return s.Modified.Before(born) })
	if dated < 0 {
		dated = len(older)
	}
	return cmp.Or(findUnreadSnapshot(f, n, e, older[dated:]), findUnreadSnapshot(f, n, e, older[:dated]))
}

// findUnreadSnapshot returns the first of a node's snapshots that was not read, or "" if one before it shows whose
// backups these are. A file that is corrupt, empty, untrusted or of another cluster does not.
func findUnreadSnapshot(f etcdops.Facts, n nodeops.NodeFacts, served nodeops.EndpointFacts, snapshots []nodeops.Snapshot) string {
	incomplete := !n.Uninspected.Zero() || len(f.Copies.Unsearched[n.Node]) > 0
	replaced := f.FindLoss(served).Evidence == etcdops.LossCopy
	for _, s := range snapshots {
		c, found := findCopy(f, n, s)
		switch {
		case !found && incomplete:
			return s.Path
		case !found, c.Doubt.Reason != "":
		case c.Condition == etcddb.Unread:
			return c.Path
		case c.Condition == etcddb.Whole && !c.Empty && c.Keys > 0 && (replaced || c.Kubernetes.UID == served.Kubernetes.UID):
			return ""
		}
	}
	return ""
}

// findCopy returns what the search found of a file that the probe listed. Only the search resolves a linked directory,
// so the two paths may differ.
func findCopy(f etcdops.Facts, n nodeops.NodeFacts, s nodeops.Snapshot) (etcdops.Copy, bool) {
	var linked etcdops.Copy
	for _, c := range f.Copies.List {
		switch {
		case c.Node != n.Node:
		case c.File() == s.Path:
			return c, true
		case c.Doubt.Reason != "": // A user's cp -p keeps name, size and date, and its copy is not read.
		case c.SizeBytes == s.SizeBytes && c.Modified.Unix() == s.Modified.Unix() && path.Base(c.File()) == path.Base(s.Path):
			linked = c
		}
	}
	return linked, linked.Path != ""
}

// uncompared reports whether a member is down and has a database that was not compared with the quorum's.
func uncompared(f etcdops.Facts, n nodeops.NodeFacts) bool {
	own, _ := f.Copies.Of(n.Node)
	return !n.Endpoint.Answers && n.Data.HasDB && own.To.Line == etcddb.Unknown
}

// provedUseless reports whether a member's data is unusable whatever the others hold. Data that merely differs from
// theirs is not: the same is seen when the others were reverted to old disks.
func provedUseless(v etcdops.Verdict, node string) bool {
	return slices.ContainsFunc(DataCauses(v, node), func(c etcdops.Cause) bool {
		return !slices.Contains([]string{"raft-lost-log", "data-inconsistent", "cluster-id-mismatch"}, c.ID)
	})
}

// withholdHealth makes a verdict unknown: etcd works, but may serve the wrong Kubernetes. node has an older file.
func withholdHealth(f etcdops.Facts, v *etcdops.Verdict, node string) {
	n, _ := f.NodeByName(node)
	serving, _ := servingNode(f)
	k := serving.Endpoint.Kubernetes
	var names []string
	for _, namespace := range f.Namespaces {
		names = append(names, namespace.Name)
	}
	served := msg.M("uninspected.served.none")
	if k.Known() {
		served = msg.M("uninspected.served", "since", shortTime(k.Created), "uid", etcdlog.Sanitize(k.UID), "n", len(names), "names", shortened(names))
	}
	v.State = etcdops.ClusterUnknown
	v.Headline = msg.M("diagnosis.head.uninspected", "healthy", v.Quorum.Healthy, "voters", v.Quorum.Voters)
	v.Recommended = unsafeTo("uninspected", "served", served, "node", node, "path", olderFile(f, n))
}

// DataInDoubt reports whether a verdict needs to know all copies of the data: something is about to
// be set aside, or what serves may not be theirs.
func DataInDoubt(f etcdops.Facts, v etcdops.Verdict) bool {
	if !f.Diagnosed() {
		return false
	}
	n, serves := servingNode(f)
	switch r := v.Recommended; {
	case serves && mayReplace(f, n), slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Env.Volume.Unmounted }):
		return true
	case v.State == etcdops.ClusterHealthy:
		return false
	case !v.Quorum.Holds && slices.ContainsFunc(f.Nodes, runsWithoutServing):
		return true // only its files tell waiting for peers from being stuck
	case r.Procedure == nodeops.ProcedureRestart:
		// Without quorum the cluster will depend on these databases.
		return !v.Quorum.Holds || slices.ContainsFunc(f.Nodes, lacksMetaPage)
	case slices.Contains([]nodeops.Procedure{nodeops.ProcedureFixCause, nodeops.ProcedureRenew, nodeops.ProcedureRelieve, nodeops.ProcedureDefrag}, r.Procedure):
		return false
	}
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable })
}

// lacksMetaPage reports whether a database does not begin as one. The log says so only after etcd's next start.
func lacksMetaPage(n nodeops.NodeFacts) bool {
	return !n.Endpoint.Answers && n.Data.HasDB && n.Data.DBUsedBytes == 0
}

// runsWithoutServing reports whether a member has loaded its data and does not answer clients.
func runsWithoutServing(n nodeops.NodeFacts) bool {
	return n.Endpoint.PeerAnswers && !n.Endpoint.Answers
}

// mayReplace reports whether a member may serve something else than the cluster's objects, so that the nodes are
// worth a search.
func mayReplace(f etcdops.Facts, n nodeops.NodeFacts) bool {
	e := n.Endpoint
	born := e.Kubernetes.Created
	switch {
	case !born.IsZero() && f.CollectedAt.Sub(born) > etcdops.NewClusterAge:
		return false
	case f.FindLoss(e).Evidence != "", e.Kubernetes.Absent && e.RaftIndex < youngIndex:
		return true
	}
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		return len(n.Asides) > 0 && born.IsZero() || slices.ContainsFunc(n.Snapshots, func(s nodeops.Snapshot) bool {
			return mayPredate(f, s, born)
		})
	})
}

// mayPredate reports whether an unread snapshot may be older than the served Kubernetes. Copying a file renews its
// modification time, so its size counts too.
func mayPredate(f etcdops.Facts, s nodeops.Snapshot, born time.Time) bool {
	return born.IsZero() && s.SizeBytes > livedBytes || s.Modified.Before(born) || dwarfsNewCluster(f, s)
}
