package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// call is one call of go test.
type call struct {
	name string
	dirs []string
	// tests are the names of the tests or subtests to run. Without any, all run that are not in skip.
	tests, skip []string
	flags       []string
	// env overrides the caller's environment, which overrides defaults.
	env, defaults []string
	race          bool
	// mustRun makes it a failure if one of tests is skipped or does not exist.
	mustRun bool
	// lanes is its share of the machine.
	lanes int
}

// partialVariables would choose another program, or a part of a test, while the result stands for the whole.
var partialVariables = []string{
	"NOVATUI", "HOLD", "ONLY", "SLICE", "NOVATUI_CHAOS_SEED", "NOVATUI_PAST_SEED",
	labtest.SampleVariable, labtest.PartVariable,
}

// quoteTests returns the pattern for go test's -run or -skip that matches exactly these tests or subtests.
func quoteTests(names ...string) string {
	var patterns []string
	for _, name := range names {
		patterns = append(patterns, "^"+strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")+"$")
	}
	return strings.Join(patterns, "|")
}

// listArguments returns those of go test.
func (c call) listArguments() []string {
	args := slices.Clone(c.flags)
	if c.race {
		args = append(args, "-race")
	}
	if len(c.tests) > 0 {
		args = append(args, "-run="+quoteTests(c.tests...))
	}
	if len(c.skip) > 0 {
		args = append(args, "-skip="+quoteTests(c.skip...))
	}
	for _, dir := range c.dirs {
		args = append(args, "./"+dir)
	}
	return args
}

// formatCommand returns the call as a line for a shell.
func (c call) formatCommand() string {
	words := slices.Concat(c.defaults, c.env, []string{"go", "test", "-v"}, c.listArguments())
	for i, word := range words {
		words[i] = quoteWord(word)
	}
	return strings.Join(words, " ")
}

func quoteWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

var plainWord = regexp.MustCompile(`^[\w./=-]+$`)

func (c call) listEnvironment() []string {
	inherited := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(partialVariables, name)
	})
	env := slices.Concat(c.defaults, inherited, c.env, []string{formatOwnerMark()}) // The last value of a variable wins.
	if c.race {
		// Without atexit_sleep_ms, every process under the detector ends a second late.
		env = append(env, "CGO_ENABLED=1", "GORACE=atexit_sleep_ms=0 "+os.Getenv("GORACE"))
	}
	return env
}

// runCall appends the events to a file, and shows each line to watch. A failed test is no error, because the events tell.
// go test has a process group of its own, so that Ctrl-C reaches it only through ctx: the failures that follow an
// interruption must not be taken for results.
func (t tree) runCall(ctx context.Context, c call, path string, watch func(line []byte)) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600) //nolint:gosec // It is among the results.
	if err != nil {
		return err
	}
	defer file.Close()
	fmt.Fprintln(file) // It ends a torn line.

	args := []string{"test", "-json", "-vet=off"} // make lint vets.
	if len(c.dirs) == 1 {                         // go test links a package again for each call, unless it may keep the binary.
		args = append(args, "-o", t.locateBinary(c))
		t.buildShared(ctx, c)
	}
	cmd := exec.CommandContext(ctx, "go", append(args, c.listArguments()...)...) //nolint:gosec // They name the tree's own tests.
	cmd.Dir, cmd.Env = t.dir, c.listEnvironment()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	cmd.WaitDelay = 2 * time.Minute // Hosts are taken down.
	lines := &lineWriter{write: func(line []byte) error {
		if ctx.Err() != nil {
			return nil //nolint:nilerr // The test must be able to clean up.
		}
		watch(line)
		_, err := file.Write(line)
		return err
	}}
	cmd.Stdout, cmd.Stderr = lines, lines
	if err = cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) && ctx.Err() == nil {
		return fmt.Errorf("running %s: %w", c.name, err)
	}
	return nil
}

// building is held while a binary is built that several calls share.
var building sync.Mutex

// buildShared builds the binary of a call for some tests, unless that exists. Go's cache shares only finished work, so
// the first calls of a package would each compile all of its imports. An error is left for the call to report.
func (t tree) buildShared(ctx context.Context, c call) {
	isBuilt := func() bool { _, err := os.Stat(t.locateBinary(c)); return err == nil }
	if len(c.tests) == 0 || isBuilt() {
		return
	}
	building.Lock()
	defer building.Unlock()
	if isBuilt() {
		return
	}
	cmd := exec.CommandContext(ctx, "go", append([]string{"test", "-c", "-vet=off", "-o", t.locateBinary(c)}, c.listArguments()...)...) //nolint:gosec // They name the tree's own tests.
	cmd.Dir, cmd.Env = t.dir, c.listEnvironment()
	_ = cmd.Run()
}

func (t tree) locateBinary(c call) string { return filepath.Join(t.scratch, "bin", c.nameBinary()) }

// nameBinary returns a path that only calls with the same build flags share.
func (c call) nameBinary() string {
	has := func(prefix string) bool {
		return slices.ContainsFunc(c.flags, func(flag string) bool { return strings.HasPrefix(flag, prefix) })
	}
	return filepath.Join(fmt.Sprint(c.race, "-", has("-fuzz"), "-", has("-tags")), c.dirs[0], filepath.Base(c.dirs[0])+".test")
}

// lineWriter passes on whole lines.
type lineWriter struct {
	write func(line []byte) error
	rest  []byte
}

func (w *lineWriter) Write(p []byte) (int, error) {
	w.rest = append(w.rest, p...)
	for {
		end := bytes.IndexByte(w.rest, '\n') + 1
		if end == 0 {
			return len(p), nil
		}
		if err := w.write(w.rest[:end]); err != nil {
			return 0, err
		}
		w.rest = w.rest[end:]
	}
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
