package collect

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// mountFailingDisk returns a file system whose device has just failed a write: it is a sparse image without room to grow.
func mountFailingDisk(t *testing.T) string {
	t.Helper()
	// The kernel's log outlives the test, so the device is one that other tests are not given.
	const device = "/dev/loop201"
	backing, dir := t.TempDir(), t.TempDir()
	scripttest.MountTmpfs(t, backing, "2m")
	run := func(script string) ([]byte, error) {
		return exec.Command("sh", "-ec", script, "sh", device, filepath.Join(backing, "image"), dir).CombinedOutput()
	}
	// A device that is detached while it is mounted goes with its mount.
	out, err := run(`dmesg >/dev/null; truncate -s 16M "$2"; mkfs.ext4 -q -O ^has_journal "$2"; losetup "$1" "$2"
		trap 'losetup -d "$1"' EXIT; mount -o errors=continue "$1" "$3"`)
	if err != nil {
		t.Skipf("no loop device, or no kernel log: %v: %s", err, out)
	}
	t.Cleanup(func() {
		if out, err := run(`umount "$3"; while losetup "$1"; do sleep 0.1; done`); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	})
	if out, err := run(`dd if=/dev/zero of="$3/db" bs=1M count=4 conv=fsync`); err == nil {
		t.Fatalf("the write has passed: %s", out)
	}
	return dir
}

func TestProbeReportsErrorsOfEtcdsDiskOnly(t *testing.T) {
	// A machine without a running journald has the kernel's lines only in dmesg.
	bin := t.TempDir()
	testkit.Must(t, os.Symlink("/bin/false", filepath.Join(bin, "journalctl")))
	path := "PATH=" + bin + ":" + os.Getenv("PATH")
	for data, want := range map[string]bool{mountFailingDisk(t): true, t.TempDir(): false} {
		root := tree(t, map[string]string{"etcd.env": "ETCD_DATA_DIR=" + data + "/etcd\n"})
		cmd := probeCommand(nodeops.Config{EnvFile: "/etcd.env", BinDir: "/opt"}, remote.Node{Root: root}, "MARK", nil, "")
		out, errOut, _ := runScript([]string{"env", path, "sh"}, "", "probe.sh", cmd.Argv[4:]...)
		var n nodeops.NodeFacts
		probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}.fill(&n, nodeops.Config{})
		if got := len(n.DiskErrors) > 0; got != want {
			t.Errorf("failing %t: %q\n%s", want, n.DiskErrors, errOut)
		}
	}
}
