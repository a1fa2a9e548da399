package etcdlog

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// What collects logs keeps each line inside a record of its own: the journal, container
// runtimes, Elasticsearch, Loki, CloudWatch, and k0s and K3s, which start etcd themselves.

// maxCarriers is how many records may lie around a line.
const maxCarriers = 5

// MayCarry reports whether Carried is worth asking of a line. It is quick.
func MayCarry(line []byte) bool {
	switch {
	case len(line) == 0:
		return false
	case line[0] == '{':
		return !bytes.HasPrefix(line, []byte(`{"level":`))
	case line[0] >= '0' && line[0] <= '9':
		return bytes.IndexByte(line[:min(len(line), 48)], '\t') > 0 || bytes.Contains(line, []byte(`msg="{\"`))
	}
	return bytes.Contains(line, []byte(`msg="{\"`))
}

// Carried returns the line of a log that a line carries inside a record, and any other line as
// it is. It has line breaks where the message had them.
func Carried(line string) string {
	for range maxCarriers {
		inner, ok := carried(line)
		if !ok {
			break
		}
		line = inner
	}
	return line
}

func carried(line string) (string, bool) {
	if at := strings.Index(line, `msg="{\"`); at >= 0 { // k0s and K3s
		head := strings.Index(line[:at], "time=")
		if head < 0 {
			return line, false
		}
		inner, _ := readString(line, at+len("msg="))
		return line[:head] + inner, true
	}
	if strings.HasPrefix(line, "{") {
		if isOwn(line) {
			return line, false
		}
		return lineIn(line, 0)
	}
	if len(line) > 20 && line[0] >= '0' && line[0] <= '9' && strings.IndexByte(line[:min(len(line), 48)], '\t') > 0 {
		if m := grafanaHead.FindString(line); m != "" && levelOf(firstField(line[len(m):])) == "" {
			return line[len(m):], true
		}
	}
	return line, false
}

// grafanaHead is what Grafana puts before each line of a text file; zap's console encoding
// begins alike, and has a level behind the time.
var grafanaHead = regexp.MustCompile(`^(?:\d{13}\t)?\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:\.\d+)?Z?\t`)

func firstField(s string) string {
	first, _, _ := strings.Cut(s, "\t")
	return first
}

// isOwn reports whether a record begins as etcd's own do, which nobody needs to look into.
func isOwn(s string) bool { return strings.HasPrefix(s, `{"level":`) || strings.HasPrefix(s, `{"ts":`) }

// Where records keep a line, and where they keep the record that does. Elasticsearch gives
// each field as a list.
var (
	lineKeys   = []string{"MESSAGE", "message", "@message", "log", "line", "textPayload", "_raw", "body", "content"}
	recordKeys = []string{"_source", "fields", "json", "jsonPayload", "result", "attributes"}
)

// lineIn finds the line of a log in a JSON object. An object that is itself what a logger
// writes is the line.
func lineIn(object string, depth int) (line string, ok bool) {
	fields := map[string]string{}
	eachField(object, 0, func(f field) {
		if _, twice := fields[f.key]; !twice {
			fields[f.key] = f.value
		}
	})
	has := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(k string) bool { return fields[k] != "" })
	}
	if has("msg") && has("level", "ts", "caller") {
		return object, depth > 0
	}
	for _, key := range lineKeys {
		text := first(fields[key])
		switch {
		case text == "" || key == "log" && strings.HasPrefix(text, `{"file"`) || strings.HasPrefix(text, `{"offset"`):
			continue // Elastic's own "log" tells where the line stood
		case key == "MESSAGE":
			return journalHead(fields) + ofBytes(text), true
		case key == "message" && has("level", "severity", "error", "caller") && !isWhole(text):
			return object, depth > 0 // a logger with other names for its fields
		}
		return strings.TrimRight(text, "\r\n"), true
	}
	if depth < maxCarriers {
		for _, key := range recordKeys {
			if inner := first(fields[key]); strings.HasPrefix(inner, "{") {
				if line, ok := lineIn(inner, depth+1); ok {
					return line, true
				}
			}
		}
	}
	return object, false
}

// isWhole reports whether a text is a line of a log, and not only its message.
func isWhole(text string) bool {
	if strings.HasPrefix(text, "{") || HasPrefix(text) {
		return true
	}
	l := Line{Origin: Etcd}
	l.parsePlain(text)
	return l.Level != ""
}

// ofBytes is a message that the journal gives as a list of bytes, since it has colours or
// other control characters.
func ofBytes(text string) string {
	if !strings.HasPrefix(text, "[") {
		return text
	}
	var b []byte
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("[], \n", r) }) {
		n, err := strconv.ParseUint(word, 10, 8)
		if err != nil {
			return text
		}
		b = append(b, byte(n))
	}
	return string(b)
}

// first is a value, or the first one of a list of texts or objects.
func first(value string) string {
	rest, isList := strings.CutPrefix(value, "[")
	if !isList {
		return value
	}
	rest = strings.TrimLeft(rest, " \n\r\t")
	if strings.HasPrefix(rest, `"`) {
		value, _ = readString(rest, 0)
		return value
	}
	if strings.HasPrefix(rest, "{") {
		value, _ = readBare(rest, 0)
		return value
	}
	return value
}

// journalHead is what journalctl puts before a message, of a record of the journal: who wrote
// it says whether etcd spoke or systemd about it.
func journalHead(fields map[string]string) string {
	micros, err := strconv.ParseInt(fields["__REALTIME_TIMESTAMP"], 10, 64)
	who := fields["SYSLOG_IDENTIFIER"]
	if err != nil || who == "" || strings.ContainsAny(who, ` :"`) {
		return ""
	}
	host := fields["_HOSTNAME"]
	if host == "" || strings.ContainsAny(host, ` :"`) {
		host = "-"
	}
	if _, err := strconv.Atoi(fields["_PID"]); err == nil {
		who += "[" + fields["_PID"] + "]"
	}
	return time.UnixMicro(micros).UTC().Format(time.RFC3339Nano) + " " + host + " " + who + ": "
}
