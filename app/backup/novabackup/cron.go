package novabackup

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var cronMacros = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
	"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// cronField is the range of one field of a schedule, with the names of its values from low on.
type cronField struct {
	low, high int
	names     string
}

var cronFields = [...]cronField{
	{0, 59, ""}, {0, 23, ""}, {1, 31, ""},
	{1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"}, {0, 6, "sun mon tue wed thu fri sat"},
}

// findPeriod returns the longest interval between two runs of a cron schedule. Unlike the times of the runs, that
// does not depend on the controller's time zone, which is in no object.
func findPeriod(schedule string) (period time.Duration, known bool) {
	words := strings.Fields(strings.ToLower(schedule))
	if len(words) > 0 && strings.Contains(words[0], "tz=") {
		words = words[1:]
	}
	if len(words) == 2 && words[0] == "@every" {
		period, err := time.ParseDuration(words[1])
		return period, err == nil && period > 0
	}
	if len(words) == 1 {
		words = strings.Fields(cronMacros[words[0]])
	}
	if len(words) != len(cronFields) {
		return 0, false
	}
	var sets [len(cronFields)][]int
	for i, field := range cronFields {
		if sets[i] = field.parse(words[i]); len(sets[i]) == 0 {
			return 0, false
		}
	}
	isAny := func(word string) bool { return word == "*" || word == "?" }
	period = findLongestGap(sets, !isAny(words[2]) && !isAny(words[4]))
	return period, period > 0
}

// findLongestGap goes through two years. With eitherDay, cron runs when the day of the month or the weekday matches.
func findLongestGap(sets [len(cronFields)][]int, eitherDay bool) (gap time.Duration) {
	var last time.Time
	for day := time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC); day.Year() < 2027; day = day.AddDate(0, 0, 1) {
		byDate, byWeekday := slices.Contains(sets[2], day.Day()), slices.Contains(sets[4], int(day.Weekday()))
		runs := byDate && byWeekday || eitherDay && (byDate || byWeekday)
		if !runs || !slices.Contains(sets[3], int(day.Month())) {
			continue
		}
		for _, hour := range sets[1] {
			for _, minute := range sets[0] {
				at := day.Add(time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute)
				gap, last = max(gap, at.Sub(cmp.Or(last, at))), at
			}
		}
	}
	return gap
}

// parse returns the sorted values of a list such as "1,10-20/5", or nil if it is not valid.
func (f cronField) parse(list string) []int {
	var values []int
	for item := range strings.SplitSeq(list, ",") {
		span, stepText, stepped := strings.Cut(item, "/")
		first, last, isRange := strings.Cut(span, "-")
		from, to := f.parseValue(first), f.parseValue(last)
		switch {
		case span == "*" || span == "?":
			from, to = f.low, f.high
		case !isRange && stepped:
			to = f.high
		case !isRange:
			to = from
		}
		step, err := strconv.Atoi(cmp.Or(stepText, "1"))
		if err != nil || step < 1 || from < f.low || to > f.high || from > to {
			return nil
		}
		for v := from; v <= to; v += min(step, f.high+1) {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// parseValue returns a number or a name's number, or -1.
func (f cronField) parseValue(text string) int {
	if i := slices.Index(strings.Fields(f.names), text); i >= 0 {
		return f.low + i
	}
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return -1
}
