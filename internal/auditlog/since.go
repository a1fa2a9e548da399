package auditlog

import (
	"strconv"
	"strings"
	"time"
)

// ParseSince returns the start of a search, from a duration before now ("90m", "2d") or from a time. A time without
// a zone is in the zone of now. ok is false for anything else, and for a start in the future.
func ParseSince(text string, now time.Time) (since time.Time, ok bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return now.Add(-d), d > 0
	}
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		days, err := strconv.ParseUint(number, 10, 16)
		return now.AddDate(0, 0, -int(days)), err == nil && days > 0
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if at, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return at, at.Before(now)
		}
	}
	return time.Time{}, false
}
