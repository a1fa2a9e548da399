// Package timeline draws when each member ran and failed. It shows only what was observed or logged: any other time
// stays unknown.
package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/theme"
)

// Member is what is known of one member, by the operator's clock.
type Member struct {
	Node string
	// Processes are those of its log, the oldest first, and Errors the times of crashes and errors.
	Processes []logtail.Process
	Errors    []time.Time
	// Running or Down is its service's state since Since. Neither is set if that is unknown.
	Running, Down bool
	Since         time.Time
	// Served are the times in which it was seen to serve, which its log may no longer reach back to.
	Served []Span
	// Healthy says that it serves now. Colour is that of its state in the member table.
	Healthy bool
	Colour  theme.Token
}

// Span is a stretch of time.
type Span struct{ From, To time.Time }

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

// findStart returns where the axis begins: somewhat before the first sign of the incident, but not before anything is
// known of a member in trouble, whose line would be mostly dots.
func (v View) findStart() (time.Time, bool) {
	signs := []time.Time{v.WritesStopped}
	for _, m := range v.Members {
		if !m.Healthy {
			signs = append(signs, m.listSigns()...)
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
	known := signs
	for _, m := range v.Members {
		if m.Healthy {
			continue
		}
		if m.Running || m.Down {
			known = append(known, m.Since)
		}
		if len(m.Processes) > 0 {
			known = append(known, m.Processes[0].First)
		}
		if len(m.Served) > 0 {
			known = append(known, m.Served[0].From)
		}
	}
	return v.At.Add(-min(span+span/2, max(time.Second, v.At.Sub(slices.MinFunc(known, time.Time.Compare))))), true
}

// hasServed reports whether the log has nothing against the newest process having served.
func (m Member) hasServed() bool {
	return len(m.Processes) == 0 || m.Processes[len(m.Processes)-1].Served
}

// listSigns returns the times of a member's present trouble. The errors before a running process are no part of it.
func (m Member) listSigns() []time.Time {
	if m.Down {
		return append(slices.Clone(m.Errors), m.Since)
	}
	return slices.DeleteFunc(slices.Clone(m.Errors), func(at time.Time) bool { return m.Running && at.Before(m.Since) })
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
	rows := make([][]cell, len(v.Members))
	for i, m := range v.Members {
		rows[i] = v.drawMember(m, a)
	}
	v.withdrawServing(rows, a)
	var lines []string
	for i, m := range v.Members {
		lines = append(lines, text.Left(m.Node, nameWidth)+renderCells(v.T, rows[i]))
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

func (v View) drawMember(m Member, a axis) []cell {
	cells := slices.Repeat([]cell{unknown}, a.cells)
	fill := func(from, to time.Time, c cell) {
		for x := max(0, a.locate(from)); x <= a.locate(to); x++ {
			cells[x] = c
		}
	}
	for _, span := range m.Served {
		fill(span.From, span.To, running)
	}
	m.drawProcesses(fill, v.At)
	switch {
	case m.Down:
		fill(m.Since, v.At, down)
	case m.Running && m.Healthy:
		fill(m.Since, v.At, running)
	case m.Running && m.hasServed() && v.WritesStopped.After(m.Since):
		fill(m.Since, v.WritesStopped, running)
		fill(v.WritesStopped, v.At, cell{degraded.glyph, m.Colour})
	case m.Running: // Nothing shows since when it has not served, so none of its time is green.
		if last := len(m.Processes) - 1; last >= 0 && m.Processes[last].Last.After(m.Since) { // Since is not exact.
			fill(m.Processes[last].First, v.At, cell{degraded.glyph, m.Colour})
		}
		fill(m.Since, v.At, cell{degraded.glyph, m.Colour})
	}
	for _, at := range m.Errors {
		fill(at, at, failure)
	}
	return cells
}

// withdrawServing marks a member as only running while too few others can have served for a quorum. Its own log
// says that its process has served, but not until when.
func (v View) withdrawServing(rows [][]cell, a axis) {
	for x := range a.cells {
		up := 0
		for _, row := range rows {
			if row[x] != down && row[x] != degraded {
				up++
			}
		}
		for i, row := range rows {
			servesNow := v.Members[i].Healthy && x == a.cells-1
			if row[x] == running && !servesNow && !majority.IsReached(up, len(rows)) {
				row[x] = degraded
			}
		}
	}
}

// drawProcesses draws what the log shows. A stop, or a start that has failed, leaves the member down until the next.
func (m Member) drawProcesses(fill func(from, to time.Time, c cell), now time.Time) {
	for i, p := range m.Processes {
		idleFrom := p.First
		if p.Served {
			fill(p.First, cmp.Or(p.Stopping, p.Last), running)
			if idleFrom = p.Stopping; idleFrom.IsZero() {
				continue
			}
		}
		if i+1 < len(m.Processes) {
			fill(p.Last, m.Processes[i+1].First, down)
		} else if m.Down {
			fill(p.Last, now, down)
		}
		fill(idleFrom, p.Last, degraded)
	}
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
