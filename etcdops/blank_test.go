package etcdops_test

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

func TestIsBlankWithPackagedUnit(t *testing.T) {
	set := func(name, value string) func(*nodeops.NodeFacts) {
		return func(n *nodeops.NodeFacts) { n.Env.Values[name] = value }
	}
	for name, c := range map[string]struct {
		change func(*nodeops.NodeFacts)
		// alone is the result for a cluster of this node, and several for one of three such nodes.
		alone, several bool
	}{
		"Debian's":              {func(*nodeops.NodeFacts) {}, true, true},
		"RHEL's":                {set("ETCD_LISTEN_CLIENT_URLS", "http://localhost:2379"), true, true},
		"peers":                 {set("ETCD_INITIAL_CLUSTER", "m1=https://10.0.0.1:2380"), false, false},
		"an address":            {set("ETCD_LISTEN_CLIENT_URLS", "http://localhost:2379,http://10.0.0.1:2379"), false, false},
		"a certificate":         {set("ETCD_CERT_FILE", "/etc/etcd/server.crt"), false, false},
		"an API server":         {func(n *nodeops.NodeFacts) { n.APIServer = nodeops.APIServerUnit }, false, false},
		"unreadable config":     {func(n *nodeops.NodeFacts) { n.Env.Error = "denied" }, false, false},
		"running":               {func(n *nodeops.NodeFacts) { n.Service.State = nodeops.ServiceRunning }, false, true},
		"data":                  {func(n *nodeops.NodeFacts) { n.WAL.HasWAL = true }, false, true},
		"data, and no env file": {func(n *nodeops.NodeFacts) { n.WAL.HasWAL, n.Env.Exists = true, false }, false, false},
		"unreadable data":       {func(n *nodeops.NodeFacts) { n.Data.Error = "denied" }, false, true},
		"a snapshot":            {func(n *nodeops.NodeFacts) { n.Snapshots = []nodeops.Snapshot{{Path: "/s.db"}} }, false, true},
	} {
		const dir = "/var/lib/etcd/default"
		n := nodeops.NodeFacts{
			Reachable: true, Platform: nodeops.PlatformSystemd, Service: nodeops.ServiceFacts{State: nodeops.ServiceStopped}, Data: nodeops.DirFacts{Path: dir},
			Env: etcdconf.EnvFacts{Exists: true, Values: map[string]string{"ETCD_NAME": "m1", "ETCD_DATA_DIR": dir}},
		}
		c.change(&n)
		alone, several := etcdops.Facts{Nodes: []nodeops.NodeFacts{n}}.IsBlank(), etcdops.Facts{Nodes: []nodeops.NodeFacts{n, n, n}}.IsBlank()
		if alone != c.alone || several != c.several {
			t.Errorf("%s: blank alone %t, with others %t", name, alone, several)
		}
	}
}
