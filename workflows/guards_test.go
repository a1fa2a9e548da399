package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
)

// guardState is what a guard of this package is given: the plan's basis, and the newest facts. Both are of three
// healthy members at first. Most cases are about the second one.
type guardState struct {
	etcdops.Facts
	verdict etcdops.Verdict
	base    planning.Stored
	request planning.Request
	// begun are the steps of the run that is resumed or rolled back, and done says that it has ended.
	begun []string
	done  bool
}

type (
	guardRow  = guardtest.Row[guardState]
	guardCase = guardtest.Case[guardState]
)

const (
	guardNode = "master-2"
	guardTag  = "20261103-140314"
)

var (
	refuses = guardtest.Expect[guardState](engine.Block, false)
	asks    = guardtest.Expect[guardState](engine.Block, true)
	warns   = guardtest.Expect[guardState](engine.Warn, false)
	passes  = guardtest.Expect[guardState](engine.Pass, false)

	guardTable = slices.Concat(planRows, newerRows, rollbackRows, kubeadmJoinRows)
)

func TestGuards(t *testing.T) {
	guardtest.Run(t, guardTable, newGuardState, func(c *guardState, r guard.Rule) guard.Result { return r.Evaluate(c.Facts, c.verdict) })
}

func TestEveryGuardHasRow(t *testing.T) {
	covered := slices.Concat(guardtest.ListCovered(guardTable), guardtest.ListCovered(rebuildGuardTable))
	// These have no state in which a rule passes, or return no rule. TestAgain, consent_test.go and guards_special_test.go test them.
	// pinFacts only gives another rule its facts, and listRebuildDataGuards has a test of its own.
	dirs := []string{".", "draft", "install", "loss", "maintain", "member", "postrestore", "renew", "restore", "rollback"}
	guardtest.CheckComplete(t, dirs, covered, "listConsentRules", "checkAgain", "RefuseOnPlatform", "CompareTaken", "pinFacts", "ListRebuildDataGuards", "RequireQuorumLost")
}

func newGuardState() *guardState {
	c := &guardState{request: planning.Request{Procedure: nodeops.ProcedureRestore, Tag: guardTag}}
	c.Facts, c.verdict = factsOf(3)
	c.base.Facts, c.base.Verdict = factsOf(3)
	return c
}

func (c *guardState) node() *nodeops.NodeFacts { return &c.Nodes[1] }

func (c *guardState) planned() *nodeops.NodeFacts { return &c.base.Facts.Nodes[1] }

func (c *guardState) member() *etcdops.MemberVerdict { return &c.verdict.Members[1] }

// plan makes the request one for the second node.
func (c *guardState) plan(p nodeops.Procedure) {
	c.request.Procedure, c.request.Nodes = p, []string{guardNode}
}

// begin records steps on the second node.
func (c *guardState) begin(kinds ...planning.StepKind) {
	for _, kind := range kinds {
		c.begun = append(c.begun, planning.StepID(kind, guardNode))
	}
}

func (c *guardState) stop(members ...int) {
	for _, i := range members {
		down(&c.Facts, &c.verdict, i, etcdops.Cause{})
	}
}

func (c *guardState) planner() *draft.Planner {
	pl := newPlanner(nil, c.base, c.request)
	pl.Live.Set(c.Facts, c.verdict)
	return pl
}

func disconnect(c *guardState) { c.node().Reachable = false }

// addRival puts a second manifest of a part of the control plane on the second node.
func (c *guardState) addRival(part string) {
	c.node().Plane = []nodeops.PlaneFacts{{Name: part, Rival: "/etc/kubernetes/manifests/copy.yaml"}}
}

// useScript plans a restore by OpenShift's script on the second node.
func useScript(c *guardState) {
	besideAPI(&c.base.Facts)
	for i := range c.Nodes {
		c.Nodes[i].OpenShift.HasOC = true
	}
	c.planned().OpenShift.Scripts = []string{nodeops.RestoreScript, nodeops.QuorumScript}
	c.base.Snapshots = []nodeops.Snapshot{{Node: guardNode, Revision: 900, Pair: nodeops.Pair{Whole: true}}}
}

func logInAsRoot(c *guardState) {
	c.Auth = etcdops.AuthFacts{
		Enabled: true, Client: nodeops.AuthUser{Access: nodeops.AccessNoUser}, Login: nodeops.AuthUser{Name: "root", Access: nodeops.AccessRoot},
	}
	c.base.Facts.Auth = c.Auth
}

