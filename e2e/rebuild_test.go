//go:build e2e && linux

package e2e_test

import (
	"errors"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/e2e/hosts"
	"github.com/novatui/novatui/e2e/suite"
)

// TestRebuildUnits rebuilds nodes whose etcd is a systemd unit: all of them, killed at every step, and then one beside
// the others. It rolls the last rebuild of all back. Only with NOVATUI_E2E_FULL=1.
func TestRebuildUnits(t *testing.T) {
	besideOthers(t)
	if !full {
		t.Skip("takes three minutes: NOVATUI_E2E_FULL=1")
	}
	h, ctx, dir := start(t, hosts.Options{EtcdUser: true}), t.Context(), t.TempDir()
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(exit int, args ...string) string {
		t.Helper()
		a := h.Novatui(ctx, nil, args...)
		out := string(a.Stdout) + string(a.Stderr)
		if t.Logf("$ novatui %s\n%s", strings.Join(args, " "), out); a.Exit != exit {
			t.Fatalf("exit status %d, want %d", a.Exit, exit)
		}
		return out
	}
	saved, err := h.Keys(ctx, "master-1")
	must(err)
	checkKeys := func() {
		t.Helper()
		must(h.Healthy(ctx))
		for _, node := range h.Nodes() {
			if keys, err := h.Keys(ctx, node); err != nil || !maps.Equal(keys, saved) {
				t.Fatalf("%s has %d of %d keys: %v", node, len(keys), len(saved), err)
			}
		}
	}
	rebuild := []string{"rebuild", dir, "--confirm", h.Cluster()}
	expect(0, "snapshot", "save", "--full", dir)
	snapshots, _ := filepath.Glob(dir + "/*.db")
	if out := expect(0, "rehearse", snapshots[0], "-o", "json"); !strings.Contains(out, `"enough": true`) {
		t.Error("the rehearsal does not call the backup enough")
	}
	expect(3, rebuild...) // The cluster is healthy.

	must(h.Reinstall(ctx, h.Nodes()...))
	expect(3, rebuild...) // Nobody confirms the new host keys.
	must(h.TrustHostKeys())
	plan := filepath.Join(t.TempDir(), "plan.json")
	expect(0, "plan", "rebuild", "--snapshot", dir, "--out", plan)
	t.Logf("killed at %v", suite.KillAgainAndAgain(t, h, plan))
	checkKeys()

	must(h.Reinstall(ctx, "master-2"), h.TrustHostKeys())
	expect(0, rebuild...)
	must(h.Reboot(ctx, h.Nodes()...))
	checkKeys()

	must(h.Reinstall(ctx, h.Nodes()...), h.TrustHostKeys())
	expect(0, rebuild...)
	journals := h.RunFiles("journal.jsonl")
	expect(0, "rollback", filepath.Base(filepath.Dir(journals[len(journals)-1])), "--confirm", h.Cluster(),
		"--override", "rollback-serving=rollback-serving "+h.Cluster(), "--override", "rollback-writes=rollback-writes "+h.Cluster())
	if out := expect(0, "diagnose"); !strings.Contains(out, "novatui plan rebuild") {
		t.Error("the nodes are not blank after the rollback")
	}
	expect(0, rebuild...)
	checkKeys()
}
