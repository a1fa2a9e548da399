package login

import (
	"os/exec"
	"testing"

	"github.com/novatui/novatui/remote"
)

// The way to a host: jump hosts, proxies, a connection that is already there.
var wayRows = []row{
	{"2a", "ProxyJump: one, two, nested, `ssh://`, and `jump` of the cluster file", "yes", jumps, nil},
	{"2b", "ProxyCommand with `ssh -W` or `nc`", "yes", proxies, nil},
	{"2c", "ProxyCommand with an `ssh -W` that asks for a passphrase", "yes", askingProxy, nil},
	{"2d", "ProxyCommand that needs 9 s; ProxyUseFdpass", "yes", slowProxy, nil},
	{"3a", "An open ControlMaster that is the only way in", "yes", openMaster, nil},
	{"3b", "Three nodes behind a bastion that takes one-time codes", "yes", nil, []string{"test/login.TestBastion"}},
}

func jumps(t *testing.T) {
	a, b, c, s := serve(t, "a"), serve(t, "b"), serve(t, "c"), serve(t, "m1")
	c.config("ProxyJump " + a.name)
	for _, way := range []struct {
		what, config string
		through      []*server
	}{
		{"one", "ProxyJump " + a.name, []*server{a}},
		{"two", "ProxyJump " + a.name + "," + b.name, []*server{a, b}},
		{"nested", "ProxyJump " + c.name, []*server{a, c}},
		{"address", "ProxyJump ssh://deploy@" + b.name + ":22", []*server{b}},
	} {
		t.Run(way.what, func(t *testing.T) {
			var before []int
			for _, hop := range way.through {
				before = append(before, hop.logins())
			}
			s.config(way.config)
			nobody(t).getsIn(s)
			for i, hop := range way.through {
				if hop.logins() < before[i]+2 { // ssh and novatui
					t.Errorf("%s was not passed", hop.name)
				}
			}
		})
	}
	t.Run("cluster file", func(t *testing.T) {
		s.config()
		before := b.logins()
		n := s.node()
		n.Jump = b.name
		conn, err := connectWith(t, nobody(t).novatui(t), n)
		if err != nil {
			t.Fatal(err)
		}
		isRoot(t, conn)
		if b.logins() == before {
			t.Errorf("%s was not passed", b.name)
		}
	})
}

func proxies(t *testing.T) {
	bastion, s := serve(t, "bastion"), serve(t, "m1")
	for _, command := range []string{"ssh -W %h:%p " + bastion.name, "nc %h %p"} {
		s.config("ProxyCommand " + command)
		nobody(t).getsIn(s)
	}
}

func askingProxy(t *testing.T) {
	locked := key(t, "ed25519", "horse staple")
	bastion, s := serve(t, "bastion", accepts(t, locked)), serve(t, "m1")
	bastion.config("IdentityFile "+locked, "IdentitiesOnly yes")
	s.config("ProxyCommand ssh -W %h:%p " + bastion.name)
	h := knows(t, "passphrase", "horse staple")
	h.getsIn(s)
	if h.questions("passphrase") == 0 {
		t.Error("novatui has not asked for the passphrase")
	}
}

func slowProxy(t *testing.T) {
	s := serve(t, "m1")
	s.config("ProxyCommand sh -c 'sleep 9; exec nc %h %p'")
	nobody(t).getsInAtOnce(s)
	s.config("ProxyCommand nc -F %h %p", "ProxyUseFdpass yes")
	nobody(t).getsIn(s)
}

func openMaster(t *testing.T) {
	codes := newCodes(t)
	s := serve(t, "m1", codes.auth(), "AuthenticationMethods keyboard-interactive")
	s.config("ControlMaster auto", "ControlPath /run/user/0/%C", "ControlPersist yes")
	t.Cleanup(func() { _ = exec.Command("ssh", "-O", "exit", s.name).Run() }) // it may never have begun
	// In the morning the operator has logged in with a code. At night the token is at home.
	knows(t, "code", codes.next).sshGetsIn(s)
	night := nobody(t)
	night.sshGetsIn(s)
	c := night.novatuiGetsIn(s)
	if n := s.logins(); n != 1 {
		t.Errorf("%d logins, not one", n)
	}
	if err := c.Close(); err != nil && remote.FailureOf(err) != "" {
		t.Logf("closing: %v", err)
	}
	if out, err := exec.Command("ssh", "-O", "check", s.name).CombinedOutput(); err != nil {
		t.Errorf("novatui has ended the operator's own connection: %s", out)
	}
}
