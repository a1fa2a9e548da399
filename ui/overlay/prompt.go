package overlay

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// Prompt asks what a transport wants to know: whether a host key is the right
// one, a passphrase, a password, a code. An empty answer is a no, unless a server may
// want one ("press Enter when done"). A notice only says what a login waits for.
type Prompt struct {
	Kit
	q      backend.Question
	editor Editor
	hint   msg.Msg
	letter keys.Question
}

// NewPrompt makes a prompt for a question.
func NewPrompt(k Kit, q backend.Question) *Prompt {
	return &Prompt{Kit: k, q: q, editor: Editor{Hidden: q.Secret}}
}

// Replied says that a question was answered or declined.
type Replied struct{}

// Asks makes it a question.
func (p *Prompt) Asks() {}

// Title implements Overlay.
func (p *Prompt) Title() msg.Msg {
	switch p.q.Kind {
	case "host-key", "changed-keys", "passphrase", "password", "code", "sudo", "root", "etcd", "confirm", "notice":
		return msg.M("ui.prompt."+p.q.Kind+".title", "node", p.q.Node)
	}
	return msg.M("ui.prompt.other.title", "node", p.q.Node)
}

func (p *Prompt) hostKey() bool { return p.q.Kind == "host-key" || p.q.Kind == "changed-keys" }

// choice reports whether the answer is a yes or a no.
func (p *Prompt) choice() bool {
	return p.hostKey() || p.q.Kind == "sudo" || p.q.Kind == "confirm"
}

func (p *Prompt) notice() bool { return p.q.Kind == "notice" }

// Keys implements Overlay.
func (p *Prompt) Keys() keys.Map {
	yes := keys.Binding{Action: keys.Enter, Help: "ui.key.accept", Foot: true}
	switch {
	case p.hostKey():
		yes = keys.Binding{Action: keys.Yes, Help: "ui.key.trust", Foot: true}
	case p.q.Kind == "confirm":
		yes = keys.Binding{Action: keys.Yes, Help: "ui.key.accept", Foot: true}
	case p.choice():
		yes = keys.Binding{Action: keys.Yes, Help: "ui.key.try-again", Foot: true}
	case p.notice():
		return keys.Map{{Action: keys.Back, Help: "ui.key.close", Foot: true}}
	}
	return keys.Map{yes, {Action: keys.Back, Help: "ui.key.decline", Foot: true}}
}

// Press implements Overlay.
func (p *Prompt) Press(k tea.KeyPressMsg) (bool, tea.Cmd) {
	stroke := k.Keystroke()
	switch {
	case stroke == "esc" || stroke == "ctrl+c" || p.notice() && stroke == "enter":
		return true, p.reply("", false)
	case p.notice():
		return false, nil
	case p.choice():
		return p.pressLetter(k)
	case stroke == "ctrl+d" && p.editor.Value() == "":
		return true, p.reply("", false)
	case stroke == "enter":
		if p.editor.Value() == "" && !p.q.TakesEmpty() {
			p.hint = msg.M("ui.prompt.empty")
			return false, nil
		}
		answer := p.editor.Value()
		p.editor = Editor{Hidden: true}
		return true, p.reply(answer, true)
	}
	p.editor.Press(k)
	return false, nil
}

func (p *Prompt) pressLetter(k tea.KeyPressMsg) (bool, tea.Cmd) {
	answer, unsure := p.letter.Answer(p.P.Lang(), k)
	switch {
	case answer == keys.Yes:
		return true, p.reply("yes", true)
	case answer == keys.No:
		return true, p.reply("", false)
	}
	p.hint = msg.M("ui.prompt." + p.q.Kind + ".press")
	if unsure {
		p.hint = msg.M("ui.confirm.unsure")
	}
	return false, nil
}

// reply answers outside Update: the transport may be slow to take it.
func (p *Prompt) reply(answer string, ok bool) tea.Cmd {
	q := p.q
	return func() tea.Msg {
		q.Reply(answer, ok)
		return Replied{}
	}
}

// Paste implements Overlay.
func (p *Prompt) Paste(s string) {
	if !p.choice() && !p.notice() {
		p.editor.Insert(s)
	}
}

