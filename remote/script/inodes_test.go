package script_test

import (
	"os/exec"
	"testing"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// With nr_inodes=0 a tmpfs has no limit, and reports 0 of 0 inodes as btrfs does. Its root takes one inode.
func TestInodesAreCountedOnlyUnderALimit(t *testing.T) {
	programs := []string{"df"}
	if _, err := exec.LookPath("busybox"); err == nil {
		programs = append(programs, "busybox df")
	}
	for limit, want := range map[string]string{"0": "", "1": "0\n", "100": "99\n"} {
		dir := t.TempDir()
		scripttest.MountTmpfs(t, dir, "1m,nr_inodes="+limit)
		for _, df := range programs {
			text := script.Text("lib.sh") + "df() { command " + df + ` "$@"; }; inodes "$1"`
			got, err := exec.CommandContext(t.Context(), "sh", "-c", text, "novatui", dir).Output() //nolint:gosec // The script is ours.
			if err != nil || string(got) != want {
				t.Errorf("%s, limit %s: got %q, %v; want %q", df, limit, got, err, want)
			}
		}
	}
}
