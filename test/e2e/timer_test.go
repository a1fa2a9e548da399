//go:build e2e && linux

package e2e_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// installProgram puts novatui into a machine's PATH.
func (h backedUp) installProgram(node string) {
	content, err := os.ReadFile(program)                                              //nolint:gosec // The test has built it.
	h.must(err, os.WriteFile(h.Path(node, "/usr/local/bin/novatui"), content, 0o755)) //nolint:gosec // It is a program.
}

// shell runs a script as root on a machine, and returns its output.
func (h backedUp) shell(node, script string) string {
	h.t.Helper()
	out, err := h.Exec(h.t.Context(), node, "env", "HOME=/root", "sh", "-euc", script)
	h.t.Logf("$ %s\n%s", script, out)
	h.must(err)
	return out
}

// TestSnapshotTimer: on one of the cluster's own nodes, a real systemd takes what install-timer writes, and the backup is
// there when the command ends.
func TestSnapshotTimer(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := backedUp{Hosts: start(t, hosts.Options{}), t: t}
	h.installProgram("master-1")
	said := h.shell("master-1", `mkdir /backup
units=$(novatui snapshot install-timer --into /backup --confirm "$(uname -n)")
systemd-analyze verify $units
systemctl list-timers --no-legend 'novatui-*'
novatui snapshot verify /backup/*.db`)
	for _, want := range []string{"novatui-snapshot-", "novatui-rehearse-", ": verified."} {
		if !strings.Contains(said, want) {
			t.Errorf("no %q", want)
		}
	}
}

// TestProtectedClusterLosesNoMoreThanItsRowSays goes from nothing to a green row on a machine beside the cluster. Then every
// disk of the cluster is destroyed while it takes writes.
func TestProtectedClusterLosesNoMoreThanItsRowSays(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	const desk = "master-4"
	h := backedUp{Hosts: start(t, hosts.Options{Spare: 1}), t: t}
	copyLogin := func() {
		for _, name := range []string{"id_ed25519", "known_hosts"} {
			content, err := h.Workstation.Operate(t.Context(), "cat", name).Output()
			h.must(err, os.WriteFile(h.Path(desk, filepath.Join("/root/.ssh", name)), content, 0o600))
		}
	}
	h.installProgram(desk)
	copyLogin()
	h.shell(desk, "novatui init --name prod --global --nodes root@"+h.Address("master-1")+",root@"+h.Address("master-2")+",root@"+h.Address("master-3")+`
mkdir /backup
novatui snapshot install-timer --into /backup --full --follow --confirm prod
novatui status --all --check -o wide`)

	client, err := h.Client("master-1")
	h.must(err)
	defer func() { _ = client.Close() }()
	var acknowledged []time.Time
	write := func() {
		at := time.Now()
		_, err := client.Put(t.Context(), h.Prefix()+"written-"+at.Format(time.RFC3339Nano), "x")
		h.must(err)
		acknowledged = append(acknowledged, at)
	}
	var row struct {
		Clusters []struct {
			Ready bool      `json:"ready"`
			At    time.Time `json:"checked_at"`
			Loss  int64     `json:"would_lose_seconds"`
		} `json:"clusters"`
	}
	var safeUntil time.Time
	testkit.WaitUntil(t, 3*time.Minute, "a row that promises some of the writes", func() bool {
		write()
		h.must(json.Unmarshal([]byte(h.shell(desk, "novatui status --all -o json 2>/dev/null")), &row))
		safeUntil = row.Clusters[0].At.Add(-time.Duration(row.Clusters[0].Loss) * time.Second)
		return row.Clusters[0].Ready && len(acknowledged) > 3 && acknowledged[2].Before(safeUntil)
	})
	write()

	h.must(h.Reinstall(t.Context(), h.Nodes()...), h.Workstation.TrustHostKeys())
	copyLogin()
	h.shell(desk, "novatui rebuild /backup --confirm prod")
	h.must(h.Healthy(t.Context()))
	keys, err := h.Keys(t.Context(), "master-2")
	h.must(err)
	for _, at := range acknowledged {
		if _, isBack := keys[h.Prefix()+"written-"+at.Format(time.RFC3339Nano)]; !isBack && at.Before(safeUntil) {
			t.Errorf("the write of %s is lost, although the row promised all until %s", at, safeUntil)
		}
	}
}