// Lines implements Overlay.
func (p *Prompt) Lines(w, h int) []string {
	var body []string
	say := func(token theme.Token, m msg.Msg) {
		for _, l := range text.Wrap(p.P.S(m), w) {
			body = append(body, p.T.S(token, l))
		}
	}
	switch {
	case p.q.Kind == "changed-keys":
		say(theme.Strong, msg.M("ui.prompt.changed-keys.text", "node", p.q.Node))
		body = append(append(append(body, ""), p.said(w)...), "")
		say(theme.Plain, msg.M("ui.prompt.host-key.compare"))
		body = append(body, "  "+p.T.S(theme.Command, text.Cut(p.P.T("ui.prompt.host-key.command"), w-2)))
		say(theme.Plain, msg.M("ui.prompt.changed-keys.file", "file", text.Clean(p.q.File)))
		return fitAbove(body, p.tail(p.press(), w), w, h)
	case p.hostKey():
		say(theme.Strong, msg.M("ui.prompt.host-key.text", "node", p.q.Node, "host", p.q.Host))
		body = append(body, "", "  "+p.T.S(theme.Accent, text.Clean(p.q.KeyType)))
		for _, l := range text.Wrap(text.Clean(p.q.Fingerprint), w-2) {
			body = append(body, "  "+p.T.S(theme.Strong, l))
		}
		if p.q.Said != "" {
			body = append(body, "")
			say(theme.Warn, msg.M("ui.prompt.host-key.others"))
			body = append(body, p.said(w)...)
		}
		body = append(body, "")
		say(theme.Plain, msg.M("ui.prompt.host-key.compare"))
		body = append(body, "  "+p.T.S(theme.Command, text.Cut(p.P.T("ui.prompt.host-key.command"), w-2)))
		if p.q.File != "" {
			say(theme.Plain, msg.M("ssh.host-key-file", "file", text.Clean(p.q.File)))
		}
		return fitAbove(body, p.tail(p.press(), w), w, h)
	case p.q.Kind == "sudo":
		say(theme.Strong, msg.M("ui.prompt.sudo.text", "text", p.q.Text))
		body = append(body, "")
		say(theme.Plain, msg.M("ui.prompt.sudo.wait"))
		return fitAbove(body, p.tail(p.press(), w), w, h)
	case p.notice():
		say(theme.Strong, msg.M("ui.prompt.notice.text", "node", p.q.Node, "host", p.q.Host, "said", p.q.Said != ""))
		body = append(body, "")
		body = append(body, p.said(w)...)
		return fitAbove(body, p.tail(msg.M("ui.prompt.notice.wait"), w), w, h)
	}
	if p.q.Said != "" {
		body = append(body, p.said(w)...)
		body = append(body, "")
	}
	if p.q.Again {
		say(theme.Warn, msg.M("ui.prompt.again"))
	}
	kind := p.q.Kind
	if !p.P.Has("ui.prompt." + kind + ".text") {
		kind = "other"
	}
	say(theme.Strong, msg.M("ui.prompt."+kind+".text", "node", p.q.Node, "host", p.q.Host, "subject", text.Clean(p.q.Subject)))
	if p.choice() {
		return fitAbove(body, p.tail(p.press(), w), w, h)
	}
	if p.q.Secret {
		say(theme.Dim, msg.M("ui.prompt.hidden"))
	}
	prompt := p.T.Glyph(theme.Cursor) + " "
	tail := []string{p.T.S(theme.Accent, prompt) + p.editor.View(p.T.Glyph(theme.Caret), w-text.Width(prompt))}
	if !p.hint.Zero() {
		tail = append(tail, p.tail(p.hint, w)...)
	}
	return fitAbove(body, tail, w, h)
}

// said are the other side's own words.
func (p *Prompt) said(w int) []string {
	var out []string
	for line := range strings.SplitSeq(p.q.Said, "\n") {
		for _, l := range text.Wrap(text.Clean(line), w-2) {
			out = append(out, "  "+l)
		}
	}
	return out
}

// press says which keys answer, or what the last one lacked.
func (p *Prompt) press() msg.Msg {
	if !p.hint.Zero() {
		return p.hint
	}
	return msg.M("ui.prompt." + p.q.Kind + ".press")
}

func (p *Prompt) tail(m msg.Msg, w int) []string {
	var out []string
	for _, l := range text.Wrap(p.P.S(m), w) {
		out = append(out, p.T.S(theme.Warn, l))
	}
	return out
}
