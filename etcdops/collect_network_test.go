package etcdops

import (
	"fmt"
	"testing"
)

func TestNetworkIsMeasuredOnlyForAMemberThatMayBeCutOff(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(n *NodeFacts)
		want   int
	}{
		{"healthy", func(*NodeFacts) {}, 0},
		{"a learner", func(n *NodeFacts) { n.Endpoint.Healthy, n.Endpoint.Learner = false, true }, 0},
		{"reads are denied", func(n *NodeFacts) { n.Endpoint.Healthy, n.Endpoint.Denied = false, true }, 0},
		{"stopped", func(n *NodeFacts) { n.Endpoint, n.Service.State = EndpointFacts{Asked: true}, ServiceStopped }, 0},
		{"unreachable", func(n *NodeFacts) { *n = NodeFacts{Node: n.Node} }, 0},
		{"no leader", func(n *NodeFacts) { n.Endpoint.Healthy, n.Endpoint.LeaderID = false, "" }, 3},
		{"no response", func(n *NodeFacts) { n.Endpoint = EndpointFacts{Asked: true} }, 3},
	} {
		var f Facts
		for i := 1; i <= 3; i++ {
			name := fmt.Sprint("n", i)
			f.Members = append(f.Members, Member{Node: name, PeerURLs: []string{fmt.Sprintf("https://10.0.0.%d:2380", i)}})
			f.Nodes = append(f.Nodes, NodeFacts{
				Node: name, Reachable: true, Service: ServiceFacts{State: ServiceRunning},
				Endpoint: EndpointFacts{Asked: true, Answers: true, Healthy: true, LeaderID: "a"},
			})
		}
		c.change(&f.Nodes[0])
		if got := listNetworkNodes(f, nil); len(got) != c.want {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}
