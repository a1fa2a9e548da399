package script_test

import (
	"errors"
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
	"github.com/novatui/novatui/test/testkit"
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

// TestOnlyNovatuisReadersAreNoHolders opens a database from processes that are named and started in several ways.
func TestOnlyNovatuisReadersAreNoHolders(t *testing.T) {
	shell, err := exec.LookPath("dash")
	if err != nil {
		t.Skip("needs dash")
	}
	for name, c := range map[string]struct {
		program, zero, env string
		flag               int
		holds              bool
	}{
		"the agent reads":          {"novatui-0123456789abcdef", "sh", "A=1", os.O_RDONLY, false},
		"a script reads":           {"sh", "novatui", "A=1", os.O_RDONLY, false},
		"a script's program reads": {"du", "sh", "NOVATUI_SCRIPT=1", os.O_RDONLY, false},
		"the agent writes":         {"novatui-agent", "sh", "NOVATUI_SCRIPT=1", os.O_RDWR, true},
		"a script's etcd reads":    {"etcd", "sh", "NOVATUI_SCRIPT=1", os.O_RDONLY, true},
		"another program reads":    {"rsync", "sh", "A=1", os.O_RDONLY, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, program := t.TempDir(), filepath.Join(t.TempDir(), c.program)
			db, err := os.OpenFile(filepath.Join(dir, "db"), os.O_CREATE|c.flag, 0o600) //nolint:gosec // The test's own.
			testkit.Must(t, errors.Join(err, os.Symlink(shell, program)))
			holder := exec.CommandContext(t.Context(), program, "-c", "read -r line", c.zero) //nolint:gosec // The test's own.
			holder.Env, holder.ExtraFiles = []string{c.env}, []*os.File{db}
			_, err = holder.StdinPipe()
			testkit.Must(t, errors.Join(err, holder.Start(), db.Close()))
			t.Cleanup(func() { _ = holder.Wait() }) // The end of the test kills it.

			move := script.Command("move-aside.sh", remote.Change, time.Minute, msg.Raw("move"), dir, dir+".aside", "0")
			out, err := exec.CommandContext(t.Context(), move.Argv[0], move.Argv[1:]...).CombinedOutput() //nolint:gosec // Our own script.
			named := fmt.Sprintf("held by process %d (%s)", holder.Process.Pid, c.program)
			if (err != nil) != c.holds || strings.Contains(string(out), named) != c.holds {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}
