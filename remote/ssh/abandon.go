package ssh

import (
	"context"
	"fmt"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
)

const (
	// letGo is how long an abandoned command's output is waited for.
	letGo = time.Second
	// signalTime is how long SSH's own signal request has to take effect, and
	// killTime how long a kill may take.
	signalTime = 300 * time.Millisecond
	killTime   = 5 * time.Second
)

// abandon asks the command to end and lets go of it. It does not wait for that:
// a dead line takes no more bytes, and only Close frees a writer on it.
func (x *execution) abandon() {
	x.c.spawn(x.terminate)
	timer := time.NewTimer(letGo)
	defer timer.Stop()
	select {
	case <-x.drained:
	case <-timer.C:
	}
}

// bar keeps a command from beginning that has not yet: sudo may be slow, or a login shell.
// Its output is closed, and so it ends where it prints the marker. Its input stays open: one
// that has begun in this very moment must not take that for complete before it is killed.
func (x *execution) bar() {
	if x.bulk { // The session ends with its ssh.
		_, _ = x.ch.SendRequest("signal", false, nil)
		return
	}
	_, _ = x.ch.SendRequest(endOfWrite, false, nil)
}

// endOfWrite is OpenSSH's request that says that nobody reads the output any more (PROTOCOL,
// 2.1). Other servers learn it when the channel is closed.
const endOfWrite = "eow@openssh.com"

// terminate sends SIGTERM: by SSH's own request first, and where that has no
// effect by kill in another session. OpenSSH ignores the request for root, whose
// sessions run without privilege separation ("session signalling requires
// privilege separation"), and for what sudo started.
func (x *execution) terminate() {
	defer x.ch.Close() //nolint:errcheck // the session is given up
	if !x.stdout.begun() {
		x.bar()
	}
	if !x.bulk { // That would end the ssh here, and not the command.
		_, _ = x.ch.SendRequest("signal", false, xssh.Marshal(struct{ Signal string }{"TERM"}))
		if x.ends(nil, signalTime) {
			return
		}
	}
	// The marker may be on its way.
	if x.ends(x.stdout.marked, killTime) {
		return
	}
	if pid := x.stdout.process(); pid > 1 && !x.last {
		x.c.kill(pid)
	}
}

// ends waits for the end of the command, until sooner is closed or for at most
// d, and reports whether the command or its line has ended.
func (x *execution) ends(sooner <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-x.exited:
		return true
	case <-x.over:
		return true
	case <-x.c.ended.Done():
		return true
	case <-sooner:
	case <-timer.C:
	}
	return false
}

// kill ends a command with everything in its process group. It takes no part in
// the count of sessions, all of which may be held by what it is to end.
func (c *Conn) kill(pid int) {
	script := fmt.Sprintf("kill -s TERM -- -%d 2>/dev/null || kill -s TERM %d", pid, pid)
	way := c.rootWay()
	if way.program == "" {
		script = c.mark.before(script)
	} else {
		script = way.script(c.mark, script)
	}
	line, err := shellLine(script)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(c.ended, killTime)
	defer cancel()
	ch, reqs, err := c.open(ctx, "session", nil, func() {})
	if err != nil {
		return // The command's outcome is reported as unknown in any case.
	}
	x := newExecution(c, ch, probeOutput, remote.Streams{})
	x.last, x.way = true, way
	if way.asks && way.program == "sudo" {
		x.stderr.watchFor(c.mark.asks())
	}
	_, _ = x.run(ctx, line, reqs, func() {})
}