// restoreUsers plans to restore data in which authentication is enabled for the user of the nodes' certificates.
func restoreUsers(c *guardState) {
	for i := range c.Nodes {
		c.Nodes[i].Certs = []nodeops.CertFacts{{Use: "client", Name: []string{"CN=admin"}}}
	}
	c.base.Snapshots = []nodeops.Snapshot{{Node: guardNode, Path: "/a.db"}}
	auth := etcddb.Auth{Enabled: true, Roots: []string{"admin", "root"}}
	c.base.Facts.Copies.List = []etcdops.Copy{{Copy: etcddb.Copy{Node: guardNode, Path: "/a.db", Auth: auth}}}
}

// giveUp plans to do without the second node, while the others are stopped.
func giveUp(c *guardState) {
	c.request.Gone = []string{guardNode}
	silence(&c.Facts, &c.verdict, 1)
	c.Nodes[0].Service.Held, c.Nodes[2].Service.Held = true, true
}

func startNewCluster(c *guardState) {
	c.Nodes[0].Service.Held, c.Nodes[0].Env.Values["ETCD_INITIAL_CLUSTER_TOKEN"] = false, c.planner().In.RestoredToken()
}

func resumeSalvage(c *guardState) guard.Rule {
	return resumeCheck{c.planner().In}.servedSince(journalled{left(nil, append(c.begun, "prove")...)})
}

