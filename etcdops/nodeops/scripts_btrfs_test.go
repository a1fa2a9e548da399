package nodeops

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/testkit"
)

// mountBtrfs returns a file system of 256 MiB with the subvolume etcd, which has its own device number.
func mountBtrfs(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	run := func(text string) ([]byte, error) {
		cmd := exec.Command("sh", "-e")
		cmd.Dir, cmd.Stdin = dir, strings.NewReader(text)
		return cmd.CombinedOutput()
	}
	if out, err := run("truncate -s 256M image; mkfs.btrfs -q image; mkdir disk; mount -o loop image disk"); err != nil {
		t.Skipf("cannot mount btrfs: %v: %s", err, out)
	}
	t.Cleanup(func() {
		if out, err := run("umount -l disk"); err != nil {
			t.Errorf("umount: %v: %s", err, out)
		}
	})
	if out, err := run("btrfs subvolume create disk/etcd; mkdir -p disk/etcd/member/snap disk/var/cache/apt/archives"); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return dir + "/disk"
}

func TestSubvolumesShareTheirSpace(t *testing.T) {
	disk, otherDisk := mountBtrfs(t), mountBtrfs(t)
	write(t, disk+"/etcd/member/snap/db", "")
	testkit.Must(t, os.Truncate(disk+"/etcd/member/snap/db", 200<<20))
	write(t, disk+"/var/cache/apt/archives/a.deb", strings.Repeat("x", 6<<20))
	for _, shell := range shells(t) {
		for dir, want := range map[string]int{disk + "/run": script.Refused, otherDisk + "/run": 0} {
			if _, said, status := runScript(shell, "", "make-run-dir.sh", dir, disk+"/etcd"); status != want {
				t.Errorf("%v: a copy in %s: status %d, want %d: %s", shell, dir, status, want, said)
			}
		}
		out, said, _ := runScript(shell, "", "space-used.sh", disk, disk+"/etcd", "0", "1")
		if _, err := exec.LookPath("apt-get"); err == nil && ParseRoom([]byte(out), "", disk+"/etcd/member").PackageBytes>>20 != 6 {
			t.Errorf("%v: the package cache is missed: %s%s", shell, out, said)
		}
	}
}
