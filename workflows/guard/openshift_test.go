package guard_test

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
)

func (c *cluster) operators() *etcdops.OperatorFacts { return &c.Kubernetes.Operators }

// useOpenShift adds idle operators, a backup, and the vendor's tools on the target.
func useOpenShift(c *cluster) {
	addSnapshot(c)
	*c.operators() = etcdops.OperatorFacts{Seen: true, Encryption: etcdops.Encryption{Cipher: "aescbc"}}
	c.node().Readyz.OK = true
	c.node().OpenShift = nodeops.OpenShiftFacts{Scripts: []string{nodeops.BackupScript}, HasOC: true, Images: []string{"etcd@1"}}
	for i := range c.Nodes {
		c.Nodes[i].KeyNames = []string{"3", "2"}
	}
}

var openShiftRows = []testRow{
	{
		Func: "RequireOperators", ID: "operators-listen",
		Setup: useOpenShift,
		Rule:  func(*cluster) guard.Rule { return guard.RequireOperators() },
		Cases: []testCase{
			refuses("unseen", "openshift.unseen", func(c *cluster) { c.operators().Seen = false }),
			refuses("alarm", "operators-listen.quota", raiseNoSpace),
			refuses("no oc", "operators-listen.block", func(c *cluster) { c.node().OpenShift.HasOC = false }),
			refuses("API server not ready", "operators-listen.block", func(c *cluster) { c.node().Readyz.OK = false }),
			refuses("member down", "operators-listen.block", stopTarget),
		},
	},
	{
		Func: "RequireQuorumGuard", ID: "quorum-guard",
		Setup: useOpenShift,
		Rule:  func(*cluster) guard.Rule { return guard.RequireQuorumGuard() },
		Cases: []testCase{
			asks("off", "threat.guard-off", func(c *cluster) { c.operators().GuardOff = true }),
			warns("unseen", "openshift.unseen", func(c *cluster) { c.operators().Seen = false }),
		},
	},
	{
		Func: "RequireNoRollout", ID: "operators-calm",
		Setup: useOpenShift,
		Rule:  func(*cluster) guard.Rule { return guard.RequireNoRollout() },
		Cases: []testCase{
			asks("progressing", "operators-calm.block", func(c *cluster) { c.operators().Progressing = []string{"etcd"} }),
			passes("progressing without quorum", "operators-calm.pass", func(c *cluster) { c.operators().Progressing = []string{"etcd"}; loseQuorum(c) }),
		},
	},
	{
		Func: "RequireEncryptionSettled", ID: "encryption-settled",
		Setup: useOpenShift,
		Rule:  func(*cluster) guard.Rule { return guard.RequireEncryptionSettled() },
		Cases: []testCase{
			asks("pending", "threat.encrypting", func(c *cluster) { c.operators().Encryption.Pending = []string{"kube-apiserver"} }),
		},
	},
	{
		Func: "RequireEncryptionChange", ID: "encryption-differs",
		Setup: useOpenShift,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireEncryptionChange(c.option) },
		Cases: []testCase{
			refuses("degraded", "encryption-differs.ill", stopTarget),
			refuses("unseen", "encryption.unseen", func(c *cluster) { c.operators().Encryption.Cipher = "" }),
			refuses("already encrypted", "encryption-differs.same", setOption),
			refuses("already plain", "encryption-differs.same", func(c *cluster) { c.operators().Encryption.Cipher = nodeops.NoCipher }),
		},
	},
	{
		Func: "RequireBackupSource", ID: "backup-source",
		Setup: useOpenShift,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireBackupSource(target, c.option) },
		Cases: []testCase{
			refuses("unreachable", "backup-source.none", denyLogin),
			refuses("member down", "backup-source.none", stopTarget),
			refuses("no script", "lacks", func(c *cluster) { c.node().OpenShift.Scripts = nil }),
			refuses("no podman", "no-podman", func(c *cluster) { c.node().OpenShift.NoPodman = true }),
			warns("forced", "backup-source.forced", setOption),
		},
	},
	{
		Func: "RequireOwnManifest", ID: "own-manifest",
		Rule: func(*cluster) guard.Rule { return guard.RequireOwnManifest(targets) },
		Cases: []testCase{
			refuses("restore pod", "own-manifest.block", func(c *cluster) { c.node().OpenShift.RestorePod = true }),
			passes("on another node", "own-manifest.pass", func(c *cluster) { c.Nodes[0].OpenShift.RestorePod = true }),
		},
	},
	{
		Func: "RequireBackupPair", ID: "one-pair",
		Setup: func(c *cluster) { useOpenShift(c); c.snapshot().Pair.Snapshots = []string{"a.db"} },
		Rule:  func(c *cluster) guard.Rule { return guard.RequireBackupPair(*c.snapshot()) },
		Cases: []testCase{
			refuses("two snapshots", "one-pair.several", func(c *cluster) { c.snapshot().Pair.Snapshots = []string{"a.db", "b.db"} }),
			warns("no archive named", "one-pair.none", func(c *cluster) { c.snapshot().Pair.Archive = "" }),
			asks("archive broken", "one-pair.broken", func(c *cluster) { c.snapshot().Pair.Whole = false }),
			asks("archive untrusted", "one-pair.doubt", func(c *cluster) { c.snapshot().Pair.Doubt = true }),
			passes("both untrusted", "one-pair.pass", func(c *cluster) { c.snapshot().Pair.Doubt, c.snapshot().Doubt.Reason = true, "owner" }),
		},
	},
	{
		Func: "RequireSameRelease", ID: "same-release",
		Setup: useOpenShift,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireSameRelease(c.snapshot().Pair) },
		Cases: []testCase{
			asks("another image", "same-release.block", func(c *cluster) { c.node().OpenShift.Images = []string{"etcd@2"} }),
			warns("images unseen", "same-release.unseen", func(c *cluster) { c.node().OpenShift.Images = nil }),
		},
	},
	{
		Func: "RequireBackupKey", ID: "encryption-keys",
		Setup: useOpenShift,
		Rule:  func(c *cluster) guard.Rule { return guard.RequireBackupKey(c.snapshot().Pair, c.option) },
		Cases: []testCase{
			refuses("rotated", "encryption-keys.rotated", func(c *cluster) { c.node().KeyNames = []string{"4", "3"} }),
			passes("the script brings it back", "encryption-keys.archive", func(c *cluster) { c.node().KeyNames = nil; setOption(c) }),
			passes("not encrypted", "encryption-keys.open", func(c *cluster) { c.snapshot().Pair.Key = "" }),
		},
	},
	{
		Func: "RequireNoStrayFiles", ID: "only-etcd",
		Rule: func(*cluster) guard.Rule { return guard.RequireNoStrayFiles(target) },
		Cases: []testCase{
			asks("stray file", "only-etcd.block", func(c *cluster) { c.node().OpenShift.Strays = []string{"notes.txt"} }),
		},
	},
	{
		Func: "RequireFirstScriptRun", ID: "script-once",
		Rule: func(*cluster) guard.Rule { return guard.RequireFirstScriptRun(target) },
		Cases: []testCase{
			asks("ran before", "script-once.block", func(c *cluster) { c.node().OpenShift.ScriptRan = true }),
		},
	},
}
