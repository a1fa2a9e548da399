package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	rotationFile   = ".ci/rotation"
	rotationHeader = "# The tests of which CI runs a share, each with the time in which it has passed. make admit adds to them.\n"
	// shareTime is how long a commit's share takes, by the recorded times.
	shareTime = 4 * time.Minute
)

// rotation has the time of each test in it.
type rotation map[unit]time.Duration

func (t tree) readRotation() (rotation, error) {
	content, err := os.ReadFile(filepath.Join(t.dir, rotationFile))
	if err != nil {
		return nil, err
	}
	r := rotation{}
	for line := range strings.Lines(string(content)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		took, err := time.ParseDuration(fields[len(fields)-1])
		if len(fields) != 3 || err != nil || took > shareTime {
			return nil, fmt.Errorf("%s: got %q, want a directory, a test and a time of at most %s", rotationFile, line, shareTime)
		}
		r[unit{dir: fields[0], test: fields[1]}] = took
	}
	return r, nil
}

func compareUnits(a, b unit) int { return cmp.Compare(a.String(), b.String()) }

// admitPassed adds the standalone tests that have passed in their newest campaign, and fit into a share. Of a test with
// standalone subtests it adds those. It removes nothing: a test that fails is to be mended.
func (t tree) admitPassed(ctx context.Context) error {
	r, err := t.readRotation()
	if err != nil {
		return err
	}
	results, err := t.listNewest(ctx, regexp.MustCompile(""))
	if err != nil {
		return err
	}
	before := len(r)
	for _, result := range results {
		for _, o := range result.outcomes {
			if o.standsAlone && o.status == passed && o.took <= shareTime && result.outcomes.isSmallest(o) {
				r[unit{dir: result.dir, test: o.name}] = max(o.took.Round(time.Second), time.Second)
			}
		}
	}
	text := rotationHeader
	for _, u := range slices.SortedFunc(maps.Keys(r), compareUnits) {
		text += fmt.Sprintf("%s %.0fs\n", u, r[u].Seconds())
	}
	fmt.Fprintf(t.out, "%s: %d tests, %d of them new\n", rotationFile, len(r), len(r)-before)
	return os.WriteFile(filepath.Join(t.dir, rotationFile), []byte(text), 0o644) //nolint:gosec // It is a source file.
}

func (all outcomes) isSmallest(o *outcome) bool {
	return !slices.ContainsFunc(all.listBelow(o), func(sub *outcome) bool { return sub.standsAlone })
}

// chooseShare shuffles the tests by a commit, and takes each that still fits. Any of them can come first.
func (r rotation) chooseShare(commit string) (share []unit) {
	hash := func(u unit) []byte {
		sum := sha256.Sum256([]byte(commit + " " + u.String()))
		return sum[:]
	}
	left := shareTime
	for _, u := range slices.SortedFunc(maps.Keys(r), func(a, b unit) int { return bytes.Compare(hash(a), hash(b)) }) {
		if took := r[u] + startTime; took <= left || share == nil {
			share, left = append(share, u), left-took
		}
	}
	return share
}

// startTime is about what go test needs to link a test, and its TestMain to build the programs.
const startTime = 10 * time.Second

func (t tree) runRotation(ctx context.Context, commit, flakyFile string) (err error) {
	if commit == "" {
		if commit, err = t.readCommit(ctx); err != nil {
			return err
		}
	}
	r, err := t.readRotation()
	if err != nil {
		return err
	}
	share := r.chooseShare(commit)
	fmt.Fprintf(t.out, "%d of %d tests; to repeat them: make rotation COMMIT=%s\n", len(share), len(r), commit)
	for _, u := range share {
		fmt.Fprintf(t.out, "NOVATUI_TEST_TIER=full go test -tags e2e -count=1 -run '%s' ./%s\n", strings.ReplaceAll(quoteTests(u.test), "'", `'\''`), u.dir)
		output, failure := t.requirePass(ctx, u)
		if failure != nil && flakyFile != "" && mayBeFlaky(output) {
			if _, again := t.requirePass(ctx, u); again == nil {
				failure = appendLine(flakyFile, u.String())
			}
		}
		err = errors.Join(err, failure)
	}
	return err
}

// requirePass runs a test. go test also succeeds if that is skipped or has been renamed.
func (t tree) requirePass(ctx context.Context, u unit) (output []byte, err error) {
	began := time.Now()
	out, err := t.prepareTest(ctx, u, "-v").CombinedOutput()
	if err == nil && !bytes.Contains(out, []byte("--- PASS: "+u.test+" (")) {
		err = errors.New("it has not run")
	}
	if err != nil {
		fmt.Fprintf(t.out, "%s", out)
		return out, fmt.Errorf("%s: %w", u, err)
	}
	fmt.Fprintf(t.out, "ok in %s\n", time.Since(began).Round(time.Second))
	return out, nil
}

func appendLine(path, line string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600) //nolint:gosec // The developer names the file.
	if err != nil {
		return err
	}
	_, err = file.WriteString(line + "\n")
	return errors.Join(err, file.Close())
}
