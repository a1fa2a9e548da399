package nodeops

import (
	"maps"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestFaultReadOnlyDisk: the file system of the data was remounted
// read-only. What would move the data fails with the reason and moves nothing.
func TestFaultReadOnlyDisk(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""}) + "/disk"
		mountTmpfs(t, dir, "8m")
		if err := os.MkdirAll(dir+"/etcd/member", 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, dir+"/etcd/member/db", "old data")
		if out, err := exec.Command("mount", "-o", "remount,ro", dir).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		before := listing(t, dir)
		_, errOut, status := runScript(shell, "", "move-aside.sh", dir+"/etcd", dir+"/etcd.novatui-t", "0")
		if status == 0 || !strings.Contains(strings.ToLower(errOut), "read-only") || !maps.Equal(listing(t, dir), before) {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
	}
}
