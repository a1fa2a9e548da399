package guard_test

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/guard"
)

// stopBesideOldRelease takes master-3 down, and gives master-1 a release that adds no member then.
func stopBesideOldRelease(c *cluster) {
	c.stop(2)
	c.Nodes[0].Versions.Etcd = "3.5.21"
}

var joinRows = []testRow{
	{
		Func: "RequireJoinSource", ID: "join-platform",
		Rule: func(c *cluster) guard.Rule {
			if c.Config.Platform == "kubeadm" {
				return guard.RequireJoinSource(target, "", msg.M("kubejoin.lack.peer"))
			}
			return guard.RequireJoinSource(target, "master-1", msg.Msg{})
		},
		Cases: []testCase{
			refuses("kubeadm", "join-platform.kubeadm", func(c *cluster) { c.Config.Platform, c.Members = "kubeadm", c.Members[:1] }),
			refuses("kubeadm, still listed", "join-platform.kubeadm-again", func(c *cluster) { c.Config.Platform = "kubeadm" }),
		},
	},
	{
		Func: "RequireNoEtcd", ID: "no-etcd",
		Setup: wipe,
		Rule:  func(*cluster) guard.Rule { return guard.RequireNoEtcd(target) },
		Cases: []testCase{
			refuses("one machine under two names", "identity.twice", func(c *cluster) { c.node().Host.BootID = c.Nodes[0].Host.BootID }),
			refuses("etcd responds", "no-etcd.runs", func(c *cluster) { c.node().Endpoint.Answers = true }),
			refuses("service is up", "no-etcd.runs", func(c *cluster) { c.node().Service.State = nodeops.ServiceRunning }),
			refuses("process", "no-etcd.runs", func(c *cluster) { c.node().Running = []nodeops.ProcessFacts{{PID: 4711}} }),
			refuses("unreadable", "data-dir-sane.unread", func(c *cluster) { c.node().Data.Error = "denied" }),
			refuses("data", "no-etcd.data", func(c *cluster) { c.node().Data.HasMember = true }),
			refuses("foreign files", "data-dir-sane.foreign", func(c *cluster) { c.node().Data.Exists = true }),
			passes("empty directory", "no-etcd.pass", func(c *cluster) { c.node().Data.Exists, c.node().Data.Empty = true, true }),
			passes("unreachable", "no-etcd.pass", func(c *cluster) { denyLogin(c); c.node().Endpoint.Answers = true }),
		},
	},
	{
		Func: "RequireOthersUp", ID: "others-up",
		Setup: stopTarget,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireOthersUp(target, c.Nodes[0], c.gone) },
		Cases: []testCase{
			refuses("old release", "others-up.block", stopBesideOldRelease),
			warns("new release", "others-up.warn", func(c *cluster) { c.verdict.Members[2].Healthy = false }),
		},
	},
	{
		Func: "RequireOthersUp", ID: "others-up",
		Setup: func(c *cluster) { stopBesideOldRelease(c); c.gone = []string{"master-3"} },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireOthersUp(target, c.Nodes[0], c.gone) },
		Cases: []testCase{
			refuses("not given up", "others-up.block", func(c *cluster) { c.gone = nil }),
			passes("learner", "others-up.pass", func(c *cluster) { c.gone, c.verdict.Members[2].Member.Learner = nil, true }),
			passes("no member", "others-up.pass", func(c *cluster) { c.gone, c.verdict.Members[2].Member.ID = nil, "" }),
		},
	},
	{
		Func: "RequireOthersUpToRejoin", ID: "others-up",
		Setup: func(c *cluster) { c.member().Healthy, c.Nodes[0].Versions.Etcd = false, "3.5.21" },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireOthersUpToRejoin(target, c.Nodes[0]) },
		Cases: []testCase{
			refuses("another member is down", "others-up.rejoin", func(c *cluster) { c.stop(2) }),
			passes("new release", "others-up.back", func(c *cluster) { c.stop(2); c.Nodes[0].Versions.Etcd = "3.7.3" }),
			passes("learner", "others-up.back", func(c *cluster) { c.stop(2); c.verdict.Members[2].Member.Learner = true }),
			passes("no member", "others-up.back", func(c *cluster) { c.stop(2); c.verdict.Members[2].Member.ID = "" }),
		},
	},
	{
		Func: "RequireOwnAddress", ID: "own-address",
		Setup: func(c *cluster) { wipe(c); c.Members = c.Members[:1] },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireOwnAddress(c.Facts, target, c.Nodes[0]) },
		Cases: []testCase{
			refuses("URLs do not name the address", "join.address.unknown", func(c *cluster) { c.Nodes[0].Address = "192.0.2.1" }),
			passes("no healthy member", "own-address.none", func(c *cluster) { c.Nodes[0] = nodeops.NodeFacts{} }),
		},
	},
	{
		Func: "RequirePortableUnit", ID: "unit-settings",
		Rule: func(*cluster) guard.Rule { return guard.RequirePortableUnit(target) },
		Cases: []testCase{
			refuses("name set by the unit", "identity.elsewhere", func(c *cluster) { c.node().Env.From = map[string]string{"ETCD_NAME": "unit"} }),
			refuses("flag of one member", "unit-settings.block", func(c *cluster) { c.flags("--cert-file=/etc/ssl/etcd2.pem") }),
		},
	},
	{
		Func: "RequireSameArchitecture", ID: "architecture",
		Setup: func(c *cluster) { c.node().Host.Arch, c.Nodes[0].Host.Arch = "x86_64", "x86_64" },
		Rule:  func(*cluster) guard.Rule { return guard.RequireSameArchitecture(target, "master-1") },
		Cases: []testCase{
			refuses("another one", "architecture.block", func(c *cluster) { c.node().Host.Arch = "aarch64" }),
			passes("its own is unknown", "architecture.pass", func(c *cluster) { c.node().Host.Arch = "" }),
			passes("the other is unknown", "architecture.pass", func(c *cluster) { c.Nodes[0].Host.Arch = "" }),
		},
	},
	{
		Func: "RequireFreePorts", ID: "ports-free",
		Setup: wipe,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireFreePorts(c.Facts, target, c.Nodes[0]) },
		Cases: []testCase{
			refuses("taken", "ports-free.block", func(c *cluster) {
				c.node().Ports = []etcdconf.PortFact{{Port: 2380, Listening: true, Process: "nginx"}}
			}),
			passes("no healthy member", "ports-free.pass", func(c *cluster) {
				c.node().Ports, c.Nodes[0] = []etcdconf.PortFact{{Port: 2380, Listening: true}}, nodeops.NodeFacts{}
			}),
		},
	},
	{
		Func: "CheckClusterSize", ID: "cluster-size",
		Rule: func(c *cluster) guard.Rule { return guard.CheckClusterSize(target, c.gone) },
		Cases: []testCase{
			warns("four voters", "cluster-size.even", addStranger),
			warns("one is a learner", "cluster-size.even", func(c *cluster) { c.Members[0].Learner = true }),
			warns("one is given up", "cluster-size.even", func(c *cluster) { c.gone = []string{"master-3"} }),
		},
	},
}

