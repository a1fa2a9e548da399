package login

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// human is the operator at the keyboard. He knows a few secrets, and gives each to
// who asks for it, be it ssh or novatui.
type human struct {
	t testing.TB
	// away: nobody is there to ask.
	away bool
	// program is the ssh that he has named to novatui (NOVATUI_SSH).
	program string
	// config is the ssh_config that he has named to novatui. Whoever has novatui log in by itself
	// needs one: it refuses the file that all share for a line that only ssh understands, and a
	// test beside his may have written one.
	config string

	mu    sync.Mutex
	facts []fact
	open  int
	// asked is what novatui has asked; prompts is what ssh has asked; screen is all
	// text that either has shown.
	asked   []remote.Question
	prompts []string
	screen  strings.Builder
	askpass string
}

// fact is what to answer when a question has a word in it.
type fact struct {
	word   string
	answer func() string
}

// knows makes an operator who answers a question that has the first word with what follows
// it (a string, or a function that makes one), and so on; the first word that fits
// counts. Of a question by novatui its kind is such a word too. An unknown host key is
// asked about as host-key.
func knows(t testing.TB, pairs ...any) *human {
	t.Helper()
	h := &human{t: t}
	for i := 0; i < len(pairs); i += 2 {
		f := fact{word: pairs[i].(string)}
		switch answer := pairs[i+1].(type) {
		case string:
			f.answer = func() string { return answer }
		case func() string:
			f.answer = answer
		default:
			t.Fatalf("%s: an answer is a string or a function, not %T", f.word, answer)
		}
		h.facts = append(h.facts, f)
	}
	return h
}

// nobody is a machine that has no operator: a script, at night.
func nobody(t testing.TB) *human { return &human{t: t, away: true} }

func (h *human) see(text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.screen.WriteString(text + "\n")
}

// seen is everything that was shown so far.
func (h *human) seen() string { h.mu.Lock(); defer h.mu.Unlock(); return h.screen.String() }

// answer is what he says to a question, if he knows.
func (h *human) answer(question string) (string, bool) {
	for _, f := range h.facts {
		if strings.Contains(strings.ToLower(question), f.word) {
			return f.answer(), true
		}
	}
	return "", false
}

// Ask implements remote.Asker.
func (h *human) Ask(_ context.Context, q remote.Question) (string, error) {
	h.mu.Lock()
	h.asked = append(h.asked, q)
	if h.open++; h.open > 1 && q.Kind != "notice" {
		h.t.Error("two questions at the same time")
	}
	h.mu.Unlock()
	defer func() { h.mu.Lock(); h.open--; h.mu.Unlock() }()
	h.see(fmt.Sprintf("%s\n%s: %s %s %s %s", q.Said, q.Node, q.Kind, q.Subject, q.KeyType, q.Fingerprint))
	if q.Kind == "notice" {
		return "", nil
	}
	answer, ok := h.answer(q.Kind + " " + q.Subject)
	if !ok {
		return "", remote.ErrDeclined
	}
	return answer, nil
}

// questions counts what novatui has asked of a kind; of all kinds with "". A notice
// needs no answer and is none.
func (h *human) questions(kind string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	n := 0
	for _, q := range h.asked {
		if q.Kind == kind || kind == "" && q.Kind != "notice" {
			n++
		}
	}
	return n
}

// keyboard gives the program that ssh asks through. It hands each question to h.
func (h *human) keyboard() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.askpass != "" {
		return h.askpass
	}
	name := worldDir + "/" + unique("keyboard")
	l, err := net.Listen("unix", name+".socket")
	if err != nil {
		h.t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			prompt, _ := io.ReadAll(c) // what came is what was asked
			h.see(string(prompt))
			h.mu.Lock()
			h.prompts = append(h.prompts, strings.TrimSpace(string(prompt)))
			h.mu.Unlock()
			if answer, ok := h.answer(strings.Replace(string(prompt), "Are you sure you want to continue", "host-key", 1)); ok {
				_, _ = io.WriteString(c, "+"+answer)
			}
			_ = c.Close()
		}
	}()
	h.t.Cleanup(func() { _ = l.Close(); <-done })
	script := fmt.Sprintf("#!/bin/sh\nanswer=$(printf '%%s' \"$1\" | nc -N -U %s.socket)\ncase $answer in\n"+
		"+*) printf '%%s\\n' \"${answer#+}\" ;;\n*) exit 1 ;;\nesac\n", name)
	if err := write(name, 0o755, script); err != nil {
		h.t.Fatal(err)
	}
	h.askpass = name
	return name
}

