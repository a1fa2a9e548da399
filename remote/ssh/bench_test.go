package ssh

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

// BenchmarkConnect connects to three nodes at once, as every command does first, and
// BenchmarkCopy sends 256 MB to one: over the program ssh, and without it. The figures
// stand in docs/dev/benchmarks.md.
func BenchmarkConnect(b *testing.B) {
	for name, o := range map[string]Options{"ssh": overSSH(), "without": patient()} {
		b.Run(name, func(b *testing.B) {
			var nodes []remote.Node
			for range 3 {
				nodes = append(nodes, startOpenSSH(b).node())
			}
			for b.Loop() {
				t := New(o)
				conns := make([]remote.Conn, len(nodes))
				for _, err := range remote.Each(nodes, func(i int, n remote.Node) (err error) {
					conns[i], err = t.Connect(context.Background(), n, nil)
					return err
				}) {
					if err != nil {
						b.Fatal(err)
					}
				}
				b.StopTimer()
				for _, c := range conns {
					_ = c.Close() // It was only opened.
				}
				if err := t.Close(); err != nil {
					b.Fatal(err)
				}
				b.StartTimer()
			}
		})
	}
}

func BenchmarkCopy(b *testing.B) {
	const size = 256 << 20
	for name, o := range map[string]Options{"ssh": overSSH(), "without": patient()} {
		b.Run(name, func(b *testing.B) {
			t := New(o)
			defer t.Close() //nolint:errcheck // the measurement is over
			c, err := t.Connect(context.Background(), startOpenSSH(b).node(), nil)
			if err != nil {
				b.Fatal(err)
			}
			defer c.Close() //nolint:errcheck // as above
			b.SetBytes(size)
			for b.Loop() {
				cmd := remote.Command{Argv: []string{"/bin/sh", "-c", "exec cat >/dev/null"}, Effect: remote.Read, Timeout: time.Minute}
				if _, err := c.Run(context.Background(), cmd, remote.Streams{Stdin: io.LimitReader(zeros{}, size), Bulk: true}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkCopyToThree writes 2 GiB to three nodes at once, as a restore does, and has three scp do the same: the time
// against theirs is x/scp.
func BenchmarkCopyToThree(b *testing.B) {
	const size = 2 << 30
	file := filepath.Join(b.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		b.Fatal(err)
	}
	if err := os.Truncate(file, size); err != nil {
		b.Fatal(err)
	}
	servers := []*sshd{startOpenSSH(b), startOpenSSH(b), startOpenSSH(b)}
	// toEach gives the time of the slowest; before each round the old copies go, and what was written is on the disk.
	toEach := func(send func(*sshd) error) time.Duration {
		for _, s := range servers {
			_ = os.Remove(s.path("copy")) // there is none at first
		}
		syscall.Sync()
		began := time.Now()
		for _, err := range remote.Each(servers, func(_ int, s *sshd) error { return send(s) }) {
			if err != nil {
				b.Fatal(err)
			}
		}
		return time.Since(began)
	}
	scp := func(s *sshd) error {
		out, err := exec.Command("scp", "-O", "-q", "-P", strconv.Itoa(s.port), "-i", s.path("id"), "-o", "UserKnownHostsFile="+s.path("known_hosts"),
			file, "127.0.0.1:"+s.path("copy")).CombinedOutput()
		if err != nil {
			return fmt.Errorf("scp: %w: %s", err, out)
		}
		return nil
	}
	for name, o := range map[string]Options{"ssh": overSSH(), "without": patient()} {
		b.Run(name, func(b *testing.B) {
			t := New(o)
			defer t.Close() //nolint:errcheck // the measurement is over
			var ours, theirs time.Duration
			for b.Loop() {
				took := toEach(func(s *sshd) error {
					c, err := t.Connect(context.Background(), s.node(), nil)
					if err != nil {
						return err
					}
					defer c.Close() //nolint:errcheck // as above
					in, err := os.Open(file)
					if err != nil {
						return fmt.Errorf("copying: %w", err)
					}
					defer in.Close() //nolint:errcheck // only read
					cmd := remote.Command{Argv: []string{"/bin/sh", "-c", `exec cat >"$1"`, "sh", s.path("copy")}, Effect: remote.Change, Timeout: 5 * time.Minute}
					_, err = c.Run(context.Background(), cmd, remote.Streams{Stdin: in, Bulk: true})
					return err
				})
				ours += took
				theirs += toEach(scp)
			}
			b.ReportMetric(ours.Seconds()/theirs.Seconds(), "x/scp")
		})
	}
}
