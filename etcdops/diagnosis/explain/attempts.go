package explain

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// This file finds what the input shows to have been tried in vain, so that it is not advised.

// hasSurvivedStart reports whether the texts show that a start does not end a cause.
func (x *input) hasSurvivedStart(c etcdops.Cause) bool {
	_, freed := x.findFutileDefrag() // K3s and RKE2 defragment at each start.
	return x.followsStart(c) || x.platform.IsRancher() && x.failsToStart(x.platform.Macros()["unit"]) || c.ID == "nospace-alarm" && freed != ""
}

// startedWithin is how soon after a start an error must come to show that the start has not ended it.
const startedWithin = 10 * time.Minute

// followsStart reports whether the last evidence of a cause comes right after a start of the program that logs it.
func (x *input) followsStart(c etcdops.Cause) bool {
	var start line
	for _, l := range x.lines {
		if l.IsStart() {
			start = l
		}
		isLast := func(e etcdops.Evidence) bool { return e.File == l.File && max(e.Line, e.LastLine) == l.Number }
		if start.of == l.of && (start.Subject == l.Subject || x.platform.IsRancher()) && slices.ContainsFunc(c.Evidence, isLast) {
			if gap, ok := start.Until(l.Entry); ok && gap >= 0 && gap < startedWithin {
				return true
			}
		}
	}
	return false
}

// failsToStart reports whether systemd says that a start of a unit has failed.
func (x *input) failsToStart(unit string) bool {
	return slices.ContainsFunc(x.recent, func(l line) bool {
		isOfUnit := l.Speaker == logsource.Systemd && string(l.Subject) == strings.TrimSuffix(unit, "-server")
		return isOfUnit && substring.ContainsAny(l.Message, "Failed to start ", "Start request repeated too quickly") ||
			strings.HasPrefix(l.Message, "Job for "+unit+".service failed")
	})
}

// replaceFailedStart says what to do instead of a start that has not helped.
func (x *writer) replaceFailedStart(a *Answer) {
	c := &a.Causes[0]
	isWithheld := slices.ContainsFunc(c.Do, func(m msg.Msg) bool { return m.ID == substitutes[fixeffect.HasFailed] })
	if id := "explain.failed-start." + c.ID; isWithheld && x.platform.IsRancher() && msg.Known(id+".do") {
		a.Verdict = msg.M("explain.verdict.clue", "verdict", a.Verdict, "clue", msg.M(id+".title"))
		c.Do = append(c.Do, x.platformText(id+".do", nil))
	}
	if len(c.Commands) == 0 {
		return
	}
	// A fix that begins like this takes the unit to be merely off.
	if rest, ok := strings.CutPrefix(c.Commands[0].Line, "systemctl enable --now "); ok {
		if unit, _, _ := strings.Cut(rest, " "); x.failsToStart(unit) {
			c.Do = nil
			x.addUnitCheck(c, unit)
		}
	}
}

// withholdFailedCommand drops a command that the texts show with an error. The rest of a fix may do harm without it.
func (x *writer) withholdFailedCommand(c *etcdops.Cause) {
	for at, command := range c.Commands {
		typed, failed := x.findLastAttempt(command.Line)
		if !failed {
			continue
		}
		c.Do = slices.Insert(c.Do, 0, msg.M("explain.do.command-failed", "command", command.Line, "line", typed.Number))
		if c.Commands = slices.Delete(c.Commands, at, at+1); !c.Symptom || len(c.Commands) == 0 {
			c.Commands, c.CommandsOn = nil, msg.Msg{}
		}
		return
	}
}

// findLastAttempt returns the line in which a command was last typed, and whether an error follows it.
func (x *input) findLastAttempt(command string) (typed line, failed bool) {
	isRunning := false
	for _, l := range x.recent {
		if l.Speaker == logsource.Shell {
			if isRunning = strings.HasSuffix(strings.TrimSpace(l.Message), command); isRunning {
				typed, failed = l, false
			}
		}
		// kubeadm's errors have no common form, but this line follows each.
		fails := l.IsFatal() && isTool(l.Speaker) || strings.HasPrefix(l.Message, "To see the stack trace of this error")
		failed = failed || isRunning && typed.of == l.of && fails
	}
	return typed, failed
}
