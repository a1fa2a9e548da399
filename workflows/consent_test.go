package workflows

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// kubeadmScene has the facts of a real kubeadm cluster of three healthy nodes. A case breaks node2.
type kubeadmScene struct {
	*etcdops.Facts
	host *nodeops.NodeFacts
	*cp.Node
}

func newKubeadmScene(t *testing.T) kubeadmScene {
	t.Helper()
	packed, err := os.ReadFile("../app/bundle/testdata/kubeadm-swapped-cert.json.gz")
	testkit.Must(t, err)
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	testkit.Must(t, err)
	var recorded struct{ Facts etcdops.Facts }
	testkit.Must(t, json.NewDecoder(unpacked).Decode(&recorded))
	f := &recorded.Facts
	s, good := kubeadmScene{f, &f.Nodes[1], &f.ControlPlane.Nodes[1]}, f.ControlPlane.Nodes[0]
	const swapped = "apiserver-etcd-client"
	for i, file := range s.Files {
		if strings.Contains(file.Path, swapped) {
			s.Files[i], _ = good.File(file.Path)
		}
	}
	*s.find(cp.APIServer) = cp.Component{Name: cp.APIServer, Running: true, AgeSeconds: 900}
	s.Ready, s.Read, s.Write, s.Deploy, s.Details = good.Ready, good.Read, good.Write, good.Deploy, cp.Details{Now: s.Details.Now}
	s.host.Readyz, s.host.API = f.Nodes[0].Readyz, f.Nodes[0].API
	return s
}

func (s kubeadmScene) find(name string) *cp.Component {
	return &s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == name })]
}

func (s kubeadmScene) manifest(node int, name string) *cp.Manifest {
	manifests := s.ControlPlane.Nodes[node].Manifests
	return &manifests[slices.IndexFunc(manifests, func(m cp.Manifest) bool { return m.NamedAfter(name) })]
}

func (s kubeadmScene) stop(name string) {
	switch name {
	case cp.Etcd:
		s.host.Running, s.host.Journal, s.host.Ports, s.host.Data.Holders, s.host.WAL.Holders = nil, nil, nil, nil, nil
		s.host.Endpoint = nodeops.EndpointFacts{Asked: true, Error: "connection refused"}
		s.host.Service.State, s.host.Service.MainPID, s.host.Service.SinceSeconds = nodeops.ServiceStarting, 0, -1
		fallthrough
	case cp.APIServer:
		s.Ready, s.Read, s.Write, s.Deploy = cp.Reply{Failure: cp.FailureRefused}, cp.Reply{Failure: cp.FailureRefused}, cp.DryRun{}, cp.DryRun{}
		s.find(cp.APIServer).Running = false
	default:
		s.find(name).Running = false
	}
}

// retag gives components of a node another tag.
func (s kubeadmScene) retag(node int, tag string, names ...string) {
	for _, name := range names {
		m := s.manifest(node, name)
		m.Image = m.Image[:strings.LastIndex(m.Image, ":")+1] + tag
	}
}

func (s kubeadmScene) loseImage(name, tag string) {
	s.retag(1, tag, name)
	s.stop(name)
	s.Details.WithoutImage, s.Details.KubeletLog = []string{name}, []cp.LogLine{{Text: "ErrImagePull: " + s.manifest(1, name).Image}}
}

// loseManifest returns the manifest that node2 no longer has.
func (s kubeadmScene) loseManifest(name string) *cp.Manifest {
	lost := *s.manifest(1, name)
	s.Manifests = slices.DeleteFunc(s.Manifests, func(m cp.Manifest) bool { return m.NamedAfter(name) })
	s.stop(name)
	return &lost
}

func (s kubeadmScene) moveManifest(name string) *cp.Manifest {
	c := s.find(name)
	c.Away, c.Moved = "/root/"+name+".yaml", s.loseManifest(name)
	return c.Moved
}

func addFlag(manifests ...*cp.Manifest) {
	for _, m := range manifests {
		m.Flags = append(m.Flags, cp.Flag{Name: "audit-log-maxage", Value: "30"})
	}
}

func (s kubeadmScene) useEtcd(url string, nodes ...int) {
	for _, node := range nodes {
		flags := s.manifest(node, cp.APIServer).Flags
		flags[slices.IndexFunc(flags, func(f cp.Flag) bool { return f.Name == "etcd-servers" })].Value = url
	}
	s.stop(cp.APIServer)
	s.Details.EtcdDials = []cp.Reply{{URL: url, Failure: cp.FailureRefused}}
}

func (s kubeadmScene) setNodeIP(ip string) {
	s.KubeletFlags = cp.KubeletFlags{Name: "node2", NodeIP: ip, NodeIPFile: "/etc/default/kubelet"}
}

