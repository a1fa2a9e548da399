package text

import (
	"math"
	"regexp"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"
)

// Ellipsis marks what was cut off.
const Ellipsis = "…"

// Width is the number of terminal cells of s, escapes not counted.
func Width(s string) int {
	for i := range len(s) {
		if s[i] < 0x20 || s[i] > 0x7e {
			return ansi.StringWidth(s)
		}
	}
	return len(s)
}

// Cut shortens s to w cells with an ellipsis at the end when it is longer.
func Cut(s string, w int) string {
	if w <= 0 {
		return ""
	}
	if Width(s) <= w {
		return s
	}
	return ansi.Truncate(s, w, Ellipsis)
}

// End shortens s to its last w cells, with an ellipsis before them.
func End(s string, w int) string {
	if w <= 1 || Width(s) <= w {
		return Cut(s, w)
	}
	return Ellipsis + Skip(s, Width(s)-w+1)
}

// More marks a line of prose that goes on where nobody sees it, in w cells.
func More(line string, w int) string { return Cut(line+" "+Ellipsis, w) }

// longPath is an absolute path of more than two parts, not part of a URL.
var longPath = regexp.MustCompile(`(^|[\s('"=])/(?:[^/\s'"]+/){2,}([^/\s'"]+/[^/\s'"]+)`)

// Brief shortens s to w cells: first the long paths in it lose their beginning,
// because what tells them apart is their end, then s is cut.
func Brief(s string, w int) string {
	if Width(s) > w {
		s = longPath.ReplaceAllString(s, "$1"+Ellipsis+"/$2")
	}
	return Cut(s, w)
}

// Skip drops the first n cells of s.
func Skip(s string, n int) string {
	if n <= 0 {
		return s
	}
	return ansi.TruncateLeft(s, n, "")
}

// Left pads s on the right to exactly w cells, cutting when it is longer.
func Left(s string, w int) string {
	s = Cut(s, w)
	return s + Spaces(w-Width(s))
}

// Right pads s on the left to exactly w cells, cutting when it is longer.
func Right(s string, w int) string {
	s = Cut(s, w)
	return Spaces(w-Width(s)) + s
}

// Centre pads s on both sides to exactly w cells.
func Centre(s string, w int) string {
	s = Cut(s, w)
	gap := w - Width(s)
	return Spaces(gap/2) + s + Spaces(gap-gap/2)
}

// Spaces is n spaces, none when n is negative.
func Spaces(n int) string {
	if n <= 0 {
		return ""
	}
	return strings.Repeat(" ", n)
}

// Glue stands for a space at which Wrap breaks no line. It is of no alphabet.
const Glue = "\uE000"

// Glued keeps a command together: half of one, pasted, does something else.
func Glued(command string) string { return strings.ReplaceAll(command, " ", Glue) }

// goesOn stands at the end of a line behind which a command goes on. A shell takes both lines as
// one where that is a backslash.
const goesOn = "\uE001"

// blockStart separates the paragraphs and commands of a text, and commandStart begins a command.
const (
	blockStart   = "\uE002"
	commandStart = "\uE003"
)

