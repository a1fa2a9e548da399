package login

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// A sudo that lets nobody in for a while, as one does that asks a directory over a slow network.

// furnishLate makes sudo, doas and su wait for as long as the user has a file with his name.
func furnishLate() error {
	script := worldDir + "/late"
	err := write(script, 0o755, "#!/bin/sh\nwhile [ -e "+script+".$PAM_RUSER ]; do sleep 0.02; done\n")
	for _, service := range []string{"sudo", "doas", "su"} {
		path := "/etc/pam.d/" + service
		b, readErr := os.ReadFile(path)
		err = errors.Join(err, readErr, write(path, 0o644, "account required pam_exec.so quiet "+script+"\n"+string(b)))
	}
	return err
}

// late keeps a user from becoming root, until open is called.
func late(t testing.TB, user string) (open func()) {
	t.Helper()
	path := worldDir + "/late." + user
	if err := write(path, 0o644, ""); err != nil {
		t.Fatal(err)
	}
	open = func() { _ = os.Remove(path) } // it may be open already
	t.Cleanup(open)
	return open
}

// TestGivenUpBeforeRoot: a command that was given up while it waited to become root's never
// begins, whichever way leads there, and whether that opens soon or late.
func TestGivenUpBeforeRoot(t *testing.T) {
	inWorld(t)
	// The server of a forced command passes no signals on.
	forced := worldDir + "/" + unique("forced")
	if err := write(forced, 0o755, "#!/bin/sh\n/bin/sh -c \"$SSH_ORIGINAL_COMMAND\"\nexit $?\n"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		what, user string
		line       string
		opens      time.Duration // after the command was given up
	}{
		{"sudo", "late-sudo", "", 0},
		{"sudo that logs what commands print", "late-log", "ForceCommand " + forced, 7 * time.Second},
		{"sudo that asks", "late-asks", "ForceCommand " + forced, 0},
		{"sudo on a terminal", "late-tty", "ForceCommand " + forced, 0},
		{"sudo that asks on a terminal", "late-both", "", 0},
		{"doas", "late-doas", "ForceCommand " + forced, 0},
		{"su", "late-su", "ForceCommand " + forced, 0},
	} {
		t.Run(c.what, func(t *testing.T) {
			t.Parallel()
			s := serve(t, "m1", c.line)
			s.config("User " + c.user)
			conn := knows(t, "root sudo", passwordOf(c.user), "root doas", passwordOf(c.user), "root su", passwordOf("root")).novatuiGetsIn(s)
			neverBegins(t, conn, c.user, c.opens)
			isRoot(t, conn)
		})
	}
}

func neverBegins(t *testing.T, conn remote.Conn, user string, opens time.Duration) {
	t.Helper()
	open := late(t, user)
	traces := worldDir + "/" + unique("traces")
	cmd := remote.Command{Argv: []string{"mkdir", "-p", traces + "/begun"}, Effect: remote.Change, Timeout: time.Second}
	if _, err := conn.Run(context.Background(), cmd, remote.Streams{}); !errors.Is(err, remote.ErrOutcomeUnknown) {
		t.Errorf("got %v", err)
	}
	time.Sleep(opens) // Nothing shows from outside that novatui looks after it no more.
	open()
	testkit.WaitUntil(t, patience, "all that was to run it has ended", func() bool { return len(running(traces)) == 0 })
	if _, err := os.Stat(traces); err == nil {
		t.Errorf("a command began %s after it was given up", opens)
	}
}
