package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// failOnce is a helper for the tests of a sample module.
const failOnce = `func failOnce(t *testing.T, text string) { if os.Mkdir(os.Getenv("SAMPLE_LOG")+t.Name(), 0o700) == nil { t.Error(text) } }
`

func TestMakeTestPrintsFailuresAndCachesWhatItMay(t *testing.T) {
	s := newSample(t, map[string]string{
		"pure":   `func TestPure(t *testing.T) { t.Log("chatter ` + t.TempDir() + `") }`, // No earlier run has cached this one.
		"builds": `func TestBuilds(t *testing.T) { exec.Command("go", "version").Run() }`,
	})
	s.expect(t.Context(), "test", true, `ok\s+sample/pure\s+\d`)
	s.expect(t.Context(), "test", true, `ok\s+sample/pure\s+\(cached\)`, `ok\s+sample/builds\s+\d`)
	s.write("red/sample_test.go", sampleHelpers+`func TestRed(t *testing.T) { t.Error("got 1, want 2") }; func TestGreen(t *testing.T) { t.Log("chatter") }`)
	s.write("broken/sample_test.go", sampleHelpers+`func TestBroken(t *testing.T) { missing() }`)
	s.expect(t.Context(), "test", false, "got 1, want 2", `FAILED red TestRed; to repeat it:\n.*'-run=\^TestRed\$' ./red`, "undefined: missing", "FAILED broken")
	if strings.Contains(s.said.String(), "chatter") {
		t.Errorf("got the output of a test that has passed:\n%s", s.said)
	}
}

func TestCIRetriesOnlyWhatMayBeFlaky(t *testing.T) {
	const flaky = `func TestFlaky(t *testing.T) { failOnce(t, "too late") }; `
	for name, tests := range map[string]string{
		"flaky":  flaky,
		"red":    `func TestRed(t *testing.T) { t.Fail() }`,
		"races":  `func TestRaces(t *testing.T) { failOnce(t, "WARNING: DATA RACE") }`,
		"panics": `func TestPanics(*testing.T) { if os.Mkdir(os.Getenv("SAMPLE_LOG"), 0o700) == nil { panic("once") } }`,
		"setup":  `func TestMain(*testing.M) { os.Exit(1) }; func TestGreen(t *testing.T) {}`,
		"killed": flaky + `func TestDies(*testing.T) { if os.Mkdir(os.Getenv("SAMPLE_LOG"), 0o700) == nil { syscall.Kill(os.Getpid(), 9); select {} } }`,
		"leaks": flaky + `var leaked bool; func TestLeaks(*testing.T) { leaked = true }
			func TestMain(m *testing.M) { if m.Run() != 0 || leaked { os.Exit(1) } }`,
	} {
		s, want := newSample(t, map[string]string{name: failOnce + tests}), ""
		if s.ciResults = t.TempDir(); name == "flaky" {
			s.expect(t.Context(), "test", true, "too late")
			want = "flaky TestFlaky\n"
		} else {
			s.expect(t.Context(), "test", false, "FAILED "+name)
		}
		if got, _ := os.ReadFile(filepath.Join(s.ciResults, "flaky")); string(got) != want {
			t.Errorf("%s: got %q as flaky, want %q", name, got, want)
		}
	}
}

func TestRotationCutsOffWhatOutlastsItsGrace(t *testing.T) {
	s := newSample(t, map[string]string{"test/e2e": `func TestEndless(t *testing.T) { exec.Command("tail", "-f", "/dev/null").Run() }`})
	s.grace, s.scratch = time.Second, t.TempDir()
	calls := []call{unit{dir: "test/e2e", test: "TestEndless"}.prepareCall(scope{purpose: forRotation})}
	ended, err := s.runChecks(t.Context(), calls, time.Now().Add(3*time.Second))
	if ended != 0 || err != nil {
		t.Errorf("got %d ended (%v), want none and no failure\n%s", ended, err, s.said)
	}
}

func TestCoreFailsForATestThatHasNotRun(t *testing.T) {
	s := newSample(t, map[string]string{"test/e2e": `func TestAll(t *testing.T) {
		t.Run("green", func(*testing.T) {})
		t.Run("idle", func(t *testing.T) { t.Skip() })
	}`})
	s.scratch = t.TempDir()
	for name, passes := range map[string]bool{"green": true, "idle": false, "renamed": false} {
		if err := s.runCore(t.Context(), []unit{{dir: "test/e2e", test: "TestAll/" + name}}); (err == nil) != passes {
			t.Errorf("%s: got %v, want success: %t", name, err, passes)
		}
	}
}

