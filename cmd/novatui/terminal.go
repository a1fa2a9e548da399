package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui"
	"github.com/novatui/novatui/workflows/engine"
)

// terminal is what every command has: its streams and environment, the language and the format of its output, and the
// way to ask the operator. It knows no nodes.
type terminal struct {
	stdin  *os.File
	stdout io.Writer
	stderr io.Writer
	env    environment

	// These are --lang, --output, --no-color and --batch.
	lang, output   string
	noColor, batch bool
	// verbose is --verbose of the commands that follow a run.
	verbose bool
	// origin is --cluster, --nodes and --unit, as clusterFinder keeps them up to date. Commands that are shown to be
	// pasted get these flags; they are empty where the cluster was found without any.
	origin engine.Origin

	// formats are the values of -o that the command has declared with offerFormats, and format is the chosen one.
	formats []string
	format  string
	// fileLanguage is that of the cluster file; empty until one was read.
	fileLanguage string
	// printer is chosen when first needed: reading the catalogue costs
	// milliseconds that `novatui version` does not have.
	printer *msg.Printer
}

// msgs is the printer of the chosen language: --lang before the cluster file
// before the environment.
func (t *terminal) msgs() *msg.Printer {
	if t.printer == nil {
		t.printer = msg.New(t.language())
	}
	return t.printer
}

func (t *terminal) language() string {
	for _, lang := range []string{t.lang, t.fileLanguage} {
		if slices.Contains(msg.Languages, lang) {
			return lang
		}
	}
	return msg.FromEnvironment(t.env)
}

func (t *terminal) setFileLanguage(lang string) { t.fileLanguage, t.printer = lang, nil }

// text returns a message in the chosen language.
func (t *terminal) text(id string, pairs ...any) string { return t.msgs().T(id, pairs...) }

// printf writes a line for people. It goes to stderr, so that stdout stays data.
func (t *terminal) printf(format string, args ...any) {
	// A terminal that is gone must not stop a recovery.
	_, _ = fmt.Fprintf(t.stderr, format+"\n", args...)
}

// printLine prints a message without breaking its lines.
func (t *terminal) printLine(id string, pairs ...any) { t.printf("%s", t.text(id, pairs...)) }

// printParagraph prints a text broken between words.
func (t *terminal) printParagraph(text string) { t.printf("%s", output.WrapSentence(text, "")) }

// printWrapped prints a message as a paragraph.
func (t *terminal) printWrapped(id string, pairs ...any) { t.printParagraph(t.text(id, pairs...)) }

// printMsg is printWrapped for a message that was made elsewhere.
func (t *terminal) printMsg(m msg.Msg) { t.printParagraph(t.msgs().S(m)) }

// advise is printWrapped for a message that may contain commands.
func (t *terminal) advise(id string, pairs ...any) {
	t.printParagraph(t.advicePrinter().T(id, pairs...))
}

// warn says on the terminal what the transport has to say of a node.
func (t *terminal) warn(node string, text msg.Msg) { t.printf("%s: %s", node, t.msgs().S(text)) }

// outputFormat checks -o against what the command offers; the first of the
// offered ones is the default.
func (t *terminal) outputFormat(offered ...string) (string, error) {
	if t.output == "" {
		return offered[0], nil
	}
	if !slices.Contains(offered, t.output) {
		return "", wrongUsage(msg.M("usage.unknown-format", "given", t.output), msg.M("usage.hint.formats", "formats", strings.Join(offered, ", -o ")))
	}
	return t.output, nil
}

// offerFormats returns the PreRunE of a command that has these values of -o. It sets t.format and t.formats.
func (t *terminal) offerFormats(offered ...string) func(*cobra.Command, []string) error {
	return func(*cobra.Command, []string) (err error) {
		t.formats = offered
		t.format, err = t.outputFormat(offered...)
		return err
	}
}

func (t *terminal) wantsJSON() bool { return t.format == "json" }

// console is where to print now. A cluster file may change the language, so ask for it after that was read.
func (t *terminal) console() output.Console {
	return output.Console{
		Stdout: t.stdout, Stderr: t.stderr, Printer: t.msgs(), Origin: t.origin, Wide: t.format == "wide", Verbose: t.verbose,
		Attended: t.attended() && onTerminal(t.stdout) && !t.wantsJSON(),
	}
}

func (t *terminal) addVerboseFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&t.verbose, "verbose", "v", false, "help.flag.verbose")
}

// runner has the console of this moment, too.
func (t *terminal) runner() runner.Runner {
	r := runner.Runner{Console: t.console(), Dir: t.env.stateDir(), Stdin: t.stdin}
	if t.attended() {
		r.Prompt = t.prompt
	}
	return r
}

// backups has the console of this moment: ask for it after the cluster file was read.
func (t *terminal) backups() backup.Client {
	return backup.Client{Console: t.console(), Stdin: t.stdin, ScratchDir: string(t.env.stateDir())}
}

func (t *terminal) advicePrinter() *msg.Printer { return t.console().AdvicePrinter() }

// colourless reports whether colour must not be used: --no-color, or NO_COLOR
// with any value at all (https://no-color.org), or CLICOLOR=0, or a dumb terminal.
func (t *terminal) colourless() bool {
	return t.noColor || t.env.get("NO_COLOR") != "" || t.env.get("CLICOLOR") == "0" || t.env.get("TERM") == "dumb"
}

// screen is how this terminal wants to be written to.
func (t *terminal) screen() ui.Options {
	return ui.Options{Lang: t.language(), NoColor: t.colourless(), Env: t.env, Input: t.stdin, Output: t.stdout}
}

// needsTerminal refuses to start the wizard where it could not be seen or
// answered, and says what to use instead.
func (t *terminal) needsTerminal() error {
	if !onTerminal(t.stdout) || !onTerminal(t.stdin) {
		return wrongUsage(msg.M("usage.needs-terminal"), msg.M("usage.hint.no-terminal"))
	}
	if t.env.get("TERM") == "dumb" {
		return wrongUsage(msg.M("usage.dumb-terminal"), msg.M("usage.hint.no-terminal"))
	}
	return nil
}
