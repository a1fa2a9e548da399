package ssh

import (
	"fmt"
	"strings"

	"github.com/novatui/novatui/remote"
)

// rootWay is how the commands of a connection become root's. The zero value runs them
// as they are.
type rootWay struct {
	// program is sudo, doas or su.
	program string
	// asks: it wants a password each time, and hears it on standard input. Nothing of
	// it is ever in an argument, an environment or a file.
	asks     bool
	password string
	// tty: it wants a terminal (requiretty in sudoers; doas hears a password nowhere
	// else). script(1) gives it one, and the command keeps its own streams.
	tty bool
	// relayed: the output passes through sudo, which may drop its end; see trailer.go.
	relayed bool
}

// The ways to root that need nobody's answer, and those that do, in the order in which
// they are tried.
var (
	silentWays = []rootWay{{program: "sudo"}, {program: "sudo", tty: true}, {program: "doas"}}
	askingWays = []rootWay{
		{program: "sudo", asks: true}, {program: "sudo", asks: true, tty: true},
		{program: "doas", asks: true, tty: true}, {program: "su", asks: true},
	}
)

// byTerminal: the password goes to the terminal, not to standard input.
func (w rootWay) byTerminal() bool { return w.asks && w.program == "doas" }

// findOutput returns the descriptor under which the process of script has the session's output.
func (w rootWay) findOutput() int {
	if w.tty {
		return 4
	}
	return 1
}

// words begin the command line. sudo prints ask where it wants a password.
func (w rootWay) words(ask string) string {
	switch {
	case w.program == "su":
		return `su -s /bin/sh -c 'exec "$@"' -- root sh`
	case w.program == "doas" && w.asks:
		return "doas"
	case w.program == "doas":
		return "doas -n"
	case w.asks:
		// -k: no right stays open on the node, so that the answer is wanted every time.
		return "sudo -k -S -p " + remote.Quote(ask) + " --"
	}
	return "sudo -n --"
}

// script is a shell script that becomes root's shell, which runs inner with the
// arguments. inner prints the marker first, with the process id in its $0: that of what
// the script itself becomes.
func (w rootWay) script(m marker, inner string, args ...string) string {
	ask := m.asks()
	at := fmt.Sprintf(`echo %s""-at-sudo;`, m.first)
	marked := m.scriptOfRoot(w.findOutput())
	if !w.tty {
		return at + "exec " + w.words(ask) + " /bin/sh -c " + remote.Quote(marked+inner) + " $$" + quoteArgs(args)
	}
	if w.byTerminal() {
		marked = "stty -echo </dev/tty;" + marked + "read -r l </dev/tty;"
	}
	export, take := passArgs(args)
	// What runs on the terminal takes its three streams from 3, 4 and 5.
	on := take + "exec <&3 >&4 2>&5 3<&- 4>&- 5>&-;exec " + w.words(ask) + " /bin/sh -c " + remote.Quote(marked+inner) + ` "$NOVATUI_PID" "$@"`
	begin := at + export + "exec 3<&0 4>&1 5>&2;NOVATUI_PID=$$;SHELL=/bin/sh;export NOVATUI_PID SHELL;"
	terminal := "script -qec " + remote.Quote(on) + " /dev/null"
	if !w.byTerminal() {
		return begin + "exec " + terminal + " </dev/null >&5 2>&5"
	}
	// Lines go to the terminal until the word that ends them. All that follows is the
	// command's own input, and root's shell waits with the command until that is clear.
	return begin + fmt.Sprintf(`{ while IFS= read -r l&&[ "$l" != %s ];do printf "%%s\n" "$l";done<&3;echo;}|`, ask) + terminal + " >&5 2>&5"
}

// passArgs returns the commands that export arguments, and those that make them "$@" in the shell that script(1) starts.
// That shell's own text is quoted once more, which would triple the length of each single quote, and our longest
// script would not fit into maxLine.
func passArgs(args []string) (export, take string) {
	var exports, words, unsets strings.Builder
	for i, arg := range args {
		if !strings.Contains(arg, "'") {
			words.WriteString(" " + remote.Quote(arg))
			continue
		}
		name := fmt.Sprint("NOVATUI_ARG", i)
		exports.WriteString("export " + name + "=" + remote.Quote(arg) + ";")
		words.WriteString(` "$` + name + `"`)
		unsets.WriteString("unset " + name + ";")
	}
	return exports.String(), "set --" + words.String() + ";" + unsets.String()
}
