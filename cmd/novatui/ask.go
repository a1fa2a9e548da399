package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/remote"
)

// terminalAsker asks the operator on the terminal, one question at a time. With no
// terminal it asks by the operator's own SSH_ASKPASS, as ssh does. Without that, and with
// --batch, every question is declined, with words that say what it was and what to do.
type terminalAsker struct {
	term *terminal
	mu   sync.Mutex
}

var _ remote.Asker = (*terminalAsker)(nil)

// Ask implements remote.Asker. An unknown host key is accepted by the word
// "yes" (or its translation) alone: an empty line, an end of input or anything
// else is a no. Secrets are read without echo and never leave the answer.
func (a *terminalAsker) Ask(ctx context.Context, q remote.Question) (string, error) {
	if q.Kind == "notice" {
		a.term.printWrapped("cmd.ask.notice", "host", q.Host, "said", q.Said != "")
		a.quote(q.Said)
		<-ctx.Done() // It is shown until the login goes on; meanwhile others may ask.
		return "", nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return "", fmt.Errorf("prompting for node %s: %w", q.Node, err)
	}
	tty, err := a.term.openPrompt()
	if err != nil {
		if program := a.askProgram(); program != "" && q.Kind != "changed-keys" {
			return a.askByProgram(ctx, program, q)
		}
		why := a.unattended(q)
		a.term.printParagraph(q.Node + ": " + why)
		return "", fmt.Errorf("%w: %s", remote.ErrDeclined, why)
	}
	defer tty.Close()
	switch q.Kind {
	case "host-key":
		a.term.printWrapped("cmd.ask.host-key", "node", q.Node, "host", q.Host)
		a.term.printf("  %s %s", q.KeyType, q.Fingerprint)
		if q.Said != "" {
			a.term.printWrapped("cmd.ask.others")
			a.quote(q.Said)
		}
		a.term.printWrapped("cmd.ask.host-key-compare")
		a.term.printf("  %s", a.term.text("ui.prompt.host-key.command"))
		if q.File != "" {
			a.term.printWrapped("ssh.host-key-file", "file", q.File)
		}
		tty.prompt(a.term.text("cmd.ask.host-key-prompt"))
		return a.yes(ctx, tty, "the host key of "+q.Host)
	case "changed-keys":
		a.term.printWrapped("ui.prompt.changed-keys.text", "node", q.Node)
		a.quote(q.Said)
		a.term.printWrapped("cmd.ask.host-key-compare")
		a.term.printf("  %s", a.term.text("ui.prompt.host-key.command"))
		a.term.printWrapped("ui.prompt.changed-keys.file", "file", q.File)
		tty.prompt(a.term.text("cmd.ask.changed-keys-prompt"))
		return a.yes(ctx, tty, "the replacement")
	case "sudo":
		a.term.printMsg(q.Text)
		tty.prompt(output.WrapSentence(a.term.text("cmd.ask.sudo"), ""))
		return a.yes(ctx, tty, "sudo on "+q.Node)
	case "confirm":
		tty.prompt(q.Node + ": " + a.term.text("cmd.ask.confirm", "subject", q.Subject))
		return a.yes(ctx, tty, q.Subject)
	}
	return a.askText(ctx, tty, q)
}

// quote shows the other side's own words.
func (a *terminalAsker) quote(said string) {
	for line := range strings.SplitSeq(said, "\n") {
		if line != "" {
			a.term.printf("  %s", remote.Clean(line))
		}
	}
}

// unattended says what would have been asked, and what to do when nobody can answer.
func (a *terminalAsker) unattended(q remote.Question) string {
	id := q.Kind
	if !slices.Contains([]string{"host-key", "changed-keys", "sudo", "passphrase", "root"}, id) {
		id = "other"
	}
	return a.term.text("cmd.unattended."+id, "host", q.Host, "type", q.KeyType, "fingerprint", q.Fingerprint, "subject", q.Subject, "batch", a.term.batch)
}

// yes takes the word "yes" in any of our languages, whichever one is shown, and
// nothing else. It is read as it was typed: no keyboard layout is guessed.
func (a *terminalAsker) yes(ctx context.Context, tty *promptDevice, about string) (string, error) {
	answer, err := tty.line(ctx)
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("prompting for confirmation of %s: %w", about, context.Cause(ctx))
	case err != nil:
		return "", fmt.Errorf("%w: %s was not confirmed", remote.ErrDeclined, about)
	case !saysYes(answer):
		return "", fmt.Errorf("%w: %s was rejected", remote.ErrDeclined, about)
	}
	return "yes", nil
}

