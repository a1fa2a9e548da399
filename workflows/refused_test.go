package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// TestUnsafeRequestsAreBlocked asks for what each guard is there to forbid.
func TestUnsafeRequestsAreBlocked(t *testing.T) {
	outside := etcdops.Cause{ID: "cert-expired", Confidence: etcdops.Certain, Outside: true}
	for _, c := range []struct {
		name  string
		n     int
		spoil func(f *etcdops.Facts, v *etcdops.Verdict)
		r     planning.Request
		final string // guard that blocks without override
		typed string // guard that blocks until its phrase is typed
	}{
		{"rejoin of a healthy member", 3, nil, rejoinOf("master-2"), "remove-healthy", ""},
		{"rejoin with quorum lost", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			down(f, v, 2, brokenDB)
		}, rejoinOf("master-2"), "quorum-holds-remove", ""},
		{"rejoin where the rest would be too few", 2, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
		}, rejoinOf("master-2"), "quorum-holds-remove", ""},
		{"rejoin while another member is joining", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Members = append(f.Members, nodeops.Member{ID: "ff", PeerURLs: []string{"https://10.0.0.9:2380"}})
		}, rejoinOf("master-2"), "one-at-a-time", ""},
		{"rejoin while the certificate is the cause", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, outside)
		}, rejoinOf("master-2"), "", "cause-outside-data"},
		{"rejoin without proof of bad data", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
		}, rejoinOf("master-2"), "", "data-cause"},
		{"restart of a member whose data are broken for certain", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
		}, restartOf("master-2"), "", "restart-useful"},
		{"restart where the kubelet is down", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
			f.Nodes[1].Service.Unsupervised = true
		}, restartOf("master-2"), "startable", ""},
		{"restore where nobody knows which manifest counts", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			f.Nodes[2].Service.Copies = "/root/etcd.yaml /root/etcd.yaml.old"
		}, restoreFrom("master-1"), "startable", ""},
		{"restore beside a second manifest of the scheduler", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			besideAPI(f)
			f.Nodes[2].Plane = []nodeops.PlaneFacts{{Name: "kube-scheduler", Rival: "/etc/kubernetes/manifests/kube-scheduler.yaml.bak"}}
		}, restoreFrom("master-1"), "reconciler", ""},
		{"rejoin with an etcdctl that somebody else than root can replace", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			for i := range f.Nodes {
				f.Nodes[i].Versions.Etcdctl, f.Nodes[i].Versions.EtcdctlPath = "", ""
				f.Nodes[i].Versions.Refused = []nodeops.ToolDoubt{{Tool: "etcdctl", Reason: "owner", Who: "bin", Path: "/opt/etcd"}}
			}
		}, rejoinOf("master-2"), "tools", ""},
		{"data directory /", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Env.Values["ETCD_DATA_DIR"], f.Nodes[1].Data.Path = "/", "/"
		}, rejoinOf("master-2"), "data-dir-sane", ""},
		{"data directory with a newline", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Env.Values["ETCD_DATA_DIR"], f.Nodes[1].Data.Path = "/var/lib/etcd/a\nb", "/var/lib/etcd/a\nb"
		}, rejoinOf("master-2"), "data-dir-sane", ""},
		{"no room for the new data", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Data.FreeBytes = 1 << 20
		}, rejoinOf("master-2"), "space", ""},
		{"the env file names another member", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Env.Values["ETCD_NAME"] = "etcd3"
		}, rejoinOf("master-2"), "identity", ""},
		{"rejoin under another peer URL than the cluster knows", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = "https://10.0.0.2:2999"
		}, rejoinOf("master-2"), "identity", ""},
		{"the unit's command line names another data directory", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Service.Args = []string{"/opt/etcd/etcd", "--name=${ETCD_NAME}", "--data-dir", "/data/etcd"}
		}, rejoinOf("master-2"), "identity", ""},
		{"the unit reads a configuration file", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			f.Nodes[2].Service.Args = []string{"/opt/etcd/etcd", "--config-file=/etc/etcd.yaml"}
		}, restoreFrom("master-1"), "identity", ""},
		{"the unit's command line says that the cluster is new", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Service.Args = []string{"/opt/etcd/etcd", "--initial-cluster-state=new"}
		}, rejoinOf("master-2"), "env-effect", ""},
		{"an expired certificate on the node", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			f.Nodes[1].Certs = []nodeops.CertFacts{{Path: "/x.pem", NotAfter: f.CollectedAt.AddDate(0, 0, -1)}}
			*v = diagnosis.Diagnose(*f)
		}, rejoinOf("master-2"), "certs-valid", ""},
		{"restart of a healthy member", 3, nil, restartOf("master-1"), "member-down", ""},
		{"restart of a member without its log", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
			f.Nodes[1].Data.Exists, f.Nodes[1].WAL.HasWAL = false, false
			*v = diagnosis.Diagnose(*f)
		}, restartOf("master-2"), "log-gone", ""},
		{"restart of a member at which the look was cut off", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
			cutOff(&f.Nodes[1])
		}, restartOf("master-2"), "", "log-gone"},
		{"restore while quorum holds", 3, nil, restoreFrom("master-1"), "", "restore-while-quorum"},
		{"restore over newer live data", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			down(f, v, 2, brokenDB)
		}, restoreFrom("master-1"), "", "newer-data-exists"},
		{"restore over data of which nothing is known", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			v.Members[2].Sound, v.Members[2].SoundKnown = false, false
		}, restoreFrom("master-1"), "", "newer-data-exists"},
		{"restore over a database that only lacks its log", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			for i := range v.Causes {
				if v.Causes[i].Node == "master-3" {
					v.Causes[i].ID = "wal-corrupt"
				}
			}
		}, restoreFrom("master-1"), "", "newer-data-exists"},
		{"restore over data at which the look was cut off", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			v.Members[2].Sound, v.Members[2].SoundKnown = false, false
			cutOff(&f.Nodes[2])
		}, restoreFrom("master-1"), "", "newer-data-exists"},
		{"restore with an unreachable host", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			f.Nodes[2].Reachable = false
		}, restoreFrom("master-1"), "hosts-reachable", ""},
		{"restore where the env files differ", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			f.Members, f.Nodes[2].Env.Values["ETCD_INITIAL_CLUSTER_TOKEN"] = f.Members[:2], "other"
		}, restoreFrom("master-1"), "same-cluster", ""},
		{"restore where a node has once founded a cluster of its own", 3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			loseAll(f, v)
			f.Members = f.Members[:2]
			n := &f.Nodes[2]
			n.Env.Values["ETCD_INITIAL_CLUSTER"] = n.Env.Name() + "=" + n.Env.PeerURLs()[0]
			f.Nodes[0].Endpoint.PeerAnswers, f.Nodes[0].Endpoint.ClusterID = true, "c1"
			n.Endpoint.PeerAnswers, n.Endpoint.ClusterID = true, "c2"
		}, restoreFrom("master-1"), "same-cluster", ""},
		{"restart of a machine that was set up again", 3, loseToNewMachines, restartOf("master-2"), "startable", ""},
		{"salvage while quorum holds", 3, nil, planning.Request{Procedure: nodeops.ProcedureSalvage}, "survivor", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, v := factsOf(c.n)
			if c.spoil != nil {
				c.spoil(&f, &v)
			}
			p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, c.r)
			final, typed := blocks(p)
			if c.final != "" && !slices.Contains(final, c.final) {
				t.Errorf("%s does not block for good; blocks are %v and %v", c.final, final, typed)
			}
			if c.typed != "" && !slices.Contains(typed, c.typed) {
				t.Errorf("%s does not ask for its phrase; blocks are %v and %v", c.typed, final, typed)
			}
			if c.final != "" && len(p.Stages) > 0 {
				t.Error("a plan that is blocked for good has stages")
			}
		})
	}
}

