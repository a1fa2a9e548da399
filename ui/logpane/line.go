package logpane

import (
	"regexp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// logLevel matches the level of a line of etcd's log after text.Compact.
var logLevel = regexp.MustCompile(`^(?:\d\d:\d\d:\d\d )?(debug|info|warn|error|panic|fatal): `)

// draw returns the line with index i as one to rows rows of at most w cells.
func (p *Pane) draw(t *theme.Theme, i, w, rows int) []string {
	l := &p.lines[i]
	if l.short == "" || !l.Msg.Zero() { // A message follows the language, which can change.
		l.short = text.Compact(p.format(*l))
		l.near = text.Near(l.short)
		l.bare = text.Bare(l.near)
		if level := logLevel.FindStringSubmatch(l.short); level != nil {
			l.level = level[1]
		}
		if l.level == "warn" { // Bare drops the level, and a colour alone must not carry it.
			l.bare = "▲ " + l.bare
		}
	}
	shown := l.short
	switch {
	case p.skip > 0: // whoever scrolls sideways wants all of it
		shown, rows = text.Skip(shown, p.skip), 1
	case w < narrow:
		shown = l.bare
	case w < wide:
		shown = l.near
	}
	token := l.chooseToken()
	if p.hit == i+p.dropped {
		token = theme.Accent
	}
	const indent = "  "
	var wrapped []string
	if rows > 1 && text.Width(shown) > w {
		wrapped = text.WrapMax(text.Cut(shown, rows*w), w-len(indent), rows)
	}
	if len(wrapped) < 2 || len(wrapped) > rows {
		return []string{t.S(token, text.Cut(shown, w))}
	}
	for y, row := range wrapped {
		if y > 0 {
			row = indent + row
		}
		wrapped[y] = t.S(token, row)
	}
	return wrapped
}

// chooseToken returns the colour of a line.
func (l *line) chooseToken() theme.Token {
	switch {
	case l.Kind == engine.LineNote || l.Kind == engine.LineGap:
		return theme.Dim
	case isDescribed(l.OutputLine):
		return theme.Plain
	case l.Kind == engine.LineCommand:
		return theme.Strong
	case !l.Msg.Zero(): // a milestone of etcd's log
		return theme.Accent
	case l.level == "info" || l.level == "debug": // etcd's tools log these to standard error too.
		return theme.Command
	case l.level != "" || l.Kind == engine.LineErr:
		return theme.Warn
	}
	return theme.Command
}

// isDescribed reports whether l is a command that is shown by a description or by the first line of its script, neither
// of which can be pasted.
func isDescribed(l engine.OutputLine) bool {
	return l.Kind == engine.LineCommand && (!l.Msg.Zero() || strings.HasPrefix(l.Text, "/bin/sh -c '"))
}

// parseResult returns WORD if l is the line result=WORD of one of our scripts, or else "".
func parseResult(l engine.OutputLine) string {
	if word, found := strings.CutPrefix(l.Text, "result="); found && l.Kind == engine.LineOut && msg.Known("ui.result."+word) {
		return word
	}
	return ""
}

// markResult returns the mark of a script's result. Two results are no success.
func markResult(word string) string {
	switch word {
	case "differs":
		return "· "
	case "late":
		return "▲ "
	}
	return "✓ "
}

// format returns a line as text, with the result of its script.
func (p *Pane) format(l line) string {
	if l.result == "" {
		return p.text(l.OutputLine)
	}
	return markResult(l.result) + strings.TrimPrefix(p.text(l.OutputLine), "› ") + " → " + p.say(msg.M("ui.result."+l.result))
}

// text returns a line of output as text. "$" stands only before a command that can be pasted.
func (p *Pane) text(l engine.OutputLine) string {
	shown := l.Text
	if !l.Msg.Zero() {
		shown = p.say(l.Msg)
	}
	switch word := parseResult(l); {
	case l.Kind == engine.LineGap:
		return p.say(msg.M("ui.pane.gap", "n", l.Missing))
	case isDescribed(l):
		return "› " + shown
	case l.Kind == engine.LineCommand:
		return "$ " + strings.TrimPrefix(shown, "$ ")
	case word != "":
		return markResult(word) + p.say(msg.M("ui.result."+word))
	}
	return shown
}
