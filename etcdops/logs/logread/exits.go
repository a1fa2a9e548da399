package logread

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// Exit is the line with which a program has ended. The entries up to the place Last repeat it with less detail.
type Exit struct {
	*Entry
	Last int
}

// repeatsWithin is how many lines after a fatal one the Go runtime may repeat it.
const repeatsWithin = 3

// ListExits returns the last exit of each program among some entries of one source.
func ListExits(entries []*Entry) (exits []Exit) {
	for _, e := range entries {
		// etcdctl ends with these, whatever the error above was.
		isSummary := e.Speaker == logsource.Etcdctl && (e.Message == "Error: unhealthy cluster" || e.Message == "Error: context deadline exceeded")
		switch n := len(exits); {
		case !e.IsFatal() || e.IsFallout || isSummary:
		case n > 0 && e.isCrash() && e.Place-exits[n-1].Last <= repeatsWithin:
			exits[n-1].Last = e.Place
		default:
			exits = append(slices.DeleteFunc(exits, func(o Exit) bool { return o.Speaker == e.Speaker }), Exit{e, e.Place})
		}
	}
	return exits
}

func (e *Entry) isCrash() bool {
	return e.Parsed.Level == "panic" || strings.HasPrefix(e.Message, "panic: ") || strings.HasPrefix(e.Message, "fatal error: ")
}

// shutdownTakes is how long the errors of a shutdown go on. A supervisor may start the next process soon after.
const shutdownTakes = 5 * time.Second

// beginsShutdown matches the line with which a whole program, and not one of its controllers, begins to stop.
func (e *Entry) beginsShutdown() bool {
	return substring.ContainsAny(e.lower,
		"received signal; shutting down", " signal, shutting down", // etcd
		"[graceful-termination] shutdown event", "shutting down kubernetes service endpoint reconciler", // the API server
		"shutdown request received", ", canceling context", // K3s and RKE2
	) || strings.HasPrefix(e.lower, "shutting down ") && strings.Contains(e.lower, ", kind=") // Their controllers stop only together.
}

// IsCancellation reports whether an error says only that its program has cancelled the work or closed the connection.
func IsCancellation(text string) bool {
	return substring.ContainsAny(text, "context canceled", "operation was canceled", "use of closed network connection", "http: Server closed", "mux: server closed")
}

// markFallout marks the errors that a process logs because it shuts down.
func (s *Source) markFallout() {
	for _, p := range s.Processes {
		var begin *Entry
		for _, e := range p.Entries {
			switch {
			case e.beginsShutdown():
				begin = e
			case e.IsStart():
				begin = nil
			case begin != nil:
				e.IsFallout = e.isFalloutOf(begin)
			}
		}
	}
}

func (e *Entry) isFalloutOf(begin *Entry) bool {
	isSameProgram := e.Speaker == begin.Speaker || e.Parsed.PID != 0 || e.Speaker == logsource.Kubernetes || begin.Speaker == logsource.Kubernetes
	if e.IsRemark() || !isSameProgram || e.Parsed.PID != begin.Parsed.PID || e.Host != begin.Host || e.command != begin.command {
		return false
	}
	gap, isKnown := begin.Until(e)
	switch {
	case IsCancellation(e.Message):
		return true
	case e.IsFatal(): // A program that stops over an error names it last.
		return strings.Contains(e.lower, "election lost")
	}
	return isKnown && e.isTimed && gap >= 0 && gap <= shutdownTakes
}
