package control

import (
	"os"
	"path/filepath"
	"testing"
)

func TestToolFindsItsNodeByAnyPath(t *testing.T) {
	lab := t.TempDir()
	node := filepath.Join(lab, "master-1")
	bin := filepath.Join(node, "usr", "bin")
	if err := os.MkdirAll(bin, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("/bin/sh", filepath.Join(bin, "journalctl")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	for _, c := range []struct{ dir, name string }{
		{"/", filepath.Join(bin, "journalctl")}, {lab, "master-1/usr/bin/journalctl"}, {bin, "./journalctl"}, {"/", "journalctl"},
	} {
		t.Chdir(c.dir)
		if got := locateNode(c.name); got != node {
			t.Errorf("%s in %s belongs to %s", c.name, c.dir, got)
		}
	}
}
