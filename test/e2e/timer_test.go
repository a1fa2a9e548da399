//go:build e2e && linux

package e2e_test

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestSnapshotTimer: what install-timer writes a real systemd takes, and its service saves a snapshot that can be
// restored.
func TestSnapshotTimer(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{})
	node := h.Nodes()[0]
	from, err := os.Open(program)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = from.Close() }()
	to, err := os.OpenFile(h.Path(node, "/usr/local/bin/novatui"), os.O_CREATE|os.O_WRONLY, 0o755)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(to, from); err != nil {
		t.Fatal(err)
	}
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}
	said, err := h.Exec(t.Context(), node, "sh", "-c", `set -eu
mkdir /backup
timer=$(HOME=/root novatui snapshot install-timer --into /backup --confirm "$(uname -n)" | tail -n 1)
systemctl daemon-reload
systemd-analyze verify "$timer" "${timer%.timer}.service"
systemctl enable --now "${timer##*/}"
systemctl list-timers --no-legend "${timer##*/}"
service=${timer##*/}
systemctl start "${service%.timer}.service" || { journalctl -u "${service%.timer}.service" --no-pager; exit 1; }
HOME=/root novatui snapshot verify /backup/*.db`)
	if err != nil || !strings.Contains(said, "novatui-snapshot-") || !strings.Contains(said, ": verified.") {
		t.Errorf("%v\n%s", err, said)
	}
}
