package main

import (
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"
	"golang.org/x/term"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/ui/text"
)

// textTable prints like etcdctl's `-w table`: plain ASCII borders, so that it
// survives any terminal, ticket and chat. Columns whose header begins with ">"
// are aligned right.
type textTable struct {
	header []string
	rows   [][]string
}

func (t *textTable) add(cells ...string) { t.rows = append(t.rows, cells) }

// roomIn is the width of a terminal. A file or a pipe takes lines of any length.
func roomIn(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if room, _, err := term.GetSize(int(f.Fd())); err == nil {
			return room
		}
	}
	return math.MaxInt
}

// narrow leaves columns out, in this order, until the table fits into the terminal that it is
// written to. In a file or a pipe it keeps all.
func (t *textTable) narrow(w io.Writer, columns ...int) {
	room := roomIn(w)
	for i, column := range columns {
		if t.width() <= room {
			return
		}
		now := column // where it stands without those that are gone
		for _, gone := range columns[:i] {
			if gone < column {
				now--
			}
		}
		t.header = slices.Delete(t.header, now, now+1)
		for r := range t.rows {
			t.rows[r] = slices.Delete(t.rows[r], now, now+1)
		}
	}
}

// shorten cuts the cells of a column where the table is still wider than the terminal.
func (t *textTable) shorten(w io.Writer, column int) {
	room := roomIn(w)
	over, widest := t.width()-room, 0
	for _, row := range t.rows {
		widest = max(widest, lipgloss.Width(row[column]))
	}
	for _, row := range t.rows {
		if over > 0 {
			row[column] = text.Cut(row[column], max(10, widest-over))
		}
	}
}

// width is how wide the table is on a screen.
func (t *textTable) width() int {
	all := 1
	for i, h := range t.header {
		widest := lipgloss.Width(strings.TrimPrefix(h, ">"))
		for _, row := range t.rows {
			widest = max(widest, lipgloss.Width(remote.OneLine(row[i])))
		}
		all += widest + 3
	}
	return all
}

func (t *textTable) write(w io.Writer) error {
	right := make([]bool, len(t.header))
	widths := make([]int, len(t.header))
	header := make([]string, len(t.header))
	for i, h := range t.header {
		header[i], right[i] = strings.CutPrefix(h, ">")
		widths[i] = lipgloss.Width(header[i])
	}
	for _, row := range t.rows {
		for i := range row {
			row[i] = remote.OneLine(row[i])
			widths[i] = max(widths[i], lipgloss.Width(row[i]))
		}
	}
	var rule strings.Builder
	for _, n := range widths {
		rule.WriteString("+" + strings.Repeat("-", n+2))
	}
	rule.WriteString("+\n")

	var out strings.Builder
	line := func(cells []string) {
		for i, cell := range cells {
			gap := strings.Repeat(" ", widths[i]-lipgloss.Width(cell))
			if right[i] {
				out.WriteString("| " + gap + cell + " ")
			} else {
				out.WriteString("| " + cell + gap + " ")
			}
		}
		out.WriteString("|\n")
	}
	out.WriteString(rule.String())
	line(header)
	out.WriteString(rule.String())
	for _, row := range t.rows {
		line(row)
	}
	out.WriteString(rule.String())
	if _, err := io.WriteString(w, out.String()); err != nil {
		return fmt.Errorf("writing a table: %w", err)
	}
	return nil
}

// duration is a time in words: "1 min 20 s".
func (p *program) duration(d time.Duration) string { return text.New(p.msgs().Lang()).Duration(d) }

// wrap breaks text at spaces so that lines stay within width columns, and puts
// prefix before each. A word longer than that keeps its own line. A command in the text of a Marked
// printer stands alone on its line, indented and never broken.
func wrap(said, prefix string, width int) string {
	return wrapItem(said, prefix, prefix, width)
}

// bullet is wrap for an item of a list: its mark stands before the first line
// only.
func bullet(said, mark string, width int) string {
	return wrapItem(said, mark, strings.Repeat(" ", lipgloss.Width(mark)), width)
}

func wrapItem(said, prefix, next string, width int) string {
	width = max(width-lipgloss.Width(prefix), 20)
	var lines []string
	for _, block := range msg.Split(remote.Clean(said)) {
		if block.Command {
			lines = append(lines, fmt.Sprintf("%-*s%s", len(commandIndent), next+"  ", block.Text))
			continue
		}
		line := ""
		for _, word := range strings.Fields(msg.Each(block.Text, func(words string) string { return words }, text.Glued)) {
			if line != "" && lipgloss.Width(line)+1+lipgloss.Width(word) > width {
				lines = append(lines, prefix+line)
				line, prefix = "", next
			}
			if line != "" {
				line += " "
			}
			line += word
		}
		lines = append(lines, prefix+line)
		prefix = next
	}
	return strings.ReplaceAll(strings.Join(lines, "\n"), text.Glue, " ")
}

// ownCommand is one of our own command lines within a sentence.
var ownCommand = regexp.MustCompile(`novatui (?:(?:drill|snapshot) )?[a-z-]+( --(?:cluster|nodes) \S+| --?[a-z-]+(=\S+)?| \d{8}-\S+)*`)

// sentence wraps text for people, and keeps a command that can be copied from it on
// one line.
func sentence(said, prefix string) string {
	if said == msg.Unmarked(said) {
		said = ownCommand.ReplaceAllStringFunc(remote.Clean(said), text.Glued)
	}
	return wrap(said, prefix, textWidth)
}
