package logrules

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// lineTests are what a rule can ask of a line beyond the words in it.
var lineTests = map[string]func(*Line) bool{
	// A program exits with it.
	"fatal": func(l *Line) bool { return logsource.IsFatal(l.By.Message) },
	// A certificate becomes valid soon: its issuer's clock is ahead, or this
	// host's behind. Within minutes, waiting ends it.
	"valid-in-minutes": func(l *Line) bool {
		d, ok := untilValid(l.lowerMsg + " " + l.lowerErr)
		return ok && d > 0 && d <= time.Hour
	},
	"valid-soon": func(l *Line) bool {
		d, ok := untilValid(l.lowerMsg + " " + l.lowerErr)
		return ok && d > time.Hour && d <= soon
	},
	"valid-later": func(l *Line) bool {
		d, ok := untilValid(l.lowerMsg + " " + l.lowerErr)
		return ok && d > soon
	},
	// A host that lost its clock comes up in a year before etcd 3 was.
	"clock-lost": func(l *Line) bool {
		now, _, ok := validityOf(l.lowerMsg + " " + l.lowerErr)
		return ok && now.Year() < 2016
	},
	"expired-for-sure": func(l *Line) bool {
		d, ok := untilValid(l.lowerMsg + " " + l.lowerErr)
		return !ok || d <= 0
	},
	// A request took three times as long as etcd finds worth a warning.
	"took-long": func(l *Line) bool { return longest(l) >= 300*time.Millisecond },
	// etcd takes half of the average round trip off what it measures, so one slow response looks like drift
	// (xiang90/probing, status.go).
	"drift-exceeds-rtt": func(l *Line) bool {
		drift, err1 := time.ParseDuration(l.Field("clock-drift"))
		rtt, err2 := time.ParseDuration(l.Field("rtt"))
		return err1 != nil || err2 != nil || drift > 2*rtt
	},
	// A request that was given up measures its client's patience, not the disk.
	"completed": func(l *Line) bool {
		text := l.lowerMsg + " " + l.lowerErr
		return !strings.Contains(text, "context canceled") && !strings.Contains(text, "deadline exceeded") && !strings.Contains(text, "timed out")
	},
	"timed-out": func(l *Line) bool {
		text := l.lowerMsg + " " + l.lowerErr
		return strings.Contains(text, "timeout") || strings.Contains(text, "deadline exceeded")
	},
	// Empty floppy and optical drives of virtual machines report errors all the time.
	"of-disk": func(l *Line) bool { return !removable.MatchString(l.lowerMsg) },
	// A command line tool's own words.
	"of-tool": func(l *Line) bool { return strings.HasPrefix(l.lowerMsg, "error:") },
	// Connections that etcd itself closes when it ends are no network's fault.
	"not-farewell": func(l *Line) bool {
		text := l.lowerMsg + " " + l.lowerErr
		return !strings.Contains(text, "context canceled") && !strings.Contains(text, "use of closed network connection")
	},
	"names-broken-wal": func(l *Line) bool {
		return strings.HasSuffix(l.Field("path"), ".wal.broken") || strings.Contains(l.lowerMsg, ".wal.broken")
	},
	// The record has its error, and not only the file that the error is about:
	// "open /var/lib/etcd/member/snap/db" is where a cut line ends.
	"gives-reason": func(l *Line) bool {
		about := strings.HasPrefix(l.lowerErr, "open ") || strings.HasPrefix("open ", l.lowerErr)
		return l.Err != "" && (!about || strings.Contains(l.lowerErr, ": "))
	},
	// etcd refuses to promote a member that votes already. Of one that is not ready it says the
	// same, and goes on: "which is in sync with leader".
	"votes-already": func(l *Line) bool {
		const refusal = "can only promote a learner member"
		text := l.lowerMsg + " " + l.lowerErr
		return strings.Contains(text, refusal) && !strings.Contains(text, refusal+" which")
	},
	// Nothing but the words themselves: a line out of its journal.
	"bare": func(l *Line) bool { return l.Level == "" && !l.Structured },
	// etcd calls it panic or fatal, or did not say what it is.
	"deadly": func(l *Line) bool {
		return l.Level == "fatal" || l.Level == "panic" || l.Level == "" && !l.Structured
	},
	// A complaint about a certificate that is none about its dates.
	"not-about-time": func(l *Line) bool {
		return !strings.Contains(l.lowerMsg+l.lowerErr, "expired") && !strings.Contains(l.lowerMsg+l.lowerErr, "not yet valid")
	},
	// The system's refusal, not one of etcd's users and roles.
	"not-auth": func(l *Line) bool {
		text := l.lowerMsg + " " + l.lowerErr
		return !strings.Contains(text, "etcdserver: permission denied") && !strings.Contains(text, "auth: permission denied")
	},
	// A member without quorum accepts connections and does not answer the TLS handshake.
	"not-timeout": func(l *Line) bool {
		return !strings.Contains(l.lowerMsg+" "+l.lowerErr, "handshake failed: context ")
	},
	"not-info": func(l *Line) bool { return l.Level != "info" && l.Level != "debug" },
	"of-etcdmain": func(l *Line) bool {
		return strings.HasPrefix(l.lowerCaller, "etcdmain") && !l.Structured
	},
	// A raft log of a few entries is the bootstrap's own.
	"fresh-log": func(l *Line) bool {
		for _, s := range []string{"starting local member", "starting member ", "lastindex: 0, lastterm: 0"} {
			if strings.Contains(l.lowerMsg, s) && !strings.Contains(l.lowerMsg, "restarting") {
				return true
			}
		}
		if l.Field("member-initialized") == "false" {
			return true
		}
		m := logIndex.FindStringSubmatch(l.lowerMsg)
		if m == nil {
			return false
		}
		n, err := strconv.Atoi(m[1])
		return err == nil && n <= 8
	},
	// A state that has lasted for more than some minutes.
	"for-minutes": func(l *Line) bool {
		m := agoMinutes.FindStringSubmatch(l.lowerMsg)
		return m != nil && (m[2] == "h" || m[2] == "d" || len(m[1]) > 1)
	},
}

