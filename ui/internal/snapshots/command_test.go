package snapshots

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/internal/text"
)

// TestWrappedCommandCanBePasted runs the lines as the screen indents them, at every width.
func TestWrappedCommandCanBePasted(t *testing.T) {
	const command = `printf '<%s>' '{"a": "b  c"}' 'it'\''s so' "x 'y" /a/long/path/that/fits/no/narrow/line.yaml | cat`
	const want = `<{"a": "b  c"}><it's so><x 'y></a/long/path/that/fits/no/narrow/line.yaml>`
	for w := 1; w < len(command)+10; w += 7 {
		pasted := " " + strings.Join(wrapCommand(command, w), "\n ")
		if got, err := exec.CommandContext(t.Context(), "sh", "-c", pasted).Output(); err != nil || string(got) != want {
			t.Errorf("width %d: %q, %v from\n%s", w, got, err, pasted)
		}
	}
}

func TestLongPathsFitAndCanBePasted(t *testing.T) {
	const bare = "master-1:/opt/backup/etcd_snapshot_nova-v7.1.0_k8s-v1.32.4_2026-06-11_040000.db.tar.gz"
	const quoted = "/home/анна/my  backups/$HOME/世界/etcd_snapshot_nova-v7.1.0_k8s-v1.32.4_2026-06-11_040000.db"
	for _, w := range []int{38, 58, 78, 118} {
		lines := wrapCommand("(umask 077; printf '<%s>' "+bare+" '"+quoted+"' | cat)", w)
		pasted := " " + strings.Join(lines, "\n ")
		if got, err := exec.CommandContext(t.Context(), "sh", "-c", pasted).Output(); err != nil || string(got) != "<"+bare+"><"+quoted+">" {
			t.Errorf("width %d: %q, %v from\n%s", w, got, err, pasted)
		}
		for _, line := range lines {
			if text.Width(line) > w {
				t.Errorf("wider than %d: %s", w, line)
			}
		}
	}
}
