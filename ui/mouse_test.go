package ui

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows/report"
)

// click clicks the first place where the screen shows a label.
func (d *driver) click(label string) *driver {
	d.t.Helper()
	for y, line := range strings.Split(d.screen(), "\n") {
		if before, _, found := strings.Cut(line, label); found {
			d.update(tea.MouseClickMsg{X: text.Width(before), Y: y, Button: tea.MouseLeft})
			return d
		}
	}
	d.t.Fatalf("nothing to click at %q:\n%s", label, d.screen())
	return d
}

func TestMouseSelectsAndScrolls(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	d.click("master-3").shows("› master-3")
	d.click("Restart members").shows("› Restart members")
	d.update(tea.MouseWheelMsg{Button: tea.MouseWheelUp})
	d.shows("› Rejoin member")
	d.click("3 Space").shows("Largest objects")
	d.click("1 Cluster").click("enter plan").shows("Preflight")
	d.click(" 4 ").shows("Step 4 on")
	if strings.Contains(d.m.View().Content, "\x1b_") {
		t.Error("the marks of the zones reach the terminal")
	}
}

func TestMouseConfirmsNothing(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	d.press("down", "enter").click("enter confirm").shows("y yes")
	d.click("y yes").click("y: start")
	d.update(tea.MouseWheelMsg{Button: tea.MouseWheelDown})
	if d.shows("y yes"); len(d.f.approvals) != 0 {
		t.Error("a click has started a run")
	}
}

func TestMouseIsReleasedForSelectingText(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, nil).toDiagnose()
	expect := func(want tea.MouseMode, when string) {
		t.Helper()
		if d.m.frame = ""; d.m.View().MouseMode != want {
			t.Errorf("%s: the mouse mode is not %v", when, want)
		}
	}
	expect(tea.MouseModeCellMotion, "at first")
	d.press("M")
	expect(tea.MouseModeNone, "after M")
	d.press("M")
	expect(tea.MouseModeCellMotion, "after M again")
	d.m.s.Screens.Push(screens.NewReport(d.m.s, report.Summary{Headline: msg.Raw("Done."), Cleanup: []report.Cleanup{{Node: "master-1", Line: "rm -r /old"}}}, "1"))
	expect(tea.MouseModeNone, "beside a command")
}

func TestMouseResumesNothing(t *testing.T) {
	d := drive(t, "en", "one-down", 120, 36, func(f *fake) { f.ending = "failed" })
	d.toExecute().pass(15 * time.Second)
	before := d.m.s.Screens.Top()
	d.update(tea.MouseWheelMsg{Button: tea.MouseWheelDown})
	if d.press("down").click("enter choose"); d.m.s.Screens.Top() != before {
		t.Errorf("a click has left the stopped run:\n%s", d.screen())
	}
}
