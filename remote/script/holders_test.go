package script_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// TestEndingHolderIsWaitedFor lets the process end during the script's first pause, so that no timing decides.
func TestEndingHolderIsWaitedFor(t *testing.T) {
	for _, ends := range []bool{true, false} {
		dir, bin := t.TempDir(), t.TempDir()
		holder := exec.CommandContext(t.Context(), "sleep", "600")
		holder.Dir = dir
		if err := holder.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = holder.Wait() }) // The end of the test kills it.
		pause := "#!/bin/sh\n"
		if ends {
			pause += fmt.Sprintf("kill -9 %d\n", holder.Process.Pid)
			pause += fmt.Sprintf("while readlink /proc/%d/cwd >/dev/null; do :; done\n", holder.Process.Pid)
		}
		if err := os.WriteFile(filepath.Join(bin, "sleep"), []byte(pause), 0o700); err != nil {
			t.Fatal(err)
		}
		c := script.Command("prove-stopped.sh", remote.Read, time.Minute, msg.Raw("stopped"), "dir:"+dir)
		run := exec.CommandContext(t.Context(), c.Argv[0], c.Argv[1:]...)
		run.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
		out, err := run.CombinedOutput()
		if (err == nil) != ends || strings.Contains(string(out), "held by process") == ends {
			t.Errorf("the holder ends: %t; got %v: %s", ends, err, out)
		}
	}
}
