package workflows

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

func joinOf(node string, gone ...string) planning.Request {
	r := planning.Request{Procedure: nodeops.ProcedureJoin, Nodes: []string{node}, Gone: gone, Overrides: map[string]string{}}
	for _, host := range gone {
		r.Overrides[guard.GoneID+":"+host] = guard.GonePhrase(host)
	}
	return r
}

// bare makes a node a machine without etcd. Its member, if it had one, stays listed.
func bare(f *etcdops.Facts, v *etcdops.Verdict, i int) {
	n := &f.Nodes[i]
	*n = nodeops.NodeFacts{
		Node: n.Node, Address: n.Address, Reachable: true, Platform: nodeops.PlatformNone,
		Host:    nodeops.HostFacts{MachineID: "new " + n.Node, BootID: "new " + n.Node, Hostname: n.Node},
		Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceStopped, Active: "inactive", Sub: "dead", Missing: true},
		Env:     etcdconf.EnvFacts{Path: "/etc/etcd.env"},
		Data:    nodeops.DirFacts{Path: "/var/lib/etcd/data", FreeBytes: 100 << 30, FreeInodes: -1},
	}
	*v = diagnosis.Diagnose(*f)
}

// spare makes the last node a machine that never was a member.
func spare(f *etcdops.Facts, v *etcdops.Verdict) {
	last := len(f.Members) - 1
	f.Members = f.Members[:last]
	setUpWhole(f)
	bare(f, v, last)
}

// setUpWhole gives the nodes certificates, and the last but one the authority's key.
func setUpWhole(f *etcdops.Facts) {
	begin := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range f.Nodes {
		n := &f.Nodes[i]
		own := fmt.Sprintf("/etc/ssl/member-%s", n.Node)
		for name, value := range map[string]string{
			"ETCD_TRUSTED_CA_FILE": "/etc/ssl/ca.pem", "ETCD_CERT_FILE": own + ".pem", "ETCD_KEY_FILE": own + "-key.pem",
			"ETCD_PEER_TRUSTED_CA_FILE": "/etc/ssl/ca.pem", "ETCD_PEER_CERT_FILE": own + ".pem", "ETCD_PEER_KEY_FILE": own + "-key.pem",
		} {
			n.Env.Values[name] = value
		}
		n.Versions.EtcdPath, n.Versions.EtcdctlPath, n.Versions.EtcdutlPath = "/opt/etcd/etcd", "/opt/etcd/etcdctl", "/opt/etcd/etcdutl"
		n.Service.User, n.Platform = "etcd", nodeops.PlatformSystemd
		for _, use := range []string{"server", "peer"} {
			n.Certs = append(n.Certs, nodeops.CertFacts{
				Use: use, Path: own + ".pem", Key: own + "-key.pem", Name: []string{"CN=etcd-member-" + n.Node}, SANs: []string{"localhost", n.Node, n.Address},
				Usages: []string{"server", "client"}, NotBefore: begin, NotAfter: begin.AddDate(2, 0, 0),
			})
		}
		for _, use := range []string{"ca", "peer-ca", "client-ca"} {
			n.Certs = append(n.Certs, nodeops.CertFacts{Use: use, Path: "/etc/ssl/ca.pem", KeyIDs: []string{"k"}, NotBefore: begin, NotAfter: begin.AddDate(10, 0, 0)})
		}
	}
	f.Nodes[len(f.Nodes)-2].Authorities = []nodeops.AuthorityFacts{{Key: "/etc/ssl/ca-key.pem", ID: "k", CA: "/etc/ssl/ca.pem", N: 1, NotAfter: begin.AddDate(10, 0, 0)}}
}

// lostAndSpare: of five members one is lost for good, and there is a new machine.
func lostAndSpare(f *etcdops.Facts, v *etcdops.Verdict) {
	spare(f, v)
	n := &f.Nodes[2]
	*n = nodeops.NodeFacts{Node: n.Node, Address: n.Address, ErrorKind: "unreachable", Error: "no route to host"}
	*v = diagnosis.Diagnose(*f)
}

