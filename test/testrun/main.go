// Testrun decides which tests run together, runs them side by side, and says where the time goes. It is run from the
// root of the module, by the Makefile and by .ci/run. selection.go and release.go say what runs where.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"
)

const usage = `usage: testrun COMMAND
  test                          run every package, as make test does
  race                          run the concurrent packages under the race detector
  core                          run the slow tests that CI runs on every commit
  rotate [-commit HASH] [-time 20m] [-only REGEX]
                                run other slow tests, in the commit's order, and start none after that time
  release-check [-only REGEX]   run what guards data and the main repairs; it resumes
  campaigns [-only REGEX]       run every test on all its cases; it resumes
  list [-only REGEX]            print the names of the units of the rotation and the campaigns
  slowest FILE...               print the slowest packages and tests in the output of go test -json
With RESULTS=DIR, as in CI, the first four keep their events there, use no cached result, and retry what has failed once`

// tree is a module whose tests are run.
type tree struct {
	dir string
	// results is the directory that keeps the results of campaigns.
	results string
	// ciResults is where CI collects events. It is empty outside CI.
	ciResults string
	// scratch is a directory that lasts for one command.
	scratch string
	lanes   int
	// grace is for how long after the rotation's time the units that have begun may go on.
	grace time.Duration
	out   io.Writer
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	home, _ := os.UserHomeDir() // Without one, creating the directory fails and says so.
	state := cmp.Or(os.Getenv("XDG_STATE_HOME"), filepath.Join(home, ".local", "state"))
	t := tree{
		dir: ".", results: cmp.Or(os.Getenv("NOVATUI_CAMPAIGNS"), filepath.Join(state, "novatui-campaigns")),
		ciResults: os.Getenv("RESULTS"), lanes: countLanes(), grace: 10 * time.Minute, out: os.Stdout,
	}
	err := t.runCommand(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

func (t tree) runCommand(ctx context.Context, args []string) (err error) {
	if len(args) == 0 {
		return errors.New(usage)
	}
	flags := flag.NewFlagSet(args[0], flag.ContinueOnError)
	only := flags.String("only", "", "a regular expression for the names of the units")
	commit := flags.String("commit", "", "the commit that decides the order (default HEAD)")
	limit := flags.Duration("time", 20*time.Minute, "for how long units are started")
	flags.SetOutput(io.Discard)
	if err := flags.Parse(args[1:]); err != nil {
		return fmt.Errorf("%w\n%s", err, usage)
	} else if *limit < 0 {
		return fmt.Errorf("-time %s is negative", *limit)
	}
	chosen, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if t.scratch, err = os.MkdirTemp("", "novatui-testrun-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(t.scratch)) }()
	t.out = &lockedWriter{to: t.out}
	switch args[0] {
	case "test":
		return t.runTests(ctx)
	case "race":
		return t.runRace(ctx)
	case "core":
		return t.runCore(ctx, core)
	case "rotate":
		return t.runRotation(ctx, cmp.Or(*commit, "HEAD"), chosen, *limit)
	case "release-check":
		return t.checkRelease(ctx, releaseCheck, chosen)
	case "campaigns":
		return t.runAllCampaigns(ctx, chosen)
	case "list":
		return t.printUnits(ctx, chosen)
	case "slowest":
		return t.printSlowest(flags.Args())
	}
	return errors.New(usage)
}

// readOutput runs a program in the tree.
func (t tree) readOutput(ctx context.Context, program string, args ...string) (string, error) {
	var said strings.Builder
	c := exec.CommandContext(ctx, program, args...) //nolint:gosec // It is go or git.
	c.Dir, c.Stderr = t.dir, &said
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", c, err, &said)
	}
	return strings.TrimSpace(string(out)), nil
}

func (t tree) readCommit(ctx context.Context) (string, error) {
	return t.readOutput(ctx, "git", "rev-parse", "HEAD")
}
