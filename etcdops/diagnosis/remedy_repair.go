package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// repairChooser chooses by the members' prospects, once it is clear which cluster and whose data are to be kept.
type repairChooser struct {
	facts   etcdops.Facts
	cluster identity
	hashes  hashComparison
	younger nodeops.Snapshot
	nodes   nodeList
	quorum  etcdops.Quorum
	causes  causeList
	seats   seatList
}

// withQuorum: the cluster serves. Restart before repair from outside before
// rejoin; one member at a time where data are replaced.
func (ch repairChooser) withQuorum() etcdops.Recommendation {
	if nodes := ch.seats.listWith(doubtful); len(nodes) > 0 {
		return unsafeTo("hashes-undecided", "nodes", nodes)
	}
	if r, ok := ch.recommendBesideHeld(); ok {
		return r
	}
	if r, ok := ch.recommendRenewal("renew"); ok {
		return r
	}
	if len(ch.cluster.superseded) > 0 { // while they serve, somebody may read old data, and write to them
		return act(nodeops.ProcedureRejoin, ch.cluster.superseded[:1], "given-up", "all", ch.cluster.superseded)
	}
	if nodes := ch.seats.listWith(restartable); len(nodes) > 0 {
		return act(nodeops.ProcedureRestart, nodes[:1], "restart-beside-quorum", "several", len(nodes) > 1, "verified", ch.isVerified(nodes[0]))
	}
	if nodes := ch.listMoved(); len(nodes) > 0 {
		return act(nodeops.ProcedureReaddress, nodes, "readdress")
	}
	if nodes := ch.seats.listWith(fixable); len(nodes) > 0 {
		return ch.recommendFix(nodes)
	}
	if len(ch.seats.listWith(unseen)) > 0 {
		return hostsFirst(ch.facts, "host-first", ch.seats.listWith(unseen))
	}
	if nodes := ch.seats.listWith(broken); len(nodes) > 0 {
		// One change of the membership at a time: a member that was added becomes a full one first.
		pending := ch.seats.with(joining).filter(func(s *seat) bool { return s.listed && (s.Member.Learner || s.Member.Unstarted()) })
		if len(pending) > 0 {
			return ch.wait(pending.listNodes())
		}
		if !survivesRemoval(ch.quorum) {
			return unsafeTo("member-elsewhere")
		}
		if ch.causes.has(nodes[0], "new-machine") {
			return ch.letJoin(nodes[:1])
		}
		cause := ch.causes.listCredible(nodes[0]).nameFirst(func(c etcdops.Cause) bool { return c.Data })
		return act(nodeops.ProcedureRejoin, nodes[:1], more(nodes, "rejoin", "rejoin-first"), "cause", cause)
	}
	if nodes := ch.seats.listWith(failing); len(nodes) > 0 {
		return ch.describeFailing(nodes)
	}
	return ch.nothingBroken()
}

// recommendFix is for members that are down beside a quorum, for a cause outside their data.
func (ch repairChooser) recommendFix(nodes []string) etcdops.Recommendation {
	switch {
	case ch.causes.provesBadData(nodes[0], ch.hashes):
		return act(nodeops.ProcedureFixCause, nodes, "fix-first", "cause", ch.causes.nameOutside(nodes[0]))
	case lacksKubernetesDir(ch.facts, nodes[0]):
		return act(nodeops.ProcedureJoin, nodes[:1], "join-files")
	}
	return ch.fixThenRestart(nodes, "fix-outside")
}

