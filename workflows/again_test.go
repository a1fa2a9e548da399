package workflows

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// left is the state of a run that was interrupted after these steps; the last one was
// begun and not ended.
func left(values map[string]string, steps ...string) engine.State {
	s := engine.State{Run: "run-1", Steps: map[string]engine.StepState{}, Values: values, Begun: len(steps) > 0}
	for i, step := range steps {
		status := engine.StatusDone
		if i == len(steps)-1 {
			status = engine.StatusUnknown
		}
		s.Steps[step] = engine.StepState{Status: status, Runs: 1}
	}
	return s
}

// TestAgain: whether an interrupted run may go on is judged by what the cluster shows.
func TestAgain(t *testing.T) {
	const goesOn = ""
	broken := func(n int) (etcdops.Facts, etcdops.Verdict) { // as the plan found it: n of 3 are down
		f, v := factsOf(3)
		for i := range n {
			down(&f, &v, i+1, brokenDB)
		}
		return f, v
	}
	held := func(f *etcdops.Facts, i int) {
		f.Nodes[i].Service.Held, f.Nodes[i].Service.HeldByUs, f.Nodes[i].Service.State = true, true, nodeops.ServiceStopped
	}
	renamed := func(f *etcdops.Facts, v *etcdops.Verdict, id string) {
		f.Members[1].ID, f.Nodes[1].Endpoint.MemberID, v.Members[1].Member.ID = id, id, id
	}
	for name, c := range map[string]struct {
		procedure nodeops.Procedure
		down      int // when the plan was made
		state     engine.State
		now       func(f *etcdops.Facts, v *etcdops.Verdict) // from a healthy cluster
		overtaken string
		blocks    string // the guard, or its reason
	}{
		"a rejoin, right after the crash": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1", "stop/master-2"), func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, brokenDB)
			held(f, 1)
		}, goesOn, ""},
		"a rejoin, only the proof is left": {nodeops.ProcedureRejoin, 1, left(map[string]string{planning.SlotMember: "new"}, "stop/master-2", "remove/master-2", "add/master-2", "start/master-2", "prove"),
			func(f *etcdops.Facts, v *etcdops.Verdict) { renamed(f, v, "new") }, goesOn, ""},
		"a rejoin that died in the addition": {nodeops.ProcedureRejoin, 1, left(nil, "stop/master-2", "remove/master-2", "add/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) { renamed(f, v, "new") }, goesOn, ""},
		"a rejoin whose journal was lost before the addition": {nodeops.ProcedureRejoin, 1, left(nil, "stop/master-2", "remove/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				renamed(f, v, "new")
				f.Members[1].Name = "" // it has never started
				down(f, v, 1, brokenDB)
				held(f, 1)
			}, goesOn, ""},
		"a rejoin, and the member was removed and added by hand": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				renamed(f, v, "new")
				f.Members[1].Name = ""
				down(f, v, 1, brokenDB)
			}, goesOn, ""},
		"a rejoin, done by somebody else": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1", "stop/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) { renamed(f, v, "other") }, "again.member", ""},
		"a rejoin, done by somebody else, and the unit is held": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1", "stop/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				renamed(f, v, "other")
				f.Nodes[1].Service.Held, f.Nodes[1].Service.HeldByUs = true, true
			}, goesOn, "guard.run-fits.holds-past"},
		"a rejoin on another machine, whose unit is held": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1", "stop/master-2"),
			func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Host.MachineID = "other"; held(f, 1) }, goesOn, "guard.run-fits.holds"},
		"a rejoin, done by somebody else, and its node is not seen": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1", "stop/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) { renamed(f, v, "other"); f.Nodes[1].Reachable = false }, goesOn, "guard.run-fits.block"},
		"a rejoin, and the member came up by itself": {nodeops.ProcedureRejoin, 1, left(nil, "save/master-1"),
			func(*etcdops.Facts, *etcdops.Verdict) {}, "again.healthy", ""},
		"the proof of a restart, on another cluster of the name": {nodeops.ProcedureRestart, 1, left(nil, "restart/master-2", "prove"),
			func(f *etcdops.Facts, _ *etcdops.Verdict) {
				for i := range f.Nodes {
					f.Nodes[i].Endpoint.ClusterID = "c2"
				}
			}, "again.cluster", ""},
		"the proof of a restart, on other machines": {nodeops.ProcedureRestart, 1, left(nil, "restart/master-2", "prove"),
			func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[1].Host.MachineID = "other" }, "again.machine", ""},
		"the proof of a restart": {nodeops.ProcedureRestart, 1, left(nil, "restart/master-2", "prove"),
			func(*etcdops.Facts, *etcdops.Verdict) {}, goesOn, ""},
		"a salvage, right after the crash": {nodeops.ProcedureSalvage, 2, left(nil, "save/master-1", "prepare/master-1", "stop/master-1"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				for i := range 3 {
					down(f, v, i, brokenDB)
				}
				held(f, 0)
			}, goesOn, ""},
		"a salvage, and the members are back": {nodeops.ProcedureSalvage, 2, left(nil, "save/master-1", "prepare/master-1"),
			func(*etcdops.Facts, *etcdops.Verdict) {}, "again.healthy", ""},
		"a salvage, and the cluster has taken writes and lost its quorum again": {nodeops.ProcedureSalvage, 2, left(nil, "save/master-1", "prepare/master-1"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				down(f, v, 1, brokenDB)
				down(f, v, 2, brokenDB)
				f.Nodes[0].Endpoint.Revision += 5
			}, goesOn, "served-since"},
		"a salvage, and somebody let etcd go that it had stopped": {nodeops.ProcedureSalvage, 2, left(nil, "save/master-1", "stop/master-1", "stop/master-2"),
			func(f *etcdops.Facts, v *etcdops.Verdict) {
				down(f, v, 1, brokenDB)
				down(f, v, 2, brokenDB)
			}, goesOn, "served-since"},
		"a salvage after which another one restored": {nodeops.ProcedureSalvage, 2, left(nil, "stop/master-1", "env/master-1", "start/master-1"),
			func(*etcdops.Facts, *etcdops.Verdict) {}, "again.restored", ""},
		"a salvage after which another one restored, and an API server is still off": {
			nodeops.ProcedureSalvage, 2, left(nil, "api-off/master-1", "stop/master-1", "env/master-1", "start/master-1"),
			func(f *etcdops.Facts, _ *etcdops.Verdict) {
				f.Nodes[0].Plane = []nodeops.PlaneFacts{{Name: "kube-scheduler", Held: "/etc/kubernetes/novatui/kube-scheduler.yaml"}}
			}, goesOn, "guard.run-fits.plane",
		},
	} {
		t.Run(name, func(t *testing.T) {
			was, judged := broken(c.down)
			pl := newPlanner(nil, planning.Stored{Facts: was, Verdict: judged}, planning.Request{Procedure: c.procedure, Nodes: []string{"master-2"}, Tag: "20261103-140314"})
			if pl.In.Replaces() {
				pl.In.Request.Nodes = nil
			}
			f, v := factsOf(3)
			c.now(&f, &v)
			pl.Live.Set(f, v)
			got := checkAgain(pl, c.state)
			if got.Overtaken.ID != c.overtaken {
				t.Errorf("overtaken: %+v, want %q", got.Overtaken, c.overtaken)
			}
			blocked := ""
			for _, g := range got.Guards {
				if said := g.Check(); said.Result == engine.Block {
					blocked = g.ID
					if g.ID == "run-fits" && said.Override != "" {
						t.Errorf("%s can be overridden", said.Reason.ID)
					}
					if strings.HasPrefix(c.blocks, "guard.") {
						blocked = said.Reason.ID
					}
					for _, lang := range msg.Languages {
						if msg.New(lang).S(said.Reason) == "" {
							t.Errorf("%s: %s says nothing", lang, g.ID)
						}
					}
				}
			}
			if blocked != c.blocks {
				t.Errorf("blocked by %q, want %q", blocked, c.blocks)
			}
		})
	}
}