// reset leaves node2 with its packages, and with the files that match.
func (s kubeadmScene) reset(kept string) {
	room := nodeops.DirFacts{Path: "/var/lib/etcd", FreeBytes: s.host.Data.FreeBytes, TotalBytes: s.host.Data.TotalBytes, FreeInodes: s.host.Data.FreeInodes}
	*s.host = nodeops.NodeFacts{
		Node: s.host.Node, Address: s.host.Address, Reachable: true, Host: s.host.Host, Platform: nodeops.PlatformNone, Data: room, WAL: room,
		Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceStopped, Missing: true, SinceSeconds: -1},
	}
	files := slices.DeleteFunc(s.Files, func(f cp.File) bool { return !strings.HasSuffix(f.Path, kept) })
	*s.Node = cp.Node{Name: s.Name, Kubelet: cp.Unit{Name: "kubelet.service", Active: "inactive"}, Runtime: s.Runtime, Files: files}
}

func (s kubeadmScene) removeMember() {
	isOwn := func(m nodeops.Member) bool { return m.Name == "node2" }
	s.Members = slices.DeleteFunc(s.Members, isOwn)
	for i := range s.Nodes {
		if e := &s.Nodes[i].Endpoint; e.Answers {
			e.LeaderID, e.OwnMembers = s.Members[0].ID, slices.DeleteFunc(e.OwnMembers, isOwn)
		}
	}
}

var kubernetesPods = []string{cp.APIServer, cp.ControllerManager, cp.Scheduler}

const elsewhere = "https://192.0.2.9:2379"

// Each kind of side effect stands beside the ordinary incidents that look most like it.
var consentCases = []struct {
	name  string
	cause func(kubeadmScene)
	// does is part of the title of the repair's first stage; empty if none is to run. asks are the kinds of its side effects.
	does, asks string
}{
	{"healthy", func(kubeadmScene) {}, "", ""},
	{"kubelet stopped", func(s kubeadmScene) { s.Kubelet.Active = "inactive" }, "Start kubelet", ""},
	{"kubelet not enabled", func(s kubeadmScene) { s.Kubelet.Active, s.Kubelet.File = "inactive", "disabled" }, "Start and enable kubelet", ""},
	{"kubelet masked", func(s kubeadmScene) { s.Kubelet.Active, s.Kubelet.File = "inactive", "masked" }, "Unmask", "masked-unit"},
	{"runtime masked until the next boot", func(s kubeadmScene) {
		s.stop(cp.Etcd)
		s.host.API.State, s.Runtime.Active, s.Runtime.File = nodeops.ServiceStopped, "inactive", "masked-runtime"
	}, "Unmask", "masked-unit"},

	{"typo in etcd's patch version", func(s kubeadmScene) { s.loseImage(cp.Etcd, "3.6.99-0") }, "etcd:3.6.16", ""},
	{"no version in etcd's tag", func(s kubeadmScene) { s.loseImage(cp.Etcd, "lastest") }, "etcd:3.6.16", ""},
	{"typo in the scheduler's minor version", func(s kubeadmScene) { s.loseImage(cp.Scheduler, "v1.43.3") }, "v1.34.3", ""},
	{"the last etcd that is not upgraded", func(s kubeadmScene) { s.loseImage(cp.Etcd, "3.5.24-0") }, "etcd:3.6.16", "minor-version"},
	{"the first upgraded API server", func(s kubeadmScene) {
		s.retag(1, "v1.35.0", kubernetesPods...)
		s.loseImage(cp.APIServer, "v1.35.0")
	}, "v1.34.3", "minor-version"},
	{"manifest lost on a node that is not upgraded", func(s kubeadmScene) {
		s.retag(1, "v1.32.1", kubernetesPods...)
		s.loseManifest(cp.Scheduler)
	}, "Copy", "minor-version"},
	{"manifest lost, and one peer is upgraded", func(s kubeadmScene) {
		s.retag(0, "v1.35.0", kubernetesPods...)
		addFlag(s.manifest(0, cp.Scheduler))
		s.loseManifest(cp.Scheduler)
	}, "from node3", ""},

	{"manifest lost", func(s kubeadmScene) { s.loseManifest(cp.APIServer) }, "Copy", ""},
	{"manifest lost, and the peers differ", func(s kubeadmScene) {
		addFlag(s.manifest(2, cp.APIServer))
		s.loseManifest(cp.APIServer)
	}, "Copy", "manifest-flags"},
	{"manifest lost that was like one peer's", func(s kubeadmScene) {
		addFlag(s.manifest(1, cp.APIServer), s.manifest(2, cp.APIServer))
		s.find(cp.APIServer).Last = s.loseManifest(cp.APIServer)
	}, "from node3", ""},
	{"manifest lost that had a flag of its own", func(s kubeadmScene) {
		addFlag(s.manifest(1, cp.APIServer))
		s.find(cp.APIServer).Last = s.loseManifest(cp.APIServer)
	}, "Copy", "manifest-flags"},
	{"manifest moved", func(s kubeadmScene) { s.moveManifest(cp.APIServer) }, "Move /root/", ""},
	{"manifest moved that has a flag of its own", func(s kubeadmScene) { addFlag(s.moveManifest(cp.APIServer)) }, "Move /root/", "manifest-flags"},
	{"backup from before an edit", func(s kubeadmScene) {
		s.moveManifest(cp.APIServer)
		addFlag(s.manifest(0, cp.APIServer), s.manifest(2, cp.APIServer))
	}, "Copy", ""},
	{"backup from before an upgrade", func(s kubeadmScene) { s.moveManifest(cp.APIServer).Image = "kube-apiserver:v1.33.5" }, "Copy", ""},
	{"backup that was not read", func(s kubeadmScene) { s.moveManifest(cp.APIServer); s.find(cp.APIServer).Moved = nil }, "Copy", ""},

	{"typo in etcd's port", func(s kubeadmScene) { s.useEtcd("https://127.0.0.1:2739", 0, 1, 2) }, "--etcd-servers", ""},
	{"typo in etcd's host", func(s kubeadmScene) { s.useEtcd(elsewhere, 1) }, "--etcd-servers", ""},
	{"half-way to an external etcd", func(s kubeadmScene) { s.useEtcd(elsewhere, 0, 1) }, "--etcd-servers", "etcd-servers"},
	{"external etcd is down", func(s kubeadmScene) { s.useEtcd(elsewhere, 0, 1, 2) }, "", ""},

	{"--node-ip of an earlier lease", func(s kubeadmScene) { s.setNodeIP("10.80.19.7") }, "--node-ip=10.80.19.164", ""},
	{"--node-ip of an interface that is down", func(s kubeadmScene) { s.setNodeIP("192.168.50.3") }, "--node-ip=10.80.19.164", "node-network"},
	{"--node-ip of a second interface's earlier lease", func(s kubeadmScene) {
		s.setNodeIP("192.168.50.3")
		s.host.Host.Addresses = append(s.host.Host.Addresses, nodeops.AddressFacts{IP: "192.168.50.9", Bits: 24, Device: "eth1"})
	}, "--node-ip=192.168.50.9", ""},

	{"node reset, member left", func(s kubeadmScene) { s.reset("none") }, "node2", ""},
	{"node reset, and the peers differ", func(s kubeadmScene) { s.reset("none"); addFlag(s.manifest(2, cp.APIServer)) }, "node2", "manifest-flags"},
	{"node reset, member removed", func(s kubeadmScene) { s.reset("none"); s.removeMember() }, "node2", "member-list ca-key"},
	{"worker with a stopped kubelet", func(s kubeadmScene) { s.reset("/kubelet.conf"); s.removeMember() }, "", ""},
}

