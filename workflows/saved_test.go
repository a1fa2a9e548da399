package workflows

import (
	"context"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/planning"
)

// TestMembersWithoutIDsAreNotCompared uses the members of a stopped cluster, which only its configuration files name.
func TestMembersWithoutIDsAreNotCompared(t *testing.T) {
	t.Parallel()
	configured := []nodeops.Member{{Name: "etcd1"}, {Name: "etcd2"}}
	listed := []nodeops.Member{{ID: "a1", Name: "etcd1"}, {ID: "b2", Name: "etcd2"}}
	for name, c := range map[string]struct {
		before, now []nodeops.Member
		changes     int
	}{
		"stopped throughout": {configured, configured, 0},
		"started since":      {configured, listed, 0},
		"stopped since":      {listed, configured, 0},
		"one removed":        {listed, listed[:1], 1},
	} {
		if got := listMemberChanges(c.before, c.now); len(got) != c.changes {
			t.Errorf("%s: got %v, want %d changes", name, got, c.changes)
		}
	}
}

// slowSearchSite knows the content of the backup only after the inspection.
type slowSearchSite struct {
	planningSite
	inspected etcdops.Facts
}

func (s slowSearchSite) CompareCopy(context.Context, etcdops.Facts, string, string) etcdops.Facts {
	return s.inspected
}

// TestPlanAndApplyAgreeOnALargeBackup uses a backup that is the only sign of a replaced cluster. The diagnosis of plan
// lacks its content, and that of apply has it from the plan.
func TestPlanAndApplyAgreeOnALargeBackup(t *testing.T) {
	t.Parallel()
	unread, _ := guardtest.NewFacts(3)
	besideAPI(&unread)
	now := unread.CollectedAt
	for i := range unread.Nodes {
		unread.Nodes[i].Endpoint.Kubernetes = etcddb.Kubernetes{UID: "new", Created: now.Add(-time.Minute), Kubeadm: true}
	}
	backup := etcddb.Copy{Node: "master-1", Kind: etcddb.Snapshot, Path: archive}
	unread.Copies = etcdops.CopiesFacts{LookedAt: now, List: []etcdops.Copy{{Copy: backup}}}
	backup.Condition, backup.PeerURLs = etcddb.Whole, unread.Members[0].PeerURLs
	backup.Kubernetes = etcddb.Kubernetes{UID: "old", Created: now.AddDate(-1, 0, 0), AsOf: now.Add(-time.Hour)}
	read := unread
	read.Copies.List = []etcdops.Copy{{Copy: backup}}
	atPlan, atApply := diagnosis.Diagnose(unread), diagnosis.Diagnose(read)
	if atPlan.State == etcdops.ClusterReplaced || atApply.State != etcdops.ClusterReplaced {
		t.Fatalf("the cluster is %s without the backup's content, and %s with it", atPlan.State, atApply.State)
	}
	site := slowSearchSite{planningSite{saved: planning.Stored{Snapshots: []nodeops.Snapshot{goodSnapshot("master-1")}}}, read}
	plan := mustBuild(t, site, unread, atPlan, restoreFrom("master-1"))
	if _, err := Reapply(t.Context(), site, read, atApply, plan, nil); err != nil {
		t.Error(err)
	}
}
