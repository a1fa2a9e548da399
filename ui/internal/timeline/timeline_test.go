package timeline

import (
	"slices"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

var now = time.Date(2026, 11, 3, 2, 0, 0, 0, time.UTC)

func ago(minutes int) time.Time { return now.Add(-time.Duration(minutes) * time.Minute) }

func render(v View, w int) []string {
	v.T, v.P, v.At = theme.New(false, false), text.New("en"), now
	lines := v.Render(w)
	for i := range lines {
		lines[i] = ansi.Strip(lines[i])
	}
	return lines
}

func TestShowsOnlyWhatWasObserved(t *testing.T) {
	got := render(View{WritesStopped: ago(20), Snapshot: ago(40), Members: []Member{
		{Node: "a", Running: true, Healthy: true, Since: ago(30)},
		{Node: "b", Processes: [][2]time.Time{{ago(45), ago(24)}}, Errors: []time.Time{ago(24)}, Down: true, Since: ago(15)},
		{Node: "c"},
		{Node: "d", Running: true, Since: ago(90)},
	}}, 63)
	want := []string{
		"a  ······························━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━",
		"b  ···············━━━━━━━━━━━━━━━━━━━━━✗········╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌",
		"c  ····························································",
		"d  ━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅┅",
		"   01:00               ◆ 01:20 snapshot    ▲ 01:40 no writes   ",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%q\nwant\n%q", got, want)
	}
}

func TestIsLeftOutWithoutAnyTime(t *testing.T) {
	if got := render(View{Snapshot: ago(5), Members: []Member{{Node: "a"}, {Node: "b", Running: true, Healthy: true, Since: ago(9)}}}, 80); got != nil {
		t.Errorf("got %q", got)
	}
}
