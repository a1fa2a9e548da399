package main

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
)

// safeguard is an entry of the release check.
type safeguard struct {
	dir string
	// tests are tests, of whose cases a sample runs, or subtests, which run whole.
	tests []string
	// shows is why no release may go without it.
	shows string
	env   []string
}

// releaseCheck is all that make release-check runs. A test belongs here only if it guards data or one of the main
// repairs, and if make test does not run it whole. The longest come first, so that none of them runs alone at the end.
var releaseCheck = []safeguard{
	// The main repairs.
	{dir: "test/kubeadm", tests: []string{"TestRepair"}, env: []string{"ONLY=^(flag-typo|kubeadm-reset|two-databases-corrupt)$"},
		shows: "repair fixes a file, joins a node and regains the quorum on kubeadm"},
	{dir: "test/kubeadm", tests: []string{"TestMutations"}, env: []string{"SEED=48213", "COUNT=4"},
		shows: "repair fixes generated faults, and changes no other node"},
	{dir: "test/kubeadm", tests: []string{"TestPowerCutThatDamagesAllMembersLosesNoWrite", "TestCampaign/data-gone-1"},
		shows: "Kubernetes gets its objects back, with a backup and without one"},
	{dir: "test/e2e", tests: []string{"TestRestoreWithNovatuiAlone", "TestHeldDownAcrossReboot/drop-in"},
		shows: "a restore and a rejoin work under systemd and OpenSSH, also across a reboot"},
	{dir: "test/suite", tests: []string{"TestFaults"},
		shows: "restart, rejoin, salvage, restore, defrag and renew repair the lab's faults"},

	// Replay and rescue.
	{dir: "test/e2e", tests: []string{"TestReplay", "TestRescue"},
		shows: "a replay and a rescue give what etcd 3.4 to 3.7 had"},
	{dir: "cmd/novatui", tests: []string{"TestNewDataHasEveryWriteThatCanBeKept", "TestSalvageKeepsWritesThatItsSurvivorLacks", "TestOnlyTheOverrideDiscardsLaterWrites"},
		shows: "a repair keeps every write that some file has, unless it is told otherwise"},
	{dir: "cmd/novatui", tests: []string{"TestArchiveRestoresAClusterWithoutDisks", "TestKeepLeavesWhatARecoveryNeeds"},
		shows: "the WAL archive has every write, and --keep deletes none that a recovery needs"},

	// Pasts and chaos, from fixed seeds.
	{dir: "test/past", tests: []string{"TestPast"},
		shows: "the stated loss is true after earlier restores, rollbacks and stale nodes"},
	{dir: "test/chaos", tests: []string{"TestChaos"},
		shows: "the promises hold when faults strike during a repair"},

	// Stored data of earlier versions, and the manual.
	{dir: "test/suite", tests: []string{"TestEarlierVersionsAreFinished", "TestEarlierVersionsAreRolledBack", "TestEarlierVersionsBundlesAreRead"},
		shows: "the runs and bundles of earlier versions open"},
	{dir: "cmd/novatui", tests: []string{"TestArchiveOfAnEarlierVersion"},
		shows: "the last release's full backup and WAL archive rebuild a cluster"},
	{dir: "cmd/novatui", tests: []string{"TestManualExamplesShowRealOutput", "TestManualOfTheLastReleaseStillRuns"},
		shows: "the examples of this manual and of the last release's run"},

	// Kills and resumes.
	{dir: "test/suite", tests: []string{"TestRejoinAndRestoreKilledAtEach", "TestKilledAtEach/salvage", "TestKilledAtEach/remove", "TestKilledAtEach/defrag"},
		shows: "each procedure that discards data survives a kill at every step"},
	{dir: "test/suite", tests: []string{"TestHandedOverAtEach/restore", "TestTwoApplyAtOnce"},
		shows: "another machine can finish a restore, and two never work at once"},

	// Rollbacks and refusals.
	{dir: "test/suite", tests: []string{"TestRollbackOfARestore", "TestRollbackOfASalvage", "TestRollbackOfARejoin", "TestRollbackOfWhatWasFilledMeanwhile"},
		shows: "a rollback puts the old data back, byte for byte"},
	{dir: "test/suite", tests: []string{"TestBadSnapshotsAreRefused", "TestStalePlanIsRefused", "TestUnsafeRequestsAreRefused"},
		shows: "nothing is replaced by a bad snapshot, by an outdated plan or without need"},
}

// checkRelease runs a list as a campaign of its own.
func (t tree) checkRelease(ctx context.Context, list []safeguard, chosen *regexp.Regexp) error {
	commit, err := t.findCodeCommit(ctx, "HEAD")
	if err != nil {
		return err
	}
	sample, err := t.readSampleSeed(ctx, commit)
	if err != nil {
		return err
	}
	units, err := t.listSafeguards(ctx, list)
	if err != nil {
		return err
	}
	t.results = filepath.Join(t.results, "release-check") // A sample must not stand in for a campaign.
	return t.runCampaigns(ctx, units, chosen, scope{purpose: forRelease, sample: sample})
}

// listSafeguards returns a unit for each test of a list.
func (t tree) listSafeguards(ctx context.Context, list []safeguard) (units []unit, err error) {
	packages, err := t.listPackages(ctx, "-tags=e2e")
	if err != nil {
		return nil, err
	}
	for _, s := range list {
		for _, name := range s.tests {
			top, _, _ := strings.Cut(name, "/")
			found, _ := findTest(packages, s.dir, top) // One that is missing fails as never run.
			units = append(units, unit{dir: s.dir, test: name, needsHosts: found.needsHosts, env: s.env, shows: s.shows})
		}
	}
	return units, nil
}
