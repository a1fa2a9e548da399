package snapshots

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/novatui/novatui/internal/text"
)

const commandIndent, continued = "  ", ` \`

// wrapCommand returns lines that a shell reads as the one command. It breaks only between words and outside quotes,
// because every line on the screen is indented. A path that is too wide is assigned to a variable first; any other
// such word stays whole.
func wrapCommand(command string, w int) []string {
	var assignments, lines []string
	for i, word := range splitWords(command) {
		if i > 0 && text.Width(commandIndent+commandIndent+word+continued) > w {
			name := fmt.Sprint("ARG", i)
			if parts := assignPath(name, word, w); parts != nil {
				assignments, word = append(assignments, parts...), `"$`+name+`"`
			}
		}
		switch last := len(lines) - 1; {
		case last < 0:
			lines = []string{commandIndent + word}
		case text.Width(lines[last]+" "+word+continued) <= w:
			lines[last] += " " + word
		default:
			lines[last] += continued
			lines = append(lines, commandIndent+commandIndent+word)
		}
	}
	return append(assignments, lines...)
}

// literalPath matches a path in which a shell expands nothing, bare or in single quotes.
var literalPath = regexp.MustCompile(`^([\w@%+:,.-]*/[\w@%+=:,./-]*|'[^']*/[^']*')$`)

// assignPath returns lines of at most w cells that set a variable to a path. It returns nil for any other word, and if
// there is too little space.
func assignPath(name, word string, w int) []string {
	const minPart = 16 // cells
	quote := ""
	if strings.HasPrefix(word, "'") {
		quote = "'"
	}
	prefix, further := commandIndent+name+"=", commandIndent+name+"=${"+name+"}"
	if !literalPath.MatchString(word) || w-len(further+quote+quote) < minPart {
		return nil
	}
	var lines []string
	for rest := strings.Trim(word, "'"); rest != ""; prefix = further {
		part := cutPath(rest, w-len(prefix+quote+quote))
		lines, rest = append(lines, prefix+quote+part+quote), rest[len(part):]
	}
	return lines
}

// cutPath returns the beginning of a path that fits in w cells, up to a slash if it has one.
func cutPath(path string, w int) string {
	for at, r := range path {
		if text.Width(path[:at]+string(r)) > w {
			if slash := strings.LastIndexByte(path[:at], '/'); slash > 0 {
				return path[:slash+1]
			}
			return path[:at]
		}
	}
	return path
}

// splitWords returns the words of a shell command with their quotes.
func splitWords(command string) []string {
	var words []string
	var quote byte
	start := 0
	for i := 0; i < len(command); i++ {
		switch c := command[i]; {
		case c == '\\' && quote != '\'':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '"':
			quote = c
		case c == ' ':
			words, start = append(words, command[start:i]), i+1
		}
	}
	if start < len(command) {
		words = append(words, command[start:])
	}
	return words
}
