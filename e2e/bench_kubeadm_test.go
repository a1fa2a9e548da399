//go:build e2e && linux

package e2e_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/e2e/hosts"
	"github.com/novatui/novatui/e2e/suite"
	"github.com/novatui/novatui/remote"
)

const (
	targetScript  = 1.3
	benchSnapshot = "/root/snapshot.db"
)

//go:embed testdata/restore-kubeadm.sh
var restoreKubeadm string

// BenchmarkRestoreKubeadm restores etcd in static pods, in turn by novatui's apply and by a shell script without any
// guard or proof, each until all API servers are ready. Kubelets take very different times, so the rounds are added up.
func BenchmarkRestoreKubeadm(b *testing.B) {
	var ours, theirs time.Duration
	for b.Loop() {
		ours += restoredInPods(b, applyInPods)
		theirs += restoredInPods(b, scriptInPods)
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "restore-s")
	b.ReportMetric(theirs.Seconds()/float64(b.N), "script-s")
	b.ReportMetric(0, "ns/op")
	b.Log(verdict("restore/script", ours.Seconds()/theirs.Seconds(), targetScript))
}

// restoredInPods takes the time of one restore on fresh hosts, and checks it.
func restoredInPods(b *testing.B, restore func(*testing.B, *hosts.Hosts) spent) time.Duration {
	b.Helper()
	h := start(b, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	before, err := h.Keys(b.Context(), "master-1")
	if err := errors.Join(err, h.SaveSnapshot(b.Context(), "master-1", benchSnapshot)); err != nil {
		b.Fatal(err)
	}
	took := restore(b, h).took
	suite.Case{}.Proved(b, h, before)
	return took
}

func applyInPods(b *testing.B, h *hosts.Hosts) spent {
	run := func(args ...string) suite.Answer { return h.Novatui(b.Context(), nil, args...) }
	plan := filepath.Join(b.TempDir(), "plan.json")
	a, typed := suite.Typing([]string{"plan", "restore", "--snapshot", "master-1:" + benchSnapshot, "--out", plan}, run)
	if a.Exit != done {
		b.Fatalf("plan: exit %d\n%s", a.Exit, a.Stderr)
	}
	ended, began := clocked(b, h), time.Now()
	a = run(append([]string{"apply", plan, "--confirm", h.Cluster(), "-o", "json"}, typed...)...)
	if a.Exit != done {
		b.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
	}
	detail("where the time of apply went: from, to and how long in seconds\n%s", timeline(b, began, a.Stdout))
	return ended()
}

func scriptInPods(b *testing.B, h *hosts.Hosts) spent {
	ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
	defer cancel()
	snapshot, err := os.ReadFile(h.Path("master-1", benchSnapshot))
	if err != nil {
		b.Fatal(err)
	}
	var members []string
	for _, node := range h.Nodes() {
		members = append(members, node+"=https://"+h.Address(node)+":2380")
	}
	ended := clocked(b, h)
	stages := func(names ...string) {
		for _, name := range names {
			onAll(b, h, func(i int, node string) error {
				_, err := overSSH(ctx, h, node, restoreKubeadm+strings.Join([]string{name, benchSnapshot, members[i], strings.Join(members, ",")}, " "))
				return err
			})
			detail("script: %s after %.1f s", name, ended().took.Seconds())
		}
	}
	onAll(b, h, func(_ int, node string) error { return os.WriteFile(h.Path(node, benchSnapshot), snapshot, 0o600) })
	stages("take_tool", "api_off", "etcd_off", "restore", "etcd_on")
	if err := h.Answers(ctx); err != nil {
		b.Fatal(err)
	}
	stages("api_on")
	if err := h.Healthy(ctx); err != nil {
		b.Fatal(err)
	}
	return ended()
}

// onAll does something on all nodes at once.
func onAll(b *testing.B, h *hosts.Hosts, do func(i int, node string) error) {
	b.Helper()
	if err := errors.Join(remote.Each(h.Nodes(), do)...); err != nil {
		b.Fatal(err)
	}
}

// overSSH runs a command as an operator does without novatui.
func overSSH(ctx context.Context, h *hosts.Hosts, node, command string) ([]byte, error) {
	out, err := h.Operate(ctx, "ssh", "-q", "-F", "none", "-i", "id_ed25519", "-o", "UserKnownHostsFile=known_hosts",
		"-o", "IdentitiesOnly=yes", "root@"+h.Address(node), command).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", node, err, out)
	}
	return out, err
}
