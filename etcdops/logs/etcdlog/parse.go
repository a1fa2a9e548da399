// Package etcdlog takes the lines of an etcd member's log apart, whatever version wrote them
// and whatever journalctl, a container runtime or a terminal has made of them. What a line
// means is not known here: package logrules knows that.
package etcdlog

import (
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// What a line may cost: a journal is somebody else's text.
const (
	// MaxText is how many bytes of a line Sanitize keeps.
	MaxText      = 600
	maxLineBytes = 64 << 10 // read of one line
	maxFields    = 64       // of one JSON line
)

// Origin says who wrote a line.
type Origin string

// The origins of lines. Everything that is neither systemd's nor the kernel's is etcd's.
const (
	Etcd    Origin = "etcd"
	Systemd Origin = "systemd"
	Kernel  Origin = "kernel"
)

// Line is one line of a log, taken apart.
type Line struct {
	N      int // its number within what was read, from 1
	Time   time.Time
	PID    int
	Origin Origin
	Level  string // debug, info, warn, error, panic, fatal; empty where unknown
	Msg    string
	Err    string
	Caller string
	// Fields are those of a JSON line, without the ones that are above and the stack trace.
	Fields []Field
	// Structured says that the line has its error in a field of its own, Err. In any other
	// line Err is empty, and Msg holds the whole message with the error.
	Structured bool
	Text       string // the whole line as Sanitize makes it fit for the screen
}

// Field is one field of a JSON line.
type Field struct{ Key, Value string }

// Field is the value of a field of a JSON line, and empty where the line has no such field.
func (l Line) Field(key string) string {
	for _, f := range l.Fields {
		if f.Key == key {
			return f.Value
		}
	}
	return ""
}

// Parse reads one line of a journal: etcd's JSON (zap, 3.4 and later), its
// older plain text (capnslog, up to 3.4), a Go panic or stack frame, a line of
// systemd or of the kernel, each with or without what journalctl, a container
// runtime or a shell puts before it. It never fails: what it does not know is
// plain text.
func Parse(in nodeops.LogLine) Line {
	text := in.Text
	if len(text) > maxLineBytes {
		text = text[:maxLineBytes]
	}
	text = strings.ToValidUTF8(stripEscapes(strings.TrimRight(text, "\r\n")), "\uFFFD")
	l := Line{N: in.N, Time: in.Time, PID: in.PID, Origin: originOf(in.Unit)}
	rest, head := cutPrefix(Carried(text))
	if in.Unit == "" && head.who != "" {
		l.Origin = originOf(head.who)
	}
	if l.PID == 0 {
		l.PID = head.pid
	}
	if l.Time.IsZero() {
		l.Time = head.at
	}
	if at := jsonStart(rest); at >= 0 {
		l.parseJSON(rest[at:])
	}
	if !l.Structured {
		l.Fields, l.Err = nil, ""
		l.parsePlain(rest)
	}
	l.Text = Sanitize(text)
	return l
}

// jsonStart finds where a record begins, whatever stands before it.
func jsonStart(s string) int {
	if strings.HasPrefix(s, "{") {
		return 0
	}
	if strings.HasPrefix(s, "time=") || strings.IndexByte(s, '{') < 0 {
		return -1
	}
	for _, key := range []string{`{"level":`, `{"ts":`, `{"msg":`, `{"log":`} {
		if at := strings.Index(s, key); at >= 0 && at < 200 {
			return at
		}
	}
	return -1
}

// originOf maps who wrote to an origin; everything that is neither systemd nor
// the kernel speaks for etcd (wrappers such as sh, docker or k3s do).
func originOf(who string) Origin {
	switch who {
	case "systemd", "init":
		return Systemd
	case "kernel":
		return Kernel
	}
	return Etcd
}

// parseJSON reads the flat object that zap writes.
func (l *Line) parseJSON(s string) {
	eachField(s, 0, func(f field) { l.setField(f.key, f.value, f.whole) })
}

// field is one field of a JSON object: a text as it reads, anything else as it is written.
type field struct {
	key, value string
	at         int  // where the value begins
	whole      bool // the text does not end in it
}

// eachField reads the JSON object that begins at a place, as far as a cut line goes, which
// encoding/json would not.
func eachField(s string, at int, take func(field)) {
	i := at + 1 // behind the brace
	for range maxFields {
		i = skipSpace(s, i)
		if i < len(s) && s[i] == ',' {
			i = skipSpace(s, i+1)
		}
		if i >= len(s) || s[i] != '"' {
			return
		}
		key, next := readString(s, i)
		i = skipSpace(s, next)
		if i >= len(s) || s[i] != ':' {
			return
		}
		i = skipSpace(s, i+1)
		if i >= len(s) {
			return
		}
		f := field{key: key, at: i}
		if s[i] == '"' {
			f.value, i = readString(s, i)
		} else {
			f.value, i = readBare(s, i)
		}
		f.whole = i < len(s)
		take(f)
	}
}

// setField takes a field; of one that the line's end cuts off only words are
// of use: the first digits of an id are another id.
func (l *Line) setField(key, value string, whole bool) {
	switch key {
	case "level", "lvl", "severity":
		if l.Level = levelOf(value); l.Level == "" {
			l.Level = value
		}
	case "msg", "message":
		l.Msg, l.Structured = value, true
	case "error", "err":
		l.Err = value
	case "caller":
		l.Caller = value
	case "ts":
		stamp := prefix{at: l.Time}
		stamp.setTime(value) // Outside UTC, etcd writes the zone without a colon.
		l.Time = stamp.at
	case "stacktrace", "":
	default:
		if whole {
			l.Fields = append(l.Fields, Field{key, value})
		}
	}
}

func skipSpace(s string, i int) int {
	for i < len(s) && (s[i] == ' ' || s[i] == '\t' || s[i] == '\n' || s[i] == '\r') {
		i++
	}
	return i
}

// readString reads a JSON string that begins at i; one that is cut off ends
// with the text. It returns the index behind it.
func readString(s string, i int) (string, int) {
	start := i + 1
	escaped := false
	for j := start; j < len(s); j++ {
		switch s[j] {
		case '\\':
			escaped = true
			j++
		case '"':
			if !escaped {
				return s[start:j], j + 1
			}
			return unescape(s[start:j]), j + 1
		}
	}
	if !escaped {
		return s[start:], len(s)
	}
	return unescape(s[start:]), len(s)
}

// unescape undoes JSON's escapes as far as they matter for reading messages.
func unescape(s string) string {
	var b strings.Builder
	b.Grow(len(s))
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' || i+1 >= len(s) {
			b.WriteByte(s[i])
			continue
		}
		i++
		switch s[i] {
		case 'n':
			b.WriteByte('\n')
		case 't':
			b.WriteByte('\t')
		case 'r', 'b', 'f':
		case 'u':
			if i+4 < len(s) {
				if r, err := strconv.ParseUint(s[i+1:i+5], 16, 32); err == nil {
					b.WriteRune(rune(r))
					i += 4
				}
			}
		default:
			b.WriteByte(s[i])
		}
	}
	return b.String()
}

