package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// recommend chooses the remedy, and returns it with the causes, whose advice it changes in place to agree with it.
func recommend(view clusterView, causes causeList, seats seatList) (etcdops.Recommendation, causeList) {
	f, keepDown := view.facts, Strangers(view.facts)
	deferAlarm(view, causes, seats)
	sources := &sourceChooser{facts: f, replaced: view.data.replaced}
	r := chooseRemedy(view, causes, seats, sources)
	r = explainSource(f, sources.addRecovery(r))
	if layout := f.Platform().Traits().Distro; layout != nil {
		adviser := distroAdviser{facts: f, layout: layout, nodes: view.nodes, quorum: view.quorum, causes: causes, keepDown: keepDown}
		r = adviser.recommend(r)
		keepDown = adviser.keepDown
	} else {
		r = certsFirst(causes, r)
		r = relieved(f, causes, r)
		r = adviseQuota(f, view.nodes, causes, forestallAlarm(view, r))
	}
	r, causes = adviseAuth(f, causes, r)
	causes = forgetAsides(f, causes)
	adviseCloser(f, causes)
	settleAdvice(causes, seats, remedy{Recommendation: r, fromOwn: sources.fromOwn, keepDown: keepDown})
	return r, causes
}

// chooseRemedy chooses by the table of docs/reference/procedures.md: from the causes, from
// quorum, and from what is known of each member's data. Among several things
// that could be done it takes first what destroys nothing.
func chooseRemedy(view clusterView, causes causeList, seats seatList, sources *sourceChooser) etcdops.Recommendation {
	unmounted := view.nodes.listNames(func(c *nodeCase) bool { return causes.has(c.facts.Node, notMounted) })
	exchanged := view.nodes.listNames(func(c *nodeCase) bool { return c.dataOf != "" })
	switch {
	case len(view.facts.Nodes) == 0:
		return unsafeTo("nothing-known")
	case !view.nodes.isAnyReachable():
		return hostsFirst(view.facts, "no-host", seats.listWith(unseen))
	case view.cluster.separate:
		return unsafeTo("separate")
	case len(unmounted) > 0:
		return adviseMount(view.facts, view.data.replaced, causes, unmounted)
	case len(view.data.strangers.nodes) > 0:
		return besideStrangers(view.facts, view.data.strangers, seats)
	case view.data.replaced.is:
		return sources.insteadOfReplacement()
	case len(exchanged) > 0:
		return act(nodeops.ProcedureFixCause, exchanged, "exchanged")
	case view.data.ahead.Kind != "":
		return avoidFailedSalvage(view.facts, chooseSide(view))
	case view.cluster.isUndecided(), len(seats.with(foreign)) > 0:
		return unsafeTo("split", "nodes", append(seats.listWith(foreign), seats.listWith(serving)...))
	case hasTwoLeaders(view.facts):
		return unsafeTo("two-leaders")
	case !view.quorum.Holds && !view.formed:
		return unsafeTo("not-formed")
	}
	ch := repairChooser{
		facts: view.facts, cluster: view.cluster, hashes: view.data.hashes, younger: view.data.younger,
		nodes: view.nodes, quorum: view.quorum, causes: causes, seats: seats,
	}
	if view.quorum.Holds {
		return ch.withQuorum()
	}
	return ch.withoutQuorum(sources)
}

// adviseMount recommends to correct the manifests, and names a copy that is newer than the restored directory.
// No procedure helps there, since etcd would not see what it writes.
func adviseMount(f etcdops.Facts, replaced replacement, causes causeList, nodes []string) etcdops.Recommendation {
	// The cause says all that is to be done; other advice would contradict it.
	for i := range causes {
		if c := &causes[i]; c.Node == "" && c.ID == "cluster-id-mismatch" {
			c.Do = nil
		}
	}
	n, _ := f.NodeByName(nodes[0])
	restored, dir := findRestoredDir(f, replaced, n)
	if dir == "" {
		return act(nodeops.ProcedureFixCause, nodes, "mount")
	}
	newest := replaced.theirs
	return act(nodeops.ProcedureFixCause, nodes, "mount-restored", "dir", dir, "newer", newest.Moment().After(restored.Moment()) || newest.Revision > restored.Revision,
		"path", newest.Path, "time", shortTime(newest.Moment()))
}

