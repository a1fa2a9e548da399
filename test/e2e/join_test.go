//go:build e2e && linux

package e2e_test

import (
	"context"
	"slices"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestTwoLostForGood: of five members two are lost with their machines, and two new machines of
// other names and addresses take their places. Meanwhile the cluster serves: whoever writes waits
// five seconds at most, and nothing that was acknowledged is lost.
func TestTwoLostForGood(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{Nodes: 5, Spare: 2, EtcdUser: true})
	left, lost, fresh := h.Nodes()[:3], h.Nodes()[3:], []string{"master-6", "master-7"}
	written := beside(t, h, left, func() { replaced(t, h, lost, fresh) })
	var healthy []string
	for _, m := range suite.Diagnose(t, h).Members {
		if m.Healthy {
			healthy = append(healthy, m.Node)
		}
	}
	want := slices.Concat(left, fresh)
	if !slices.Equal(slices.Sorted(slices.Values(healthy)), want) {
		t.Errorf("healthy are %v, want %v", healthy, want)
	}
	suite.Kept(t, h, want, written)
	// What was enabled comes back after a power cut.
	if err := h.PowerCut(fresh[0]); err != nil {
		t.Fatal(err)
	}
	if err := h.Boot(t.Context(), fresh[0]); err != nil {
		t.Fatal(err)
	}
	_, _ = h.Exec(t.Context(), fresh[0], "systemctl", "is-system-running", "--wait")
	if state, err := h.State(t.Context(), fresh[0]); state != "active" && state != "activating" {
		t.Errorf("after a power cut etcd on %s is %s, %v", fresh[0], state, err)
	}
}

// replaced has the power of some machines fail for good, and others take their places.
func replaced(t *testing.T, h *hosts.Hosts, lost, fresh []string) {
	t.Helper()
	if err := h.PowerCut(lost...); err != nil {
		t.Fatal(err)
	}
	for _, node := range lost { // its address would still answer: "nobody listens on that port"
		if err := h.Network.CableOut(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	}
	for i, node := range fresh {
		gone := "gone:" + lost[i] + "=" + lost[i] + " is gone"
		file := t.TempDir() + "/plan.json"
		novatui(t, h, "plan", "join", "--node", node, "--gone", lost[i], "--override", gone, "--out", file)
		novatui(t, h, "apply", file, "--confirm", h.Cluster(), "--override", gone)
	}
}

// novatui is a call of novatui that must end well.
func novatui(t *testing.T, h *hosts.Hosts, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*suite.Limit)
	defer cancel()
	if a := h.Novatui(ctx, nil, args...); a.Exit != 0 {
		t.Fatalf("novatui %v: exit %d\n%s\n%s", args, a.Exit, a.Stdout[max(0, len(a.Stdout)-6000):], a.Stderr)
	}
}