// readBare reads a number, a word, an array or an object as raw text.
func readBare(s string, i int) (string, int) {
	start, depth := i, 0
	for i < len(s) {
		switch s[i] {
		case '"':
			_, i = readString(s, i)
			continue
		case '[', '{':
			depth++
		case ']', '}':
			if depth == 0 {
				return s[start:i], i
			}
			if depth--; depth == 0 {
				return s[start : i+1], i + 1
			}
		case ',':
			if depth == 0 {
				return s[start:i], i
			}
		}
		i++
	}
	return s[start:], len(s)
}

// IsUnfinished reports whether a JSON record goes on behind the end of a text. One that a
// pager cut off does not.
func IsUnfinished(record string) bool {
	at := jsonStart(record)
	if at < 0 {
		if at = strings.Index(record, `{"`); at < 0 || at > 200 {
			return false
		}
	}
	_, end := readBare(record, at)
	return end >= len(record) && !strings.HasSuffix(record, "}") && !strings.HasSuffix(record, ">")
}

// Sanitize makes a line fit for the screen: no stack trace, no secrets, no control
// characters, no text that reorders itself, at most MaxText bytes.
func Sanitize(text string) string {
	if at := strings.Index(text, `,"stacktrace":"`); at > 0 {
		text = text[:at] + "}"
	}
	text = strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case unicode.IsControl(r), unicode.Is(unicode.Bidi_Control, r):
			return utf8.RuneError
		}
		return r
	}, text)
	return untrusted.Truncate(Redact(text), MaxText)
}
