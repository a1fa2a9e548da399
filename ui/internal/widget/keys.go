package widget

import (
	"strings"
	"unicode/utf8"

	"github.com/novatui/novatui/internal/text"
)

var arrows = strings.NewReplacer("up", "↑", "down", "↓", "left", "←", "right", "→")

// FormatKeys returns the keys that somebody has pressed, the newest last, in at most w cells. Letters that follow each other
// are a word that they have typed.
func FormatKeys(names []string, w int) string {
	var b strings.Builder
	letter := false
	for _, name := range names {
		one := utf8.RuneCountInString(name) == 1
		if b.Len() > 0 && !(letter && one) {
			b.WriteByte(' ')
		}
		if letter = one; !one {
			name = arrows.Replace(name)
		}
		b.WriteString(name)
	}
	line := text.Clean(b.String())
	if over := text.Width(line) - w; over > 0 {
		line = text.Ellipsis + text.Skip(line, over+1)
	}
	return line
}