// soon is by how much clocks differ that are set wrong by a time zone, or that
// went wrong since yesterday.
const soon = 14 * time.Hour

var (
	validity   = regexp.MustCompile(`current time (\S+?) is (before|after) ([0-9tz:+.-]+)`)
	removable  = regexp.MustCompile(`dev(?:ice)? (?:fd|sr|loop)\d`)
	logIndex   = regexp.MustCompile(`logterm: \d+, index: (\d+)`)
	agoMinutes = regexp.MustCompile(`\b(\d+)([mhd])(?:\d+[ms])?\s+ago`)
	durations  = regexp.MustCompile(`\b([0-9]+(?:h[0-9]+)?(?:m[0-9]+)?(?:\.[0-9]+)?(?:µs|ms|s|m|h))\b`)
)

// validityOf reads the two moments that Go's x509 names.
func validityOf(low string) (now, bound time.Time, ok bool) {
	m := validity.FindStringSubmatch(low)
	if m == nil {
		return now, bound, false
	}
	now, err1 := time.Parse(time.RFC3339, strings.ToUpper(m[1]))
	bound, err2 := time.Parse(time.RFC3339, strings.ToUpper(strings.TrimRight(m[3], ".")))
	return now, bound, err1 == nil && err2 == nil
}

// untilValid is how long until a certificate becomes valid; not positive for
// one that has expired.
func untilValid(low string) (time.Duration, bool) {
	now, bound, ok := validityOf(low)
	return bound.Sub(now), ok
}

// longest is the longest duration that a line names as taken.
func longest(l *Line) time.Duration {
	text := l.lowerMsg
	for _, key := range []string{"took", "exceeded-duration", "disk-write-duration"} {
		text += " " + l.Field(key)
	}
	var most time.Duration
	for _, s := range durations.FindAllString(text, 16) {
		if d, err := time.ParseDuration(s); err == nil {
			most = max(most, d)
		}
	}
	return most
}
