package collect

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestCopiesOfAnotherEtcd: of two etcd on a machine each has its own copies, also from before a new address,
// and all of which nobody knows whose they are.
func TestCopiesOfAnotherEtcd(t *testing.T) {
	found := func() []etcdops.Copy {
		return []etcdops.Copy{
			{Copy: etcddb.Copy{Path: "/now", PeerURLs: []string{"https://10.0.0.1:2380"}}},
			{Copy: etcddb.Copy{Path: "/moved", PeerURLs: []string{"https://192.168.0.1:2380"}}},
			{Copy: etcddb.Copy{Path: "/unread.gz", Condition: etcddb.Unread}},
			{Copy: etcddb.Copy{Path: "/events", PeerURLs: []string{"https://10.0.0.1:2382"}}},
		}
	}
	n := nodeops.NodeFacts{Env: etcdconf.EnvFacts{Values: map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.1:2380"}}}
	for others, want := range map[string][]string{"": {"/now", "/moved", "/unread.gz", "/events"}, "etcd-events.service": {"/now", "/moved", "/unread.gz"}} {
		n.OtherEtcd = nil
		if others != "" {
			n.OtherEtcd = []string{others}
		}
		var got []string
		for _, c := range ofThisEtcd(etcdops.Facts{}, n, found()) {
			got = append(got, c.Path)
		}
		if !slices.Equal(got, want) {
			t.Errorf("beside %q: %v, want %v", others, got, want)
		}
	}
}
