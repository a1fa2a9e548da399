package login

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
)

// What stands in the operator's ssh_config.
var configRows = []row{
	{"1a", "Host, HostName, User, Port, Include, Match with host, user, exec and canonical, CanonicalizeHostname, RemoteCommand", "yes", wholeConfig, nil},
	{"1b", "`%i` and `%l` in IdentityFile; HostKeyAlias with a port, for a host certificate", "yes", tokens, nil},
	{"1c", "Match exec with a helper that takes 7 s, as those of single sign-on do", "yes", slowHelper, nil},
	{"1d", "ConnectTimeout: a host that answers late is waited for, one that never does is not", "yes", connectTimeout, nil},
	{"1e", "Ciphers, MACs and KexAlgorithms", "yes", algorithms, nil},
	{"1f", "Hardened and old servers: few key exchanges, umac, CBC, rsa-sha2-512 alone", "yes", hardened, nil},
	{"1g", "PubkeyAuthentication no, PreferredAuthentications, with seven keys in the agent", "yes", passwordOnly, nil},
	{"1h", "No `ssh` in PATH, and Match user in ssh_config", "partly: without `ssh` novatui logs in by itself, and refuses settings that only `ssh` understands, such as Match user", withoutSSH, nil},
}

func wholeConfig(t *testing.T) {
	one, two := key(t, "ed25519", ""), key(t, "ed25519", "")
	// To get in takes everything that the configuration says: the port, the user and both keys.
	s := serve(t, "m1", "ListenAddress 0.0.0.0:2201", "AllowUsers careful", accepts(t, one, two), "AuthenticationMethods publickey,publickey")
	call(t, s.name+".example.test. "+s.name+".example.test", s.addr) // ssh looks for the name with its last dot
	s.known("[" + s.name + ".example.test]:2201 " + s.hostKey())
	included := "/root/.ssh/" + s.name + ".included"
	if err := write(included, 0o600, "User careful\n"); err != nil {
		t.Fatal(err)
	}
	lines := []string{
		"HostName %h", "Include " + included, "CanonicalizeHostname yes", "CanonicalDomains example.test", "IdentitiesOnly yes",
		"Match canonical host *.example.test", "Port 2201",
		"Match originalhost " + s.name + " exec \"test -d /root/.ssh\"", "IdentityFile " + one,
		"Match originalhost " + s.name + " user careful", "IdentityFile " + two,
	}
	s.config(lines...)
	h := nobody(t)
	h.sshGetsIn(s)
	// ssh itself refuses to run a command beside this one.
	s.config(append([]string{"RemoteCommand tmux attach", "RequestTTY force"}, lines...)...)
	h.novatuiGetsIn(s)
}

func tokens(t *testing.T) {
	k := key(t, "ed25519", "")
	named := "/root/.ssh/keys/0-desk-" + unique("key")
	for _, half := range []string{"", ".pub"} {
		if err := os.Rename(k+half, named+half); err != nil {
			t.Fatal(err)
		}
	}
	ca := key(t, "ed25519", "")
	s := serve(t, "m1", append(certified(t, ca, "-n", "[10.0.0.9]:2207"), accepts(t, named))...)
	s.known("@cert-authority [10.0.0.9]:2207 " + public(t, ca))
	s.config("IdentityFile "+strings.Replace(named, "0-desk", "%i-%l", 1), "IdentitiesOnly yes", "HostKeyAlias [10.0.0.9]:2207")
	nobody(t).getsIn(s)
}

func slowHelper(t *testing.T) {
	s := serve(t, "m1", "AllowUsers careful")
	s.config("Match originalhost "+s.name+" exec \"sleep 7\"", "User careful")
	nobody(t).getsInAtOnce(s)
}

func connectTimeout(t *testing.T) {
	s := serve(t, "m1")
	open := silence(t, s.addr+":2222")
	s.config("Port 2222", "ConnectTimeout 20", "HostKeyAlias "+s.addr)
	up := time.AfterFunc(6*time.Second, func() { open(s.addr + ":22") })
	defer up.Stop()
	nobody(t).getsInAtOnce(s)

	never := serve(t, "m2")
	silence(t, never.addr+":2222")
	never.config("Port 2222", "ConnectTimeout 1")
	began := time.Now()
	_, err := connectWith(t, nobody(t).novatui(t), never.node())
	if why := remote.FailureOf(err); why != remote.FailureSilent {
		t.Errorf("a host that never answers is %q: %v", why, err)
	}
	if took := time.Since(began); took > 15*time.Second {
		t.Errorf("gave up after %s, with a ConnectTimeout of one second", took)
	}
}

