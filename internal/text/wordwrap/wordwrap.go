// Package wordwrap breaks text into lines of terminal cells, for the wizard and for the commands. The callers decide
// what a word is, which is how they keep a shell command whole.
package wordwrap

import "github.com/charmbracelet/x/ansi"

// Width returns the number of terminal cells of s, escapes not counted.
func Width(s string) int {
	for i := range len(s) {
		if s[i] < 0x20 || s[i] > 0x7e {
			return ansi.StringWidth(s)
		}
	}
	return len(s)
}

// Fill joins words with spaces into lines of at most width cells. It never breaks a word: a longer one gets a line of
// its own. Without words it returns one empty line.
func Fill(words []string, width int) []string {
	var lines []string
	line, cells := "", 0
	for _, word := range words {
		n := Width(word)
		switch {
		case line == "":
			line, cells = word, n
		case cells+1+n <= width:
			line, cells = line+" "+word, cells+1+n
		default:
			lines = append(lines, line)
			line, cells = word, n
		}
	}
	return append(lines, line)
}

// Split cuts s, which has no escapes, into pieces of at most width cells, and keeps its spaces. If not even one rune
// fits, the rest stays one piece.
func Split(s string, width int) []string {
	var pieces []string
	for Width(s) > width {
		piece := ansi.Truncate(s, width, "")
		if piece == "" {
			break
		}
		pieces, s = append(pieces, piece), s[len(piece):]
	}
	return append(pieces, s)
}
