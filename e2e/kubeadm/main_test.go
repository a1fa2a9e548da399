//go:build e2e && linux

// Package kubeadm_test breaks clusters that kubeadm has set up, compares what novatui claims with what
// kubectl and etcd's client observe, and repairs them by following the screen. What finds the truth
// shares no code with novatui.
//
//	ONLY=REGEX   run the situations whose names match
//	SLICE=N      run N of the situations that are marked quick, chosen by SEED (default 1)
//	NOVATUI=PATH test this binary instead of building one
//	CLUSTERS=N   run N situations at a time (default 2)
//	SCREENS=DIR  write each situation's screens and commands to a file there, as they happen
//	HOLD=DIR     leave the repairs to you: DIR gets a script for each cluster that opens the operator's shell
package kubeadm_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/novatui/novatui/e2e/hosts"
	"github.com/novatui/novatui/lab/labtest"
)

var (
	kit *hosts.Kit
	// binDir has the novatui under test, by that name.
	binDir string
)

func TestMain(m *testing.M) {
	hosts.Companion()
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, "e2e/kubeadm:", err)
		code = cmp.Or(code, 1)
	}
	os.Exit(code)
}

func run(m *testing.M) (code int, err error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	clusters, err := readNumber("CLUSTERS", 2)
	if err != nil {
		return 1, err
	}
	if binDir, err = os.MkdirTemp("", "novatui-kubeadm-"); err != nil {
		return 1, err
	}
	defer os.RemoveAll(binDir)
	if err := installProgram(ctx); err != nil {
		return 1, err
	}
	if kit, err = hosts.PrepareExtra(ctx, max(clusters, 1)); err != nil {
		return 1, err
	}
	release, err := kit.Guard()
	if err != nil {
		return 1, errors.Join(err, kit.Close())
	}
	done := make(chan int, 1)
	go func() { done <- m.Run() }()
	select {
	case code = <-done:
	case <-ctx.Done():
		code = 130
	}
	return code, errors.Join(kit.Close(), release())
}

// installProgram puts novatui and its agent into binDir. A given binary is copied, so that rebuilding it does not disturb the run.
func installProgram(ctx context.Context) error {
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

func readNumber(variable string, otherwise int) (int, error) {
	text := os.Getenv(variable)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%s=%s is not a number from 0 up", variable, text)
	}
	return n, nil
}
