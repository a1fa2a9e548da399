package widget

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/internal/text"
)

func TestLongPathsCanBePastedFromANarrowScreen(t *testing.T) {
	const path = "/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs/usr/local/bin/etcdctl"
	for width := 52; width <= 120; width++ {
		lines := text.Wrap(text.Glued(BreakLongPaths("A=1 echo "+path+" 'a /b' --c", width-2)), width)
		screen := "    " + strings.Join(lines, "\n    ")
		if out, err := exec.CommandContext(t.Context(), "sh", "-c", screen).CombinedOutput(); err != nil || string(out) != path+" a /b --c\n" {
			t.Errorf("width %d: %v: %s\n%s", width, err, out, screen)
		}
	}
	if quoted := "sh -c 'ls " + path + " x'"; BreakLongPaths(quoted, 60) != quoted {
		t.Errorf("a path between quotes was changed: %s", BreakLongPaths(quoted, 60))
	}
}