var goneRows = []testRow{
	// Only a machine that neither the nodes nor the members know passes.
	{
		Func: "RequireGone", ID: "gone:etcd4",
		Rule: func(*cluster) guard.Rule { return guard.RequireGone("etcd4") },
		Cases: []testCase{
			asks("member on no node", "gone.stranger", addStranger),
			refuses("it serves", "gone.retire", func(c *cluster) { addStranger(c); c.Members[3].Answers = true }),
			refuses("it serves without quorum", "gone.member-serves", func(c *cluster) { addStranger(c); c.Members[3].Answers = true; loseQuorum(c) }),
			passes("another member serves on no node", "gone.no-member", func(c *cluster) { addStranger(c); c.Members[3].Name, c.Members[3].Answers = "etcd5", true }),
		},
	},
	{
		Func: "RequireGone", ID: "gone:master-4",
		Rule: func(*cluster) guard.Rule { return guard.RequireGone("master-4") },
		Cases: []testCase{
			asks("silent", "gone.holds", func(c *cluster) { addSilentNode(c) }),
			asks("silent, no quorum", "gone.told", func(c *cluster) { addSilentNode(c); loseQuorum(c) }),
			asks("silent, membership unknown", "gone.lost", func(c *cluster) { addSilentNode(c); loseQuorum(c); c.Members = nil }),
			asks("silent, on OpenShift", "gone.lost", func(c *cluster) { addSilentNode(c); loseQuorum(c); c.Config.Platform = "openshift" }),
			refuses("reachable", "gone.retire", func(c *cluster) { addSilentNode(c).Reachable = true }),
			refuses("needed for quorum", "gone.retire-later", func(c *cluster) { c.stop(0); addSilentNode(c).Reachable, c.Members[1].Node = true, "master-4" }),
			refuses("down, so not needed for quorum", "gone.retire", func(c *cluster) { c.stop(1); addSilentNode(c).Reachable, c.Members[1].Node = true, "master-4" }),
			refuses("reachable, no quorum", "gone.answers", func(c *cluster) { addSilentNode(c).Reachable = true; loseQuorum(c) }),
			refuses("its member responds too", "gone.answers", func(c *cluster) {
				loseQuorum(c)
				addSilentNode(c).Reachable = true
				c.Members[1].Node, c.Members[1].Answers = "master-4", true
			}),
			refuses("its etcd responds", "gone.serves", func(c *cluster) { loseQuorum(c); addSilentNode(c).Endpoint.Answers = true }),
			refuses("no login", "gone.access", func(c *cluster) { addSilentNode(c).ErrorKind = remote.FailureAuth }),
		},
	},
	{
		Func: "RequireOldMajorityDead", ID: "old-majority-dead",
		Rule: func(c *cluster) guard.Rule { return guard.RequireOldMajorityDead(c.gone) },
		Cases: []testCase{
			refuses("no login", "old-majority-dead.alive", denyLogin),
			refuses("no login behind a silent node", "old-majority-dead.alive", func(c *cluster) { unplug(c); addSilentNode(c).ErrorKind = remote.FailureAuth }),
			asks("silent", "old-majority-dead.block", unplug),
			asks("member on no node", "old-majority-dead.stranger", addStranger),
			passes("given up", "old-majority-dead.pass", func(c *cluster) { unplug(c); c.gone = targets }),
		},
	},
}

func addSilentNode(c *cluster) *nodeops.NodeFacts {
	c.Nodes = append(c.Nodes, nodeops.NodeFacts{Node: "master-4", ErrorKind: remote.FailureSilent})
	return &c.Nodes[3]
}
