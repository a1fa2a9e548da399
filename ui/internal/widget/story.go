package widget

import (
	"strings"

	"github.com/novatui/novatui/internal/text"
)

// Story returns a drill's incident channel in lines of at most w cells.
func Story(story string, w int) []string {
	var out []string
	for line := range strings.Lines(story) {
		out = append(out, storyLine(text.Clean(strings.TrimRight(line, "\n")), w)...)
	}
	return out
}

// storyLine breaks a line of a channel so that what was said stays in its column, behind the time and the name.
func storyLine(line string, w int) []string {
	at := 0
	if i := strings.LastIndex(line[:min(len(line), 32)], "  "); i > 0 {
		at = i + 2
	}
	if column := text.Width(line[:at]); column > 0 && column < w/2 {
		return Hang(line[:at], text.Wrap(line[at:], w-column))
	}
	return text.Wrap(line, w)
}