// nothingBroken: the cluster serves, and no member has to be repaired. Something else may
// still be wrong.
func (ch repairChooser) nothingBroken() etcdops.Recommendation {
	if len(ch.facts.OutOfSpace()) > 0 && ch.canMakeRoom() {
		return act(nodeops.ProcedureDefrag, ch.nodes.listMemberNodes(), "defrag")
	}
	// Every cause outside the data will hurt, but for those that etcd lives with while it runs.
	hurts := func(c etcdops.Cause) bool { return c.ID != "clock-skew" && c.ID != "slow-disk" }
	ailing := ch.nodes.listNames(func(c *nodeCase) bool {
		return c.healthy && slices.ContainsFunc(ch.causes.listOutside(c.facts.Node), hurts)
	})
	if len(ailing) > 0 {
		return act(nodeops.ProcedureFixCause, ailing, "fix-while-healthy", "cause", ch.causes.nameOutside(ailing[0]))
	}
	if ch.causes.contains("data-inconsistent") {
		return unsafeTo("alarm-corrupt")
	}
	if len(ch.seats.with(elsewhere)) > 0 {
		return unsafeTo("member-elsewhere")
	}
	if nodes := ch.seats.listWith(joining); len(nodes) > 0 {
		return ch.wait(nodes)
	}
	if s := ch.younger; s.Path != "" {
		return unsafeTo("younger", "node", s.Node, "path", s.Path)
	}
	// A node may be out of reach although its etcd answers, or even serves.
	awayAndDown := ch.nodes.listNames(func(c *nodeCase) bool { return !c.facts.Reachable && !c.healthy })
	if len(awayAndDown) > 0 {
		return hostsFirst(ch.facts, "host-first", awayAndDown)
	}
	away := ch.nodes.listNames(func(c *nodeCase) bool { return !c.facts.Reachable })
	if len(away) > 0 {
		return act(nodeops.ProcedureFixCause, away, "host-away")
	}
	leaderless := ch.seats.filter(func(s *seat) bool { return s.listed && s.State == nodeops.StateNoQuorum })
	if crashing := leaderless.filter(ch.isBetweenCrashes); len(crashing) > 0 {
		return ch.recommendFix(crashing.listNodes())
	}
	if len(leaderless) > 0 {
		return unsafeTo("no-leader-there", "nodes", leaderless.listNodes())
	}
	if nodes := listExpiring(ch.facts); len(nodes) > 0 {
		return act(nodeops.ProcedureRenew, nodes, "renew-soon")
	}
	return allWell(ch.nodes)
}

// isBetweenCrashes reports whether a member has just been restarted, and has a certain fault that etcd does not bear.
func (ch repairChooser) isBetweenCrashes(s *seat) bool {
	if s.node == nil {
		return false
	}
	u := s.node.facts.Service
	isJustRestarted := u.Restarts > 0 && u.SinceSeconds >= 0 && u.SinceSeconds < isolatedAfter
	return isJustRestarted && slices.ContainsFunc(ch.causes.listOutside(s.Node), func(c etcdops.Cause) bool {
		return c.Confidence == etcdops.Certain && !slices.Contains(borne, c.ID)
	})
}

// withoutQuorum: nothing can be written. Members that only have to be brought
// back come first, because that loses nothing; then the newest sound data;
// a snapshot last. What cannot be seen counts as alive and blocks the last two.
func (ch repairChooser) withoutQuorum(sources *sourceChooser) etcdops.Recommendation {
	voters := ch.seats.voters()
	up := len(voters.with(serving, joining))
	curable := listCurable(ch.causes, ch.seats)
	down, fix := len(voters.with(restartable)), len(curable)
	needed := ch.quorum.Needed
	if r, ok := ch.recommendBesideHeld(); ok {
		return r
	}
	// Members with expired or wrong certificates do not talk to each other, whatever else is wrong.
	if r, ok := ch.recommendRenewal("renew-all"); ok {
		return r
	}
	switch unqueried := voters.filter((*seat).isUnqueried).listNodes(); {
	case ch.seats.mayHideQuorum(ch.quorum):
		return ch.reachFirst(unqueried)
	case len(voters.with(doubtful)) > 0:
		return unsafeTo("hashes-undecided", "nodes", ch.seats.listWith(doubtful))
	case up >= needed && down == 0 && fix == 0:
		return ch.upButNoLeader()
	case up+down >= needed && down > 0:
		return ch.restartForQuorum()
	case up+down+fix >= needed && fix > 0:
		return ch.cureForQuorum(curable, up+down+fix-needed)
	case len(voters.with(unseen)) > 0:
		return hostsFirst(ch.facts, "host-first", ch.seats.listWith(unseen))
	case len(voters.with(elsewhere)) > 0:
		return ch.awaitElsewhere(up + down)
	case up+down+fix+len(voters.with(failing)) >= needed:
		return ch.describeFailing(ch.seats.listWith(failing))
	}
	return ch.oldMajorityGone(sources)
}

// cureForQuorum recommends how the curable members come back. With all of them, spare more would be up than the quorum needs.
func (ch repairChooser) cureForQuorum(curable []string, spare int) etcdops.Recommendation {
	if moved := ch.listMoved(); len(moved) > spare {
		if r, ok := ch.rebuiltMoved(moved); ok {
			return r
		}
	}
	if r, ok := ch.joinForQuorum(curable); ok {
		return r
	}
	return ch.fixThenRestart(curable, "fix-majority")
}