// loseToNewMachines: two of three masters of a kubeadm cluster were installed anew.
func loseToNewMachines(f *etcdops.Facts, v *etcdops.Verdict) {
	f.Config.Platform = string(nodeops.PlatformKubeadm)
	for i := range f.Nodes {
		f.Nodes[i].Platform = nodeops.PlatformKubeadm
	}
	for i := range f.Nodes[1:] {
		n := &f.Nodes[i+1]
		*n = nodeops.NodeFacts{
			Node: n.Node, Reachable: true, Host: n.Host, Platform: nodeops.PlatformNone,
			Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceStopped, Missing: true}, Data: nodeops.DirFacts{Path: f.Nodes[0].Env.DataDir()},
		}
	}
	e := &f.Nodes[0].Endpoint
	e.Healthy, e.HealthError, e.LeaderID, e.Errors = false, "context deadline exceeded", "", []string{"etcdserver: no leader"}
	f.MembersFrom, f.HashRevision = etcdops.FromLocal, 0
	*v = diagnosis.Diagnose(*f)
}

// TestSalvageBesideNewMachines: the cluster is founded on what is left, and the new machines
// are not touched. Their data may lie on a disk that is not mounted, and be the newest, so
// somebody has to say that they are left out.
func TestSalvageBesideNewMachines(t *testing.T) {
	f, v := factsOf(3)
	loseToNewMachines(&f, &v)
	if v.Recommended.Procedure != nodeops.ProcedureSalvage {
		t.Fatalf("recommended: %+v", v.Recommended)
	}
	r := planning.Request{Procedure: v.Recommended.Procedure}
	if final, typed := blocks(mustBuild(t, noSite{}, f, v, r)); len(final) > 0 || !slices.Equal(typed, []string{"startable"}) {
		t.Errorf("%s is blocked by %v, typed %v", r.Procedure, final, typed)
	}
	r.Overrides = map[string]string{"startable": stepkit.OverridePhrase("startable", f.Config.Cluster)}
	p := mustBuild(t, noSite{}, f, v, r)
	if final, typed := blocks(p); len(final)+len(typed) > 0 || len(p.Stages) == 0 {
		t.Errorf("with the phrase %s is blocked by %v, typed %v", p.Procedure, final, typed)
	}
	for _, stage := range p.Stages {
		for _, s := range stage.Steps {
			for _, c := range slices.Concat(s.Commands, s.Checks) {
				if c.Node != "master-1" || strings.Contains(strings.Join(c.Command.Argv, " "), "etcd2=") {
					t.Errorf("%s: %s: %s", s.ID, c.Node, c.Command.Argv)
				}
			}
		}
	}
	in := opened(t, p).input()
	if expected := in.ExpectedHealthy(in.Targets()); !slices.Equal(expected, []string{"master-1"}) {
		t.Errorf("the proof wants %v", expected)
	}
}

