package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

// findNewest returns the unit's result that has begun last, also an interrupted one, or one without outcomes.
func (t tree) findNewest(u unit) (newest result, err error) {
	commits, err := os.ReadDir(t.results)
	if err != nil {
		return newest, fmt.Errorf("no campaign has run: %w", err)
	}
	newest.unit = u
	for _, commit := range commits {
		if !commit.IsDir() {
			continue
		}
		r, err := t.readResult(u, commit.Name())
		if err != nil {
			return newest, err
		}
		if r.outcomes.findPackage().began.After(newest.outcomes.findPackage().began) {
			newest = r
		}
	}
	return newest, nil
}

func (t tree) listNewest(ctx context.Context, chosen *regexp.Regexp) ([]result, error) {
	units, err := t.listUnits(ctx, chosen)
	if err != nil {
		return nil, err
	}
	results := make([]result, len(units))
	for i, u := range units {
		if results[i], err = t.findNewest(u); err != nil {
			return nil, err
		}
	}
	return results, nil
}

func (t tree) reportNewest(ctx context.Context, chosen *regexp.Regexp) error {
	results, err := t.listNewest(ctx, chosen)
	if err != nil {
		return err
	}
	return printTable(t.out, results)
}

// runCampaigns runs each unit once for a commit. A failure is not tried again: a test that passes the second time has failed.
func (t tree) runCampaigns(ctx context.Context, chosen *regexp.Regexp) error {
	commit, err := t.readCommit(ctx)
	if err != nil {
		return err
	}
	units, err := t.listUnits(ctx, chosen)
	if err = errors.Join(err, t.requireCommit(ctx, commit)); err != nil {
		return err
	}
	fmt.Fprintf(t.out, "units: %d; results in %s\n", len(units), filepath.Join(t.results, commit))
	results := make([]result, len(units))
	for i, u := range units {
		if results[i], err = t.readResult(u, commit); err != nil {
			return err
		}
		if results[i].isFinal() || ctx.Err() != nil {
			continue
		}
		began := time.Now()
		fmt.Fprintf(t.out, "[%d/%d] %s: ", i+1, len(units), u)
		if err := t.runUnit(ctx, results[i]); err != nil && ctx.Err() == nil {
			return err
		}
		if err := t.requireCommit(context.WithoutCancel(ctx), commit); err != nil {
			return errors.Join(err, os.Remove(results[i].path))
		}
		if results[i], err = t.readResult(u, commit); err != nil {
			return err
		}
		fmt.Fprintf(t.out, "%s in %s\n", results[i].describe(), time.Since(began).Round(time.Second))
	}
	if err = printTable(t.out, results); ctx.Err() != nil {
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
	changes, err := t.readOutput(ctx, "git", "status", "--porcelain", "--untracked-files=all", "--", ".", ":!*/testdata/fuzz/*")
	if err == nil && (now != commit || changes != "") {
		err = fmt.Errorf("the tree is not that of %.8s; commit your changes, or run the campaigns in a clone\n%s", commit, changes)
	}
	return err
}

// runUnit appends to a result. It leaves out the standalone tests that have ended before an interruption.
func (t tree) runUnit(ctx context.Context, earlier result) error {
	if err := os.MkdirAll(filepath.Dir(earlier.path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(earlier.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	fmt.Fprintln(file) // It ends a torn line.
	var ended []string
	for _, o := range earlier.outcomes {
		if o.standsAlone && (o.status == passed || o.status == failed) && !earlier.isFinished() {
			ended = append(ended, o.name)
		}
	}
	c := t.prepareTest(ctx, earlier.unit, "-json", "-skip", quoteTests(ended...))
	if count, found := seeds[earlier.unit]; found {
		c.Env = slices.Insert(c.Env, 0, count) // The last value of a variable wins.
	}
	c.Stdout = untilDone{ctx, file}
	c.Stderr = c.Stdout
	if err = c.Run(); errors.As(err, new(*exec.ExitError)) { // The events tell.
		err = nil
	}
	return errors.Join(err, file.Close())
}

// untilDone drops what is written after an interruption.
type untilDone struct {
	ctx context.Context
	to  io.Writer
}

func (w untilDone) Write(p []byte) (int, error) {
	if w.ctx.Err() != nil {
		return len(p), nil //nolint:nilerr // The test must be able to clean up.
	}
	return w.to.Write(p)
}
