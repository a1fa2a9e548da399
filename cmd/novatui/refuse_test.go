package main

import (
	"testing"

	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// TestStatusOfHostsThatRefuse: hosts that are silent are a failure, which may pass;
// hosts that let nobody in are a refusal.
func TestStatusOfHostsThatRefuse(t *testing.T) {
	for _, why := range remote.Failures {
		f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "a", ErrorKind: remote.FailureSilent}, {Node: "b", ErrorKind: why}}}
		want := 3
		if why.Silent() {
			want = 1
		}
		if got := exitStatus(t.Context(), runner.RequireReachable(f)); got != want {
			t.Errorf("%s: status %d, want %d", why, got, want)
		}
	}
}