var planRows = []guardRow{
	{
		Func: "GuardReconciler", ID: "reconciler",
		Setup: func(c *guardState) { besideAPI(&c.base.Facts) },
		Rule:  func(c *guardState) guard.Rule { return draft.GuardReconciler(c.planner().In, []string{guardNode}) },
		Cases: []guardCase{
			refuses("second manifest of etcd", "reconciler.rival", func(c *guardState) { c.node().Service.Rival = "/etc/kubernetes/manifests/copy.yaml" }),
			refuses("of the API server", "reconciler.rival", func(c *guardState) { c.addRival(nodeops.APIServerName) }),
			refuses("of the scheduler", "reconciler.rival", func(c *guardState) { c.addRival("kube-scheduler") }),
			passes("of an API server that stays on", "reconciler.pass", func(c *guardState) { c.addRival(nodeops.APIServerName); c.plan(nodeops.ProcedureDefrag) }),
			passes("of a scheduler that stays on", "reconciler.pass", func(c *guardState) { c.addRival("kube-scheduler"); c.plan(nodeops.ProcedureReaddress) }),
			passes("one manifest", "reconciler.pass", func(c *guardState) { c.node().Plane = []nodeops.PlaneFacts{{Name: nodeops.APIServerName}} }),
			warns("etcd without a unit", "reconciler.warn", func(c *guardState) {
				c.node().Service.Missing, c.node().Running = true, []nodeops.ProcessFacts{{PID: 4711}}
			}),
			passes("no unit and no etcd", "reconciler.pass", func(c *guardState) { c.node().Service.Missing = true }),
			passes("etcd with its unit", "reconciler.pass", func(c *guardState) { c.node().Running = []nodeops.ProcessFacts{{PID: 4711}} }),
		},
	},
	{
		Func: "WayWorks", ID: "vendor-way",
		Setup: useScript,
		Rule:  func(c *guardState) guard.Rule { return member.WayWorks(c.planner().In, []string{guardNode}) },
		Cases: []guardCase{
			refuses("no oc", "lacks", func(c *guardState) { c.node().OpenShift.HasOC = false }),
			refuses("API server out of control", "vendor-way.api", func(c *guardState) { c.planned().API.Unsupervised = true }),
			refuses("no podman", "no-podman", func(c *guardState) { c.node().OpenShift.NoPodman = true }),
			refuses("restore pod without the script", "own-manifest.block", func(c *guardState) { c.base.Snapshots[0].Pair.Whole, c.node().OpenShift.RestorePod = false, true }),
			passes("without the script", "vendor-way.each", func(c *guardState) { c.base.Snapshots[0].Pair.Whole = false }),
			passes("the script replaces the API server", "vendor-way.script", func(c *guardState) {
				n := c.planned()
				n.OpenShift.Scripts, n.OpenShift.RestorePod, n.API.Unsupervised = []string{nodeops.RestoreScript}, true, true
			}),
			passes("no podman, and no script", "vendor-way.each", func(c *guardState) { c.base.Snapshots[0].Pair.Whole, c.node().OpenShift.NoPodman = false, true }),
			passes("no snapshot chosen", "vendor-way.later", func(c *guardState) { c.base.Snapshots, c.planned().API.Unsupervised = nil, true }),
			passes("unreachable", "vendor-way.script", func(c *guardState) {
				disconnect(c)
				c.node().OpenShift.HasOC, c.planned().API.Unsupervised = false, true
			}),
		},
	},
	{
		Func: "requireCredentials", ID: "etcd-auth",
		Setup: logInAsRoot,
		Rule:  func(c *guardState) guard.Rule { return authRules(c.planner().In)[0] },
		Cases: []guardCase{
			refuses("a rejoin without root", "etcd-auth.block", func(c *guardState) { c.Auth.Login.Access = nodeops.AccessDenied; c.plan(nodeops.ProcedureRejoin) }),
			asks("a restore without root", "etcd-auth.unverified", func(c *guardState) { c.Auth.Login.Access = nodeops.AccessDenied }),
			asks("no login", "etcd-auth.unverified", func(c *guardState) { c.Auth.Login = nodeops.AuthUser{} }),
			warns("login not checked", "etcd-auth.unchecked", func(c *guardState) { c.Auth.Login.Access = "" }),
			passes("the certificate is root", "etcd-auth.certificate", func(c *guardState) { c.Auth.Client.Access = nodeops.AccessRoot }),
			passes("users in the snapshot too", "etcd-auth.login", restoreUsers),
		},
	},
	{
		Func: "requireCredentials", ID: "etcd-auth",
		Setup: restoreUsers,
		Rule:  func(c *guardState) guard.Rule { return authRules(c.planner().In)[0] },
		Cases: []guardCase{
			asks("a certificate is no root there", "etcd-auth.unverified", func(c *guardState) { c.node().Certs = nil }),
			warns("the login is", "etcd-auth.unchecked", func(c *guardState) { c.node().Certs, c.Auth.Login.Name = nil, "root" }),
			passes("unreachable", "etcd-auth.certificate", func(c *guardState) { c.node().Certs = nil; disconnect(c) }),
		},
	},
	{
		Func: "StayedAway", ID: "stayed-away",
		Setup: giveUp,
		Rule:  func(c *guardState) guard.Rule { return draft.StayedAway(c.planner().In) },
		Cases: []guardCase{
			refuses("its etcd responds", "stayed-away.block", func(c *guardState) { c.node().Endpoint.Answers = true }),
			refuses("back with its log", "stayed-away.block", func(c *guardState) { c.node().Reachable, c.node().WAL.HasWAL = true, true }),
			refuses("back and running", "stayed-away.block", func(c *guardState) { c.node().Reachable, c.node().Service.State = true, nodeops.ServiceRunning }),
			refuses("an old member was unmasked", "stayed-away.block", func(c *guardState) { c.node().Endpoint.Answers, c.Nodes[0].Service.Held = true, false }),
			refuses("the new cluster is still masked", "stayed-away.block", func(c *guardState) {
				c.node().Endpoint.Answers, c.Nodes[0].Env.Values["ETCD_INITIAL_CLUSTER_TOKEN"] = true, c.planner().In.RestoredToken()
			}),
			passes("set up anew", "stayed-away.pass", func(c *guardState) { c.node().Reachable = true }),
			passes("the new cluster has started", "stayed-away.pass", func(c *guardState) { c.node().Endpoint.Answers = true; startNewCluster(c) }),
			refuses("an unseen service proves no new cluster", "stayed-away.block", func(c *guardState) {
				c.node().Endpoint.Answers = true
				startNewCluster(c)
				c.Nodes[0].Service.State = ""
			}),
			refuses("an unreachable node proves no new cluster", "stayed-away.block", func(c *guardState) {
				c.node().Endpoint.Answers = true
				startNewCluster(c)
				c.Nodes[0].Reachable = false
			}),
		},
	},
	{
		Func: "servedSince", ID: "served-since",
		Setup: func(c *guardState) { c.base.Verdict.Quorum.Holds = false },
		Rule:  func(c *guardState) guard.Rule { return resumeSalvage(c) },
		Cases: []guardCase{
			refuses("unmasked", "served-since.released", func(c *guardState) { c.begin(planning.StepStop) }),
			passes("still masked", "served-since.pass", func(c *guardState) { c.begin(planning.StepStop); c.node().Service.Held = true }),
			passes("unreachable", "served-since.pass", func(c *guardState) { c.begin(planning.StepStop); disconnect(c) }),
			passes("service unseen", "served-since.pass", func(c *guardState) { c.begin(planning.StepStop); c.node().Service.State = "" }),
			asks("written to", "served-since.block", func(c *guardState) { c.node().Endpoint.Revision++ }),
			passes("written to, as was known", "served-since.pass", func(c *guardState) { c.node().Endpoint.Revision++; c.base.Verdict.Quorum.Holds = true }),
			passes("earlier revision unknown", "served-since.pass", func(c *guardState) { c.planned().Endpoint.Revision = 0 }),
		},
	},
}

