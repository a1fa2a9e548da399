package ssh

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// probeOutput bounds what the first commands may print, in bytes.
const probeOutput = 64 << 10

// findPrivilege runs the first commands on a node: does the account have a
// shell that runs commands at all, who is it, and how do its commands become root's.
// What tells success is a random word that only the command can print, never the
// text of a prompt: those differ by version, language and implementation
// (sudo-rs#1461). began is when the node was set out for; see askForRoot.
func (c *Conn) findPrivilege(ctx context.Context, began time.Time) error {
	trySudo := c.node.Sudo != "never" && (c.node.Sudo != "" || c.node.Root == "")
	who := newMarker()
	script := who.printIdentity(1)
	if trySudo {
		script += "; [ `id -u` -eq 0 ] || sudo -n -- /bin/sh -c " + remote.Quote(script) + " $$"
	}
	r, err := c.runScript(ctx, c.mark.before(script), c.opts.Timeouts.Privilege, probeOutput, remote.Streams{})
	if err != nil {
		if shell, ok := errors.AsType[*shellError](err); ok {
			return c.noShell(ctx, shell)
		}
		if words, ok := errors.AsType[*mutter](err); ok && ctx.Err() == nil {
			return c.noPrivilege(msg.M("ssh.no-commands", "user", c.host.user, "said", oneLine(words.said)), err)
		}
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			return c.noPrivilege(msg.M("ssh.timeout", "seconds", seconds(c.opts.Timeouts.Privilege), "phase", phaseName(remote.PhasePrivilege)), err)
		}
		return c.probeFailed(err)
	}
	found := who.parseIdentities(r.Stdout)
	if len(found) == 0 {
		return c.probeFailed(errors.New("no user ID in the output"))
	}
	c.uid = found[0].uid
	if c.uid == 0 || !trySudo {
		return nil
	}
	if len(found) > 1 && found[1].uid == 0 {
		c.setWay(rootWay{program: "sudo", relayed: found[1].relayed})
		return nil
	}
	return c.findRoot(ctx, began, oneLine(strings.TrimSpace(string(r.Stderr))))
}

// shellIdentity is what a shell on a node says about itself.
type shellIdentity struct {
	uid int
	// relayed: it was not seen to write straight into the session's output.
	relayed bool
}

// printIdentity is a script that prints a shellIdentity. The process in its $0 has the session's
// output under the given descriptor.
func (m marker) printIdentity(output int) string {
	return fmt.Sprintf(`echo %s""%s=$(id -u)$([ /proc/$$/fd/1 -ef /proc/$0/fd/%d ]||echo +)`, m.first, m.second, output)
}

func (m marker) parseIdentities(out []byte) []shellIdentity {
	var found []shellIdentity
	for _, match := range regexp.MustCompile(`(?m)`+m.first+m.second+`=(\d+)(\+?)$`).FindAllStringSubmatch(string(out), -1) {
		if uid, err := strconv.Atoi(match[1]); err == nil {
			found = append(found, shellIdentity{uid: uid, relayed: match[2] != ""})
		}
	}
	return found
}

func (c *Conn) probeFailed(err error) error {
	return c.noPrivilege(msg.M("ssh.probe-failed", "user", c.host.user, "error", raw(err)), err)
}

// Why a way does not lead to root.
var (
	errWrongPassword = errors.New("the password was not accepted")
	errWantsPassword = errors.New("a password is required")
	errNoWay         = errors.New("cannot become root")
)

// findRoot looks for another way to root than plain sudo, which said what it lacks:
// first for one that nobody must be asked for.
func (c *Conn) findRoot(ctx context.Context, began time.Time, said string) error {
	for _, w := range silentWays[1:] {
		if err := c.adoptWay(ctx, w); !errors.Is(err, errNoWay) {
			return err
		}
	}
	if !c.t.ask.possible() {
		return c.noPrivilege(msg.M("ssh.no-sudo", "user", c.host.user, "said", said), errors.New("sudo -n: "+said))
	}
	for _, w := range askingWays {
		if err := c.askForRoot(ctx, w, began); !errors.Is(err, errNoWay) {
			return err
		}
	}
	return c.noPrivilege(msg.M("ssh.no-root", "user", c.host.user, "said", said), errNoWay)
}

