package dashboard

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// LogEvent is a warning or an error that members have logged, with the time of its last occurrence.
type LogEvent struct {
	At      time.Time
	Message string
	Nodes   []string
	Count   int
}

// FindLogEvents returns the warnings and errors in the nodes' logs. Lines with the same message are one event.
func FindLogEvents(f etcdops.Facts) []LogEvent {
	var events []LogEvent
	index := map[string]int{}
	for _, n := range f.Nodes {
		for _, line := range n.Journal {
			if line.Time.IsZero() || strings.HasPrefix(line.Text, `{"level":"info"`) {
				continue
			}
			level, message, _ := strings.Cut(text.Compact(line.Text), ": ")
			if !slices.Contains([]string{"warn", "error", "panic", "fatal"}, level) {
				continue
			}
			// The error and the fields behind the message differ from line to line.
			message, _, _ = strings.Cut(message, "  ")
			message, _, _ = strings.Cut(message, ": ")
			if _, seen := index[message]; !seen {
				index[message] = len(events)
				events = append(events, LogEvent{Message: text.Clean(message)})
			}
			e := &events[index[message]]
			if e.Count++; line.Time.After(e.At) {
				e.At = line.Time
			}
			if !slices.Contains(e.Nodes, n.Node) {
				e.Nodes = append(e.Nodes, n.Node)
			}
		}
	}
	return events
}

// buildEvents returns what the polls have seen and the members have logged, newest first.
func (v View) buildEvents(w int) widget.Panel {
	type row struct {
		at          time.Time
		text, count string
	}
	var rows []row
	for _, e := range slices.Backward(v.Monitor.Events()) {
		token := theme.Plain
		if e.Bad {
			token = theme.Bad
		}
		rows = append(rows, row{at: e.At, text: v.T.S(token, v.P.S(e.Text))})
	}
	for _, e := range v.LogEvents {
		where := text.Clean(e.Nodes[0])
		if len(e.Nodes) > 1 {
			where = v.P.T("ui.dash.nodes", "n", len(e.Nodes))
		}
		r := row{at: e.At, text: where + ": " + v.T.S(theme.Command, e.Message)}
		if e.Count > len(e.Nodes) {
			r.count = v.T.S(theme.Dim, fmt.Sprintf("×%d", e.Count))
		}
		rows = append(rows, r)
	}
	slices.SortStableFunc(rows, func(a, b row) int { return b.at.Compare(a.at) })
	panel := widget.Panel{Title: v.P.T("ui.dash.events"), Note: v.FormatKey(keys.Log, "ui.dash.key.log")}
	const ageWidth = 7
	for _, r := range rows {
		age := v.T.S(theme.Dim, text.Right(v.P.Age(v.Now.Sub(r.at)), ageWidth))
		panel.Lines = append(panel.Lines, widget.Spread(age+"  "+r.text, r.count, w-widget.PanelFrame))
	}
	if len(rows) == 0 {
		panel.Lines = []string{v.T.S(theme.Dim, v.P.T("ui.dash.events.none"))}
	}
	return panel
}
