package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// sampleHelpers begin each test file of a sample module. Its tests note in a file that they have run.
var sampleHelpers = `package sample
import ("net"; "os"; "os/exec"; "syscall"; "testing")
func standAlone(t *testing.T) { t.Attr("` + labtest.StandaloneAttribute + `", "true") }
func note(t *testing.T) {
	f, _ := os.OpenFile(os.Getenv("SAMPLE_LOG"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	f.WriteString(t.Name() + "\n")
	f.Close()
}
func hang() {
	if c, err := net.Dial("tcp", os.Getenv("SAMPLE_HANG")); err == nil {
		lab := exec.Command("cat") // Like a lab, it outlives the test. It keeps the connection open.
		lab.Stdin, _ = c.(*net.TCPConn).File()
		lab.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		lab.Start()
		c.Write([]byte{0})
		lab.Wait()
	}
}
`

// sample is a module with a commit, whose tests the real go test runs.
type sample struct {
	tree
	t    *testing.T
	said *strings.Builder
}

func newSample(t *testing.T, testsByDir map[string]string) sample {
	s := sample{t: t, said: new(strings.Builder)}
	s.tree = tree{dir: t.TempDir(), results: t.TempDir(), lanes: 1, grace: time.Minute, out: s.said}
	t.Setenv("SAMPLE_LOG", filepath.Join(t.TempDir(), "log"))
	s.write("go.mod", "module sample\ngo 1.27\n")
	for dir, tests := range testsByDir {
		s.write(dir+"/sample_test.go", sampleHelpers+tests)
	}
	s.commit()
	return s
}

func (s sample) write(name, text string) {
	path := filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s sample) commit() {
	for _, args := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --allow-empty -m sample"} {
		if _, err := s.readOutput(s.t.Context(), "git", strings.Fields(args)...); err != nil {
			s.t.Fatal(err)
		}
	}
}

// expect runs a command, which must succeed or not, and print something that matches each pattern.
func (s sample) expect(ctx context.Context, command string, succeeds bool, patterns ...string) {
	s.t.Helper()
	s.said.Reset()
	err := s.runCommand(ctx, strings.Fields(command))
	said := fmt.Sprint(s.said, err)
	if (err == nil) != succeeds {
		s.t.Errorf("%s: got %v, want success: %t\n%s", command, err, succeeds, said)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(said) {
			s.t.Errorf("%s: want a match for %q, got\n%s", command, pattern, said)
		}
	}
}

func (s sample) requireRun(want ...string) {
	s.t.Helper()
	log, _ := os.ReadFile(os.Getenv("SAMPLE_LOG")) //nolint:gosec // The test has set it.
	if got := strings.Fields(string(log)); !slices.Equal(got, want) {
		s.t.Errorf("the tests that ran are %q, want %q", got, want)
	}
}

func TestCampaignsRunEachUnitOnceForACommit(t *testing.T) {
	s := newSample(t, map[string]string{
		"lib":    `func TestTier(t *testing.T) { note(t); if os.Getenv("` + labtest.TierVariable + `") != "full" { t.Fail() } }`,
		"broken": `func TestBroken(t *testing.T) { undefined() }`,
		"test/e2e": `func TestRed(t *testing.T) { note(t); t.Run("a", func(t *testing.T) { t.Error("got 1, want 2") }) }
			func TestIdle(t *testing.T) { note(t); t.Run("a", func(t *testing.T) { t.Skip("needs a moon") }) }`,
	})
	for range 2 {
		s.expect(t.Context(), "campaigns", false, `packages +1 +1 +0 +0 `, `test/e2e +0 +1 +1 +0 `, "FAILED broken",
			"FAILED test/e2e TestRed/a: .*got 1, want 2", "skipped test/e2e TestIdle/a: .*needs a moon", "NEVER RUN test/e2e TestIdle",
			`to repeat test/e2e TestRed:\n.*-run=\^TestRed`)
	}
	s.requireRun("TestTier", "TestRed", "TestIdle", "TestIdle")
	s.write("lib/more.go", "package sample")
	s.expect(t.Context(), "campaigns -only lib", false, "commit your changes")
	s.commit()
	s.expect(t.Context(), "campaigns -only lib", true)
	s.requireRun("TestTier", "TestRed", "TestIdle", "TestIdle", "TestTier")
}

func TestResultOfATreeThatChangedIsDropped(t *testing.T) {
	s := newSample(t, map[string]string{"lib": `func TestEdits(t *testing.T) { os.WriteFile("edited", nil, 0o600) }`})
	s.expect(t.Context(), "campaigns", false, "commit your changes")
	if kept, _ := filepath.Glob(s.results + "/*/lib/*.json"); len(kept) > 0 {
		t.Errorf("got the results %q, want none", kept)
	}
}

