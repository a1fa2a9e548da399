package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// shift is an OpenShift of three masters with a backup on the first, which a test spoils.
type shift struct {
	f etcdops.Facts
	v etcdops.Verdict
	s nodeops.Snapshot
}

type spoil func(*shift)

func (c *shift) each(change func(*nodeops.NodeFacts)) {
	for i := range c.f.Nodes {
		change(&c.f.Nodes[i])
	}
}

// onOpenShift plans for one of 4.18, with its data encrypted.
func onOpenShift(t *testing.T, r planning.Request, spoils ...spoil) (*shift, engine.Plan) {
	t.Helper()
	c := &shift{s: goodSnapshot("master-1")}
	c.f, c.v = factsOf(3)
	c.f.Config.Platform = "auto"
	c.f.Kubernetes.Operators = etcdops.OperatorFacts{Seen: true, Encryption: etcdops.Encryption{Cipher: "aescbc"}}
	besideAPI(&c.f)
	c.each(func(n *nodeops.NodeFacts) {
		n.Platform, n.Readyz.OK, n.KeyNames = nodeops.PlatformOpenShift, true, []string{"3", "2"}
		n.Env.Values["ETCD_DATA_DIR"], n.Data.Path = "/var/lib/etcd", "/var/lib/etcd"
		n.OpenShift = nodeops.OpenShiftFacts{
			Scripts: []string{nodeops.BackupScript, nodeops.RestoreScript, nodeops.QuorumScript},
			HasOC:   true, Bumps: true, Images: []string{"etcd@1"}, OVN: nodeops.OVNEachNode,
		}
	})
	c.s.Path, c.s.Archive = "/backup/snapshot_2026-11-03_120000.db", false
	c.s.Pair = nodeops.Pair{
		Archive: "/backup/static_kuberesources_2026-11-03_120000.tar.gz", SHA256: strings.Repeat("c", 64), Whole: true, Images: []string{"etcd@1"}, Key: "2",
	}
	for _, change := range spoils {
		change(c)
	}
	c.each(func(n *nodeops.NodeFacts) { n.Readyz.OK = n.Readyz.OK && c.v.Quorum.Holds })
	if r.Procedure == nodeops.ProcedureRestore {
		r.Snapshots = []planning.SnapshotRef{{Node: c.s.Node, Path: c.s.Path}}
	}
	return c, mustBuild(t, noSite{found: []nodeops.Snapshot{c.s}}, c.f, c.v, r)
}

func until417(c *shift) {
	c.each(func(n *nodeops.NodeFacts) { n.OpenShift.Scripts = n.OpenShift.Scripts[:2] })
}

func until413(c *shift) {
	until417(c)
	c.each(func(n *nodeops.NodeFacts) { n.OpenShift.OVN = nodeops.OVNCentral })
}

func brokenOn(nodes ...int) spoil {
	return func(c *shift) {
		for _, i := range nodes {
			down(&c.f, &c.v, i, brokenDB)
		}
	}
}

func silentOn(i int) spoil { return func(c *shift) { silence(&c.f, &c.v, i) } }

func oldKey(c *shift) { c.s.Pair.Key = "1" }

func TestGoldenPlansOnOpenShift(t *testing.T) {
	restore, salvage := planning.Request{Procedure: nodeops.ProcedureRestore}, planning.Request{Procedure: nodeops.ProcedureSalvage}
	for name, c := range map[string]struct {
		request  planning.Request
		spoils   []spoil
		rollback bool
	}{
		"rejoin":        {rejoinOf("master-2"), []spoil{brokenOn(1)}, true},
		"remove":        {removalOf("master-3"), []spoil{silentOn(2)}, false},
		"defrag":        {defragRequest(), nil, false},
		"backup":        {planning.Request{Procedure: nodeops.ProcedureBackup}, nil, false},
		"backup-forced": {planning.Request{Procedure: nodeops.ProcedureBackup}, []spoil{brokenOn(1, 2)}, false},
		"decrypt":       {planning.Request{Procedure: nodeops.ProcedureDecrypt}, nil, false},
		"restore-4.18":  {restore, []spoil{brokenOn(0, 1, 2)}, true},
		"restore-4.16":  {restore, []spoil{until417, brokenOn(0, 1, 2)}, false},
		"salvage-4.18":  {salvage, []spoil{brokenOn(1, 2)}, false},
		"restore-4.12-without-gone-machines": {
			planning.Request{Procedure: nodeops.ProcedureRestore, Gone: []string{"master-2", "master-3"}}, []spoil{until413, silentOn(1), silentOn(2)}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster, p := onOpenShift(t, c.request, c.spoils...)
			if len(p.Stages) == 0 {
				t.Fatalf("no stages: %+v", p.Blocked())
			}
			compareGolden(t, "openshift-"+name, planText(p))
			if c.rollback {
				compareGolden(t, "openshift-"+name+"-rollback", planText(rollbackOf(t, cluster.f, cluster.v, p)))
			}
		})
	}
}

