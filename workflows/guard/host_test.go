package guard_test

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
)

var hostRows = []testRow{
	{
		Func: "RequireReachable", ID: "hosts-reachable",
		Rule: func(*cluster) guard.Rule { return guard.RequireReachable(targets) },
		Cases: []testCase{
			refuses("silent", "hosts-reachable.block", unplug),
			refuses("no login", "hosts-reachable.access", denyLogin),
			passes("another node is unreachable", "hosts-reachable.pass", func(c *cluster) { c.Nodes[0].Reachable = false }),
		},
	},
	{
		Func: "RequireClusterReachable", ID: "hosts-reachable",
		Rule: func(*cluster) guard.Rule { return guard.RequireClusterReachable(all) },
		Cases: []testCase{
			refuses("silent", "hosts-reachable.gone", unplug),
			refuses("no login", "hosts-reachable.access", denyLogin),
		},
	},
	{
		Func: "CheckClocks", ID: "clock",
		Setup: func(c *cluster) { c.node().Host.SkewMillis, c.node().Host.SkewErrorMillis = -1200, 200 },
		Rule:  func(*cluster) guard.Rule { return guard.CheckClocks() },
		Cases: []testCase{
			warns("beyond the margin", "clock.warn", func(c *cluster) { c.node().Host.SkewMillis-- }),
			passes("unreachable", "clock.pass", func(c *cluster) { c.node().Host.SkewMillis--; denyLogin(c) }),
		},
	},
	{
		Func: "RequireCompatibleVersions", ID: "versions",
		Rule: func(*cluster) guard.Rule { return guard.RequireCompatibleVersions() },
		Cases: []testCase{
			refuses("two minors older", "versions.block", func(c *cluster) { c.node().Versions.Etcd = "3.5.21" }),
			refuses("two minors newer", "versions.block", func(c *cluster) { c.node().Versions.Etcd = "3.9.0" }),
			refuses("another major", "versions.block", func(c *cluster) { c.node().Versions.Etcd = "4.7.0" }),
			refuses("beside an unknown version", "versions.block", func(c *cluster) { c.node().Versions.Etcd, c.Nodes[2].Versions.Etcd = "3.5.21", "" }),
			refuses("after an unreadable version", "versions.block", func(c *cluster) { c.Nodes[0].Versions.Etcd, c.node().Versions.Etcd = "unknown", "3.5.21" }),
			passes("one minor apart", "versions.pass", func(c *cluster) { c.node().Versions.Etcd = "3.6.4" }),
			passes("the first version is unreadable", "versions.pass", func(c *cluster) { c.Nodes[0].Versions.Etcd = "unknown" }),
		},
	},
	{
		Func: "RequireCompatibleVersionsExcept", ID: "versions",
		Rule: func(*cluster) guard.Rule { return guard.RequireCompatibleVersionsExcept(target) },
		Cases: []testCase{
			refuses("another node is old", "versions.block", func(c *cluster) { c.Nodes[0].Versions.Etcd = "3.5.21" }),
			passes("the new machine is old", "versions.pass", func(c *cluster) { c.node().Versions.Etcd = "3.5.21" }),
		},
	},
	{
		Func: "RequireChangeable", ID: "changeable",
		Rule: func(*cluster) guard.Rule { return guard.RequireChangeable(all) },
		Cases: []testCase{
			refuses("missing program", "changeable.lacks", func(c *cluster) { c.node().Needs.Lacks = "tar" }),
			refuses("locked path", "changeable.locked", func(c *cluster) { c.node().Needs.Locked = "/etc/etcd.env" }),
		},
	},
	{
		Func: "RequireSaneDataDir", ID: "data-dir-sane",
		Rule: func(*cluster) guard.Rule { return guard.RequireSaneDataDir(all) },
		Cases: []testCase{
			refuses("system directory", "data-dir-sane.path", func(c *cluster) { c.set("DATA_DIR", "/etc") }),
			refuses("WAL in a system directory", "data-dir-sane.path", func(c *cluster) { c.set("WAL_DIR", "/etc") }),
			refuses("unmounted", "data-dir-sane.unmounted", func(c *cluster) { c.node().Env.Volume.Unmounted = true }),
			refuses("unreadable", "data-dir-sane.unread", func(c *cluster) { c.node().Data.Error = "denied" }),
			refuses("foreign files", "data-dir-sane.foreign", func(c *cluster) { c.node().Data.HasMember = false }),
			passes("separate WAL", "data-dir-sane.pass", func(c *cluster) { c.set("WAL_DIR", "/var/lib/etcd/wal") }),
		},
	},
	{
		Func: "RequireSpace", ID: "space",
		Setup: func(c *cluster) { c.node().Data.FreeBytes, c.node().Data.FreeInodes = 1100, 64 },
		Rule:  func(*cluster) guard.Rule { return guard.RequireSpace(all, needKilobyte) },
		Cases: []testCase{
			refuses("no headroom", "space.block", func(c *cluster) { c.node().Data.FreeBytes-- }),
			refuses("few inodes", "space.inodes", func(c *cluster) { c.node().Data.FreeInodes-- }),
			refuses("no inodes", "space.inodes", func(c *cluster) { c.node().Data.FreeInodes = 0 }),
		},
	},
	{
		Func: "RequireStopped", ID: "stopped-first",
		Setup: func(c *cluster) {
			c.stop(1)
			c.node().Service.Held, c.node().Ports = true, []etcdconf.PortFact{{Port: 2380, Use: "peer"}}
		},
		Rule: func(*cluster) guard.Rule { return guard.RequireStopped(target) },
		Cases: []testCase{
			refuses("unreachable", "identity.unseen", denyLogin),
			refuses("running", "stopped-first.unit", func(c *cluster) { c.node().Service.State = nodeops.ServiceRunning }),
			refuses("between two restarts", "stopped-first.unit", func(c *cluster) { c.node().Service.State = nodeops.ServiceRetrying }),
			refuses("not masked", "stopped-first.mask", func(c *cluster) { c.node().Service.Held = false }),
			refuses("directory in use", "stopped-first.held", func(c *cluster) { c.node().Data.Holders = []int{4711} }),
			refuses("port open", "stopped-first.port", func(c *cluster) { c.node().Ports[0].Listening = true }),
			passes("metrics port open", "stopped-first.pass", func(c *cluster) { c.node().Ports[0] = etcdconf.PortFact{Port: 2381, Use: "metrics", Listening: true} }),
		},
	},
	{
		Func: "RequireStartable", ID: "startable",
		Rule: func(c *cluster) guard.Rule { return guard.RequireStartable(all, c.option) },
		Cases: []testCase{
			refuses("copies of the manifest", "startable.copies", func(c *cluster) { c.node().Service.Copies = "/root/etcd.yaml" }),
			refuses("no kubelet", "startable.kubelet", func(c *cluster) { c.node().Service.Unsupervised = true }),
			refuses("new machine", "startable.new-machine", wipe),
			asks("new machine in a restore", "startable.left-out", func(c *cluster) { wipe(c); setOption(c) }),
		},
	},
	{
		Func: "RequireStartable", ID: "startable",
		Rule: func(*cluster) guard.Rule { return guard.RequireStartable(targets, true) },
		Cases: []testCase{
			refuses("only new machines", "startable.new-machine", wipe),
		},
	},
	{
		Func: "RequireRestoreTool", ID: "tools",
		Rule: func(*cluster) guard.Rule { return guard.RequireRestoreTool(all) },
		Cases: []testCase{
			refuses("no etcdutl", "tools.block", func(c *cluster) { c.node().Versions.Etcdutl, c.node().Versions.EtcdutlPath = "", "" }),
		},
	},
	{
		Func: "RequireStaging", ID: "practice",
		Setup: func(c *cluster) { c.Config.Environment, c.node().Host.Staging = "staging", true },
		Rule:  func(*cluster) guard.Rule { return guard.RequireStaging(targets) },
		Cases: []testCase{
			refuses("production", "practice.environment", func(c *cluster) { c.Config.Environment = "production" }),
			refuses("no marker", "practice.marker", func(c *cluster) { c.node().Host.Staging = false }),
		},
	},
}