func algorithms(t *testing.T) {
	s := serve(t, "m1", "LogLevel DEBUG1")
	s.config("KexAlgorithms ecdh-sha2-nistp384", "Ciphers aes192-ctr", "MACs hmac-sha2-512")
	nobody(t).getsIn(s)
	for _, chosen := range []string{"kex: algorithm: ecdh-sha2-nistp384", "client->server cipher: aes192-ctr MAC: hmac-sha2-512 "} {
		if n := strings.Count(s.log(), chosen); n != s.logins() {
			t.Errorf("%q in %d of %d connections", chosen, n, s.logins())
		}
	}
}

func hardened(t *testing.T) {
	rsa := key(t, "rsa", "")
	for _, c := range []struct {
		what   string
		server []string
		client string
	}{
		{"group16", []string{"KexAlgorithms diffie-hellman-group16-sha512,diffie-hellman-group-exchange-sha256"}, ""},
		{"sntrup761", []string{"KexAlgorithms sntrup761x25519-sha512@openssh.com"}, ""},
		{"umac", []string{"MACs umac-128-etm@openssh.com", "Ciphers aes256-ctr"}, ""},
		{"cbc", []string{"Ciphers aes256-cbc"}, "Ciphers +aes256-cbc"},
		{"rsa-sha2-512", []string{"PubkeyAcceptedAlgorithms rsa-sha2-512", accepts(t, rsa)}, "IdentityFile " + rsa},
	} {
		t.Run(c.what, func(t *testing.T) {
			s := serve(t, "m1", c.server...)
			s.config(c.client)
			nobody(t).getsIn(s)
		})
	}
}

func passwordOnly(t *testing.T) {
	var keys []string
	for range 7 {
		keys = append(keys, key(t, "ed25519", ""))
	}
	s := serve(t, "m1", accepts(t, key(t, "ed25519", "")))
	s.config("IdentityAgent "+agent(t, keys...), "PubkeyAuthentication no", "PreferredAuthentications password")
	knows(t, "password", passwordOf("deploy")).getsIn(s)
	if strings.Contains(s.log(), "publickey") {
		t.Error("a key was offered although PubkeyAuthentication is no")
	}
}

func withoutSSH(t *testing.T) {
	s := serve(t, "m1")
	home := "/tmp/" + unique("home")
	for path, text := range map[string]string{
		"config":      "Match user somebody\n  Port 1\nHost " + s.name + "\n  HostName " + s.addr + "\n  User deploy\n  IdentityFile /root/.ssh/id_ed25519\n",
		"known_hosts": s.addr + " " + s.hostKey() + "\n",
	} {
		if err := write(home+"/.ssh/"+path, 0o600, text); err != nil {
			t.Fatal(err)
		}
	}
	without := []string{"HOME=" + home, "PATH=" + home}
	a := program(t, without, "diagnose", "--nodes", s.name, "-o", "json")
	if n := a.nodes(t)[0]; n.Reachable || !strings.Contains(n.Error, "the ssh binary could parse it") {
		t.Errorf("got %+v", n)
	}
	if err := write(home+"/.ssh/config", 0o600, "Host "+s.name+"\n  HostName "+s.addr+"\n  User deploy\n  IdentityFile /root/.ssh/id_ed25519\n"); err != nil {
		t.Fatal(err)
	}
	reaches(t, without, s)
}

// certified makes a host key with a certificate of an authority, and gives the lines of
// sshd_config for them.
func certified(t testing.TB, ca string, options ...string) []string {
	t.Helper()
	host := worldDir + "/hostkeys/" + unique("host")
	makeKey(t, host, "ed25519", "")
	do(t, "ssh-keygen", append(append([]string{"-q", "-s", ca, "-I", "host", "-h"}, options...), host+".pub")...)
	return []string{"HostKey " + host, "HostCertificate " + host + "-cert.pub"}
}

// public is the public half of a key: type and base64.
func public(t testing.TB, path string) string {
	t.Helper()
	b, err := os.ReadFile(path + ".pub")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(b))[:2], " ")
}
