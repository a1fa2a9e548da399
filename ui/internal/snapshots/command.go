package snapshots

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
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

// commands formats the commands that do what the tab's keys do.
type commands struct{ source snapshotview.Source }

func (c commands) formatRestore(f snapshotview.File) string {
	return c.source.FormatCommand("plan", "restore", "--snapshot", nodepath.Join(cmp.Or(f.Node, etcdops.LocalNode), f.Path))
}

// formatGet returns the command that prints an object. until is zero for the snapshot's own revision.
func (c commands) formatGet(f snapshotview.File, id kubeobject.Object, until int64) string {
	args := []string{"snapshot", "get", f.Name(), strings.ToLower(id.Kind), strings.TrimPrefix(id.Namespace+"/"+id.Name, "/")}
	if until > 0 {
		args = append(args, "--until", strconv.FormatInt(until, 10))
	}
	return c.source.FormatCommand(args...)
}

func (c commands) formatDiff(f snapshotview.File) string {
	return c.source.FormatCommand("snapshot", "diff", f.Name(), "live")
}