func needKilobyte(etcdops.Facts, nodeops.NodeFacts) int64 { return 1000 }

var reliefRows = []testRow{
	{
		Func: "RequireRelief", ID: "relief-helps",
		Setup: fillDisk,
		Rule:  func(*cluster) guard.Rule { return guard.RequireRelief(targets) },
		Cases: []testCase{
			refuses("no inodes", "relief-helps.inodes", func(c *cluster) { c.node().Data.FreeInodes = 0 }),
			refuses("little to delete", "relief-helps.little", func(c *cluster) { c.node().Room.PackageBytes = 0 }),
			refuses("usage unknown", "relief-helps.unseen", func(c *cluster) { c.node().Room = nodeops.RoomFacts{} }),
			refuses("not full", "relief-helps.nothing", func(c *cluster) { c.node().Data.FreeBytes = 50 << 30 }),
			passes("more to delete", "relief-helps.pass", func(c *cluster) { c.node().Room.PackageBytes *= 2 }),
			passes("unreachable", "relief-helps.clock", unplug),
		},
	},
	{
		Func: "RequireRelief", ID: "relief-helps",
		Setup: func(c *cluster) {
			c.node().Host.SkewMillis, c.node().Time = 600_000, nodeops.TimeFacts{Looked: true, Service: "chronyd"}
		},
		Rule: func(*cluster) guard.Rule { return guard.RequireRelief(targets) },
		Cases: []testCase{
			refuses("time service unknown", "relief-helps.unasked", func(c *cluster) { c.node().Time = nodeops.TimeFacts{} }),
			refuses("no time service", "relief-helps.no-service", func(c *cluster) { c.node().Time.Service = "" }),
			refuses("synchronised", "relief-helps.synchronised", func(c *cluster) { c.node().Time.Synchronised = "yes" }),
		},
	},
}

