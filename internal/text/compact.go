package text

import (
	"encoding/json"
	"fmt"
	"regexp"
	"sort"
	"strings"
)

// console is a line of the log that etcdctl and etcdutl print: time, level,
// perhaps a logger, the place in the source, then what it says.
var console = regexp.MustCompile(`^\d{4}-\d\d-\d\dT[0-9:.]+(?:Z|[+-][0-9:]+)\s+(debug|info|warn|error|panic|fatal)\s+(?:\S+\s+)?\S+\.go:\d+\s+(.*)$`)

// journal is a line of journalctl -o short-iso: time, host, who wrote it, what.
var journal = regexp.MustCompile(`^\d{4}-\d\d-\d\dT(\d\d:\d\d:\d\d)(?:[.,]\d+)?(?:Z|[+-][0-9:]+) \S+ ([^\s:]+): (.*)$`)

// container is a line of a pod's log file: time, stream, whether the line is complete, text.
var container = regexp.MustCompile(`^\d{4}-\d\d-\d\dT(\d\d:\d\d:\d\d)\S* std(?:out|err) [FP] (.*)$`)

// Compact makes a line of etcd's log readable in a narrow place: its level,
// its message, then what else it says, without the time and the place in the
// source. Of a line of the journal the time of day stays, and who wrote it
// unless it is etcd's log. Any other line comes back as it is.
func Compact(line string) string {
	if m := container.FindStringSubmatch(line); m != nil {
		return m[1] + " " + Compact(m[2])
	}
	if m := journal.FindStringSubmatch(line); m != nil {
		short := Compact(m[3])
		if short == m[3] { // not etcd's log: systemd, a script around etcd
			short = m[2] + ": " + short
		}
		return m[1] + " " + short
	}
	if m := console.FindStringSubmatch(line); m != nil {
		return m[1] + ": " + m[2]
	}
	if !strings.HasPrefix(line, `{"level":"`) || len(line) > 16<<10 {
		return line
	}
	var fields map[string]any
	if json.Unmarshal([]byte(line), &fields) != nil {
		return line
	}
	level, _ := fields["level"].(string)
	message, ok := fields["msg"].(string)
	if !ok {
		return line
	}
	parts := []string{level + ": " + message}
	if e, ok := fields["error"].(string); ok {
		parts[0] += ": " + e
	}
	var rest []string
	for name, value := range fields {
		switch name {
		case "level", "msg", "error", "ts", "caller", "logger", "stacktrace":
		default:
			rest = append(rest, fmt.Sprintf("%s=%v", name, value))
		}
	}
	sort.Strings(rest)
	return strings.Join(append(parts, rest...), "  ")
}

// lead is what Compact leaves at the beginning of a line: the time of day with
// who wrote it, or a level that means no trouble.
var lead = regexp.MustCompile(`^(?:\d\d:\d\d:\d\d (?:[^\s:]+: )?)?(?:(?:debug|info|warn): )?`)

// Bare is a line of Compact without its time, its writer and its level, for
// places so narrow that nothing else would be seen. The levels of trouble stay.
func Bare(short string) string {
	for _, level := range []string{"error: ", "panic: ", "fatal: "} {
		if i := strings.Index(short, level); i == 0 || i == len("15:04:05 ") {
			return short[i:]
		}
	}
	if bare := short[len(lead.FindString(short)):]; bare != "" {
		return bare
	}
	return short
}

// path is one with several folders, where a word begins.
var path = regexp.MustCompile(`(^|[\s='"(:])((?:/[^/\s'"(),;:]+){3,})`)

// Near leaves the folders out of long paths, which are all the same in a narrow place before they differ:
// /var/lib/etcd.old becomes …/etcd.old.
func Near(line string) string {
	return path.ReplaceAllStringFunc(line, func(found string) string {
		lead := found[:strings.Index(found, "/")]
		return lead + "…" + found[strings.LastIndex(found, "/"):]
	})
}
