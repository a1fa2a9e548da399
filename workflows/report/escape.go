package report

import (
	"regexp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
)

// What a node, a log or another machine's journal says is text in a report. On the page that is
// made of it, by the rules of CommonMark or of GitHub, it must not become anything else: no link
// to click on, no picture that is fetched from afar, no heading, no cell of its own.

// md makes text from elsewhere safe within one line of Markdown. The commands in it stay as they
// are typed, because people copy them from the file as well as from the page.
func md(s string) string {
	var m markdown
	msg.Each(s, m.text, m.span)
	return m.line()
}

// cell is md for a cell of a table. There a | ends the cell, also within code.
func cell(s string) string {
	var m markdown
	msg.Each(s, m.text, func(command string) string {
		for i, part := range strings.Split(command, "|") {
			if i > 0 {
				m.text("|")
			}
			m.span(part)
		}
		return ""
	})
	return m.line()
}

// markdown is a line that is put together from text and spans of code.
type markdown struct {
	b      strings.Builder
	behind bool // a span of code was written last
}

var (
	blanks = regexp.MustCompile(`\s+`)
	// escapes are the characters that mean something wherever they stand.
	escapes = strings.NewReplacer(`\`, `\\`, "|", `\|`, "`", "\\`", "<", `\<`, "*", `\*`, "_", `\_`, "[", `\[`, "~", `\~`)
	// entity is a character that is written by its name or number.
	entity = regexp.MustCompile(`&(#?[0-9A-Za-z]+;)`)
	// opening begins a heading, a list, a quotation or a line, where it begins a line itself.
	opening = regexp.MustCompile(`^(?:([-+=#>:])|(\d{1,9})([.)](?:\s|$)))`)
)

// touching is a word at the end that could be the beginning of a mail address.
var touching = regexp.MustCompile(`[0-9A-Za-z][^\s(\\]*$`)

// text adds text that is no command. It returns nothing, as msg.Each wants it.
func (m *markdown) text(s string) string {
	// No backslash keeps an address from becoming a link on GitHub; code does, and is copied as it is.
	workflows.EachLinked(blanks.ReplaceAllString(remote.Clean(s), " "), m.plain, func(address string) { m.span(address) })
	return ""
}

func (m *markdown) plain(s string) {
	if s != "" {
		m.b.WriteString(entity.ReplaceAllString(escapes.Replace(s), `\&$1`))
		m.behind = false
	}
}

// span adds code. Two spans that touch would be read as one; and a word that touches one with a @
// in it is taken for the beginning of a mail address by some who make pages.
func (m *markdown) span(s string) string {
	if s = code(s); s != "" {
		if m.behind || strings.Contains(s, "@") && touching.MatchString(m.b.String()) {
			m.b.WriteByte(' ')
		}
		m.b.WriteString(s)
		m.behind = true
	}
	return ""
}

func (m *markdown) line() string {
	return opening.ReplaceAllString(strings.TrimSpace(m.b.String()), `$2\$1$3`)
}

// code puts text between backquotes: more of them than there are in a row anywhere in it, so
// that nothing in it has to be changed.
func code(s string) string {
	s = strings.TrimSpace(strings.ReplaceAll(remote.Clean(s), "\n", " "))
	if s == "" {
		return "" // backquotes with nothing between them would reach for what follows
	}
	fence := "`"
	for strings.Contains(s, fence) {
		fence += "`"
	}
	if strings.HasPrefix(s, "`") || strings.HasSuffix(s, "`") {
		s = " " + s + " " // not shown
	}
	return fence + s + fence
}
