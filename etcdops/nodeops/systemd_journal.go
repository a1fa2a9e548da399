package nodeops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// MaxLogLine is the maximum length of a journal line in bytes. Longer lines are truncated and end in "…".
const MaxLogLine = 16 << 10

// ParseJournal parses the output of journalctl -o json, one object per line. MESSAGE may be a string, an array of bytes
// (not plain text), null (too long), or an array of these (a repeated field). Lines that are not JSON objects are
// skipped, and terminal escapes are stripped.
func ParseJournal(out []byte) []LogLine {
	var lines []LogLine
	for raw := range bytes.Lines(out) {
		raw = bytes.TrimSpace(raw)
		if len(raw) == 0 || raw[0] != '{' {
			continue
		}
		var fields map[string]json.RawMessage
		if json.Unmarshal(raw, &fields) != nil {
			continue
		}
		l := LogLine{
			N:    len(lines) + 1,
			Unit: remote.Clean(cmp.Or(parseField(fields["SYSLOG_IDENTIFIER"]), parseField(fields["_COMM"]))),
			Text: TruncateLine(remote.Clean(strings.TrimRight(parseField(fields["MESSAGE"]), "\n"))),
		}
		l.PID, _ = strconv.Atoi(parseField(fields["_PID"]))
		if us, err := strconv.ParseInt(parseField(fields["__REALTIME_TIMESTAMP"]), 10, 64); err == nil && us > 0 && !ParseUnixTime(us/1e6).IsZero() {
			l.Time = time.UnixMicro(us)
		}
		lines = append(lines, l)
	}
	return lines
}

// parseField returns the text of a journal field in any of its encodings.
func parseField(raw json.RawMessage) string { return parseNestedField(raw, 0) }

// parseNestedField parses a field nested in depth arrays. journald uses one level for bytes and one more for repeated
// fields. Deeper nesting is rejected: journald never produces it, and each level would be parsed in full again.
func parseNestedField(raw json.RawMessage, depth int) string {
	if len(raw) == 0 {
		return ""
	}
	switch raw[0] {
	case '"':
		var s string
		if json.Unmarshal(raw, &s) == nil {
			return s
		}
	case '[':
		var many []json.RawMessage
		if depth > 1 || json.Unmarshal(raw, &many) != nil || len(many) == 0 {
			return ""
		}
		if many[0][0] == '"' || many[0][0] == '[' {
			return parseNestedField(many[0], depth+1)
		}
		text := make([]byte, 0, len(many))
		for _, m := range many {
			n, err := strconv.ParseUint(string(m), 10, 8)
			if err != nil {
				return ""
			}
			text = append(text, byte(n))
		}
		return string(text)
	}
	return ""
}

// ParseJournalShort parses the output of journalctl -o short-iso, for nodes whose journalctl lacks JSON output:
// "2024-06-14T12:37:55+0300 host etcd[96408]: text".
func ParseJournalShort(out []byte) []LogLine {
	var lines []LogLine
	for raw := range bytes.Lines(out) {
		s := strings.TrimRight(string(raw), "\r\n")
		if s == "" || strings.HasPrefix(s, "-- ") {
			continue
		}
		l := LogLine{N: len(lines) + 1, Text: TruncateLine(remote.Clean(s))}
		parts := strings.SplitN(s, " ", 4)
		if len(parts) == 4 {
			for _, layout := range []string{"2006-01-02T15:04:05-0700", "2006-01-02T15:04:05-07:00"} {
				if t, err := time.Parse(layout, parts[0]); err == nil {
					l.Time = t
				}
			}
			name, pid, _ := strings.Cut(strings.TrimSuffix(parts[2], ":"), "[")
			if !l.Time.IsZero() {
				l.Unit, l.Text = remote.Clean(name), TruncateLine(remote.Clean(parts[3]))
				l.PID, _ = strconv.Atoi(strings.TrimSuffix(pid, "]"))
			}
		}
		lines = append(lines, l)
	}
	return lines
}

func TruncateLine(s string) string { return untrusted.Truncate(s, MaxLogLine) }