// besideStrangers: their data are saved where what serves is empty. Nothing else is
// chosen, and in no case a start: their members would take part in the other cluster
// under their old ids.
func besideStrangers(f etcdops.Facts, strangers strangerSet, seats seatList) etcdops.Recommendation {
	sound := slices.DeleteFunc(listSoundest(f, seats), func(node string) bool { return !slices.Contains(strangers.nodes, node) })
	if strangers.empty && len(sound) > 0 {
		return act(nodeops.ProcedureSalvage, sound[:1], "salvage-empty", "source", sound[0])
	}
	return unsafeTo("histories", "nodes", strangers.nodes)
}

// chooseSide decides a split by what people wrote: a member that is ahead is kept only if the quorum has none of that.
// Without a quorum, the side with more is.
func chooseSide(view clusterView) etcdops.Recommendation {
	ahead, quorum := view.data.ahead, view.quorum
	// On a member that has run as a cluster of its own, controllers write too, and old objects may be back from a snapshot.
	n, _ := view.facts.NodeByName(ahead.Node)
	ranAlone := ahead.To.Line == etcddb.Parted && (ahead.Descent == etcddb.OfOther || len(n.Endpoint.OwnMembers)+len(ahead.Members) == 1)
	isCertain := !ranAlone || ahead.Edits != nil && ahead.Edits.OwnAreCertain
	to, nodes := ahead.CompareEdits(), []string{ahead.Node}
	own, served := to.First.Count(), to.Second.Count()
	args := []any{"node", ahead.Node, "mine", own, "theirs", served}
	switch {
	case own > 0 && served == 0 && isCertain:
		return act(nodeops.ProcedureSalvage, nodes, "keep-member", args...)
	case own > 0 && own >= served && !quorum.Holds:
		return act(nodeops.ProcedureSalvage, nodes, "newer-there", args...)
	case own == 0:
		return act(nodeops.ProcedureRejoin, nodes, "keep-quorum", args...)
	case ahead.Edits == nil:
		return act(nodeops.ProcedureRejoin, nodes, "fewer-there", args...)
	}
	return act(nodeops.ProcedureRejoin, nodes, "keep-quorum-and-save", args...)
}

// avoidFailedSalvage leaves the choice to the operator where the member that is ahead has failed a salvage.
func avoidFailedSalvage(f etcdops.Facts, r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure == nodeops.ProcedureSalvage && f.Copies.FailedSalvage(r.Nodes[0]) {
		return unsafeTo("failed-ahead", "node", r.Nodes[0])
	}
	return r
}

// hostsFirst: what could not be looked at comes first. A host that answers is not to
// be brought back: it is the login that fails, for a reason that is known.
func hostsFirst(f etcdops.Facts, silent string, nodes []string) etcdops.Recommendation {
	for _, node := range nodes {
		if n, _ := f.NodeByName(node); !n.Silent() {
			return act(nodeops.ProcedureFixCause, nodes, "access-first", "node", node, "why", n.WhyNot())
		}
	}
	return act(nodeops.ProcedureFixCause, nodes, silent)
}

// certsFirst: what gives all members their data anew cannot begin while one of them would start
// with a certificate that the others refuse.
func certsFirst(causes causeList, r etcdops.Recommendation) etcdops.Recommendation {
	if r.Procedure != nodeops.ProcedureSalvage && r.Procedure != nodeops.ProcedureRestore {
		return r
	}
	var nodes []string
	for _, c := range causes {
		if (c.ID == "cert-expired" || c.ID == "cert-bad") && c.Confidence == etcdops.Certain && c.Node != "" && !slices.Contains(nodes, c.Node) {
			nodes = append(nodes, c.Node)
		}
	}
	if len(nodes) == 0 {
		return r
	}
	return act(nodeops.ProcedureFixCause, nodes, "fix-first", "cause", causes.nameOutside(nodes[0]))
}

func act(p nodeops.Procedure, nodes []string, why string, pairs ...any) etcdops.Recommendation {
	pairs = append(pairs, "nodes", nodes)
	return etcdops.Recommendation{Procedure: p, Nodes: nodes, Why: msg.M("diagnosis.rec."+why, pairs...)}
}

// unsafeTo says that the evidence carries no choice, and what to look at.
func unsafeTo(why string, pairs ...any) etcdops.Recommendation {
	return etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Unsafe: true, Why: msg.M("diagnosis.rec."+why, pairs...)}
}

// more chooses the words for one or for the first of several nodes.
func more(nodes []string, one, first string) string {
	if len(nodes) > 1 {
		return first
	}
	return one
}
