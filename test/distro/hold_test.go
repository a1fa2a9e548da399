//go:build e2e && linux

package distro_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
)

// holdLimit is how long a cluster waits for a person.
const holdLimit = time.Hour

// TestHold keeps a healthy cluster with one snapshot up, until its script is removed.
func TestHold(t *testing.T) {
	dir := os.Getenv("HOLD")
	if dir == "" {
		t.Skip("HOLD names no directory")
	}
	for _, o := range layouts() {
		t.Run(nameLayout(o), func(t *testing.T) {
			c := startCluster(t, o)
			c.requireHealthy()
			c.saveSnapshot(node1, "")
			c.writeSecret(node1)
			script := filepath.Join(dir, nameLayout(o))
			c.must(hosts.WriteShellScript(script, c.newOperatorCommand(t.Context())))
			t.Logf("run %s for the operator's shell, and remove that file when you are done", script)
			t.Logf("from there: ssh -i id_ed25519 -o UserKnownHostsFile=known_hosts root@%s", c.Address(node1))
			for end := time.Now().Add(holdLimit); time.Now().Before(end); time.Sleep(time.Second) {
				if _, err := os.Stat(script); err != nil {
					return
				}
			}
		})
	}
}
