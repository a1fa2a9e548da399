// Package logtail picks the last lines of a member's log that are worth showing.
package logtail

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/substring"
)

// Tail is what the card tells of a log.
type Tail struct {
	// Lines begin with the errors of the present trouble, the newest first. Without any they are the end of the log.
	Lines []Line
	// Processes and Errors are as in timeline.Member, for the entire log.
	Processes []Process
	Errors    []time.Time
}

// Process is the first and the last log line of a process, by the operator's clock.
type Process struct {
	First, Last time.Time
	// Served is also set for a process whose start lies before the log.
	Served bool
	// Stopping is when it was told to stop, if it was. It may log for seconds after that.
	Stopping time.Time
}

// FindError returns the newest error of the present trouble, if there is one.
func (t Tail) FindError() (Line, bool) {
	if len(t.Lines) == 0 {
		return Line{}, false
	}
	return t.Lines[0], t.Lines[0].Bad
}

// Line is a line as it is shown.
type Line struct {
	Stamp, Text string
	Bad         bool
}

// MaxLines is how many lines of a log are kept for the card.
const MaxLines = 8

// Extract leaves out of a log what only its neighbours explain: stack traces, and
// what systemd says of the unit, which the card tells in its first line; but of a kill
// etcd itself says nothing. It is worked out when a log arrives, not when it is drawn.
func Extract(n nodeops.NodeFacts, collectedAt time.Time) Tail {
	var kept []nodeops.LogLine
	for _, l := range dropShutdownErrors(n.Journal) {
		ofUnit := l.Unit == "systemd" || strings.Contains(l.Text, ".service: ")
		if strings.TrimSpace(l.Text) != "" && !stackTrace(l.Text) && (!ofUnit || strings.Contains(l.Text, sigkill)) {
			kept = append(kept, l)
		}
	}
	skew := time.Duration(n.Host.SkewMillis) * time.Millisecond
	var told Tail
	told.Processes, told.Errors = findLogTimes(kept, skew)
	current := dropHistory(kept, n.Service, collectedAt.Add(skew))
	if told.Lines = listErrorsFirst(current); len(told.Lines) == 0 {
		for _, l := range current[max(0, len(current)-MaxLines):] {
			told.Lines = append(told.Lines, convertLine(l))
		}
	}
	return told
}

// dropShutdownErrors leaves out what etcd logs at the level error while it closes its listeners in a clean stop.
func dropShutdownErrors(log []nodeops.LogLine) []nodeops.LogLine {
	stopping := map[int]bool{}
	var kept []nodeops.LogLine
	for _, l := range log {
		stopping[l.PID] = stopping[l.PID] && !strings.Contains(l.Text, starting) || strings.Contains(l.Text, shuttingDown)
		if !stopping[l.PID] || !strings.Contains(l.Text, `"level":"error"`) {
			kept = append(kept, l)
		}
	}
	return kept
}

// settledAfter is the age from which a process that was restarted is no longer a turn of a crash loop.
const settledAfter = time.Minute

// dropHistory returns the lines that tell of the present: none from before etcd last began to serve, or from before the
// process that runs now. The earlier processes of a crash loop do tell of it. now is by the node's clock.
func dropHistory(log []nodeops.LogLine, u nodeops.ServiceFacts, now time.Time) []nodeops.LogLine {
	var started time.Time
	if age := time.Duration(u.SinceSeconds) * time.Second; u.Up() && !u.FailsAgainAndAgain() && age >= 0 && (u.Restarts == 0 || age >= settledAfter) {
		started = now.Add(-age - 2*time.Second) // Both the age and a line's time may be cut to whole seconds.
	}
	for i, l := range slices.Backward(log) {
		if !l.Time.IsZero() && l.Time.Before(started) {
			return log[i+1:]
		}
		if strings.Contains(l.Text, serving) {
			return log[i:]
		}
	}
	return log
}

// listErrorsFirst returns the errors and then the other lines above the level info, each once and the newest first. It
// returns nothing for a log without errors.
func listErrorsFirst(log []nodeops.LogLine) (lines []Line) {
	for _, bad := range []bool{true, false} {
		for _, l := range slices.Backward(log) {
			if len(lines) == MaxLines || IsTrouble(l.Text) != bad || !bad && (len(lines) == 0 || strings.Contains(l.Text, `"level":"info"`)) {
				continue
			}
			if line := convertLine(l); !slices.ContainsFunc(lines, func(o Line) bool { return o.Text == line.Text }) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func convertLine(l nodeops.LogLine) Line {
	stamp := "        "
	if !l.Time.IsZero() {
		stamp = l.Time.Format("15:04:05")
	}
	return Line{Stamp: stamp, Text: text.Clean(text.Compact(l.Text)), Bad: IsTrouble(l.Text)}
}

// What etcd logs when it starts, when it has joined a quorum, and when it is told to stop.
const (
	starting     = `"msg":"Running: "`
	serving      = `ready to serve client requests`
	shuttingDown = `received signal; shutting down`
)

// findLogTimes returns when each process has logged, and when there was trouble, by the operator's clock.
func findLogTimes(log []nodeops.LogLine, skew time.Duration) (processes []Process, errors []time.Time) {
	pid := 0 // of the last of processes
	for _, l := range log {
		at := l.Time.Add(-skew)
		if l.Time.IsZero() {
			continue
		}
		if IsTrouble(l.Text) {
			errors = append(errors, at)
		}
		if l.PID == 0 || l.Unit == "kernel" || l.Unit == "systemd" {
			continue
		}
		if l.PID != pid {
			processes, pid = append(processes, Process{First: at, Served: len(processes) == 0}), l.PID
		}
		p := &processes[len(processes)-1]
		p.Last, p.Served = at, p.Served && !strings.Contains(l.Text, starting) || strings.Contains(l.Text, serving)
		if p.Stopping.IsZero() && strings.Contains(l.Text, shuttingDown) {
			p.Stopping = at
		}
	}
	return processes, errors
}

// stackTrace recognises the lines that Go prints below a panic.
func stackTrace(line string) bool {
	if strings.HasPrefix(line, "{") || strings.HasPrefix(line, "panic: ") {
		return false
	}
	return strings.HasPrefix(line, "goroutine ") || strings.HasPrefix(line, "created by ") || strings.HasPrefix(line, "\t") ||
		strings.HasPrefix(line, "  /") || strings.HasSuffix(line, ")") && strings.Contains(line, "(") && !strings.Contains(line, " ") ||
		strings.Contains(line, "(0x") || strings.Contains(line, "({0x") || strings.HasSuffix(line, "(...)") ||
		strings.HasPrefix(line, "go.etcd.io/") || strings.HasPrefix(line, "runtime.")
}

// sigkill is how systemd says that a process was killed.
const sigkill = "status=9/KILL"

// IsTrouble recognises the lines that an engineer would look at first: etcd's
// levels fatal, panic and error, Go's panic, and a kill. It chooses what to show and
// what to colour, and judges nothing.
func IsTrouble(line string) bool {
	return substring.ContainsAny(line, `"level":"fatal"`, `"level":"panic"`, `"level":"error"`, "panic: ", "fatal error: ", sigkill)
}
