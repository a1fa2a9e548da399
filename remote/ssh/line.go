package ssh

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
)

// A node's sshd hands the one string of an exec request to the login shell of
// the user, whatever that is, after login scripts that may print. So the string
// is built to mean the same to sh, bash, dash, zsh, csh, tcsh and fish: it
// starts /bin/sh with a script between single quotes that holds only characters
// which all of them take literally there. The script prints a marker on both
// outputs and becomes the command: what came before the marker is noise, and no
// marker means that the command never started.

// maxLine bounds the string, in bytes: Linux takes at most 128 KiB for one
// argument (MAX_ARG_STRLEN).
const maxLine = 120 << 10

// marker is printed before a command. It is random, so that nothing a login
// script prints can pass for it, and it is written in two halves in the script,
// so that a shell that echoes what it runs does not print it either.
type marker struct{ first, second string }

func newMarker() marker {
	b := make([]byte, 12)
	_, _ = rand.Read(b) // never fails, by its documentation
	s := hex.EncodeToString(b)
	return marker{"novatui-" + s[:12], s[12:]}
}

// text is what the marker looks like in the output; the process id and a line
// break follow.
func (m marker) text() string { return m.first + m.second + " " }

// script prints the marker with a process id, given as the shell has it. A command that was
// given up meanwhile has lost its output (see bar), and ends here instead of beginning.
func (m marker) script(pid string) string {
	echo := m.echo(pid)
	return echo + "||exit;" + echo + ">&2;"
}

func (m marker) echo(pid string) string {
	return fmt.Sprintf(`echo %s""%s %s`, m.first, m.second, pid)
}

// scriptOfRoot is script for root's shell. Its own output may lead to a sudo that logs what
// commands print, and takes everything although nobody listens any more. So the marker goes
// into the session's output itself, which the process in $0 has under a number, and into
// the shell's own only where that cannot be opened.
func (m marker) scriptOfRoot(output int) string {
	echo := m.echo("$0")
	return fmt.Sprintf("{ %s>/proc/$0/fd/%d;} 2>/dev/null||%s", echo, output, m.script("$0"))
}

// before puts the marker before a script.
func (m marker) before(script string) string { return m.script("$$") + script }

// atSudo is what is printed right before sudo is called, so that a refusal of
// sudo can be told from one of the login shell.
func (m marker) atSudo() string { return m.first + "-at-sudo" }

// asks is what sudo prints where it wants a password, and what ends the lines for a
// terminal.
func (m marker) asks() string { return m.first + "-asks" }

// commandScript is the POSIX shell script that becomes the command, with the
// marker. Where the command is to be root's, the marker is printed beyond sudo: without
// one, sudo has refused and the command surely did not run. (The exit status of a
// refusal, 1, could be the command's own.) The process id is sudo's, which passes
// signals on.
//
// Where the input is held back until the marker has come, a line is sent before it, and the
// command begins with that: one that was given up must not take the end of its input for an
// empty one.
func commandScript(m marker, c remote.Command, way rootWay, held bool) (string, error) {
	if p := c.Argv[0]; strings.HasPrefix(p, "-") || strings.Contains(p, "=") {
		return "", fmt.Errorf("%q is not a valid command name", p)
	}
	export := unsetFamilies(c.Env) + "export"
	for _, e := range append([]string{"LC_ALL=C"}, c.Env...) {
		name, value, _ := strings.Cut(e, "=")
		export += " " + name + "=" + remote.Quote(value)
	}
	if held {
		export = "read -r l||exit;" + export
	}
	if way.program == "" {
		return m.before(export) + ";exec" + quoteArgs(c.Argv), nil
	}
	if way.relayed {
		return way.script(m, export+";"+m.runWithTrailer(), c.Argv...), nil
	}
	return way.script(m, export+`;exec "$@"`, c.Argv...), nil
}

// quoteArgs quotes each argument, and puts a space before it.
func quoteArgs(args []string) string {
	var words strings.Builder
	for _, arg := range args {
		words.WriteString(" " + remote.Quote(arg))
	}
	return words.String()
}

// unsetFamilies takes away what the login has set of the variables that a command is given, by their names
// up to the first underscore. A program that is told by variables takes all of them, and etcdctl ends where one
// says what a flag says too.
func unsetFamilies(env []string) string {
	families := map[string]bool{}
	for _, e := range env {
		if family, _, ok := strings.Cut(e, "_"); ok && familyName.MatchString(family) {
			families[family] = true
		}
	}
	script := ""
	for _, family := range slices.Sorted(maps.Keys(families)) {
		script += fmt.Sprintf(`unset %s_ $(env|sed -n "s/=.*//;/^%[1]s_[A-Z0-9_]*$/p");`, family)
	}
	return script
}

var familyName = regexp.MustCompile(`^[A-Z][A-Z0-9]*$`)

// shellLine wraps a script for the login shell.
func shellLine(script string) (string, error) {
	var line string
	if plain(script) {
		line = "exec /bin/sh -c '" + strings.ReplaceAll(script, "'", `'\''`) + "'"
	} else {
		line = `exec /bin/sh -c 'eval "$(printf %b "` + octal(script) + `")"'`
	}
	if len(line) > maxLine {
		return "", fmt.Errorf("the command line is %d bytes long, the limit is %d: use standard input", len(line), maxLine)
	}
	return line, nil
}

// plain reports whether every login shell takes a script between single quotes
// as it is: csh replaces ! and ends quotes at a line break, fish collapses
// backslashes, and what is not ASCII depends on the locale.
func plain(s string) bool {
	for i := range len(s) {
		if c := s[i]; c < 0x20 || c > 0x7e || c == '\\' || c == '!' {
			return false
		}
	}
	return true
}

// octal writes s for printf %b within double quotes within single quotes.
func octal(s string) string {
	var b strings.Builder
	b.Grow(2 * len(s))
	for i := range len(s) {
		switch c := s[i]; {
		case c == '\n':
			b.WriteString(`\n`)
		case c == '\t':
			b.WriteString(`\t`)
		case c < 0x20 || c > 0x7e || strings.IndexByte("\\!\"$`'", c) >= 0:
			b.Write([]byte{'\\', '0', '0' + c>>6, '0' + c>>3&7, '0' + c&7})
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}