func TestInterruptedCampaignGoesOnWhereItWas(t *testing.T) {
	s := newSample(t, map[string]string{"test/e2e": `func TestAll(t *testing.T) {
		t.Run("red (1)", func(t *testing.T) { standAlone(t); note(t); if os.Getenv("SAMPLE_HANG") != "" { t.Error("flaky") } })
		t.Run("setup", func(t *testing.T) { note(t) })
		t.Run("long", func(t *testing.T) { standAlone(t); note(t); hang() })
	}`})
	hanging, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("SAMPLE_HANG", hanging.Addr().String())
	ctx, interrupt := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer hanging.Close()
		s.expect(ctx, "campaigns", false, "the same command resumes", `test/e2e +1 +1 +0 +1 `)
	}()
	lab, err := hanging.Accept()
	testkit.Must(t, err)
	defer lab.Close()
	testkit.Must(t, lab.SetDeadline(time.Now().Add(2*time.Minute)))
	_, err = lab.Read(make([]byte, 1))
	err = errors.Join(err, testkit.Poll(time.Minute, "the event of the last test", func() error {
		files, _ := filepath.Glob(s.results + "/*/test/e2e/TestAll.json")
		events, _ := os.ReadFile(strings.Join(files, ""))
		return testkit.Expect(strings.Contains(string(events), `"Test":"TestAll/long"`), "got %s", events)
	}))
	interrupt()
	<-ended
	testkit.Must(t, err)
	if _, err := io.ReadAll(lab); err != nil {
		t.Errorf("want the interrupted test's lab to end, got: %v", err)
	}
	t.Setenv("SAMPLE_HANG", "")
	s.expect(t.Context(), "campaigns", false, `test/e2e +2 +1 +0 +0 `, `FAILED test/e2e TestAll/red_\(1\): .*flaky`)
	s.requireRun("TestAll/red_(1)", "TestAll/setup", "TestAll/long", "TestAll/setup", "TestAll/long")
}

func TestSlowestTestsLeaveOutTheWaitForATurn(t *testing.T) {
	var events strings.Builder
	for line := range strings.Lines(`0 start - 0
		0 run TestWaits 0
		0 run TestWaits/first 0
		1 pass TestWaits/first 1
		1 run TestWaits/later 0
		1 pause TestWaits/later 0
		1 run TestWorks 0
		31 pass TestWorks 30
		31 cont TestWaits/later 0
		35 pass TestWaits/later 4
		35 pass TestWaits 1
		35 pass - 35`) {
		var second int64
		e := event{Package: "p"}
		_, err := fmt.Sscan(line, &second, &e.Action, &e.Test, &e.Elapsed)
		e.Time, e.Test = time.Unix(second, 0), strings.Trim(e.Test, "-")
		testkit.Must(t, err, json.NewEncoder(&events).Encode(e))
	}
	s := newSample(t, nil)
	s.write("events", events.String())
	s.expect(t.Context(), "slowest "+s.dir+"/events", true, `packages:\s+35s  p\s+slowest tests:\s+30s  p TestWorks\s+5s  p TestWaits\s+<nil>`)
}

// TestEveryTestBelongsToACampaign fails for a file that a build tag or its directory hides from go test.
func TestEveryTestBelongsToACampaign(t *testing.T) {
	root := tree{dir: "../..", out: io.Discard}
	packages, err := root.listPackages(t.Context(), "-tags=e2e")
	if err != nil {
		t.Fatal(err)
	}
	built, tests := map[string]bool{}, map[string]bool{}
	for _, p := range packages {
		for _, file := range p.files {
			built[filepath.Join(root.dir, p.dir, file)] = true
		}
		tests[p.dir] = true
		for _, test := range p.tests {
			tests[unit{dir: p.dir, test: test.name}.String()] = true
		}
	}
	err = filepath.WalkDir(root.dir, func(path string, _ os.DirEntry, err error) error {
		// A file for other systems only says why its package's tests are skipped there.
		if err != nil || !strings.HasSuffix(path, "_test.go") || strings.HasSuffix(path, "other_test.go") || built[path] {
			return err
		}
		var hidden testPackage
		if err = hidden.addFile(path); len(hidden.tests) > 0 {
			t.Errorf("%s has tests, but go test -tags e2e ./... does not build it", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	named := slices.Concat(coreRace, withoutRace, longest, slices.Collect(maps.Keys(optional)), slices.Collect(maps.Keys(parts)), slices.Collect(maps.Keys(searches)))
	for _, u := range core {
		u.test, _, _ = strings.Cut(u.test, "/")
		named = append(named, u.String())
	}
	for _, s := range releaseCheck {
		for _, name := range s.tests {
			top, _, _ := strings.Cut(name, "/")
			named = append(named, s.dir+" "+top)
		}
	}
	for _, name := range named {
		if !tests[name] {
			t.Errorf("%s is in a table of this package, but there is no such test", name)
		}
	}
}
