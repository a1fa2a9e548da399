package timearg

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	// calendar is [WEEKDAY] [DAY] [CLOCK] [ZONE].
	calendar = regexp.MustCompile(`^(?i)(?:(?P<weekday>` + strings.Join(weekdays, "|") + `) )?` +
		`(?:(?:(?:(?P<year>\d{4})-)?(?P<month>\d\d)-(?P<day>\d\d)|(?P<name>\pL{3}) (?P<nameday>\d\d?)|(?P<word>yesterday|today|вчера|сегодня))(?:[ T]|$))?` +
		`(?:(?P<hour>\d\d?):(?P<minute>\d\d)(?::(?P<second>\d\d)(?:[.,](?P<fraction>\d+))?)?)?` +
		` ?(?P<zone>[+-]\d\d(?::?\d\d)?|[a-z]+(?:/[\w+-]+){0,2})?$`)
	// tag is the time in the name of a file or of a run.
	tag = regexp.MustCompile(`^(\d{4})-?(\d\d)-?(\d\d)[_-](\d\d)(\d\d)(\d\d)( .+)?$`)

	// journalctl prints these names in the user's language. The Russian ones follow the English ones.
	weekdays = strings.Fields("sun mon tue wed thu fri sat вс пн вт ср чт пт сб")
	months   = strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec янв фев мар апр мая июн июл авг сен окт ноя дек")
)

// fields are the groups of calendar, in lower case except for the zone.
type fields map[string]string

func parseCalendar(text string, now time.Time) (time.Time, error) {
	if m := tag.FindStringSubmatch(text); m != nil {
		// novatui names its files in UTC, but a backup job may use its node's zone.
		if _, offset := now.Zone(); m[7] == "" && offset != 0 {
			return time.Time{}, refuse("time.tag", "example", text+" UTC")
		}
		text = tag.ReplaceAllString(text, "$1-$2-$3 $4:$5:$6$7")
	}
	m, f := calendar.FindStringSubmatch(text), fields{}
	for i, value := range m {
		f[calendar.SubexpNames()[i]] = strings.ToLower(value)
	}
	if f["month"]+f["name"]+f["word"]+f["hour"] == "" {
		return time.Time{}, ErrNoTime
	}
	z, err := findZone(m[calendar.SubexpIndex("zone")], now)
	if err != nil {
		return time.Time{}, err
	}
	wall, ok := f.buildWallTime(now.In(z.location))
	if !ok {
		return time.Time{}, ErrNoTime
	}
	if f["weekday"] != "" && slices.Index(weekdays, f["weekday"])%7 != int(wall.Weekday()) {
		return time.Time{}, refuse("time.weekday", "date", wall.Format(time.DateOnly))
	}
	return z.resolve(wall, now.Location())
}

// buildWallTime returns what a clock on the wall showed, as a time in UTC. ok is false if the calendar has no such time.
func (f fields) buildWallTime(now time.Time) (wall time.Time, ok bool) {
	year, month, day := now.Date()
	switch {
	case f["word"] == "yesterday" || f["word"] == "вчера":
		year, month, day = time.Date(year, month, day-1, 0, 0, 0, 0, time.UTC).Date()
	case f["name"] != "":
		i := slices.Index(months, strings.Replace(f["name"], "май", "мая", 1))
		if month, day = time.Month(i%12+1), parseDigits(f["nameday"]); i < 0 {
			return wall, false
		}
	case f["month"] != "":
		month, day = time.Month(parseDigits(f["month"])), parseDigits(f["day"])
	}
	switch {
	case f["year"] != "":
		year = parseDigits(f["year"])
	case f["word"] == "" && month > now.Month()+6: // December's log, read in January. A nearer date is a mistake.
		year--
	}
	hour, minute, second := parseDigits(f["hour"]), parseDigits(f["minute"]), parseDigits(f["second"])
	wall = time.Date(year, month, day, hour, minute, second, parseNanoseconds(f["fraction"]), time.UTC)
	return wall, wall.Month() == month && wall.Day() == day && hour < 24 && minute < 60 && second < 60
}
