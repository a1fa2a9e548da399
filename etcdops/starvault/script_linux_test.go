package starvault

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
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

// The test itself stands for a server with an unknown name, and a script for systemctl.
func TestUnitsMainProcessIsStarVault(t *testing.T) {
	for _, c := range []struct {
		unit             string
		mainPID          int
		enabled, running bool
	}{
		{"starvault.service", os.Getpid(), true, true},
		{"starvault.service", 0, true, false},
		{"other.service", os.Getpid(), false, false},
	} {
		root := t.TempDir()
		for name, content := range map[string]string{
			"etc/systemd/system/multi-user.target.wants/" + c.unit: "",
			"bin/systemctl": fmt.Sprintf("#!/bin/sh\n[ \"$1 $2\" = 'show starvault.service' ] && echo MainPID=%d\n", c.mainPID),
		} {
			path := filepath.Join(root, name)
			os.MkdirAll(filepath.Dir(path), 0o700)
			if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		cmd := exec.Command("/bin/sh", "-c", script.Text("starvault.sh"), "novatui", root, "")
		cmd.Env = append(os.Environ(), "PATH="+root+"/bin:"+os.Getenv("PATH"))
		output, err := cmd.Output()
		if found := parseInstallation(string(output)); err != nil || !found.complete || found.enabled != c.enabled || found.running != c.running {
			t.Errorf("%+v: %+v, error %v", c, found, err)
		}
	}
}