var someKeys = etcddb.Only{Changes: 7, Objects: []string{"/registry/a/b/1"}}

// compareData lists a snapshot that stays, and the second node's data, all of which is in it.
func compareData(c *guardState) {
	c.stop(0, 1, 2)
	c.Nodes[0].Data.HasDB, c.Nodes[2].Data.HasDB = false, false
	c.base.Snapshots = []nodeops.Snapshot{{Node: "master-1", Path: "/a.db", Revision: 1000}}
	c.Copies.List = []etcdops.Copy{
		{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: "/a.db"}},
		{To: etcddb.Relation{Line: etcddb.Older}, Copy: etcddb.Copy{Node: guardNode, Kind: etcddb.Data, Path: "/db"}},
	}
}

func (c *guardState) relation() *etcddb.Relation { return &c.Copies.List[1].To }

// chooseOlderFile plans to restore a file that lacks changes of the listed snapshot.
func chooseOlderFile(c *guardState) {
	c.base.Snapshots[0].Path = "/old.db"
	c.Copies.List = append(c.Copies.List, etcdops.Copy{
		To:   etcddb.Relation{Line: etcddb.Older, Second: etcddb.Only{Changes: 3}},
		Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: "/old.db"},
	})
}

// loseData takes the second member down with data that is known to be broken.
func loseData(c *guardState) {
	c.stop(1)
	c.member().Sound = false
}

