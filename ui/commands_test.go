package ui

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
)

// launcher records the commands that the wizard asks for. cmd/novatui runs real ones in a terminal.
type launcher struct {
	*fake
	lines []string
}

func (*launcher) ListCommands() []string { return []string{"drill", "snapshot"} }

func (l *launcher) PrepareCommand(_ context.Context, line, lang string) (backend.Shell, error) {
	l.lines = append(l.lines, lang+": "+line)
	return nil, errors.New("not started in a test")
}

func (*launcher) ListDrills() ([]drills.Scenario, []drills.Result, error) {
	scenario := func(name string, level int) drills.Scenario {
		return drills.Scenario{Name: name, Level: level, Text: map[string]drills.Text{"en": {Title: "Title of " + name}}}
	}
	result := func(name string, points int) drills.Result {
		return drills.Result{Attempt: drills.Attempt{Drill: name}, Grade: drills.Grade{Points: points, Passed: points >= 60}}
	}
	return []drills.Scenario{scenario("stop", 1), scenario("hang", 1), scenario("nospace", 2)},
		[]drills.Result{result("stop", 90), result("stop", 70), result("hang", 40)}, nil
}

func driveLauncher(t *testing.T, set func(*fake)) (*driver, *launcher) {
	t.Helper()
	d := &driver{t: t, now: epoch}
	d.f = newFake("en", "healthy", func() time.Time { return d.now })
	set(d.f)
	l := &launcher{fake: d.f}
	return d.begin(newModel(l.services(), look{lang: "en"}, d.world()), 80, 24).toDiagnose(), l
}

func TestDrillsShowBestScoresAndStart(t *testing.T) {
	d, l := driveLauncher(t, func(*fake) {})
	d.press("5").shows("Level 1", "1/2 passed", "stop ✓ 90", "› hang ✗ 40", "Title of hang", "nova-prod is not touched")
	d.press("enter").shows("not started in a test")
	d.press("right", "L", "i")
	if want := []string{"en: novatui drill hang", "ru: novatui drill nospace --guided"}; !slices.Equal(l.lines, want) {
		t.Errorf("ran %q, want %q", l.lines, want)
	}
}

func TestPaletteRunsCommandsOnTabsOnly(t *testing.T) {
	d, l := driveLauncher(t, func(*fake) {})
	for _, line := range []string{"rm -rf /", "snapshot fetch 'a b'", "novatui snapshot list"} {
		d.press(":").write(line)
		if d.press("enter"); line == "rm -rf /" {
			d.shows("No matches")
			d.press("esc")
		}
	}
	if want := []string{"en: novatui snapshot fetch 'a b'", "en: novatui snapshot list"}; !slices.Equal(l.lines, want) {
		t.Errorf("ran %q, want %q", l.lines, want)
	}
	d, l = driveLauncher(t, drill)
	d.press(":").write("snapshot list")
	if d.press("enter"); len(l.lines) > 0 {
		t.Errorf("a trainee ran %q", l.lines)
	}
}

func TestDefragmentFromTheDashboard(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.press(":").write("defrag")
	d.press("enter").shows("PLAN")
	if len(d.f.planned) != 1 || d.f.planned[0].Procedure != "defrag" {
		t.Errorf("planned %+v", d.f.planned)
	}
}

func TestDrillsAreFilteredAndSorted(t *testing.T) {
	d, l := driveLauncher(t, func(*fake) {})
	d.press("5", "O").showsInOrder("✗ 40", "✓ 90")
	d.filter("nothing").press("enter", "right").shows("Drills: 0 of 3")
	d.press("esc").filter("space").press("enter")
	if want := []string{"en: novatui drill nospace"}; !slices.Equal(l.lines, want) {
		t.Errorf("ran %q, want %q", l.lines, want)
	}
}

func TestPaletteCompletesACommandWithoutRunningIt(t *testing.T) {
	d, l := driveLauncher(t, func(*fake) {})
	d.press(":").write("novatui sna")
	d.press("enter").write("list")
	if d.press("enter"); !slices.Equal(l.lines, []string{"en: novatui snapshot list"}) {
		t.Errorf("ran %q", l.lines)
	}
}

func (l *launcher) services() backend.Services {
	all := l.fake.services()
	all.Launcher = l
	return all
}
