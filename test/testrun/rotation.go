package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"
)

// runRotation runs the tests that CI's core leaves, in an order that a commit decides, and starts none after the limit.
func (t tree) runRotation(ctx context.Context, commit string, chosen *regexp.Regexp, limit time.Duration) error {
	began := time.Now()
	commit, err := t.findCodeCommit(ctx, commit)
	if err != nil {
		return err
	}
	sample, err := t.readSampleSeed(ctx, commit)
	if err != nil {
		return err
	}
	units, err := t.listUnits(ctx)
	if err != nil {
		return err
	}
	if units, err = chooseUnits(units, chosen); err != nil {
		return err
	}
	var calls []call
	for _, u := range shuffleUnits(slices.DeleteFunc(units, func(u unit) bool { return !u.rotates() }), commit) {
		calls = append(calls, u.prepareCall(scope{purpose: forRotation, sample: sample}))
	}
	repeat := fmt.Sprintf("make rotation COMMIT=%.12s TIME=%s", commit, limit)
	if only := chosen.String(); only != "" {
		repeat += " " + quoteWord("ONLY="+only)
	}
	fmt.Fprintf(t.out, "rotation for %s; to repeat it: %s\n", limit, repeat)
	ended, err := t.runChecks(ctx, calls, began.Add(limit))
	fmt.Fprintf(t.out, "rotation: %d of %d units", ended, len(calls))
	if ended > 0 {
		fmt.Fprintf(t.out, "; at this rate a unit is drawn once in %.1f commits", float64(len(calls))/float64(ended))
	}
	fmt.Fprintln(t.out)
	return err
}

// rotates leaves out what make test and the core have run, and the fuzzers, whose findings need not come from the commit.
func (u unit) rotates() bool {
	return !u.fuzz && (!u.isQuick || u.race) && !slices.ContainsFunc(core, func(c unit) bool { return c.nameTest() == u.nameTest() })
}

func shuffleUnits(units []unit, commit string) []unit {
	hash := func(u unit) []byte {
		sum := sha256.Sum256([]byte(commit + " " + u.String()))
		return sum[:]
	}
	return slices.SortedFunc(slices.Values(units), func(a, b unit) int { return bytes.Compare(hash(a), hash(b)) })
}

// findCodeCommit returns the last commit up to the given one that has changed more than Markdown files. So a run of CI
// still stands after its figures are written down.
func (t tree) findCodeCommit(ctx context.Context, commit string) (string, error) {
	found, err := t.readOutput(ctx, "git", "log", "-1", "--format=%H", "--end-of-options", commit, "--", ":(exclude)*.md")
	if err != nil || found == "" {
		return "", errors.Join(fmt.Errorf("this needs a git clone that has commit %s", commit), err)
	}
	return found, nil
}

// readSampleSeed returns the commit's week. With its hash, the fix for a failed case would be tested on other cases.
func (t tree) readSampleSeed(ctx context.Context, commit string) (string, error) {
	return t.readOutput(ctx, "git", "log", "-1", "--format=%cd", "--date=format:%G-W%V", commit, "--")
}
