package guard_test

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
)

var membershipRows = []testRow{
	{
		Func: "RequireMemberDown", ID: "member-down",
		Setup: stopTarget,
		Rule:  func(*cluster) guard.Rule { return guard.RequireMemberDown(targets) },
		Cases: []testCase{
			refuses("healthy", "member-down.up", func(c *cluster) { c.member().Healthy = true }),
			refuses("waits for quorum", "member-down.up", func(c *cluster) { c.member().State = nodeops.StateNoQuorum }),
		},
	},
	{
		Func: "RequireUnhealthy", ID: "remove-healthy",
		Setup: stopTarget,
		Rule:  func(*cluster) guard.Rule { return guard.RequireUnhealthy(target) },
		Cases: []testCase{
			refuses("healthy", "remove-healthy.block", func(c *cluster) { c.member().Healthy = true }),
			passes("another member is down too", "remove-healthy.pass", func(c *cluster) { c.stop(0) }),
			passes("no member", "remove-healthy.none", func(c *cluster) { c.member().Node = "" }),
			passes("no etcd", "remove-healthy.none", func(c *cluster) { c.member().State = nodeops.StateNoEtcd }),
		},
	},
	{
		Func: "RequireQuorumAfterRemoval", ID: "quorum-holds-remove",
		Rule: func(*cluster) guard.Rule { return guard.RequireQuorumAfterRemoval(target) },
		Cases: []testCase{
			refuses("replaced", "quorum-holds-remove.no-objects", func(c *cluster) { c.verdict.State = etcdops.ClusterReplaced }),
			refuses("only member", "quorum-holds-remove.only", keepOnlyTarget),
			refuses("no quorum", "quorum-holds-remove.lost", loseQuorum),
			refuses("too little seen", "quorum-holds-remove.unseen", func(c *cluster) { loseQuorum(c); c.verdict.State = etcdops.ClusterUnknown }),
			refuses("only one member is known", "quorum-holds-remove.unseen", func(c *cluster) {
				keepOnlyTarget(c)
				c.verdict.State, c.verdict.Quorum.Holds = etcdops.ClusterUnknown, false
			}),
			refuses("another member is down", "quorum-holds-remove.block", func(c *cluster) { c.stop(0) }),
			refuses("a member on no node is down", "quorum-holds-remove.block", func(c *cluster) { c.stop(0); c.verdict.Members[0].Node = "" }),
			passes("a learner is down", "quorum-holds-remove.pass", func(c *cluster) { c.stop(0); c.verdict.Members[0].Member.Learner = true }),
			passes("a node without a member is down", "quorum-holds-remove.pass", func(c *cluster) { c.stop(0); c.verdict.Members[0].Member.ID = "" }),
			passes("the only member is another one", "quorum-holds-remove.pass", func(c *cluster) { keepOnlyTarget(c); c.verdict.Members[0].Node = "master-1" }),
			refuses("the only one seen of three", "quorum-holds-remove.block", func(c *cluster) { keepOnlyTarget(c); c.verdict.Quorum.Voters = 3 }),
			refuses("only voter beside a learner", "quorum-holds-remove.block", func(c *cluster) {
				c.verdict.Members, c.verdict.Quorum.Voters = c.verdict.Members[1:], 1
				c.verdict.Members[1].Member.Learner = true
			}),
		},
	},
	{
		Func: "RequireQuorumAfterRemovals", ID: "quorum-holds-remove",
		Rule: func(*cluster) guard.Rule { return guard.RequireQuorumAfterRemovals(targets) },
		Cases: []testCase{
			refuses("another member is down", "quorum-holds-remove.block", func(c *cluster) { c.stop(0) }),
			passes("the removed one is down", "quorum-holds-remove.pass", stopTarget),
		},
	},
	{
		Func: "RequireNoPendingMember", ID: "one-at-a-time",
		Rule: func(*cluster) guard.Rule { return guard.RequireNoPendingMember(target) },
		Cases: []testCase{
			refuses("learner", "one-at-a-time.block", func(c *cluster) { c.Members[0].Learner = true }),
			refuses("unstarted", "one-at-a-time.block", func(c *cluster) { c.Members[0].Name = "" }),
			passes("its own learner", "one-at-a-time.pass", func(c *cluster) { c.Members[1].Learner = true }),
		},
	},
	{
		Func: "RequireNoOtherPendingMember", ID: "one-at-a-time",
		Rule: func(*cluster) guard.Rule { return guard.RequireNoOtherPendingMember(targets) },
		Cases: []testCase{
			refuses("learner", "one-at-a-time.block", func(c *cluster) { c.Members[0].Learner = true }),
			refuses("learner outside the cluster file", "one-at-a-time.block", func(c *cluster) { c.Members[0].Learner, c.Members[0].Node = true, "" }),
			passes("the removed one is unstarted", "one-at-a-time.pass", func(c *cluster) { c.Members[1].Name = "" }),
		},
	},
	{
		Func: "RequireRemovable", ID: "lost-listed",
		Rule: func(*cluster) guard.Rule { return guard.RequireRemovable(targets) },
		Cases: []testCase{
			refuses("not listed", "lost-listed.block", func(c *cluster) { c.Members = c.Members[:1] }),
		},
	},
	{
		Func: "RequireListed", ID: "listed-member",
		Rule: func(*cluster) guard.Rule { return guard.RequireListed(targets) },
		Cases: []testCase{
			refuses("not listed", "listed-member.block", func(c *cluster) { c.Members = c.Members[:1] }),
		},
	},
	{
		Func: "RequireQuorumOfOthers", ID: "quorum-without",
		Rule: func(*cluster) guard.Rule { return guard.RequireQuorumOfOthers(targets) },
		Cases: []testCase{
			refuses("no quorum", "quorum-without.lost", loseQuorum),
			refuses("another member is down", "quorum-without.block", func(c *cluster) { c.stop(0) }),
			refuses("another member is a learner", "quorum-without.block", func(c *cluster) { c.verdict.Members[0].Member.Learner = true }),
		},
	},
	{
		Func: "RequireAllHealthy", ID: "all-healthy",
		Rule: func(*cluster) guard.Rule { return guard.RequireAllHealthy() },
		Cases: []testCase{
			refuses("no quorum", "all-healthy.no-quorum", loseQuorum),
			refuses("one is down", "all-healthy.block", stopTarget),
		},
	},
}