// ssh runs a command as the operator would type it, without novatui.
func (h *human) ssh(s *server, args ...string) (string, error) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "ssh", append([]string{s.name}, args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // no terminal, so that it asks h
	cmd.Env = append(cmd.Environ(), "SSH_ASKPASS_REQUIRE=never")
	if !h.away {
		cmd.Env = append(cmd.Environ(), "SSH_ASKPASS="+h.keyboard(), "SSH_ASKPASS_REQUIRE=force")
	}
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, io.MultiWriter(&stderr, screen{h})
	cmd.WaitDelay = time.Second // a master that it has left behind keeps them open
	if err := cmd.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return "", fmt.Errorf("ssh %s: %w: %s%s", s.name, err, stderr.String(), stdout.String())
	}
	return strings.TrimSpace(stdout.String()), nil
}

// screen shows to h what is written to it.
type screen struct{ h *human }

func (s screen) Write(p []byte) (int, error) { s.h.see(string(p)); return len(p), nil }

// getsIn shows that the operator gets in with ssh, and then with novatui, where
// commands run as root.
func (h *human) getsIn(s *server) remote.Conn {
	h.t.Helper()
	h.sshGetsIn(s)
	return h.novatuiGetsIn(s)
}

// getsInAtOnce is getsIn for servers that let people wait: ssh and novatui wait side by side.
func (h *human) getsInAtOnce(s *server) {
	h.t.Helper()
	done := make(chan error, 1)
	go func() { _, err := h.ssh(s, "true"); done <- err }()
	c, err := connectWith(h.t, h.novatui(h.t), s.node())
	if err := <-done; err != nil {
		h.t.Fatalf("ssh itself does not get in: %v", err)
	}
	if err != nil {
		h.t.Fatalf("ssh gets in, novatui does not: %v", err)
	}
	isRoot(h.t, c)
}

// sshGetsIn shows that the server is set up well: the operator's own ssh gets in.
func (h *human) sshGetsIn(s *server) {
	h.t.Helper()
	if out, err := h.ssh(s, "echo", "in"); err != nil || !strings.HasSuffix(out, "in") {
		h.t.Fatalf("ssh itself does not get in: %q, %v\nseen:\n%s", out, err, h.seen())
	}
}

func (h *human) novatuiGetsIn(s *server) remote.Conn {
	h.t.Helper()
	c, err := connectWith(h.t, h.novatui(h.t), s.node())
	if err != nil {
		h.t.Fatalf("ssh gets in, novatui does not: %v\nseen:\n%s", err, h.seen())
	}
	isRoot(h.t, c)
	requireProbeArrives(h.t, c)
	return c
}

// requireProbeArrives sends the longest of our scripts as an argument. Without it, a login is of no use.
func requireProbeArrives(t testing.TB, c remote.Conn) {
	t.Helper()
	probe := script.Text("probe.sh")
	r, err := c.Run(t.Context(), remote.Command{Argv: []string{"printf", "%s", probe}, Effect: remote.Read, Timeout: patience}, remote.Streams{})
	if err != nil || string(r.Stdout) != probe {
		t.Errorf("%s: the probe of %d bytes came back different, with %d: %v %s", c.Node().Name, len(probe), len(r.Stdout), err, r.Stderr)
	}
}

// isRoot shows that commands run, and as root.
func isRoot(t testing.TB, c remote.Conn) {
	t.Helper()
	if id := run(t, c, "id -u"); id != "0" {
		t.Errorf("%s: commands run as user %s, not as root", c.Node().Name, id)
	}
}

// run runs a shell script on a node that has to work, and gives its output.
func run(t testing.TB, c remote.Conn, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := remote.Command{Argv: []string{"/bin/sh", "-c", script}, Effect: remote.Read, Timeout: patience}
	r, err := c.Run(ctx, cmd, remote.Streams{})
	if err == nil {
		err = r.Check(c.Node().Name, cmd)
	}
	if err != nil {
		t.Fatalf("%s: %v", script, err)
	}
	return strings.TrimSpace(string(r.Stdout))
}