// TestJoinRefused: what stands in the way of a new member is named before anything is done.
func TestJoinRefused(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*etcdops.Facts)
		guard string
		says  string
	}{
		{"nothing", func(*etcdops.Facts) {}, "", ""},
		{"kubeadm without a healthy control plane", func(f *etcdops.Facts) {
			f.Config.Platform = "kubeadm"
			for i := range f.Nodes[:3] {
				f.Nodes[i].Platform = nodeops.PlatformKubeadm
			}
			f.Nodes[3].Host.Kubeadm = "/usr/bin/kubeadm"
			f.ControlPlane.Nodes = []controlplane.Node{{Name: "master-4", Kubelet: controlplane.Unit{Name: "kubelet.service", Active: "inactive"}}}
		}, "join-platform", "kubeadm token create --print-join-command"},
		{"data", func(f *etcdops.Facts) {
			f.Nodes[3].Data.Exists, f.Nodes[3].Data.HasMember = true, true
		}, "no-etcd", "use rejoin"},
		{"something else's data", func(f *etcdops.Facts) { f.Nodes[3].Data.Exists = true }, "no-etcd", "/var/lib/etcd/data"},
		{"etcd runs there", func(f *etcdops.Facts) { f.Nodes[3].Running = []nodeops.ProcessFacts{{PID: 7}} }, "no-etcd", "etcd is running"},
		{"another architecture", func(f *etcdops.Facts) {
			for i := range f.Nodes {
				f.Nodes[i].Host.Arch = "x86_64"
			}
			f.Nodes[3].Host.Arch = "aarch64"
		}, "architecture", "aarch64"},
		{"a port in use", func(f *etcdops.Facts) {
			f.Nodes[3].Ports = []etcdconf.PortFact{{Port: 2379, Use: "client", Listening: true, Process: "haproxy"}}
		}, "ports-free", "haproxy is listening on port 2379"},
		{"no room", func(f *etcdops.Facts) { f.Nodes[3].Data.FreeBytes = 1 << 20 }, "space", "master-4"},
		{"etcd has another network than SSH", func(f *etcdops.Facts) {
			for i := range f.Nodes {
				f.Nodes[i].Address = fmt.Sprintf("192.168.0.%d", i+1)
			}
		}, "own-address", "peer_url"},
		{"etcd listens at another address", func(f *etcdops.Facts) {
			for i := range f.Nodes[:3] {
				f.Nodes[i].Env.Values["ETCD_LISTEN_PEER_URLS"] = "https://172.16.0.1:2380"
			}
		}, "own-address", "172.16.0.1"},
		{"a name on the command line", func(f *etcdops.Facts) {
			for i := range f.Nodes[:3] {
				f.Nodes[i].Service.Args = []string{"/opt/etcd/etcd", "--name=etcd1"}
			}
		}, "unit-settings", "--name"},
		{"a learner is on its way", func(f *etcdops.Facts) { f.Members[0].Learner = true }, "one-at-a-time", "etcd1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, v := factsOf(4)
			spare(&f, &v)
			c.spoil(&f)
			p := mustBuild(t, noSite{}, f, diagnosis.Diagnose(f), joinOf("master-4"))
			final, typed := blocks(p)
			var want []string
			if c.guard != "" {
				want = []string{c.guard}
			}
			if !slices.Equal(final, want) || len(typed) > 0 || (len(p.Stages) == 0) != (c.guard != "") {
				t.Fatalf("blocked by %v and %v, %d stages", final, typed, len(p.Stages))
			}
			for _, g := range p.Guards {
				if said := msg.New("en").S(g.Reason); g.ID == c.guard && !strings.Contains(said, c.says) {
					t.Errorf("%s says: %s", g.ID, said)
				}
			}
		})
	}
}

// TestJoinBesideAnotherSpareMachine: machines without etcd are no voters. Two of five members are
// lost, and two new machines stand by.
func TestJoinBesideAnotherSpareMachine(t *testing.T) {
	f, v := factsOf(7)
	f.Members = f.Members[:5]
	setUpWhole(&f)
	for _, i := range []int{3, 4} {
		f.Nodes[i] = nodeops.NodeFacts{Node: f.Nodes[i].Node, Address: f.Nodes[i].Address, ErrorKind: "unreachable", Error: "no route to host"}
	}
	for i := range f.Nodes[:3] {
		f.Nodes[i].Versions.Etcd = "" // a busy node took too long to start the program
	}
	bare(&f, &v, 5)
	bare(&f, &v, 6)
	p := mustBuild(t, noSite{}, f, v, joinOf("master-6", "master-4"))
	if final, _ := blocks(p); len(final) > 0 || !strings.Contains(planText(p), "--learner") {
		t.Errorf("blocked by %v\n%s", final, planText(p))
	}
}

// TestJoinAddressFromFile: where etcd has a network of its own, the cluster file says it.
func TestJoinAddressFromFile(t *testing.T) {
	f, v := factsOf(4)
	spare(&f, &v)
	f.Config.Members = map[string]nodeops.MemberURLs{"master-4": {Peer: "https://172.16.0.4:2380", Client: "https://172.16.0.4:2379"}}
	p := mustBuild(t, noSite{}, f, v, joinOf("master-4"))
	text := planText(p)
	for _, want := range []string{"ETCD_LISTEN_PEER_URLS=https://172.16.0.4:2380", "member add etcd4 --peer-urls=https://172.16.0.4:2380", "subjectAltName = IP:172.16.0.4,"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in the plan:\n%s", want, text)
		}
	}
}

// TestTakenBackJoin: a join that was taken back leaves etcd on the machine, which was never
// started. That machine is no member that is down, joins as before, and is in the way of nothing.
func TestTakenBackJoin(t *testing.T) {
	f, v := factsOf(4)
	spare(&f, &v)
	like := f.Nodes[2]
	will, lack := f.SetUpLike(f.Nodes[3], like)
	if !lack.Zero() {
		t.Fatal(lack)
	}
	will.Service = nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceStopped, Active: "inactive", Sub: "dead", Enabled: "disabled"}
	f.Nodes[3] = will
	v = diagnosis.Diagnose(f)
	if m, _ := v.MemberOn("master-4"); m.State != nodeops.StateNoEtcd || v.State != etcdops.ClusterHealthy {
		t.Errorf("it is %s in a cluster that is %s", m.State, v.State)
	}
	if nodes := joinable(f, v); !slices.Equal(nodes, []string{"master-4"}) {
		t.Errorf("%v can join", nodes)
	}
	if r := guard.RequireSameCluster().Evaluate(f, v); r.Status != engine.Pass {
		t.Errorf("a restore is refused: %s", r.Reason)
	}
	if got := planning.SeedNodes(f, nil); len(got) != 3 {
		t.Errorf("a restore would found the cluster on %v", got)
	}
}
