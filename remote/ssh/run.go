package ssh

import (
	"context"
	"errors"
	"strings"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
)

// Run runs one command; see remote.Conn. The deadline counts from the moment
// the session is open; waiting for one of the connection's sessions and opening
// it has deadlines of its own. With a Streams.Stdin that blocks in Read, one
// such Read may outlive Run: it ends when the caller closes its reader.
func (c *Conn) Run(ctx context.Context, cmd remote.Command, s remote.Streams) (remote.Result, error) {
	if err := cmd.Validate(); err != nil {
		return remote.Result{}, c.notStarted(msg.M("ssh.bad-command", "error", raw(err)), err)
	}
	began := time.Now()
	for {
		way := c.rootWay()
		if s.Stdin == nil && cmd.Stdin != "" {
			s.Stdin = strings.NewReader(cmd.Stdin)
		}
		s.Bulk = s.Bulk && c.bulk != nil
		script, err := commandScript(c.mark, cmd, way, holdsBack(way, s))
		if err != nil {
			return remote.Result{}, c.notStarted(msg.M("ssh.bad-command", "error", raw(err)), err)
		}
		r, err := c.runAs(ctx, way, script, cmd.Timeout, limitOf(cmd), s)
		if errors.Is(err, errNoBulk) {
			s.Bulk = false
			continue
		}
		if !errors.Is(err, errWrongPassword) {
			return r, err
		}
		// The password was changed on the node. The command did not run, and nothing of
		// its input was sent: this node waits for an answer, and the others go on.
		if err := c.askForRoot(ctx, rootWay{program: way.program, asks: true, tty: way.tty}, began); err != nil {
			if errors.Is(err, errNoWay) {
				err = c.noPrivilege(msg.M("ssh.root-refused", "user", c.host.user, "program", way.program), err)
			}
			return remote.Result{}, err
		}
	}
}

// holdsBack reports whether a command gets its input only once it has begun: before that a
// password goes the same way, or an ssh has yet to get a session.
func holdsBack(way rootWay, s remote.Streams) bool {
	return s.Stdin != nil && (way.asks || s.Bulk)
}

func limitOf(c remote.Command) int {
	if c.MaxOutput > 0 {
		return c.MaxOutput
	}
	return remote.DefaultMaxOutput
}

// runScript runs a shell script, which prints the marker, in a session of its
// own.
func (c *Conn) runScript(ctx context.Context, script string, timeout time.Duration, limit int, s remote.Streams) (remote.Result, error) {
	return c.runAs(ctx, rootWay{}, script, timeout, limit, s)
}

// runAs is runScript for a script that becomes root's in a way.
func (c *Conn) runAs(ctx context.Context, way rootWay, script string, timeout time.Duration, limit int, s remote.Streams) (remote.Result, error) {
	line, err := shellLine(script)
	if err != nil {
		return remote.Result{}, c.notStarted(msg.M("ssh.bad-command", "error", raw(err)), err)
	}
	ch, reqs, release, err := c.openSession(ctx, timeout, s.Bulk)
	if err != nil {
		return remote.Result{}, err
	}
	x := newExecution(c, ch, limit, s)
	x.bulk = s.Bulk
	x.way = way
	if way.relayed {
		x.filter = &trailerFilter{to: x.stdout, trailer: []byte(c.mark.trailer())}
	}
	if way.asks && way.program == "sudo" {
		x.stderr.watchFor(c.mark.asks())
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return x.run(ctx, line, reqs, release)
}

// openSession waits for a free session and opens it. A node that refuses one
// (MaxSessions) is asked again until the deadline: others may end meanwhile.
func (c *Conn) openSession(ctx context.Context, timeout time.Duration, bulk bool) (xssh.Channel, <-chan *xssh.Request, func(), error) {
	caller := ctx
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	release, err := c.acquire(ctx, c.sessions)
	if err != nil {
		return nil, nil, nil, c.sessionError(caller, err)
	}
	if bulk {
		ch, reqs, err := c.bulk()
		if err != nil {
			release()
			return nil, nil, nil, c.sessionError(caller, err)
		}
		return ch, reqs, release, nil
	}
	ctx, cancel = context.WithTimeout(ctx, c.opts.Timeouts.Session)
	defer cancel()
	for wait := 100 * time.Millisecond; ; wait = min(2*wait, time.Second) {
		ch, reqs, err := c.open(ctx, "session", nil, release)
		if err == nil {
			return ch, reqs, release, nil
		}
		if _, ok := errors.AsType[*xssh.OpenChannelError](err); !ok {
			// Either the connection is over, or an open that nobody answered
			// holds its place until somebody does.
			return nil, nil, nil, c.sessionError(caller, err)
		}
		if ctxio.Sleep(ctx, wait) != nil {
			release()
			return nil, nil, nil, c.sessionError(caller, err)
		}
	}
}

// sessionError is always "not started"; with the caller's own context error
// where that is the reason.
func (c *Conn) sessionError(caller context.Context, err error) error {
	switch {
	case caller.Err() != nil:
		err = caller.Err()
	case c.Err() != nil:
		err = c.Err()
	}
	return c.notStarted(msg.M("ssh.no-session", "error", raw(err)), err)
}
