package overlay

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// Item is one choice of a Menu.
type Item struct {
	Label msg.Msg
	Note  msg.Msg // what it would do
	// Do is nil for the choice that only closes the menu.
	Do func() tea.Cmd
}

// Menu is a short list of choices, the safest first and chosen at the start.
type Menu struct {
	Kit
	title msg.Msg
	text  msg.Msg
	lines func(w int) []string // below the text; may be nil
	lead  func(w int) []string // above it; may be nil
	items []Item
	at    int
	// again is what q and Ctrl-C choose, where they have opened the menu; without it they
	// close it.
	again func() tea.Cmd
	// left is what happens when the menu is closed with Esc.
	left func() tea.Cmd
}

// NewMenu makes a menu.
func NewMenu(k Kit, title, body msg.Msg, items []Item) *Menu {
	return &Menu{Kit: k, title: title, text: body, items: items}
}

// Show puts lines below the text.
func (m *Menu) Show(lines func(w int) []string) *Menu {
	m.lines = lines
	return m
}

// Lead puts lines above the text.
func (m *Menu) Lead(lines func(w int) []string) *Menu {
	m.lead = lines
	return m
}

// Again lets q and Ctrl-C do something, where they have opened the menu: whoever presses them
// twice means it.
func (m *Menu) Again(do func() tea.Cmd) *Menu {
	m.again = do
	return m
}

// Else sets what Esc does. The keys to quit never do it, because it may let a paused run continue.
func (m *Menu) Else(do func() tea.Cmd) *Menu {
	m.left = do
	return m
}

func (m *Menu) leave() tea.Cmd {
	if m.left != nil {
		return m.left()
	}
	return nil
}

// Title implements Overlay.
func (m *Menu) Title() msg.Msg { return m.title }

// Keys implements Overlay.
func (m *Menu) Keys() keys.Map {
	return keys.Map{
		{Action: keys.Enter, Help: "ui.key.choose", Foot: true},
		{Action: keys.Down, Help: "ui.key.next", Foot: true},
		{Action: keys.Back, Help: "ui.key.back", Foot: true},
		{Action: keys.Help, Help: "ui.key.help", Foot: true},
	}
}

var menuKeys = keys.Map{
	{Action: keys.Up}, {Action: keys.Down}, {Action: keys.Enter}, {Action: keys.Pick},
	{Action: keys.NextPane}, {Action: keys.PrevPane}, {Action: keys.Back}, {Action: keys.Quit},
}

// Press implements Overlay.
func (m *Menu) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	p, _ := menuKeys.Find(k)
	n := len(m.items)
	switch p.Action {
	case keys.Up, keys.PrevPane:
		m.at = (m.at + n - 1) % n
	case keys.Down, keys.NextPane:
		m.at = (m.at + 1) % n
	case keys.Pick: // the digit stands before the words, so it does what they say
		if p.Digit <= n {
			m.at = p.Digit - 1
			return m.choose()
		}
	case keys.Enter:
		return m.choose()
	case keys.Quit:
		if m.again != nil {
			return true, m.again()
		}
		return true, nil
	case keys.Back:
		return true, m.leave()
	}
	return false, nil
}

func (m *Menu) choose() (bool, tea.Cmd) {
	if do := m.items[m.at].Do; do != nil {
		return true, do()
	}
	return true, nil
}

// Paste implements Overlay.
func (m *Menu) Paste(string) {}

// Lines implements Overlay.
func (m *Menu) Lines(w, h int) []string {
	var body, tail []string
	if m.lead != nil {
		body = m.lead(w)
	}
	if !m.text.Zero() {
		body = append(body, text.Wrap(m.P.S(m.text), w)...)
	}
	if m.lines != nil {
		body = append(body, m.lines(w)...)
	}
	for i, item := range m.items {
		lead, token := "  ", theme.Plain
		if i == m.at {
			lead, token = m.T.Glyph(theme.Cursor)+" ", theme.Accent
		}
		tail = append(tail, m.T.S(token, text.Cut(lead+digit(i)+" "+m.P.S(item.Label), w)))
		if !item.Note.Zero() {
			for _, l := range text.Wrap(m.P.S(item.Note), w-4) {
				tail = append(tail, "    "+m.T.S(theme.Dim, l))
			}
		}
	}
	return fitAbove(body, tail, w, h)
}

func digit(i int) string {
	if i > 8 {
		return " "
	}
	return string(rune('1' + i))
}
