package timearg

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
)

var zones = strings.Fields(`UTC Europe/Moscow Europe/Berlin Europe/Dublin America/New_York America/Chicago America/Havana America/Santiago
America/Sao_Paulo Asia/Shanghai Asia/Kolkata Asia/Kathmandu Asia/Yekaterinburg Australia/Lord_Howe Pacific/Guam Pacific/Kiritimati`)

func loadZone(t testing.TB, name string) *time.Location {
	location, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return location
}

// describe returns the moment in UTC, or the ID of the refusal.
func describe(given string, now time.Time) string {
	at, err := Parse(given, now)
	if refusal, ok := errors.AsType[msg.Error](err); ok {
		return refusal.Msg.ID
	} else if err != nil {
		return "time.unknown"
	}
	return at.UTC().Format("2006-01-02 15:04:05.999999")
}

func TestForms(t *testing.T) {
	now := time.Date(2027, 1, 5, 12, 0, 0, 0, loadZone(t, "Europe/Berlin"))
	for want, forms := range map[string]string{
		"2027-01-05 03:30:00": "04:30|4:30|04:30:00|today 04:30|06:30 MSK|03:30 utc|03:30Z|09:00 Asia/Kolkata|450m|7.5h|7 hours 30 minutes ago|~01-05 04:30:00|" +
			"after 01-05 04:30:00|после 01-05 04:30:00|Jan 05 04:30:00|Jan  5 04:30:00|янв 05 04:30:00|2027-01-05T06:30:00+0300|Tue 2027-01-05 04:30:00 CET|" +
			"Вт 2027-01-05 06:30:00 MSK|Tue 2027-01-05 08:30:00 +05|@1799119800|2027-01-05_033000 UTC|20270105-033000 UTC",
		"2027-01-05 03:30:00.25": "Jan 05 04:30:00.250000|2027-01-05T04:30:00.250000+01:00|1799119800.250000",
		"2027-01-03 23:00:00":    "yesterday|Yesterday|вчера|2027-01-04",
		"2027-01-04 03:30:00":    "yesterday 04:30|вчера 04:30|yesterday 03:30 UTC",
		"2027-01-03 11:00:00":    "2d|1d24h|1d23h60m|2 days ago|2 дня назад",
		"2026-12-31 22:00:00":    "Dec 31 23:00:00|12-31 23:00",
		"2026-10-25 00:30:00":    "2026-10-25 02:30 CEST|2026-10-25 02:30:00 +02:00",
		"2026-10-25 01:30:00":    "2026-10-25 02:30 CET",
		"time.overlap":           "2026-10-25 02:30|Oct 25 02:30:00|2026-11-01 01:30 America/New_York",
		"time.gap":               "2026-03-29 02:30",
		"time.future":            "12:01|Jan 06 04:30:00|02-01 04:30|2030-01-01|-1h|0d|0s",
		"time.zone":              "04:30 CST|04:30 IST|04:30 PST|04:30 pm|04:30 Europe/Nowhere",
		"time.weekday":           "Mon 2027-01-05 04:30:00 CET",
		"time.differ":            "2027-01-05 04:30:00 CET (2027-01-05 04:30:00 UTC)",
		"time.tag":               "2027-01-05_033000",
		"time.unknown":           "|5|soon|UTC|24:00|04:60|2026-02-30|13-01 04:30|Foo 01 04:30|2 months ago|999999999999 days ago|1799119800|x (04:30)",
	} {
		for given := range strings.SplitSeq(forms, "|") {
			if got := describe(given, now); got != want {
				t.Errorf("%q: got %s, want %s", given, got, want)
			}
		}
	}
}

// drawMoment returns a time in a random zone. Half are within two hours of a change of its clocks.
func drawMoment(t *testing.T, random *rand.Rand) time.Time {
	at := time.Unix(1.7e9+random.Int64N(1e8), 0).In(loadZone(t, zones[random.IntN(len(zones))]))
	if change, _ := at.ZoneBounds(); random.IntN(2) == 0 && change.Year() > 2020 {
		at = change.Add(time.Duration(random.IntN(4*3600)-2*3600) * time.Second)
	}
	return at
}

