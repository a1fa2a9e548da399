package nodeops

import (
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

func TestMarkTwins(t *testing.T) {
	first, second := Member{ID: "a1"}, Member{ID: "b2"}
	installed := time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)
	old, young := etcddb.Kubernetes{UID: "old", Created: installed}, etcddb.Kubernetes{UID: "new", Created: installed.AddDate(1, 0, 0)}
	node := func(own Member, leader string, k etcddb.Kubernetes, members ...Member) NodeFacts {
		return NodeFacts{Endpoint: EndpointFacts{Answers: true, ClusterID: "c", MemberID: own.ID, LeaderID: leader, OwnMembers: members, Kubernetes: k}}
	}
	for name, c := range map[string]struct {
		nodes []NodeFacts
		want  string
	}{
		"bootstrapped again":          {[]NodeFacts{node(first, "a1", young, first), node(second, "b2", old, first, second)}, "c*c"},
		"beside a member after reset": {[]NodeFacts{node(first, "a1", young, first), node(second, "b2", old, second)}, "c*c"},
		"two members after a reset":   {[]NodeFacts{node(first, "a1", old, first), node(second, "b2", old, second)}, "cc"},
		"one cluster":                 {[]NodeFacts{node(first, "a1", old, first, second), node(second, "a1", old, first, second)}, "cc"},
		"a removal not yet noticed":   {[]NodeFacts{node(first, "a1", old, first), node(second, "a1", old, first, second)}, "cc"},
		"a single node":               {[]NodeFacts{node(first, "a1", old, first)}, "c"},
	} {
		for range 2 { // The second call must change nothing.
			MarkTwins(c.nodes)
		}
		got := ""
		for _, n := range c.nodes {
			got += n.Endpoint.ClusterID
		}
		if got != c.want {
			t.Errorf("%s: cluster IDs %q, want %q", name, got, c.want)
		}
	}
}
