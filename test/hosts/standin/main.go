//go:build e2e && linux

// Standin imitates k3s, rke2 or k0s, by the name it is started under, around real etcd and a real kube-apiserver.
//
// It follows the vendors' source in files, flags, messages, exit statuses and refusals, and shares no code with
// novatui, so that it can contradict it. It differs from the real programs in these ways:
//
//   - etcd is the upstream release of go.mod, not the vendors' build.
//   - There is no controller manager, scheduler or workload. Their leases and the Node objects are written directly.
//   - K3s runs the API server as a child, under a name that hides it, and not in its own process.
//   - RKE2's kubelet runs static pods only, and rke2 writes the tombstone for etcd.
//   - With SQLite or an external database there are the files, but no Kubernetes.
//   - It polls every second where the vendors wait 5 or 15, and it has no S3 and no scheduled snapshots.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// embedded has the programs that the vendors pack into their binary or their images.
const embedded = "/usr/libexec/standin"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	name, args := filepath.Base(os.Args[0]), os.Args[1:]
	if hidden, ok := os.LookupEnv(hiddenArgs); ok {
		name, _, _ = strings.Cut(name, " ")
		args = strings.Split(hidden, "\n")
	}
	switch name {
	case "k0s":
		timeFormat = time.DateTime
		if err := runK0s(ctx, args); err != nil && ctx.Err() == nil {
			fmt.Fprintln(os.Stderr, "Error:", err)
			os.Exit(1)
		}
	case "kubectl": // K3s's installer links it
		name, args = "k3s", append([]string{"kubectl"}, args...)
		fallthrough
	default:
		if err := runRancher(ctx, name, args); err != nil && ctx.Err() == nil {
			fatalf("Error: %v", err)
		}
	}
}

var timeFormat = time.RFC3339

// logLine writes a line as logrus does.
func logLine(level, text, fields string) {
	fmt.Fprintf(os.Stderr, "time=%q level=%s msg=%q%s\n", time.Now().Format(timeFormat), level, text, fields)
}

func infof(format string, args ...any)  { logLine("info", fmt.Sprintf(format, args...), "") }
func warnf(format string, args ...any)  { logLine("warning", fmt.Sprintf(format, args...), "") }
func errorf(format string, args ...any) { logLine("error", fmt.Sprintf(format, args...), "") }

func fatalf(format string, args ...any) {
	logLine("fatal", fmt.Sprintf(format, args...), "")
	os.Exit(1)
}

// check ends the program after an error for which the vendors' wording does not matter.
func check(err error) {
	if err != nil {
		fatalf("Error: %v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// retry calls try until it succeeds or ctx ends. It logs the failures after label, if there is one, every 5 s.
func retry(ctx context.Context, label string, try func(context.Context) error) error {
	var logged time.Time
	for {
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second)
		err := try(attempt)
		cancel()
		if err == nil {
			return nil
		}
		if label != "" && time.Since(logged) > 5*time.Second {
			infof("%s: %v", label, err)
			logged = time.Now()
		}
		if !pause(ctx, 300*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// repeat calls work every second until ctx ends. The next round makes up for an error.
func repeat(ctx context.Context, work func(context.Context) error) {
	for ok := true; ok; ok = pause(ctx, time.Second) {
		round, cancel := context.WithTimeout(ctx, 15*time.Second)
		_ = work(round)
		cancel()
	}
}

// pause reports whether the time passed before ctx ended.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
