package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// startReading starts a command on a pipe that stays open, and returns once it reads: no pipe holds that much.
func startReading(t *testing.T, tmp, line string, bytes int) (cmd *exec.Cmd, input *os.File) {
	t.Helper()
	out, input, err := os.Pipe()
	testkit.Must(t, err)
	t.Cleanup(func() { input.Close() })
	cmd = command(t, t.TempDir(), strings.Fields(line)...)
	cmd.Stdin, cmd.Env = out, append(cmd.Env, "TMPDIR="+tmp)
	testkit.Must(t, cmd.Start(), out.Close())
	if _, err := input.WriteString(strings.Repeat("a\n", bytes/2)); err != nil {
		t.Fatalf("%s does not read: %v", line, err)
	}
	return cmd, input
}

func TestSignalEndsTheReadingOfStdin(t *testing.T) {
	t.Parallel()
	const overPipe = 256 << 10
	for i, line := range []string{
		"snapshot verify -", "snapshot show -", "snapshot diff - a.db", "snapshot get - ns a", "snapshot put - m1", "rehearse -",
		"snapshot verify /dev/fd/0", "explain", "explain /dev/stdin", "snapshot get a.db ns a --encryption-config /dev/stdin",
		"events search https://127.0.0.1:1 --catalog /dev/stdin",
	} {
		for _, flows := range []bool{false, true} {
			tmp := t.TempDir()
			cmd, input := startReading(t, tmp, line, overPipe)
			testkit.Must(t, cmd.Process.Signal([]os.Signal{syscall.SIGINT, syscall.SIGTERM}[i%2]))
			for flows {
				_, err := input.WriteString("a\n")
				flows = err == nil
			}
			_ = cmd.Wait()
			left, _ := os.ReadDir(tmp)
			if status := cmd.ProcessState.ExitCode(); status != 130 || len(left) > 0 {
				t.Errorf("%s: exit status %d, left %v", line, status, left)
			}
		}
	}
}

func TestKilledCommandLeavesNoSpool(t *testing.T) {
	t.Parallel()
	tmp := t.TempDir()
	cmd, _ := startReading(t, tmp, "snapshot verify -", 256<<10)
	if spools, _ := filepath.Glob(tmp + "/*/stdin"); len(spools) != 1 {
		t.Fatalf("spools: %v", spools)
	}
	testkit.Must(t, cmd.Process.Kill())
	_ = cmd.Wait()
	testkit.WaitUntil(t, time.Minute, "the spool to be deleted", func() bool {
		left, _ := os.ReadDir(tmp)
		return len(left) == 0
	})
}
