package guard_test

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
)

const snapshotPath = "/backup/etcd_snapshot_nova-v7.1.0_k8s-v1.31.4_2026-11-03_120000.db"

func (c *cluster) snapshot() *nodeops.Snapshot { return &c.snapshots[0] }

func addSnapshot(c *cluster) {
	c.snapshots = append(c.snapshots, nodeops.Snapshot{
		Node: target, Path: snapshotPath, ContentSHA256: "aa", Hash: nodeops.HashOK, Revision: 900, TotalKeys: 800, Version: "3.7.0",
		PeerURLs: []string{"https://10.0.0.2:2380"},
		Pair:     nodeops.Pair{Archive: "/backup/static.tar.gz", SHA256: "cc", Whole: true, Images: []string{"etcd@1"}, Key: "2"},
	})
}

func useDatabase(c *cluster) { c.snapshot().Hash, c.snapshot().CopiedDB = nodeops.HashMissing, true }

func failEarlier(c *cluster) {
	c.Copies.Failed = []etcdops.FailedSource{{Run: "run-1", Node: target, Path: snapshotPath}}
}

func (c *cluster) listFile(nova, kubernetes string) *nodeops.Snapshot {
	n := c.node()
	n.Snapshots = append(n.Snapshots, nodeops.Snapshot{Path: "/backup/newest.db", NovaVersion: nova, KubernetesVersion: kubernetes})
	return &n.Snapshots[len(n.Snapshots)-1]
}

// encrypt lists a snapshot with encrypted objects, and an API server that has their key.
func encrypt(c *cluster) {
	sealed := []etcddb.Sealed{{Provider: "aescbc", Key: "march", Objects: 41}}
	c.Copies.List = []etcdops.Copy{{Reference: true, Copy: etcddb.Copy{Kind: etcddb.Snapshot, Condition: etcddb.Whole, Sealed: sealed}}}
	n := c.node()
	n.APIEtcd, n.KeyFile, n.KeyNames = []string{"https://127.0.0.1:2379"}, "/enc.yaml", []string{"june", "march"}
}

func findReference(f etcdops.Facts) (etcdops.Copy, bool) { return f.Copies.Reference() }

