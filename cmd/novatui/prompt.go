package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
)

// promptDevice is the terminal at which the operator sits. It is not always what the program reads and writes:
// whoever pipes the output into a file still has one.
type promptDevice struct {
	in  *os.File
	out io.Writer
	own *os.File // opened for this question
}

var errNoTerminal = errors.New("there is no terminal for a prompt")

// openPrompt finds the terminal for a question: the standard streams, and else /dev/tty, as
// ssh and sudo do.
func (t *terminal) openPrompt() (*promptDevice, error) {
	if t.batch {
		return nil, errNoTerminal
	}
	if t.attended() {
		return &promptDevice{in: t.stdin, out: t.stderr}, nil
	}
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return nil, errNoTerminal
	}
	return &promptDevice{in: tty, out: tty, own: tty}, nil
}

// attended reports whether somebody sits at the standard streams themselves, who can answer a question that no
// script expects.
func (t *terminal) attended() bool {
	return !t.batch && onTerminal(t.stderr) && onTerminal(t.stdin)
}

// onTerminal reports whether somebody sees what is written there at once.
func onTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && file != nil && term.IsTerminal(int(file.Fd()))
}

// Close lets go of a terminal that was opened for a question.
func (t *promptDevice) Close() {
	if t.own != nil {
		_ = t.own.Close() // Everything was said.
	}
}

func (t *promptDevice) prompt(text string) {
	_, _ = fmt.Fprint(t.out, text+" ") // A terminal that is gone gives no answer either.
}

// line reads an answer that is shown while it is typed.
func (t *promptDevice) line(ctx context.Context) (string, error) {
	answer, err := readLine(ctxio.NewReader(ctx, t.in))
	return strings.TrimSpace(answer), err
}

// secret asks a question and reads the answer without showing it. Ctrl-C ends it at once:
// the terminal keeps understanding signals, and the reading heeds ctx. After Ctrl-Z the
// shell has the terminal show what is typed, so it is hidden and asked for anew when the
// program goes on.
func (t *promptDevice) secret(ctx context.Context, question string) (string, error) {
	fd := int(t.in.Fd())
	before, err := unix.IoctlGetTermios(fd, getTermios)
	if err != nil {
		return "", fmt.Errorf("disabling terminal echo: %w", err)
	}
	hidden := *before
	hidden.Lflag &^= unix.ECHO
	hidden.Lflag |= unix.ICANON | unix.ISIG
	hidden.Iflag |= unix.ICRNL
	if err := unix.IoctlSetTermios(fd, setTermios, &hidden); err != nil {
		return "", fmt.Errorf("disabling terminal echo: %w", err)
	}
	defer func() {
		_ = unix.IoctlSetTermios(fd, setTermios, before) // as it was
		_, _ = fmt.Fprintln(t.out)
	}()
	back := make(chan os.Signal, 1)
	signal.Notify(back, syscall.SIGCONT)
	t.prompt(question) // not before: somebody may type at once
	var answer string
	remote.Each([]func(){
		func() {
			answer, err = readLine(ctxio.NewReader(ctx, t.in))
			signal.Stop(back)
			close(back)
		},
		func() {
			for range back {
				_ = unix.IoctlSetTermios(fd, setTermios, &hidden) // as it went before
				t.prompt(question)
			}
		},
	}, func(_ int, do func()) error { do(); return nil })
	return answer, err
}

// prompt asks a question on the terminal, and returns the line that is typed.
func (t *terminal) prompt(ctx context.Context, question string) (string, error) {
	tty, err := t.openPrompt()
	if err != nil {
		return "", err
	}
	defer tty.Close()
	tty.prompt(question)
	return tty.line(ctx)
}

// interactive reports whether there is somebody to ask.
func (t *terminal) interactive() bool {
	tty, err := t.openPrompt()
	if err != nil {
		return false
	}
	tty.Close()
	return true
}

// agreed asks a question on the terminal that only the word "yes" agrees to; any other answer
// is an error, with what to do instead.
func (t *terminal) agreed(ctx context.Context, question, instead msg.Msg) error {
	answer, err := t.prompt(ctx, output.WrapSentence(t.msgs().S(question), ""))
	switch {
	case ctx.Err() != nil && !errors.Is(err, errNoTerminal):
		return fmt.Errorf("waiting for confirmation: %w", ctx.Err())
	case err != nil || !saysYes(answer):
		return wrongUsage(msg.M("others.declined"), instead)
	}
	return nil
}

// promptSecret reads an answer without echo. Without a terminal it returns a usage error with the hint.
func (t *terminal) promptSecret(ctx context.Context, question string, hint msg.Msg) (string, error) {
	tty, err := t.openPrompt()
	if err != nil {
		return "", wrongUsage(msg.M("starvault.no-terminal"), hint)
	}
	defer tty.Close()
	return tty.secret(ctx, question)
}
