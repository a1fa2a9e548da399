package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// TestPackedSnapshots: novatui's own program unpacks on the nodes that can run it, and is brought there
// before anything else; of the others gzip and tar do what they can, and the plan says how the rest is
// unpacked.
func TestPackedSnapshots(t *testing.T) {
	for _, c := range []struct {
		packing etcddb.Packing
		cannot  string // the node on which the program does not run
		shell   string // the last argument of the script there
		blocked string
	}{
		{etcddb.Tar, "", "", ""},
		{etcddb.Zip, "", "", ""},
		{etcddb.Tar, "master-2", strings.Repeat("b", 64), ""},
		{etcddb.Gzip, "master-2", "gz", ""},
		{etcddb.Zstd, "master-2", "", "zstd -d " + archive},
		{etcddb.Zip, "master-2", "", "unzip -d /tmp " + archive},
	} {
		f, v := factsOf(3)
		loseAll(&f, &v)
		s := goodSnapshot("master-1")
		s.Packing = c.packing
		plan := mustBuild(t, noSite{found: []nodeops.Snapshot{s}, cannot: c.cannot}, f, v, restoreFrom("master-1"))
		if c.blocked != "" {
			i := slices.IndexFunc(plan.Guards, func(g engine.Finding) bool { return g.ID == "tools" && g.Result == engine.Block })
			if i < 0 || !strings.Contains(msg.New("en").S(plan.Guards[i].Reason), c.blocked) || len(plan.Stages) > 0 {
				t.Errorf("%s: %d stages, guards %+v", c.packing, len(plan.Stages), plan.Guards)
			}
			continue
		}
		for _, node := range query.NodeNames(f) {
			_, bring := plan.Step("program/" + node)
			_, unpack := plan.Step("distribute/" + node)
			if node == "master-1" {
				_, unpack = plan.Step("verify/" + node)
			}
			last := unpack.Commands[len(unpack.Commands)-1].Command
			if runs := node != c.cannot; (bring != nil) != runs || slices.Contains(last.Argv, "on-node") != runs ||
				!runs && last.Argv[len(last.Argv)-1] != c.shell {
				t.Errorf("%s on %s: brought %t, unpacks with %v", c.packing, node, bring != nil, last.Argv[4:])
			}
		}
	}
}

// TestRestoreFromAMembersOwnDatabase: an etcd that is started again and again writes to its database. So that is read
// once all are stopped, and a plan stays the same while it changes.
func TestRestoreFromAMembersOwnDatabase(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	s := goodSnapshot("master-1")
	s.Path, s.Archive, s.Hash, s.CopiedDB = f.Nodes[0].Data.Path+"/member/snap/db", false, nodeops.HashMissing, true
	r := planning.Request{Procedure: nodeops.ProcedureRestore, Snapshots: []planning.SnapshotRef{{Node: "master-1", Path: s.Path}}}
	plan := mustBuild(t, noSite{found: []nodeops.Snapshot{s}}, f, v, r)
	if final, typed := blocks(plan); len(final)+len(typed) > 0 {
		t.Fatalf("blocked by %v %v", final, typed)
	}
	var stages []string
	for _, stage := range plan.Stages {
		stages = append(stages, stage.ID)
	}
	if want := []string{"stop", "stopped", "database", "prepare", "aside"}; !slices.Equal(stages[:5], want) {
		t.Errorf("stages %v, want %v", stages, want)
	}
	s.SHA256, s.ContentSHA256 = strings.Repeat("c", 64), strings.Repeat("c", 64)
	if now := mustBuild(t, noSite{found: []nodeops.Snapshot{s}}, f, v, r); now.Hash != plan.Hash {
		t.Error("the plan is another one after etcd was started again")
	}
	if again, err := Rebuild(noSite{}, plan); err != nil || again.Hash != plan.Hash {
		t.Errorf("the run cannot be gone on with: %v", err)
	}
}
