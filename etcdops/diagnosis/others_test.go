package diagnosis

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// only keeps some nodes of a cluster, as if nobody had named the others.
func only(f *etcdops.Facts, nodes ...string) {
	f.Nodes = slices.DeleteFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return !slices.Contains(nodes, n.Node) })
	for i, m := range f.Members {
		if !slices.Contains(nodes, m.Node) {
			f.Members[i].Node = ""
		}
	}
}

// fromSettings makes the membership what the settings say, as where no etcd answers.
func fromSettings(f *etcdops.Facts, members ...int) {
	all := f.Members
	f.Members, f.MembersFrom = nil, etcdops.FromEnv
	var list []string
	for _, i := range members {
		all[i-1].ID = ""
		f.Members = append(f.Members, all[i-1])
		list = append(list, all[i-1].Name+"="+all[i-1].PeerURLs[0])
	}
	for i := range f.Nodes {
		f.Nodes[i].Env.Values["ETCD_INITIAL_CLUSTER"] = strings.Join(list, ",")
	}
}

// realLog is what a member of three wrote, whose peers have addresses of their own.
func realLog(t *testing.T, n *nodeops.NodeFacts) {
	t.Helper()
	b, err := os.ReadFile("testdata/cert-expired.log")
	if err != nil {
		t.Fatal(err)
	}
	for i, port := range []string{"43437", "33515", "46129"} { // itself, and its peers
		b = []byte(strings.ReplaceAll(string(b), "127.0.0.1:"+port, fmt.Sprintf("10.0.0.%d:2380", i+1)))
	}
	journal(n, 1001, strings.Split(strings.TrimSpace(string(b)), "\n")...)
}

const (
	saysAdded   = `{"level":"info","ts":"2026-11-03T14:00:00Z","caller":"membership/cluster.go:421","msg":"added member","cluster-id":"dae05cd826ec589","local-member-id":"a001","added-peer-id":"a009","added-peer-peer-urls":["https://10.0.0.9:2380"],"added-peer-is-learner":false}`
	saysGone    = `{"level":"info","ts":"2026-11-03T14:00:00Z","caller":"membership/cluster.go:472","msg":"removed member","cluster-id":"dae05cd826ec589","local-member-id":"a001","removed-remote-peer-id":"a009","removed-remote-peer-urls":["https://10.0.0.9:2380"]}`
	saysRefused = `{"level":"warn","ts":"2026-11-03T14:00:00Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"a008","rtt":"0s","error":"dial tcp 10.0.0.8:2380: connect: connection refused"}`
	saysOld     = `2020-03-11 09:12:01.164153 W | rafthttp: health check for peer 91bc3c398fb3c146 could not connect: dial tcp [fd00::7]:2380: i/o timeout`
)