// adoptWay tries a way, and keeps it if it leads to root. errNoWay says that it leads nowhere.
func (c *Conn) adoptWay(ctx context.Context, w rootWay) error {
	who := newMarker()
	script := "command -v " + w.program + " >/dev/null||exit 1;" + w.script(c.mark, who.printIdentity(w.findOutput()))
	r, err := c.runAs(ctx, w, script, c.opts.Timeouts.Privilege, probeOutput, remote.Streams{})
	switch found := who.parseIdentities(r.Stdout); {
	case errors.Is(err, errWrongPassword), errors.Is(err, errWantsPassword):
		return err
	case err != nil && (c.Err() != nil || ctx.Err() != nil):
		return c.probeFailed(err)
	case err == nil && len(found) > 0 && found[0].uid == 0:
		w.relayed = w.program == "sudo" && found[0].relayed
		c.setWay(w)
		return nil
	}
	return errNoWay
}

// askForRoot asks for a password once for all nodes: the answer is tried on this one
// before any other gets it. A node where it is not the right one is asked about by name.
// Who has declined since this node's turn began is not asked again.
func (c *Conn) askForRoot(ctx context.Context, w rootWay, began time.Time) error {
	key := w.program + " as " + c.host.user
	select {
	case c.t.rootTurn <- struct{}{}:
		defer func() { <-c.t.rootTurn }()
	case <-ctx.Done():
		return c.probeFailed(context.Cause(ctx))
	}
	if c.t.declined(key).After(began) {
		return c.noPrivilege(msg.M("ssh.root-declined", "user", c.host.user, "program", w.program), remote.ErrDeclined)
	}
	w.password = c.t.keptPassword(key)
	for try := 0; try <= maxPrompts; try++ {
		err := c.adoptWay(ctx, w)
		if err == nil {
			c.t.keepPassword(key, w.password)
			c.t.noteDeclined(key, time.Time{}) // He has thought better of it.
		}
		if !errors.Is(err, errWrongPassword) && !errors.Is(err, errWantsPassword) {
			return err
		}
		answer, _, err := c.t.ask.put(ctx, nil, inquiry{key: key, Question: remote.Question{
			Kind: "root", Node: c.node.Name, Host: c.host.user + "@" + c.host.addr(), Subject: w.program,
			Secret: true, Again: errors.Is(err, errWrongPassword),
		}})
		if err != nil {
			c.t.noteDeclined(key, time.Now())
			return c.noPrivilege(msg.M("ssh.root-declined", "user", c.host.user, "program", w.program), err)
		}
		w.password = answer
	}
	return c.noPrivilege(msg.M("ssh.root-refused", "user", c.host.user, "program", w.program), errWrongPassword)
}

// declined is when nobody answered the question for a password of root.
func (t *Transport) declined(key string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.noRoot[key]
}

func (t *Transport) noteDeclined(key string, at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.noRoot[key] = at
}

// rootWay is how commands become root's now; a password may have changed since.
func (c *Conn) rootWay() rootWay {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.way
}

func (c *Conn) setWay(w rootWay) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.way = w
}

// noShell finds the words for an account whose login shell does not run what it
// is given: nologin, a restricted shell, a menu.
func (c *Conn) noShell(ctx context.Context, shell *shellError) error {
	said := oneLine(shell.said)
	x, err := c.plainTrue(ctx)
	switch {
	case err == nil && x.Exit == 0:
		// It runs commands, only not /bin/sh.
		return c.noPrivilege(msg.M("ssh.restricted-shell", "user", c.host.user, "said", said), shell)
	case err == nil && said == "":
		said = oneLine(strings.TrimSpace(string(x.Stdout) + "\n" + string(x.Stderr)))
	}
	return c.noPrivilege(msg.M("ssh.no-shell", "user", c.host.user, "exit", shell.exit, "said", said), shell)
}

// plainTrue runs the word true without any wrapping.
func (c *Conn) plainTrue(ctx context.Context) (remote.Result, error) {
	timeout := c.opts.Timeouts.Privilege
	ch, reqs, release, err := c.openSession(ctx, timeout, false)
	if err != nil {
		return remote.Result{}, err
	}
	x := newExecution(c, ch, probeOutput, remote.Streams{})
	x.stdout.begin()
	x.stderr.begin()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return x.run(ctx, "true", reqs, release)
}

func (c *Conn) noPrivilege(text msg.Msg, err error) error {
	kind := remote.ErrPrivilege
	if c.Err() != nil || errors.Is(err, remote.ErrNotStarted) && !isShell(err) {
		// The node went away, or opens no session: nothing was learnt about rights.
		kind = remote.ErrUnreachable
	}
	return &Error{Node: c.node.Name, Phase: remote.PhasePrivilege, Kind: kind, Text: text, Err: cause(err)}
}

func isShell(err error) bool {
	var shell *shellError
	return errors.As(err, &shell)
}

// cause takes the sentinel of a command off an error, so that the error of a
// connection matches one sentinel only.
func cause(err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Err
	}
	return err
}