func fillDisk(c *cluster) {
	n := c.node()
	n.Data.TotalBytes, n.Data.FreeBytes = 100<<30, 1<<20
	n.Room = nodeops.RoomFacts{Looked: true, PackageManager: "apt-get", PackageBytes: 1 << 30, Uses: []nodeops.UseFacts{{Path: "/var/log", Bytes: 90 << 30}}}
}

var defragRows = []testRow{
	{
		Func: "RequireEqualData", ID: "data-equal",
		Setup: func(c *cluster) {
			c.blame(etcdops.Cause{ID: "data-inconsistent", Node: target, Confidence: etcdops.Possible})
		},
		Rule: func(*cluster) guard.Rule { return guard.RequireEqualData() },
		Cases: []testCase{
			refuses("alarm", "data-equal.alarm", func(c *cluster) { c.node().Endpoint.Alarms = []string{"CORRUPT"} }),
			refuses("likely", "data-equal.block", func(c *cluster) { c.cause().Confidence = etcdops.Likely }),
			passes("another cause", "data-equal.pass", func(c *cluster) { c.blame(outsideCause(target, etcdops.Certain)) }),
		},
	},
	{
		Func: "CheckDefragVersion", ID: "defrag-version",
		Setup: func(c *cluster) { c.node().Endpoint.Applied -= query.MaxLag + 1 },
		Rule:  func(*cluster) guard.Rule { return guard.CheckDefragVersion() },
		Cases: []testCase{
			refuses("affected and behind", "defrag-version.behind", func(c *cluster) { c.node().Endpoint.Version = "3.5.21" }),
			warns("affected and just caught up", "defrag-version.snapshot", func(c *cluster) { c.node().Endpoint.Version = "3.5.21"; c.node().Endpoint.Applied++ }),
			warns("the worse defect counts", "defrag-version.killed", func(c *cluster) { c.Nodes[0].Endpoint.Version, c.Nodes[2].Endpoint.Version = "3.5.4", "3.5.21" }),
		},
	},
	{
		Func: "CheckDefragGain", ID: "defrag-worth",
		Setup: func(c *cluster) { c.node().Endpoint.DBSize, c.node().Endpoint.DBSizeInUse = 1<<30, 1<<20 },
		Rule:  func(*cluster) guard.Rule { return guard.CheckDefragGain() },
		Cases: []testCase{
			warns("little to gain", "defrag-worth.warn", func(c *cluster) { c.node().Endpoint.DBSize = 2 << 20 }),
			warns("no members", "defrag-worth.warn", func(c *cluster) { c.Members = nil }),
			passes("alarm", "defrag-worth.alarm", raiseNoSpace),
		},
	},
	{
		Func: "CheckQuota", ID: "quota",
		Rule: func(*cluster) guard.Rule { return guard.CheckQuota() },
		Cases: []testCase{
			asks("full of live data", "quota.overfull", func(c *cluster) {
				raiseNoSpace(c)
				c.Usage = etcdops.UsageFacts{Node: target, QuotaBytes: 2 << 30, LiveBytes: 2 << 30}
			}),
			warns("nearly all in use", "quota.warn", func(c *cluster) { c.node().Endpoint.DBSizeInUse = 2 << 30 }),
			passes("full without the alarm", "quota.pass", func(c *cluster) { c.Usage = etcdops.UsageFacts{Node: target, QuotaBytes: 2 << 30, LiveBytes: 2 << 30} }),
			passes("alarm, not measured", "quota.pass", raiseNoSpace),
			passes("mostly history", "quota.pass", func(c *cluster) {
				c.node().Endpoint.DBSizeInUse, c.Usage = 2<<30, etcdops.UsageFacts{Node: target, QuotaBytes: 2 << 30, LiveBytes: 1 << 20}
			}),
		},
	},
}

func raiseNoSpace(c *cluster) { c.node().Endpoint.Alarms = []string{etcdops.AlarmNoSpace} }