var snapshotRows = []testRow{
	{
		Func: "RequireTrustedSnapshot", ID: "snapshot-trusted",
		Setup: addSnapshot,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireTrustedSnapshot(c.snapshots) },
		Cases: []testCase{
			asks("another owner", "snapshot-trusted.block", func(c *cluster) {
				c.snapshot().Doubt = nodeops.SnapshotDoubt{Reason: "owner", Path: snapshotPath, Who: "guest"}
			}),
		},
	},
	{
		Func: "RequireIntactSnapshot", ID: "snapshot-sound",
		Setup: addSnapshot,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireIntactSnapshot(c.snapshots, c.Copies) },
		Cases: []testCase{
			refuses("refused by the inspection", "tool.none-restores", func(c *cluster) { c.snapshot().Why = msg.M("tool.none-restores") }),
			refuses("unreadable", "snapshot-sound.unreadable", func(c *cluster) { c.snapshot().Error = "invalid database" }),
			refuses("wrong checksum", "snapshot-sound.hash", func(c *cluster) { c.snapshot().Hash = nodeops.HashBad }),
			refuses("no revision", "snapshot-sound.empty", func(c *cluster) { c.snapshot().Revision = 0 }),
			refuses("no keys", "snapshot-sound.empty", func(c *cluster) { c.snapshot().TotalKeys = 0 }),
			asks("no objects", "snapshot-sound.no-objects", func(c *cluster) {
				c.Copies.List = []etcdops.Copy{{Empty: true, Copy: etcddb.Copy{Node: target, Path: snapshotPath}}}
			}),
			asks("failed before", "snapshot-sound.failed", failEarlier),
			asks("database that failed before", "snapshot-sound.failed", func(c *cluster) { failEarlier(c); useDatabase(c) }),
			refuses("truncated", "snapshot-sound.truncated", func(c *cluster) { c.snapshot().Hash = nodeops.HashMissing }),
			refuses("truncated, and failed before", "snapshot-sound.truncated", func(c *cluster) { failEarlier(c); c.snapshot().Hash = nodeops.HashMissing }),
			asks("copied database", "snapshot-sound.nohash", useDatabase),
			warns("a member's own database", "snapshot-sound.own", func(c *cluster) { useDatabase(c); c.snapshot().Own = true }),
		},
	},
	{
		Func: "RequireSameSnapshot", ID: "snapshot-same",
		Setup: func(c *cluster) { addSnapshot(c); addSnapshot(c) },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireSameSnapshot(c.snapshots) },
		Cases: []testCase{
			refuses("other content", "snapshot-same.block", func(c *cluster) { c.snapshots[1].ContentSHA256 = "bb" }),
		},
	},
	{
		Func: "RequireCompatibleSnapshot", ID: "snapshot-fits",
		Setup: addSnapshot,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireCompatibleSnapshot(c.snapshots, c.option) },
		Cases: []testCase{
			asks("of a newer etcd", "snapshot-fits.newer", func(c *cluster) { c.node().Versions.Etcd = "3.6.4" }),
			passes("etcd's version unknown", "snapshot-fits.pass", func(c *cluster) { c.node().Versions.Etcd = "" }),
			passes("its version unknown", "snapshot-fits.pass", func(c *cluster) { c.snapshot().Version = "" }),
			asks("another platform version", "snapshot-fits.platform", func(c *cluster) { c.listFile("7.2.0", "1.31.4") }),
			asks("another Kubernetes version", "snapshot-fits.platform", func(c *cluster) { c.listFile("7.1.0", "1.32.0") }),
			asks("a later file has no version", "snapshot-fits.platform", func(c *cluster) { c.listFile("7.2.0", "1.31.4"); c.listFile("", "").TakenAt = c.CollectedAt }),
			passes("the newest file agrees", "snapshot-fits.pass", func(c *cluster) { c.listFile("7.0.0", "1.30.0"); c.listFile("7.1.0", "1.31.4").TakenAt = c.CollectedAt }),
			passes("an untrusted file differs", "snapshot-fits.pass", func(c *cluster) { c.listFile("7.2.0", "1.31.4").Doubt.Reason = "owner" }),
			passes("OpenShift", "snapshot-fits.pass", func(c *cluster) { c.listFile("7.2.0", "1.31.4"); setOption(c) }),
			passes("a member's own database", "snapshot-fits.pass", func(c *cluster) { c.snapshot().Path, c.snapshot().Own = "/db", true }),
			warns("no version in the name", "snapshot-fits.unnamed", func(c *cluster) { c.snapshot().Path = "/db" }),
		},
	},
	{
		Func: "RequireOwnSnapshot", ID: "snapshot-ours",
		Setup: addSnapshot,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireOwnSnapshot(c.snapshots) },
		Cases: []testCase{
			asks("other peers", "snapshot-ours.foreign", func(c *cluster) { c.snapshot().PeerURLs = []string{otherPeer} }),
			asks("peers without a host", "snapshot-ours.foreign", func(c *cluster) {
				c.snapshot().PeerURLs = []string{"", "://"}
				c.set("INITIAL_CLUSTER", "etcd2=://,etcd3")
			}),
			warns("no peers", "snapshot-ours.unknown", func(c *cluster) { c.snapshot().PeerURLs = nil }),
		},
	},
	{
		Func: "RequireEncryptionKeys", ID: "encryption-keys",
		Setup: func(c *cluster) { encrypt(c); c.Copies.List[0].Sealed = nil },
		Rule:  func(*cluster) guard.Rule { return guard.RequireEncryptionKeys(findReference) },
		Cases: []testCase{
			warns("only the names match", "encryption-keys.names-only", encrypt),
			asks("key dropped", "encryption-keys.missing", func(c *cluster) { encrypt(c); c.node().KeyNames = []string{"june"} }),
			asks("key dropped, and no agent", "encryption-keys.missing", func(c *cluster) {
				encrypt(c)
				c.node().KeyNames, c.Encryption.Nodes = []string{"june"}, []encryption.Result{{Location: encryption.Location{Node: target}, Error: "noexec"}}
			}),
			asks("no configuration", "encryption-keys.unset", func(c *cluster) { encrypt(c); c.node().KeyFile, c.node().KeyNames = "", nil }),
			warns("configuration unreadable", "encryption-keys.unread", func(c *cluster) { encrypt(c); c.node().KeyNames = nil }),
			warns("arguments unread", "encryption-keys.unread", func(c *cluster) { encrypt(c); c.Nodes[0].APIServer = nodeops.APIServerPod }),
			warns("an API server that only responds", "encryption-keys.unread", func(c *cluster) { encrypt(c); c.Nodes[0].Readyz.Asked = true }),
			warns("data unread", "encryption-keys.warn", func(c *cluster) { c.Copies.List = nil }),
			warns("data damaged", "encryption-keys.warn", func(c *cluster) { c.Copies.List[0].Condition = etcddb.Damaged }),
			warns("a running member's data", "encryption-keys.warn", func(c *cluster) { c.Copies.List[0].Kind = etcddb.Member }),
			passes("no API server", "encryption-keys.none", func(c *cluster) { c.Copies.List, c.node().APIEtcd = nil, nil }),
			warns("encrypted, and the API servers are elsewhere", "encryption-keys.no-servers", func(c *cluster) { encrypt(c); c.node().APIEtcd = nil }),
			warns("API servers known from the cluster file only", "encryption-keys.warn", func(c *cluster) { c.Copies.List, c.node().APIEtcd, c.Config.Readyz = nil, nil, "true" }),
		},
	},
}