var newerRows = []guardRow{
	{
		Func: "NewerDataExists", ID: "newer-data-exists",
		Setup: compareData,
		Rule: func(c *guardState) guard.Rule {
			return loss.NewerDataExists(c.planner().In, loss.Served, []string{guardNode})
		},
		Cases: []guardCase{
			asks("newer", "newer-data-exists.lost", func(c *guardState) { *c.relation() = etcddb.Relation{Line: etcddb.Newer, First: someKeys} }),
			asks("parted at a known time", "newer-data-exists.lost-since", func(c *guardState) {
				*c.relation() = etcddb.Relation{Line: etcddb.Parted, First: someKeys, Since: c.CollectedAt}
			}),
			asks("perhaps parted", "newer-data-exists.unproved", func(c *guardState) { c.relation().Absent, c.relation().MayHaveParted = someKeys, true }),
			warns("deleted since", "newer-data-exists.absent", func(c *guardState) { c.relation().Absent = someKeys }),
			warns("not compared", "newer-data-exists.unread", func(c *guardState) { *c.relation() = etcddb.Relation{} }),
			warns("not listed", "newer-data-exists.unread", func(c *guardState) { c.Copies.List = c.Copies.List[:1] }),
			warns("another Kubernetes", "newer-data-exists.foreign", func(c *guardState) { c.relation().Line, c.Copies.List[1].Kubernetes.UID = etcddb.Foreign, "other" }),
			passes("newer without objects", "newer-data-exists.compared", func(c *guardState) { c.relation().Line = etcddb.Newer }),
			passes("no data", "newer-data-exists.none", func(c *guardState) { c.Copies.List, c.node().Data.HasDB = nil, false }),
			asks("newer, at the same path", "newer-data-exists.lost", func(c *guardState) {
				c.Copies.List[0].Path, *c.relation() = "/db", etcddb.Relation{Line: etcddb.Newer, First: someKeys}
			}),
			passes("it is what stays", "newer-data-exists.none", func(c *guardState) { c.Copies.List[0].Reference, c.Copies.List[1].Reference = false, true }),
			warns("compared with another cluster's member", "newer-data-exists.unread", func(c *guardState) {
				c.request.Procedure, c.Copies.List[0].Kind = nodeops.ProcedureRejoin, etcddb.Member
				c.base.Verdict.Members = []etcdops.MemberVerdict{{Node: "master-1", State: nodeops.StateWrongCluster}}
			}),
			warns("nothing is known to stay", "newer-data-exists.unread", func(c *guardState) { c.Copies.List[0].Reference = false }),
			warns("not listed, but serving", "newer-data-exists.unread", func(c *guardState) { c.Copies.List, c.node().Data.HasDB, c.node().Endpoint.Answers = nil, false, true }),
		},
	},
	{
		Func: "GuardLaterWrites", ID: "newer-data-exists",
		Setup: compareData,
		Rule: func(c *guardState) guard.Rule {
			return loss.GuardLaterWrites(c.planner().In, loss.NewerThanSnapshot(c.planner().In))
		},
		Cases: []guardCase{
			asks("writes were not kept", "newer-data-exists.discarded", func(c *guardState) { c.request.Unkept = msg.M("guard.newer-data-exists.discarded") }),
		},
	},
	{
		Func: "NewerThanSnapshot", ID: "newer-data-exists",
		Setup: compareData,
		Rule:  func(c *guardState) guard.Rule { return loss.NewerThanSnapshot(c.planner().In) },
		Cases: []guardCase{
			asks("newer", "newer-data-exists.lost", func(c *guardState) { *c.relation() = etcddb.Relation{Line: etcddb.Newer, First: someKeys} }),
			asks("the snapshot was not compared", "newer-data-exists.stopped", func(c *guardState) { c.Copies.List[0].Reference = false }),
			asks("a newer file, and newer data", "newer-data-exists.lost", func(c *guardState) { chooseOlderFile(c); c.Copies.List[2].To.Second = someKeys }),
			warns("a newer file", "newer-data-exists.file", chooseOlderFile),
			asks("the database was too large to read", "newer-data-exists.stopped", func(c *guardState) {
				*c.relation(), c.Copies.List[1].Condition = etcddb.Relation{}, etcddb.Unread
			}),
			warns("the database is corrupt", "newer-data-exists.unread", func(c *guardState) {
				*c.relation(), c.Copies.List[1].Condition = etcddb.Relation{}, etcddb.Damaged
			}),
		},
	},
	{
		Func: "NewerThanSnapshot", ID: "newer-data-exists",
		Setup: func(c *guardState) { c.base.Snapshots = []nodeops.Snapshot{{Revision: 1000}} },
		Rule:  func(c *guardState) guard.Rule { return loss.NewerThanSnapshot(c.planner().In) },
		Cases: []guardCase{
			asks("no snapshot chosen", "newer-data-exists.any", func(c *guardState) { c.base.Snapshots = nil }),
			asks("a member is ahead", "newer-data-exists.live", func(c *guardState) { c.node().Endpoint.Revision++ }),
			asks("no snapshot chosen, all stopped", "newer-data-exists.stopped", func(c *guardState) { c.stop(0, 1, 2); c.base.Snapshots = nil }),
			asks("a damaged member is ahead", "newer-data-exists.live", func(c *guardState) { c.node().Endpoint.Revision++; c.member().Sound = false }),
			asks("it is ahead, and perhaps sound", "newer-data-exists.live", func(c *guardState) {
				c.node().Endpoint.Revision++
				c.member().State, c.member().Sound, c.member().SoundKnown = nodeops.StateWrongCluster, false, false
			}),
			passes("it is ahead in another cluster", "newer-data-exists.pass", func(c *guardState) {
				c.node().Endpoint.Revision++
				c.member().State, c.member().Sound = nodeops.StateWrongCluster, false
			}),
			asks("that may be the right one", "newer-data-exists.live", func(c *guardState) { c.node().Endpoint.Revision++; c.member().State = nodeops.StateWrongCluster }),
			asks("a sound member is stopped", "newer-data-exists.stopped", func(c *guardState) { c.stop(1) }),
			passes("a broken member is stopped", "newer-data-exists.pass", loseData),
			asks("only its WAL is broken", "newer-data-exists.database", func(c *guardState) {
				loseData(c)
				c.verdict.Causes = []etcdops.Cause{{ID: "wal-corrupt", Node: guardNode, Data: true}}
			}),
			passes("and its database is chosen", "newer-data-exists.pass", func(c *guardState) {
				loseData(c)
				c.verdict.Causes = []etcdops.Cause{{ID: "wal-corrupt", Node: guardNode, Data: true}}
				c.base.Snapshots[0].CopiedDB = true
			}),
		},
	},
}
