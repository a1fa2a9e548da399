package drilltask

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/remote"
)

// findHome returns the trainee's home and working directory.
func findHome(labDir string) string { return filepath.Join(labDir, control.StateDir, "home") }

func findBin(labDir string) string { return filepath.Join(findHome(labDir), ".local/bin") }

// createHome creates the trainee's directory, in which novatui finds the lab's cluster file.
func (s site) createHome() error {
	cluster, err := os.ReadFile(s.ClusterFile)
	if err != nil {
		return err
	}
	if err := writeFiles(findHome(s.Dir), map[string]string{filepath.Base(s.ClusterFile): string(cluster)}); err != nil {
		return err
	}
	return installNovatui(s.Dir)
}

// installNovatui makes this program, with some flags, the trainee's novatui.
func installNovatui(labDir string, flags ...string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("finding novatui: %w", err)
	}
	words := []string{remote.Quote(self)}
	for _, flag := range flags {
		words = append(words, remote.Quote(flag))
	}
	path := filepath.Join(findBin(labDir), "novatui")
	if err := writeFiles("", map[string]string{path: "#!/bin/sh\nexec " + strings.Join(words, " ") + " \"$@\"\n"}); err != nil {
		return err
	}
	return os.Chmod(path, 0o700) //nolint:gosec // It is a program.
}

// prepareCommand returns a command in the trainee's directory. Of the operator's environment it gets only PATH, so
// that no KUBECONFIG, VAULT_ADDR or SSH agent leads it to a real cluster. The lab's variable ends it with the lab.
func prepareCommand(ctx context.Context, labDir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...) //nolint:gosec // The programs are the lab's, or from PATH.
	cmd.Dir = findHome(labDir)
	cmd.Env = []string{"HOME=" + cmd.Dir, "PATH=" + findBin(labDir) + string(os.PathListSeparator) + os.Getenv("PATH"), control.EnvLab + "=" + labDir}
	return cmd
}

// terminalVariables are passed on to the shell.
var terminalVariables = []string{"TERM", "TERMINFO", "COLORTERM", "NO_COLOR", "LANG", "LC_ALL", "LC_CTYPE", "USER", "LOGNAME", "EDITOR"}

// PrepareShell returns the trainee's interactive shell. It reads no startup file, which could select a real cluster.
func PrepareShell(ctx context.Context, labDir string, env []string, lang string, noColor bool) (*exec.Cmd, error) {
	b, err := readBaseline(labDir)
	if err != nil {
		return nil, err
	}
	if err := installNovatui(labDir, "--lang", lang); err != nil {
		return nil, fmt.Errorf("preparing the shell: %w", err)
	}
	cmd := prepareCommand(ctx, labDir, "/bin/sh")
	if bash, err := exec.LookPath("bash"); err == nil {
		cmd = prepareCommand(ctx, labDir, bash, "--noprofile", "--norc")
	}
	cmd.Env = slices.Concat(cmd.Env, b.Env, []string{"PS1=drill$ ", "BASH_SILENCE_DEPRECATION_WARNING=1"})
	for _, variable := range env {
		if name, _, _ := strings.Cut(variable, "="); slices.Contains(terminalVariables, name) {
			cmd.Env = append(cmd.Env, variable)
		}
	}
	if noColor {
		cmd.Env = append(cmd.Env, "NO_COLOR=1")
	}
	return cmd, nil
}
