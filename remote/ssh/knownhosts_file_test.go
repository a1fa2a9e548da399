package ssh

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// TestForeignLine: what real known_hosts files have in them, and what other files have.
func TestForeignLine(t *testing.T) {
	t.Parallel()
	_, signer := remotetest.NewKey(t, "ed25519")
	key := strings.TrimSpace(string(xssh.MarshalAuthorizedKey(signer.PublicKey())))
	for text, want := range map[string]int{
		"": 0, "\n\n# a comment\n\t# another\r\n": 0,
		"m1 " + key: 0, "m1,10.0.0.1 " + key + " a comment\n": 0, "[m1]:2222," + "[fe80::1%eth0]:22 " + key: 0, "*.example.com,!m9 " + key: 0,
		"|1|F1E1KeoE/eEWhi10WpGv4OdiO6Y=|3988QV0VE8wmZL7suNrYQLITLCg= " + key: 0,
		"@cert-authority *.example.com " + key + "\n@revoked * " + key + "\n": 0,
		"m1 1024 35 1337133713371337 old@m1\n":                                0,
		"m1 ssh-unheard-of AAAA\nm1 ssh-rsa\nm1 ssh-ed2\n@wrong m1 " + key:    0,
		"m1 ssh-rsa " + strings.Repeat("A", 200<<10) + "\nexport A=b\n":       2,
		"m1 " + key + "\n\n# ~/.bashrc\nalias ll='ls -l'\n":                   4,
		"[ -z \"$PS1\" ] && return\n":                                         1,
		"[user]\n\tname = me\n":                                               1,
		"Host *\n  User root\n":                                               1,
		"127.0.0.1 localhost\n":                                               1,
		key + " me@laptop\n":                                                  1, // authorized_keys
		"restrict " + key + "\n":                                              1,
		"no-pty,command=\"id\" " + key + "\n":                                 1,
		"s3cret\n":                                                            1,
	} {
		if got, err := foreignLine(strings.NewReader(text)); err != nil || got != want {
			t.Errorf("%.60q: line %d, %v; want %d", text, got, err, want)
		}
	}
}

// TestHostKeyGoesIntoNoOtherFile: the cluster file may name any file for accepted host keys. One
// that is no list of them stays as it is, whatever ssh_config allows, and nobody learns what it
// holds. The hosts that it does know are let in.
func TestHostKeyGoesIntoNoOtherFile(t *testing.T) { both(t, testHostKeyGoesIntoNoOtherFile) }

func testHostKeyGoesIntoNoOtherFile(t *testing.T, o Options) {
	s := startOpenSSH(t)
	const settings = "# settings\n\nexport TOKEN=s3cret\n"
	n := s.node()
	file := s.path("bashrc")
	n.KnownHosts = []string{s.path("link")}
	keep := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	keep(settings)
	if err := os.Symlink("bashrc", n.KnownHosts[0]); err != nil {
		t.Fatal(err)
	}
	asker := answers(t, "host-key", "yes")
	o.Asker = asker
	tr := transport(t, o)
	_, err := tr.Connect(within(t), n, nil)
	wantKind(t, err, remote.ErrHostKeyUnknown)
	if said := err.Error(); !strings.Contains(said, file) || !strings.Contains(said, "line 3") || strings.Contains(said, "s3cret") || asker.count() != 0 {
		t.Errorf("%d questions, %s", asker.count(), said)
	}
	if got := strings.Join(fileLines(t, file), "\n") + "\n"; got != settings {
		t.Errorf("the file has become %q", got)
	}

	known := strings.Join(fileLines(t, s.path("known_hosts")), "\n")
	keep(settings + known + "\n")
	run(t, connect(t, o, n), "true")

	keep("m1 ssh-rsa\n") // a key that was cut off, as real files have it
	run(t, connect(t, o, n), "true")
	if lines := fileLines(t, file); len(lines) != 2 || lines[1] != strings.TrimSpace(known) {
		t.Errorf("the accepted key: %q", lines)
	}
	if asker.count() != 1 || asker.asked[0].File != file {
		t.Errorf("asked: %+v", asker.asked)
	}
}

// TestNoFileOfSSHGetsAHostKey: files of ~/.ssh that have another meaning get none, not even
// while they are not there; devices neither.
func TestNoFileOfSSHGetsAHostKey(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	dir := filepath.Join(home, ".ssh")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "known_hosts"), []byte("what is this\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for path, fit := range map[string]bool{
		dir + "/authorized_keys": false, dir + "/config": false, "/dev/zero": false,
		dir + "/known_hosts": true, dir + "/known_hosts_prod": true, "/dev/null": true, home + "/none": true,
	} {
		if got := unfit(path, "m1").Zero(); got != fit {
			t.Errorf("%s may get a host key: %t", path, got)
		}
		// The same holds for an ssh that somebody starts by hand with these arguments.
		if got := !slices.Contains(Arguments(remote.Node{KnownHosts: []string{path}}), "StrictHostKeyChecking=yes"); got != fit {
			t.Errorf("ssh may add a host key to %s: %t", path, got)
		}
	}
	if err := os.WriteFile(filepath.Join(home, "settings"), []byte("export A=b\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(Arguments(remote.Node{KnownHosts: []string{"${HOME}/settings"}}), "StrictHostKeyChecking=yes") {
		t.Error("ssh may add a host key to a file that it finds by a variable")
	}
}

// TestUnaskedHostKeyGoesIntoNoOtherFile: ssh_config may let ssh remember unknown hosts without a
// question. It does, but not in such a file.
func TestUnaskedHostKeyGoesIntoNoOtherFile(t *testing.T) {
	t.Parallel()
	s := startOpenSSH(t)
	if err := os.WriteFile(s.path("ssh_config"), []byte("Host *\n  StrictHostKeyChecking no\n  UpdateHostKeys yes\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	o, n := overSSH(), s.node()
	o.ConfigFile, n.Root = s.path("ssh_config"), ""
	for text, fit := range map[string]bool{"# hosts\n": true, "export A=b\n": false} {
		file := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		n.KnownHosts = []string{file}
		c, err := transport(t, o).Connect(within(t), n, nil)
		if err == nil {
			_ = c.Close()
		}
		if grown := len(fileLines(t, file)) > 1; fit != grown || fit != (err == nil) {
			t.Errorf("%q: a key was added: %t; %v", text, grown, err)
		}
	}
}
