//go:build unix

package vaultbackup_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

func TestPrintedJoinTrustsAPrivateCA(t *testing.T) {
	labtest.OnlyMore(t)
	vaulttest.Program(t)
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("needs curl")
	}
	t.Parallel()
	s, v := newShell(t), vaulttest.Start(t, t.TempDir())
	s.write("vault.db", download(t, v))
	o, leader := readSteps(s, "vault.db"), v.Nodes[0]

	leader.Kill()
	ca := testkit.SelfSign(t, testkit.CertSpec{Name: "private", Hosts: []string{"127.0.0.1"}, IsCA: true})
	certificate, key, path := filepath.Join(leader.Dir, "tls.crt"), filepath.Join(leader.Dir, "tls.key"), filepath.Join(leader.Dir, "config.hcl")
	ca.WriteFiles(t, certificate, key)
	config, err := os.ReadFile(path)
	must(t, err)
	secure := strings.NewReplacer("http://", "https://", "tls_disable = true", fmt.Sprintf("tls_cert_file = %q\ntls_key_file = %q", certificate, key))
	must(t, os.WriteFile(path, []byte(secure.Replace(string(config))), 0o600))
	leader.Start()

	// A system's bundle has comments, and is too large for one argument of a process.
	s.write("ca bundle.pem", strings.Repeat("# \"Private\" \\ CA\n"+strings.ReplaceAll(ca.PEM, "\n", "\r\n"), 300))
	s.env = append(s.env, "CURL_CA_BUNDLE="+filepath.Join(s.dir, "ca bundle.pem"))
	o.pasteFor(`"sealed":false`, "D3 unseal", secure.Replace(leader.URL), v.Shares[0], v.Shares[1])
	o.repeat("D4", "HTTP 200")
	o.pasteFor(`"joined":true`, "D5 D6 unseal", vaulttest.NewNode(t, t.TempDir()).URL, v.Shares[0], v.Shares[1])
	o.repeat("D4", `"sealed":false`)
}
