package etcdlog

import (
	"regexp"
	"strconv"
	"strings"
)

// orderLines is how many lines are looked at to learn the order of a log.
const orderLines = 2000

// NewestFirst reports whether a log, given line by line, runs backwards in time, as
// journalctl -r and the tables of most collectors show it. Neighbours that etcd wrote at nearly
// the same moment may have changed places in any log.
func NewestFirst(lines func(yield func(string) bool)) bool {
	var last moment
	n, up, down := 0, 0, 0
	for line := range lines {
		if n++; n > orderLines {
			break
		}
		now := momentOf(line)
		if now.text == "" {
			continue
		}
		if now.kind == last.kind {
			by := 1
			if seconds(now.text) != seconds(last.text) { // nothing changes places over so long a time
				by = 2
			}
			switch strings.Compare(now.text, last.text) {
			case 1:
				up += by
			case -1:
				down += by
			}
		}
		last = now
	}
	return down > 1 && down > 4*up
}

// seconds is a time without what stands behind the seconds.
func seconds(text string) string {
	whole, _, _ := strings.Cut(text, ".")
	return whole
}

// moment is a time as a line writes it. Two of one kind can be compared as texts.
type moment struct{ kind, text string }

var (
	isoTime     = regexp.MustCompile(`\b\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?`)
	journalTime = regexp.MustCompile(`^(\pL{3,4})\.?\s+(\d{1,2}) (\d\d:\d\d:\d\d)`)
	// shownTime is how Kibana and Excel show a time: "Nov 21, 2026 @ 08:25:55.435",
	// "21.11.2026 8:25", "11/21/2026 8:25:55 AM".
	shownTime = regexp.MustCompile(`(\pL{3,4} \d{1,2}, \d{4} @|\d{1,2}[./]\d{1,2}[./]\d{4}) (\d{1,2})(:\d\d(?::\d\d(?:\.\d+)?)?)( [AP]M)?`)
	epochTime = regexp.MustCompile(`\b1\d{12}(?:\d{3}|\d{6})?\b`)
)

// momentOf is the time of a line, etcd's own before that of whoever copied the line.
func momentOf(line string) moment {
	if at := strings.Index(line, `"ts":"`); at >= 0 {
		value, _ := readString(line, at+len(`"ts":`))
		return moment{"ts", value}
	}
	if _, value, ok := strings.Cut(line, `\"ts\":\"`); ok { // within a record that carries the line
		value, _, _ = strings.Cut(value, `\`)
		return moment{"ts", value}
	}
	line = line[:min(len(line), 200)]
	if m := journalTime.FindStringSubmatch(line); m != nil {
		return moment{m[1], padded(m[2]) + " " + m[3]}
	}
	if text := isoTime.FindString(line); text != "" {
		return moment{text[4:5] + text[10:11], text}
	}
	if m := shownTime.FindStringSubmatch(line); m != nil {
		return moment{m[1] + m[4], padded(m[2]) + m[3]} // which is the month, nobody knows: days are not compared
	}
	if text := epochTime.FindString(line); text != "" {
		return moment{strconv.Itoa(len(text)), text}
	}
	return moment{}
}

// padded is a number with two digits.
func padded(number string) string { return strings.Repeat("0", 2-len(number)) + number }
