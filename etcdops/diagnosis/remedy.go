package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/majority"
)

// recommend returns the remedy, and says why a likelier source is passed over.
func (j *judge) recommend() etcdops.Recommendation {
	return j.explainSource(j.addRecovery(j.chooseRemedy()))
}

// chooseRemedy chooses by the table of docs/procedures.md: from the causes, from
// quorum, and from what is known of each member's data. Among several things
// that could be done it takes first what destroys nothing.
func (j *judge) chooseRemedy() etcdops.Recommendation {
	switch {
	case len(j.f.Nodes) == 0:
		return unsafeTo("nothing-known")
	case all(j.nodes, func(c nodeCase) bool { return !c.facts.Reachable }):
		return j.hostsFirst("no-host", j.names(unseen))
	case j.separate:
		return unsafeTo("separate")
	case len(j.unmountedNodes()) > 0:
		return j.adviseMount()
	case len(j.strangers.nodes) > 0:
		return j.besideStrangers()
	case j.replaced.is:
		return j.insteadOfReplacement()
	case len(j.exchanged) > 0:
		return act(etcdops.ProcedureFixCause, j.exchanged, "exchanged")
	case j.ahead.Kind != "":
		return j.avoidFailedSalvage(j.eitherOr(j.ahead))
	case j.cluster == "" && len(j.rivals) > 0, j.count(foreign) > 0:
		return unsafeTo("split", "nodes", append(j.names(foreign), j.names(serving)...))
	case j.twoLeaders():
		return unsafeTo("two-leaders")
	case j.quorum.Holds:
		return j.withQuorum()
	case !j.everFormed():
		return unsafeTo("not-formed")
	}
	return j.withoutQuorum()
}

func act(p etcdops.Procedure, nodes []string, why string, pairs ...any) etcdops.Recommendation {
	pairs = append(pairs, "nodes", nodes)
	return etcdops.Recommendation{Procedure: p, Nodes: nodes, Why: msg.M("diagnosis.rec."+why, pairs...)}
}

// unsafeTo says that the evidence carries no choice, and what to look at.
func unsafeTo(why string, pairs ...any) etcdops.Recommendation {
	return etcdops.Recommendation{Procedure: etcdops.ProcedureNone, Unsafe: true, Why: msg.M("diagnosis.rec."+why, pairs...)}
}

// withQuorum: the cluster serves. Restart before repair from outside before
// rejoin; one member at a time where data are replaced.
func (j *judge) withQuorum() etcdops.Recommendation {
	if nodes := j.names(doubtful); len(nodes) > 0 {
		return unsafeTo("hashes-undecided", "nodes", nodes)
	}
	if nodes := j.heldByRuns(); len(nodes) > 0 {
		return act(etcdops.ProcedureFixCause, nodes, "resume", "run", j.holder(nodes))
	}
	if nodes := j.expired(); len(nodes) > 0 {
		return act(etcdops.ProcedureRenew, nodes, "renew")
	}
	if len(j.superseded) > 0 { // while they serve, somebody may read old data, and write to them
		return act(etcdops.ProcedureRejoin, j.superseded[:1], "given-up", "all", j.superseded)
	}
	if nodes := j.names(restartable); len(nodes) > 0 {
		return act(etcdops.ProcedureRestart, nodes[:1], more(nodes, "restart-minority", "restart-minority-first"))
	}
	if nodes := j.moved(); len(nodes) > 0 {
		return act(etcdops.ProcedureReaddress, nodes, "readdress")
	}
	if nodes := j.names(fixable); len(nodes) > 0 {
		why := "fix-outside"
		if j.dataCause(nodes[0]) {
			why = "fix-first"
		}
		return act(etcdops.ProcedureFixCause, nodes, why, "cause", j.firstOutside(nodes[0]))
	}
	if len(j.names(unseen)) > 0 {
		return j.hostsFirst("host-first", j.names(unseen))
	}
	if nodes := j.names(broken); len(nodes) > 0 {
		if pending := j.pending(); len(pending) > 0 {
			return j.wait(pending)
		}
		if !j.survivesRemoval() {
			return unsafeTo("member-elsewhere")
		}
		if j.has(nodes[0], "new-machine") {
			return j.letJoin(nodes[:1])
		}
		return act(etcdops.ProcedureRejoin, nodes[:1], more(nodes, "rejoin", "rejoin-first"), "cause", j.firstData(nodes[0]))
	}
	if nodes := j.names(failing); len(nodes) > 0 {
		return unsafeTo("unknown-failure", "nodes", nodes)
	}
	return j.nothingBroken()
}

