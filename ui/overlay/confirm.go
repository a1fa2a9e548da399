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

// Field is something that must be typed exactly.
type Field struct {
	Label msg.Msg
	Want  string
}

// Confirm asks before something is changed. With fields, each must be typed in
// full; without, the answer is a letter (keys.Answer). Enter alone, a blank and
// the end of input are never a yes.
type Confirm struct {
	Kit
	title   msg.Msg
	body    func(w int) []string
	fields  []Field
	editors []Editor
	at      int
	page    int // of the body, where it does not fit; it goes round
	hint    msg.Msg
	letter  keys.Question
	yes     func(typed []string) tea.Cmd
}

// NewConfirm makes a confirmation; yes gets what was typed, in the order of
// the fields (what was wanted, when it was typed on a Cyrillic layout).
func NewConfirm(k Kit, title msg.Msg, body func(w int) []string, fields []Field, yes func([]string) tea.Cmd) *Confirm {
	return &Confirm{Kit: k, title: title, body: body, fields: fields, editors: make([]Editor, len(fields)), yes: yes}
}

// Asks makes it a question.
func (c *Confirm) Asks() {}

// Title implements Overlay.
func (c *Confirm) Title() msg.Msg { return c.title }

// Keys implements Overlay.
func (c *Confirm) Keys() keys.Map {
	if len(c.fields) == 0 {
		return keys.Map{
			{Action: keys.Yes, Help: "ui.key.yes", Foot: true},
			{Action: keys.No, Help: "ui.key.no", Foot: true},
		}
	}
	m := keys.Map{
		{Action: keys.Enter, Help: "ui.key.accept", Foot: true},
		{Action: keys.Back, Help: "ui.key.no", Foot: true},
	}
	if len(c.fields) > 1 {
		m = append(m, keys.Binding{Action: keys.NextPane, Help: "ui.key.nextfield", Foot: true})
	}
	return m
}

// Press implements Overlay.
func (c *Confirm) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	switch k.Keystroke() {
	case "esc", "ctrl+c":
		return true, nil
	case "pgdown":
		c.page++
		return false, nil
	case "pgup":
		c.page = max(0, c.page-1)
		return false, nil
	}
	if len(c.fields) == 0 {
		return c.pressYesNo(k)
	}
	switch k.Keystroke() {
	case "enter":
		return c.accept()
	case "tab", "down":
		c.at = (c.at + 1) % len(c.fields)
	case "shift+tab", "up":
		c.at = (c.at + len(c.fields) - 1) % len(c.fields)
	case "ctrl+d":
		if c.editors[c.at].Value() == "" {
			return true, nil
		}
		c.editors[c.at].Press(k)
	default:
		if c.editors[c.at].Press(k) {
			c.hint = msg.Msg{}
		}
	}
	return false, nil
}

func (c *Confirm) pressYesNo(k tea.KeyPressMsg) (bool, tea.Cmd) {
	answer, unsure := c.letter.Answer(c.P.Lang(), k)
	switch {
	case answer == keys.Yes:
		return true, c.yes(nil)
	case answer == keys.No:
		return true, nil
	case unsure:
		c.hint = msg.M("ui.confirm.unsure")
		return false, nil
	}
	if c.hint = c.describeKeys(); k.Keystroke() == "enter" {
		c.hint = msg.M("ui.confirm.not-enter", "keys", c.hint)
	}
	return false, nil
}

// describeKeys returns the prompt for a letter, which names what a yes does.
func (c *Confirm) describeKeys() msg.Msg {
	switch c.title.ID {
	case "ui.plan.confirm.title":
		return msg.M("ui.confirm.keys.plan")
	case "ui.connect.resume-title":
		return msg.M("ui.confirm.keys.resume")
	case "ui.backup.title":
		return msg.M("ui.confirm.keys.backup")
	case "host.end.one", "host.end.all":
		return msg.M("ui.confirm.keys.dismiss")
	}
	return msg.M("ui.confirm.press-y")
}

