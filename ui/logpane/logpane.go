// Package logpane is one node's pane: a bounded scrollback of which only the
// visible lines are ever rendered, so that its cost depends on its height and
// never on how much a node has printed.
package logpane

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// Keep is how many lines of scrollback a pane holds; the transcript file has
// everything.
const Keep = 5000

// Pane is the scrollback with a position in it.
type Pane struct {
	say     func(msg.Msg) string
	lines   []line
	dropped int // lines that fell out of lines at the front

	following bool
	top       int // absolute number of the first visible line when not following
	skip      int // cells skipped on the left
	height    int // of the last View
	query     string
	hit       int // absolute number of the line last found, -1 for none
}

// line is a line of output, with its short form once it was shown: a pane is
// drawn with every key, and parsing etcd's log each time would hold the keys up.
type line struct {
	engine.OutputLine
	result string // what the script of this command answered, as in result=WORD
	level  string // of a line of etcd's log
	short  string
	near   string // short without the folders of its paths
	bare   string // that without what a narrow pane has no room for
}

const (
	// wide is the width from which paths stand with their folders.
	wide = 110
	// narrow is the width below which time, level and writer are left out as well.
	narrow = 60
	// maxRows is how many rows a wrapped line may take.
	maxRows = 4
)

// New makes a pane that follows its end. say turns the messages among the
// lines into text.
func New(say func(msg.Msg) string) *Pane { return &Pane{say: say, following: true, hit: -1} }

// Append adds lines at the end. What exceeds Keep is dropped at the front.
func (p *Pane) Append(lines []engine.OutputLine) {
	if len(lines) == 0 {
		return
	}
	for _, l := range lines {
		l.Text = text.Clean(l.Text)
		// A script and its result are one line.
		if word, last := parseResult(l), len(p.lines)-1; word != "" && last >= 0 && isDescribed(p.lines[last].OutputLine) && p.lines[last].result == "" {
			p.lines[last] = line{OutputLine: p.lines[last].OutputLine, result: word}
			continue
		}
		p.lines = append(p.lines, line{OutputLine: l})
	}
	// Trimming in larger portions keeps appending cheap.
	if over := len(p.lines) - Keep; over > Keep/4 {
		p.dropped += over
		p.lines = append([]line(nil), p.lines[over:]...)
	}
}

// Len is how many lines are held.
func (p *Pane) Len() int { return len(p.lines) }

// Following reports whether the pane shows its end as it grows.
func (p *Pane) Following() bool { return p.following }

// Follow turns following on or off.
func (p *Pane) Follow(on bool) {
	if !on && p.following {
		p.top = p.first()
	}
	p.following = on
}

// Scroll moves by n lines; reaching the end follows again.
func (p *Pane) Scroll(n int) {
	p.top = p.first() + n
	p.following = false
	p.clamp()
}

// Page is how many lines one page has.
func (p *Pane) Page() int { return max(1, p.height-1) }

// Home goes to the oldest line held.
func (p *Pane) Home() { p.top, p.following = p.dropped, false; p.clamp() }

// Sideways skips n more cells on the left, fewer when n is negative.
func (p *Pane) Sideways(n int) { p.skip = max(0, min(p.skip+n, 4000)) }

// Query is what is searched for.
func (p *Pane) Query() string { return p.query }

// Search looks for a text, ignoring case, backwards from the end as far as
// shown; it reports whether there is a hit. An empty text ends the search.
func (p *Pane) Search(query string) bool {
	p.query, p.hit = query, -1
	if query == "" {
		return true
	}
	return p.NextHit(-1)
}

// NextHit goes to the next hit in direction 1 (newer) or -1 (older), around
// the end.
func (p *Pane) NextHit(direction int) bool {
	n := len(p.lines)
	if n == 0 || p.query == "" {
		return false
	}
	want := strings.ToLower(p.query)
	start := p.hit - p.dropped
	if p.hit < p.dropped {
		start = min(p.first()-p.dropped+p.height, n)
		if direction > 0 {
			start = -1
		}
	}
	for i := 1; i <= n; i++ {
		at := ((start+direction*i)%n + n) % n
		if strings.Contains(strings.ToLower(p.format(p.lines[at])), want) {
			p.hit = at + p.dropped
			p.following = false
			p.top = p.hit - p.height/2
			p.clamp()
			return true
		}
	}
	return false
}

// Text is everything held, one line each, for saving.
func (p *Pane) Text() string {
	var b strings.Builder
	for _, l := range p.lines {
		b.WriteString(p.format(l))
		b.WriteByte('\n')
	}
	return b.String()
}

// View renders the visible part: exactly h lines of at most w cells. Rows that would stay empty are used to wrap long
// lines, the newest first. While the pane follows, a command also takes the rows of older lines.
func (p *Pane) View(t *theme.Theme, w, h int) []string {
	p.height = max(h, 0)
	p.clamp()
	from := max(0, p.first()-p.dropped)
	to := min(len(p.lines), from+p.height)
	out := make([]string, 0, p.height)
	for i := to - 1; i >= from && len(out) < p.height; i-- {
		free := p.height - len(out)
		if !p.following || p.lines[i].Kind != engine.LineCommand {
			free -= i - from
		}
		out = slices.Insert(out, 0, p.draw(t, i, w, min(maxRows, free))...)
	}
	return append(out, make([]string, p.height-len(out))...)
}

// first is the absolute number of the first visible line.
func (p *Pane) first() int {
	if p.following {
		return p.dropped + max(0, len(p.lines)-p.height)
	}
	return p.top
}

// clamp keeps the position within what is held.
func (p *Pane) clamp() {
	if p.following {
		return
	}
	end := p.dropped + max(0, len(p.lines)-p.height)
	if p.top >= end {
		p.top = end
		if p.hit < 0 {
			p.following = true
		}
	}
	p.top = max(p.top, p.dropped)
}