// TestRestartBesideASecondManifest: a restart that takes an API server off first would be
// refused there while the kubelet's folder has a second manifest of it. The plan says so, and
// so does the assessment before it. What a restart leaves alone does not hinder it.
func TestRestartBesideASecondManifest(t *testing.T) {
	for _, c := range []struct {
		name    string
		state   nodeops.ServiceState // of etcd on master-2
		at      int                  // the node with the second manifest
		part    string
		blocked bool
	}{
		{"its API server goes off", nodeops.ServiceStopped, 1, nodeops.APIServerName, true},
		{"its API server stays", nodeops.ServiceFailed, 1, nodeops.APIServerName, false},
		{"another node's", nodeops.ServiceStopped, 0, nodeops.APIServerName, false},
		{"the scheduler's, which stays", nodeops.ServiceStopped, 1, "kube-scheduler", false},
	} {
		f, v := factsOf(3)
		inPods(&f)
		down(&f, &v, 1, etcdops.Cause{})
		f.Nodes[1].Service.State = c.state
		f.Nodes[c.at].Plane = []nodeops.PlaneFacts{{Name: c.part, Rival: "/etc/kubernetes/manifests/" + c.part + ".yaml.bak"}}
		var want []string
		if c.blocked {
			want = []string{"reconciler"}
		}
		p := mustBuild(t, noSite{}, f, v, restartOf("master-2"))
		if final, typed := blocks(p); !slices.Equal(final, want) || len(typed) > 0 {
			t.Errorf("%s: the plan is blocked by %v, typed %v", c.name, final, typed)
		}
		if a := Assess(f, v)[0]; a.Procedure != nodeops.ProcedureRestart || (a.Verdict == Blocked) != c.blocked {
			t.Errorf("%s: %s is assessed as %s: %v", c.name, a.Procedure, a.Verdict, a.Why)
		}
	}
}
