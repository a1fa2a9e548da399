package onnodes_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// TestFullDisksTakeNoLease: where most disks have not even room for a lease, the refusal says so and
// what comes first, and leaves nothing behind. Only who may mount can have such disks.
func TestFullDisksTakeNoLease(t *testing.T) {
	// The root, two folders and the filler take four inodes. A lease needs three: its folder, its record and its link.
	for _, options := range []string{"size=64k", "nr_inodes=4", "nr_inodes=5", "nr_inodes=6"} {
		t.Run(options, func(t *testing.T) { checkFullDisks(t, options) })
	}
}

func checkFullDisks(t *testing.T, mountOptions string) {
	t.Helper()
	f := newFolders(t, 3)
	for _, n := range f.nodes[:2] {
		if err := unix.Mount("tmpfs", n.Root, "tmpfs", 0, mountOptions); err != nil {
			t.Skipf("no small file system can be mounted here: %v", err)
		}
		t.Cleanup(func() {
			if err := unix.Unmount(n.Root, unix.MNT_DETACH); err != nil {
				t.Error(err)
			}
		})
		if err := os.MkdirAll(filepath.Join(n.Root, "var/lib"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(n.Root, "filler"), make([]byte, 1<<20), 0o600); err != nil && !errors.Is(err, unix.ENOSPC) {
			t.Fatal(err)
		}
	}
	_, err := f.lease(t.TempDir()).Acquire(t.Context(), holder("one"))
	if said := engine.Explain(err); said.ID != "engine.lease-no-room" || !strings.Contains(msg.New("en").S(said), "n1, n2") {
		t.Errorf("%+v: %v", said, err)
	}
	for i, n := range f.nodes {
		if left, _ := filepath.Glob(f.path(i, "lease*")); len(left) > 0 {
			t.Errorf("%s: left is %v", n.Name, left)
		}
	}
}
