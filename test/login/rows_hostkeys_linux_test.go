package login

import (
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// Host keys.
var hostKeyRows = []row{
	{"6a", "known_hosts: hashed, @revoked, several files, the system's, a changed key, broken lines; certificates: good, expired, for another host, of a revoked authority", "yes", knownHosts, nil},
	{"6b", "RevokedHostKeys: a list, or a KRL", "yes", revoked, nil},
	{"6c", "StrictHostKeyChecking accept-new or no, where nobody can be asked", "yes", unattendedKeys, nil},
	{"6d", "KnownHostsCommand; a host known without its port", "yes", knownOtherwise, nil},
	{"6e", "An unknown host: the fingerprint shown is that of the key that `ssh` shows", "yes", shownKey, nil},
}

func knownHosts(t *testing.T) {
	s := serve(t, "m1")
	line := s.addr + " " + s.hostKey() + "\n"
	other := s.addr + " " + public(t, key(t, "ed25519", "")) + "\n"
	h := nobody(t)

	s.known(line)
	do(t, "ssh-keygen", "-q", "-H", "-f", s.knownHosts())
	if b, err := os.ReadFile(s.knownHosts()); err != nil || strings.Contains(string(b), s.addr) {
		t.Fatalf("not hashed: %s", b)
	}
	h.getsIn(s)
	s.known("what is this", s.addr+" ssh-ed25519 AAAA", line)
	h.getsIn(s)
	file := "/root/.ssh/" + unique("known")
	if err := write(file, 0o600, line); err != nil {
		t.Fatal(err)
	}
	s.known()
	s.config("UserKnownHostsFile /nowhere " + file)
	h.getsIn(s)
	s.config("GlobalKnownHostsFile " + file)
	h.getsIn(s)
	s.config()
	s.known("@revoked "+line, line)
	refuses(t, knows(t, "host-key", "yes"), s, remote.FailureHostKeyChanged)
	s.known(other)
	refuses(t, knows(t, "host-key", "yes"), s, remote.FailureHostKeyChanged)

	ca := key(t, "ed25519", "")
	good := serve(t, "good", certified(t, ca, "-n", "prod")...)
	good.config("HostKeyAlias prod")
	good.known("@cert-authority prod " + public(t, ca))
	h.getsIn(good)
	good.known("@revoked * "+public(t, ca), "@cert-authority prod "+public(t, ca))
	refuses(t, knows(t, "host-key", "yes"), good, remote.FailureHostKeyChanged)
	for _, options := range [][]string{{"-n", "prod", "-V", "20200101:20200102"}, {"-n", "test"}} {
		bad := serve(t, "bad", certified(t, ca, options...)...)
		bad.config("HostKeyAlias prod")
		bad.known("@cert-authority prod " + public(t, ca))
		refuses(t, h, bad, "")
	}
}

// refuses shows that neither ssh nor novatui connects, and that novatui names the host key as
// the reason: as this one failure, or with none given as either of the two that there are.
func refuses(t *testing.T, h *human, s *server, want remote.Failure) {
	t.Helper()
	if out, err := h.ssh(s, "echo", "in"); err == nil {
		t.Fatalf("ssh itself gets in: %s", out)
	}
	before := s.logins()
	_, err := connectWith(t, h.novatui(t), s.node())
	got := remote.FailureOf(err)
	if got != want && (want != "" || got != remote.FailureHostKeyChanged && got != remote.FailureHostKeyUnknown) {
		t.Errorf("the host key is refused by ssh; novatui: %q, %v", got, err)
	}
	if s.logins() != before {
		t.Error("novatui has logged in")
	}
}

func revoked(t *testing.T) {
	s := serve(t, "m1")
	list, krl := "/root/.ssh/"+unique("revoked"), "/root/.ssh/"+unique("krl")
	if err := write(list, 0o600, s.hostKey()+"\n"); err != nil {
		t.Fatal(err)
	}
	do(t, "ssh-keygen", "-q", "-k", "-f", krl, list)
	for _, file := range []string{list, krl} {
		s.config("RevokedHostKeys " + file)
		refuses(t, knows(t, "host-key", "yes"), s, remote.FailureHostKeyChanged)
	}
}

func unattendedKeys(t *testing.T) {
	s := serve(t, "m1")
	s.known()
	if _, err := nobody(t).ssh(s, "true"); err == nil {
		t.Fatal("ssh connects to an unknown host without a question")
	}
	for _, value := range []string{"accept-new", "no"} {
		s.config("StrictHostKeyChecking " + value)
		s.known()
		nobody(t).sshGetsIn(s)
		s.known()
		nobody(t).novatuiGetsIn(s)
		if b, err := os.ReadFile(s.knownHosts()); err != nil || !strings.Contains(string(b), s.hostKey()) {
			t.Errorf("%s: the key was not remembered: %s", value, b)
		}
	}
}

func knownOtherwise(t *testing.T) {
	s := serve(t, "m1")
	list := "/root/.ssh/" + unique("listed")
	if err := write(list, 0o600, s.addr+" "+s.hostKey()+"\n"); err != nil {
		t.Fatal(err)
	}
	s.known()
	s.config("KnownHostsCommand /bin/cat " + list)
	nobody(t).getsIn(s)

	s = serve(t, "m2", "ListenAddress 0.0.0.0:2202")
	s.config("Port 2202")
	nobody(t).getsIn(s) // the list has the address alone
}

func shownKey(t *testing.T) {
	rsa := makeKey(t, worldDir+"/hostkeys/"+unique("host"), "rsa", "")
	ed25519 := makeKey(t, worldDir+"/hostkeys/"+unique("host"), "ed25519", "")
	ecdsa := makeKey(t, worldDir+"/hostkeys/"+unique("host"), "ecdsa", "")
	s := serve(t, "m1", "HostKey "+rsa, "HostKey "+ecdsa, "HostKey "+ed25519)
	s.known()
	h := knows(t, "host-key", "yes")
	h.sshGetsIn(s)
	fingerprint := strings.Fields(do(t, "ssh-keygen", "-l", "-f", ed25519+".pub"))[1]
	if !strings.Contains(h.seen(), fingerprint) {
		t.Fatalf("ssh does not show %s:\n%s", fingerprint, h.seen())
	}
	s.known()
	h.novatuiGetsIn(s)
	if len(h.asked) != 1 || h.asked[0].Fingerprint != fingerprint || h.asked[0].KeyType != "ssh-ed25519" {
		t.Errorf("asked %+v, not once about ssh-ed25519 %s", h.asked, fingerprint)
	}
}
