package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestScriptRepairs: the script of a rejoin repairs a real cluster of static pods. One that is stopped half-way
// says what it leaves, and the next one goes on there.
func TestScriptRepairs(t *testing.T) {
	labtest.OnlyMore(t)
	l, err := lab.Up(t.Context(), lab.Options{OwnedByCaller: true, Program: binary, Platform: "kubeadm"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Down(context.Background()); err != nil {
			t.Error(err)
		}
	})
	if err := l.Break(t.Context(), "corrupt-db", "master-2"); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	out, said, status := invoke(t, dir, dir, "plan", "rejoin", "--node", "master-2", "--cluster", l.ClusterFile(), "-o", "script")
	if status != exitDone {
		t.Fatalf("exit status %d\n%s", status, said)
	}
	run := func(text string) (string, error) {
		file := filepath.Join(dir, "rejoin.sh")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), "sh", file).CombinedOutput()
		return string(out), err
	}
	half, err := run(strings.Replace(out, "\nadd_master_2() {", "\nadd_master_2() { give_up enough;", 1))
	if err == nil || !strings.Contains(half, "master-2: etcd is stopped") || !strings.Contains(half, "master-2: etcd is blocked from starting") {
		t.Fatalf("stopped half-way: %v\n%s", err, half)
	}
	if rest, err := run(out); err != nil || strings.Contains(rest, "Stop etcd") {
		t.Fatalf("the next one: %v\n%s", err, rest)
	}
	if out, _, _ := invoke(t, dir, dir, "diagnose", "--cluster", l.ClusterFile()); !strings.Contains(out, "All 3 members are healthy") {
		t.Errorf("afterwards:\n%s", out)
	}
}