// listData lists the target's stopped database.
func (c *cluster) listData(condition etcddb.Condition) *etcdops.Copy {
	c.Copies.List = append(c.Copies.List, etcdops.Copy{Copy: etcddb.Copy{Node: target, Kind: etcddb.Data, Path: "/db", Condition: condition}})
	return &c.Copies.List[len(c.Copies.List)-1]
}

// putAhead gives a node changes that the serving master-1 lacks.
func (c *cluster) putAhead(node string) {
	c.Copies.List = []etcdops.Copy{
		{Reference: true, Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Member}},
		{To: etcddb.Relation{Line: etcddb.Newer, First: etcddb.Only{More: 1}}, Copy: etcddb.Copy{Node: node, Kind: etcddb.Data}},
	}
}

// stopWithEqualLogs takes all members down.
func stopWithEqualLogs(c *cluster) {
	c.stop(0, 1, 2)
	for i := range c.Nodes {
		c.Nodes[i].Log = nodeops.LogFacts{ClusterID: "c1", Term: 5, Index: 5000}
	}
}

// salvageFrom is the rule for a source that the plan found running (option) or stopped.
func salvageFrom(c *cluster, node string) guard.Rule {
	return guard.RequireIntactSurvivor(c.Facts, c.verdict, node, c.option)
}

// chooseSource is the target, or no node once the test has cleared its soundness.
func chooseSource(c *cluster) string {
	if m, _ := c.verdict.MemberOn(target); m.Sound {
		return target
	}
	return ""
}

func loseSource(c *cluster) { c.member().Sound = false }

