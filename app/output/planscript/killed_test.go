package planscript

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// killingSSH answers like a node that gives the lease to whoever asks. What the repair itself asks
// is answered once the lease was renewed, by the death of the whole script.
const killingSSH = `#!/bin/sh
case "$*" in
*"'renew'"*) : >"$world/renewed" ;;
*"'take'"*) printf 'held=%s\n' "$(printf '%s' "$*" | grep -o '[0-9a-f]\{32\}' | head -n 1)" ;;
*endpoint*)
	while ! [ -e "$world/renewed" ]; do "$sleep" 0.01; done
	kill -9 "$(cat "$world/pid")"
	;;
esac
`

// TestKilledScriptLetsGoOfTheCluster: a script that is killed cannot give its lease back, so what
// renews it has to end by itself. Every process of the script has the end of a pipe; whoever reads
// it learns when the last one is gone.
func TestKilledScriptLetsGoOfTheCluster(t *testing.T) {
	sleep, err := exec.LookPath("sleep")
	if err != nil {
		t.Skip(err)
	}
	for _, shell := range []string{"sh", "dash", "bash --posix", "zsh --emulate sh"} { // busybox has a sleep of its own
		t.Run(shell, func(t *testing.T) {
			words := strings.Fields(shell)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			dir := t.TempDir()
			script, _ := savedScript(t, dir)
			for name, text := range map[string]string{"ssh": killingSSH, "sleep": "#!/bin/sh\nexec \"$sleep\" 0.05\n"} { // ten seconds are long
				if err := os.WriteFile(filepath.Join(dir, "bin", name), []byte(text), 0o700); err != nil { //nolint:gosec // a program
					t.Fatal(err)
				}
			}
			alive, end, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer alive.Close()
			cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `echo $$ >"$world/pid"; exec "$@"`, "sh"}, append(words, script)...)...) //nolint:gosec // a shell from above
			cmd.Env = append(os.Environ(), "PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"), "TMPDIR="+dir, "world="+dir, "sleep="+sleep)
			cmd.ExtraFiles = []*os.File{end}
			cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			err = errors.Join(cmd.Start(), end.Close())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }() // what a script without the mend leaves
			if err := cmd.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
				t.Fatalf("the script was not killed: %v", err)
			}
			if err := alive.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
				t.Fatal(err)
			}
			if _, err := alive.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
				t.Errorf("the lease is still renewed after the script was killed: %v", err)
			}
		})
	}
}
