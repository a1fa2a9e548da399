// Package timeline draws when each member ran and failed. It shows only what was observed or logged: any other time
// stays unknown.
package timeline

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
)

// Member is what is known of one member, by the operator's clock.
type Member struct {
	Node string
	// Processes are the first and the last log line of each process, and Errors the times of crashes and errors.
	Processes [][2]time.Time
	Errors    []time.Time
	// Running or Down is its service's state since Since. Neither is set if that is unknown.
	Running, Down bool
	Since         time.Time
	// Healthy says that it serves now.
	Healthy bool
}

// View is the history of an incident.
type View struct {
	T *theme.Theme
	P *text.Printer
	// At is when the members were observed.
	At      time.Time
	Members []Member
	// WritesStopped and Snapshot, the time of the newest one, are zero where unknown.
	WritesStopped, Snapshot time.Time
}

const (
	minSpan = time.Minute
	// snapshotReach is how many times longer than the incident the axis may get to include the snapshot.
	snapshotReach = 8
)

// findStart returns where the axis begins: somewhat before the first sign of the incident.
func (v View) findStart() (time.Time, bool) {
	signs := []time.Time{v.WritesStopped}
	for _, m := range v.Members {
		if !m.Healthy {
			signs = append(append(signs, m.Errors...), m.findFailure())
		}
	}
	signs = slices.DeleteFunc(signs, func(t time.Time) bool { return t.IsZero() || t.After(v.At) })
	if len(signs) == 0 {
		return time.Time{}, false
	}
	span := max(minSpan, v.At.Sub(slices.MinFunc(signs, time.Time.Compare)))
	if age := v.At.Sub(v.Snapshot); !v.Snapshot.IsZero() && age/snapshotReach < span {
		span = max(span, age)
	}
	return v.At.Add(-span - span/2), true
}

func (m Member) findFailure() time.Time {
	if m.Down {
		return m.Since
	}
	return time.Time{}
}

// Render returns a line of w cells for each member, and the axis. It returns nothing if no time of the incident is known.
func (v View) Render(w int) []string {
	start, known := v.findStart()
	nameWidth := 0
	for _, m := range v.Members {
		nameWidth = max(nameWidth, text.Width(m.Node)+2)
	}
	a := axis{start, v.At, w - nameWidth}
	if !known || a.cells < 20 {
		return nil
	}
	var lines []string
	for _, m := range v.Members {
		lines = append(lines, text.Left(m.Node, nameWidth)+v.renderMember(m, a))
	}
	return append(lines, text.Spaces(nameWidth)+v.renderLabels(a))
}

// axis maps times to cells.
type axis struct {
	start, end time.Time
	cells      int
}

// locate returns the cell of a time, which is negative before the start.
func (a axis) locate(t time.Time) int {
	if t.Before(a.start) {
		return -1
	}
	return min(a.cells-1, int(float64(t.Sub(a.start))/float64(a.end.Sub(a.start))*float64(a.cells)))
}

type cell struct {
	glyph string
	token theme.Token
}

var (
	unknown  = cell{"·", theme.Dim}
	running  = cell{"━", theme.Good}
	degraded = cell{"┅", theme.Warn}
	down     = cell{"╌", theme.Bad}
	failure  = cell{"✗", theme.Bad}
)

func (v View) renderMember(m Member, a axis) string {
	cells := slices.Repeat([]cell{unknown}, a.cells)
	fill := func(from, to time.Time, c cell) {
		for x := max(0, a.locate(from)); x <= a.locate(to); x++ {
			cells[x] = c
		}
	}
	for _, span := range m.Processes {
		fill(span[0], span[1], running)
	}
	switch {
	case m.Down:
		fill(m.Since, v.At, down)
	case m.Running:
		fill(m.Since, v.At, running)
		if !m.Healthy && !v.WritesStopped.IsZero() {
			fill(slices.MaxFunc([]time.Time{m.Since, v.WritesStopped}, time.Time.Compare), v.At, degraded)
		} else if !m.Healthy {
			fill(v.At, v.At, degraded)
		}
	}
	for _, at := range m.Errors {
		fill(at, at, failure)
	}
	return renderCells(v.T, cells)
}

func renderCells(t *theme.Theme, cells []cell) string {
	var line strings.Builder
	for from := 0; from < len(cells); {
		to := from + 1
		for to < len(cells) && cells[to] == cells[from] {
			to++
		}
		line.WriteString(t.S(cells[from].token, strings.Repeat(cells[from].glyph, to-from)))
		from = to
	}
	return line.String()
}

// renderLabels returns the labels of the axis. One that would cover a more important one is left out.
func (v View) renderLabels(a axis) string {
	layout := time.TimeOnly
	if span := a.end.Sub(a.start); span > 24*time.Hour {
		layout = "01-02 15:04"
	} else if span > 10*time.Minute {
		layout = "15:04"
	}
	line := []rune(text.Spaces(a.cells))
	put := func(t time.Time, pointer, id string) {
		a.placeLabel(line, t, pointer, strings.TrimSpace(t.In(v.At.Location()).Format(layout)+" "+v.P.Or(id, "")))
	}
	put(v.WritesStopped, "▲", "ui.incident.timeline.writes")
	put(v.Snapshot, "◆", "ui.incident.timeline.snapshot")
	put(a.end, "", "")
	put(a.start, "", "")
	return v.T.S(theme.Dim, string(line))
}

// placeLabel puts a label into the free cells of a line. It points at its time with its first character, or else with
// its last.
func (a axis) placeLabel(line []rune, t time.Time, pointer, label string) {
	at := a.locate(t)
	if t.IsZero() || at < 0 {
		return
	}
	runes := []rune(strings.TrimSpace(pointer + " " + label))
	for _, from := range []int{at, at - len(runes) + 1} {
		to := from + len(runes)
		if from >= 0 && to <= a.cells && strings.TrimSpace(string(line[max(0, from-1):min(a.cells, to+1)])) == "" {
			copy(line[from:], runes)
			return
		}
		runes = []rune(strings.TrimSpace(label + " " + pointer))
	}
}
