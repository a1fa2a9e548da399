package collect

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// sshConns gives connections over real SSH.
type sshConns struct {
	conns map[string]remote.Conn
}

func (s sshConns) Conn(_ context.Context, node string) (remote.Conn, error) {
	return s.conns[node], nil
}

// labCluster starts the training lab and connects to its nodes as the program
// does.
func labCluster(t testing.TB, o lab.Options) (*Collector, sshConns, *lab.Lab) {
	t.Helper()
	o.OwnedByCaller = true
	o.Program = program
	o.Dir = t.TempDir()
	l, err := lab.Up(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := l.Down(ctx); err != nil {
			t.Error(err)
		}
	})
	file, _, err := inventory.Load(l.ClusterFile())
	if err != nil {
		t.Fatal(err)
	}
	transport := ssh.New(ssh.Options{SSHBinary: "none"})
	conns := sshConns{map[string]remote.Conn{}}
	for _, n := range file.Nodes {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		conn, err := transport.Connect(ctx, n, nil)
		cancel()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		conns.conns[n.Name] = conn
	}
	cfg := nodeops.Config{
		Cluster: file.Name, Environment: file.Environment, Platform: file.Platform,
		Unit: file.Etcd.Unit, EnvFile: file.Etcd.EnvFile, BinDir: file.Etcd.BinDir,
		SnapshotDirs: file.SnapshotDirs, Readyz: file.Readyz,
	}
	c := NewCollector(cfg, file.Nodes, conns)
	t.Cleanup(func() { _ = c.Close() })
	return c, conns, l
}

func (s sshConns) run(t testing.TB, h nodeops.Host, c remote.Command, err error) remote.Result {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	res, err := s.conns[h.Facts.Node].Run(t.Context(), c, remote.Streams{})
	if err != nil {
		t.Fatalf("%s: %v", c.Short(), err)
	}
	return res
}

func (s sshConns) must(t testing.TB, h nodeops.Host, c remote.Command, err error) string {
	t.Helper()
	res := s.run(t, h, c, err)
	if err := res.Check(h.Facts.Node, c); err != nil {
		t.Fatalf("%v\n%s", err, res.Stderr)
	}
	return string(res.Stdout)
}

func TestUnitCommandsOverSSH(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for _, inEtc := range []bool{false, true} {
		c, conns, _ := labCluster(t, lab.Options{UnitInEtc: inEtc})
		f, err := c.Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("collected over SSH in %d ms", f.Took)
		n := f.Nodes[1]
		if !n.Service.Running() || n.Service.MainPID == 0 || n.Service.SinceSeconds < 0 || n.Service.Held || len(n.Journal) == 0 ||
			n.Journal[0].Text == "" || n.Journal[0].Time.IsZero() || n.Host.BootID == "" || !n.Endpoint.Healthy || n.Endpoint.Hash == "" {
			t.Errorf("unit %+v, %d lines, host %+v, endpoint %+v", n.Service, len(n.Journal), n.Host, n.Endpoint)
		}
		h := hosts(t, f)[n.Node]
		proof, err := h.Service().ProveStopped()
		res := conns.run(t, h, proof, err)
		if res.Exit != script.Differs || !strings.Contains(string(res.Stdout), "active") || !strings.Contains(string(res.Stdout), "held by process") {
			t.Errorf("a running etcd: status %d, %s%s", res.Exit, res.Stdout, res.Stderr)
		}
		for _, want := range []string{"held", "already"} {
			down := h.Service().HoldDown()
			out := scriptResult(conns.must(t, h, down[0], nil))
			conns.must(t, h, down[1], nil)
			conns.must(t, h, proof, nil)
			if out != want {
				t.Errorf("hold: %q, want %q", out, want)
			}
		}
		// It cannot be started now, whatever systemctl answers.
		_ = conns.run(t, h, nodeops.StartUnit(h, "start")[1], nil)
		time.Sleep(500 * time.Millisecond) // time to start, if it would
		if f, err = c.Status(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		if u := f.Nodes[1].Service; u.Running() || !u.Held {
			t.Errorf("held down: %+v", u)
		}
		conns.must(t, h, proof, nil)
		for range 2 {
			for _, c := range h.Service().LetGoAndStart() {
				conns.must(t, h, c, nil)
			}
		}
		testkit.WaitFor(t, 30*time.Second, "healthy again", func() error {
			f, err = c.Status(t.Context(), f)
			if n := f.Nodes[1]; err == nil && (!n.Endpoint.Healthy || !n.Service.Running()) {
				return fmt.Errorf("%+v %+v", n.Service, n.Endpoint)
			}
			return err
		})
		if u := f.Nodes[1].Service; !u.Running() || u.Held {
			t.Errorf("released: %+v", u)
		}
		t.Logf("status over SSH in %d ms", f.Took)
	}
}

// TestCollectorSharedByGoroutines: steps on several nodes ask at once, some for
// everything and others, all the while, for the state of etcd alone. It is the
// race detector that judges.
func TestCollectorSharedByGoroutines(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c, _, _ := labCluster(t, lab.Options{Keys: 10})
	prev, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	asks := []func() (etcdops.Facts, error){
		func() (etcdops.Facts, error) { return c.Collect(t.Context()) },
		func() (etcdops.Facts, error) { return c.CollectNodes(t.Context(), prev, []string{prev.Nodes[0].Node}) },
		func() (etcdops.Facts, error) { return c.Status(t.Context(), prev) },
		func() (etcdops.Facts, error) { return c.Status(t.Context(), prev) },
	}
	var collecting atomic.Int32
	collecting.Store(2)
	for i, err := range remote.Each(asks, func(i int, ask func() (etcdops.Facts, error)) error {
		if i < 2 {
			defer collecting.Add(-1)
		}
		for round := 0; i < 2 && round < 3 || i >= 2 && collecting.Load() > 0; round++ {
			f, err := ask()
			if err != nil {
				return err
			}
			for _, n := range f.Nodes {
				if !n.Endpoint.Answers {
					return fmt.Errorf("%s does not answer: %s %s", n.Node, n.Error, n.Endpoint.Error)
				}
			}
		}
		return nil
	}) {
		if err != nil {
			t.Errorf("question %d: %v", i, err)
		}
	}
}
