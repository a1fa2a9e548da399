package workflows

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/renew"
	"github.com/novatui/novatui/workflows/rollback"
)

const guardAside = "/var/lib/etcd/data.novatui-" + guardTag

// rollback returns the planner that takes the requested run back.
func (c *guardState) rollback() *draft.Planner {
	undone := &planning.Undone{Run: "run-1", Request: c.request, Facts: c.base.Facts, Verdict: c.base.Verdict, Begun: c.begun, Done: c.done}
	return newPlanner(nil, planning.Stored{Facts: c.Facts, Verdict: c.verdict, Undone: undone}, planning.Request{Tag: "20261104-090000"})
}

func dropMember(c *guardState) { c.Members = slices.Delete(c.Members, 1, 2) }

// confirmLocally is etcd 3.4 with the second member down: only the others' own lists confirm the membership.
func confirmLocally(c *guardState) {
	c.MembersFrom = etcdops.FromLocal
	for i := range c.Nodes {
		c.Nodes[i].Endpoint.OwnMembers, c.Nodes[i].Endpoint.OwnMembersFrom = c.Members, etcdops.FromLocal
	}
	c.stop(1)
}

// drill makes the run one that has prepared a drill on staging.
func drill(c *guardState) {
	c.request.Procedure, c.Config.Environment = nodeops.ProcedurePractice, "staging"
	for i := range c.Nodes {
		c.Nodes[i].Host.Staging = true
	}
}

