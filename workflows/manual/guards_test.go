package manual

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

const (
	k3s, rke2, k0sPlatform            = nodeops.PlatformK3s, nodeops.PlatformRKE2, nodeops.PlatformK0s
	restart, rejoin, salvage, restore = nodeops.ProcedureRestart, nodeops.ProcedureRejoin, nodeops.ProcedureSalvage, nodeops.ProcedureRestore
	tag                               = "20261103-140314"
)

// cluster is a request on three servers. master-2 is the one that is repaired, or that has the snapshot.
type cluster struct {
	planning.Stored
	request planning.Request
}

func newCluster(platform nodeops.Platform, procedure nodeops.Procedure) *cluster {
	c := &cluster{request: planning.Request{Procedure: procedure, Tag: tag}}
	c.Facts, c.Verdict = guardtest.NewDistroFacts(platform)
	switch procedure {
	case restore:
		c.Snapshots = []nodeops.Snapshot{guardtest.NewDistroSnapshot(c.Facts, "master-2")}
	case salvage:
		c.node(2).Endpoint.Revision++
	default:
		c.request.Nodes = []string{"master-2"}
	}
	return c
}

func (c *cluster) node(number int) *nodeops.NodeFacts { return &c.Facts.Nodes[number-1] }

func (c *cluster) set(number int, s distro.Setting) {
	c.node(number).Distro.Settings = append(c.node(number).Distro.Settings, s)
}

// addAddress gives a node a second address, and makes it the one that novatui expects etcd to take.
func (c *cluster) addAddress(number int) {
	n := c.node(number)
	n.Distro.NodeIP, n.Host.Addresses = "192.0.2.9", []nodeops.AddressFacts{{IP: "192.0.2.9"}, {IP: n.Address}}
}

func (c *cluster) planner() Planner {
	return NewPlanner(planning.NewInput(c.Stored, c.request), runbook.Access{})
}

func (c *cluster) evaluate(t *testing.T, id string) guard.Result {
	t.Helper()
	rules := c.planner().ListGuards()
	i := slices.IndexFunc(rules, func(r guard.Rule) bool { return r.ID == id })
	if i < 0 {
		t.Fatalf("no check %s", id)
	}
	return rules[i].Evaluate(c.Facts, c.Verdict)
}

func checkText(t *testing.T, m msg.Msg) {
	t.Helper()
	for _, lang := range msg.Languages {
		if text := msg.New(lang).S(m); strings.HasPrefix(text, m.ID) || strings.Contains(text, "<no value>") {
			t.Errorf("%s: %q", lang, text)
		}
	}
}

func unchanged(*cluster) {}

func TestWhatPeopleLost(t *testing.T) {
	check := func(id string, want engine.GuardResult) func(*testing.T, *cluster) string {
		return func(t *testing.T, c *cluster) string {
			t.Helper()
			got := c.evaluate(t, id)
			if checkText(t, got.Reason); got.Status != want || got.Overridable {
				t.Errorf("got %+v, want %s", got, want)
			}
			return got.Fact
		}
	}
	warnsOfEmptySeed := func(t *testing.T, c *cluster) string {
		t.Helper()
		book := c.planner().Write()
		c.node(2).Endpoint.Revision = 3
		_, warnings := book.Observe(runbook.Progress{"stop/master-2": runbook.Observed}, c.Facts)
		if len(warnings) != 1 || warnings[0].Kind != runbook.DataMissing {
			t.Fatalf("got %+v", warnings)
		}
		return msg.New("en").S(warnings[0].Text)
	}
	for _, row := range []struct {
		loss, report string
		cluster      *cluster
		change       func(*cluster)
		prevent      func(*testing.T, *cluster) string
	}{
		{"server/db deleted everywhere", "rancher/rke2-docs/pull/321", newCluster(rke2, restore), unchanged, check("keep-snapshots", engine.Warn)},
		{"server/db deleted on the restored server", "rancher/rke2/issues/6310", newCluster(rke2, restore), unchanged, warnsOfEmptySeed},
		{"first server emptied", "k3s-io/k3s/issues/13623", newCluster(k3s, restart), func(c *cluster) {
			c.request.Nodes, c.node(1).WAL.HasWAL = []string{"master-1"}, false
		}, check("own-data", engine.Block)},
		{"token not kept", "rancher/rke2/issues/2410", newCluster(rke2, restore), func(c *cluster) {
			c.Snapshots[0].Distro.TokenHashes = []string{"ffffffffffff"}
		}, check("restore-token", engine.Block)},
		{"empty restore path", "rancher/rke2/issues/1084", newCluster(rke2, restore), func(c *cluster) {
			c.set(2, distro.Setting{Name: "cluster-reset-restore-path", File: "config.yaml"})
		}, check("reset-options", engine.Block)},
		{"server set", "k3s-io/k3s/issues/8488", newCluster(k3s, restore), unchanged, check("reset-server", engine.Warn)},
		{"old data left in place", "rancher/rke2/issues/3719", newCluster(rke2, restore), func(c *cluster) {
			c.node(2).Data.MountPoint = true
		}, check("old-data", engine.Block)},
		{"bare reset", "k3s-io/k3s/issues/11992", newCluster(k3s, salvage), unchanged, check("bare-reset", engine.Warn)},
		{"stopped, yet serving", "rancher/rke2/issues/963", newCluster(rke2, rejoin), unchanged, check("stop-pods", engine.Warn)},
		{"restored to another address", "k0sproject/k0s/issues/7876", newCluster(k0sPlatform, restore), func(c *cluster) {
			c.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{PeerAddress: "10.9.9.9"}
		}, check("restore-address", engine.Block)},
	} {
		t.Run(row.loss, func(t *testing.T) {
			row.change(row.cluster)
			if text := row.prevent(t, row.cluster); !strings.Contains(text, "https://github.com/"+row.report) {
				t.Errorf("%q does not cite %s", text, row.report)
			}
		})
	}
}

