package ssh

import (
	"context"
	"errors"
	"fmt"
	"strings"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
)

// Over a control socket every byte passes through this program, that socket and ssh, which
// halves the speed of a copy. So ssh itself runs the commands that carry much data: it
// joins the same connection, and hands that its own standard streams.

// sshStatus is what ssh ends with when something failed that is not the command.
const sshStatus = 255

// errNoBulk: ssh got no session, and nothing ran.
var errNoBulk = errors.New("ssh could not open a separate session")

// bulkSession is a session that an ssh holds for us.
func (o *openSSH) bulkSession(r route) (xssh.Channel, <-chan *xssh.Request, error) {
	p := newProcess(func(line string) []string {
		// The ProxyCommand keeps it from ever making a connection of its own.
		return []string{o.program, "-F", "none", "-S", percents(r.control), "-o", "ProxyCommand=false", "-T", "--", "novatui", line}
	})
	return p, p.reqs, p.prepare()
}

// waitMarked waits until the command has begun, or cannot begin any more.
func (x *execution) waitMarked(ctx context.Context) {
	select {
	case <-x.stdout.marked:
	case <-x.exited:
	case <-x.over:
	case <-ctx.Done():
	case <-x.c.ended.Done():
	}
}

// bulkVerdict tells a status of ssh from one of the command.
func (x *execution) bulkVerdict(r remote.Result) error {
	switch {
	case !x.bulk:
		return nil
	case r.Signal != "": // For a signal on the node, ssh has its own status.
		return x.unknown(fmt.Errorf("ssh was killed by signal %s on this machine", r.Signal))
	case r.Exit != sshStatus:
		return nil
	}
	if !x.stdout.begun() && strings.Contains(string(x.stderr.before()), "session request failed") {
		return errNoBulk // MaxSessions of the node
	}
	return x.unknown(errors.New("ssh exited without the command's exit status"))
}
