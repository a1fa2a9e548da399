package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/etcdops/history"
)

// Only novatui's own binary reads database files on a node. Where it did not, a verdict says so, and withholds what
// those files could overturn.

// checkUninspected adds to a verdict what was not inspected, and withdraws the conclusions that depend on it.
func (j *judge) checkUninspected(v *etcdops.Verdict) {
	nodes := j.uninspectedNodes(func(etcdops.NodeFacts) bool { return true })
	if len(nodes) == 0 {
		return
	}
	u := &v.Uninspected
	u.Nodes = nodes
	about := nodes
	if DataInDoubt(j.f, *v) {
		u.Question, about = j.findOpenQuestion(*v, nodes)
	}
	why := j.explainUninspected(about)
	switch u.Question {
	case etcdops.QuestionReplaced:
		u.Note = msg.M("uninspected.note.replaced", "why", why)
		j.withholdHealth(v, about[0])
	case etcdops.QuestionNewerMember:
		u.Note = msg.M("uninspected.note.newer-member", "why", why, "nodes", about)
		u.Disputed = slices.DeleteFunc(slices.Clone(about), func(node string) bool { return provedUseless(*v, node) })
		if r := v.Recommended; r.Procedure == etcdops.ProcedureRejoin && slices.Contains(u.Disputed, r.Nodes[0]) {
			v.Recommended = unsafeTo("disputed", "node", r.Nodes[0])
		}
	case etcdops.QuestionNewestCopy:
		u.Note = msg.M("uninspected.note.newest-copy", "why", why)
		if j.replaced.is && j.replaced.theirs.Kind == "" {
			v.Recommended = unsafeTo("emptied-unsearched")
			if j.replaced.loss.Evidence == etcdops.LossCA {
				v.Recommended = unsafeTo("replaced-unsearched", "since", shortTime(j.replaced.served.Created))
			}
		}
	default:
		u.Note = msg.M("uninspected.note.unneeded", "why", why)
	}
	if !slices.ContainsFunc(j.f.Nodes, j.lacksEvidence) { // The data was inspected, but there may be more backups.
		u.Note = msg.M("uninspected.note.incomplete", "why", why)
	}
}

// findOpenQuestion returns the gravest question that stays open, and the nodes whose files would answer it.
func (j *judge) findOpenQuestion(v etcdops.Verdict, uninspected []string) (etcdops.OpenQuestion, []string) {
	if v.State != etcdops.ClusterHealthy && v.State != etcdops.ClusterDegraded {
		return etcdops.QuestionNewestCopy, uninspected
	}
	if nodes := j.uninspectedNodes(func(n etcdops.NodeFacts) bool { return j.olderFile(n) != "" && j.lacksEvidence(n) }); len(nodes) > 0 {
		return etcdops.QuestionReplaced, nodes
	}
	if nodes := j.uninspectedNodes(func(n etcdops.NodeFacts) bool { return j.uncompared(n) && j.lacksEvidence(n) }); len(nodes) > 0 {
		return etcdops.QuestionNewerMember, nodes
	}
	return "", uninspected
}

