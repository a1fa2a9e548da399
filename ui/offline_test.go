package ui

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows/engine"
)

// driveSaved opens a diagnosis a year after it was saved.
func driveSaved(t *testing.T, scenario string, r backend.Recording) *driver {
	t.Helper()
	d := &driver{t: t, now: epoch.AddDate(1, 0, 0)}
	d.f, r.At = newFake("en", scenario, func() time.Time { return epoch }), epoch
	return d.begin(newModel(backend.Services{Backend: d.f, Recording: &r}, look{lang: "en"}, d.world()), 120, 36)
}

func TestSavedDiagnosisDoesNotAge(t *testing.T) {
	for _, scenario := range []string{"healthy", "one-down", "quorum-lost"} {
		d := driveSaved(t, scenario, backend.Recording{}).toDiagnose()
		d.shows("offline", "as of "+epoch.Format("2006-01-02 15:04"))
		d.hides("365d", "365 d")
		before := d.screen()
		d.pass(2 * time.Minute)
		if d.screen() != before {
			t.Errorf("%s\nhas become\n%s", before, d.screen())
		}
	}
}

func TestSavedPlanCannotBeConfirmed(t *testing.T) {
	d := driveSaved(t, "one-down", backend.Recording{}).toReview().press("enter")
	d.shows("offline", "nothing can be run")
	if _, open := d.m.s.Overlays.Top(); open || d.m.s.Screens.Top().Step() != screens.StepReview {
		t.Errorf("not on the plan:\n%s", d.screen())
	}
}

func TestSavedDiagnosisNamesAnUnfinishedRun(t *testing.T) {
	run := engine.RunInfo{ID: "the-run", Title: msg.Raw("Restore"), Started: epoch.Add(-time.Minute)}
	driveSaved(t, "one-down", backend.Recording{Runs: []engine.RunInfo{run}}).shows("the-run", "in the middle of that run")
}

func TestPagerScrollsTranslatesAndQuits(t *testing.T) {
	d := &driver{t: t, now: epoch}
	d.f = newFake("en", "healthy", func() time.Time { return epoch })
	render := func(lang string, _ int) string { return strings.Repeat("line\n", 100) + "last in " + lang }
	d.begin(newPager(render, look{lang: "en"}, d.world()), 80, 24).hides("last in")
	d.press("enter", "end").shows("offline", "last in en")
	d.press(keys.Label(keys.Language)).shows("last in ru")
	if d.m.leaving || !d.press("q").m.leaving {
		t.Error("q, and only q, must quit")
	}
}

func TestSavedDiagnosisDoesNotSoundLive(t *testing.T) {
	driveSaved(t, "one-down", backend.Recording{}).toDiagnose().press("?").hides("Refreshes")
	driveSaved(t, "one-down", backend.Recording{}).toDiagnose().press("Y").shows("OFFLINE")
}