func saysYes(answer string) bool {
	return slices.ContainsFunc(msg.Languages, func(lang string) bool {
		return strings.EqualFold(answer, msg.New(lang).T("common.yes"))
	})
}

// askText asks for a passphrase, a password, a code.
func (a *terminalAsker) askText(ctx context.Context, tty *promptDevice, q remote.Question) (string, error) {
	a.quote(q.Said)
	if q.Again {
		a.term.printWrapped("cmd.ask.again")
	}
	var answer string
	var err error
	if q.Secret {
		answer, err = tty.secret(ctx, a.words(q))
	} else {
		tty.prompt(a.words(q))
		answer, err = tty.line(ctx)
	}
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("prompting for credentials for %s: %w", q.Host, context.Cause(ctx))
	case err != nil, answer == "" && !q.TakesEmpty():
		return "", fmt.Errorf("%w: no %s given for %s", remote.ErrDeclined, q.Kind, q.Host)
	}
	return answer, nil
}

// words are a question in one line, with its node.
func (a *terminalAsker) words(q remote.Question) string {
	prompt := q.Subject
	switch q.Kind {
	case "passphrase":
		prompt = a.term.text("cmd.ask.passphrase", "file", q.Subject)
	case "password":
		prompt = a.term.text("cmd.ask.password", "node", q.Node, "host", q.Host)
	case etcdops.QuestionEtcdPassword:
		prompt = a.term.text("auth.prompt", "user", q.Subject)
	case "root":
		prompt = a.term.text("cmd.ask.root", "host", q.Host, "program", q.Subject)
	}
	return q.Node + ": " + remote.Clean(strings.TrimSpace(prompt))
}

// askProgram is the operator's own program for questions without a terminal, where his
// environment names one that ssh would use too.
func (a *terminalAsker) askProgram() string {
	require := a.term.env.get("SSH_ASKPASS_REQUIRE")
	if a.term.batch || require == "never" || a.term.env.get("DISPLAY") == "" && a.term.env.get("WAYLAND_DISPLAY") == "" && require != "force" {
		return ""
	}
	return a.term.env.get("SSH_ASKPASS")
}

// askByProgram asks by SSH_ASKPASS. A host key is shown in full, as ssh shows it.
func (a *terminalAsker) askByProgram(ctx context.Context, program string, q remote.Question) (string, error) {
	prompt := a.words(q)
	choice := q.Kind == "host-key" || q.Kind == "sudo" || q.Kind == "confirm"
	switch q.Kind {
	case "host-key":
		prompt = a.term.text("cmd.ask.host-key", "node", q.Node, "host", q.Host) + "\n" + q.KeyType + " " + q.Fingerprint + "\n"
		if q.File != "" {
			prompt += a.term.text("ssh.host-key-file", "file", remote.Clean(q.File)) + "\n"
		}
		prompt += a.term.text("cmd.ask.host-key-prompt")
	case "sudo":
		prompt = a.term.msgs().S(q.Text) + "\n" + a.term.text("cmd.ask.sudo")
	}
	cmd := exec.CommandContext(ctx, program, prompt+" ") //nolint:gosec // the operator's own program
	cmd.Env = a.term.env
	out, err := cmd.Output()
	answer := strings.TrimRight(string(out[:min(len(out), maxAnswer)]), "\r\n")
	if err != nil || answer == "" && !q.TakesEmpty() || choice && !saysYes(answer) {
		return "", fmt.Errorf("%w: no answer for %s from %s", remote.ErrDeclined, q.Host, program)
	}
	return answer, nil
}

// maxAnswer bounds an answer, in bytes.
const maxAnswer = 4096

// readLine reads one line, byte by byte: what follows belongs to the next question. A
// line without its end is no answer. Spaces are kept: they can be part of a password.
func readLine(r io.Reader) (string, error) {
	var line strings.Builder
	var c [1]byte
	for line.Len() < maxAnswer {
		if _, err := io.ReadFull(r, c[:]); err != nil {
			return "", fmt.Errorf("reading the answer: %w", err)
		}
		if c[0] == '\n' {
			return strings.TrimSuffix(line.String(), "\r"), nil
		}
		line.WriteByte(c[0])
	}
	return "", errors.New("the answer is too long")
}