// accept goes on to the next field that is not right, and says yes when all
// are.
func (c *Confirm) accept() (bool, tea.Cmd) {
	for i := range c.fields {
		at := (c.at + i) % len(c.fields)
		if keys.SameTyped(c.editors[at].Value(), c.fields[at].Want) {
			continue
		}
		switch {
		case at != c.at && c.editors[at].Blank(): // the one just typed is right: on to the next
			c.hint = msg.Msg{}
		case c.editors[at].Blank():
			c.hint = msg.M("ui.confirm.blank", "want", c.fields[at].Want)
		default:
			c.hint = msg.M("ui.confirm.wrong", "want", c.fields[at].Want)
		}
		c.at = at
		return false, nil
	}
	typed := make([]string, len(c.fields))
	for i, f := range c.fields {
		typed[i] = f.Want
	}
	return true, c.yes(typed)
}

// Paste implements Overlay. A pasted name counts: whoever pastes it has read
// it somewhere.
func (c *Confirm) Paste(s string) {
	if len(c.editors) > 0 {
		c.editors[c.at].Insert(s)
	}
}

// Lines implements Overlay. The fields come first to be kept when there is
// little room; the body is cut.
func (c *Confirm) Lines(w, h int) []string {
	body, tail := c.body(w), c.question(w, false)
	if len(body)+len(tail) >= h && len(c.fields) > 1 { // what is lost counts more than the next question
		tail = c.question(w, true)
	}
	if each := h - len(tail) - 2; len(body)+len(tail) >= h && each > 0 {
		pages := slices.Collect(slices.Chunk(body, each))
		at := c.page % len(pages)
		body = make([]string, each+1) // the question stays in its place
		copy(body, pages[at])
		body[each] = c.T.S(theme.Accent, text.Cut(c.P.T("ui.confirm.page", "at", at+1, "of", len(pages)), w))
	}
	return fitAbove(body, tail, w, h)
}

// question is what has to be answered: all fields, or alone the one that is being typed.
func (c *Confirm) question(w int, alone bool) []string {
	var tail []string
	for i, f := range c.fields {
		label := strings.ReplaceAll(c.P.S(f.Label), f.Want, text.Glued(f.Want)) // in one piece, as it is typed
		switch {
		case alone && i != c.at:
			continue
		case alone:
			label = c.P.T("ui.confirm.field", "at", i+1, "of", len(c.fields)) + " " + label
		case i > 0:
			tail = append(tail, "")
		}
		token := theme.Plain
		if i == c.at {
			token = theme.Strong
		}
		for _, l := range text.Wrap(label, w) {
			tail = append(tail, c.T.S(token, l))
		}
		tail = append(tail, c.field(i, w))
	}
	if !c.hint.Zero() {
		for _, l := range text.Wrap(c.P.S(c.hint), w) {
			tail = append(tail, c.T.S(theme.Warn, l))
		}
	} else if len(c.fields) == 0 {
		for _, l := range text.Wrap(c.P.S(c.describeKeys()), w) {
			tail = append(tail, c.T.S(theme.Strong, l))
		}
	}
	return tail
}

func (c *Confirm) field(i, w int) string {
	prompt := c.T.Glyph(theme.Cursor) + " "
	room := w - text.Width(prompt)
	if i != c.at {
		return "  " + text.Cut(c.editors[i].Value(), room)
	}
	return c.T.S(theme.Accent, prompt) + c.T.S(theme.Strong, c.editors[i].View(c.T.Glyph(theme.Caret), room))
}

// fitAbove puts body over tail within h lines; the body gives way, with a mark.
func fitAbove(body, tail []string, w, h int) []string {
	if len(tail) >= h {
		return tail[len(tail)-max(h, 0):]
	}
	room := h - len(tail) - 1
	if len(body) > room {
		body = append([]string(nil), body[:max(0, room)]...)
		if room > 0 {
			body[room-1] = text.More(body[room-1], w)
		}
	}
	if len(body) == 0 {
		return tail
	}
	out := append(append([]string(nil), body...), "")
	return append(out, tail...)
}
