package logread

import (
	"regexp"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logsource"
)

var datedTime = regexp.MustCompile(`^\D{0,12}(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d+)?)(?:([+-]\d\d):?(\d\d))?`)

// readTime returns the time of a line. That of its prefix comes first, because it is the same clock for all programs.
func readTime(e *Entry) (time.Time, bool) {
	if e.Speaker == logsource.Shell {
		return time.Time{}, false
	}
	if at, err := time.Parse(time.Stamp, e.Text[:min(len(e.Text), len(time.Stamp))]); err == nil {
		return at, true
	}
	if !e.Parsed.Time.IsZero() {
		return e.Parsed.Time, true
	}
	const klog = "0102 15:04:05.000000"
	if m := e.Message; len(m) > len(klog) && strings.IndexByte("IWEF", m[0]) >= 0 {
		if at, err := time.Parse(klog, m[1:1+len(klog)]); err == nil {
			return at, true
		}
	}
	m := datedTime.FindStringSubmatch(e.Message[:min(len(e.Message), 64)])
	if m == nil {
		return time.Time{}, false
	}
	zone := "Z"
	if m[5] != "" {
		zone = m[5] + ":" + m[6]
	}
	at, err := time.Parse(time.RFC3339, m[1]+"-"+m[2]+"-"+m[3]+"T"+m[4]+zone)
	return at, err == nil
}

// Until returns the time from one entry to another of the same source. It is false unless both are by the same clock.
func (e *Entry) Until(later *Entry) (time.Duration, bool) {
	if e.Time.IsZero() || later.Time.IsZero() || (e.Time.Year() == 0) != (later.Time.Year() == 0) {
		return 0, false
	}
	if e.Time.Year() == 0 {
		return measureWithoutYear(e.Time, later.Time), true
	}
	return later.Time.Sub(e.Time), true
}

// measureGap returns the time between two entries of a dump, whose containers log in UTC, some of them without a year.
func measureGap(from, to *Entry) (time.Duration, bool) {
	if gap, ok := from.Until(to); ok || from.Time.IsZero() || to.Time.IsZero() {
		return gap, ok
	}
	return measureWithoutYear(from.Time, to.Time), true
}

// measureWithoutYear takes the shorter way around the year, so that January follows December.
func measureWithoutYear(from, to time.Time) time.Duration {
	const year = 366 * 24 * time.Hour // The year 0 is a leap year.
	dropYear := func(t time.Time) time.Time { return t.UTC().AddDate(-t.UTC().Year(), 0, 0) }
	return (dropYear(to).Sub(dropYear(from))+year*3/2)%year - year/2
}
