package ui

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
)

// Page shows a text until the operator leaves it or ctx ends. render returns it in a language, for a width.
func Page(ctx context.Context, render func(lang string, width int) string, o Options) error {
	_, err := show(ctx, o, func(l look, w world) *model { return newPager(render, l, w) })
	return err
}

// pager is the only screen of a diagnosis from collected files, which has no cluster to select members or fixes of.
type pager struct{ *overlay.Viewer }

func newPager(render func(lang string, width int) string, l look, w world) *model {
	m := newRoot(l, w)
	viewer := overlay.NewViewer(m.s.Kit, msg.M("ui.offline.files"), func(width int) []string {
		return strings.Split(strings.TrimRight(render(m.s.P.Lang(), width), "\n"), "\n")
	})
	viewer.Wide = true
	m.first = &pager{viewer}
	return m
}

// Step implements screens.Screen.
func (*pager) Step() screens.Step { return screens.StepDiagnose }

// Init implements screens.Screen.
func (*pager) Init() tea.Cmd { return nil }

// Update implements screens.Screen.
func (*pager) Update(tea.Msg) tea.Cmd { return nil }

// Press implements screens.Screen.
func (*pager) Press(keys.Press) tea.Cmd { return nil }

// About implements screens.Screen.
func (p *pager) About() msg.Msg { return p.Title() }

// Coach implements screens.Screen.
func (*pager) Coach() msg.Msg { return msg.Msg{} }

// Place implements screens.Screen.
func (p *pager) Place() msg.Msg { return p.Title() }

// Typing implements screens.Typist: the viewer takes every key.
func (*pager) Typing() bool { return true }

// TypingKeys are those of the footer.
func (p *pager) TypingKeys() keys.Map {
	return append(p.Keys()[1:], keys.Binding{Action: keys.Language, Help: "ui.key.language", Foot: true}, keys.Binding{Action: keys.Quit, Help: "ui.key.quit", Foot: true})
}

// Type implements screens.Typist. Of the keys that close a viewer, only that to quit does so here.
func (p *pager) Type(k tea.KeyPressMsg) tea.Cmd {
	closed, cmd := p.Viewer.Press(k)
	if _, quits := (keys.Map{{Action: keys.Quit}}).Find(k); closed && quits {
		return func() tea.Msg { return quit{} }
	}
	return cmd
}
