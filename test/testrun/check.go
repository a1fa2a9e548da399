package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// packageTimeout ends a test binary that hangs, early enough for CI to say which one it was.
const packageTimeout = "-timeout=20m"

// runTests is make test. Most packages mostly wait, so that more of them than cores run at a time.
func (t tree) runTests(ctx context.Context) error {
	packages, err := t.listPackages(ctx)
	if err != nil {
		return err
	}
	slices.SortStableFunc(packages, func(a, b testPackage) int { return rankByLength(a.dir) - rankByLength(b.dir) })
	flags := []string{packageTimeout, "-parallel=2", "-p=3"}
	cached, uncached := call{name: "cached", flags: flags, lanes: 1}, call{name: "uncached", flags: append(flags, "-count=1"), lanes: 1}
	for _, p := range packages {
		if p.readsTree {
			uncached.dirs = append(uncached.dirs, p.dir)
		} else {
			cached.dirs = append(cached.dirs, p.dir)
		}
	}
	fmt.Fprintf(t.out, "testing %d packages; the longest come first, and take a minute or two\n", len(packages))
	calls := slices.DeleteFunc([]call{uncached, cached}, func(c call) bool { return len(c.dirs) == 0 })
	_, err = t.runChecks(ctx, calls, time.Time{})
	return err
}

func rankByLength(dir string) int {
	if i := slices.Index(longest, dir); i >= 0 {
		return i
	}
	return len(longest)
}

// runRace leaves out the comparisons with golden files, in which the detector finds nothing.
func (t tree) runRace(ctx context.Context) error {
	flags := []string{packageTimeout, "-count=1", "-parallel=2", "-p=2", "-skip=Golden|Colours"}
	_, err := t.runChecks(ctx, []call{{name: "race", dirs: coreRace, flags: flags, race: true, lanes: 1}}, time.Time{})
	return err
}

func (t tree) runCore(ctx context.Context, units []unit) error {
	var calls []call
	for _, u := range units {
		calls = append(calls, u.prepareCall(scope{purpose: forCore}))
	}
	_, err := t.runChecks(ctx, calls, time.Time{})
	return err
}

// runChecks runs calls that have to pass, and returns how many have ended. If there is a deadline, it starts none after
// that, and interrupts those that outlast its grace.
func (t tree) runChecks(ctx context.Context, calls []call, deadline time.Time) (ended int, err error) {
	module, err := t.readOutput(ctx, "go", "list", "-m")
	if err != nil {
		return 0, err
	}
	running, cancel := ctx, func() {}
	if !deadline.IsZero() {
		running, cancel = context.WithDeadline(ctx, deadline.Add(t.grace))
	}
	defer cancel()
	ran := make([]attempt, len(calls))
	started, err := t.runSideBySide(running, calls, deadline, func(i int) (err error) {
		ran[i], err = t.runAttempt(running, calls[i])
		return err
	})
	if ctx.Err() != nil {
		return 0, errors.New("interrupted")
	} else if err != nil {
		return 0, err
	}
	var failures []attempt
	for _, a := range ran[:started] {
		if a.wasCutOff && !a.outcomes.contains(failed) {
			fmt.Fprintf(t.out, "cut off\t%s\n", a.name)
			continue
		}
		ended++
		for _, dir := range a.dirs {
			if one := a.selectPackage(module, dir); one.findFailure() != nil {
				failures = append(failures, one)
			}
		}
	}
	return ended, t.retryFailures(ctx, failures)
}

// attempt is a call that has ended.
type attempt struct {
	call
	outcomes  outcomes
	wasCutOff bool
}

func (t tree) runAttempt(ctx context.Context, c call) (attempt, error) {
	dir := t.scratch
	if t.ciResults != "" {
		dir, c.flags = t.ciResults, append(slices.Clone(c.flags), "-count=1") // CI trusts no earlier result.
	}
	path := filepath.Join(dir, strings.NewReplacer("/", "-", " ", "-").Replace(c.name)+".json")
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return attempt{}, err
	}
	p := &printer{out: t.out}
	if len(c.tests) > 0 {
		p.title = c.name
	}
	if err := t.runCall(ctx, c, path, p.printLine); err != nil {
		return attempt{}, err
	}
	all, err := readOutcomes(path)
	if all.contains(failed) {
		p.printHeld()
	}
	return attempt{call: c, outcomes: all, wasCutOff: ctx.Err() != nil && all.findPackage().status == ""}, err
}

func (a attempt) selectPackage(module, dir string) attempt {
	a.dirs = []string{dir}
	a.outcomes = slices.DeleteFunc(slices.Clone(a.outcomes), func(o *outcome) bool { return o.pkg != module+"/"+dir })
	return a
}

// findFailure judges the attempt of one package.
func (a attempt) findFailure() error {
	name := strings.Join(append(slices.Clone(a.dirs), a.outcomes.listFailedTests()...), " ")
	if end := a.outcomes.findPackage().status; end == "" || end == failed {
		return fmt.Errorf("FAILED %s; to repeat it:\n  %s", name, a.formatRepeat())
	}
	for _, test := range a.tests { // go test also succeeds if a test is skipped or has been renamed.
		if a.mustRun && !slices.ContainsFunc(a.outcomes, func(o *outcome) bool { return o.name == test && o.status == passed }) {
			return fmt.Errorf("%s %s has not run", name, test)
		}
	}
	return nil
}

// formatRepeat returns the command for the tests that have failed.
func (a attempt) formatRepeat() string {
	if len(a.tests) == 0 {
		a.tests = a.outcomes.listFailedTests()
	}
	if len(a.tests) > 0 {
		a.skip = nil
	}
	return a.formatCommand()
}
