package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/lab/labtest"
)

// checkTimeout ends a test binary that hangs, early enough for CI to say which one it was.
const checkTimeout = "-timeout=20m"

// runTests is make test. Most packages mostly wait, so that more of them than cores run at a time.
func (t tree) runTests(ctx context.Context) error {
	packages, err := t.listPackages(ctx)
	if err != nil {
		return err
	}
	slices.SortStableFunc(packages, func(a, b testPackage) int { return rankSlowest(a.dir) - rankSlowest(b.dir) })
	flags := []string{"-timeout=60m", "-parallel=2", "-p=3"}
	cached, uncached := call{name: "cached", flags: flags, lanes: 1}, call{name: "uncached", flags: append(flags, "-count=1"), lanes: 1}
	for _, p := range packages {
		if p.callsGo {
			uncached.dirs = append(uncached.dirs, p.dir)
		} else {
			cached.dirs = append(cached.dirs, p.dir)
		}
	}
	calls := slices.DeleteFunc([]call{uncached, cached}, func(c call) bool { return len(c.dirs) == 0 })
	_, err = t.runChecks(ctx, calls, time.Time{})
	return err
}

func rankSlowest(dir string) int {
	if i := slices.Index(slowest, dir); i >= 0 {
		return i
	}
	return len(slowest)
}

// runRace leaves out the comparisons with golden files, in which the detector finds nothing.
func (t tree) runRace(ctx context.Context) error {
	flags := []string{checkTimeout, "-count=1", "-parallel=2", "-p=2", "-skip=Golden|Colours"}
	_, err := t.runChecks(ctx, []call{{name: "race", dirs: concurrent, flags: flags, race: true, lanes: 1}}, time.Time{})
	return err
}

func (t tree) runCore(ctx context.Context, units []unit) error {
	var calls []call
	for _, u := range units {
		c := u.prepareCall(scope{})
		c.env = []string{labtest.TierVariable + "=" + labtest.TierCI.String(), "CLUSTERS=1"}
		c.flags, c.mustRun = append(c.flags, checkTimeout, "-parallel=2"), true
		calls = append(calls, c)
	}
	_, err := t.runChecks(ctx, calls, time.Time{})
	return err
}

// runChecks runs calls that have to pass, and prints what has failed. It starts none after the deadline.
func (t tree) runChecks(ctx context.Context, calls []call, deadline time.Time) (started int, err error) {
	module, err := t.readOutput(ctx, "go", "list", "-m")
	if err != nil {
		return 0, err
	}
	ran := make([]attempt, len(calls))
	started, err = t.runSideBySide(ctx, calls, deadline, func(i int) (err error) {
		ran[i], err = t.runAttempt(ctx, calls[i])
		return err
	})
	if err != nil {
		return started, err
	}
	for _, a := range ran[:started] {
		for _, dir := range a.dirs {
			if ctx.Err() != nil {
				return started, errors.New("interrupted")
			}
			err = errors.Join(err, t.requirePass(ctx, a.selectPackage(module, dir)))
		}
	}
	return started, err
}

// attempt is a call that has ended.
type attempt struct {
	call
	outcomes outcomes
}

func (t tree) runAttempt(ctx context.Context, c call) (attempt, error) {
	dir := t.scratch
	if t.ciResults != "" {
		dir, c.flags = t.ciResults, append(slices.Clone(c.flags), "-count=1") // CI trusts no earlier result.
	}
	path := filepath.Join(dir, strings.NewReplacer("/", "-", " ", "-").Replace(c.name)+".json")
	p := &printer{out: t.out}
	if len(c.tests) > 0 {
		p.title = c.name
	}
	if err := t.runCall(ctx, c, path, p.printLine); err != nil {
		return attempt{}, err
	}
	all, err := readOutcomes(path)
	return attempt{c, all}, err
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
		return fmt.Errorf("FAILED %s; to repeat it:\n  %s", name, a.narrowToFailures().formatCommand())
	}
	for _, test := range a.tests { // go test also succeeds if a test is skipped or has been renamed.
		if a.mustRun && !slices.ContainsFunc(a.outcomes, func(o *outcome) bool { return o.name == test && o.status == passed }) {
			return fmt.Errorf("%s %s has not run", name, test)
		}
	}
	return nil
}

// narrowToFailures returns the call for the top-level tests that have failed, unless it names its tests already.
func (a attempt) narrowToFailures() call {
	if len(a.tests) == 0 {
		a.tests = a.outcomes.listFailedTests()
	}
	return a.call
}
