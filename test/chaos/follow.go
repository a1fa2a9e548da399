package chaos

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/test/suite"
)

// mostFutile is how often in a row a printed command may fail while nothing else hurts the cluster.
const mostFutile = 3

// findPrinted returns the arguments of the first command on a screen that changes the cluster or plans to, or nil.
func findPrinted(screen []byte) []string {
	for line := range strings.Lines(string(screen)) {
		command, found := strings.CutPrefix(strings.TrimSpace(line), "novatui ")
		args := suite.SplitWords(command)
		changes := []string{"repair", "resume", "rollback", "plan", "restart", "rejoin", "salvage", "restore"}
		// No node is gone here, and the lock of a run that may be alive goes stale by itself.
		if found && slices.Contains(changes, args[0]) && !slices.Contains(args, "--gone") && !slices.Contains(args, "--confirm") {
			return args
		}
	}
	return nil
}

// askStatus returns the command that `novatui status` names, or nil.
func (o *operator) askStatus(ctx context.Context) []string {
	a := o.call(ctx, "status")
	args := findPrinted(a.Stdout)
	o.screen = string(a.Stdout)
	o.Log("status names %v: %s", args, strings.Join(strings.Fields(o.screen[:min(len(o.screen), 700)]), " "))
	return args
}

// follow runs a printed command as a script would, and then the one that its refusal prints. It types the phrases that
// are asked for, which excuses no loss.
func (o *operator) follow(ctx context.Context, args []string) Answer {
	confirm := "--confirm=" + o.World.Cluster()
	if args[0] == "plan" { // Its one-step form does the same.
		if at := slices.Index(args, "--out"); at > 0 {
			args = slices.Delete(slices.Clone(args), at, at+2)
		}
		args = args[1:]
	}
	var a Answer
	suite.Typing(append(args, confirm), func(args ...string) suite.Answer {
		limited, cancel := context.WithTimeout(ctx, 2*tryLimit) // repair makes several runs.
		defer cancel()
		var err error
		if a, err = Watch(o.World.Command(limited, o.state, nil, args...), nil); err != nil || limited.Err() != nil {
			o.breaks("E: %v did not end: %v", args, err)
		}
		o.Log("%v: exit %d after %.1f s %s", args, a.Exit, a.Ended.Sub(a.Began).Seconds(), oneLine(a.Stderr))
		if args[0] == "repair" { // It takes no phrase.
			return suite.Answer{}
		}
		return suite.Answer{Exit: a.Exit, Stdout: a.Stdout, Stderr: a.Stderr}
	})
	o.result.Tries++
	o.result.Exits = append(o.result.Exits, a.Exit)
	if next := findPrinted(slices.Concat(a.Stdout, a.Stderr)); args[0] == "repair" && a.Exit == exitRefused && next != nil && next[0] != "repair" {
		return o.follow(ctx, next)
	}
	return a
}

// checkProgress reports whether to go on after a command that `status` has named. It is a dead end if such commands
// keep failing although no fault strikes any more.
func (o *operator) checkProgress(a Answer, askedAt time.Time) bool {
	if a.Exit == exitDone || a.Exit == exitLocked || o.strikes.hasStruckSince(askedAt) {
		o.futile = 0
		return true
	}
	if o.futile++; o.futile < mostFutile {
		return true
	}
	o.breaks("the end: status names no command that works, exits %v:\n%s\n%s", o.result.Exits, o.screen, oneLine(a.Stderr))
	return false
}
