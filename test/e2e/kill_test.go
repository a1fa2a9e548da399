//go:build e2e && linux

package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestPodsKilledAgainAndAgain: with etcd in static pods beside API servers one run is killed
// with signal 9 at the boundaries of each kind of step in turn, and ends proved healthy all
// the same. Only in the full tier.
func TestPodsKilledAgainAndAgain(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	faults := []string{"stop", "corrupt-db", "nospace", "lose-quorum", "lose-all"}
	for _, fault := range labtest.ChooseCases(t, faults, func(string) []string { return nil }) {
		t.Run(fault, func(t *testing.T) {
			labtest.MarkStandalone(t)
			killAgainAndAgain(t, start(t, hosts.Options{Kubeadm: true}), named(t, fault))
		})
	}
}

// TestKilledAgainAndAgain is the same under systemd.
func TestKilledAgainAndAgain(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, fault := range []string{"corrupt-db", "lose-quorum", "lose-all"} {
		t.Run(fault, func(t *testing.T) {
			labtest.MarkStandalone(t)
			killAgainAndAgain(t, start(t, hosts.Options{}), named(t, fault))
		})
	}
}

func killAgainAndAgain(t *testing.T, h *hosts.Hosts, c suite.Case) {
	before := c.Break(t, h)
	killed := suite.KillAgainAndAgain(t, h, suite.Plan(t, h, suite.Diagnose(t, h)))
	t.Logf("killed %d times: %v", len(killed), killed)
	c.Proved(t, h, before)
}

// TestKilledAtEveryBoundary: on machines too, novatui dies with signal 9 between
// any two steps of a rejoin and of a full restore, and resume ends proved healthy.
// Only in the full tier. A sample has one boundary of each.
func TestKilledAtEveryBoundary(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, fault := range []string{"corrupt-db", "lose-all"} {
		t.Run(fault, func(t *testing.T) {
			c := named(t, fault)
			h := start(t, hosts.Options{})
			c.Break(t, h)
			points := suite.Boundaries(t, suite.Plan(t, h, suite.Diagnose(t, h)))
			for _, point := range labtest.ChooseCases(t, points, func(string) []string { return []string{fault} }) {
				t.Run(nameBoundary(points, point), func(t *testing.T) {
					labtest.MarkStandalone(t)
					h := start(t, hosts.Options{})
					before := c.Break(t, h)
					suite.KillAtBoundary(t, h, suite.Plan(t, h, suite.Diagnose(t, h)), point)
					c.Proved(t, h, before)
				})
			}
		})
	}
}

// nameBoundary leaves out the node of a step that runs on only one. A standalone subtest needs the same name in every
// run, and the node that gives the snapshot depends on the leader.
func nameBoundary(points []string, point string) string {
	kind, _, _ := strings.Cut(point, "/")
	if slices.ContainsFunc(points, func(other string) bool { return other != point && strings.HasPrefix(other, kind+"/") }) {
		return point
	}
	return kind
}
