package login

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// TestSu: where neither sudo nor doas lets somebody be root, root's own password does.
func TestSu(t *testing.T) {
	inWorld(t)
	s := serve(t, "m1")
	s.config("User guest")
	h := knows(t, "root sudo", passwordOf("guest"), "root su", passwordOf("root"))
	conn := h.novatuiGetsIn(s)
	input := "line one\nline two\n"
	r, err := conn.Run(context.Background(), remote.Command{Argv: []string{"cat"}, Stdin: input, Effect: remote.Read, Timeout: patience}, remote.Streams{})
	if err != nil || string(r.Stdout) != input {
		t.Errorf("got %q, %v", r.Stdout, err)
	}
}

// TestRootDeclined: who does not want to be root on one node is not asked again by another
// that began at the same time, and took longer to log in.
func TestRootDeclined(t *testing.T) {
	inWorld(t)
	nodes := []*server{serve(t, "m1"), serve(t, "m2")}
	nodes[0].config("User ops")
	nodes[1].config("User ops", "Match originalhost "+nodes[1].name+" exec \"sleep 3\"")
	h := knows(t)
	tr := h.novatui(t)
	for i, err := range remote.Each(nodes, func(_ int, s *server) error { _, err := connectWith(t, tr, s.node()); return err }) {
		if !errors.Is(err, remote.ErrPrivilege) {
			t.Errorf("%s: got %v", nodes[i].name, err)
		}
	}
	if n := h.questions(""); n != 1 {
		t.Errorf("asked %d questions, not one:\n%s", n, h.seen())
	}
}

// TestPasswordChangesMidway: the command that meets the new password has not run, asks
// for it, and then runs, with all of its input.
func TestPasswordChangesMidway(t *testing.T) {
	inWorld(t)
	s := serve(t, "m1")
	s.config("User changing")
	password := passwordOf("changing")
	h := knows(t, "root", func() string { return password })
	conn := h.novatuiGetsIn(s)
	password = "another one"
	change := exec.Command("chpasswd")
	change.Stdin = strings.NewReader("changing:" + password + "\n")
	if out, err := change.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v", out, err)
	}
	input := strings.Repeat("what the command reads\n", 1000)
	r, err := conn.Run(context.Background(), remote.Command{Argv: []string{"cat"}, Stdin: input, Effect: remote.Read, Timeout: patience}, remote.Streams{})
	if err != nil || string(r.Stdout) != input {
		t.Errorf("got %d bytes of %d, %v", len(r.Stdout), len(input), err)
	}
	if n := h.questions("root"); n != 2 {
		t.Errorf("asked %d times, not once for each password", n)
	}
	isRoot(t, conn)
}