func newRow(id string, platform nodeops.Platform, procedure nodeops.Procedure, cases ...guardtest.Case[cluster]) guardtest.Row[cluster] {
	return guardtest.Row[cluster]{
		Func: id, ID: id, Cases: cases, Setup: func(c *cluster) { *c = *newCluster(platform, procedure) },
		Rule: func(c *cluster) guard.Rule {
			rules := c.planner().ListGuards()
			return rules[slices.IndexFunc(rules, func(r guard.Rule) bool { return r.ID == id })]
		},
	}
}

var (
	blocks, asks = guardtest.Expect[cluster](engine.Block, false), guardtest.Expect[cluster](engine.Block, true)
	warns, lets  = guardtest.Expect[cluster](engine.Warn, false), guardtest.Expect[cluster](engine.Pass, false)
)

var table = []guardtest.Row[cluster]{
	newRow("distro-config", k3s, restart,
		blocks("agent", "distro-config.no-etcd", func(c *cluster) { c.node(2).Distro.Agent = true }),
		blocks("no binary", "distro-config.unknown", func(c *cluster) { c.node(2).Distro.Program = "k3s" }),
		blocks("bad YAML", "distro-config.unreadable", func(c *cluster) { c.node(2).Distro.Unreadable = []string{"config.yaml"} })),
	newRow("member-address", k3s, rejoin,
		blocks("the joiner's", "member-address.block", func(c *cluster) { c.addAddress(2) }),
		lets("configured", "member-address.pass", func(c *cluster) {
			c.addAddress(2)
			c.set(2, distro.Setting{Name: "node-ip", Value: "192.0.2.9"})
		}),
		blocks("configured on a seed that was not restarted", "member-address.block", func(c *cluster) {
			for _, number := range []int{1, 3} {
				c.addAddress(number)
				c.set(number, distro.Setting{Name: "node-ip", Value: "192.0.2.9"})
			}
		}),
		lets("last started with a virtual IP", "member-address.pass", func(c *cluster) {
			n := c.node(2)
			n.Host.Addresses = []nodeops.AddressFacts{{IP: n.Address}, {IP: "10.0.0.100"}}
			n.Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = "https://10.0.0.100:2380"
		}),
		lets("dual stack, with IPv6 in another spelling", "member-address.pass", func(c *cluster) {
			for i, last := range []string{"1", "2", "3"} {
				n := c.node(i + 1)
				n.Distro.NodeIP, n.Host.Addresses = "fd00::"+last, []nodeops.AddressFacts{{IP: "fd00::" + last}, {IP: n.Address}}
				c.set(i+1, distro.Setting{Name: "node-ip", Value: "FD00:0::" + last + "," + n.Address})
				c.Facts.Members[i].PeerURLs = []string{"https://[FD00:0::" + last + "]:2380"}
				n.Endpoint.OwnMembers, n.Env.Exists = c.Facts.Members, false
			}
		}),
		blocks("a virtual IP on flannel's interface", "member-address.several", func(c *cluster) {
			c.node(2).Host.Addresses = []nodeops.AddressFacts{{IP: "10.0.0.2", Device: "eth1"}, {IP: "10.0.0.100", Device: "eth1"}}
			c.set(2, distro.Setting{Name: "flannel-iface", Value: "eth1"})
		}),
		lets("dual stack on flannel's interface", "member-address.pass", func(c *cluster) {
			c.node(2).Host.Addresses = []nodeops.AddressFacts{{IP: "10.0.0.2", Device: "eth1"}, {IP: "fd00::2", Device: "eth1"}, {IP: "192.0.2.9", Device: "eth0"}}
			c.set(2, distro.Setting{Name: "flannel-iface", Value: "eth1"})
		}),
		warns("moved", "member-address.unknown", func(c *cluster) { c.node(2).Distro.NodeIP = "192.0.2.9" })),
	newRow("member-address", rke2, restore,
		blocks("no member list", "member-address.block", func(c *cluster) { c.addAddress(3); c.Facts.Members = nil }),
		warns("nothing to compare", "member-address.unknown", func(c *cluster) { c.Facts.Members, c.node(3).Env.Exists = nil, false })),
	newRow("member-address", k0sPlatform, restart, blocks("another first interface", "member-address.block", func(c *cluster) { c.addAddress(2) })),
	newRow("reset-options", k3s, restart,
		blocks("set", "reset-options.block", func(c *cluster) { c.set(2, distro.Setting{Name: "cluster-reset", Value: "true"}) }),
		lets("false", "reset-options.pass", func(c *cluster) { c.set(2, distro.Setting{Name: "cluster-reset", Value: "false"}) })),
	newRow("own-data", k3s, restart,
		blocks("removed", "own-data.tombstone", func(c *cluster) { c.node(2).Distro.Tombstone = "tombstone" }),
		blocks("empty", "own-data.empty", func(c *cluster) { c.node(2).WAL.HasWAL, c.node(2).Distro.Settings = false, nil })),
	newRow("restart-quorum", k3s, restart,
		asks("another is down", "restart-quorum.block", func(c *cluster) { c.Verdict.Members[2].Healthy = false }),
		lets("that one goes first", "restart-quorum.pass", func(c *cluster) {
			c.Verdict.Members[2].Healthy, c.request.Nodes = false, []string{"master-2", "master-3"}
		}),
		warns("two members", "restart-quorum.small", func(c *cluster) { c.Verdict.Members, c.Verdict.Quorum.Voters = c.Verdict.Members[:2], 2 })),
	newRow("old-data", k0sPlatform, rejoin, blocks("mount point", "old-data.mount", func(c *cluster) { c.node(2).Data.MountPoint = true })),
	newRow("join-config", k3s, rejoin,
		warns("first server", "join-config.unset", func(c *cluster) { c.request.Nodes = []string{"master-1"} }),
		blocks("other token", "join-config.token", func(c *cluster) { c.node(2).Distro.ConfiguredTokenHash = "ffffffffffff" }),
		blocks("only etcd runs", "join-config.seed-down", func(c *cluster) {
			c.node(1).Service.State, c.node(3).Service.State = nodeops.ServiceStopped, nodeops.ServiceStopped
		}),
		blocks("no token", "join-config.token", func(c *cluster) {
			d := &c.node(2).Distro
			d.Settings, d.TokenHash, d.ConfiguredTokenHash = nil, "", ""
		}),
		blocks("later drop-in", "join-config.fixed", func(c *cluster) {
			c.set(2, distro.Setting{Name: "server", Value: "https://old:6443", Origin: distro.OriginConfig, File: distro.K3s.ConfigFile + ".d/zzz.yaml"})
		})),
	newRow("join-config", k0sPlatform, rejoin, blocks("argument", "join-config.inline-token", func(c *cluster) { c.node(2).Distro.Settings = nil })),
	newRow("removal-api", k3s, rejoin,
		asks("API down", "removal-api.block", func(c *cluster) { c.node(1).Readyz.OK, c.node(2).Readyz.OK, c.node(3).Readyz.OK = false, false, false }),
		lets("ready on the leader", "removal-api.pass", func(c *cluster) { c.node(3).Readyz.OK = false })),
	newRow("unit-options", k3s, restore, blocks("secret flag", "unit-options.secret", func(c *cluster) {
		c.set(2, distro.Setting{Name: "agent-token", Secret: true, Origin: distro.OriginFlag})
	})),
	newRow("restore-format", k3s, restore,
		blocks("copied database", "restore-format.checksum", func(c *cluster) { c.Snapshots[0].Hash = nodeops.HashMissing }),
		blocks("k0s backup", "restore-format.k0s", func(c *cluster) { c.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{} }),
		blocks("zstd", "restore-format.packing", func(c *cluster) { c.Snapshots[0].Packing = etcddb.Zstd }),
		warns("bare on k0s", "restore-format.bare", func(c *cluster) { *c = *newCluster(k0sPlatform, restore) }),
		blocks("incomplete", "restore-format.incomplete", func(c *cluster) {
			*c = *newCluster(k0sPlatform, restore)
			c.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{Missing: []string{"pki"}}
		})),
	newRow("restore-version", k3s, restore,
		asks("newer release", "restore-version.newer", func(c *cluster) { c.Snapshots[0].Distro.Release = "v1.35.2+k3s1" }),
		asks("other etcd", "restore-version.etcd", func(c *cluster) { c.Snapshots[0].ClusterVersion = "3.5.0" }),
		warns("unknown", "restore-version.unknown", func(c *cluster) { c.Snapshots[0].Distro.Release = "" })),
	newRow("restore-token", k3s, restore,
		blocks("other token", "restore-token.mismatch", func(c *cluster) { c.Snapshots[0].Distro.TokenHashes = []string{"ffffffffffff"} }),
		asks("no token", "restore-token.missing", func(c *cluster) { c.node(2).Distro.ConfiguredTokenHash = "" }),
		asks("no key", "restore-token.no-key", func(c *cluster) { c.Snapshots[0].Distro.TokenHashes = nil })),
	newRow("restore-address", k0sPlatform, restore,
		blocks("nobody's", "restore-address.block", func(c *cluster) { c.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{PeerAddress: "10.9.9.9"} }),
		lets("another controller's", "restore-address.pass", func(c *cluster) { c.Snapshots[0].Distro.K0s = &etcddb.K0sArchive{PeerAddress: "10.0.0.3"} })),
}

