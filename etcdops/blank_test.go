package etcdops_test

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
)

func TestIsBlankWithPackagedUnit(t *testing.T) {
	set := func(name, value string) func(*etcdops.NodeFacts) {
		return func(n *etcdops.NodeFacts) { n.Env.Values[name] = value }
	}
	for name, c := range map[string]struct {
		change func(*etcdops.NodeFacts)
		// alone is the result for a cluster of this node, and several for one of three such nodes.
		alone, several bool
	}{
		"Debian's":              {func(*etcdops.NodeFacts) {}, true, true},
		"RHEL's":                {set("ETCD_LISTEN_CLIENT_URLS", "http://localhost:2379"), true, true},
		"peers":                 {set("ETCD_INITIAL_CLUSTER", "m1=https://10.0.0.1:2380"), false, false},
		"an address":            {set("ETCD_LISTEN_CLIENT_URLS", "http://localhost:2379,http://10.0.0.1:2379"), false, false},
		"a certificate":         {set("ETCD_CERT_FILE", "/etc/etcd/server.crt"), false, false},
		"an API server":         {func(n *etcdops.NodeFacts) { n.APIServer = etcdops.APIServerUnit }, false, false},
		"unreadable config":     {func(n *etcdops.NodeFacts) { n.Env.Error = "denied" }, false, false},
		"running":               {func(n *etcdops.NodeFacts) { n.Service.State = etcdops.ServiceRunning }, false, true},
		"data":                  {func(n *etcdops.NodeFacts) { n.WAL.HasWAL = true }, false, true},
		"data, and no env file": {func(n *etcdops.NodeFacts) { n.WAL.HasWAL, n.Env.Exists = true, false }, false, false},
		"unreadable data":       {func(n *etcdops.NodeFacts) { n.Data.Error = "denied" }, false, true},
		"a snapshot":            {func(n *etcdops.NodeFacts) { n.Snapshots = []etcdops.Snapshot{{Path: "/s.db"}} }, false, true},
	} {
		const dir = "/var/lib/etcd/default"
		n := etcdops.NodeFacts{
			Reachable: true, Platform: etcdops.PlatformSystemd, Service: etcdops.ServiceFacts{State: etcdops.ServiceStopped}, Data: etcdops.DirFacts{Path: dir},
			Env: etcdops.EnvFacts{Exists: true, Values: map[string]string{"ETCD_NAME": "m1", "ETCD_DATA_DIR": dir}},
		}
		c.change(&n)
		alone, several := etcdops.Facts{Nodes: []etcdops.NodeFacts{n}}.IsBlank(), etcdops.Facts{Nodes: []etcdops.NodeFacts{n, n, n}}.IsBlank()
		if alone != c.alone || several != c.several {
			t.Errorf("%s: blank alone %t, with others %t", name, alone, several)
		}
	}
}
