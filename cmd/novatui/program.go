package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/debuglog"
)

// program is one invocation: its streams, its environment and the flags that
// every command shares.
type program struct {
	stdin  *os.File
	stdout io.Writer
	stderr io.Writer
	env    []string
	flags  globalFlags
	// format is -o or the command's default, where the command declares it with offerFormats.
	format string
	// formats are the values of -o that the command has declared with offerFormats.
	formats []string
	// commands are the names of the commands that the help lists.
	commands []string
	// training is the drill that the wizard shows, nil outside one.
	training *drill.Training
	// printer is chosen when first needed: reading the catalogue costs
	// milliseconds that `novatui version` does not have.
	printer *msg.Printer
	// language of the cluster file; empty until one was read.
	fileLanguage string
	// whole: a run keeps this --nodes, so nobody is missing in it.
	whole bool
	// kept is the digest that the cluster file had when the run began which leads to it; empty
	// where the command line names the file.
	kept string
	// looks: the command changes nothing on any node.
	looks bool
	// etcdUser is what flags and environment give for etcd's authentication.
	etcdUser etcdops.Credentials
	// debugLog is nil without --debug.
	debugLog *debuglog.File
}

// globalFlags are understood by every command, also by those that do not need
// them.
type globalFlags struct {
	cluster string
	nodes   string
	unit    string
	lang    string
	noColor bool
	batch   bool
	debug   bool
	output  string

	etcdUser, etcdPasswordFile string
}

// run executes the command line and returns the exit status. It is the only
// place that prints errors.
func (p *program) run(args []string) int {
	ctx, stop := runner.WithSignals(context.Background())
	defer stop()
	root := newRoot(p)
	root.SetArgs(args)
	root.SetIn(p.stdin)
	root.SetOut(p.stdout)
	root.SetErr(p.stderr)
	if len(args) > 0 && args[0] == cobra.ShellCompRequestCmd {
		p.speakHelp(root) // a shell shows the short texts beside the names
	}
	err := root.ExecuteContext(ctx)
	if err != nil {
		p.printError(ctx, err)
	}
	status := exitStatus(ctx, err)
	p.closeDebugLog(status)
	return status
}

// msgs is the printer of the chosen language: --lang before the cluster file
// before the environment.
func (p *program) msgs() *msg.Printer {
	if p.printer == nil {
		p.printer = msg.New(p.language())
	}
	return p.printer
}

func (p *program) language() string {
	for _, lang := range []string{p.flags.lang, p.fileLanguage} {
		if slices.Contains(msg.Languages, lang) {
			return lang
		}
	}
	return msg.FromEnvironment(p.env)
}

// t is the text of a message of area cmd in the chosen language.
func (p *program) t(id string, pairs ...any) string { return p.msgs().T(id, pairs...) }

// getenv is os.Getenv on the environment that the program was started with.
func (p *program) getenv(name string) string {
	for _, e := range slices.Backward(p.env) {
		if value, ok := strings.CutPrefix(e, name+"="); ok {
			return value
		}
	}
	return ""
}

// interactive reports whether there is somebody to ask.
func (p *program) interactive() bool {
	tty, err := p.terminal()
	if err != nil {
		return false
	}
	tty.Close()
	return true
}

// colourless reports whether colour must not be used: --no-color, or NO_COLOR
// with any value at all (https://no-color.org), or CLICOLOR=0, or a dumb terminal.
func (p *program) colourless() bool {
	return p.flags.noColor || p.getenv("NO_COLOR") != "" || p.getenv("CLICOLOR") == "0" || p.getenv("TERM") == "dumb"
}

// say writes a line for people. It goes to stderr, so that stdout stays data.
func (p *program) say(format string, args ...any) {
	// A terminal that is gone must not stop a recovery.
	_, _ = fmt.Fprintf(p.stderr, format+"\n", args...)
}

// outputFormat checks -o against what the command offers; the first of the
// offered ones is the default.
func (p *program) outputFormat(offered ...string) (string, error) {
	if p.flags.output == "" {
		return offered[0], nil
	}
	if !slices.Contains(offered, p.flags.output) {
		return "", wrongUsage(msg.M("usage.unknown-format", "given", p.flags.output), msg.M("usage.hint.formats", "formats", strings.Join(offered, ", -o ")))
	}
	return p.flags.output, nil
}

// offerFormats returns the PreRunE of a command that has these values of -o. It sets p.format and p.formats.
func (p *program) offerFormats(offered ...string) func(*cobra.Command, []string) error {
	return func(*cobra.Command, []string) (err error) {
		p.formats = offered
		p.format, err = p.outputFormat(offered...)
		return err
	}
}

func (p *program) wantsJSON() bool { return p.format == "json" }

// console is where to print now. A cluster file may change the language, so ask for it after that was read.
func (p *program) console() output.Console {
	return output.Console{Stdout: p.stdout, Stderr: p.stderr, Printer: p.msgs(), Origin: p.ledBy(), Wide: p.format == "wide"}
}

// runner has the console of this moment, too.
func (p *program) runner() runner.Runner {
	r := runner.Runner{Console: p.console(), Dir: p.stateDir(), Stdin: p.stdin}
	if p.attended() {
		r.Prompt = p.prompt
	}
	return r
}

func (p *program) advicePrinter() *msg.Printer { return p.console().AdvicePrinter() }

// advise prints a text that may contain commands.
func (p *program) advise(id string, pairs ...any) {
	p.say("%s", output.WrapSentence(p.advicePrinter().T(id, pairs...), ""))
}
