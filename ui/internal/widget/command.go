package widget

import (
	"regexp"
	"strings"
)

var (
	// shellWord matches a word, with the spaces that its quotes hold.
	shellWord = regexp.MustCompile(`(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\S)+`)
	plainPath = regexp.MustCompile(`^/[\w./-]+$`)
)

// BreakLongPaths rewrites each path that is wider than a line into pieces that the shell joins again. A backslash
// inside the path would not do, because the next line is indented.
func BreakLongPaths(command string, width int) string {
	return shellWord.ReplaceAllStringFunc(command, func(word string) string {
		if len(word) <= width || !plainPath.MatchString(word) {
			return word
		}
		pieces := []string{""}
		for part := range strings.SplitAfterSeq(word, "/") {
			if len(pieces[len(pieces)-1])+len(part) >= width {
				pieces = append(pieces, "")
			}
			pieces[len(pieces)-1] += part
		}
		return "$(printf %s " + strings.Join(pieces, " ") + ")"
	})
}
