package overlay

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// Palette is every action that is possible now, found by typing a part of what
// it does.
type Palette struct {
	Kit
	actions keys.Map
	editor  Editor
	at      int
	run     func(keys.Action) tea.Cmd
	// Commands are the names of novatui's commands, and RunCommand runs a line that begins with "novatui" and one of them.
	Commands   []string
	RunCommand func(line string) tea.Cmd
}

// The actions of the entries that run what was typed as a command, and that complete a command's name.
const (
	runLine      keys.Action = "run-line"
	completeLine keys.Action = "complete-line"
)

// listCommands returns an entry for each command that what was typed is, or begins. Its Help is the command line.
func (p *Palette) listCommands() (entries keys.Map) {
	line := strings.TrimPrefix(strings.TrimSpace(p.editor.Value()), "novatui ")
	if name, _, _ := strings.Cut(line, " "); slices.Contains(p.Commands, name) {
		return keys.Map{{Action: runLine, Help: "novatui " + line}}
	}
	for _, name := range p.Commands {
		if strings.HasPrefix(name, line) {
			entries = append(entries, keys.Binding{Action: completeLine, Help: "novatui " + name})
		}
	}
	return entries
}

// NewPalette makes a palette over the actions of a screen.
func NewPalette(k Kit, actions keys.Map, run func(keys.Action) tea.Cmd) *Palette {
	var shown keys.Map
	for _, b := range actions {
		if !b.Quiet && b.Action != keys.Palette && b.Action != keys.Pick {
			shown = append(shown, b)
		}
	}
	return &Palette{Kit: k, actions: shown, run: run}
}

// Title implements Overlay.
func (p *Palette) Title() msg.Msg { return msg.M("ui.palette.title") }

// Keys implements Overlay.
func (p *Palette) Keys() keys.Map {
	return keys.Map{
		{Action: keys.Enter, Help: "ui.key.choose", Foot: true},
		{Action: keys.Down, Help: "ui.key.next", Foot: true},
		{Action: keys.Back, Help: "ui.key.close", Foot: true},
	}
}

// matching are the actions whose description or key holds what was typed, also
// when it was typed on the other layout.
func (p *Palette) matching() keys.Map {
	typed := strings.ToLower(strings.TrimSpace(p.editor.Value()))
	if typed == "" {
		return p.actions
	}
	matches := func(name string) bool {
		name = strings.ToLower(name)
		return strings.Contains(name, typed) || strings.Contains(name, keys.Latin(typed))
	}
	var byLabel, byKey keys.Map // "space" means the tab before it means backspace
	for _, b := range p.actions {
		if label := p.P.T(b.Help); matches(label) {
			byLabel = append(byLabel, b)
		} else if matches(label+" "+p.AllKeys(b.Action)) || matches(string(b.Action)) {
			byKey = append(byKey, b)
		}
	}
	return slices.Concat(byLabel, byKey, p.listCommands())
}

// Press implements Overlay.
func (p *Palette) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	found := p.matching()
	switch k.Keystroke() {
	case "esc", "ctrl+c":
		return true, nil
	case "enter":
		switch {
		case p.at >= len(found):
		case found[p.at].Action == runLine:
			return true, p.RunCommand(found[p.at].Help)
		case found[p.at].Action == completeLine:
			p.editor.Set(found[p.at].Help + " ")
			p.at = 0
		default:
			return true, p.run(found[p.at].Action)
		}
	case "up", "shift+tab":
		p.at = max(0, p.at-1)
	case "down", "tab":
		p.at = min(max(0, len(found)-1), p.at+1)
	default:
		if p.editor.Press(k) {
			p.at = 0
		}
	}
	return false, nil
}

// Paste implements Overlay.
func (p *Palette) Paste(s string) { p.editor.Insert(s); p.at = 0 }

// Lines implements Overlay.
func (p *Palette) Lines(w, h int) []string {
	out := []string{p.T.S(theme.Accent, ":") + p.editor.View(p.T.Glyph(theme.Caret), w-1)}
	if len(p.Commands) > 0 && p.editor.Blank() {
		out[0] = text.Cut(out[0]+"  "+p.T.S(theme.Dim, p.P.T("ui.palette.hint")), w)
	}
	found := p.matching()
	if len(found) == 0 {
		return append(out, p.T.S(theme.Dim, text.Cut(p.P.T("ui.palette.none"), w)))
	}
	p.at = min(p.at, len(found)-1)
	from := max(0, p.at-max(0, h-2))
	for i := from; i < len(found) && len(out) < h; i++ {
		lead, token := "  ", theme.Plain
		if i == p.at {
			lead, token = p.T.Glyph(theme.Cursor)+" ", theme.Accent
		}
		line := lead + "$ " + found[i].Help
		if found[i].Action != runLine && found[i].Action != completeLine {
			line = lead + text.Left(p.Key(found[i].Action), 10) + " " + p.P.T(found[i].Help)
		}
		out = append(out, p.T.S(token, text.Cut(line, w)))
	}
	return out
}
