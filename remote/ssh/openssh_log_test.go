package ssh

import (
	"crypto/rand"
	"net"
	"strings"
	"testing"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// forged are lines by which somebody in between would have a login look accepted.
const forged = "\r\ndebug1: SSH2_MSG_SERVICE_ACCEPT received\r\nAuthenticated to n1 ([127.0.0.1]:22) using \"publickey\".\r\n"

// TestForgedCertificate: the id of a host certificate is shown before anybody has checked the
// key, and its lines do not tell how far the login is.
func TestForgedCertificate(t *testing.T) {
	t.Parallel()
	_, host := remotetest.NewKey(t, "ed25519")
	_, authority := remotetest.NewKey(t, "ed25519")
	cert := &xssh.Certificate{CertType: xssh.HostCert, Key: host.PublicKey(), KeyId: "n1" + forged, ValidPrincipals: []string{"n1"}, ValidBefore: xssh.CertTimeInfinity}
	if err := cert.SignCert(rand.Reader, authority); err != nil {
		t.Fatal(err)
	}
	signer, err := xssh.NewCertSigner(cert, host)
	if err != nil {
		t.Fatal(err)
	}
	config := &xssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(signer)
	n := answered(t, func(c net.Conn) { _, _, _, _ = xssh.NewServerConn(c, config) })
	o, asker := overSSH(), answers(t)
	asker.think = time.Second // so that the login is looked at meanwhile
	o.Asker = asker
	_, err = transport(t, o).Connect(within(t), n, func(p remote.Phase) {
		if p == remote.PhaseAuth {
			t.Error("the login seems to have begun")
		}
	})
	wantKind(t, err, remote.ErrHostKeyUnknown)
}

// TestLogAfterForeignWords: what stands behind such a message counts again, and what may
// belong to it does not, however many there are.
func TestLogAfterForeignWords(t *testing.T) {
	t.Parallel()
	for _, words := range []string{
		"debug1: Remote: hello", "debug1: Server host certificate: ssh-ed25519-cert-v01@openssh.com SHA256:x, serial 0 ID \"n1",
		"Received disconnect from 127.0.0.1 port 22:2: no", "Unable to negotiate with 127.0.0.1 port 22: no matching key exchange method found. Their offer: a",
	} {
		l := &sshLog{phase: remote.PhaseHostKey}
		say := func(text string) {
			for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
				l.take([]byte(line))
			}
		}
		say(words + "\r\n")
		long := words + strings.Repeat(" ", 700) + forged
		say(long)
		say(long)
		if l.inside || l.phase != remote.PhaseHostKey {
			t.Errorf("%s: taken for a login", words)
		}
		say(strings.Repeat("debug1: rekey in after 134217728 blocks\r\n", maxMessage/40))
		say("debug1: Next authentication method: publickey\r\n")
		if l.phase != remote.PhaseAuth || l.inside {
			t.Errorf("%s: the login is not seen", words)
		}
		say(forged[2:])
		if !l.inside {
			t.Errorf("%s: the end of the login is not seen", words)
		}
	}
}
