package timeline

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/logtail"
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
		{Node: "b", Processes: []logtail.Process{{First: ago(45), Last: ago(24), Served: true}}, Errors: []time.Time{ago(24)}, Down: true, Since: ago(15)},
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

func TestFailingMembersAreNotDrawnAsServing(t *testing.T) {
	loop := []logtail.Process{{First: ago(20), Last: ago(20)}, {First: ago(10), Last: ago(10)}}
	got := render(View{Members: []Member{
		{Node: "a", Processes: loop, Errors: []time.Time{ago(20)}, Down: true, Since: ago(1)},
		{Node: "b", Processes: []logtail.Process{{First: ago(10), Last: ago(5), Served: true}}, Running: true, Since: ago(10)},
	}}, 23)
	// The axis begins with the first event.
	if want := []string{"a  ✗╌╌╌╌╌╌╌╌╌┅╌╌╌╌╌╌╌╌╌", "b  ··········┅┅┅┅┅┅┅┅┅┅"}; !slices.Equal(got[:2], want) {
		t.Errorf("got\n%q\nwant\n%q", got, want)
	}
}

func TestAnErrorBeforeTheRunningProcessDoesNotStretchTheAxis(t *testing.T) {
	got := render(View{WritesStopped: ago(2), Members: []Member{{Node: "a", Errors: []time.Time{ago(90)}, Running: true, Since: ago(10)}}}, 63)
	if strings.ContainsAny(got[0], "·✗") {
		t.Errorf("got %q", got)
	}
}

func TestNobodyServesWithoutAQuorum(t *testing.T) {
	served := []logtail.Process{{First: ago(30), Last: ago(10), Served: true}}
	got := render(View{Members: []Member{
		{Node: "a", Processes: served, Down: true, Since: ago(10)},
		{Node: "b", Processes: served, Down: true, Since: ago(20)},
		{Node: "c", Processes: served, Down: true, Since: ago(20)},
	}}, 33)
	if want := "a  ━━━━━━━━━━┅┅┅┅┅┅┅┅┅┅╌╌╌╌╌╌╌╌╌╌"; got[0] != want {
		t.Errorf("got %q, want %q", got[0], want)
	}
}

func TestNobodyServesOnceTheOthersAreStopping(t *testing.T) {
	stopped := Member{Node: "b", Processes: []logtail.Process{{First: ago(30), Stopping: ago(20), Last: ago(15), Served: true}}, Down: true, Since: ago(10)}
	got := render(View{Members: []Member{
		{Node: "a", Processes: []logtail.Process{{First: ago(30), Last: ago(10), Served: true}}, Errors: []time.Time{ago(30)}, Down: true, Since: ago(10)}, stopped, stopped,
	}}, 33)
	if want := []string{"a  ✗━━━━━━━━━┅┅┅┅┅┅┅┅┅┅╌╌╌╌╌╌╌╌╌╌", "b  ━━━━━━━━━━┅┅┅┅┅┅╌╌╌╌╌╌╌╌╌╌╌╌╌╌"}; !slices.Equal(got[:2], want) {
		t.Errorf("got %q, want %q", got[:2], want)
	}
}

func TestKeepsWhatWasSeenBeforeTheLog(t *testing.T) {
	got := render(View{Members: []Member{{Node: "a", Served: []Span{{ago(30), ago(21)}}, Down: true, Since: ago(20)}}}, 33)
	if want := "a  ━━━━━━━━━━╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌"; got[0] != want {
		t.Errorf("got %q, want %q", got[0], want)
	}
}
