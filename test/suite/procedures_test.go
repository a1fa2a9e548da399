package suite_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestFaults: each fault of the lab is diagnosed right, and what is recommended
// repairs it. make test runs a rejoin and a salvage; TestKilledInTheMiddleOfARestore takes a
// restore to its end, and the seed of the chaos campaign a restart. The ci tier adds a defrag and a renewal.
func TestFaults(t *testing.T) {
	t.Parallel()
	for _, c := range suite.Cases {
		t.Run(c.Name, func(t *testing.T) {
			switch c.Name {
			case "corrupt-db", "lose-quorum":
			case "nospace", "cert-expired-all":
				labtest.OnlyMore(t)
			default:
				labtest.OnlyFull(t)
			}
			t.Parallel() // most of a repair is waiting
			suite.Run(t, newLab(t), c)
		})
	}
}

// TestSalvageOfAStoppedMember: the last sound member was stopped (or restarted)
// before novatui was called, so it gives no snapshot any more. Its data, the newest
// that there are, are saved all the same.
func TestSalvageOfAStoppedMember(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := newLab(t)
	c := suite.Case{Fault: "corrupt-db", Nodes: []int{1, 2}, Procedure: "salvage"}
	before := c.Break(t, w)
	if err := w.Break(t.Context(), "stop", w.Nodes()[0]); err != nil {
		t.Fatal(err)
	}
	d := suite.Diagnose(t, w)
	if d.Recommended.Procedure != c.Procedure {
		t.Fatalf("recommended %+v", d.Recommended)
	}
	suite.Apply(t, w, nil, suite.Plan(t, w, d))
	c.Proved(t, w, before)
}

// TestRestoreOntoEmptyDataDirs: nothing is renamed, so no destructive step probes the nodes between etcd's stop and the
// swap. The swap must not be refused on the facts from before the stop.
func TestRestoreOntoEmptyDataDirs(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := newLab(t)
	c := suite.Cases[slices.IndexFunc(suite.Cases, func(c suite.Case) bool { return c.Name == "lose-all" })]
	before := c.Break(t, w)
	for _, node := range w.Nodes() {
		data := filepath.Join(w.dir, node, "var/lib/etcd")
		if err := errors.Join(w.Break(t.Context(), "stop", node), os.RemoveAll(data), os.Mkdir(data, 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	suite.Apply(t, w, nil, suite.Plan(t, w, suite.Diagnose(t, w)))
	c.Proved(t, w, before)
}

// TestKubeadm: the same faults where a kubelet runs etcd in static pods. The first member of
// such a cluster that loses its data founds an empty one under the old ids.
func TestKubeadm(t *testing.T) {
	t.Parallel()
	for _, c := range suite.Cases {
		t.Run(c.Name, func(t *testing.T) {
			switch c.Name {
			case "wipe-data": // TestWhoseData restores such a cluster, and e2e one with a real kubelet
				labtest.OnlyMore(t)
			default:
				labtest.OnlyFull(t)
			}
			t.Parallel()
			suite.Run(t, newLabOf(t, "kubeadm"), c)
		})
	}
}
