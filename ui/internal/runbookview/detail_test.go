package runbookview

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/internal/text"
)

// TestFittedCommandsMeanTheSame runs each command as it is shown at several widths, with the screen's indentation.
func TestFittedCommandsMeanTheSame(t *testing.T) {
	const long = "/var/lib/rancher/k3s/server/db/snapshots/etcd-snapshot-server-1-1793714580"
	run := func(script string) string {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput()
		if err != nil {
			t.Errorf("%v: %s\n%s", err, out, script)
		}
		return string(out)
	}
	for _, c := range []struct {
		command string
		// fitsFrom is the least of the widths at which it is shown.
		fitsFrom int
	}{
		{"( printf '%s\\n' one 'two  words' three four five six seven eight &&\n  echo done\n) && echo OK || ! echo FAILED", 40},
		{"printf '%s\\n' alpha beta gamma delta epsilon zeta eta theta iota \\\n  kappa", 40},
		{"echo " + long + " &&\n  echo done", 56},
		{"echo --cluster-reset-restore-path=" + long, 120},
		{"echo shown # a comment that would become a command if it were continued", 76},
		{"cat <<END | tr -d ' '\na line of a here-document that is wider than a narrow screen\nEND\necho end", 0},
	} {
		want := run(c.command)
		for _, w := range []int{40, 56, 76, 120} {
			lines, fit := fitCommands([]string{c.command}, w)
			if c.fitsFrom == 0 {
				if fit {
					t.Errorf("at %d, a here-document is shown indented:\n%s", w, c.command)
				}
				continue
			}
			if w >= c.fitsFrom && !fit {
				t.Errorf("not shown at %d:\n%s", w, c.command)
			}
			if !fit {
				continue
			}
			for _, line := range lines {
				if text.Width(line) > w {
					t.Errorf("wider than %d: %q", w, line)
				}
			}
			if shown := strings.Join(indent(lines), "\n"); run(shown) != want {
				t.Errorf("at %d, this does something else than the original:\n%s", w, shown)
			}
		}
	}
}
