package workflows

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// addressGone is what the diagnosis says of a member whose machine has moved.
var addressGone = etcdops.Cause{ID: "listen-addr-absent", Confidence: etcdops.Certain, Outside: true}

// move gives a node's machine another address: 10.0.0.2 becomes 10.0.0.12.
func move(f *etcdops.Facts, v *etcdops.Verdict, nodes ...int) {
	for i := range f.Nodes {
		f.Nodes[i].Host.Addresses = []nodeops.AddressFacts{{IP: f.Nodes[i].Address, Bits: 24, Device: "eth0"}}
	}
	for _, i := range nodes {
		n := &f.Nodes[i]
		n.Address = "10.0.0.1" + n.Address[len("10.0.0."):]
		n.Host.Addresses[0].IP = n.Address
		down(f, v, i, addressGone)
		v.Members[i].Sound, v.Members[i].SoundKnown = true, true
	}
}

func readdressOf(nodes ...string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureReaddress, Nodes: nodes}
}

func TestReaddressIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(*etcdops.Facts, *etcdops.Verdict)
		by    string
		typed bool
	}{
		"the address is there": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Host.Addresses[0].IP = "10.0.0.2"
		}, "new-address", false},
		"several addresses could stand for it": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Address = "master-2.example"
			f.Nodes[1].Host.Addresses = append(f.Nodes[1].Host.Addresses, nodeops.AddressFacts{IP: "10.0.0.77", Bits: 24, Device: "eth1"})
		}, "new-address", false},
		"another network": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Host.Addresses[0].IP = "192.168.7.2"
		}, "new-address", true},
		"somebody answers at the old address": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].OldAddressTaken = true
		}, "old-address", true},
		"the certificate is for the old address": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Certs = []nodeops.CertFacts{{Use: "peer", Path: "/p.pem", SANs: []string{"10.0.0.2"}}}
		}, "cert-names", false},
		"the unit has the old address": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[1].Service.Args = []string{"/usr/bin/etcd", "--listen-peer-urls=https://10.0.0.2:2380"}
		}, "address-effect", false},
		"its log is gone": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			f.Nodes[1].WAL.HasWAL, v.Members[1].LogGone = false, true
		}, "log-gone", false},
		"etcd would take it for a voter": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Members[1].Learner, f.Nodes[0].Endpoint.Version = true, "3.5.30"
		}, "learner-stays", false},
		"quorum is lost": {func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 2, etcdops.Cause{})
		}, "quorum-without", false},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			move(&f, &v, 1)
			if final, typed := blocks(mustBuild(t, noSite{}, f, v, readdressOf("master-2"))); len(final)+len(typed) > 0 {
				t.Fatalf("blocked without a reason: %v %v", final, typed)
			}
			c.spoil(&f, &v)
			final, typed := blocks(mustBuild(t, noSite{}, f, v, readdressOf("master-2")))
			if c.typed {
				final = typed
			}
			if !slices.Contains(final, c.by) {
				t.Errorf("blocked by %v %v, want %s", final, typed, c.by)
			}
		})
	}
}

// TestReaddressInTurn: a member cannot get an address that another one still has.
func TestReaddressInTurn(t *testing.T) {
	f, v := factsOf(5)
	move(&f, &v, 1, 2)
	f.Nodes[1].Address, f.Nodes[1].Host.Addresses[0].IP = "10.0.0.3", "10.0.0.3"
	p := mustBuild(t, noSite{}, f, v, readdressOf("master-2", "master-3"))
	var order []string
	for _, s := range p.Stages {
		order = append(order, s.ID)
	}
	if second, first := slices.Index(order, "address-master-2"), slices.Index(order, "address-master-3"); first < 0 || second < first {
		t.Errorf("stages %v; guards %+v", order, p.Guards)
	}
}

func TestSwapIsNotRecommendedForReaddress(t *testing.T) {
	for address, want := range map[string]nodeops.Procedure{"10.0.0.3": nodeops.ProcedureFixCause, "10.0.0.12": nodeops.ProcedureReaddress} {
		f, v := factsOf(5)
		move(&f, &v, 1, 2)
		f.Nodes[1].Address, f.Nodes[1].Host.Addresses[0].IP = address, address
		f.Nodes[2].Address, f.Nodes[2].Host.Addresses[0].IP = "10.0.0.2", "10.0.0.2"
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureReaddress, Nodes: []string{"master-2", "master-3"}}
		if v, _ = Advise(f, v, nil); v.Recommended.Procedure != want {
			t.Errorf("master-2 at %s: got %+v, want %s", address, v.Recommended, want)
		}
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureReaddress, Nodes: []string{"master-3"}}
		if v, _ = Advise(f, v, nil); v.Recommended.Procedure != nodeops.ProcedureFixCause {
			t.Errorf("master-3 alone cannot take the peer URL of master-2, but got %+v", v.Recommended)
		}
	}
}

// TestReaddressGoesOnWhileHealthy: the member works again, and the other nodes still have
// the old address in their settings: the run is not over.
func TestReaddressGoesOnWhileHealthy(t *testing.T) {
	f, v := factsOf(3)
	pl := newPlanner(noSite{}, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
	later := resumeCheck{pl.In}
	pl.In.Request = readdressOf("master-2")
	begun := journalled{engine.State{Steps: map[string]engine.StepState{"env/master-2": {Runs: 1}}}}
	if later.needless(begun) || !later.needless(journalled{}) {
		t.Error("a run that has changed settings counts as needless")
	}
}

// TestOldAddressInAManifest: a manifest that still has the old address of another node does not
// speak of another cluster, as long as the data of both are known to be of one.
func TestOldAddressInAManifest(t *testing.T) {
	f, v := factsOf(3)
	inPods(&f)
	f.Config.Platform = "kubeadm"
	f.Nodes[1].Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = "https://10.0.0.12:2380"
	f.Nodes[1].Env.Values["ETCD_INITIAL_CLUSTER"] = "etcd2=https://10.0.0.12:2380"
	if r := guard.RequireSameCluster().Evaluate(f, v); r.Status != engine.Pass {
		t.Errorf("%s: %s", r.Status, msg.New("en").S(r.Reason))
	}
	f.Nodes[1].Endpoint.ClusterID, f.Members[1].Node = "other", ""
	if r := guard.RequireSameCluster().Evaluate(f, v); r.Status != engine.Block {
		t.Errorf("nodes of two clusters: %s", r.Status)
	}
}