var restoreRows = []testRow{
	{
		Func: "RequireQuorumLost", ID: "restore-while-quorum",
		Setup: loseQuorum,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireQuorumLost(c.Facts, c.option, false) },
		Cases: []testCase{
			asks("quorum holds", "restore-while-quorum.holds", func(c *cluster) { c.verdict.Quorum.Holds, c.verdict.Quorum.Healthy = true, 2 }),
			asks("held by unseen members", "plane.guard.holds-unseen", func(c *cluster) { c.verdict.Quorum.Holds = true }),
			asks("an API server is ready", "restore-while-quorum.api", func(c *cluster) { c.node().Readyz.OK = true }),
			asks("a majority cannot be queried", "restore-while-quorum.peer-only", func(c *cluster) {
				c.Nodes[0].Endpoint.PeerOnly, c.Nodes[1].Endpoint.PeerOnly = true, true
				c.Nodes[0].Service.State, c.Nodes[1].Service.State = nodeops.ServiceRunning, nodeops.ServiceRunning
			}),
			passes("that majority has been stopped", "restore-while-quorum.pass-etcd", func(c *cluster) {
				c.Nodes[0].Endpoint.PeerOnly, c.Nodes[1].Endpoint.PeerOnly = true, true
				c.Nodes[0].Service.State, c.Nodes[1].Service.State = nodeops.ServiceStopped, nodeops.ServiceStopped
			}),
			passes("a minority cannot be queried", "restore-while-quorum.pass-etcd", func(c *cluster) {
				c.node().Endpoint.PeerOnly, c.node().Service.State = true, nodeops.ServiceRunning
			}),
			passes("replaceable", "restore-while-quorum.not-theirs", func(c *cluster) { c.verdict.Quorum.Holds, c.option = true, true }),
		},
	},
	{
		Func: "RequireQuorumLost", ID: "restore-while-quorum",
		Setup: setOption,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireQuorumLost(c.Facts, false, c.option) },
		Cases: []testCase{
			asks("no drill", "restore-while-quorum.holds", func(c *cluster) { c.option = false }),
		},
	},
	{
		Func: "RequireIntactSurvivor", ID: "survivor",
		Setup: stopWithEqualLogs,
		Rule:  func(c *cluster) guard.Rule { return salvageFrom(c, chooseSource(c)) },
		Cases: []testCase{
			refuses("quorum holds", "survivor.quorum", func(c *cluster) { c.verdict.Quorum.Holds = true }),
			refuses("no source", "survivor.none", loseSource),
			refuses("no source, for a cause outside the data", "cause-outside-data.block", func(c *cluster) {
				loseSource(c)
				c.blame(outsideCause(target, etcdops.Certain))
			}),
			refuses("no source, for a cause that a restore ends", "survivor.none", func(c *cluster) {
				loseSource(c)
				c.blame(outsideCause(target, etcdops.Certain))
				c.verdict.Causes[len(c.verdict.Causes)-1].ID = "nospace-alarm"
			}),
			refuses("no node is reachable", "survivor.unseen", func(c *cluster) { loseSource(c); c.Nodes = nil }),
			refuses("it has stopped since", "survivor.silent", setOption),
			refuses("alarm", "survivor.corrupt", func(c *cluster) { c.node().Endpoint.Alarms = []string{"CORRUPT"} }),
			passes("it runs", "survivor.pass", func(c *cluster) { c.option, c.node().Endpoint.Answers = true, true }),
			passes("a source among unreachable nodes", "survivor.stopped", func(c *cluster) { c.Nodes = nil }),
			passes("its database is intact", "survivor.stopped", func(c *cluster) { c.listData(etcddb.Whole).Revision = 900 }),
			refuses("damaged", "salvage.corrupt", func(c *cluster) { c.listData(etcddb.Damaged) }),
			refuses("no objects", "salvage.no-objects", func(c *cluster) { d := c.listData(etcddb.Whole); d.Empty, d.Revision = true, 2 }),
			passes("never written to", "survivor.stopped", func(c *cluster) { d := c.listData(etcddb.Whole); d.Empty, d.Revision = true, 1 }),
			refuses("replaced, and no source", "salvage.no-objects", func(c *cluster) { loseSource(c); c.verdict.State = etcdops.ClusterReplaced }),
			passes("replaced, with a source", "survivor.stopped", func(c *cluster) { c.verdict.State = etcdops.ClusterReplaced }),
			refuses("WAL behind the database", "salvage.wal-behind", func(c *cluster) { c.listData(etcddb.Whole).Applied = 5001 }),
			refuses("WAL of a running member", "salvage.wal-unsure", func(c *cluster) {
				c.listData(etcddb.Whole).Applied = 5001
				for i := range c.Nodes {
					c.Nodes[i].Running = []nodeops.ProcessFacts{{PID: 7}}
				}
			}),
			refuses("a learner's data", "salvage.learner", func(c *cluster) {
				c.node().Log.MemberID = "2"
				c.Copies.Stored = map[string]etcdops.StoredMembers{c.node().Node: {MemberID: "2", Members: []etcddb.ListedMember{{ID: "2", Learner: true}}}}
			}),
			passes("only member", "survivor.stopped", keepOnlyTarget),
			refuses("only member, and no source", "salvage.only", func(c *cluster) { loseSource(c); keepOnlyTarget(c) }),
			refuses("only member, damaged", "salvage.corrupt", func(c *cluster) { loseSource(c); keepOnlyTarget(c); c.listData(etcddb.Damaged) }),
			refuses("only member, replaced", "salvage.no-objects", func(c *cluster) { loseSource(c); keepOnlyTarget(c); c.verdict.State = etcdops.ClusterReplaced }),
			refuses("only member, unreachable", "survivor.unseen", func(c *cluster) { loseSource(c); denyLogin(c); keepOnlyTarget(c) }),
			refuses("only member, serving", "survivor.quorum", func(c *cluster) { loseSource(c); keepOnlyTarget(c); c.verdict.Quorum.Holds = true }),
		},
	},
	{
		Func: "RequireIntactSurvivor", ID: "survivor",
		Setup: func(c *cluster) { c.putAhead(target) },
		Rule:  func(c *cluster) guard.Rule { return salvageFrom(c, target) },
		Cases: []testCase{
			refuses("another node is ahead of the quorum", "survivor.quorum", func(c *cluster) { c.putAhead("master-3") }),
		},
	},
	{
		Func: "RequireLogsCompared", ID: "newest-read",
		Setup: stopWithEqualLogs,
		Rule:  func(*cluster) guard.Rule { return guard.RequireLogsCompared("master-1") },
		Cases: []testCase{
			asks("newer log", "newer-data-exists.stopped", func(c *cluster) { c.node().Log.Index++ }),
			asks("log unread", "newer-data-exists.stopped", func(c *cluster) { c.node().Log.Error = "denied" }),
			asks("the source's log unread", "newer-data-exists.stopped", func(c *cluster) { c.Nodes[0].Log.Error = "denied" }),
			asks("the source is of another cluster", "newer-data-exists.stopped", func(c *cluster) { c.Nodes[0].Log.ClusterID = "c2" }),
			passes("newer, but broken", "newest-read.pass", func(c *cluster) { c.node().Log.Index++; c.member().Sound = false }),
			passes("of another cluster", "newest-read.pass", func(c *cluster) { c.node().Log.ClusterID = "c2" }),
			passes("only member, log unread", "newest-read.pass", func(c *cluster) { c.Nodes[0].Log.Error, c.verdict.Members = "denied", c.verdict.Members[:1] }),
		},
	},
	{
		Func: "RequireNewestLog", ID: "newest-read",
		Setup: stopWithEqualLogs,
		Rule:  func(*cluster) guard.Rule { return guard.RequireNewestLog("master-1") },
		Cases: []testCase{
			asks("newer log", "newest-read.newer", func(c *cluster) { c.node().Log.Index++ }),
			passes("newer, but broken", "newest-read.pass", func(c *cluster) { c.node().Log.Index++; c.member().Sound = false }),
			passes("newer, of another cluster", "newest-read.pass", func(c *cluster) { c.node().Log.Index++; c.node().Log.ClusterID = "c2" }),
		},
	},
}
