package journal

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// query is a parsed journalctl command line.
type query struct {
	units       []string
	identifiers []string
	lines       int // -1: all
	follow      bool
	output      string
	since       time.Time
	until       time.Time
	kernel      bool
	reverse     bool
	all         bool
	quiet       bool
	cursor      string // start here
	afterCursor string
	showCursor  bool
	noHostname  bool
	priority    int // lines up to this one; -1: all
	boot        string
	only        []string // the fields of --output-fields; none: all
}

// RunJournalctl runs a journalctl command line on a journal, and returns its exit status.
func RunJournalctl(ctx context.Context, j *Journal, args []string, stdout, stderr io.Writer) int {
	q, err := parseArgs(args, time.Now())
	if err != nil {
		fmt.Fprintln(stderr, err)
		return 1
	}
	if q.boot != "" && q.boot != "0" && q.boot != "-0" && q.boot != j.bootID {
		fmt.Fprintf(stderr, "Data from the specified boot (%s) is not available: No such boot ID in journal\n", q.boot)
		return 1
	}
	start := uint64(0)
	for _, c := range []string{q.cursor, q.afterCursor} {
		if c == "" {
			continue
		}
		seq, ok := j.parseCursor(c)
		if !ok {
			fmt.Fprintln(stderr, "Failed to seek to cursor: Invalid argument")
			return 1
		}
		start = seq
		if c == q.cursor && seq > 0 {
			start--
		}
	}
	return q.printEntries(ctx, j, start, stdout)
}

// FormatTail returns the last entries of a unit in an output mode of journalctl, for systemctl status.
func (j *Journal) FormatTail(unit, output string, lines int) string {
	q := query{units: []string{unit}, priority: -1, output: output}
	entries, _ := j.ReadSince(0)
	entries = slices.DeleteFunc(entries, func(e Entry) bool { return !q.matches(e) })
	var b strings.Builder
	for _, e := range entries[max(0, len(entries)-lines):] {
		b.WriteString(q.formatEntry(j, e))
	}
	return b.String()
}

func (q query) printEntries(ctx context.Context, j *Journal, start uint64, stdout io.Writer) int {
	entries, changed := j.ReadSince(start)
	shown := slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return !q.matches(e) })
	if q.lines >= 0 && len(shown) > q.lines {
		if q.cursor != "" || q.afterCursor != "" {
			shown = shown[:q.lines]
		} else {
			shown = shown[len(shown)-q.lines:]
		}
	}
	if q.reverse {
		slices.Reverse(shown)
	}
	for _, e := range shown {
		if _, err := io.WriteString(stdout, q.formatEntry(j, e)); err != nil {
			return 1
		}
	}
	if len(shown) == 0 && !q.follow && !q.quiet && strings.HasPrefix(q.output, "short") {
		fmt.Fprintln(stdout, "-- No entries --")
	}
	if q.showCursor && !q.follow && len(shown) > 0 {
		fmt.Fprintln(stdout, "-- cursor: "+j.formatCursor(shown[len(shown)-1]))
	}
	for seq := advanceSeq(entries, start); q.follow; {
		select {
		case <-ctx.Done():
			return 0
		case <-changed:
		}
		entries, changed = j.ReadSince(seq)
		seq = advanceSeq(entries, seq)
		for _, e := range entries {
			if !q.matches(e) {
				continue
			}
			if _, err := io.WriteString(stdout, q.formatEntry(j, e)); err != nil {
				return 1
			}
		}
	}
	return 0
}

func advanceSeq(entries []Entry, seq uint64) uint64 {
	if len(entries) == 0 {
		return seq
	}
	return entries[len(entries)-1].Seq
}

func (q query) matches(e Entry) bool {
	switch {
	case q.kernel, // the nodes have no kernel of their own
		len(q.units) > 0 && !slices.Contains(q.units, e.Unit) && !slices.Contains(q.units, e.About),
		len(q.identifiers) > 0 && !slices.Contains(q.identifiers, e.Identifier),
		q.priority >= 0 && e.Priority > q.priority,
		!q.since.IsZero() && e.Time.Before(q.since),
		!q.until.IsZero() && e.Time.After(q.until):
		return false
	}
	return true
}