func keepOnlyTarget(c *cluster) {
	c.Nodes, c.Members, c.verdict.Members = c.Nodes[1:2], c.Members[1:2], c.verdict.Members[1:2]
	c.verdict.Quorum.Voters, c.verdict.Quorum.Needed = 1, 1
}

var restartRows = []testRow{
	{
		Func: "RequireNoOutsideCause", ID: "cause-outside-data",
		Setup: func(c *cluster) { c.blame(outsideCause(target, etcdops.Possible)) },
		Rule:  func(*cluster) guard.Rule { return guard.RequireNoOutsideCause(targets, "nospace-alarm") },
		Cases: []testCase{
			asks("likely", "cause-outside-data.block", func(c *cluster) { c.cause().Confidence = etcdops.Likely }),
			asks("of the whole cluster", "cause-outside-data.block", func(c *cluster) { c.blame(outsideCause("", etcdops.Certain)) }),
			asks("beside broken data", "cause-outside-data.block", func(c *cluster) { c.cause().Confidence = etcdops.Certain; c.blame(dataCause(target, etcdops.Certain)) }),
			asks("masked", "cause-outside-data.block", func(c *cluster) { c.cause().ID, c.cause().Confidence = "stopped-by-supervisor", etcdops.Certain }),
			passes("masked, with broken data", "cause-outside-data.pass", func(c *cluster) {
				c.cause().ID, c.cause().Confidence = "stopped-by-supervisor", etcdops.Certain
				c.blame(dataCause(target, etcdops.Certain))
			}),
			passes("mended by the run", "cause-outside-data.pass", func(c *cluster) { c.cause().ID, c.cause().Confidence = "nospace-alarm", etcdops.Certain }),
			passes("on another node", "cause-outside-data.pass", func(c *cluster) { c.blame(outsideCause("master-1", etcdops.Certain)) }),
		},
	},
	{
		Func: "RequireDataCause", ID: "data-cause",
		Setup: func(c *cluster) { c.blame(dataCause(target, etcdops.Likely)) },
		Rule:  func(*cluster) guard.Rule { return guard.RequireDataCause(target) },
		Cases: []testCase{
			asks("only possible", "data-cause.block", func(c *cluster) { c.cause().Confidence = etcdops.Possible }),
			asks("not in the data", "data-cause.block", func(c *cluster) { c.cause().Data = false }),
			asks("on another node", "data-cause.block", func(c *cluster) { c.cause().Node = "master-1" }),
		},
	},
	{
		Func: "RequireWAL", ID: "log-gone",
		Setup: stopTarget,
		Rule:  func(*cluster) guard.Rule { return guard.RequireWAL(targets) },
		Cases: []testCase{
			refuses("gone", "log-gone.block", func(c *cluster) { c.member().LogGone = true }),
			asks("probe cut off", "log-gone.cut-off", func(c *cluster) { c.node().Data.Error, c.node().Error = "not probed", "timeout" }),
			warns("data unreadable", "log-gone.unseen", func(c *cluster) { c.node().Data.Error = "denied" }),
			warns("WAL unreadable", "log-gone.unseen", func(c *cluster) { c.node().WAL.Error = "denied" }),
			passes("unreachable", "log-gone.pass", func(c *cluster) { unplug(c); c.member().LogGone = true }),
		},
	},
	{
		Func: "RequireSameHistory", ID: "one-history",
		Setup: func(c *cluster) { c.stop(0, 1, 2); c.Nodes[0].Data.DBUsedBytes = 20 << 20 },
		Rule:  func(*cluster) guard.Rule { return guard.RequireSameHistory(targets) },
		Cases: []testCase{
			refuses("founded empty", "one-history.block", func(c *cluster) { c.node().Data.DBUsedBytes = 16 << 10 }),
			passes("another node was", "one-history.pass", func(c *cluster) { c.Nodes[2].Data.DBUsedBytes = 16 << 10 }),
		},
	},
	{
		Func: "RequireConsistent", ID: "data-differ",
		Rule: func(*cluster) guard.Rule { return guard.RequireConsistent(targets) },
		Cases: []testCase{
			refuses("inconsistent", "data-differ.block", func(c *cluster) { c.member().State = nodeops.StateInconsistent }),
			passes("another member is", "data-differ.pass", func(c *cluster) { c.verdict.Members[0].State = nodeops.StateInconsistent }),
		},
	},
	{
		Func: "CheckRestartUseful", ID: "restart-useful",
		Setup: func(c *cluster) { c.blame(dataCause(target, etcdops.Possible)) },
		Rule:  func(*cluster) guard.Rule { return guard.CheckRestartUseful(targets) },
		Cases: []testCase{
			asks("certainly broken", "restart-useful.block", func(c *cluster) { c.cause().Confidence = etcdops.Certain }),
			warns("likely broken", "restart-useful.warn", func(c *cluster) { c.cause().Confidence = etcdops.Likely }),
			warns("outside the data", "restart-useful.warn", func(c *cluster) { c.blame(outsideCause(target, etcdops.Certain)) }),
			passes("a cause that a restart cures", "restart-useful.pass", func(c *cluster) { c.cause().Data, c.cause().Confidence = false, etcdops.Certain }),
			passes("on another node", "restart-useful.pass", func(c *cluster) { c.blame(dataCause("master-1", etcdops.Certain)) }),
		},
	},
	{
		Func: "CheckQuorumAfterRestart", ID: "enough-sound",
		Setup: func(c *cluster) { c.stop(1, 2) },
		Rule:  func(*cluster) guard.Rule { return guard.CheckQuorumAfterRestart(targets) },
		Cases: []testCase{
			warns("replaced", "enough-sound.no-objects", func(c *cluster) { c.verdict.State = etcdops.ClusterReplaced }),
			warns("broken data", "enough-sound.warn", func(c *cluster) { c.member().Sound = false }),
			warns("learner", "enough-sound.warn", func(c *cluster) { c.member().Member.Learner = true }),
			passes("data of unknown state", "enough-sound.pass", func(c *cluster) { c.member().Sound, c.member().SoundKnown = false, false }),
			passes("quorum holds", "enough-sound.holds", func(c *cluster) { c.verdict.Quorum.Holds = true }),
		},
	},
}