func TestRotationKeepsItsTimeAndItsOrder(t *testing.T) {
	s := newSample(t, map[string]string{"test/e2e": `func TestA(t *testing.T) { note(t) }; func TestB(t *testing.T) { note(t) }
		func TestIdle(t *testing.T) { t.Skip("needs a moon") }`})
	s.expect(t.Context(), "rotate -time 0s", true, "rotation: 0 of 3 units")
	s.requireRun()
	s.expect(t.Context(), "rotate", true, "rotation: 3 of 3 units; at this rate a unit is drawn once in 1.0 commits", `skip\s+test/e2e TestIdle.*needs a moon`)
	commit := regexp.MustCompile(`COMMIT=\w+`).FindString(s.said.String())
	s.write("README.md", "figures")
	s.commit()
	s.expect(t.Context(), "rotate -time 0s", true, commit)
	s.write("test/e2e/more_test.go", "package sample\nimport `testing`\nfunc TestNew(t *testing.T) { t.Fail() }")
	s.commit()
	if s.expect(t.Context(), "rotate -only New", false, "FAILED test/e2e TestNew"); strings.Contains(s.said.String(), commit) {
		t.Errorf("got the order of the last commit after a change of code:\n%s", s.said)
	}
}

func TestEveryUnitComesFirstForSomeCommit(t *testing.T) {
	var units []unit
	for i := range 40 {
		units = append(units, unit{dir: "test/e2e", test: fmt.Sprint("Test", i)})
	}
	first := map[string]bool{}
	for commit := range 500 {
		first[shuffleUnits(units, fmt.Sprint(commit))[0].test] = true
	}
	if len(first) != len(units) {
		t.Errorf("500 commits have begun with %d units, want all %d", len(first), len(units))
	}
}

func TestCallsKeepToTheLanesAndTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := slices.Repeat([]call{{lanes: 2}, {lanes: 1}, {lanes: 1}}, 10)
		var mu sync.Mutex
		used, most, began := 0, 0, time.Now()
		use := func(lanes int) {
			mu.Lock()
			defer mu.Unlock()
			used += lanes
			most = max(most, used)
		}
		started, err := tree{lanes: 4}.runSideBySide(t.Context(), calls, began.Add(150*time.Second), func(i int) error {
			use(calls[i].lanes)
			defer use(-calls[i].lanes)
			<-time.After(time.Minute)
			return nil
		})
		if took := time.Since(began); started != 9 || most != 4 || took != 3*time.Minute || err != nil {
			t.Errorf("got %d calls in %s on %d lanes (%v), want 9 in 3m on 4", started, took, most, err)
		}
	})
}

func TestRotationLeavesOutWhatMakeTestHasRun(t *testing.T) {
	s := newSample(t, map[string]string{"lib": `func TestQuick(t *testing.T) { note(t) }`, "test/e2e": `func TestSlow(t *testing.T) { note(t) }`})
	s.expect(t.Context(), "rotate", true, "rotation: 1 of 1 units")
	s.requireRun("TestSlow")
}

func TestQuickTestsOfTheCommandAreOneUnit(t *testing.T) {
	s := newSample(t, map[string]string{"cmd/novatui": `func TestA(t *testing.T) { note(t) }; func TestB(t *testing.T) { note(t) }
		func TestSlow(t *testing.T) { /* labtest.OnlyFull(t) */ note(t) }`})
	s.expect(t.Context(), "campaigns", true, "units: 2,")
	s.requireRun("TestSlow", "TestA", "TestB")
}

func TestReleaseCheckRunsItsListAndLeavesTheCampaignsToRun(t *testing.T) {
	s := newSample(t, map[string]string{"test/e2e": `func TestOther(t *testing.T) { note(t) }
		func TestSampled(t *testing.T) { if os.Getenv("` + labtest.SampleVariable + `") != "" && os.Getenv("ONLY") == "x" { note(t) } }
		func TestAll(t *testing.T) { if os.Getenv("` + labtest.SampleVariable + `") == "" { t.Run("a", note); t.Run("b", note) } }`})
	s.scratch = t.TempDir()
	all := regexp.MustCompile("")
	list := []safeguard{{dir: "test/e2e", tests: []string{"TestSampled", "TestAll/b"}, env: []string{"ONLY=x"}}}
	testkit.Must(t, s.checkRelease(t.Context(), list, all))
	s.requireRun("TestSampled", "TestAll/b")
	s.expect(t.Context(), "campaigns", true, "left to run: 3")

	for _, renamed := range []string{"TestGone", "TestAll/gone"} {
		err := s.checkRelease(t.Context(), []safeguard{{dir: "test/e2e", tests: []string{renamed}}}, all)
		if err == nil || !strings.Contains(s.said.String(), "NEVER RUN test/e2e "+renamed) {
			t.Errorf("%s: got %v, want a failure\n%s", renamed, err, s.said)
		}
	}
}
