package ssh

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

func TestReplaceKey(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for name, opts := range map[string]Options{"built-in": patient(), "OpenSSH": overSSH()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, other := newServer(t, remotetest.ServerOptions{HostKeys: []string{"ed25519", "ecdsa"}}), newServer(t, remotetest.ServerOptions{})
			otherLine := other.KnownHostsLine(other.HostKeys()[0])
			if err := os.WriteFile(s.KnownHosts(), []byte(s.KnownHostsLine(s.HostKeys()[0])+s.KnownHostsLine(s.HostKeys()[1])), 0o600); err != nil {
				t.Fatal(err)
			}
			if out, err := exec.Command("ssh-keygen", "-H", "-f", s.KnownHosts()).CombinedOutput(); err != nil {
				t.Fatalf("hashing known_hosts: %v\n%s", err, out)
			}
			if err := os.WriteFile(s.KnownHosts(), []byte(strings.Join(fileLines(t, s.KnownHosts()), "\n")+"\n"+otherLine), 0o600); err != nil {
				t.Fatal(err)
			}
			s.ChangeHostKeys()
			o := answers(t)
			opts.Asker = o
			tr := transport(t, opts)
			key, found := FindChangedKey(fails(t, tr, s.Node("n1"), remote.ErrHostKeyChanged))
			if !found || key.Fingerprint != xssh.FingerprintSHA256(s.HostKeys()[0]) {
				t.Fatalf("found %+v", key)
			}
			if err := tr.ReplaceKey("n1", key); err != nil {
				t.Fatal(err)
			}
			// The approval is for one node.
			fails(t, tr, s.Node("n2"), remote.ErrHostKeyUnknown)
			c, err := tr.Connect(within(t), s.Node("n1"), nil)
			if err != nil || o.count() != 1 {
				t.Fatalf("%d questions, %v", o.count(), err)
			}
			_ = c.Close()
			lines := fileLines(t, s.KnownHosts())
			if len(lines) < 4 || !strings.HasPrefix(lines[0], disabledMark) || !strings.HasPrefix(lines[1], disabledMark) || lines[2]+"\n" != otherLine {
				t.Errorf("known_hosts: %q", lines)
			}
			run(t, connect(t, patient(), s.Node("n1")), "true")
		})
	}
}
