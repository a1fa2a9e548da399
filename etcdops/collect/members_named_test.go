package collect

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestMemberByName: a member whose settings have another peer URL than the cluster is no
// stranger, as long as more than its name says so.
func TestMemberByName(t *testing.T) {
	member := nodeops.Member{ID: "b", Name: "e2", PeerURLs: []string{"https://10.0.0.2:2380"}, ClientURLs: []string{"https://10.0.0.2:2379"}}
	settings := func(name, client string) nodeops.NodeFacts {
		return nodeops.NodeFacts{Node: "n2", Reachable: true, Env: etcdconf.EnvFacts{Values: map[string]string{
			"ETCD_NAME": name, "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.2:2999", "ETCD_ADVERTISE_CLIENT_URLS": client,
		}}}
	}
	answering := settings("e2", "https://lb:2379")
	answering.Endpoint = nodeops.EndpointFacts{Answers: true, MemberID: "b", ClusterID: "c"}
	behind := settings("e9", "https://lb:2379") // whoever answers there is another one
	behind.Endpoint = answering.Endpoint
	for name, c := range map[string]struct {
		n    nodeops.NodeFacts
		want string
	}{
		"it is down":                          {settings("e2", "https://10.0.0.2:2379"), "n2"},
		"it answers under its id":             {answering, "n2"},
		"a machine that was built anew":       {settings("e2", "https://10.0.0.7:2379"), ""},
		"another one at a shared address":     {behind, ""},
		"another name, the same address":      {settings("e9", "https://10.0.0.2:2379"), ""},
		"a node whose settings were not read": {nodeops.NodeFacts{Node: "n2", Reachable: true}, ""},
	} {
		first := nodeops.NodeFacts{Node: "n1", Reachable: true, Endpoint: nodeops.EndpointFacts{ClusterID: "c", Answers: true, MemberID: "a"}}
		f := etcdops.Facts{Nodes: []nodeops.NodeFacts{first, c.n}}
		mergeMembers(&f, map[string]answer{"n1": {confirmed: []nodeops.Member{member}}})
		if got := f.Members[0].Node; got != c.want {
			t.Errorf("%s: the member is on %q, want %q", name, got, c.want)
		}
	}
}

// TestExchangedMembers: members whose data directories were exchanged are where they run, and
// their answers are their own.
func TestExchangedMembers(t *testing.T) {
	url := func(i int, port string) string { return "https://10.0.0." + string(rune('0'+i)) + ":" + port }
	node := func(i int, id string) nodeops.NodeFacts {
		return nodeops.NodeFacts{Node: "n" + string(rune('0'+i)), Reachable: true, Env: etcdconf.EnvFacts{Values: map[string]string{
			"ETCD_NAME": "e" + string(rune('0'+i)), "ETCD_INITIAL_ADVERTISE_PEER_URLS": url(i, "2380"), "ETCD_ADVERTISE_CLIENT_URLS": url(i, "2379"),
		}}, Endpoint: nodeops.EndpointFacts{Answers: true, Healthy: true, ClusterID: "c", MemberID: id}}
	}
	// The name and the client URL of a member are those of its node now, its peer URL is not.
	list := []nodeops.Member{
		{ID: "b", Name: "e1", PeerURLs: []string{url(2, "2380")}, ClientURLs: []string{url(1, "2379")}},
		{ID: "a", Name: "e2", PeerURLs: []string{url(1, "2380")}, ClientURLs: []string{url(2, "2379")}},
		{ID: "x", Name: "e3", PeerURLs: []string{url(3, "2380")}, ClientURLs: []string{url(3, "2379")}},
	}
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{node(1, "b"), node(2, "a"), node(3, "x")}}
	mergeMembers(&f, map[string]answer{"n3": {confirmed: list}})
	dropForeignAnswers(&f)
	for i, want := range []string{"b", "a", "x"} {
		if m := f.Members[i]; m.ID != want || m.Node != f.Nodes[i].Node || !f.Nodes[i].Endpoint.Answers {
			t.Errorf("on %s is %s (%s), answers %t; want %s", f.Nodes[i].Node, m.ID, m.Node, f.Nodes[i].Endpoint.Answers, want)
		}
	}
	// A copy of one directory on another node makes no exchange: two run as one member.
	f = etcdops.Facts{Nodes: []nodeops.NodeFacts{node(1, "b"), node(2, "b"), node(3, "x")}}
	list[1] = nodeops.Member{ID: "a", Name: "e1", PeerURLs: []string{url(1, "2380")}, ClientURLs: []string{url(1, "2379")}}
	mergeMembers(&f, map[string]answer{"n3": {confirmed: list}})
	if f.Members[0].ID != "a" || f.Members[1].ID != "b" {
		t.Errorf("a copy: %+v", f.Members)
	}
}
