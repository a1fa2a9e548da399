package collect

import (
	"fmt"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestNetworkIsMeasuredOnlyForAMemberThatMayBeCutOff(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(n *nodeops.NodeFacts)
		want   int
	}{
		{"healthy", func(*nodeops.NodeFacts) {}, 0},
		{"a learner", func(n *nodeops.NodeFacts) { n.Endpoint.Healthy, n.Endpoint.Learner = false, true }, 0},
		{"reads are denied", func(n *nodeops.NodeFacts) { n.Endpoint.Healthy, n.Endpoint.Denied = false, true }, 0},
		{"stopped", func(n *nodeops.NodeFacts) {
			n.Endpoint, n.Service.State = nodeops.EndpointFacts{Asked: true}, nodeops.ServiceStopped
		}, 0},
		{"unreachable", func(n *nodeops.NodeFacts) { *n = nodeops.NodeFacts{Node: n.Node} }, 0},
		{"no leader", func(n *nodeops.NodeFacts) { n.Endpoint.Healthy, n.Endpoint.LeaderID = false, "" }, 3},
		{"no response", func(n *nodeops.NodeFacts) { n.Endpoint = nodeops.EndpointFacts{Asked: true} }, 3},
	} {
		var f etcdops.Facts
		for i := 1; i <= 3; i++ {
			name := fmt.Sprint("n", i)
			f.Members = append(f.Members, nodeops.Member{Node: name, PeerURLs: []string{fmt.Sprintf("https://10.0.0.%d:2380", i)}})
			f.Nodes = append(f.Nodes, nodeops.NodeFacts{
				Node: name, Reachable: true, Service: nodeops.ServiceFacts{State: nodeops.ServiceRunning},
				Endpoint: nodeops.EndpointFacts{Asked: true, Answers: true, Healthy: true, LeaderID: "a"},
			})
		}
		c.change(&f.Nodes[0])
		if got := listNetworkNodes(f, nil); len(got) != c.want {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}
