package manual

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
)

const (
	// lineWidth leaves room for the indentation with which commands are printed on 80 columns.
	lineWidth = 66
	// waitSeconds bounds every wait. A new member of a large cluster may need minutes for its snapshot.
	waitSeconds = "900"
	// curl ignores a proxy in root's environment, through which no etcd is reached.
	curl = "curl -gs --noproxy '*'"
)

// The messages of a step that misses the result of an earlier one.
const (
	notStaged    = "skipped: stage the snapshot"
	notRenamed   = "skipped: rename or copy the data"
	notPointed   = "skipped: point at the server"
	notSent      = "skipped: send the join token"
	notInstalled = "skipped: install the join token"
)

// chain is a list of shell commands of which each runs only if the previous one succeeded.
type chain []string

// format returns the chain as one command. It runs in a subshell, so that cd, umask and exit do not affect the shell
// that it is pasted into, and its last line reports the result.
func (c chain) format() string {
	return "( " + indent(strings.Join(c, " &&\n")) + "\n) && echo OK || ! echo FAILED"
}

func indent(text string) string { return strings.ReplaceAll(text, "\n", "\n  ") }

// fold joins words of shell text, and continues the line with a backslash where it gets too long.
func fold(words ...string) string {
	var b strings.Builder
	width := 0
	for i, word := range words {
		switch {
		case i == 0:
		case width+1+len(word) > lineWidth:
			b.WriteString(" \\\n  ")
			width = 2
		default:
			b.WriteByte(' ')
			width++
		}
		b.WriteString(word)
		width += len(word)
	}
	return b.String()
}

// command returns shell text followed by arguments, which it quotes.
func command(text string, args ...string) string {
	return fold(append([]string{text}, quoteAll(args)...)...)
}

// run returns the command that runs a program with its arguments.
func run(argv ...string) string { return fold(quoteAll(argv)...) }

func quoteAll(args []string) []string {
	quoted := slices.Clone(args)
	for i := range quoted {
		quoted[i] = remote.Quote(quoted[i])
	}
	return quoted
}

// either returns a command that runs second only if first fails.
func either(first, second string) string {
	if line := first + " || " + second; len(line) <= lineWidth-4 && !strings.Contains(line, "\n") {
		return "{ " + line + "; }"
	}
	return "{ " + indent(first+" ||\n"+second) + "; }"
}

// require returns a command that fails with a message unless a condition holds.
func require(condition, problem string) string { return either(condition, command("! echo", problem)) }

// test returns the test of a file: test("-d", "etcd").
func test(operator, file string) string { return "[ " + operator + " " + remote.Quote(file) + " ]" }

// skipIfExists ends a chain successfully if a file shows that it was run before.
func skipIfExists(file string) string { return either(test("! -e", file), "exit 0") }

// renameIfExists renames a file if there is one. A file that has the new name already is kept under a numbered one.
func renameIfExists(from, to string) string {
	return either(test("! -e", from), command("mv -T --backup=numbered", from, to))
}

// waitUntil returns a command that polls a condition, and ends the chain if it does not come true.
func waitUntil(condition string) string {
	return "n=0 && until " + indent(condition) + "\n  do [ $((n+=1)) -le " + waitSeconds + " ] && sleep 1 || exit 1; done"
}

// verifySum returns a command that fails unless a file has a SHA-256.
func verifySum(file, sum string) string {
	return require(command("sha256sum <", file)+" | grep -q \\\n"+remote.Quote(sum), "wrong checksum")
}

// writeLines returns a command that writes a file.
func writeLines(file string, lines []string) string {
	return fold(slices.Concat([]string{`printf '%s\n'`}, quoteAll(lines), []string{"> " + remote.Quote(file)})...)
}
