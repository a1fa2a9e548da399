package suite_test

import (
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestKilledAtEveryBoundary kills novatui with signal 9 at each boundary of seven repairs, one kill in a run, and resumes.
// A step that is done already is killed after its skip. To choose boundaries:
// -run 'TestKilledAtEveryBoundary/lose-all/:place/master-2'.
func TestKilledAtEveryBoundary(t *testing.T) {
	killEverywhere(t, "systemd", func(name string) []string { return []string{named(t, name).Procedure} })
}

// TestPodsKilledAtEveryBoundary is the same where etcd runs in static pods. A sample has one of the repairs.
func TestPodsKilledAtEveryBoundary(t *testing.T) {
	killEverywhere(t, "kubeadm", func(string) []string { return []string{"static pods"} })
}

func killEverywhere(t *testing.T, platform string, listTraits func(name string) []string) {
	labtest.OnlyFull(t)
	names := []string{"stop", "corrupt-db", "nospace", "cert-expired", "cert-expired-all", "lose-quorum", "lose-all"}
	for _, name := range labtest.ChooseCases(t, names, listTraits) {
		t.Run(name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			t.Parallel()
			w, c := quickOf(t, platform), named(t, name)
			before := c.Break(t, w)
			d := suite.Diagnose(t, w) // the same in every round
			file := suite.Plan(t, w, d)
			broken := true
			listKind := func(point string) []string { return []string{suite.FindStepKind(point)} }
			for _, point := range labtest.ChooseCases(t, suite.Boundaries(t, file), listKind) {
				t.Run(point, func(t *testing.T) {
					if !broken {
						if name == "lose-quorum" { // which needs members with their first ids
							w = quickOf(t, platform)
						}
						before = c.Break(t, w)
						file = suite.Plan(t, w, d)
					}
					broken = false
					suite.KillAtBoundary(t, w, file, point)
					c.Proved(t, w, before)
				})
				if t.Failed() {
					return // the cluster is what the failure has left
				}
			}
		})
	}
}