// nothingBroken: the cluster serves, and no member has to be repaired. Something else may
// still be wrong.
func (j *judge) nothingBroken() etcdops.Recommendation {
	if len(j.f.OutOfSpace()) > 0 && j.canMakeRoom() {
		return act(etcdops.ProcedureDefrag, j.memberNodes(), "defrag")
	}
	if nodes := j.outsideOnHealthy(); len(nodes) > 0 {
		return act(etcdops.ProcedureFixCause, nodes, "fix-while-healthy", "cause", j.firstOutside(nodes[0]))
	}
	if j.corruptAlarm() {
		return unsafeTo("alarm-corrupt")
	}
	if j.count(elsewhere) > 0 {
		return unsafeTo("member-elsewhere")
	}
	if nodes := j.names(joining); len(nodes) > 0 {
		return j.wait(nodes)
	}
	if s := j.younger; s.Path != "" {
		return unsafeTo("younger", "node", s.Node, "path", s.Path)
	}
	if nodes := j.hostsAway(false); len(nodes) > 0 {
		return j.hostsFirst("host-first", nodes)
	}
	if nodes := j.hostsAway(true); len(nodes) > 0 {
		return act(etcdops.ProcedureFixCause, nodes, "host-away")
	}
	if nodes := j.leaderless(); len(nodes) > 0 {
		return unsafeTo("no-leader-there", "nodes", nodes)
	}
	if nodes := j.expiring(); len(nodes) > 0 {
		return act(etcdops.ProcedureRenew, nodes, "renew-soon")
	}
	return j.allWell()
}

