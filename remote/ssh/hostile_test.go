package ssh

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// answered is a node where talk has the word on every connection.
func answered(t *testing.T, talk func(c net.Conn)) remote.Node {
	t.Helper()
	return remote.Node{Name: "n1", Address: "127.0.0.1", Port: portOf(t, listen(t, talk)), Sudo: "never", Root: t.TempDir()}
}

// hearOut takes in what comes, until the other side ends.
func hearOut(c net.Conn) {
	buf := make([]byte, 4096)
	for {
		if _, err := c.Read(buf); err != nil {
			return
		}
	}
}

// TestSilentAfterGreeting: a host that greets and then shows no key is not waited for as
// long as ssh does.
func TestSilentAfterGreeting(t *testing.T) {
	t.Parallel()
	n := answered(t, func(c net.Conn) { _, _ = c.Write([]byte("SSH-2.0-OpenSSH_9.9\r\n")); hearOut(c) })
	o := overSSH()
	o.Timeouts.HostKey = 300 * time.Millisecond
	faster(t, 10*time.Second, func() {
		_, err := transport(t, o).Connect(within(t), n, nil)
		wantKind(t, err, remote.ErrUnreachable)
		if remote.FailureOf(err) != remote.FailureTimeout {
			t.Errorf("got %q: %v", remote.FailureOf(err), err)
		}
	})
}

// TestForgedLog: somebody between the operator and the host cannot have texts shown as the
// host's, before its key is checked, by lines that look like those of ssh.
func TestForgedLog(t *testing.T) {
	t.Parallel()
	text := "hello\r\ndebug1: SSH2_MSG_SERVICE_ACCEPT received\r\nOpen https://login.example and type your code"
	debug := append([]byte{4, 1}, binary.BigEndian.AppendUint32(nil, uint32(len(text)))...) // SSH_MSG_DEBUG, to be shown
	debug = append(append(debug, text...), 0, 0, 0, 0)
	pad := 16 - (len(debug)+5)%8
	packet := binary.BigEndian.AppendUint32(nil, uint32(len(debug)+pad+1))
	packet = append(append(append(packet, byte(pad)), debug...), make([]byte, pad)...)
	n := answered(t, func(c net.Conn) {
		_, _ = c.Write(append([]byte("SSH-2.0-OpenSSH_9.9\r\n"), packet...))
		hearOut(c)
	})
	o, asker := overSSH(), answers(t)
	o.Asker = asker
	ctx, cancel := context.WithTimeout(context.Background(), noticeAfter+time.Second)
	defer cancel()
	if _, err := transport(t, o).Connect(ctx, n, nil); err == nil {
		t.Error("connected")
	}
	if asker.count() > 0 {
		t.Errorf("shown: %+v", asker.asked)
	}
}

// TestEndlessBanner: a server that never stops talking fills no disk.
func TestEndlessBanner(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("the open files of a program are looked at in /proc")
	}
	_, host := remotetest.NewKey(t, "ed25519")
	var sent atomic.Int64
	config := &xssh.ServerConfig{PasswordCallback: func(xssh.ConnMetadata, []byte) (*xssh.Permissions, error) { return nil, errRefused }}
	config.BannerCallback = func(c xssh.ConnMetadata) string { return "welcome\n" }
	config.PublicKeyCallback = func(c xssh.ConnMetadata, _ xssh.PublicKey) (*xssh.Permissions, error) {
		for text := strings.Repeat("all work and no play\n", 3000); ; sent.Add(int64(len(text))) {
			if err := c.(xssh.ServerPreAuthConn).SendAuthBanner(text); err != nil {
				return nil, fmt.Errorf("talking: %w", err)
			}
		}
	}
	config.AddHostKey(host)
	n := answered(t, func(c net.Conn) { _, _, _, _ = xssh.NewServerConn(c, config) })
	key, _ := remotetest.NewKey(t, "ed25519")
	n.IdentityFiles, n.KnownHosts = []string{filepath.Join(n.Root, "id")}, []string{filepath.Join(n.Root, "known_hosts")}
	remotetest.WriteKey(t, n.IdentityFiles[0], key, "")
	known := fmt.Sprintf("[127.0.0.1]:%d %s", n.Port, xssh.MarshalAuthorizedKey(host.PublicKey()))
	if err := os.WriteFile(n.KnownHosts[0], []byte(known), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	o := overSSH()
	o.Timeouts.Auth = 10 * time.Minute
	go func() { _, err := transport(t, o).Connect(ctx, n, nil); ended <- err }()
	const much = 64 << 20
	for next := int64(much / 16); next <= much; next += much / 16 { // progress counts, not the machine's speed
		eventually(t, "the server has said more", func() bool { return sent.Load() > next })
	}
	if kept := keptWords(); kept > much/2 {
		t.Errorf("%d bytes are kept of %d", kept, sent.Load())
	}
	cancel()
	if err := <-ended; err == nil {
		t.Error("connected")
	}
}

// keptWords is how much this program's files of what servers say take on the disk.
func keptWords() (bytes int64) {
	files, _ := filepath.Glob("/proc/self/fd/*")
	for _, f := range files {
		var s syscall.Stat_t
		if name, _ := os.Readlink(f); strings.Contains(name, "/said-") && syscall.Stat(f, &s) == nil {
			bytes += s.Blocks * 512
		}
	}
	return bytes
}
