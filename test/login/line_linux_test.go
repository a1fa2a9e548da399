package login

import (
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// silence is an address where nobody answers, as behind a firewall that drops packets:
// whoever connects waits. open makes the host come up: from then on connections lead to
// another address.
func silence(t testing.TB, addr string) (open func(to string)) {
	t.Helper()
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := l.(*net.TCPListener).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	// A queue for one connection, and that one is taken: the kernel drops all others.
	if err := raw.Control(func(fd uintptr) { _ = unix.Listen(int(fd), 0) }); err != nil {
		t.Fatal(err)
	}
	first, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	t.Cleanup(func() { _ = first.Close(); _ = l.Close(); all.Wait() })
	return func(to string) {
		_ = first.Close()
		all.Go(func() {
			for {
				c, err := l.Accept()
				if err != nil {
					return
				}
				all.Go(func() { relay(c, to, 0) })
			}
		})
	}
}

// slowLine is an address in front of another one that lets so many bytes a second through.
func slowLine(t testing.TB, to string, rate int) (port int) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); all.Wait() })
	all.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() { relay(c, to, rate) })
		}
	})
	return l.Addr().(*net.TCPAddr).Port
}

// relay joins a connection to an address until either side ends it.
func relay(c net.Conn, to string, rate int) {
	defer func() { _ = c.Close() }()
	out, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{c, out}, {out, c}} {
		both.Go(func() {
			_, _ = io.Copy(way[0], limited{way[1], rate})
			_ = way[0].Close()
			_ = way[1].Close()
		})
	}
	both.Wait()
}

// limited reads at most rate bytes a second; 0 is no limit.
type limited struct {
	r    io.Reader
	rate int
}

func (l limited) Read(p []byte) (int, error) {
	if l.rate == 0 {
		return l.r.Read(p)
	}
	n, err := l.r.Read(p[:min(len(p), l.rate/20)])
	time.Sleep(time.Second * time.Duration(n) / time.Duration(l.rate)) // the way that the data has to go
	return n, err
}

var hostsFile sync.Mutex

// call gives addresses a name in /etc/hosts, in this order.
func call(t testing.TB, name string, addrs ...string) {
	t.Helper()
	hostsFile.Lock()
	defer hostsFile.Unlock()
	b, err := os.ReadFile("/etc/hosts")
	if err != nil {
		t.Fatal(err)
	}
	var more strings.Builder
	for _, a := range addrs {
		fmt.Fprintf(&more, "%s %s\n", a, name)
	}
	if err := write("/etc/hosts", 0o644, string(b)+more.String()); err != nil {
		t.Fatal(err)
	}
}