// TestWayOfARestoreOnOpenShift: the script runs where it can, and does better than a restore on every master.
func TestWayOfARestoreOnOpenShift(t *testing.T) {
	for name, c := range map[string]struct {
		spoils []spoil
		script bool
	}{
		"4.18":                       {nil, true},
		"4.17":                       {[]spoil{until417}, false},
		"4.17, and the key is gone":  {[]spoil{until417, oldKey}, true},
		"4.17, left half-way":        {[]spoil{until417, func(c *shift) { c.f.Nodes[1].OpenShift.RestorePod = true }}, true},
		"a disk of its own":          {[]spoil{func(c *shift) { c.f.Nodes[0].Data.MountPoint = true }}, false},
		"a snapshot alone":           {[]spoil{func(c *shift) { c.s.Pair = nodeops.Pair{} }}, false},
		"restored once since before": {[]spoil{func(c *shift) { c.f.Nodes[0].Endpoint.Revision += etcdops.DefaultBump }}, false},
	} {
		_, p := onOpenShift(t, planning.Request{Procedure: nodeops.ProcedureRestore}, c.spoils...)
		if got := strings.Contains(planText(p), "vendor-restore.sh"); got != c.script || len(p.Stages) == 0 {
			t.Errorf("%s: by the script: %t; blocked by %+v", name, got, p.Blocked())
		}
	}
}

func TestRefusedOnOpenShift(t *testing.T) {
	restore, backup := planning.Request{Procedure: nodeops.ProcedureRestore}, planning.Request{Procedure: nodeops.ProcedureBackup}
	operators := func(c *shift) *etcdops.OperatorFacts { return &c.f.Kubernetes.Operators }
	for name, c := range map[string]struct {
		request planning.Request
		spoil   spoil
		guard   string
		final   bool
	}{
		"two pairs":        {restore, func(c *shift) { c.s.Pair.Snapshots = []string{"/a", "/b"} }, "one-pair", true},
		"no archive":       {restore, func(c *shift) { c.s.Pair = nodeops.Pair{Archive: "/a"} }, "one-pair", false},
		"planted archive":  {restore, func(c *shift) { c.s.Pair.Doubt = true }, "one-pair", false},
		"another z-stream": {restore, func(c *shift) { c.s.Pair.Images = []string{"etcd@0"} }, "same-release", false},
		"lost+found":       {restore, func(c *shift) { c.f.Nodes[0].OpenShift.Strays = []string{"lost+found"} }, "only-etcd", false},
		"second run":       {restore, func(c *shift) { c.f.Nodes[0].OpenShift.ScriptRan = true }, "script-once", false},
		"keys changed":     {restore, oldKey, "encryption-keys", true},
		"no oc":            {restore, func(c *shift) { c.f.Nodes[0].OpenShift.HasOC = false }, "vendor-way", true},
		"guard left off":   {rejoinOf("master-2"), func(c *shift) { operators(c).GuardOff = true }, "quorum-guard", false},
		"a rollout":        {rejoinOf("master-2"), func(c *shift) { operators(c).Progressing = []string{"etcd"} }, "operators-calm", false},
		"no API":           {rejoinOf("master-2"), func(c *shift) { c.each(func(n *nodeops.NodeFacts) { n.Readyz.OK = false }) }, "operators-listen", true},
		"a restore pod":    {restartOf("master-2"), func(c *shift) { c.f.Nodes[1].OpenShift.RestorePod = true }, "own-manifest", true},
		"half encrypted":   {backup, func(c *shift) { operators(c).Encryption.Pending = []string{"kubeapiserver"} }, "encryption-settled", false},
		"not OpenShift":    {backup, func(c *shift) { inPods(&c.f) }, "platform", true},
	} {
		_, before := onOpenShift(t, c.request, brokenOn(1))
		if slices.Contains(slices.Concat(blocks(before)), c.guard) {
			t.Errorf("%s: %s blocks without a reason", name, c.guard)
		}
		_, p := onOpenShift(t, c.request, brokenOn(1), c.spoil)
		if final, typed := blocks(p); slices.Contains(final, c.guard) != c.final || slices.Contains(typed, c.guard) == c.final {
			t.Errorf("%s: blocked for good by %v, and by %v", name, final, typed)
		}
	}
	for _, r := range []planning.Request{renewOf("master-2"), joinOf("master-2"), readdressOf("master-2"), {Procedure: nodeops.ProcedurePractice}} {
		_, p := onOpenShift(t, r)
		if b := p.Blocked(); len(b) != 1 || b[0].Reason.ID != "openshift.theirs."+string(r.Procedure) || len(p.Stages) > 0 {
			t.Errorf("%s: %+v", r.Procedure, b)
		}
	}
}

// TestDataLostOnOpenShift: what the pod itself has left in the data directory does not keep a member from being replaced.
func TestDataLostOnOpenShift(t *testing.T) {
	for strays, refused := range map[string]bool{"": false, "lost+found": false, "lost+found photos": true} {
		_, p := onOpenShift(t, rejoinOf("master-2"), brokenOn(1), func(c *shift) {
			c.f.Nodes[1].Data.HasMember, c.f.Nodes[1].OpenShift.Strays = false, strings.Fields(strays)
		})
		if final, _ := blocks(p); slices.Contains(final, "data-dir-sane") != refused {
			t.Errorf("beside %q: blocked by %v", strays, final)
		}
	}
}
