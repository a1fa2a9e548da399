package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/planning"
)

// listMembers puts an API server beside each member, in a static pod that lists all of them.
func listMembers(f *etcdops.Facts) {
	besideAPI(f)
	var urls []string
	for _, m := range f.Members {
		urls = append(urls, m.ClientURLs...)
	}
	for i := range f.Nodes {
		f.Nodes[i].APIEtcd, f.Nodes[i].APIEtcdIn = urls, "/etc/kubernetes/manifests/kube-apiserver.yaml"
		f.Nodes[i].Readyz = nodeops.ReadyzFacts{Asked: true, OK: true}
	}
}

// TestAPIEtcd: what an API server's list becomes. Only what the run knows is changed in it.
func TestAPIEtcd(t *testing.T) {
	gone := planning.Request{Procedure: nodeops.ProcedureSalvage, Gone: []string{"master-3"}}
	const all = "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379"
	for name, c := range map[string]struct {
		request  planning.Request
		now, was string
	}{
		"all members":             {removalOf("master-3"), "https://10.0.0.1:2379,https://10.0.0.2:2379", all},
		"by names":                {removalOf("master-3"), "https://master-1:2379", "https://master-1:2379,https://MASTER-3:2379"},
		"its own member":          {removalOf("master-3"), "https://127.0.0.1:2379", "https://127.0.0.1:2379"},
		"a proxy":                 {removalOf("master-3"), "https://10.0.0.9:2379", "https://10.0.0.9:2379"},
		"a proxy and a lost one":  {removalOf("master-3"), "https://10.0.0.9:2379", "https://10.0.0.9:2379,https://10.0.0.3:2379"},
		"only the lost one":       {removalOf("master-3"), "https://10.0.0.1:2379,https://10.0.0.2:2379", "https://10.0.0.3:2379"},
		"nothing":                 {removalOf("master-3"), "", ""},
		"no URL":                  {removalOf("master-3"), "%zz", "%zz"},
		"a salvage without it":    {gone, "https://10.0.0.1:2379,https://10.0.0.2:2379", all},
		"a new address":           {readdressOf("master-2"), "https://10.0.0.1:2379,https://10.0.0.12:2379,https://10.0.0.3:2379", all},
		"a new one that is there": {readdressOf("master-2"), "https://10.0.0.12:2379", "https://10.0.0.2:2379,https://10.0.0.12:2379"},
		"the data of one member":  {rejoinOf("master-2"), all, all},
	} {
		f, v := factsOf(3)
		if c.request.Procedure == nodeops.ProcedureReaddress {
			move(&f, &v, 1)
		}
		pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, planning.Request{})
		api := draft.EndpointList{In: pl.In}
		pl.In.Request = c.request
		was := strings.FieldsFunc(c.was, func(r rune) bool { return r == ',' })
		if got := strings.Join(api.Edit(was), ","); got != c.now {
			t.Errorf("%s: %s becomes %s, want %s", name, c.was, got, c.now)
		}
	}
}

// TestAPIEtcdOfAJoin: a new member is added to lists that name the members, and to no other.
func TestAPIEtcdOfAJoin(t *testing.T) {
	f, v := factsOf(4)
	spare(&f, &v)
	pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v}, joinOf("master-4"))
	like, _ := pl.In.ChooseJoinHelper("master-4")
	if !pl.In.AssumeSetUp("master-4", like) {
		t.Fatal("nothing is known of the new member")
	}
	for _, c := range []struct {
		list []string
		more int
	}{
		{[]string{"https://10.0.0.1:2379", "https://10.0.0.2:2379", "https://10.0.0.3:2379"}, 1},
		{[]string{"https://10.0.0.1:2379"}, 0},
		{[]string{"https://127.0.0.1:2379"}, 0},
		{[]string{"https://10.0.0.1:2379", "https://10.0.0.2:2379", "https://10.0.0.4:2379"}, 0},
	} {
		got := draft.EndpointList{In: pl.In}.Edit(c.list)
		if len(got) != len(c.list)+c.more || !slices.Equal(got[:len(c.list)], c.list) || c.more > 0 && got[len(got)-1] != "https://10.0.0.4:2379" {
			t.Errorf("%v becomes %v", c.list, got)
		}
	}
}

// master-2 has the address that master-3 had, so an up-to-date list still has an old address.
func TestUpdatedListIsNotReaddressedAgain(t *testing.T) {
	f, v := factsOf(5)
	listMembers(&f)
	move(&f, &v, 1, 2)
	f.Nodes[1].Address = "10.0.0.3"
	f.Nodes[1].Host.Addresses = []nodeops.AddressFacts{{IP: "10.0.0.3", Bits: 24, Device: "eth0"}}
	plan := opened(t, mustBuild(t, noSite{}, f, v, readdressOf("master-2", "master-3")))
	after := f
	after.Nodes = slices.Clone(f.Nodes)
	for i := range after.Nodes[:4] {
		after.Nodes[i].APIEtcd = etcdconf.Readdress(f.Nodes[i].APIEtcd, f.Moves())
	}
	left := slices.DeleteFunc(plan.APIServersLeft(after), func(m msg.Msg) bool { return m.ID != "servers.todo.list" })
	if len(left) != 1 || !strings.Contains(msg.New("en").S(left[0]), "master-5") {
		t.Errorf("only master-5 has its old list, but the report says %v", left)
	}
}

// TestAPIServersLeft: the run changes what it can, and the report has the exact setting of all
// others, until they have it.
func TestAPIServersLeft(t *testing.T) {
	f, v := factsOf(3)
	listMembers(&f)
	silence(&f, &v, 2)
	f.Nodes[1].APIEtcdIn = "" // a unit
	p := mustBuild(t, noSite{}, f, v, removalOf("master-3"))
	if _, step := p.Step("api-etcd/master-1"); step == nil {
		t.Error("no step changes the list of the static pod")
	}
	if _, step := p.Step("api-etcd/master-2"); step != nil {
		t.Error("a step changes the list of a unit")
	}
	said := func(f etcdops.Facts) string {
		var all []string
		for _, m := range opened(t, p).APIServersLeft(f) {
			all = append(all, msg.New("en").S(m))
		}
		return strings.Join(all, "\n")
	}
	const setting = "--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379 "
	after := f
	after.Nodes = slices.Clone(f.Nodes)
	after.Nodes[0].APIEtcd = f.Nodes[0].APIEtcd[:2]
	for name, now := range map[string]etcdops.Facts{"seen": after, "not seen": {}} {
		if text := said(now); strings.Count(text, setting) != 1 || !strings.Contains(text, "master-2") || strings.Contains(text, "master-1") {
			t.Errorf("%s: %s", name, text)
		}
	}
	after.Nodes[1].APIEtcd = f.Nodes[0].APIEtcd[:2]
	if text := said(after); strings.Contains(text, "--etcd-servers") || !strings.Contains(text, "kubespray") {
		t.Errorf("when all are right: %s", text)
	}

	f, v = factsOf(3)
	silence(&f, &v, 2)
	p = mustBuild(t, noSite{}, f, v, removalOf("master-3"))
	if text := said(f); text != "" {
		t.Errorf("without Kubernetes: %s", text)
	}
	f.Kubernetes.Servers = []etcdops.Heartbeat{{Name: "10.0.7.1"}}
	if text := said(f); !strings.Contains(text, "10.0.7.1") || !strings.Contains(text, setting[:len(setting)-1]) {
		t.Errorf("API servers on other machines: %s", text)
	}
}