func listKinds(plan engine.Plan) string {
	var kinds []string
	for _, e := range plan.SideEffects {
		kinds = append(kinds, string(e.Kind))
	}
	return strings.Join(kinds, " ")
}

func TestOnlySideEffectsNeedAPerson(t *testing.T) {
	for _, c := range consentCases {
		t.Run(c.name, func(t *testing.T) {
			s := newKubeadmScene(t)
			c.cause(s)
			v, assessed := Advise(*s.Facts, diagnosis.Diagnose(*s.Facts), nil)
			next, english := ChooseNext(v, assessed), msg.New("en")
			if next.IsRunnable() != (c.does != "") {
				t.Fatalf("repair would run %q: %s %s", next.Procedure, english.S(v.Second), english.S(v.Recommended.Why))
			}
			if !next.IsRunnable() {
				return
			}
			request := planning.Request{Procedure: next.Procedure, Nodes: next.Nodes, Overrides: map[string]string{}}
			plan := mustBuild(t, nil, *s.Facts, v, request)
			if title := english.S(plan.Stages[0].Title); !strings.Contains(title, c.does) || listKinds(plan) != c.asks {
				t.Errorf("%s: side effects %q, want %q and %q", title, listKinds(plan), c.does, c.asks)
			}
			questions, offered := ListQuestions(plan), assessed[slices.IndexFunc(assessed, func(a Assessed) bool { return a.Procedure == next.Procedure })]
			isBlocked := c.asks != "" && next.Procedure == nodeops.ProcedureFixCause
			if len(questions) != len(plan.SideEffects) || (len(plan.Blocked()) > 0) != isBlocked || (offered.Verdict == Confirm) != isBlocked {
				t.Errorf("%d questions, %s, blocked by %v", len(questions), offered.Verdict, plan.Blocked())
			}
			for _, g := range plan.Blocked() {
				if !msg.Known(g.Title.ID) {
					t.Errorf("no text %s", g.Title.ID)
				}
			}
			for _, q := range questions {
				request.Overrides[q.Override] = stepkit.OverridePhrase(q.Override, plan.Cluster)
			}
			if blocked := mustBuild(t, nil, *s.Facts, v, request).Blocked(); len(blocked) > 0 {
				t.Errorf("with the overrides it is blocked by %v", blocked)
			}
		})
	}
}