// leaderless lists the nodes whose etcd answers and does not find the leader that the others
// have.
func (j *judge) leaderless() []string {
	var nodes []string
	for i := range j.members {
		if s := &j.members[i]; s.Node != "" && s.listed && s.State == etcdops.StateNoQuorum {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// hostsFirst: what could not be looked at comes first. A host that answers is not to
// be brought back: it is the login that fails, for a reason that is known.
func (j *judge) hostsFirst(silent string, nodes []string) etcdops.Recommendation {
	for _, node := range nodes {
		if n := j.caseOf(node).facts; !n.Silent() {
			return act(etcdops.ProcedureFixCause, nodes, "access-first", "node", node, "why", n.WhyNot())
		}
	}
	return act(etcdops.ProcedureFixCause, nodes, silent)
}

// heldByRuns lists the nodes that an unfinished run of novatui keeps down.
func (j *judge) heldByRuns() []string {
	var nodes []string
	for i := range j.nodes {
		if heldByRun(j.f, j.nodes[i].facts) {
			nodes = append(nodes, j.nodes[i].facts.Node)
		}
	}
	return nodes
}

// holder is the run that keeps nodes down, empty where it left no name or they are held by several.
func (j *judge) holder(nodes []string) string {
	first, _ := j.f.NodeByName(nodes[0])
	for _, node := range nodes[1:] {
		if n, _ := j.f.NodeByName(node); n.Service.HeldBy != first.Service.HeldBy {
			return ""
		}
	}
	return first.Service.HeldBy
}

// hostsAway lists the nodes that cannot be reached though their etcd answers: those where it
// serves, or those where it does not.
func (j *judge) hostsAway(serves bool) []string {
	var nodes []string
	for i := range j.nodes {
		if !j.nodes[i].facts.Reachable && j.nodes[i].healthy == serves {
			nodes = append(nodes, j.nodes[i].facts.Node)
		}
	}
	return nodes
}

// pending lists the nodes whose member was added and is not a full one yet:
// one change of the membership at a time.
func (j *judge) pending() []string {
	var nodes []string
	for i := range j.members {
		s := &j.members[i]
		if s.prospect == joining && s.listed && (s.m.Learner || s.m.Unstarted()) {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// survivesRemoval reports whether the voters that are seen to be healthy would
// be a quorum of the membership with one voter less.
func (j *judge) survivesRemoval() bool {
	return majority.IsReached(j.quorum.Healthy, j.quorum.Voters-1)
}

// more chooses the words for one or for the first of several nodes.
func more(nodes []string, one, first string) string {
	if len(nodes) > 1 {
		return first
	}
	return one
}

// withoutQuorum: nothing can be written. Members that only have to be brought
// back come first, because that loses nothing; then the newest sound data;
// a snapshot last. What cannot be seen counts as alive and blocks the last two.
func (j *judge) withoutQuorum() etcdops.Recommendation {
	up := j.voting(serving) + j.voting(joining)
	curable := j.curable()
	down, fix := j.voting(restartable), len(curable)
	needed := j.quorum.Needed
	if nodes := j.heldByRuns(); len(nodes) >= needed {
		// Only a restore or a salvage stops so many. What it has set aside or put
		// into place by now says nothing of what is lost.
		return act(etcdops.ProcedureFixCause, nodes, "resume", "run", j.holder(nodes))
	}
	// Members with expired certificates do not talk to each other, whatever else is wrong.
	if nodes := j.expired(); len(nodes) > 0 {
		return act(etcdops.ProcedureRenew, nodes, "renew-all")
	}
	switch {
	case j.voting(doubtful) > 0:
		return unsafeTo("hashes-undecided", "nodes", j.names(doubtful))
	case up >= needed && down == 0 && fix == 0:
		return j.upButNoLeader()
	case up+down >= needed && down > 0:
		return j.restartForQuorum()
	case up+down+fix >= needed && fix > 0:
		if moved := j.moved(); up+down+fix-len(moved) < needed {
			if r, ok := j.rebuiltMoved(moved); ok {
				return r
			}
		}
		return act(etcdops.ProcedureFixCause, curable, "fix-majority", "cause", j.firstOutside(curable[0]))
	case j.voting(unseen) > 0:
		return j.hostsFirst("host-first", j.names(unseen))
	case j.voting(elsewhere) > 0:
		return unsafeTo("member-elsewhere")
	case up+down+fix+j.voting(failing) >= needed:
		return unsafeTo("unknown-failure", "nodes", j.names(failing))
	}
	return j.oldMajorityGone()
}

// curable lists the nodes of the voters that are back once a cause outside their data is
// gone: not those whose data are known to be bad, unless that may be only a
// consequence of the cause (what a full disk tore is not known before there is room).
func (j *judge) curable() []string {
	var nodes []string
	for _, s := range j.voters() {
		if s.prospect != fixable {
			continue
		}
		outside := j.openOutside(s.Node)
		bad := slices.ContainsFunc(j.causes, func(c etcdops.Cause) bool {
			return c.Node == s.Node && c.Data && c.Confidence.Weight() > 1 && !slices.ContainsFunc(outside, func(o etcdops.Cause) bool {
				return slices.Contains(j.rules.Causes[o.ID].Explains, c.ID)
			})
		})
		if !bad {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// oldMajorityGone: too few members can come back as they are.
func (j *judge) oldMajorityGone() etcdops.Recommendation {
	if nodes := j.soundest(); len(nodes) > 0 {
		return j.salvageOrRestore(nodes)
	}
	if nodes := j.names(restartable); len(nodes) > 0 {
		return act(etcdops.ProcedureRestart, nodes, "restart-to-see")
	}
	if nodes := j.names(fixable); len(nodes) > 0 {
		return act(etcdops.ProcedureFixCause, nodes, "fix-first", "cause", j.firstOutside(nodes[0]))
	}
	if nodes := j.names(joining); len(nodes) > 0 {
		return j.wait(nodes)
	}
	if nodes := j.names(failing); len(nodes) > 0 {
		return unsafeTo("unknown-failure", "nodes", nodes)
	}
	if r, ok := j.fromNewestCopy(); ok {
		return r
	}
	if nodes := j.stale(); len(nodes) > 0 {
		return unsafeTo("stale-left", "nodes", nodes)
	}
	if files := OwnDatabases(j.f, j.causes); len(files) > 0 {
		j.fromOwn = true
		var nodes []string
		for _, d := range files {
			nodes = append(nodes, d.Node)
		}
		return unsafeTo(more(nodes, "own-database", "own-databases"), "node", nodes[0], "nodes", nodes, "path", files[0].Path)
	}
	return j.withoutVerifiedCopy()
}

// stale lists the voters that hold an older copy of the data: their log lacks
// what they had acknowledged, but something is there, and whether a snapshot
// is newer has to be looked at.
func (j *judge) stale() []string {
	var nodes []string
	for _, s := range j.voters() {
		if c := j.nodeOf(s); c != nil && j.has(c.facts.Node, "raft-lost-log") && j.intact(c) {
			nodes = append(nodes, c.facts.Node)
		}
	}
	return nodes
}

// upButNoLeader: enough members run, yet they elect nobody.
func (j *judge) upButNoLeader() etcdops.Recommendation {
	var nodes []string
	for i := range j.nodes {
		if len(j.openOutside(j.nodes[i].facts.Node)) > 0 {
			nodes = append(nodes, j.nodes[i].facts.Node)
		}
	}
	if len(nodes) > 0 {
		return act(etcdops.ProcedureFixCause, nodes, "fix-majority", "cause", j.firstOutside(nodes[0]))
	}
	if j.voting(joining) > 0 {
		return j.wait(j.names(joining))
	}
	return unsafeTo("no-leader")
}

// names lists the nodes of the seats with a prospect, in order. A seat outside
// the membership counts only where its data are known to be of no use there.
func (j *judge) names(p prospect) []string {
	var names []string
	for i := range j.members {
		s := &j.members[i]
		if s.prospect == p && s.Node != "" && (s.listed || len(j.f.Members) == 0 || p == broken || p == foreign || p == unseen) {
			names = append(names, s.Node)
		}
	}
	return names
}

// memberNodes lists the nodes on which the cluster has a member.
func (j *judge) memberNodes() []string {
	return slices.DeleteFunc(j.nodeNames(), func(node string) bool { return !j.caseOf(node).listed })
}

func (j *judge) nodeNames() []string {
	var names []string
	for _, n := range j.f.Nodes {
		names = append(names, n.Node)
	}
	return names
}

func (j *judge) count(p prospect) int {
	count := 0
	for i := range j.members {
		if j.members[i].prospect == p {
			count++
		}
	}
	return count
}

// voting counts the voters with a prospect.
func (j *judge) voting(p prospect) int {
	count := 0
	for _, s := range j.voters() {
		if s.prospect == p {
			count++
		}
	}
	return count
}

// soundest is Newest of the voters, without those whose data is corrupt or failed a salvage.
func (j *judge) soundest() []string {
	var members []etcdops.MemberVerdict
	for _, s := range j.voters() {
		members = append(members, s.MemberVerdict)
	}
	return slices.DeleteFunc(Newest(j.f, members), func(node string) bool {
		own, corrupt := j.f.Copies.FindCorrupt(node)
		return corrupt || own.Empty && own.Keys > 0 || isBootstrappedAnew(j.f, node) || j.f.Copies.FailedSalvage(node)
	})
}

// outsideOnHealthy lists healthy nodes with a cause that will hurt: all but
// what etcd lives with while it runs.
func (j *judge) outsideOnHealthy() []string {
	var nodes []string
	for i := range j.nodes {
		if !j.nodes[i].healthy {
			continue
		}
		for _, c := range j.openOutside(j.nodes[i].facts.Node) {
			if c.ID != "clock-skew" && c.ID != "slow-disk" {
				nodes = append(nodes, c.Node)
				break
			}
		}
	}
	return nodes
}

func (j *judge) corruptAlarm() bool {
	return slices.ContainsFunc(j.causes, func(c etcdops.Cause) bool { return c.ID == "data-inconsistent" })
}

func (j *judge) firstOutside(node string) msg.Msg {
	for _, c := range j.causes {
		if c.Node == node && c.Outside && c.Confidence.Weight() > 1 {
			return c.Title
		}
	}
	return msg.M("diagnosis.unknown.title")
}

func (j *judge) firstData(node string) msg.Msg {
	for _, c := range j.causes {
		if c.Node == node && c.Data && c.Confidence.Weight() > 1 {
			return c.Title
		}
	}
	return msg.M("diagnosis.unknown.title")
}
