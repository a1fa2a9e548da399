package msg

import "strings"

// The catalogue puts what a reader may type between backquotes, as Markdown does:
//
//	report.todo.resume: "Go on with this run: `novatui resume {{.run}}`"
//
// A Printer leaves them out. One that is Marked leaves these characters in their places, which
// Unicode keeps for use inside of a program, so that whoever writes another format finds each
// command with its arguments in it: see Each.
const (
	commandBegins = "\uFDD0"
	commandEnds   = "\uFDD1"
)

var withoutMarks = strings.NewReplacer(commandBegins, "", commandEnds, "")

// Marked is a Printer whose texts go through Each before anybody reads them.
func (p *Printer) Marked() *Printer {
	return &Printer{lang: p.lang, catalog: p.catalog, marked: true, complete: p.complete}
}

// Each puts a text of a Marked printer together from its words and its commands, each as the
// function for it returns them. Where a whole sentence stands in the place of a command, only
// what is marked in that sentence is one.
func Each(text string, words, command func(string) string) string {
	var b strings.Builder
	say := func(part string, as func(string) string) {
		if part = withoutMarks.Replace(part); part != "" {
			b.WriteString(as(part))
		}
	}
	for {
		before, behind, found := strings.Cut(text, commandEnds)
		if !found {
			say(text, words)
			return b.String()
		}
		if begins := strings.LastIndex(before, commandBegins); begins >= 0 {
			say(before[:begins], words)
			say(before[begins:], command)
		} else {
			say(before, words)
		}
		text = behind
	}
}

// markCommands puts the marks into a file of the catalogue. No text goes over several lines. In
// the help of a flag the command line's own library reads the backquotes.
func markCommands(file string) string {
	var b strings.Builder
	for line := range strings.Lines(file) {
		if strings.HasPrefix(line, "help.flag.") {
			b.WriteString(line)
			continue
		}
		for i, part := range strings.Split(line, "`") {
			if i > 0 {
				b.WriteString([]string{commandEnds, commandBegins}[i%2])
			}
			b.WriteString(part)
		}
	}
	return b.String()
}

// Unmarked is a text of a Marked printer as it is, without the marks.
func Unmarked(text string) string {
	as := func(s string) string { return s }
	return Each(text, as, as)
}