func TestNamingAProcedureImpliesItsSideEffects(t *testing.T) {
	rejoin, restore := planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}}, planning.Request{Procedure: nodeops.ProcedureSalvage}
	remove := func(f *etcdops.Facts) { f.Members = slices.Delete(f.Members, 1, 2) }
	mask := func(f *etcdops.Facts) { f.Nodes[1].Service.Held = true }
	for name, c := range map[string]struct {
		request     planning.Request
		change      func(*etcdops.Facts)
		asks, types string
	}{
		"a broken member":  {rejoin, func(*etcdops.Facts) {}, "", ""},
		"a removed member": {rejoin, remove, "member-list", ""},
		"a member that a run has removed": {rejoin, func(f *etcdops.Facts) {
			remove(f)
			mask(f)
			f.Nodes[1].Service.HeldByUs, f.Nodes[1].Runs = true, []string{"/var/lib/novatui/20261103-130000"}
		}, "", ""},
		"a masked member":           {rejoin, mask, "masked-unit", ""},
		"a salvage of a masked one": {restore, mask, "masked-unit", ""},
		"a salvage of a retired one": {restore, func(f *etcdops.Facts) {
			remove(f)
			f.Nodes[1].Platform, f.Nodes[1].Service.State, f.Nodes[1].Service.Enabled = nodeops.PlatformSystemd, nodeops.ServiceStopped, "disabled"
		}, "member-list", "member-list"},
		"an old manifest of etcd": {planning.Request{Procedure: nodeops.ProcedureRestart, Nodes: rejoin.Nodes}, func(f *etcdops.Facts) {
			f.Nodes[1].Service.TakenOff = true
			f.Nodes[0].Env.Values["ETCD_CLIENT_CERT_AUTH"], f.Nodes[2].Env.Values["ETCD_CLIENT_CERT_AUTH"] = "true", "true"
		}, "manifest-flags", ""},
		"its moved manifest": {planning.Request{Procedure: nodeops.ProcedureRestart, Nodes: rejoin.Nodes}, func(f *etcdops.Facts) { f.Nodes[1].Service.TakenOff = true }, "", ""},
		"the package cache":  {relieveOf("master-2"), func(f *etcdops.Facts) { fullDisk(f, 1); f.Nodes[1].Room.OldJournalBytes = 0 }, "", ""},
		"the journal":        {relieveOf("master-2"), func(f *etcdops.Facts) { fullDisk(f, 1); f.Nodes[1].Room.OldJournalBytes = 1 << 30 }, "deleted-logs", ""},
	} {
		f, v := factsOf(3)
		c.change(&f)
		in := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, c.request).In
		var typed string
		for _, rule := range listConsentRules(in) {
			typed += rule.ID
		}
		if asks := listKinds(engine.Plan{SideEffects: listSideEffects(in)}); asks != c.asks || typed != c.types {
			t.Errorf("%s: side effects %q and overrides %q, want %q and %q", name, asks, typed, c.asks, c.types)
		}
	}
}

// The script that corrects --etcd-servers runs on the flag as YAML allows it to be written.
func TestEditKeepsTheQuotesOfAFlag(t *testing.T) {
	const wrong = "https://127.0.0.1:2739"
	s := newKubeadmScene(t)
	s.useEtcd(wrong, 1)
	edit := diagnosis.Diagnose(*s.Facts).Causes[0].Actions[0]
	flag, _ := s.manifest(1, cp.APIServer).Flag("etcd-servers")
	member, _ := s.MemberOf(s.Name)
	const head = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - command:\n"
	for _, quote := range []string{"", `"`, "'"} {
		file := t.TempDir() + "/kube-apiserver.yaml"
		content := head + strings.Repeat("\n", flag.Line-1-strings.Count(head, "\n")) + "    - " + quote + "--etcd-servers=" + wrong + quote + " # a comment\n"
		testkit.Must(t, os.WriteFile(file, []byte(content), 0o600))
		edited, _ := runFileScript(t, "", "preview", "-", file, edit.Script)
		if m := cp.ParseManifest(file, []byte(edited)); m.Value("etcd-servers") != member.ClientURLs[0] {
			t.Errorf("with %q around it: %s\n%s", quote, m.Error, edited)
		}
	}
}