// joinForQuorum recommends new files for a member that has its data, if another node has what they are made from.
func (ch repairChooser) joinForQuorum(curable []string) (etcdops.Recommendation, bool) {
	node, isLost := lists.Find(curable, func(node string) bool {
		n, _ := ch.facts.NodeByName(node)
		return lacksKubernetesDir(ch.facts, node) && n.HasLog()
	})
	return act(nodeops.ProcedureJoin, []string{node}, "join-for-quorum"), isLost && len(ch.facts.ListPeersWithoutQuorum(ch.quorum)) > 0
}

// reachFirst advises on members that run, and may have a quorum that could not be seen. Even a restart could end it.
func (ch repairChooser) reachFirst(nodes []string) etcdops.Recommendation {
	explained := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return len(ch.causes.listOutside(node)) == 0 })
	if len(explained) > 0 {
		return act(nodeops.ProcedureFixCause, explained, "fix-only", "cause", ch.causes.nameOutside(explained[0]))
	}
	return unsafeTo("unqueried", "nodes", nodes)
}

// describeFailing advises on members that are down for no known reason. One that is still shutting down has not failed
// to start, and may be in the middle of a restart.
func (ch repairChooser) describeFailing(nodes []string) etcdops.Recommendation {
	failed := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		n, _ := ch.facts.NodeByName(node)
		return n.Service.State == nodeops.ServiceStopping
	})
	if len(failed) == 0 {
		return unsafeTo("stopping", "nodes", nodes)
	}
	return unsafeTo("unknown-failure", "nodes", failed)
}

// fixThenRestart recommends to fix a cause outside the data, and to restart only if that is allowed on all the nodes.
func (ch repairChooser) fixThenRestart(nodes []string, why string) etcdops.Recommendation {
	if !lists.All(nodes, func(node string) bool { return mayRestart(ch.facts, ch.quorum, ch.seats.find(node)) }) {
		why = "fix-only"
	}
	return act(nodeops.ProcedureFixCause, nodes, why, "cause", ch.causes.nameOutside(nodes[0]))
}

// awaitElsewhere advises where quorum needs members on none of our nodes, which cannot be removed without it. available
// is the number of our voters that run or can be started.
func (ch repairChooser) awaitElsewhere(available int) etcdops.Recommendation {
	away, sources := ch.seats.voters().with(elsewhere), listSoundest(ch.facts, ch.seats)
	if len(sources) == 0 || available+len(away) < ch.quorum.Needed || !lists.All(away, func(s *seat) bool { return isUnstartedElsewhere(s.Member) }) {
		return unsafeTo("elsewhere-no-quorum")
	}
	return act(nodeops.ProcedureFixCause, nil, "start-unstarted", "source", remote.Quote(sources[0]))
}

// oldMajorityGone: too few members can come back as they are.
func (ch repairChooser) oldMajorityGone(sources *sourceChooser) etcdops.Recommendation {
	if nodes := listSoundest(ch.facts, ch.seats); len(nodes) > 0 {
		return sources.salvageOrRestore(nodes)
	}
	if nodes := ch.seats.listWith(restartable); len(nodes) > 0 {
		return act(nodeops.ProcedureRestart, nodes, "restart-to-see")
	}
	if nodes := ch.seats.listWith(fixable); len(nodes) > 0 {
		return act(nodeops.ProcedureFixCause, nodes, "fix-first", "cause", ch.causes.nameOutside(nodes[0]))
	}
	if nodes := ch.seats.listWith(joining); len(nodes) > 0 {
		return ch.wait(nodes)
	}
	if nodes := ch.seats.listWith(failing); len(nodes) > 0 {
		return ch.describeFailing(nodes)
	}
	// A stale member's log lacks what it had acknowledged, but some data is there, and may be newer than a snapshot.
	stale := ch.seats.voters().filter(func(s *seat) bool {
		return s.node != nil && ch.causes.has(s.Node, "raft-lost-log") && s.node.isDataIntact()
	})
	return sources.withoutSoundMember(stale.listNodes(), OwnDatabases(ch.facts, ch.causes))
}

// upButNoLeader: enough members run, yet they elect nobody.
func (ch repairChooser) upButNoLeader() etcdops.Recommendation {
	nodes := ch.nodes.listNames(func(c *nodeCase) bool { return len(ch.causes.listOutside(c.facts.Node)) > 0 })
	if len(nodes) > 0 {
		return ch.fixThenRestart(nodes, "fix-majority")
	}
	if len(ch.seats.voters().with(joining)) > 0 {
		return ch.wait(ch.seats.listWith(joining))
	}
	return unsafeTo("no-leader")
}

