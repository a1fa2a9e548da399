// Package logtail picks the last lines of a member's log that are worth showing.
package logtail

import (
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/text"
)

// Tail is the end of a log as the card tells it, with the place of the last line
// that speaks of trouble, -1 for none.
type Tail struct {
	Lines   []Line
	Trouble int
	// Processes and Errors are as in timeline.Member, for the entire log.
	Processes [][2]time.Time
	Errors    []time.Time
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
// skew is how far the node's clock is ahead.
func Extract(log []etcdops.LogLine, skew time.Duration) Tail {
	var kept []etcdops.LogLine
	for _, l := range log {
		ofUnit := l.Unit == "systemd" || strings.Contains(l.Text, ".service: ")
		if strings.TrimSpace(l.Text) != "" && !stackTrace(l.Text) && (!ofUnit || strings.Contains(l.Text, sigkill)) {
			kept = append(kept, l)
		}
	}
	tail := kept[max(0, len(kept)-MaxLines):]
	bad := lastTrouble(kept)
	if bad >= 0 && bad < len(kept)-len(tail) {
		tail = append([]etcdops.LogLine{kept[bad]}, tail[1:]...)
	}
	told := Tail{Lines: make([]Line, len(tail)), Trouble: lastTrouble(tail)}
	told.Processes, told.Errors = findLogTimes(kept, skew)
	for i, l := range tail {
		stamp := "        "
		if !l.Time.IsZero() {
			stamp = l.Time.Format("15:04:05")
		}
		told.Lines[i] = Line{Stamp: stamp, Text: text.Clean(text.Compact(l.Text)), Bad: IsTrouble(l.Text)}
	}
	return told
}

// findLogTimes returns when each process has logged, and when there was trouble, by the operator's clock.
func findLogTimes(log []etcdops.LogLine, skew time.Duration) (processes [][2]time.Time, errors []time.Time) {
	pid := 0 // of the last of processes
	for _, l := range log {
		at := l.Time.Add(-skew)
		switch {
		case l.Time.IsZero():
			continue
		case l.PID == 0 || l.Unit == "kernel" || l.Unit == "systemd":
		case l.PID == pid:
			processes[len(processes)-1][1] = at
		default:
			processes, pid = append(processes, [2]time.Time{at, at}), l.PID
		}
		if IsTrouble(l.Text) {
			errors = append(errors, at)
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
	for _, mark := range []string{`"level":"fatal"`, `"level":"panic"`, `"level":"error"`, "panic: ", "fatal error: ", sigkill} {
		if strings.Contains(line, mark) {
			return true
		}
	}
	return false
}

func lastTrouble(lines []etcdops.LogLine) int {
	for i := len(lines) - 1; i >= 0; i-- {
		if IsTrouble(lines[i].Text) {
			return i
		}
	}
	return -1
}
