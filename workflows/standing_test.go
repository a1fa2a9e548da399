package workflows

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// interruptRun returns a run that was planned while its nodes were down, and has died in the last of the steps.
func interruptRun(t *testing.T, p nodeops.Procedure, broken []int, steps ...string) engine.RunInfo {
	t.Helper()
	f, v := factsOf(3)
	request := planning.Request{Procedure: p, Tag: "20261103-140314"}
	for _, i := range broken {
		down(&f, &v, i, brokenDB)
		if ScopeOf(p) != AllNodes {
			request.Nodes = append(request.Nodes, f.Nodes[i].Node)
		}
	}
	v.Recommended = etcdops.Recommendation{Procedure: p, Nodes: request.Nodes}
	input, inputErr := json.Marshal(request)
	basis, err := json.Marshal(planning.Stored{Facts: f, Verdict: v})
	testkit.Must(t, errors.Join(inputErr, err))
	plan := engine.Plan{Procedure: string(p), Tag: request.Tag, Input: input, Basis: basis, Stages: []engine.Stage{{ID: "all"}}}
	for _, id := range steps {
		_, node := planning.About(id)
		plan.Stages[0].Steps = append(plan.Stages[0].Steps, engine.Step{ID: id, Node: node, Effect: remote.Change})
	}
	state := left(nil, steps...)
	state.Changed = true
	return engine.NewInfo("", state.Run, plan, state, false)
}

func TestJudgeRun(t *testing.T) {
	const rejoin, salvage, restart = nodeops.ProcedureRejoin, nodeops.ProcedureSalvage, nodeops.ProcedureRestart
	fix := func(p nodeops.Procedure, nodes ...string) etcdops.Recommendation {
		return etcdops.Recommendation{Procedure: p, Nodes: nodes}
	}
	resume := etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Why: msg.M("diagnosis.rec.resume")}
	removed := interruptRun(t, rejoin, []int{1}, "stop/master-2", "remove/master-2", "aside/master-2")
	started := interruptRun(t, rejoin, []int{1}, "stop/master-2", "remove/master-2", "start/master-2", "promote/master-2")
	stopping := interruptRun(t, salvage, []int{1, 2}, "prepare/master-1", "stop/master-1")
	for name, c := range map[string]struct {
		run        engine.RunInfo
		down, held []int
		away       bool // master-2 cannot be reached
		fix        etcdops.Recommendation
		want       engine.Standing
	}{
		"half a rejoin":                   {removed, []int{1}, []int{1}, false, resume, engine.MustResume},
		"and a second member is corrupt":  {removed, []int{1, 2}, []int{1}, false, fix(salvage, "master-1"), engine.Superseded},
		"and a second member is stopped":  {removed, []int{1, 2}, []int{1}, false, fix(restart, "master-3"), engine.Waiting},
		"and its node is unreachable":     {removed, []int{1}, nil, true, fix(nodeops.ProcedureFixCause, "master-2"), engine.Waiting},
		"the new member is corrupt again": {started, []int{1}, nil, false, fix(rejoin, "master-2"), engine.Superseded},
		"a rejoin that has only saved":    {interruptRun(t, rejoin, []int{1}, "snapshot/master-1"), []int{1}, nil, false, fix(rejoin, "master-2"), engine.MustResume},
		"and the member is back":          {interruptRun(t, rejoin, []int{1}, "snapshot/master-1"), nil, nil, false, fix(nodeops.ProcedureNone), engine.Obsolete},
		"half a salvage":                  {stopping, []int{0, 1, 2}, []int{0}, false, fix(nodeops.ProcedureRestore), engine.MustResume},
		"and the others are back":         {stopping, []int{0}, []int{0}, false, resume, engine.MustRollBack},
		"a restart that did not help":     {interruptRun(t, restart, []int{1}, "restart/master-2"), []int{1}, nil, false, fix(rejoin, "master-2"), engine.Superseded},
		"a restart that is still due":     {interruptRun(t, restart, []int{1}, "restart/master-2"), []int{1}, nil, false, fix(restart, "master-2"), engine.MustResume},
		"a defrag that silences a member": {engine.RunInfo{Procedure: "defrag", Changed: true}, []int{1}, nil, false, fix(restart, "master-2"), engine.MustResume},
		"a defrag, and all data is lost":  {engine.RunInfo{Procedure: "defrag", Changed: true}, []int{0, 1, 2}, nil, false, fix(nodeops.ProcedureRestore), engine.Superseded},
		"the rollback of a restore":       {engine.RunInfo{Procedure: "rollback", Undoes: "1-restore-a", Changed: true}, []int{0, 1, 2}, nil, false, fix(nodeops.ProcedureRestore), engine.MustResume},
		"a run that has changed nothing":  {engine.RunInfo{Procedure: "rejoin"}, []int{1}, nil, false, fix(rejoin, "master-2"), engine.Optional},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			for _, i := range c.down {
				down(&f, &v, i, brokenDB)
			}
			for _, i := range c.held {
				f.Nodes[i].Service.Held, f.Nodes[i].Service.HeldByUs, f.Nodes[i].Service.State = true, true, nodeops.ServiceStopped
			}
			f.Nodes[1].Reachable, v.Recommended = !c.away, c.fix
			got := JudgeRun(c.run, f, v)
			if got.Standing != c.want {
				t.Errorf("standing %d (%s), want %d", got.Standing, msg.New("en").S(got.Why), c.want)
			}
			if closing := ExplainClosing(c.run, f, v, Opened{}); closing.Zero() == (c.want == engine.Obsolete) {
				t.Errorf("closed without a fix for: %+v", closing)
			}
		})
	}
}

func TestHalfDoneRunIsNotHiddenByALaterOne(t *testing.T) {
	at := time.Date(2027, 1, 4, 13, 0, 0, 0, time.UTC)
	restore := engine.RunInfo{ID: "restore", Procedure: "restore", Changed: true, Started: at}
	restart := engine.RunInfo{ID: "restart", Procedure: "restart", Changed: true, Started: at.Add(time.Minute)}
	unchanged := engine.RunInfo{ID: "unchanged", Procedure: "rejoin", Started: at.Add(2 * time.Minute)}
	active := engine.RunInfo{ID: "active", Procedure: "defrag", Active: true, Started: at.Add(-time.Minute)}
	f, v := factsOf(3)
	f.Nodes[0].Service.HeldByUs, f.Nodes[0].Service.HeldBy = true, restore.ID
	for recommended, want := range map[nodeops.Procedure][]string{
		nodeops.ProcedureSalvage: {"active", "restore", "unchanged", "restart"},
		nodeops.ProcedureRestart: {"active", "restart", "restore", "unchanged"},
	} {
		var got []string
		v.Recommended.Procedure = recommended
		for _, run := range JudgeRuns([]engine.RunInfo{unchanged, restart, restore, active}, f, v) {
			got = append(got, run.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("with a %s recommended: got %q, want %q", recommended, got, want)
		}
	}
}
