package login

import (
	"os/exec"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

// TestBastionInTrouble: what keeps a bastion from letting in is asked once for all nodes
// behind it, and a node that is silent keeps no other waiting.
func TestBastionInTrouble(t *testing.T) {
	inWorld(t)
	for _, c := range []struct {
		what      string
		pairs     []any
		questions int
	}{
		{"declined", nil, 1},
		{"wrong codes", []any{"code", "00000000"}, 3}, // as often as ssh asks
	} {
		t.Run(c.what, func(t *testing.T) {
			t.Parallel()
			bastion := serve(t, "bastion", newCodes(t).auth(), "AuthenticationMethods keyboard-interactive")
			var nodes []*server
			for range 3 {
				s := serve(t, "m")
				s.config("ProxyJump " + bastion.name)
				nodes = append(nodes, s)
			}
			// This one comes to the bastion when all is over there, and began with the others.
			nodes[2].config("ProxyJump "+bastion.name, "Match originalhost "+nodes[2].name+" exec \"sleep 3\"")
			h := knows(t, c.pairs...)
			tr := h.novatui(t)
			for i, err := range remote.Each(nodes, func(_ int, s *server) error { _, err := connectWith(t, tr, s.node()); return err }) {
				if remote.FailureOf(err) != remote.FailureWay {
					t.Errorf("%s: got %q: %v", nodes[i].name, remote.FailureOf(err), err)
				}
			}
			if n := h.questions(""); n != c.questions {
				t.Errorf("asked %d questions, not %d:\n%s", n, c.questions, h.seen())
			}
		})
	}
	t.Run("silent node", func(t *testing.T) {
		t.Parallel()
		bastion, s, silent := serve(t, "bastion"), serve(t, "m1"), serve(t, "m2")
		s.config("ProxyJump " + bastion.name)
		silent.config("ProxyJump "+bastion.name, "Port 2222")
		nc := exec.Command("nc", "-lk", silent.addr, "2222") // it takes connections, and says nothing
		in, err := nc.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := nc.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = in.Close(); _ = nc.Process.Kill(); _ = nc.Wait() })
		tr, began := nobody(t).novatui(t), time.Now()
		took := make([]time.Duration, 2)
		errs := remote.Each([]*server{s, silent}, func(i int, s *server) error {
			_, err := connectWith(t, tr, s.node())
			took[i] = time.Since(began)
			return err
		})
		if errs[0] != nil || errs[1] == nil || took[0] > took[1]/2 || took[1] > 20*time.Second {
			t.Errorf("after %s: %v", took, errs)
		}
	})
}

// TestTwoAtOnce: two novatui that meet at one ControlPath both get in, and the end of one is
// not that of the other.
func TestTwoAtOnce(t *testing.T) {
	inWorld(t)
	s := serve(t, "m1")
	s.config("ControlMaster auto", "ControlPath /run/user/0/%C", "ControlPersist 60")
	t.Cleanup(func() { _ = exec.Command("ssh", "-O", "exit", s.name).Run() }) // it may never have begun
	conns := make([]remote.Conn, 2)
	for _, err := range remote.Each(conns, func(i int, _ remote.Conn) (err error) {
		conns[i], err = connectWith(t, nobody(t).novatui(t), s.node())
		return err
	}) {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range conns {
		isRoot(t, c)
		_ = c.Close() // the other goes on
	}
}
