// Testrun runs the tests that are too slow for every commit, and says where the time goes. It is run from the root of the
// module, by make campaigns, make rotation and .ci/run.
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
)

const usage = `usage: testrun COMMAND
  campaigns [-only REGEX]             run the units that this commit has no result of, at the full tier
  report [-only REGEX]                print each unit's newest result, of whichever commit
  admit                               add the tests that have passed there to the rotation
  rotate [-commit HASH] [-flaky FILE] run a commit's share of the rotation
  retries FILE...                     fail if a retry in the output of gotestsum has hidden tests that never ran
  slowest FILE...                     print the slowest packages and tests in the output of go test -json`

// tree is a module whose tests are run.
type tree struct {
	dir string
	// results is the directory that keeps the results of campaigns.
	results string
	out     io.Writer
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	home, _ := os.UserHomeDir() // Without one, creating the directory fails and says so.
	state := cmp.Or(os.Getenv("XDG_STATE_HOME"), filepath.Join(home, ".local", "state"))
	t := tree{dir: ".", results: cmp.Or(os.Getenv("NOVATUI_CAMPAIGNS"), filepath.Join(state, "novatui-campaigns")), out: os.Stdout}
	err := t.runCommand(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

func (t tree) runCommand(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errors.New(usage)
	}
	defer func() {
		if ctx.Err() != nil {
			stopLeftovers()
		}
	}()
	flags := flag.NewFlagSet(args[0], flag.ContinueOnError)
	only := flags.String("only", "", "a regular expression for the names of the units")
	commit := flags.String("commit", "", "the commit whose share is run (default HEAD)")
	flaky := flags.String("flaky", "", "repeat a failed test once, and name it in this file if it passes then")
	if err := flags.Parse(args[1:]); err != nil {
		return fmt.Errorf("reading the flags: %w", err)
	}
	chosen, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	switch args[0] {
	case "campaigns":
		return t.runCampaigns(ctx, chosen)
	case "report":
		return t.reportNewest(ctx, chosen)
	case "admit":
		return t.admitPassed(ctx)
	case "rotate":
		return t.runRotation(ctx, *commit, *flaky)
	case "retries":
		return requireRetriesProve(flags.Args())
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
