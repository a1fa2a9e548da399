package timearg

import (
	"slices"
	"strings"
	"time"
)

// abbreviations are those with one meaning in the tz database, and their hours east of UTC. CST, IST and PST have several.
var abbreviations = map[string]int{
	"Z": 0, "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"HKT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13,
	"EDT": -4, "EST": -5, "MDT": -6, "MST": -7, "PDT": -7,
}

// unknownZoneError is the name of a zone that this machine does not know, or that has several meanings.
type unknownZoneError string

func (e unknownZoneError) Error() string { return e.Unwrap().Error() }
func (e unknownZoneError) Unwrap() error { return refuse("time.zone", "zone", string(e)) }

// zone is where a wall time was read.
type zone struct {
	// location is the local one for an unknown abbreviation.
	location *time.Location
	// abbreviation is set if the zone was given so.
	abbreviation string
}

// findZone reads an offset, a name such as Europe/Berlin, an abbreviation, or nothing.
func findZone(text string, now time.Time) (zone, error) {
	switch {
	case text == "":
		return zone{location: now.Location()}, nil
	case text[0] == '+' || text[0] == '-':
		digits := strings.Replace(text[1:], ":", "", 1)
		hours, minutes := parseDigits(digits[:2]), parseDigits(digits[2:])
		if hours > 24 || minutes > 60 { // As in package time.
			return zone{}, ErrNoTime
		}
		offset := (hours*60 + minutes) * 60
		if text[0] == '-' {
			offset = -offset
		}
		return zone{location: time.FixedZone("", offset)}, nil
	case strings.Contains(text, "/"):
		location, err := time.LoadLocation(text)
		if err != nil {
			return zone{}, unknownZoneError(text)
		}
		return zone{location: location}, nil
	}
	z := zone{location: now.Location(), abbreviation: strings.ToUpper(text)}
	if hours, ok := abbreviations[z.abbreviation]; ok {
		z.location = time.FixedZone(z.abbreviation, hours*3600)
	}
	return z, nil
}

// resolve returns the one moment at which the zone's clocks showed a wall time.
func (z zone) resolve(wall time.Time, local *time.Location) (time.Time, error) {
	if z.abbreviation != "" {
		// This machine's own abbreviation means its zone, or novatui could not read what it prints.
		own := slices.DeleteFunc(listMoments(wall, local), func(at time.Time) bool {
			name, _ := at.Zone()
			return !strings.EqualFold(name, z.abbreviation)
		})
		if len(own) == 1 {
			return own[0], nil
		}
		if _, ok := abbreviations[z.abbreviation]; !ok || len(own) > 1 {
			return time.Time{}, unknownZoneError(z.abbreviation)
		}
	}
	const withOffset = time.DateTime + " -07:00"
	switch moments := listMoments(wall, z.location); len(moments) {
	case 0:
		return time.Time{}, refuse("time.gap", "time", wall.Format(time.DateTime))
	case 1:
		return moments[0], nil
	default:
		return time.Time{}, refuse("time.overlap", "one", moments[0].Format(withOffset), "other", moments[1].Format(withOffset))
	}
}

// listMoments returns the moments at which a location's clocks showed a wall time: none or two where they were changed.
func listMoments(wall time.Time, location *time.Location) (moments []time.Time) {
	for _, near := range []time.Duration{-24 * time.Hour, 0, 24 * time.Hour} {
		_, offset := wall.Add(near).In(location).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second).In(location)
		if _, then := at.Zone(); then == offset && !slices.ContainsFunc(moments, at.Equal) {
			moments = append(moments, at)
		}
	}
	return moments
}
