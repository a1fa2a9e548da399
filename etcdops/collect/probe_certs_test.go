package collect

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// TestProbeComparesKeys: a key beside a certificate that it does not belong to is
// told, for what stays on the node (server, peer) and for what is sent (client),
// and files that serve several purposes are told for each.
func TestProbeComparesKeys(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("without openssl nobody can tell of a key that stays on the node")
	}
	cert, key := keyPair(t)
	_, other := keyPair(t)
	for _, c := range []struct {
		name                 string
		server, peer, client string // the key beside the certificate
		want                 map[string]bool
	}{
		{"all right", "/a.key", "/a.key", "/a.key", map[string]bool{"server": true, "peer": true, "client": true}},
		{"peer's", "/a.key", "/b.key", "/a.key", map[string]bool{"server": true, "peer": false, "client": true}},
		{"server's", "/b.key", "/a.key", "/a.key", map[string]bool{"server": false, "peer": true, "client": true}},
		{"client's", "/a.key", "/a.key", "/b.key", map[string]bool{"server": true, "peer": true, "client": false}},
	} {
		for _, shell := range shells(t) {
			dir := tree(t, map[string]string{"a.pem": cert, "a.key": key, "b.key": other})
			env := "ETCD_CERT_FILE=" + dir + "/a.pem\nETCD_KEY_FILE=" + dir + c.server +
				"\nETCD_PEER_CERT_FILE=" + dir + "/a.pem\nETCD_PEER_KEY_FILE=" + dir + c.peer +
				"\nETCDCTL_CERT=" + dir + "/a.pem\nETCDCTL_KEY=" + dir + c.client +
				"\nETCD_TRUSTED_CA_FILE=" + dir + "/a.pem\n"
			write(t, filepath.Join(dir, "etcd.env"), env)
			cmd := probeCommand(nodeops.Config{EnvFile: "/etcd.env", BinDir: "/opt"}, remote.Node{Root: dir}, "MARK", nil, "")
			out, errOut, status := runScript(shell, "", "probe.sh", cmd.Argv[4:]...)
			if status != 0 {
				t.Fatalf("%v: status %d, %s", shell, status, errOut)
			}
			var n nodeops.NodeFacts
			probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}.fill(&n, nodeops.Config{})
			for _, got := range n.Certs {
				if got.Error != "" || got.Subject == "" {
					t.Errorf("%v: %s: %+v", shell, c.name, got)
				}
				if want, told := c.want[got.Use]; told && (got.KeyMatches == nil || *got.KeyMatches != want) {
					t.Errorf("%v: %s: the key of %s: %v, want %t", shell, c.name, got.Use, got.KeyMatches, want)
				}
			}
			if len(n.Certs) != 5 {
				t.Errorf("%v: %d certificates, want 5", shell, len(n.Certs))
			}
		}
	}
}

// keyPair makes a certificate and its key, in PEM form.
func keyPair(t *testing.T) (cert, key string) {
	c := testkit.SelfSign(t, testkit.CertSpec{Name: "etcd", Until: time.Hour, Key: testkit.SEC1})
	return c.PEM, c.KeyPEM
}
