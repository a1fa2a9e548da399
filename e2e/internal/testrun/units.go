package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/novatui/novatui/lab/labtest"
)

// unit is one call of go test. Each test below e2e is one, because these take minutes; elsewhere a package is.
type unit struct {
	// dir is the package's, relative to the tree.
	dir string
	// test is empty for the whole package.
	test string
	// fuzz makes up inputs for the test.
	fuzz bool
}

func (u unit) String() string {
	if u.fuzz {
		return "fuzz " + u.dir + " " + u.test
	}
	return strings.TrimSpace(u.dir + " " + u.test)
}

// nameCampaign returns the unit's row in the table.
func (u unit) nameCampaign() string {
	switch {
	case u.fuzz:
		return "fuzzers"
	case u.test == "":
		return "packages"
	}
	return u.dir
}

// seeds are how many a campaign draws, unless the environment says otherwise.
var seeds = map[unit]string{
	{dir: "e2e/chaos", test: "TestChaos"}:         "NOVATUI_CHAOS_RUNS=300",
	{dir: "e2e/chaos", test: "TestChaosRebuild"}:  "NOVATUI_CHAOS_RUNS=30",
	{dir: "e2e/chaos", test: "TestChaosRecovery"}: "NOVATUI_CHAOS_RUNS=40",
	{dir: "e2e/chaos", test: "TestHosts"}:         "NOVATUI_CHAOS_RUNS=40",
	{dir: "e2e/past", test: "TestPast"}:           "NOVATUI_PAST_RUNS=200",
}

// testPackage is a directory with tests.
type testPackage struct {
	dir   string
	files []string
	// tests are the names of its tests, fuzz tests and examples.
	tests []string
}

// listPackages reads the sources, because go test -list would link every package and run its TestMain.
func (t tree) listPackages(ctx context.Context) (packages []testPackage, err error) {
	out, err := t.readOutput(ctx, "go", "list", "-tags", "e2e", "-json=ImportPath,Dir,Module,TestGoFiles,XTestGoFiles", "./...")
	if err != nil {
		return nil, err
	}
	for list := json.NewDecoder(strings.NewReader(out)); list.More(); {
		var listed struct {
			ImportPath, Dir           string
			Module                    struct{ Path string }
			TestGoFiles, XTestGoFiles []string
		}
		if err := list.Decode(&listed); err != nil {
			return nil, fmt.Errorf("reading the list of packages: %w", err)
		}
		p := testPackage{dir: strings.TrimPrefix(listed.ImportPath, listed.Module.Path+"/"), files: slices.Concat(listed.TestGoFiles, listed.XTestGoFiles)}
		for _, file := range p.files {
			tests, err := listTests(filepath.Join(listed.Dir, file))
			if err != nil {
				return nil, err
			}
			p.tests = append(p.tests, tests...)
		}
		if len(p.tests) > 0 {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)($|\P{Ll})`)

func listTests(path string) (names []string, err error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, fmt.Errorf("listing tests: %w", err)
	}
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if ok && f.Recv == nil && testName.MatchString(f.Name.Name) && f.Name.Name != "TestMain" {
			names = append(names, f.Name.Name)
		}
	}
	return names, nil
}

// listUnits returns those whose names match, the quick kinds first.
func (t tree) listUnits(ctx context.Context, chosen *regexp.Regexp) ([]unit, error) {
	packages, err := t.listPackages(ctx)
	if err != nil {
		return nil, err
	}
	var whole, single, fuzzers []unit
	for _, p := range packages {
		byTest := strings.HasPrefix(p.dir+"/", "e2e/")
		if !byTest {
			whole = append(whole, unit{dir: p.dir})
		}
		for _, test := range p.tests {
			if byTest {
				single = append(single, unit{dir: p.dir, test: test})
			}
			if strings.HasPrefix(test, "Fuzz") {
				fuzzers = append(fuzzers, unit{dir: p.dir, test: test, fuzz: true})
			}
		}
	}
	units := slices.DeleteFunc(slices.Concat(whole, single, fuzzers), func(u unit) bool { return !chosen.MatchString(u.String()) })
	if len(units) == 0 {
		return nil, errors.New("no unit's name matches " + chosen.String())
	}
	return units, nil
}

// quoteTests returns the pattern for go test's -run or -skip that matches exactly these tests or subtests.
func quoteTests(names ...string) string {
	var patterns []string
	for _, name := range names {
		patterns = append(patterns, "^"+strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")+"$")
	}
	return strings.Join(patterns, "|")
}

// listArguments returns those of go that run the unit.
func (u unit) listArguments(flags ...string) []string {
	args := append([]string{"test", "-tags", "e2e", "-count=1", "-vet=off", "-timeout", "8h", "-parallel", "3"}, flags...)
	if u.test != "" {
		args = append(args, "-run", quoteTests(u.test))
	}
	if u.fuzz {
		// By default, Go may spend a minute on shrinking each input that reaches new code.
		args = append(args, "-fuzz", quoteTests(u.test), "-fuzztime", "1m", "-fuzzminimizetime", "10x")
	}
	return append(args, "./"+u.dir)
}

// prepareTest returns go test at the full tier. It has a process group of its own, so that Ctrl-C reaches it only through
// ctx: the failures that follow an interruption must not be taken for results.
func (t tree) prepareTest(ctx context.Context, u unit, flags ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, "go", u.listArguments(flags...)...) //nolint:gosec // The arguments name the tree's own tests.
	c.Dir, c.Env = t.dir, append(os.Environ(), labtest.TierVariable+"="+labtest.TierFull.String())
	// They would choose another program, or a part of a test.
	c.Env = append(c.Env, "NOVATUI=", "HOLD=", "ONLY=", "SLICE=", "NOVATUI_CHAOS_SEED=", "NOVATUI_PAST_SEED=")
	c.Env = append(c.Env, formatOwnerMark())
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGINT) }
	c.WaitDelay = 2 * time.Minute // Hosts are taken down.
	return c
}

// formatOwnerMark returns a variable that every process inherits which this program's tests have started.
func formatOwnerMark() string { return fmt.Sprint("NOVATUI_TESTRUN_PID=", os.Getpid()) }

// stopLeftovers ends the labs of an interrupted test. It has not cleaned up, and a lab has a session of its own. Without
// /proc, nothing is found.
func stopLeftovers() {
	paths, _ := filepath.Glob("/proc/[0-9]*/environ")
	for _, path := range paths {
		environment, _ := os.ReadFile(path) //nolint:gosec // A process that has ended, or is another user's, has no mark.
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		if err == nil && slices.Contains(strings.Split(string(environment), "\x00"), formatOwnerMark()) {
			_ = syscall.Kill(pid, syscall.SIGTERM) // It may have ended since.
		}
	}
}