var rollbackRows = []guardRow{
	{
		Func: "RequirePossible", ID: "rollback-possible",
		Setup: func(c *guardState) { c.plan(nodeops.ProcedureRejoin) },
		Rule:  func(c *guardState) guard.Rule { return rollback.RequirePossible(c.rollback().In) },
		Cases: []guardCase{
			refuses("removed", "rollback-possible.removed", dropMember),
			refuses("added", "rollback-possible.added", func(c *guardState) { c.base.Facts.Members = c.base.Facts.Members[:1] }),
			refuses("finished", "rollback-possible.done", func(c *guardState) { dropMember(c); c.done = true }),
			refuses("membership unconfirmed", "rollback-possible.unknown", func(c *guardState) { c.MembersFrom = etcdops.FromLocal }),
			passes("confirmed by each healthy member", "rollback-possible.pass", confirmLocally),
			passes("a healthy member on no node is not asked", "rollback-possible.pass", func(c *guardState) {
				confirmLocally(c)
				c.verdict.Members[1].Node, c.verdict.Members[1].Healthy = "", true
			}),
			passes("a removal that has removed nobody", "rollback-possible.pass", func(c *guardState) { c.base.Facts.Members = c.base.Facts.Members[:1]; c.plan(nodeops.ProcedureRemove) }),
			passes("another machine has joined", "rollback-possible.pass", func(c *guardState) { c.Members = append(c.Members, nodeops.Member{ID: "a4"}) }),
			refuses("a removal has removed", "rollback-possible.left", func(c *guardState) { dropMember(c); c.plan(nodeops.ProcedureRemove) }),
			refuses("a join has added", "rollback-possible.added", func(c *guardState) {
				c.Members = append(c.Members, nodeops.Member{ID: "a4"})
				c.plan(nodeops.ProcedureJoin)
			}),
			passes("a join that has not begun", "rollback-possible.pass", func(c *guardState) { c.plan(nodeops.ProcedureJoin) }),
			passes("a restore", "rollback-possible.pass", func(c *guardState) { dropMember(c); c.plan(nodeops.ProcedureRestore) }),
		},
	},
	{
		Func: "OldDataThere", ID: "old-data-there",
		Setup: func(c *guardState) {
			c.begin(planning.StepAside, planning.StepPlace)
			c.node().Asides = []string{guardAside}
		},
		Rule: func(c *guardState) guard.Rule { return rollback.OldDataThere(c.rollback().In) },
		Cases: []guardCase{
			refuses("moved away", "old-data-there.block", func(c *guardState) { c.node().Asides = nil }),
			passes("partly moved", "old-data-there.pass", func(c *guardState) { c.node().Asides[0] += ".part" }),
			passes("there was no directory", "old-data-there.pass", func(c *guardState) { c.node().Asides, c.planned().Data.Exists = nil, false }),
			passes("it was empty", "old-data-there.pass", func(c *guardState) { c.node().Asides, c.planned().Data.Empty = nil, true }),
			passes("unreachable", "old-data-there.pass", func(c *guardState) { c.node().Asides = nil; disconnect(c) }),
		},
	},
	{
		Func: "OldDataThere", ID: "old-data-there",
		Setup: func(c *guardState) { c.begin(planning.StepAside) },
		Rule:  func(c *guardState) guard.Rule { return rollback.OldDataThere(c.rollback().In) },
		Cases: []guardCase{
			refuses("deleted", "old-data-there.block", func(c *guardState) { c.node().Data.Exists = false }),
			refuses("emptied", "old-data-there.block", func(c *guardState) { c.node().Data.Empty = true }),
			refuses("other content", "old-data-there.block", func(c *guardState) { c.node().Data.HasMember = false }),
		},
	},
	{
		Func: "EnvOurs", ID: "env-ours",
		Setup: func(c *guardState) { c.begin(planning.StepEnv) },
		Rule:  func(c *guardState) guard.Rule { return rollback.EnvOurs(c.rollback().In) },
		Cases: []guardCase{
			refuses("edited", "env-ours.block", func(c *guardState) { c.node().Env.SHA256, c.node().Env.Values["ETCD_DEBUG"] = "edited", "true" }),
			passes("unreachable", "env-ours.pass", func(c *guardState) { c.node().Env = etcdconf.EnvFacts{}; disconnect(c) }),
			passes("edited in a drill", "practice.undone", func(c *guardState) { c.node().Env.SHA256 = "edited"; drill(c) }),
		},
	},
	{
		Func: "LaterChanges", ID: "later-changes",
		Setup: func(c *guardState) { c.node().Asides = []string{guardAside} },
		Rule:  func(c *guardState) guard.Rule { return rollback.LaterChanges(c.rollback().In) },
		Cases: []guardCase{
			refuses("a later run", "later-changes.block", func(c *guardState) { c.node().Kept = []string{"/etc/etcd.env.novatui-20261103-150000"} }),
			passes("drill", "practice.undone", drill),
			warns("drill, no longer staging", "practice.changes", func(c *guardState) { drill(c); c.node().Host.Staging = false }),
		},
	},
	{
		Func: "RequireHealthy", ID: "rollback-healthy",
		Setup: func(c *guardState) { c.planned().Service.State = nodeops.ServiceFailed },
		Rule:  func(c *guardState) guard.Rule { return rollback.RequireHealthy(c.rollback().In) },
		Cases: []guardCase{
			refuses("healthy after a restart", "rollback-healthy.block", func(c *guardState) { c.begin(planning.StepRestart) }),
			refuses("healthy at its new address", "rollback-healthy.address", func(c *guardState) { c.begin(planning.StepAddress) }),
			passes("still down", "rollback-healthy.pass", func(c *guardState) { c.begin(planning.StepRestart, planning.StepAddress); c.stop(1) }),
			passes("it ran before", "rollback-healthy.pass", func(c *guardState) { c.begin(planning.StepRestart); c.planned().Service.State = nodeops.ServiceRunning }),
		},
	},
	{
		Func: "CheckServing", ID: "rollback-serving",
		Setup: func(c *guardState) {
			c.begin(planning.StepPlace)
			c.base.Verdict.Quorum.Holds, c.base.Verdict.Headline = false, msg.Raw("no quorum")
		},
		Rule: func(c *guardState) guard.Rule { return rollback.CheckServing(c.rollback().In) },
		Cases: []guardCase{
			asks("the restored cluster serves", "rollback-serving.block", func(c *guardState) { c.begin(planning.StepStart) }),
			passes("it has no quorum", "rollback-serving.pass", func(c *guardState) { c.begin(planning.StepStart); c.stop(0, 1) }),
			passes("the old one served too", "rollback-serving.pass", func(c *guardState) { c.begin(planning.StepStart); c.base.Verdict.Quorum.Holds = true }),
			asks("the old one was empty", "rollback-serving.empty", func(c *guardState) { c.begin(planning.StepStart); c.base.Verdict.State = etcdops.ClusterReplaced }),
			warns("the old one was empty, and this one has no quorum", "rollback-serving.empty", func(c *guardState) {
				c.begin(planning.StepStart)
				c.stop(0, 1)
				c.base.Verdict.State = etcdops.ClusterReplaced
			}),
		},
	},
	{
		Func: "CheckWrites", ID: "rollback-writes",
		Setup: func(c *guardState) { c.begin(planning.StepPlace) },
		Rule:  func(c *guardState) guard.Rule { return rollback.CheckWrites(c.rollback().In) },
		Cases: []guardCase{
			asks("started", "rollback-writes.block", func(c *guardState) { c.begin(planning.StepStart) }),
			warns("drill", "practice.writes", func(c *guardState) { c.begin(planning.StepStart); drill(c) }),
			asks("drill, no longer staging", "practice.real-writes", func(c *guardState) { c.begin(planning.StepStart); drill(c); c.Config.Environment = "production" }),
		},
	},
	{
		Func: "OldDataBack", ID: "old-data-back",
		Setup: func(c *guardState) { c.begin(planning.StepAside) },
		Rule:  func(c *guardState) guard.Rule { return rollback.OldDataBack(c.rollback().In) },
		Cases: []guardCase{
			refuses("still aside", "old-data-back.block", func(c *guardState) { c.node().Asides = []string{guardAside} }),
			refuses("unreachable", "old-data-back.block", disconnect),
			refuses("was empty, and has the restored log", "old-data-back.block", func(c *guardState) {
				c.node().Asides, c.planned().Data.Empty, c.planned().WAL.HasWAL = []string{guardAside}, true, false
			}),
			passes("was empty, and is so again", "old-data-back.pass", func(c *guardState) {
				c.node().Asides, c.planned().Data.Empty = []string{guardAside}, true
				c.planned().WAL.HasWAL, c.node().WAL.HasWAL = false, false
			}),
		},
	},
	{
		Func: "OldCertsValid", ID: "old-certs-valid",
		Setup: func(c *guardState) {
			c.plan(nodeops.ProcedureRenew)
			c.begin(planning.CertKind("server"))
			withCerts(&c.base.Facts, c.CollectedAt.Add(time.Hour))
		},
		Rule: func(c *guardState) guard.Rule { return renew.OldCertsValid(c.rollback().In) },
		Cases: []guardCase{
			refuses("expired since", "old-certs-valid.block", func(c *guardState) { c.CollectedAt = c.CollectedAt.Add(2 * time.Hour) }),
			refuses("one of Kubernetes expired", "old-certs-valid.kubernetes", func(c *guardState) {
				inPods(&c.base.Facts)
				withKubernetesCerts(&c.base.Facts, c.CollectedAt.Add(-time.Hour))
				c.begin("kube-certs")
			}),
			passes("expired, but not replaced", "old-certs-valid.pass", func(c *guardState) { c.CollectedAt, c.begun = c.CollectedAt.Add(2*time.Hour), nil }),
		},
	},
	{
		Func: "NotRolledOut", ID: "not-rolled-out",
		Setup: func(c *guardState) { c.begin(planning.StepStop) },
		Rule:  func(c *guardState) guard.Rule { return member.NotRolledOut(c.rollback().In) },
		Cases: []guardCase{
			refuses("new revision", "not-rolled-out.block", func(c *guardState) { c.node().Env.SHA256 = "new" }),
			passes("the script's manifest", "not-rolled-out.pass", func(c *guardState) { c.node().Env.SHA256, c.node().OpenShift.RestorePod = "new", true }),
			passes("unreachable", "not-rolled-out.pass", func(c *guardState) { c.node().Env.SHA256 = ""; disconnect(c) }),
		},
	},
}
