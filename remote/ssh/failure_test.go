package ssh

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// swallows gives an address where nobody answers a call: a socket whose queue is
// full, so that the kernel drops every further one.
func swallows(t *testing.T) (port int) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux drops calls to a full queue")
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Close(fd) })
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Listen(fd, 0); err != nil {
		t.Fatal(err)
	}
	name, err := syscall.Getsockname(fd)
	if err != nil {
		t.Fatal(err)
	}
	port = name.(*syscall.SockaddrInet4).Port
	for range 8 { // one is enough for a queue of none; the rest shows that it is full
		c, err := net.DialTimeout("tcp", fmt.Sprintf("127.0.0.1:%d", port), 300*time.Millisecond)
		if err != nil {
			return port
		}
		t.Cleanup(func() { _ = c.Close() })
	}
	t.Skip("this kernel's queue cannot be filled")
	return 0
}

// TestErrorKind: why a connection failed is told by what was met, and only a host
// that gives no sign of life is called silent.
func TestErrorKind(t *testing.T) {
	t.Parallel()
	server := func(t *testing.T) (*remotetest.Server, remote.Node) {
		s := newServer(t, remotetest.ServerOptions{})
		return s, s.Node("n1")
	}
	late := quick()
	late.Timeouts.TCP = 700 * time.Millisecond
	for _, c := range []struct {
		want remote.Failure
		name string
		node func(t *testing.T) remote.Node
	}{
		{remote.FailureSilent, "no answer", func(t *testing.T) remote.Node {
			_, n := server(t)
			n.Port = swallows(t)
			return n
		}},
		{remote.FailureRefused, "a closed port", func(t *testing.T) remote.Node {
			s, n := server(t)
			s.Stop()
			return n
		}},
		{remote.FailureWay, "no such name", func(t *testing.T) remote.Node {
			_, n := server(t)
			n.Address = "no-such-host.invalid"
			return n
		}},
		{remote.FailureTimeout, "silent once connected", func(t *testing.T) remote.Node {
			s, n := server(t)
			s.SilentBanner.Store(true)
			return n
		}},
		{remote.FailureHostKeyUnknown, "a key that nobody knows", func(t *testing.T) remote.Node {
			_, n := server(t)
			n.KnownHosts = []string{filepath.Join(t.TempDir(), "none")}
			return n
		}},
		{remote.FailureHostKeyChanged, "another key than the known one", func(t *testing.T) remote.Node {
			s, n := server(t)
			other := newServer(t, remotetest.ServerOptions{})
			n.KnownHosts = []string{filepath.Join(t.TempDir(), "known_hosts")}
			if err := os.WriteFile(n.KnownHosts[0], []byte(s.KnownHostsLine(other.HostKeys()[0])+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			return n
		}},
		{remote.FailureAuth, "a key that is not accepted", func(t *testing.T) remote.Node {
			_, n := server(t)
			n.IdentityFiles = []string{filepath.Join(t.TempDir(), "none")}
			return n
		}},
		{remote.FailureWay, "a jump host that is off", func(t *testing.T) remote.Node {
			_, n := server(t)
			s, _ := server(t)
			s.Stop()
			n.Jump = "me@" + s.Addr()
			return n
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := c.node(t)
			conn, err := New(late).Connect(within(t), n, nil)
			if err == nil {
				_ = conn.Close()
			}
			if got := remote.FailureOf(err); got != c.want {
				t.Errorf("got %q, want %q, of: %v", got, c.want, err)
			}
		})
	}
}

// TestWhoseFailure: no route on this side says nothing of the host.
func TestWhoseFailure(t *testing.T) {
	t.Parallel()
	for errno, want := range map[syscall.Errno]remote.Failure{
		syscall.ETIMEDOUT: remote.FailureSilent, syscall.EHOSTUNREACH: remote.FailureSilent,
		syscall.ENETUNREACH: remote.FailureWay, syscall.EADDRNOTAVAIL: remote.FailureWay, syscall.EPERM: remote.FailureWay,
	} {
		err := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", errno)}
		if got := whoseFailure(err); got != want {
			t.Errorf("%v: got %q, want %q", errno, got, want)
		}
	}
}
