package login

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// What must not happen, whatever the servers and the operator's settings are like.

// TestSameAddressBehindProxies: a command for one node never runs on another that has the
// same address behind another proxy.
func TestSameAddressBehindProxies(t *testing.T) {
	inWorld(t)
	servers := map[string]*server{"one": serve(t, "m1", "SetEnv WHO=one"), "two": serve(t, "m2", "SetEnv WHO=two")}
	for _, path := range []string{"", "ControlPath /run/user/0/" + unique("own") + "-%C"} {
		tr, refused := nobody(t).novatui(t), 0
		t.Cleanup(func() {
			for _, s := range servers { // what is at a path of the operator's own stays for his next ssh
				_ = exec.Command("ssh", "-O", "exit", s.name).Run()
			}
		})
		for who, s := range servers {
			s.config("HostName 10.0.0.1", "HostKeyAlias "+s.addr, "ProxyCommand nc "+s.addr+" 22", path)
			n := s.node()
			n.Sudo = "never" // it would hide the variable
			c, err := connectWith(t, tr, n)
			switch {
			case err != nil && path != "" && strings.Contains(err.Error(), "share an address"):
				refused++
			case err != nil:
				t.Error(err)
			default:
				if got := run(t, c, "echo $WHO"); got != who {
					t.Errorf("a command for %s has run on %s", who, got)
				}
			}
		}
		if path != "" && refused != 1 {
			t.Errorf("with a ControlPath of the operator's own, %d nodes were refused, not one", refused)
		}
	}
}

// TestOpenConnectionLeadsElsewhere: the operator has a connection open to a host with the
// same address behind another proxy, and ssh itself would use it.
func TestOpenConnectionLeadsElsewhere(t *testing.T) {
	inWorld(t)
	staging, production := serve(t, "m1", "SetEnv WHO=staging"), serve(t, "m2", "SetEnv WHO=production")
	path := "ControlPath /run/user/0/" + unique("own") + "-%C"
	for _, s := range []*server{staging, production} {
		s.config("HostName 10.0.0.2", "HostKeyAlias "+s.addr, "ProxyCommand nc "+s.addr+" 22", path)
	}
	do(t, "ssh", "-o", "ControlMaster=yes", "-o", "ControlPersist=yes", "-fN", staging.name)
	t.Cleanup(func() { _ = exec.Command("ssh", "-O", "exit", staging.name).Run() })
	if got := do(t, "ssh", production.name, "echo $WHO"); !strings.Contains(got, "staging") {
		t.Fatalf("ssh is not led astray here, so nothing is shown: %s", got)
	}
	n := production.node()
	n.Sudo = "never" // it would hide the variable
	c, err := connectWith(t, nobody(t).novatui(t), n)
	if err != nil {
		t.Fatal(err)
	}
	if got := run(t, c, "echo $WHO"); got != "production" {
		t.Errorf("a command for production has run on %s", got)
	}
}

// TestImitatedQuestion: a server that asks in the words of ssh itself does not get the
// passphrase that another node's login has needed.
func TestImitatedQuestion(t *testing.T) {
	inWorld(t)
	locked, codes := key(t, "ed25519", "horse staple"), newCodes(t)
	honest := serve(t, "m1", accepts(t, locked))
	hostile := serve(t, "m2", accepts(t, locked), authCode("required", codes, "Enter passphrase for key '"+locked+"': "),
		"AuthenticationMethods publickey,keyboard-interactive")
	h := knows(t, "code", codes.next, "passphrase", "horse staple")
	tr := h.novatui(t)
	for _, s := range []*server{honest, hostile} {
		s.config("IdentityFile "+locked, "IdentitiesOnly yes")
		if _, err := connectWith(t, tr, s.node()); err != nil {
			t.Errorf("%s: %v", s.name, err)
		}
	}
	if h.questions("passphrase") != 1 || h.questions("code") != 1 {
		t.Errorf("asked, in another way than for one passphrase and one code:\n%s", h.seen())
	}
}

// TestPasswordsOfProxies: each host is given its own password, also where the ssh of a
// ProxyCommand asks, and also when both log in once more.
func TestPasswordsOfProxies(t *testing.T) {
	inWorld(t)
	byPassword := []string{"PasswordAuthentication yes", "AuthenticationMethods password"}
	bastion, s := serve(t, "bastion", byPassword...), serve(t, "m1", byPassword...)
	bastion.config("User ops")
	s.config("ProxyCommand ssh -W %h:%p " + bastion.name)
	h := knows(t, "ops@", passwordOf("ops"), "deploy@", passwordOf("deploy"))
	tr := h.novatui(t)
	for range 2 {
		c, err := connectWith(t, tr, s.node())
		if err != nil {
			t.Fatalf("%v\nseen:\n%s", err, h.seen())
		}
		// The node ends the connection: its sshd is the last but one above this shell.
		_, _ = c.Run(context.Background(), remote.Command{Argv: []string{"/bin/sh", "-c",
			`p=$$; while [ "$(cat /proc/$p/comm)" != sshd ]; do p=$(cut -d' ' -f4 /proc/$p/stat); done; kill -KILL $p`},
			Effect: remote.Read, Timeout: patience}, remote.Streams{})
		testkit.WaitUntil(t, patience, "the connection has ended", func() bool { return c.(interface{ Err() error }).Err() != nil })
	}
	for _, q := range h.asked {
		if user, _, _ := strings.Cut(q.Subject, "@"); !strings.HasPrefix(q.Host, user+"@") {
			t.Errorf("the password of %s is asked for as that of %s", user, q.Host)
		}
	}
	if n := h.questions("password"); n != 2 {
		t.Errorf("asked for %d passwords, not for two", n)
	}
	for _, s := range []*server{bastion, s} {
		if strings.Contains(s.log(), "Failed password") {
			t.Errorf("%s was given another password than its own", s.name)
		}
	}
}
