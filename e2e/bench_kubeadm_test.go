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
	"github.com/novatui/novatui/internal/testkit"
	"github.com/novatui/novatui/remote"
)

const (
	targetScript  = 1.0
	benchSnapshot = "/root/snapshot.db"
)

//go:embed testdata/repair-kubeadm.sh
var repairKubeadm string

// contender repairs the hosts, and returns how long that took until all API servers were ready.
type contender func(*testing.B, *hosts.Hosts) time.Duration

// BenchmarkKubeadm repairs etcd in static pods, in turn by novatui's apply and by a shell script without any guard or
// proof.
func BenchmarkKubeadm(b *testing.B) {
	b.Run("restore", func(b *testing.B) {
		save := func(h *hosts.Hosts) error { return h.SaveSnapshot(b.Context(), "master-1", benchSnapshot) }
		compareInPods(b, save, applyInPods("restore", "--snapshot", "master-1:"+benchSnapshot), restoreByScript)
	})
	b.Run("rejoin", func(b *testing.B) {
		corrupt := func(h *hosts.Hosts) error { return h.Break(b.Context(), "corrupt-db", "master-2") }
		compareInPods(b, corrupt, applyInPods("rejoin", "--node", "master-2"), rejoinByScript)
	})
}

// compareInPods gives each contender fresh hosts in every round, and checks what it leaves.
func compareInPods(b *testing.B, prepare func(*hosts.Hosts) error, novatui, script contender) {
	b.Helper()
	measure := func(repair contender) time.Duration {
		h := start(b, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
		before, err := h.Keys(b.Context(), "master-1")
		testkit.Must(b, err, prepare(h))
		took := repair(b, h)
		suite.Case{}.Proved(b, h, before)
		return took
	}
	var ours, theirs testkit.Rounds
	for b.Loop() {
		ours = append(ours, measure(novatui))
		theirs = append(theirs, measure(script))
	}
	testkit.ReportAgainst(b, "ratio", ours.Report(b, "apply")/theirs.Report(b, "script"), targetScript)
}

func applyInPods(planArgs ...string) contender {
	return func(b *testing.B, h *hosts.Hosts) time.Duration {
		b.Helper()
		run := func(args ...string) suite.Answer { return h.Novatui(b.Context(), nil, args...) }
		plan := filepath.Join(b.TempDir(), "plan.json")
		a, typed := suite.Typing(append([]string{"plan", "--out", plan}, planArgs...), run)
		if a.Exit != done {
			b.Fatalf("plan: exit %d\n%s", a.Exit, a.Stderr)
		}
		ended, began := clocked(b, h), time.Now()
		a = run(append([]string{"apply", plan, "--confirm", h.Cluster(), "-o", "json"}, typed...)...)
		if a.Exit != done {
			b.Fatalf("apply: exit %d\n%s", a.Exit, a.Stderr)
		}
		detail("where the time of apply went: from, to and how long in seconds\n%s", timeline(b, began, a.Stdout))
		testkit.Must(b, h.Healthy(b.Context()))
		return ended().took
	}
}

func rejoinByScript(b *testing.B, h *hosts.Hosts) time.Duration {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
	defer cancel()
	ended, peerURL := clocked(b, h), "https://"+h.Address("master-2")+":2380"
	run := func(node string, words ...string) string {
		out, err := overSSH(ctx, h, node, repairKubeadm+strings.Join(words, " "))
		testkit.Must(b, err)
		detail("script: %s after %.1f s", words[0], ended().took.Seconds())
		return strings.TrimSpace(string(out))
	}
	run("master-2", "etcd_off")
	id, initialCluster, _ := strings.Cut(run("master-1", "add_again", "master-2", peerURL), " ")
	run("master-2", "join", initialCluster)
	run("master-1", "promote", id)
	testkit.Must(b, h.Healthy(ctx))
	return ended().took
}

func restoreByScript(b *testing.B, h *hosts.Hosts) time.Duration {
	b.Helper()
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
				_, err := overSSH(ctx, h, node, repairKubeadm+strings.Join([]string{name, benchSnapshot, members[i], strings.Join(members, ",")}, " "))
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
	return ended().took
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
