package login

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
)

// Everything that these tests know of the transport stands in this file.

// askPass plays SSH_ASKPASS when ssh has started the test program as such.
func askPass(args []string) (code int, ours bool) { return ssh.AskPass(args) }

// novatui is the transport as the program has it, with h at the keyboard. What it started
// ends with the test.
func (h *human) novatui(t testing.TB) remote.Transport {
	o := ssh.Options{
		SSHBinary: h.program, ConfigFile: h.config,
		Warn: func(node string, text msg.Msg) { h.see(node + ": " + msg.New("en").S(text)) },
	}
	if !h.away {
		o.Asker = h
	}
	tr := ssh.New(o)
	t.Cleanup(func() {
		if err := tr.Close(); err != nil {
			t.Errorf("closing the transport: %v", err)
		}
	})
	return tr
}

// again reports whether a question says that the answer before it was wrong.
func again(q remote.Question) bool { return q.Again }

// connectWith connects to a node, and leaves it when the test ends.
func connectWith(t testing.TB, tr remote.Transport, n remote.Node) (remote.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	dump := time.AfterFunc(patience*2/3, func() {
		stacks := make([]byte, 4<<20)
		t.Logf("still connecting to %s:\n%s", n.Name, stacks[:runtime.Stack(stacks, true)])
	})
	defer dump.Stop()
	c, err := tr.Connect(ctx, n, nil)
	if err == nil {
		t.Cleanup(func() { _ = c.Close() }) // it may be closed already
	}
	return c, err
}

// patience is how long a test waits for what may take long: a push, a line that is cut.
const patience = 60 * time.Second
