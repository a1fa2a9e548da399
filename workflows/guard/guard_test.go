package guard_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// cluster is what a guard is given: three healthy members at first. Most cases are about the second one.
type cluster struct {
	etcdops.Facts
	verdict   etcdops.Verdict
	snapshots []nodeops.Snapshot
	rescue    planning.Rescue
	warning   msg.Msg
	// option is the boolean parameter of a guard that has one, and gone its list of machines.
	option bool
	gone   []string
}

type (
	testRow  = guardtest.Row[cluster]
	testCase = guardtest.Case[cluster]
)

const target = "master-2"

var (
	targets = []string{target}
	all     = []string{"master-1", target, "master-3"}

	refuses = guardtest.Expect[cluster](engine.Block, false)
	asks    = guardtest.Expect[cluster](engine.Block, true)
	warns   = guardtest.Expect[cluster](engine.Warn, false)
	passes  = guardtest.Expect[cluster](engine.Pass, false)

	table = slices.Concat(membershipRows, restartRows, hostRows, reliefRows, identityRows, addressRows, certRows, defragRows,
		joinRows, goneRows, snapshotRows, restoreRows, postRestoreRows, rescueRows, openShiftRows)
)

func TestGuards(t *testing.T) {
	guardtest.Run(t, table, newCluster, func(c *cluster, r guard.Rule) guard.Result { return r.Evaluate(c.Facts, c.verdict) })
}

func TestEveryGuardHasRow(t *testing.T) {
	// The rows of their exported callers test these two.
	guardtest.CheckComplete(t, []string{"."}, guardtest.ListCovered(table), "requireReachable", "requireSurvivor")
}

// TestGoneNeedsItsOwnPhrase: the default phrase would not make the operator name the machine.
func TestGoneNeedsItsOwnPhrase(t *testing.T) {
	c := newCluster()
	unplug(c)
	if got := guard.RequireGone(target).Evaluate(c.Facts, c.verdict).Phrase; got != "master-2 is gone" {
		t.Errorf("the phrase is %q", got)
	}
}

// TestIdentityWithoutPlannedMachineID: a machine id that could not be read for the plan is no sign of another machine.
func TestIdentityWithoutPlannedMachineID(t *testing.T) {
	planned, c := newCluster(), newCluster()
	planned.node().Host.MachineID = ""
	rule := guard.RequireIdentity(planned.Facts, targets, false, func(string) []string { return nil })
	if got := rule.Evaluate(c.Facts, c.verdict); got.Status != engine.Pass {
		t.Errorf("got %+v", got)
	}
}

// TestRefusalsQuoteTheRightValue covers the guards that choose among values for their text.
func TestRefusalsQuoteTheRightValue(t *testing.T) {
	for want, test := range map[string]struct {
		rule   guard.Rule
		change func(*cluster)
	}{
		"2027-05-02": {guard.RequireCertsDue(targets, 0), func(c *cluster) {
			guardtest.AddCerts(&c.Facts, c.CollectedAt.Add(365*day))
			c.node().Certs[1].NotAfter = c.CollectedAt.Add(180 * day)
			c.node().Certs = append(c.node().Certs, nodeops.CertFacts{Key: "unread.pem"})
		}},
		"x509: unknown authority": {guard.RequireValidCerts(targets), func(c *cluster) {
			c.blameCert("cert-bad", target, etcdops.Certain)
			c.cause().Evidence = []etcdops.Evidence{{Text: "x509: unknown authority"}}
		}},
		"master-2: log not read; master-1: cluster c1, term 5, index 5000": {guard.RequireLogsCompared("master-1"), func(c *cluster) {
			stopWithEqualLogs(c)
			c.node().Log.Error = "denied"
		}},
	} {
		c := newCluster()
		test.change(c)
		got := test.rule.Evaluate(c.Facts, c.verdict)
		if text := msg.New("en").S(got.Reason) + " " + got.Fact; !strings.Contains(text, want) {
			t.Errorf("%s: %q lacks %q", test.rule.ID, text, want)
		}
	}
}

func newCluster() *cluster {
	c := &cluster{}
	c.Facts, c.verdict = guardtest.NewFacts(3)
	return c
}

func (c *cluster) node() *nodeops.NodeFacts       { return &c.Nodes[1] }
func (c *cluster) member() *etcdops.MemberVerdict { return &c.verdict.Members[1] }
func (c *cluster) set(name, value string)         { c.node().Env.Values["ETCD_"+name] = value }
func (c *cluster) flags(flags ...string) {
	c.node().Service.Args = append([]string{"/opt/etcd/etcd"}, flags...)
}
func (c *cluster) blame(cause etcdops.Cause) { c.verdict.Causes = append(c.verdict.Causes, cause) }
func (c *cluster) cause() *etcdops.Cause     { return &c.verdict.Causes[0] }

// stop takes members down, with sound data.
func (c *cluster) stop(members ...int) {
	for _, i := range members {
		guardtest.FailMember(&c.Facts, &c.verdict, i, etcdops.Cause{})
	}
}

func stopTarget(c *cluster) { c.stop(1) }
func loseQuorum(c *cluster) { c.stop(0, 2) }
func setOption(c *cluster)  { c.option = true }
func denyLogin(c *cluster)  { c.node().Reachable, c.node().ErrorKind = false, remote.FailureAuth }

func unplug(c *cluster) {
	*c.node() = nodeops.NodeFacts{Node: target, ErrorKind: remote.FailureSilent}
}

// wipe makes the target a machine that was set up anew.
func wipe(c *cluster) {
	c.stop(1)
	n := c.node()
	*n = nodeops.NodeFacts{
		Node: target, Address: n.Address, Reachable: true, Host: n.Host, Platform: nodeops.PlatformNone, Data: nodeops.DirFacts{Path: n.Data.Path},
	}
}

// addStranger lists a member that runs on none of the nodes.
func addStranger(c *cluster) {
	c.Members = append(c.Members, nodeops.Member{ID: "a4", Name: "etcd4", PeerURLs: []string{"https://10.0.0.4:2380"}})
}

func outsideCause(node string, confidence etcdops.Confidence) etcdops.Cause {
	return etcdops.Cause{ID: "port-taken", Title: msg.Raw("port"), Node: node, Confidence: confidence, Outside: true}
}

func dataCause(node string, confidence etcdops.Confidence) etcdops.Cause {
	return etcdops.Cause{ID: "db-corrupt", Title: msg.Raw("database"), Node: node, Confidence: confidence, Data: true}
}
