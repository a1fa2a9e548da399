package main

import (
	"fmt"
	"time"

	"github.com/novatui/novatui/lab/labtest"
)

// This file says what runs where. A test that it does not name is in the rotation, the release check and the campaigns.

// core are the slow tests that CI runs on every commit, at the ci tier.
var core = []unit{
	{dir: "e2e/kubeadm", test: "TestCampaign/data-gone-1", needsHosts: true},
	{dir: "e2e", test: "TestRestoreWithNovatuiAlone", needsHosts: true},
	{dir: "e2e/suite", test: "TestRejoinAndRestoreKilledAtEach"},
	{dir: "e2e/suite", test: "TestUnlock"}, // No quick test notices an unlock that needs no --force.
}

// concurrent are the packages that are tested under the race detector.
var concurrent = []string{
	"remote/ssh", "workflows/engine", "workflows/onnodes", "etcdops", "etcdops/history", "session", "ui", "remote",
}

// slowest are the packages with which make test begins, so that nothing waits for one of them alone.
var slowest = []string{"cmd/novatui", "e2e/suite", "etcdops", "remote/ssh", "workflows/engine", "workflows/onnodes", "lab", "e2e/chaos"}

// parts splits the tests whose sample takes more than about five minutes. They choose with labtest.ChooseCases.
var parts = map[string]int{
	"e2e TestFaults":                      2,
	"e2e TestKubeadm":                     2,
	"e2e TestOpenShift":                   9,
	"e2e TestOpenShiftUntil417":           2,
	"e2e TestPodsKilledAgainAndAgain":     2,
	"e2e TestReboot":                      3,
	"e2e/distro TestScenarios":            5,
	"e2e/kubeadm TestCampaign":            12,
	"e2e/suite TestHandedOverAtEach":      3,
	"e2e/suite TestKilledAtEach":          3,
	"e2e/suite TestKilledAtEveryBoundary": 3,
	"e2e/suite TestKilledInTheMiddle":     4,
}

// search is a test that draws its cases from seeds.
type search struct {
	// count is the variable that says how many a campaign draws, with its value. from is the one for the first seed.
	count, from string
	// limit is for how long the release check draws.
	limit time.Duration
}

var searches = map[string]search{
	"e2e/chaos TestChaos":         {"NOVATUI_CHAOS_RUNS=300", "NOVATUI_CHAOS_FROM", 8 * time.Minute},
	"e2e/chaos TestChaosRebuild":  {"NOVATUI_CHAOS_RUNS=30", "NOVATUI_CHAOS_FROM", 2 * time.Minute},
	"e2e/chaos TestChaosRecovery": {"NOVATUI_CHAOS_RUNS=40", "NOVATUI_CHAOS_FROM", 3 * time.Minute},
	"e2e/chaos TestHosts":         {"NOVATUI_CHAOS_RUNS=40", "NOVATUI_CHAOS_FROM", 3 * time.Minute},
	"e2e/kubeadm TestMutations":   {"COUNT=100", "SEED", 5 * time.Minute},
	"e2e/past TestPast":           {"NOVATUI_PAST_RUNS=200", "NOVATUI_PAST_FROM", 8 * time.Minute},
}

// rotationSearchTime is for how long a search draws in the rotation. It begins with its first seed there, because a
// fresh one would fail a commit for a bug that is older.
const rotationSearchTime = 2 * time.Minute

func (s search) listVariables(in scope) []string {
	switch {
	case in.freshSeed > 0:
		return []string{s.count, fmt.Sprint(s.from, "=", in.freshSeed), labtest.TimeVariable + "=" + s.limit.String()}
	case in.sample != "":
		return []string{s.count, labtest.TimeVariable + "=" + rotationSearchTime.String()}
	}
	return []string{s.count}
}

func (s scope) chooseFuzzTime() time.Duration {
	if s.freshSeed > 0 {
		return 5 * time.Second
	}
	return time.Minute
}
