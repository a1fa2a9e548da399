package login

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

// unshared is how an ssh is started that leaves no control socket behind.
const unshared = "exec /usr/bin/ssh -S none -o ControlMaster=no \"$@\"\n"

// wrapper makes a script that stands in the place of ssh.
func wrapper(t testing.TB, script string) string {
	t.Helper()
	path := worldDir + "/" + unique("ssh")
	if err := write(path, 0o755, "#!/bin/sh\n"+script); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestSSHThatCannotShare: with an ssh that cannot share a connection novatui logs in by
// itself, and asks for one code.
func TestSSHThatCannotShare(t *testing.T) {
	inWorld(t)
	codes := newCodes(t)
	s := serve(t, "m1", codes.auth(), "AuthenticationMethods publickey,keyboard-interactive")
	h := knows(t, "code", codes.next)
	h.config = s.configFile()
	h.program = wrapper(t, unshared)
	h.novatuiGetsIn(s)
	if n := h.questions(""); n != 1 || s.logins() != 1 {
		t.Errorf("asked %d questions for %d logins, not one for one:\n%s", n, s.logins(), h.seen())
	}
}

// TestLoginWithoutSocket: where an ssh only turns out not to share its connection when it has
// logged in, it is said so, and not that the server lets nobody in.
func TestLoginWithoutSocket(t *testing.T) {
	inWorld(t)
	s := serve(t, "m1")
	h := knows(t)
	h.config = s.configFile()
	h.program = wrapper(t, "case \" $* \" in *' -G '*) exec /usr/bin/ssh \"$@\" ;; esac\n"+unshared)
	began := time.Now()
	_, err := connectWith(t, h.novatui(t), s.node())
	if took := time.Since(began); took > 20*time.Second {
		t.Errorf("it took %s", took)
	}
	if err == nil || remote.FailureOf(err) != remote.FailureWay || !strings.Contains(err.Error(), "NOVATUI_SSH=none") {
		t.Errorf("got %q: %v", remote.FailureOf(err), err)
	}
	if seen := h.seen(); seen != "" {
		t.Errorf("shown meanwhile:\n%s", seen)
	}
	if n := s.logins(); n != 1 {
		t.Errorf("%d logins, not one", n)
	}
	h.program = "none" // as it is told to do
	h.novatuiGetsIn(s)
}
