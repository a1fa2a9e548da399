package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestNodesForgotten: after a restore, and only then, nodes that have joined since the
// snapshot are named.
func TestNodesForgotten(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	f.Kubernetes.Nodes = []etcdops.Heartbeat{{Name: "w1"}, {Name: "w2"}}
	plan, err := Build(t.Context(), noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
	if err != nil {
		t.Fatal(err)
	}
	now := f
	now.Kubernetes.Nodes = f.Kubernetes.Nodes[:1]
	if got := opened(t, plan).NodesForgotten(now); len(got) != 1 || !strings.Contains(msg.New("en").S(got[0]), ": w2.") {
		t.Errorf("%v", got)
	}
	now.Nodes = slices.Clone(f.Nodes)
	besideAPI(&now)
	now.Nodes[0].Host.Hostname, now.Nodes[1].Host.Hostname = "W1", "m2"
	if got := opened(t, plan).NodesForgotten(now); len(got) != 1 || !strings.Contains(msg.New("en").S(got[0]), ": m2, w2.") {
		t.Errorf("with masters: %v", got)
	}
	now.Nodes = f.Nodes
	for _, now.Kubernetes.Nodes = range [][]etcdops.Heartbeat{nil, f.Kubernetes.Nodes} {
		if got := opened(t, plan).NodesForgotten(now); got != nil {
			t.Errorf("with %v: %v", now.Kubernetes.Nodes, got)
		}
	}
}
