// Package timearg reads the past time that a user gives to --until or --since: as novatui or journalctl print it, or
// relative to now. A text that names no single moment is refused.
package timearg

import (
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// ErrNoTime is the error for a text that has none of the forms. Any other error is a msg.Error.
var ErrNoTime = errors.New("not a time")

// maxLength is well above that of any form.
const maxLength = 200

// Parse returns the moment that a text names. A time without a zone is in the zone of now.
func Parse(text string, now time.Time) (time.Time, error) {
	if len(text) > maxLength {
		return time.Time{}, ErrNoTime
	}
	at, err := parseMoment(strings.Join(strings.Fields(text), " "), now)
	switch {
	case err != nil:
		return time.Time{}, err
	case !at.Before(now):
		return time.Time{}, refuse("time.future", "time", Describe(at.In(now.Location())))
	}
	return at.In(now.Location()), nil
}

// Describe returns a moment in its zone and in UTC, in a form that Parse reads.
func Describe(at time.Time) string {
	const layout = time.DateTime + " MST"
	own, utc := at.Format(layout), at.UTC().Format(layout)
	if own == utc {
		return own
	}
	return own + " (" + utc + ")"
}

func refuse(id string, args ...any) error { return msg.Error{Msg: msg.M(id, args...)} }

var (
	unixTime = regexp.MustCompile(`^(?:@(\d{1,10})(?:\.(\d{1,9}))?|(\d{10})\.(\d{1,9}))$`)
	// twice is a moment that is repeated in another zone.
	twice = regexp.MustCompile(`^([^()]+) \(([^()]+)\)$`)
	// versionPrefix precedes the time of a version in the wizard.
	versionPrefix = regexp.MustCompile(`^(?:~|after |после )`)
)

func parseMoment(text string, now time.Time) (time.Time, error) {
	if d, err := time.ParseDuration(text); err == nil {
		return now.Add(-d), nil
	}
	if number, rest, ok := strings.Cut(text, "d"); ok {
		days, errDays := strconv.ParseUint(number, 10, 16)
		if d, err := time.ParseDuration("0s" + rest); err == nil && errDays == nil {
			return now.AddDate(0, 0, -int(days)).Add(-d), nil
		}
	}
	if m := unixTime.FindStringSubmatch(text); m != nil {
		return time.Unix(int64(parseDigits(m[1]+m[3])), int64(parseNanoseconds(m[2]+m[4]))), nil
	}
	if m := twice.FindStringSubmatch(text); m != nil {
		return parseTwice(m[1], m[2], now)
	}
	if age, ok := parseAge(strings.ToLower(text)); ok {
		return now.Add(-age), nil
	}
	return parseCalendar(versionPrefix.ReplaceAllString(text, ""), now)
}

// parseTwice reads what Describe prints, also on a machine that does not know the first zone.
func parseTwice(first, second string, now time.Time) (time.Time, error) {
	own, ownErr := parseCalendar(first, now)
	at, err := parseCalendar(second, now)
	if err == nil && ownErr == nil && !own.Equal(at) {
		return at, refuse("time.differ", "one", Describe(own), "other", Describe(at))
	}
	if ownErr != nil && !errors.As(ownErr, new(unknownZoneError)) {
		return at, ownErr
	}
	return at, err
}

var (
	age      = regexp.MustCompile(`^((?:\d+(?:[.,]\d+)? ?\pL+ ?)+) (?:ago|назад)$`)
	agePart  = regexp.MustCompile(`([\d.,]+) ?(\pL+)`)
	ageUnits = map[time.Duration]string{
		time.Second:        "s sec secs second seconds с сек секунда секунду секунды секунд",
		time.Minute:        "m min mins minute minutes мин минута минуту минуты минут",
		time.Hour:          "h hr hour hours ч час часа часов",
		24 * time.Hour:     "d day days д день дня дней",
		7 * 24 * time.Hour: "w week weeks неделя неделю недели недель",
	}
)

// parseAge reads "2 hours ago", "1h5m ago" and "1 ч 5 мин назад".
func parseAge(text string) (total time.Duration, ok bool) {
	const maxAge = 100 * 365 * 24 * time.Hour
	m := age.FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	for _, part := range agePart.FindAllStringSubmatch(m[1], -1) {
		var unit time.Duration
		for d, names := range ageUnits {
			if slices.Contains(strings.Fields(names), part[2]) {
				unit = d
			}
		}
		n, err := strconv.ParseFloat(strings.Replace(part[1], ",", ".", 1), 64)
		if err != nil || unit == 0 || n*float64(unit) > float64(maxAge-total) {
			return 0, false
		}
		total += time.Duration(math.Round(n * float64(unit)))
	}
	return total, true
}

// parseDigits returns the value of at most 18 digits, and 0 for none.
func parseDigits(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func parseNanoseconds(fraction string) int { return parseDigits((fraction + "000000000")[:9]) }
