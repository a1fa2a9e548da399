package main

import "strings"

// This file says what CI runs, and how the campaigns are divided. A test that it does not name is in the rotation and
// in the campaigns. The release check has its own list, in release.go.

// core are the slow tests that CI runs on every commit, at the ci tier.
var core = []unit{
	{dir: "test/kubeadm", test: "TestCampaign/data-gone-1", needsHosts: true},
	{dir: "test/e2e", test: "TestRestoreWithNovatuiAlone", needsHosts: true},
	{dir: "test/suite", test: "TestRejoinAndRestoreKilledAtEach"},
	{dir: "test/suite", test: "TestUnlock"}, // No quick test notices an unlock that needs no --force.
}

// coreRace are the packages that make race runs, whose job is concurrency. As units, all concurrent packages run under
// the race detector, except for the tests in withoutRace.
var coreRace = []string{
	"remote/ssh", "workflows/engine", "workflows/engine/onnodes", "etcdops/collect", "etcdops/data/etcddb", "app/session", "ui", "remote",
}

// withoutRace are tests of concurrent packages that parse so much that the race detector would take them past their
// timeout. TestDiagnoseFrom still reads a log under it.
var withoutRace = []string{"cmd/novatui TestHealthyLogsHaveNoCause"}

// longest are the packages with which make test begins, so that nothing waits for one of them alone.
var longest = []string{"cmd/novatui", "test/suite", "etcdops/collect", "remote/ssh", "workflows/engine", "workflows/engine/onnodes", "app/practice/lab", "test/chaos"}

// parts splits the tests whose sample takes more than about five minutes. They choose with labtest.ChooseCases.
var parts = map[string]int{
	"test/e2e TestFaults":                          2,
	"test/e2e TestKubeadm":                         2,
	"test/e2e TestOpenShift":                       9,
	"test/e2e TestOpenShiftUntil417":               2,
	"test/e2e TestPodsKilledAgainAndAgain":         5,
	"test/e2e TestReboot":                          3,
	"test/distro TestScenarios":                    8,
	"test/kubeadm TestCampaign":                    24,
	"test/kubeadm TestEditedHostOfOneNode":         2,
	"test/kubeadm TestEditedManifestsOnOneNode":    2,
	"test/kubeadm TestLaterIncidentsOnOneNode":     3,
	"test/kubeadm TestLaterIncidentsOnThreeNodes":  5,
	"test/kubeadm TestPublicIncidentsOnOneNode":    5,
	"test/kubeadm TestPublicIncidentsOnThreeNodes": 8,
	"test/suite TestHandedOverAtEach":              9,
	"test/suite TestKilledAtEach":                  14,
	"test/suite TestKilledAtEveryBoundary":         3,
	"test/suite TestKilledInTheMiddle":             4,
	"test/wizard TestScreensAgreeWithTheLab":       5,
}

// search is a test that draws its cases from seeds.
type search struct {
	// count is the variable that says how many a campaign draws, with its value.
	count string
	// slice replaces count elsewhere, for a test that has no short list of seeds of its own. A fresh seed would fail a
	// commit for a bug that is older.
	slice []string
}

var searches = map[string]search{
	"test/chaos TestChaos":              {count: "NOVATUI_CHAOS_RUNS=300"},
	"test/chaos TestChaosRebuild":       {count: "NOVATUI_CHAOS_RUNS=30"},
	"test/chaos TestChaosRecovery":      {count: "NOVATUI_CHAOS_RUNS=40"},
	"test/chaos TestHosts":              {count: "NOVATUI_CHAOS_RUNS=40"},
	"test/kubeadm TestEditsOnAllNodes":  {count: "COUNT=30", slice: []string{"COUNT=2"}},
	"test/kubeadm TestEditsOnOneNode":   {count: "COUNT=100", slice: []string{"COUNT=4"}},
	"test/kubeadm TestMutations":        {count: "COUNT=100", slice: []string{"COUNT=4"}},
	"test/kubeadm TestPairsOfMutations": {count: "PAIRS=20", slice: []string{"PAIRS=1"}},
	"test/past TestPast":                {count: "NOVATUI_PAST_RUNS=200"},
}

func (s search) listVariables(p purpose) []string {
	if p == forCampaign {
		return strings.Fields(s.count)
	}
	return s.slice
}

// fuzzTime is for how long the campaigns fuzz each function. Elsewhere only its seeds run.
const fuzzTime = "1m"

// timeouts end a test binary that hangs. The core's leaves room to build the hosts' images and Kubernetes.
var timeouts = map[purpose]string{forCampaign: "8h", forRelease: "1h", forRotation: "30m", forCore: "45m"}
