package nodeops

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

func TestRaiseQuotaEditsTheEnvFile(t *testing.T) {
	for _, before := range []string{"ETCD_NAME=a\n", "ETCD_NAME=a", "ETCD_NAME=a\nETCD_QUOTA_BACKEND_BYTES=1\n", "ETCD_QUOTA_BACKEND_BYTES=1\nETCD_NAME=a\n"} {
		file := filepath.Join(t.TempDir(), "etcd's env")
		if err := os.WriteFile(file, []byte(before), 0o600); err != nil {
			t.Fatal(err)
		}
		lines := Host{Facts: NodeFacts{Env: etcdconf.EnvFacts{Path: file, Exists: true}}}.RaiseQuota(DefaultQuota)
		if out, err := exec.Command("sh", "-c", lines[0]).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if after, _ := os.ReadFile(file); string(after) != "ETCD_NAME=a\nETCD_QUOTA_BACKEND_BYTES=2147483648\n" {
			t.Errorf("%q became %q", before, after)
		}
	}
}
