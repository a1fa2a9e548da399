package dashboard

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// LogEvent is a warning or an error that members have logged, with the time of its last occurrence.
type LogEvent struct {
	At      time.Time
	Message string
	Nodes   []string
	Count   int
}

// routineWarning matches what etcd says about its config at every start, and about a client that only tested the port.
var routineWarning = regexp.MustCompile(`(?i)^(simple token is not|running http and grpc server on single port|check file permission|` +
	`it isn't recommended to use default name|unrecognized environment variable|failed to (update storage|detect schema) version|rejected connection[^:]*: EOF)|deprecated`)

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
			if !slices.Contains([]string{"warn", "error", "panic", "fatal"}, level) || level == "warn" && routineWarning.MatchString(message) {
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
			e.Nodes = lists.AppendNew(e.Nodes, n.Node)
		}
	}
	return events
}

// ListEvents returns what the polls have seen, and below it what the members have logged, each newest first.
func ListEvents(m *monitor.Monitor, logged []LogEvent) []monitor.Event {
	events := m.Events()
	for _, e := range slices.SortedStableFunc(slices.Values(logged), func(a, b LogEvent) int { return b.At.Compare(a.At) }) {
		where, line := msg.Raw(e.Nodes[0]), e.Message
		if len(e.Nodes) > 1 {
			where = msg.M("ui.dash.nodes", "n", len(e.Nodes))
		}
		if e.Count > len(e.Nodes) {
			line += fmt.Sprintf(" ×%d", e.Count)
		}
		events = append(events, monitor.Event{At: e.At, Type: monitor.EventLog, Text: msg.M("ui.dash.event.log", "where", where, "line", line)})
	}
	return events
}

// RenderEvent returns an event behind its age, in lines of at most w cells.
func (r Renderer) RenderEvent(e monitor.Event, w int) []string {
	const ageWidth = 7
	token := theme.Plain
	switch {
	case e.Bad:
		token = theme.Bad
	case e.IsDeletion():
		token = theme.Warn
	case e.Type == monitor.EventLog:
		token = theme.Command
	}
	return widget.Hang(r.T.S(theme.Dim, text.Right(r.P.Age(r.Now.Sub(e.At)), ageWidth))+"  ", r.WrapText(token, r.P.S(e.Text), w-ageWidth-2))
}

func (v View) buildEvents(w, h int) widget.Panel {
	panel := widget.Panel{Title: v.P.T("ui.dash.events")}
	if v.HasTabs {
		panel.Note = v.FormatKey(keys.EventsTab, "ui.dash.key.show-all")
	}
	for _, e := range v.Events {
		lines := v.RenderEvent(e, w-widget.PanelFrame)
		if len(panel.Lines) > 0 && len(panel.Lines)+len(lines) > h-2 {
			break
		}
		panel.Lines = append(panel.Lines, lines...)
	}
	if len(v.Events) == 0 {
		panel.Lines = []string{v.T.S(theme.Dim, v.P.T("ui.dash.events.none"))}
	}
	return panel
}