func TestGuards(t *testing.T) {
	guardtest.Run(t, table, func() *cluster { return new(cluster) }, func(c *cluster, r guard.Rule) guard.Result { return r.Evaluate(c.Facts, c.Verdict) })
	// checkBareReset never passes, and so cannot have a row.
	guardtest.CheckComplete(t, []string{"."}, guardtest.ListCovered(table), "newRule", "checkBareReset")
	c := newCluster(k3s, salvage)
	c.node(2).Distro.Tombstone = "tombstone"
	if got := c.evaluate(t, "bare-reset"); got.Status != engine.Block {
		t.Errorf("a removed survivor: %+v", got)
	}
}

func TestOtherProceduresNameAnAlternative(t *testing.T) {
	for _, test := range []struct {
		platform  nodeops.Platform
		procedure nodeops.Procedure
		want      string
	}{
		{k3s, nodeops.ProcedureDefrag, "novatui plan restart --node master-1,master-2,master-3"},
		{k0sPlatform, nodeops.ProcedureRenew, "novatui plan restart"},
		{k0sPlatform, nodeops.ProcedureDefrag, "etcdctl"},
		{k0sPlatform, salvage, "novatui plan restore --rescue"},
		{k0sPlatform, nodeops.ProcedureRemove, "k0s etcd leave"},
		{rke2, nodeops.ProcedureJoin, "Install RKE2"},
		{rke2, nodeops.ProcedureReaddress, "rejoin its member"},
		{rke2, nodeops.ProcedureRebuild, "novatui diagnose"},
	} {
		why := newCluster(test.platform, test.procedure).planner().Refuse()
		if checkText(t, why); !strings.Contains(msg.New("en").S(why), test.want) {
			t.Errorf("%s on %s: %q lacks %q", test.procedure, test.platform, msg.New("en").S(why), test.want)
		}
	}
}
