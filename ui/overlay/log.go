package overlay

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// keepLog is how many lines of a followed log are held; the node has them all.
const keepLog = 5000

// Log shows the log of a node while it is written, filtered by text and level.
// Each line is read once, when it arrives: drawing costs what is seen.
type Log struct {
	Kit
	node string
	// stop ends the following; closed says that there is nobody left to show it to.
	stop   context.CancelFunc
	closed bool
	end    msg.Msg // why nothing more comes

	lines  []logLine
	shown  []int // indices of the lines that pass the filter
	level  int
	filter Editor
	typing bool

	up   int // lines between the last one and the end; 0 follows
	skip int // cells that are out of sight on the left
	page int
}

type logLine struct {
	text  string
	lower string
	level int
}

// levels are the messages of what the level filter lets through.
var levels = []string{"ui.log.all", "ui.log.warnings", "ui.log.errors"}

// NewLog makes the view of a node's log.
func NewLog(k Kit, node string) *Log { return &Log{Kit: k, node: node} }

// Follows takes what ends the following, and ends it at once when the view was
// closed meanwhile.
func (l *Log) Follows(stop context.CancelFunc) {
	if l.stop = stop; l.closed {
		stop()
	}
}

// Append adds lines as they came from the node.
func (l *Log) Append(lines []string) {
	for _, raw := range lines {
		short := text.Clean(text.Compact(raw))
		line := logLine{text: short, lower: strings.ToLower(short), level: levelOf(short)}
		if l.passes(line) {
			l.shown = append(l.shown, len(l.lines))
			if l.up > 0 {
				l.up++
			}
		}
		l.lines = append(l.lines, line)
	}
	if len(l.lines) > keepLog*5/4 {
		l.lines = append([]logLine(nil), l.lines[len(l.lines)-keepLog:]...)
		l.choose()
	}
}

// Ended says why nothing more comes.
func (l *Log) Ended(why msg.Msg) { l.end = why }

// levelOf is 2 for what tells of trouble, 1 for a warning.
func levelOf(short string) int {
	if len(short) > 9 && short[2] == ':' && short[5] == ':' {
		short = short[9:]
	}
	switch level, _, _ := strings.Cut(short, ": "); level {
	case "error", "panic", "fatal", "fatal error":
		return 2
	case "warn":
		return 1
	}
	return 0
}

func (l *Log) passes(line logLine) bool {
	return line.level >= l.level && strings.Contains(line.lower, strings.ToLower(l.filter.Value()))
}

// choose filters all lines anew.
func (l *Log) choose() {
	l.shown = l.shown[:0]
	for i, line := range l.lines {
		if l.passes(line) {
			l.shown = append(l.shown, i)
		}
	}
	l.up = min(l.up, len(l.shown))
}

// Title implements Overlay.
func (l *Log) Title() msg.Msg { return msg.M("ui.log.title", "node", l.node) }

// Keys implements Overlay.
func (l *Log) Keys() keys.Map {
	return keys.Map{
		{Action: keys.Back, Help: "ui.key.close", Foot: true},
		{Action: keys.Search, Help: "ui.key.filter", Foot: true},
		{Action: keys.NextPane, Help: "ui.key.level", Foot: true},
		{Action: keys.Up, Help: "ui.key.scroll", Foot: true},
		{Action: keys.Follow, Help: "ui.key.follow", Foot: true},
		{Action: keys.Right, Help: "ui.key.sideways", Foot: true},
		{Action: keys.Copy, Help: "ui.key.copy"},
	}
}

var logKeys = keys.Map{
	{Action: keys.Up}, {Action: keys.Down}, {Action: keys.PageUp}, {Action: keys.PageDown}, {Action: keys.Home}, {Action: keys.End},
	{Action: keys.Search}, {Action: keys.NextPane}, {Action: keys.Follow}, {Action: keys.Copy}, {Action: keys.Back}, {Action: keys.Quit},
	{Action: keys.Left}, {Action: keys.Right},
}

// Press implements Overlay.
func (l *Log) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	if l.typing {
		l.typeFilter(k)
		return false, nil
	}
	p, _ := logKeys.Find(k)
	switch p.Action {
	case keys.Up:
		l.up++
	case keys.Down:
		l.up--
	case keys.PageUp:
		l.up += l.page
	case keys.PageDown:
		l.up -= l.page
	case keys.Left:
		l.skip = max(0, l.skip-16)
	case keys.Right:
		l.skip += 16
	case keys.Home:
		l.up = len(l.shown)
	case keys.End, keys.Follow:
		l.up = 0
	case keys.Search:
		l.typing = true
	case keys.NextPane:
		l.level, l.skip = (l.level+1)%len(levels), 0
		l.choose()
	case keys.Copy:
		return false, Copied(l.plain())
	case keys.Back, keys.Quit:
		if l.closed = true; l.stop != nil {
			l.stop()
		}
		return true, nil
	}
	l.up = max(0, min(l.up, len(l.shown)))
	return false, nil
}

func (l *Log) typeFilter(k tea.KeyPressMsg) {
	switch k.Keystroke() {
	case "enter":
		l.typing = false
	case "esc", "ctrl+c":
		l.typing = false
		l.filter.Set("")
	default:
		l.filter.Press(k)
	}
	l.choose()
}

// Paste implements Overlay.
func (l *Log) Paste(s string) {
	if l.typing {
		l.filter.Insert(s)
		l.choose()
	}
}

func (l *Log) plain() string {
	var b strings.Builder
	for _, i := range l.shown {
		b.WriteString(l.lines[i].text + "\n")
	}
	return b.String()
}

// Lines implements Overlay.
func (l *Log) Lines(w, h int) []string {
	rows := max(1, h-1)
	l.page = max(1, rows-1)
	l.up = max(0, min(l.up, len(l.shown)-rows))
	to := len(l.shown) - l.up
	out := make([]string, 0, h)
	seen, widest := l.shown[max(0, to-rows):to], 0
	for _, i := range seen {
		widest = max(widest, text.Width(l.lines[i].text))
	}
	l.skip = max(0, min(l.skip, widest-w))
	for _, i := range seen {
		token := theme.Command
		switch l.lines[i].level {
		case 1:
			token = theme.Warn
		case 2:
			token = theme.Bad
		}
		out = append(out, l.T.S(token, text.Cut(text.Skip(l.lines[i].text, l.skip), w)))
	}
	for len(out) < rows {
		out = append(out, "")
	}
	return append(out, l.foot(w))
}

// foot says what is shown, and whether more comes.
func (l *Log) foot(w int) string {
	if l.typing {
		return l.T.S(theme.Accent, "/") + l.filter.View(l.T.Glyph(theme.Caret), w-1)
	}
	state := msg.M("ui.log.live")
	switch {
	case !l.end.Zero():
		state = l.end
	case l.up > 0:
		state = msg.M("ui.log.held", "below", l.up)
	}
	line := l.P.T(levels[l.level]) + " · " + l.P.T("ui.log.count", "shown", len(l.shown), "all", len(l.lines))
	if f := l.filter.Value(); f != "" {
		line += " · /" + f
	}
	return l.T.S(theme.Dim, text.Cut(line+" · "+l.P.S(state), w))
}
