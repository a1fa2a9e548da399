package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// result is what go test has said of a unit on one commit.
type result struct {
	unit
	commit, path string
	outcomes     outcomes
}

// readResult returns one without outcomes if the unit has not run on the commit.
func (t tree) readResult(u unit, commit string) (r result, err error) {
	name := u.test
	if u.fuzz {
		name = "fuzz-" + name
	} else if name == "" {
		name = "package"
	} else if u.part > 0 {
		name += "-" + strings.ReplaceAll(u.formatPart(), "/", "-of-")
	}
	r = result{unit: u, commit: commit, path: filepath.Join(t.results, commit, u.dir, name+".json")}
	if r.outcomes, err = readOutcomes(r.path); errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return r, err
}

func (r result) isFinished() bool { return r.outcomes.findPackage().status != "" }

// isFinal is false for a unit with a test that never ran, because what it needs may have been installed since.
func (r result) isFinal() bool {
	return r.isFinished() && (r.outcomes.contains(failed) || len(r.listNeverRun()) == 0)
}

func (t tree) runAllCampaigns(ctx context.Context, chosen *regexp.Regexp) error {
	units, err := t.listUnits(ctx)
	if err != nil {
		return err
	}
	return t.runCampaigns(ctx, units, chosen, scope{purpose: forCampaign})
}

// runCampaigns runs each unit once for a commit. A failure is not tried again: a test that passes the second time has failed.
func (t tree) runCampaigns(ctx context.Context, units []unit, chosen *regexp.Regexp, s scope) error {
	began := time.Now()
	commit, err := t.readCommit(ctx)
	if err != nil {
		return err
	}
	units, err = chooseUnits(units, chosen)
	if err = errors.Join(err, t.requireCommit(ctx, commit)); err != nil {
		return err
	}
	results := make([]result, len(units))
	var left []*result
	var calls []call
	for i, u := range units {
		if results[i], err = t.readResult(u, commit); err != nil {
			return err
		}
		if !results[i].isFinal() {
			left, calls = append(left, &results[i]), append(calls, results[i].prepareRest(s))
		}
	}
	fmt.Fprintf(t.out, "units: %d, left to run: %d; results in %s\n", len(units), len(left), filepath.Join(t.results, commit))
	var ended atomic.Int64
	_, err = t.runSideBySide(ctx, calls, time.Time{}, func(i int) error {
		began := time.Now()
		if err := t.runUnit(ctx, calls[i], left[i]); err != nil {
			return err
		}
		fmt.Fprintf(t.out, "[%d/%d] %s: %s in %s\n", ended.Add(1), len(left), left[i].unit, left[i].describe(), time.Since(began).Round(time.Second))
		return nil
	})
	if err != nil {
		return err
	}
	err = printTable(t.out, results)
	for _, r := range results {
		if r.outcomes.contains(failed) {
			if r.shows != "" {
				fmt.Fprintf(t.out, "%s must show that %s\n", r.unit, r.shows)
			}
			fmt.Fprintf(t.out, "to repeat %s:\n  %s\n", r.unit, attempt{call: r.prepareCall(s), outcomes: r.outcomes}.formatRepeat())
		}
	}
	fmt.Fprintf(t.out, "this run took %s\n", time.Since(began).Round(time.Second))
	if ctx.Err() != nil {
		return errors.New("interrupted; the same command resumes")
	}
	return err
}

func (r result) describe() string {
	switch {
	case !r.isFinished():
		return "interrupted"
	case r.outcomes.contains(failed):
		return "FAILED"
	case !r.isFinal():
		return "skipped"
	}
	return "ok"
}

// requireCommit refuses to credit a commit with the result of other code. A campaign takes hours, so it asks after each unit.
func (t tree) requireCommit(ctx context.Context, commit string) error {
	now, err := t.readCommit(ctx)
	if err != nil {
		return err
	}
	// A fuzzer keeps the input of a failure in the tree.
	changes, err := t.readOutput(ctx, "git", "--no-optional-locks", "status", "--porcelain", "--untracked-files=all", "--", ".", ":!*/testdata/fuzz/*")
	if err == nil && (now != commit || changes != "") {
		err = fmt.Errorf("the tree is not that of %.8s; commit your changes, or run the campaigns in a clone\n%s", commit, changes)
	}
	return err
}

// prepareRest leaves out the standalone tests that have ended before an interruption.
func (r result) prepareRest(s scope) call {
	var ended []string
	for _, o := range r.outcomes {
		if o.standsAlone && (o.status == passed || o.status == failed) && !r.isFinished() {
			ended = append(ended, o.name)
		}
	}
	c := r.prepareCall(s)
	c.skip = slices.Concat(c.skip, ended)
	return c
}

// runUnit appends to a result, and reads it again.
func (t tree) runUnit(ctx context.Context, c call, r *result) (err error) {
	if err := t.runCall(ctx, c, r.path, (&printer{out: t.out, onlyFailures: true}).printLine); err != nil {
		return err
	}
	if err := t.requireCommit(context.WithoutCancel(ctx), r.commit); err != nil {
		return errors.Join(err, os.Remove(r.path))
	}
	*r, err = t.readResult(r.unit, r.commit)
	return err
}