var plain = strings.NewReplacer(Glue, " ", goesOn, ` \`)

// Wrap breaks a text without escapes into lines of at most w cells, at spaces;
// only a word that is longer than a line is broken itself. Hyphens are no place
// to break: paths and options must be copied whole.
func Wrap(s string, w int) []string { return WrapMax(s, w, math.MaxInt) }

// WrapMax is Wrap with at most n lines for each paragraph; what is left over ends in an ellipsis. A command is never
// shortened.
func WrapMax(s string, w, n int) []string {
	if n <= 0 {
		return nil
	}
	var out []string
	for block := range strings.SplitSeq(s, blockStart) {
		if command, ok := strings.CutPrefix(block, commandStart); ok {
			for _, line := range wrap(command, w-2) {
				out = append(out, "  "+plain.Replace(line))
			}
		} else if block != "" || s == "" {
			out = append(out, wrapParagraph(block, w, n)...)
		}
	}
	return out
}

func wrapParagraph(s string, w, n int) []string {
	lines := wrap(s, w)
	if len(lines) > n {
		rest := strings.ReplaceAll(strings.Join(lines[n-1:], " "), goesOn, "")
		lines = append(lines[:n-1:n-1], Cut(rest, w))
	}
	for i, l := range lines {
		lines[i] = plain.Replace(l)
	}
	return lines
}

// splitWords splits a glued command into its shell words. A backslash and a line break between quotes would become
// part of the word.
func splitWords(command string) []string {
	var all []string
	var quote rune
	open := false
	for part := range strings.SplitSeq(command, Glue) {
		if open {
			all[len(all)-1] += Glue + part
		} else {
			all = append(all, part)
		}
		escaped := false
		for _, r := range part {
			switch {
			case escaped:
				escaped = false
			case r == '\\' && quote != '\'':
				escaped = true
			case quote == 0 && (r == '\'' || r == '"'):
				quote = r
			case r == quote:
				quote = 0
			}
		}
		open = quote != 0
	}
	return all
}

// Fill breaks a text into lines of at most w cells, and never breaks a word: a longer one gets a line of its own.
func Fill(s string, w int) []string {
	return breakAtSpaces(ansi.Wordwrap, strings.Join(strings.Fields(s), " "), w)
}

// breakAtSpaces hides the hyphens from a function of ansi, which would break a line in master-1 or in --data-dir.
func breakAtSpaces(wrap func(s string, limit int, breakpoints string) string, s string, w int) []string {
	const hyphen = "\uE004"
	return strings.Split(strings.ReplaceAll(wrap(strings.ReplaceAll(s, "-", hyphen), w, ""), hyphen, "-"), "\n")
}

// wrap returns the lines of Wrap with Glue and goesOn still in them.
func wrap(s string, w int) []string {
	if w <= 0 {
		return nil
	}
	var lines []string
	// A backslash continues a command only at the end of a line.
	for part := range strings.SplitAfterSeq(strings.Join(words(s, w), " "), goesOn) {
		lines = append(lines, breakAtSpaces(ansi.Wrap, strings.TrimPrefix(part, " "), w)...)
	}
	for i, line := range lines {
		lines[i] = Cut(line, w) // A wide character may not fit at all.
	}
	if last := len(lines) - 1; last > 0 && lines[last] == "" { // after a command that ends in a space
		return lines[:last]
	}
	return lines
}

// words are what Wrap puts side by side. A command that is longer than a line is broken between
// its own words. A word of it that is longer loses its beginning and can then not be run: in two
// parts it would be something else, as "rm -rf /data .old" is.
func words(s string, w int) []string {
	var out []string
	for _, word := range strings.Fields(s) {
		if Width(word) <= w || !strings.Contains(word, Glue) {
			out = append(out, word)
			continue
		}
		part, all := "", splitWords(word)
		for i, next := range all {
			room := w
			if i < len(all)-1 {
				room -= len(` \`)
			}
			if n := Width(next); n > room {
				next = Ellipsis + Skip(next, n-room+1)
			}
			if part != "" && Width(part)+1+Width(next)+len(` \`) > w {
				out, part = append(out, part+goesOn), ""
			}
			part = strings.TrimPrefix(part+Glue+next, Glue)
		}
		out = append(out, part)
	}
	return out
}

// Clean makes s safe to put into one line: tabs become two spaces, a line
// break one space, other control characters and everything that has no or an
// uncertain width (variation selectors, bidirectional marks) goes. Text off
// the wire was already made safe by whoever collected it; this keeps widths
// right whatever comes.
func Clean(s string) string {
	clean := true
	for _, r := range s {
		if unsafe(r) {
			clean = false
			break
		}
	}
	if clean {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\t':
			b.WriteString("  ")
		case r == '\n':
			b.WriteByte(' ')
		case r == 0x1b:
			b.WriteRune('␛')
		case unsafe(r):
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

func unsafe(r rune) bool {
	return unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == unicode.ReplacementChar ||
		r >= 0xfe00 && r <= 0xfe0f || r == 0x2028 || r == 0x2029
}
