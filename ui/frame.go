package ui

import (
	"cmp"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// View implements tea.Model.
func (m *model) View() tea.View {
	if m.frame == "" {
		m.frame = m.render()
	}
	v := tea.NewView(m.frame)
	v.AltScreen, v.MouseMode = true, m.chooseMouseMode()
	v.WindowTitle = text.Clean("novatui " + m.s.Info.Name)
	return v
}

// render draws exactly what fits: at most h lines of at most w cells.
func (m *model) render() string {
	if m.w <= 0 || m.h <= 0 { // the first view comes before the size is known
		return ""
	}
	w := m.w - 2
	if w < 1 {
		w = 1
	}
	var lines []string
	rules := m.h >= 10
	lines = append(lines, m.header(w))
	room := m.h - 2
	if rules {
		lines = append(lines, cmp.Or(m.s.RenderStatusBand(w), m.s.T.Line(w)))
		room -= 2
	}
	lines = append(lines, m.body(w, max(0, room))...)
	for len(lines) < m.h-1-b2i(rules) {
		lines = append(lines, "")
	}
	if rules {
		lines = append(lines, m.renderLowerRule(lines[0], w))
	}
	lines = append(lines, m.footer(w))
	if len(lines) > m.h {
		lines = append(lines[:m.h-1:m.h-1], lines[len(lines)-1])
	}
	for i, l := range lines {
		lines[i] = text.Cut(" "+l, m.w)
	}
	m.zones = zone.Extract(lines)
	return m.s.T.Fold(strings.Join(lines, "\n"))
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// body is the screen, its lower part covered by the overlay on top.
func (m *model) body(w, h int) []string {
	coach := m.coach(w, h)
	lines := m.s.Screens.Top().Lines(w, h-len(coach))
	if len(coach) > 0 {
		for len(lines) < h-len(coach) {
			lines = append(lines, "")
		}
		lines = append(lines, coach...)
	}
	top, ok := m.s.Overlays.Top()
	if m.s.Seat.Halted() {
		top, ok = m.s.Seat.Halt(), true
	}
	if !ok {
		return lines[:min(len(lines), h)]
	}
	return m.sheet(lines, top, w, h)
}

// sheet lays an overlay over the lower part of the screen; the first lines of
// the screen stay as long as the overlay does not need their room.
func (m *model) sheet(lines []string, top overlay.Overlay, w, h int) []string {
	keep := min(2, max(0, h-8))
	inner := top.Lines(w, max(1, h-keep-1))
	inner = inner[:min(len(inner), max(0, h-1))]
	title := " " + m.s.P.S(top.Title()) + " "
	edge := m.s.T.Line(2) + m.s.T.S(theme.Accent, title) + m.s.T.Line(w-2-text.Width(title))
	// The screen's first sentences end before a blank line, a table or a panel.
	first := max(0, slices.IndexFunc(lines, func(l string) bool { return l == "" || opensBlock(l) }))
	room := max(0, h-len(inner)-1)
	if isConfirmation(top) && len(lines) != room { // unless the screen has made space for it
		room = min(room, first+1) // nothing beside what is confirmed
	}
	var out []string
	for i := range room {
		l := ""
		if i < len(lines) {
			l = lines[i]
		}
		out = append(out, l)
	}
	// What is left of a block that the sheet cuts through would mislead.
	if n := len(out); n > 0 && n < len(lines) {
		out[n-1] = ""
		if n > 1 && n <= first {
			out[n-2] = text.More(out[n-2], w)
		} else if n > 1 && opensBlock(out[n-2]) && (n-2 == first || strings.HasPrefix(ansi.Strip(out[n-2]), "╭")) {
			out[n-2] = ""
		}
	}
	out = append(out, text.Cut(edge, w))
	return append(out, inner...)
}

// opensBlock reports whether a line is the top of a panel, or indented like a table.
func opensBlock(line string) bool {
	plain := ansi.Strip(line)
	return strings.HasPrefix(plain, "╭") || strings.HasPrefix(plain, "──") || strings.HasPrefix(plain, "  ")
}

func isConfirmation(o overlay.Overlay) bool {
	_, ok := o.(*overlay.Confirm)
	return ok
}

// coach is the line of a drill that says what to press next.
func (m *model) coach(w, h int) []string {
	if m.s.Info.Drill == "" || h < 6 {
		return nil
	}
	if _, ok := m.s.Overlays.Top(); ok {
		return nil
	}
	next := m.s.P.S(m.s.Screens.Top().Coach())
	if next == "" {
		return nil
	}
	var out []string
	for _, l := range text.WrapMax(m.s.P.T("ui.coach", "next", next), min(w, 100), 3) {
		out = append(out, m.s.T.S(theme.Accent, l))
	}
	return append([]string{""}, out...)
}

// header says where one is, on what, and how dangerous it is.
func (m *model) header(w int) string {
	t, p := m.s.T, m.s.P
	name := t.S(theme.Strong, "novatui")
	cluster := t.S(theme.Accent, text.Clean(m.s.Info.Name))
	environment := m.environment()
	mode := m.renderMode()
	clock := ""
	if m.s.Info.Drill != "" || m.class != nil { // There the time is scored.
		clock = "  " + t.S(theme.Dim, p.T("ui.elapsed", "time", text.Clock(m.s.Now().Sub(m.s.Opened))))
	}
	left := strings.Join([]string{name, cluster, environment, mode}, "  ")
	if m.s.Back.Backend == nil { // no cluster was chosen yet
		left = name + "  " + mode
	}
	if m.class != nil {
		left = name + "  " + t.S(theme.Accent, p.S(m.class.Title()))
	}
	room := w - text.Width(left) - text.Width(clock) - 2
	if room < 12 { // narrow: the program's own name goes first
		left = strings.Join([]string{cluster, environment, mode}, " ")
		if m.class != nil {
			left = t.S(theme.Accent, p.S(m.class.Title()))
		}
		room = w - text.Width(left) - text.Width(clock) - 2
	}
	right := m.place(room) + clock
	return text.Cut(left+text.Spaces(max(1, w-text.Width(left)-text.Width(right)))+right, w)
}

// renderMode says whether the wizard is changing anything.
func (m *model) renderMode() string {
	t, p := m.s.T, m.s.P
	if _, reading := m.first.(*pager); reading || m.s.IsOffline() {
		return t.S(theme.Warn, p.T("ui.offline"))
	}
	mode := t.S(theme.Good, p.T("ui.readonly"))
	if m.s.Screens.Top().Step() == screens.StepReview {
		mode = t.S(theme.Good, p.T("ui.preview"))
	}
	if top, _ := m.s.Overlays.Top(); isConfirmation(top) || m.showsOwnRun() { // A change is at hand, or was just made.
		mode = ""
	}
	if m.s.Run.Preparing {
		mode = t.S(theme.Warn, p.T("ui.preparing"))
	}
	if m.s.Run.IsActive() {
		word := "ui.running"
		switch {
		case m.s.Run.Stopping:
			word = "ui.stopping"
		case m.s.Run.Paused:
			word = "ui.paused"
		}
		mode = widget.Badge(t, theme.Accent, p.T(word))
	}
	return mode
}

// showsOwnRun reports whether a run of this wizard, or its report, is on the screen.
func (m *model) showsOwnRun() bool {
	switch m.s.Screens.Top().(type) {
	case *screens.Execute, *screens.Report:
		return true
	}
	return false
}

func (m *model) environment() string {
	word := m.s.P.Or("ui.env."+m.s.Info.Environment, m.s.Info.Environment)
	if m.s.Info.Environment == "production" || m.s.Info.Environment == "" {
		return m.s.T.S(theme.Alarm, " "+word+" ")
	}
	return m.s.T.S(theme.Calm, " "+word+" ")
}

// place is the path with the present step in capitals, or as much of it as
// has room.
func (m *model) place(room int) string {
	if room < 6 {
		return ""
	}
	if _, ok := m.findActiveTab(); ok {
		all, active := m.renderTabs()
		if text.Width(all) <= room {
			return all
		}
		return text.Cut(active, room)
	}
	top := m.s.Screens.Top()
	if own := top.Place(); !own.Zero() {
		return m.s.T.S(theme.Accent, text.Cut(m.s.P.S(own), room))
	}
	step := top.Step()
	here := strings.ToUpper(m.s.P.S(step.Name()))
	parts := []string{m.s.T.S(theme.Accent, here)}
	if step > screens.StepConnect {
		parts = append([]string{m.s.T.S(theme.Dim, m.s.P.S((step - 1).Name()))}, parts...)
	}
	if step < screens.StepReport {
		parts = append(parts, m.s.T.S(theme.Dim, m.s.P.S((step+1).Name())))
	}
	for len(parts) > 1 {
		line := strings.Join(parts, m.s.T.S(theme.Dim, " > "))
		if text.Width(line) <= room {
			return line
		}
		if len(parts) == 3 {
			parts = parts[:2]
			continue
		}
		parts = []string{m.s.T.S(theme.Accent, here)}
	}
	return text.Cut(parts[0], room)
}

// footer shows a message for a while, else the keys that matter here.
func (m *model) footer(w int) string {
	if m.s.Seat.Halted() {
		return ""
	}
	said := ""
	if f, ok := m.s.Flash.Current(); ok {
		said = m.s.T.S(theme.Accent, text.Cut(m.s.P.S(f), w))
		if _, open := m.s.Overlays.Top(); !open {
			return said
		}
		said += "   " // whoever has a window before him needs the key that closes it
		w -= text.Width(said)
	}
	bindings := append(keys.Map(nil), m.s.Screens.Top().Keys()...)
	if top, ok := m.s.Overlays.Top(); ok {
		bindings = top.Keys()
	} else if own, ok := m.s.Screens.Top().(interface{ TypingKeys() keys.Map }); ok {
		bindings = own.TypingKeys()
	} else if typist, ok := m.s.Screens.Top().(screens.Typist); ok && typist.Typing() {
		bindings = keys.Map{{Action: keys.Enter, Help: "ui.key.accept", Foot: true}, {Action: keys.Back, Help: "ui.key.close", Foot: true}}
	} else {
		_, onTab := m.findActiveTab()
		for _, b := range m.everywhere() {
			b.Foot = b.Foot || onTab && (b.Action == keys.Quit || b.Action == keys.Palette)
			bindings = append(bindings, b)
		}
	}
	return said + m.footKeys(bindings.ListShown(), max(0, w))
}

// footKeys shows as many of the chosen keys as fit, and the help in any case.
func (m *model) footKeys(bindings keys.Map, w int) string {
	label := func(b keys.Binding) string {
		return markKey(b.Action, m.s.T.S(theme.Accent, m.s.Key(b.Action))+" "+m.s.T.S(theme.Dim, m.s.P.T(b.Help)))
	}
	tail := ""
	var shown []string
	for _, b := range bindings {
		switch {
		case !b.Foot:
		case b.Action == keys.Help, b.Action == keys.Palette && w >= 78:
			tail = strings.TrimSpace(label(b) + "   " + tail)
		default:
			shown = append(shown, label(b))
		}
	}
	for {
		line := strings.Join(shown, "   ")
		if tail != "" && line != "" {
			line += "   "
		}
		line += tail
		if text.Width(line) <= w || len(shown) == 0 {
			return text.Cut(line, w)
		}
		shown = shown[:len(shown)-1]
	}
}