// formatEntry returns one entry in the chosen output mode (journalctl(1), --output).
func (q query) formatEntry(j *Journal, e Entry) string {
	stamp := ""
	switch q.output {
	case "cat":
		return q.formatMessage(e.Message) + "\n"
	case "json":
		b, err := json.Marshal(q.selectFields(j, e))
		if err != nil {
			return ""
		}
		return string(b) + "\n"
	case "json-pretty":
		b, err := json.MarshalIndent(q.selectFields(j, e), "", "\t")
		if err != nil {
			return ""
		}
		return string(b) + "\n"
	case "export":
		return j.formatExport(e)
	case "short-iso":
		stamp = e.Time.Format("2006-01-02T15:04:05-0700")
	case "short-iso-precise":
		stamp = e.Time.Format("2006-01-02T15:04:05.000000-0700")
	case "short-precise":
		stamp = e.Time.Format("Jan 02 15:04:05.000000")
	case "short-full", "with-unit":
		stamp = e.Time.Format("Mon 2006-01-02 15:04:05 MST")
	case "short-unix":
		stamp = fmt.Sprintf("%d.%06d", e.Time.Unix(), e.Time.Nanosecond()/1000)
	case "short-monotonic":
		stamp = fmt.Sprintf("[%5d.%06d]", e.Mono/1e6, e.Mono%1e6)
	default:
		stamp = e.Time.Format("Jan 02 15:04:05")
	}
	who := e.Identifier
	if q.output == "with-unit" && e.Unit != "" {
		who = e.Unit
	}
	host := " " + j.host
	if q.noHostname {
		host = ""
	}
	return fmt.Sprintf("%s%s %s[%d]: %s\n", stamp, host, who, e.PID, q.formatMessage(e.Message))
}

// selectFields returns the fields of --output-fields. Like journalctl, it always keeps the entry's position.
func (q query) selectFields(j *Journal, e Entry) map[string]any {
	f := j.collectFields(e)
	if len(q.only) > 0 {
		maps.DeleteFunc(f, func(name string, _ any) bool {
			return !strings.HasPrefix(name, "__") && name != "_BOOT_ID" && !slices.Contains(q.only, name)
		})
	}
	return f
}

func (q query) formatMessage(s string) string {
	if q.all || isPrintable(s) {
		return s
	}
	return fmt.Sprintf("[%dB blob data]", len(s))
}

// isPrintable reports whether journald takes s for text: UTF-8 without control characters.
func isPrintable(s string) bool {
	return utf8.ValidString(s) && strings.IndexFunc(s, func(r rune) bool {
		return unicode.IsControl(r) && r != '\t' && r != '\n'
	}) < 0
}

// collectFields returns an entry as journalctl -o json has it: every value a string, and unprintable text an array of
// bytes.
func (j *Journal) collectFields(e Entry) map[string]any {
	f := map[string]any{
		"__CURSOR":              j.formatCursor(e),
		"__REALTIME_TIMESTAMP":  strconv.FormatInt(e.Time.UnixMicro(), 10),
		"__MONOTONIC_TIMESTAMP": strconv.FormatUint(e.Mono, 10),
		"_BOOT_ID":              j.bootID,
		"_MACHINE_ID":           j.machineID,
		"_HOSTNAME":             j.host,
		"_UID":                  strconv.Itoa(j.uid),
		"_PID":                  strconv.Itoa(e.PID),
		"_COMM":                 e.Identifier,
		"PRIORITY":              strconv.Itoa(e.Priority),
		"SYSLOG_FACILITY":       "3",
		"SYSLOG_IDENTIFIER":     e.Identifier,
		"MESSAGE":               e.Message,
	}
	if e.Unit != "" {
		f["_SYSTEMD_UNIT"], f["_TRANSPORT"] = e.Unit, "stdout"
	} else {
		f["_TRANSPORT"] = "journal"
	}
	if e.About != "" {
		f["UNIT"], f["_SYSTEMD_UNIT"], f["_UID"] = e.About, "init.scope", "0"
	}
	if !isPrintable(e.Message) {
		bytes := make([]int, len(e.Message))
		for i := range bytes {
			bytes[i] = int(e.Message[i])
		}
		f["MESSAGE"] = bytes
	}
	return f
}

func (j *Journal) formatExport(e Entry) string {
	var b strings.Builder
	fields := j.collectFields(e)
	fields["MESSAGE"] = e.Message
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		fmt.Fprintf(&b, "%s=%v\n", name, fields[name])
	}
	return b.String() + "\n"
}
