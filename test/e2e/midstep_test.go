//go:build e2e && linux

package e2e_test

import (
	"testing"

	"github.com/novatui/novatui/test/chaos"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestKilledInTheMiddle kills novatui on machines too, in the middle of every step of a rejoin and of a full restore. A
// sample has one step of each.
func TestKilledInTheMiddle(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, fault := range []string{"corrupt-db", "lose-all"} {
		t.Run(fault, func(t *testing.T) {
			labtest.MarkStandalone(t)
			chaos.MidStepKills{
				Case: named(t, fault), Seed: 7, FindTrait: func(string) string { return fault },
				Start: func(t *testing.T) chaos.Cluster { return start(t, hosts.Options{}) },
			}.Run(t)
		})
	}
}
