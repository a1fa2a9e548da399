package starvault

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

func TestAnotherUsersProcessIsNotStarVault(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root to start a process as another user")
	}
	cat, err := exec.LookPath("cat")
	if err != nil {
		t.Fatal(err)
	}
	for uid, want := range map[uint32]bool{0: true, 65534: false} {
		root := t.TempDir()
		namesake := &exec.Cmd{Path: cat, Args: []string{"starvault", "server", "-", root + "/config.hcl"}, Dir: "/"}
		namesake.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
		stdin, _ := namesake.StdinPipe()
		if err := namesake.Start(); err != nil {
			t.Skipf("cannot start a process as uid %d: %v", uid, err)
		}
		output, err := exec.Command("/bin/sh", "-c", script.Text("starvault.sh"), "novatui", root, "").Output()
		stdin.Close()
		namesake.Wait()
		if found := parseInstallation(string(output)); err != nil || !found.complete || found.running != want {
			t.Errorf("uid %d: %+v, error %v", uid, found, err)
		}
	}
}