// TestFindOthers: from what some nodes tell, the members on the others are found, with
// their source, and none that runs on a given node.
func TestFindOthers(t *testing.T) {
	kubeadm := func(f *etcdops.Facts) {
		for i := range f.Nodes {
			f.Nodes[i].Platform = nodeops.PlatformKubeadm
		}
	}
	for _, c := range []struct {
		name    string
		n       int
		set     func(t *testing.T, f *etcdops.Facts)
		aliases map[string][]string
		want    string // of each: name, hosts, source, node
		open    bool
		left    string
	}{
		{name: "all are given", n: 3, set: func(*testing.T, *etcdops.Facts) {}},
		{name: "etcd tells", n: 3, set: func(_ *testing.T, f *etcdops.Facts) { only(f, "master-1") },
			want: "etcd2 10.0.0.2 linearizable , etcd3 10.0.0.3 linearizable "},
		{name: "the settings tell", n: 3, set: func(_ *testing.T, f *etcdops.Facts) {
			stopped(f, 2)
			only(f, "master-2")
			fromSettings(f, 1, 2, 3)
		}, want: "etcd1 10.0.0.1 env master-2, etcd3 10.0.0.3 env master-2"},
		{name: "the first of kubeadm names itself alone", n: 3, set: func(_ *testing.T, f *etcdops.Facts) {
			only(f, "master-1")
			fromSettings(f, 1)
			kubeadm(f)
		}, open: true},
		{name: "its log names its peers", n: 3, set: func(t *testing.T, f *etcdops.Facts) {
			only(f, "master-1")
			fromSettings(f, 1)
			kubeadm(f)
			realLog(t, &f.Nodes[0])
		}, want: " 10.0.0.2 log master-1,  10.0.0.3 log master-1", open: true},
		{name: "the second of kubeadm knows the first, and the third from its log", n: 3, set: func(t *testing.T, f *etcdops.Facts) {
			only(f, "master-1")
			fromSettings(f, 1, 2)
			kubeadm(f)
			realLog(t, &f.Nodes[0])
		}, want: "etcd2 10.0.0.2 env master-1,  10.0.0.3 log master-1", open: true},
		{name: "peers that were removed are none", n: 1, set: func(_ *testing.T, f *etcdops.Facts) {
			fromSettings(f, 1)
			kubeadm(f)
			journal(&f.Nodes[0], 1001, saysAdded, saysRefused, saysOld, saysGone)
		}, want: " 10.0.0.8 log master-1,  fd00::7 log master-1", open: true},
		{name: "a given node that is silent, by its name in DNS", n: 3, set: func(_ *testing.T, f *etcdops.Facts) {
			only(f, "master-1", "master-2")
			f.Members[1].Node = ""
			f.Nodes[1] = nodeops.NodeFacts{Node: "m2", Address: "m2"}
		}, aliases: map[string][]string{"m2": {"10.0.0.2"}}, want: "etcd3 10.0.0.3 linearizable "},
		{name: "one that nothing tells apart", n: 3, set: func(_ *testing.T, f *etcdops.Facts) {
			only(f, "master-1", "master-2")
			f.Members[1].Node = ""
			f.Nodes[1] = nodeops.NodeFacts{Node: "m2", Address: "m2"}
		}, want: "etcd2 10.0.0.2 linearizable , etcd3 10.0.0.3 linearizable ", left: "m2"},
		{name: "as many silent nodes as members that are left", n: 3, set: func(_ *testing.T, f *etcdops.Facts) {
			only(f, "master-1")
			fromSettings(f, 1, 2, 3)
			f.Nodes = append(f.Nodes, nodeops.NodeFacts{Node: "a", Address: "a"}, nodeops.NodeFacts{Node: "b", Address: "b"})
		}},
		{name: "loopback is nobody's name", n: 2, set: func(_ *testing.T, f *etcdops.Facts) {
			only(f, "master-1")
			f.Nodes[0].Address, f.Members[1].PeerURLs = "127.0.0.1", []string{"https://127.0.0.1:2381"}
		}, want: "etcd2 127.0.0.1 linearizable "},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := cluster(c.n)
			c.set(t, &f)
			o := FindOthers(f, c.aliases)
			var got []string
			for _, m := range o.Found {
				got = append(got, fmt.Sprintf("%s %s %s %s", m.Name, strings.Join(m.Hosts, " "), m.From, m.Node))
			}
			if g := strings.Join(got, ", "); g != c.want || o.Open != c.open || strings.Join(o.Unplaced, " ") != c.left {
				t.Errorf("got  %q open=%t unplaced=%v\nwant %q open=%t unplaced=%s", g, o.Open, o.Unplaced, c.want, c.open, c.left)
			}
		})
	}
}

// TestBehind: a node that was named by an address of its own is no other machine; one behind
// a wandering address is listed by its own.
func TestBehind(t *testing.T) {
	n := cluster(3).Nodes[0]
	for address, own := range map[string]bool{
		"10.0.0.1": true, "master-1": true, "master-1.example.com": true,
		"10.0.0.100": false, "api.example.com": false,
	} {
		n.Address = address
		o, ok := Behind(n)
		if ok == own || ok && (o.Name != "etcd1" || o.Hosts[0] != "10.0.0.1") {
			t.Errorf("%s: %+v, %t", address, o, ok)
		}
	}
}
