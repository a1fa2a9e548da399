package vaulttest

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

// Terminal is a command that runs on a pseudo-terminal, for prompts and Ctrl-C.
type Terminal struct {
	t      testing.TB
	cmd    *exec.Cmd
	tty    *os.File
	screen *bufio.Reader
	shown  bytes.Buffer
}

// StartOnTerminal starts a command, and copies what it prints to transcript. The command is killed if it hangs.
func StartOnTerminal(t testing.TB, cmd *exec.Cmd, transcript io.Writer) *Terminal {
	t.Helper()
	tty, err := pty.Start(cmd)
	check(t, err)
	kill := func() { _ = cmd.Process.Kill() } // It has usually ended.
	watchdog := time.AfterFunc(waitLimit, kill)
	t.Cleanup(func() {
		watchdog.Stop()
		kill()
		tty.Close()
	})
	term := &Terminal{t: t, cmd: cmd, tty: tty}
	term.screen = bufio.NewReader(io.TeeReader(tty, io.MultiWriter(&term.shown, transcript)))
	return term
}

// Await reads on until a text appears. Line breaks do not count.
func (term *Terminal) Await(text string) {
	term.t.Helper()
	for seen := []byte{}; !strings.HasSuffix(joinWords(string(seen)), text); {
		b, err := term.screen.ReadByte()
		if err != nil {
			term.t.Fatalf("no %q on the screen:\n%s", text, &term.shown)
		}
		seen = append(seen, b)
	}
}

// Type sends keys.
func (term *Terminal) Type(keys string) {
	term.t.Helper()
	_, err := term.tty.WriteString(keys)
	check(term.t, err)
}

// Expect waits for the command's end, checks its exit status and that it printed the texts, and returns its words.
func (term *Terminal) Expect(status int, texts ...string) string {
	term.t.Helper()
	_, _ = io.Copy(io.Discard, term.screen) // ends with an error when the command does
	_ = term.cmd.Wait()                     // The status is checked below.
	term.t.Logf("$ %s\n%s", strings.Join(term.cmd.Args[1:], " "), &term.shown)
	if got := term.cmd.ProcessState.ExitCode(); got != status {
		term.t.Errorf("exit status %d, want %d", got, status)
	}
	words := joinWords(term.shown.String())
	for _, text := range texts {
		if !strings.Contains(words, text) {
			term.t.Errorf("no %q on the screen", text)
		}
	}
	return words
}

func joinWords(text string) string { return strings.Join(strings.Fields(text), " ") }