// uninspectedNodes lists the nodes that match and have files that were not read.
func (j *judge) uninspectedNodes(match func(etcdops.NodeFacts) bool) []string {
	var nodes []string
	for _, n := range j.f.Nodes {
		if !j.whyUninspected(n).Zero() && match(n) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// whyUninspected is zero for a node that was searched to the end, and whose files were all read or not needed.
func (j *judge) whyUninspected(n etcdops.NodeFacts) msg.Msg {
	why := j.whyUnread(n)
	if dirs := j.f.Copies.Unsearched[n.Node]; why.Zero() && len(dirs) > 0 {
		return msg.M("uninspected.why.incomplete", "dirs", shortened(dirs))
	}
	return why
}

// lacksEvidence reports whether a file that is known to exist on a node, and could change the verdict, was not read.
func (j *judge) lacksEvidence(n etcdops.NodeFacts) bool {
	if !j.whyUnread(n).Zero() {
		return true
	}
	if len(j.f.Copies.Unsearched[n.Node]) == 0 {
		return false
	}
	_, hasOwn := j.f.Copies.Of(n.Node)
	older := j.olderFile(n)
	return !n.Endpoint.Answers && n.Data.HasDB && !hasOwn || older != "" && !j.f.Copies.Has(n.Node, older)
}

// whyUnread is zero for a node whose files were all read, or were not needed.
func (j *judge) whyUnread(n etcdops.NodeFacts) msg.Msg {
	if !n.Uninspected.Zero() {
		return n.Uninspected
	}
	for _, c := range j.f.Copies.List {
		// Old backups are often left unread for lack of time. They count only where they could change the verdict.
		if c.Node == n.Node && c.Condition == history.Unread && c.Doubt.Reason == "" && (c.Kind == history.Data || c.Path == j.olderFile(n)) {
			return msg.M("uninspected.why.unread", "path", etcdlog.Sanitize(c.Path), "error", c.Error)
		}
	}
	return msg.Msg{}
}

// explainUninspected gives each reason once, with the nodes that it applies to.
func (j *judge) explainUninspected(nodes []string) msg.Msg {
	var reasons []msg.Msg
	on := map[string][]string{}
	en := msg.New("en")
	for _, node := range nodes {
		n, _ := j.f.NodeByName(node)
		why := j.whyUninspected(n)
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

// olderFile returns the newest file on a node that may hold the Kubernetes that the served one replaced, or "".
func (j *judge) olderFile(n etcdops.NodeFacts) string {
	serving, ok := servingNode(j.f)
	if !ok || !mayReplace(j.f, serving) {
		return ""
	}
	e := serving.Endpoint
	born := e.Kubernetes.Created
	if born.IsZero() && !e.LacksKubernetes() {
		return "" // It is in use, though not by a Kubernetes that could be identified.
	}
	var newest etcdops.Snapshot
	for _, s := range n.Snapshots {
		older := born.IsZero() && s.SizeBytes > livedBytes || s.Modified.Before(born)
		if older && !j.f.CAsCreatedAfter(s.Modified) && !s.Modified.Before(newest.Modified) {
			newest = s
		}
	}
	if newest.Path == "" && born.IsZero() && len(n.Asides) > 0 {
		return n.Asides[0]
	}
	return newest.Path
}

// uncompared reports whether a member is down and has a database that was not compared with the quorum's.
func (j *judge) uncompared(n etcdops.NodeFacts) bool {
	own, _ := j.f.Copies.Of(n.Node)
	return !n.Endpoint.Answers && n.Data.HasDB && own.To.Line == history.Unknown
}

// provedUseless reports whether a member's data is unusable whatever the others hold. Data that merely differs from
// theirs is not: the same is seen when the others were reverted to old disks.
func provedUseless(v etcdops.Verdict, node string) bool {
	return slices.ContainsFunc(DataCauses(v, node), func(c etcdops.Cause) bool {
		return !slices.Contains([]string{"raft-lost-log", "data-inconsistent", "cluster-id-mismatch"}, c.ID)
	})
}

// withholdHealth makes a verdict unknown: etcd works, but may serve the wrong Kubernetes. node has an older file.
func (j *judge) withholdHealth(v *etcdops.Verdict, node string) {
	n, _ := j.f.NodeByName(node)
	serving, _ := servingNode(j.f)
	k := serving.Endpoint.Kubernetes
	var names []string
	for _, namespace := range j.f.Namespaces {
		names = append(names, namespace.Name)
	}
	served := msg.M("uninspected.served.none")
	if k.Known() {
		served = msg.M("uninspected.served", "since", shortTime(k.Created), "uid", etcdlog.Sanitize(k.UID), "n", len(names), "names", shortened(names))
	}
	v.State = etcdops.ClusterUnknown
	v.Headline = msg.M("diagnosis.head.uninspected", "healthy", v.Quorum.Healthy, "voters", v.Quorum.Voters)
	v.Recommended = unsafeTo("uninspected", "served", served, "node", node, "path", j.olderFile(n))
}
