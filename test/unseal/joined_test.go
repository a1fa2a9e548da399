package unseal

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// A server that has just joined answers its last share with "sealed", and unseals once it has the leader's data.
func TestJoinedServersAndNodeArchives(t *testing.T) {
	f := startLab(t)
	f.vault = vaulttest.Start(t, f.lab.NodeRoot("master-1"))
	join := func(name string, retry bool) *vaulttest.Node {
		n := vaulttest.NewNode(t, f.lab.NodeRoot(name))
		n.MustCall("", http.MethodPost, "sys/storage/raft/join", fmt.Sprintf(`{"leader_api_addr":%q,"retry":%t}`, f.vault.Nodes[0].URL, retry), nil)
		vaulttest.Await(t, "the server asks for shares", func() bool { return n.Health() == http.StatusServiceUnavailable })
		return n
	}
	second := join("master-2", false)
	f.unseal(0, f.vault.Shares, "master-2 standby")
	var seal starvault.Seal
	if second.MustCall("", http.MethodGet, "sys/seal-status", "", &seal); seal.Progress != 0 {
		t.Error("a surplus share stays in the server")
	}

	join("master-3", true)
	backups, archive := t.TempDir(), ""
	for i, share := range f.vault.Shares {
		files := t.TempDir()
		testkit.Must(t, os.WriteFile(filepath.Join(files, "unseal-token"), []byte(share), 0o600))
		archive = filepath.Join(backups, fmt.Sprintf("master-%d_kubereresources_2024-06-07_124701.tar.gz", i+1))
		testkit.Must(t, exec.Command("tar", "-czf", archive, "-C", files, ".").Run())
	}
	f.expect(4, []string{"starvault", "unseal", "--shares-file", archive}, "unseal-token", "master-3 sealed (1/2 shares)")
	f.expect(0, []string{"starvault", "unseal", "--shares-file", backups}, "master-3 standby")
	f.expectNoLeak(f.vault.Shares)
}