func TestWhatIsPrintedIsReadBack(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	for range 500 {
		at := drawMoment(t, random)
		now := at.Add(time.Duration(1+random.IntN(100*86400)) * time.Second)
		occursTwice := false
		for _, shift := range []time.Duration{-time.Hour, -time.Hour / 2, time.Hour / 2, time.Hour} {
			occursTwice = occursTwice || at.Add(shift).Format(time.DateTime) == at.Format(time.DateTime)
		}
		for _, layout := range []string{
			time.RFC3339, time.DateTime, time.DateTime + " MST", "2006-01-02 15:04", "2006-01-02 15:04 MST", "01-02 15:04", "01-02 15:04:05",
			"Jan 02 15:04:05", "Jan 02 15:04:05.000000", "2006-01-02T15:04:05-0700", "2006-01-02T15:04:05.000Z07:00", "Mon 2006-01-02 15:04:05 MST",
		} {
			want := at.UTC().Format(time.DateTime)
			if occursTwice && !strings.Contains(layout, "MST") && !strings.Contains(layout, "07") {
				want = "time.overlap"
			} else if !strings.Contains(layout, ":05") {
				want = at.UTC().Truncate(time.Minute).Format(time.DateTime)
			}
			if got := describe(at.Format(layout), now); got != want {
				t.Fatalf("%q at %s in %s: got %s, want %s", at.Format(layout), now, now.Location(), got, want)
			}
		}
		elsewhere := now.In(drawMoment(t, random).Location())
		if got, err := Parse(Describe(at), now); err != nil || !got.Equal(at) {
			t.Fatalf("%q: %s, %v", Describe(at), got, err)
		}
		if got, err := Parse(Describe(at), elsewhere); err == nil && !got.Equal(at) {
			t.Fatalf("%q in %s: %s", Describe(at), elsewhere.Location(), got)
		}
		age := time.Duration(1+random.IntN(24*60)) * time.Minute
		for _, lang := range msg.Languages {
			if got, err := Parse(text.New(lang).Ago(age), now); err != nil || now.Sub(got) != age {
				t.Fatalf("%q: %s before now, %v", text.New(lang).Ago(age), now.Sub(got), err)
			}
		}
	}
}

// TestJournalctlIsRead has what journalctl 252 printed for two entries, by zone and -o. Berlin's clocks showed the first twice.
func TestJournalctlIsRead(t *testing.T) {
	content, err := os.ReadFile("testdata/journalctl.txt")
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(strings.TrimSpace(string(content)), "\n") {
		name, given, _ := strings.Cut(line, "|")
		want := []string{"2026-10-25 01:30:00", "2026-12-28 02:30:00"}[i%2]
		if name == "Europe/Berlin" && strings.HasPrefix(given, "Oct") {
			want = "time.overlap"
		}
		if got := describe(given, time.Date(2027, 1, 5, 0, 0, 0, 0, loadZone(t, name))); strings.TrimSuffix(got, ".25") != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func TestSystemdReadsTheSame(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip(err)
	}
	seconds := regexp.MustCompile(`UNIX seconds: @(\d+)`)
	for _, name := range zones[:5] {
		for _, given := range []string{"yesterday", "yesterday UTC", "2 hours ago", "1h 5min ago", "3 days ago", "2025-07-01 04:30", "Tue 2025-07-01 04:30:05 UTC"} {
			cmd := exec.CommandContext(t.Context(), "systemd-analyze", "timestamp", given)
			cmd.Env = []string{"TZ=" + name}
			start := time.Now().In(loadZone(t, name))
			out, err := cmd.CombinedOutput()
			m := seconds.FindSubmatch(out)
			if err != nil || m == nil {
				t.Fatalf("%q: %v\n%s", given, err, out)
			}
			// systemd read its clock between these two.
			earliest, _ := Parse(given, start)
			latest, err := Parse(given, time.Now().In(start.Location()))
			if want := int64(parseDigits(string(m[1]))); err != nil || want < earliest.Unix() || want > latest.Unix() {
				t.Errorf("%q in %s: got %s, %v\n%s", given, name, latest, err, out)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, given := range []string{"90m", "2d", "2026-01-31T03:00:00,5+03:00", "2026-01-31 4:05:06.7", "2026-01-31", "Jan 31 04:30:00", "2 ч назад", "04:30 CET (03:30 UTC)"} {
		f.Add(given)
	}
	now := time.Date(2027, 1, 5, 12, 0, 0, 0, time.FixedZone("MSK", 3*3600))
	f.Fuzz(func(t *testing.T, given string) {
		got, err := Parse(given, now)
		if err == nil && !got.Before(now) {
			t.Errorf("%q is accepted as %s", given, got)
		}
		// Scripts rely on these layouts.
		for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", time.DateOnly} {
			want, layoutErr := time.ParseInLocation(layout, given, now.Location())
			if layoutErr == nil && len(given) <= maxLength && want.Before(now) && (err != nil || !got.Equal(want)) {
				t.Errorf("%q: got %s, %v, want %s", given, got, err, want)
			}
		}
	})
}
