package login

import (
	"testing"

	"github.com/novatui/novatui/remote"
)

// Three nodes behind a bastion that takes a one-time code: whoever is asked three times
// has two codes too few.
func TestBastion(t *testing.T) {
	inWorld(t)
	codes := newCodes(t)
	bastion := serve(t, "bastion", codes.auth(), "AuthenticationMethods publickey,keyboard-interactive")
	var nodes []*server
	for _, name := range []string{"m1", "m2", "m3"} {
		s := serve(t, name)
		s.config("User ops", "ProxyJump "+bastion.name)
		nodes = append(nodes, s)
	}
	h := knows(t, "root", passwordOf("ops"), "code", codes.next)
	h.sshGetsIn(nodes[0])
	before := bastion.logins()

	tr := h.novatui(t)
	conns := make([]remote.Conn, len(nodes))
	for i, err := range remote.Each(nodes, func(i int, s *server) (err error) {
		conns[i], err = connectWith(t, tr, s.node())
		return err
	}) {
		if err != nil {
			t.Errorf("%s: %v", nodes[i].name, err)
		}
	}
	if t.Failed() {
		t.Fatalf("seen:\n%s", h.seen())
	}
	for _, c := range conns {
		isRoot(t, c)
	}
	if n := h.questions("code"); n != 1 {
		t.Errorf("asked for %d one-time codes, not for one", n)
	}
	if n := h.questions("root"); n != 1 {
		t.Errorf("asked for the password of sudo %d times, not once", n)
	}
	if n := h.questions(""); n != 2 {
		t.Errorf("asked %d questions, not two:\n%s", n, h.seen())
	}
	if n := bastion.logins() - before; n != 1 {
		t.Errorf("the bastion saw %d logins, not one", n)
	}
}
