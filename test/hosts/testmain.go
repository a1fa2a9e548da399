//go:build e2e && linux

package hosts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// RunTests is the TestMain of a package that uses up to so many places. Before the tests it calls ready with
// the kit and with a directory that has novatui: the binary that $NOVATUI names, or else a new build.
func RunTests(m *testing.M, places int, ready func(kit *Kit, binDir string)) {
	Companion()
	code, err := runTests(m, places, ready)
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e:", err)
		code = cmp.Or(code, 1)
	}
	os.Exit(code)
}

func runTests(m *testing.M, places int, ready func(*Kit, string)) (code int, err error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	binDir, err := os.MkdirTemp("", "novatui-e2e-")
	if err != nil {
		return 1, err
	}
	defer os.RemoveAll(binDir)
	if err := installProgram(ctx, binDir); err != nil {
		return 1, err
	}
	kit, err := PrepareExtra(ctx, places)
	if err != nil {
		return 1, err
	}
	release, err := kit.Guard()
	if err != nil {
		return 1, errors.Join(err, kit.Close())
	}
	ready(kit, binDir)
	done := make(chan int, 1)
	go func() { done <- m.Run() }()
	select {
	case code = <-done:
	case <-ctx.Done():
		return 130, nil // The guard takes the hosts down, once no test can start any.
	}
	return code, errors.Join(kit.Close(), release())
}

// installProgram puts novatui and its agent into binDir. A given binary is copied, so that rebuilding it does not disturb the run.
func installProgram(ctx context.Context, binDir string) error {
	path := filepath.Join(binDir, "novatui")
	command := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", path, "github.com/novatui/novatui/cmd/novatui")
	if given := os.Getenv("NOVATUI"); given != "" {
		command = exec.CommandContext(ctx, "cp", given, path)
	}
	command.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return labtest.BuildAgent(path)
}

// WriteShellScript writes a script that runs its arguments, or else a shell, where a command of Operate without
// arguments would run.
func WriteShellScript(path string, operate *exec.Cmd) error {
	words := []string{"env"}
	for _, word := range append(operate.Env[len(os.Environ()):], operate.Args...) {
		words = append(words, remote.Quote(word))
	}
	text := fmt.Sprintf("#!/bin/sh\ncd %s && exec %s \"${@:-bash}\"\n", remote.Quote(operate.Dir), strings.Join(words, " "))
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755))
}
