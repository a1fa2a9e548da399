package sshd

import (
	"crypto/ed25519"
	"net"
	"runtime"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
)

// TestServerLeavesNoGoroutines opens and closes a server in this process.
func TestServerLeavesNoGoroutines(t *testing.T) {
	dir := t.TempDir()
	before := runtime.NumGoroutine()
	key, host := generateKey(t), generateKey(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := New(listener, Config{Name: "n", User: "ops", Home: dir, BinDir: dir, DefaultPath: "/usr/bin:/bin", HostKey: host, UserKey: key.PublicKey(), Logf: t.Logf})
	served := make(chan struct{})
	go func() { defer close(served); s.Serve() }()
	for i := range 3 {
		c, err := ssh.Dial("tcp", listener.Addr().String(), &ssh.ClientConfig{
			User: "ops", Auth: []ssh.AuthMethod{ssh.PublicKeys(key)}, HostKeyCallback: ssh.FixedHostKey(host.PublicKey()),
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{"true", "sleep 300", "cat", "yes"} {
			session, err := c.NewSession()
			if err != nil {
				t.Fatal(err)
			}
			if i == 1 {
				if err := session.RequestPty("xterm", 24, 80, nil); err != nil {
					t.Fatal(err)
				}
			}
			if err := session.Start(line); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := c.Dial("tcp", listener.Addr().String()); err != nil {
			t.Fatal(err)
		}
		if i > 0 {
			_ = c.Close()
		} else {
			defer c.Close()
		}
	}
	s.Close()
	<-served
	for began := time.Now(); runtime.NumGoroutine() > before+4; time.Sleep(10 * time.Millisecond) { // the open client's own
		if time.Since(began) > 10*time.Second {
			buf := make([]byte, 1<<20)
			t.Fatalf("%d goroutines, %d before\n%s", runtime.NumGoroutine(), before, buf[:runtime.Stack(buf, true)])
		}
	}
}

func generateKey(t *testing.T) ssh.Signer {
	t.Helper()
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	key, err := ssh.NewSignerFromKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return key
}