// restartForQuorum recommends the restart that brings quorum back, and says whether the databases were verified.
func (ch repairChooser) restartForQuorum() etcdops.Recommendation {
	nodes := ch.seats.listWith(restartable)
	return act(nodeops.ProcedureRestart, nodes, "restart-quorum", "needed", ch.quorum.Needed, "several", len(nodes) > 1, "verified", lists.All(nodes, ch.isVerified))
}

// isVerified reports whether the database of a node's member was read and is intact.
func (ch repairChooser) isVerified(node string) bool {
	own, _ := ch.facts.Copies.Of(node)
	return own.Kind == etcddb.Data && own.Condition == etcddb.Whole
}

// rebuiltMoved recommends what helps where so many masters have new addresses that no
// quorum can form: each member knows the others by their old ones only, and without a
// quorum it cannot be told the new ones.
func (ch repairChooser) rebuiltMoved(moved []string) (r etcdops.Recommendation, ok bool) {
	sources := listSoundest(ch.facts, ch.seats)
	if len(moved) == 0 || len(sources) == 0 || len(listCurable(ch.causes, ch.seats)) > len(moved) || len(ch.seats.voters().with(unseen, elsewhere)) > 0 {
		return r, false
	}
	return act(nodeops.ProcedureSalvage, sources[:1], "salvage-moved", "source", sources[0], "moved", moved), true
}

// letJoin: a machine without etcd becomes a member, again or for the first time.
func (ch repairChooser) letJoin(nodes []string) etcdops.Recommendation {
	if ch.nodes.find(nodes[0]).listed {
		return act(nodeops.ProcedureJoin, nodes, "join-again")
	}
	return act(nodeops.ProcedureJoin, nodes, "join")
}

// allWell: there is nothing to do.
func allWell(nodes nodeList) etcdops.Recommendation {
	for _, c := range nodes {
		if c.notNeeded && !needsNoMember(c) {
			return act(nodeops.ProcedureNone, nil, "healthy-spare", "node", c.facts.Node)
		}
	}
	return act(nodeops.ProcedureNone, nil, "healthy")
}

// isAllWell reports whether a recommendation is that of allWell.
func isAllWell(r etcdops.Recommendation) bool {
	return r.Procedure == nodeops.ProcedureNone && strings.HasPrefix(r.Why.ID, "diagnosis.rec.healthy")
}

// To wait is an advice only as long as something goes on. How long that may take, in seconds, stands here.
const (
	// A learner that has the data is promoted at once by whoever has added it.
	promotedAfter = 60
	// One that gets them by a snapshot takes some minutes, on a slow network too.
	learnsFor = 10 * 60
	// Members that only have to find each other need seconds.
	findsFor = 2 * 60
	// systemd itself gives a start up after a minute and a half.
	startsFor = 3 * 60
)

// wait recommends to wait for members that are on their way, or, where one has been for too long,
// what ends that.
func (ch repairChooser) wait(nodes []string) etcdops.Recommendation {
	young := false
	for _, s := range ch.seats {
		c := s.node
		if c == nil || !slices.Contains(nodes, s.Node) {
			continue
		}
		since := c.facts.Service.SinceSeconds
		young = young || since < findsFor
		if s.State != nodeops.StateLearner || !ch.quorum.Holds || s.Member.ID == "" {
			continue
		}
		about := ch.facts.WithEtcdctl("member", c.memberName(), "id", s.Member.ID, "minutes", since/60)
		inSync := hasMost(ch.facts, ch.cluster, c)
		switch {
		case inSync && since >= promotedAfter:
			return act(nodeops.ProcedureFixCause, []string{s.Node}, "promote", about...)
		case !inSync && since >= learnsFor:
			return act(nodeops.ProcedureFixCause, []string{s.Node}, "learner-stuck", about...)
		}
	}
	if !ch.quorum.Holds && !young {
		return unsafeTo("no-leader")
	}
	return act(nodeops.ProcedureNone, nil, "wait", "waiting", nodes)
}

// hasMost is etcd's own condition for a promotion: the learner has nine tenths of the log
// (server/etcdserver: readyPercentThreshold).
func hasMost(f etcdops.Facts, cluster identity, c *nodeCase) bool {
	return c.facts.Endpoint.Answers && float64(c.facts.Endpoint.RaftIndex) >= 0.9*float64(furthestIndex(f, cluster))
}
