package login

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// TestSudoLogsOutput runs commands through a sudo that relays their output into its log.
func TestSudoLogsOutput(t *testing.T) {
	inWorld(t)
	for _, user := range []string{"logged", "logged-asks", "logged-tty"} {
		t.Run(user, func(t *testing.T) {
			t.Parallel()
			s := serve(t, "m1")
			s.config("User " + user)
			conn := knows(t, "root sudo", passwordOf(user)).novatuiGetsIn(s)
			requireWholeOutput(t, conn, false)
			requireWholeOutput(t, conn, true)
			requireCancelEnds(t, conn)

			cmd := remote.Command{Argv: []string{"sh", "-c", "echo half; kill -9 $PPID"}, Effect: remote.Read, Timeout: patience}
			if _, err := conn.Run(t.Context(), cmd, remote.Streams{}); !errors.Is(err, remote.ErrOutcomeUnknown) {
				t.Errorf("output without its end: got %v", err)
			}
		})
	}
}

// slowLink takes 1 MB a second, so that output is waiting in sudo when a command ends.
type slowLink struct{ got bytes.Buffer }

func (l *slowLink) Write(p []byte) (int, error) {
	time.Sleep(time.Duration(len(p)) * time.Second / 1e6)
	return l.got.Write(p)
}

func requireWholeOutput(t *testing.T, conn remote.Conn, bulk bool) {
	t.Helper()
	sent := make([]byte, 4<<20) // more than SSH's window
	_, _ = rand.Read(sent)
	var link slowLink
	cmd := remote.Command{Argv: []string{"sh", "-c", "cat; echo done >&2; exit 7"}, Effect: remote.Read, Timeout: patience}
	r, err := conn.Run(t.Context(), cmd, remote.Streams{Stdin: bytes.NewReader(sent), Stdout: &link, Bulk: bulk})
	if err != nil || r.Exit != 7 || string(r.Stderr) != "done\n" || !bytes.Equal(link.got.Bytes(), sent) {
		t.Errorf("bulk %t: %d of %d bytes, status %d, %q: %v", bulk, link.got.Len(), len(sent), r.Exit, r.Stderr, err)
	}
}

func requireCancelEnds(t *testing.T, conn remote.Conn) {
	t.Helper()
	begun := worldDir + "/" + unique("begun")
	cmd := remote.Command{Argv: []string{"sh", "-c", `: >"$0"; while sleep 1; do :; done`, begun}, Effect: remote.Change, Timeout: patience}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { _, err := conn.Run(ctx, cmd, remote.Streams{}); ended <- err }()
	testkit.WaitUntil(t, patience, "the command has begun", func() bool { _, err := os.Stat(begun); return err == nil })
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: got %v", err)
	}
	testkit.WaitUntil(t, patience, "the cancelled command has ended", func() bool { return len(running(begun)) == 0 })
}
