package diagnosis_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/test/testkit/logtest"
	"github.com/novatui/novatui/workflows"
)

func init() { diagnosis.CheckAllowed = checkAllowed }

// TestRecordedCasesAreAllowed goes through everything that broken members really wrote.
func TestRecordedCasesAreAllowed(t *testing.T) {
	for _, file := range logtest.MadeFiles(t) {
		for _, c := range logtest.ReadCases(t, file) {
			f, ok := diagnosis.CaseFacts(c)
			if !ok {
				continue
			}
			looked := diagnosis.Cluster(len(f.Nodes)) // no sample tells of the directories
			for i := range f.Nodes {
				f.Nodes[i].Data, f.Nodes[i].WAL = looked.Nodes[i].Data, looked.Nodes[i].WAL
			}
			t.Run(c.ID, func(t *testing.T) { checkAllowed(t, f, diagnosis.Diagnose(f)) })
		}
	}
}

// checkAllowed: what is recommended is never refused for good on the same screen.
func checkAllowed(t *testing.T, f etcdops.Facts, v etcdops.Verdict) {
	t.Helper()
	if f.Platform().Foreign() {
		return // apply refuses everything there; test/distro follows the recommended runbooks
	}
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes { // of the tools and of room on the disk no case tells
		if n := &f.Nodes[i]; n.Reachable {
			n.Versions.EtcdctlPath, n.Versions.EtcdutlPath, n.Versions.Etcdutl = "/opt/etcd/etcdctl", "/opt/etcd/etcdutl", "3.7.3"
			if n.Data.TotalBytes == 0 {
				n.Data.FreeBytes, n.Data.FreeInodes = 40<<30, -1
			}
		}
	}
	for _, a := range workflows.Assess(f, v) {
		if a.Procedure == v.Recommended.Procedure && a.Verdict == workflows.Blocked {
			t.Errorf("%s is recommended on %v, and refused: %s", a.Procedure, v.Recommended.Nodes, msg.New("en").S(a.Why))
		}
	}
}

// TestNoRefusalAdvisesARemovalWithoutQuorum: diagnose prints why each procedure is blocked, and some of those texts have commands.
func TestNoRefusalAdvisesARemovalWithoutQuorum(t *testing.T) {
	t.Parallel()
	p := msg.New("en")
	for i, f := range diagnosis.CombineFaults(900) {
		v := diagnosis.Diagnose(f)
		if v.Quorum.Holds {
			continue
		}
		for _, a := range workflows.Assess(f, v) {
			if why := p.S(a.Why); strings.Contains(why, "member remove") {
				t.Fatalf("round %d, %s: %s\n%s", i, a.Procedure, why, diagnosis.Describe(v))
			}
		}
	}
}
