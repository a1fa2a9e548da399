package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// unusedMachines makes the last nodes of a cluster machines that never had etcd.
func unusedMachines(f *etcdops.Facts, n int) {
	left := len(f.Nodes) - n
	f.Members = f.Members[:left]
	for i := range f.Nodes {
		f.Nodes[i].Platform = nodeops.PlatformSystemd
	}
	for i := left; i < len(f.Nodes); i++ {
		setUpAgain(f, i+1)
	}
}

// TestSpareMachines: a machine is to join where the cluster is even in number, or has one member and can get three.
func TestSpareMachines(t *testing.T) {
	for _, c := range []struct {
		members, spare int
		joins          bool
	}{{1, 1, false}, {3, 1, false}, {5, 1, false}, {2, 1, true}, {4, 1, true}, {3, 2, false}, {1, 2, true}} {
		t.Run(fmt.Sprintf("%d and %d", c.members, c.spare), func(t *testing.T) {
			node := fmt.Sprintf("master-%d", c.members+1)
			facts := brokenBy(c.members+c.spare, func(f *etcdops.Facts) { unusedMachines(f, c.spare) })
			if c.joins {
				check(t, verdictCase{"", facts, healthy, "new-machine " + node, nodeops.ProcedureJoin, node, false})
				return
			}
			check(t, verdictCase{"", facts, healthy, "", none, "", false})
			if v := Diagnose(facts()); !strings.Contains(describe(v), node+" can stay without etcd") {
				t.Errorf("nothing is said of the machine:\n%s", describe(v))
			}
		})
	}
	// The member that it could stand in for is down.
	f := cluster(4)
	unusedMachines(&f, 1)
	unreachable(&f, 2)
	if c := firstCause(t, Diagnose(f), "master-4"); c.ID != "new-machine" {
		t.Errorf("beside a host that is away: %s", c.ID)
	}
}
