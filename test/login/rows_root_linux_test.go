package login

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// Becoming root, and what runs the commands.
var rootRows = []row{
	{"8a", "sudo without a password, with use_pty and a lecture", "yes", sudoFree, nil},
	{"8b", "sudo that asks for the password", "yes", sudoAsks, nil},
	{"8c", "sudo with requiretty; doas; sudo that allows `/bin/sh` alone", "yes", otherRoots, nil},
	{"9a", "fish, tcsh and zsh; a shell that greets; a ForceCommand that passes commands on; a short PATH", "yes", shells, nil},
	{"9b", "Accounts that run nothing (nologin, rbash, a menu, \"log in as admin\"): it is said so, in the server's words", "yes", noShells, nil},
}

func sudoFree(t *testing.T) {
	s := serve(t, "m1")
	s.config("User careful")
	nobody(t).getsIn(s)
}

func sudoAsks(t *testing.T) {
	s := serve(t, "m1")
	for _, user := range []string{"ops", "lectured"} {
		s.config("User " + user)
		becomesRoot(t, s, "sudo id -u", "assword", passwordOf(user)+"\n")
		h := knows(t, "root", passwordOf(user))
		h.novatuiGetsIn(s)
		if n := h.questions(""); n != 1 {
			t.Errorf("asked %d questions, not one:\n%s", n, h.seen())
		}
	}
	tries := 0
	h := knows(t, "root", func() string {
		if tries++; tries == 1 {
			return "mistyped"
		}
		return passwordOf("lectured")
	})
	h.novatuiGetsIn(s)
	if n := h.questions("root"); n != 2 || !again(h.asked[1]) {
		t.Errorf("a wrong password: asked %+v, not a second time that says so", h.asked)
	}
}

func otherRoots(t *testing.T) {
	for _, c := range []struct {
		user, command string
		password      bool
	}{
		{"terminal", "sudo id -u", false},
		{"both", "sudo id -u", true},
		{"doer", "doas id -u", false},
		{"doer2", "doas id -u", true},
		{"listed", "sudo /bin/sh -c 'id -u'", false},
	} {
		t.Run(c.user, func(t *testing.T) {
			s := serve(t, "m1")
			s.config("User " + c.user)
			h := nobody(t)
			if c.password {
				becomesRoot(t, s, c.command, "assword", passwordOf(c.user)+"\n")
				h = knows(t, "root", passwordOf(c.user))
			} else {
				becomesRoot(t, s, c.command)
				reaches(t, nil, s)
			}
			conn := h.novatuiGetsIn(s)
			// Commands bring settings of their own, and those arrive too.
			cmd := remote.Command{Argv: []string{"printenv", "WORDS"}, Env: []string{`WORDS=it's "own" $word`}, Effect: remote.Read, Timeout: patience}
			r, err := conn.Run(context.Background(), cmd, remote.Streams{})
			if err != nil || string(r.Stdout) != `it's "own" $word`+"\n" {
				t.Errorf("got %q, %v", r.Stdout, err)
			}
		})
	}
}

// becomesRoot shows that the server is set up well: the command makes the operator root when
// he types it on a terminal.
func becomesRoot(t *testing.T, s *server, command string, dialogue ...string) {
	t.Helper()
	a := typed(t, exec.Command("ssh", "-t", s.name, command), dialogue...)
	if !strings.Contains(a.stdout, "\n0\r\n") && !strings.HasPrefix(a.stdout, "0\r\n") {
		t.Fatalf("%s does not make the operator root:\n%s", command, a.stdout)
	}
}

func shells(t *testing.T) {
	wrapper := worldDir + "/" + unique("wrapper")
	if err := write(wrapper, 0o755, "#!/bin/sh\necho 'this session is recorded' >&2\nexec /bin/sh -c \"$SSH_ORIGINAL_COMMAND\"\n"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ user, line string }{
		{"fish", ""}, {"tcsh", ""}, {"zsh", ""}, {"noisy", ""},
		{"deploy", "ForceCommand " + wrapper}, {"deploy", "SetEnv PATH=/bin"},
	} {
		s := serve(t, "m1", c.line)
		s.config("User " + c.user)
		conn := nobody(t).getsIn(s)
		if got := run(t, conn, `printf '%s' 'a "b" $c !d \e'`); got != `a "b" $c !d \e` {
			t.Errorf("%s %s: got %q", c.user, c.line, got)
		}
	}
}

func noShells(t *testing.T) {
	admin := `command="echo 'Please login as the user \"admin\" rather than the user \"root\".';echo;sleep 10;exit 142" ` // as cloud images have it
	keys := worldDir + "/accepted/" + unique("keys")
	if err := write(keys, 0o644, admin+public(t, "/root/.ssh/id_ed25519")+"\n"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ user, words string }{
		{"nologin", "not available"}, {"rbash", "restricted"}, {"menu", "Main menu"}, {"root", "as the user"},
	} {
		t.Run(c.user, func(t *testing.T) {
			t.Parallel()
			lines := []string{}
			if c.user == "root" {
				lines = append(lines, "AuthorizedKeysFile "+keys)
			}
			s := serve(t, "m1", lines...)
			s.config("User " + c.user)
			h := nobody(t)
			if out, err := h.ssh(s, "/bin/true"); err == nil || !strings.Contains(err.Error(), c.words) {
				t.Fatalf("ssh: %s, %v", out, err)
			}
			_, err := connectWith(t, h.novatui(t), s.node())
			if remote.FailureOf(err) != remote.FailurePrivilege || !strings.Contains(err.Error(), c.words) {
				t.Errorf("got %q: %v", remote.FailureOf(err), err)
			}
		})
	}
}
