package workflows

import (
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
)

// TestSalvageOfASilentMember: whoever restarted the last sound member before he
// asked novatui gets its data all the same. They come from a copy, with everything
// stopped before; a survivor that still answers is asked first.
func TestSalvageOfASilentMember(t *testing.T) {
	stages := func(p engine.Plan) string {
		var ids []string
		for _, s := range p.Stages {
			ids = append(ids, s.ID)
		}
		return strings.Join(ids, " ")
	}
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	down(&f, &v, 2, brokenDB)
	live := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
	if got := stages(live); !strings.HasPrefix(got, "way-back prepare stop ") {
		t.Errorf("a survivor that answers: stages %s", got)
	}
	down(&f, &v, 0, etcdops.Cause{})
	p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
	if final, typed := blocks(p); len(final)+len(typed) > 0 {
		t.Fatalf("blocked by %v %v", final, typed)
	}
	if got := stages(p); !strings.HasPrefix(got, "stop stopped way-back prepare aside place ") {
		t.Errorf("a silent one: stages %s", got)
	}
	var short []string
	if _, step := p.Step("snapshot/master-1"); step != nil {
		for _, c := range step.Commands {
			short = append(short, strings.SplitN(c.Command.Brief.ID, ".", 2)[1])
		}
	}
	if got := strings.Join(short, " "); got != "make-run-dir copy-data mark-log salvage" {
		t.Errorf("the snapshot of a copy on master-1 takes: %s", got)
	}
}

// TestSalvageTakesTheFurtherLog: among silent members the end of the log decides. Where
// it is not known, or where a log is of another cluster and as many members have that
// one, a person has to say so.
func TestSalvageTakesTheFurtherLog(t *testing.T) {
	ends := func(cluster string, term, index uint64) nodeops.LogFacts {
		return nodeops.LogFacts{ClusterID: cluster, Term: term, Index: index, Commit: index - 2}
	}
	for _, c := range []struct {
		name   string
		logs   [3]nodeops.LogFacts
		source string
		typed  []string
	}{
		{"none was read", [3]nodeops.LogFacts{}, "master-1", []string{"newest-read"}},
		{"the second goes further", [3]nodeops.LogFacts{ends("c", 3, 70), ends("c", 3, 72), ends("c", 2, 90)}, "master-2", nil},
		{"a later term beats a longer log", [3]nodeops.LogFacts{ends("c", 3, 70), ends("c", 2, 900), ends("c", 2, 901)}, "master-1", nil},
		{"one was left out of a restore", [3]nodeops.LogFacts{ends("old", 9, 9000), ends("c", 2, 71), ends("c", 2, 70)}, "master-2", nil},
		{"every one is of a cluster of its own", [3]nodeops.LogFacts{ends("a", 2, 70), ends("b", 2, 71), ends("c", 2, 72)}, "master-3", []string{"newest-read"}},
	} {
		f, v := factsOf(3)
		for i := range 3 {
			down(&f, &v, i, etcdops.Cause{})
			f.Nodes[i].Log = c.logs[i]
		}
		p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
		_, typed := blocks(p)
		if _, step := p.Step("snapshot/" + c.source); step == nil || !slices.Equal(typed, c.typed) {
			t.Errorf("%s: not from %s, or typed %v", c.name, c.source, typed)
		}
	}
}

// TestLogsAreReadAgainBeforeTheyAreUsed: between plan and salvage a member came up and
// went on. Its data are not left behind unseen.
func TestLogsAreReadAgainBeforeTheyAreUsed(t *testing.T) {
	f, v := factsOf(3)
	for i := range 3 {
		down(&f, &v, i, etcdops.Cause{})
		f.Nodes[i].Log = nodeops.LogFacts{ClusterID: "c", Term: 3, Index: 70}
	}
	if r := guard.RequireNewestLog("master-1").Evaluate(f, v); r.Status != engine.Pass {
		t.Errorf("logs that are alike: %+v", r)
	}
	f.Nodes[1].Log.Index = 75
	if r := guard.RequireNewestLog("master-1").Evaluate(f, v); r.Status != engine.Block {
		t.Errorf("a log that goes further now: %+v", r)
	}
}

// TestEmptyClusterInPlaceOfTheRealOne: two wiped members have founded a new cluster
// while the third, which has the data, was down. It is not started into that one, and
// nothing of it counts as newer data; its own are saved.
func TestEmptyClusterInPlaceOfTheRealOne(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 0, etcdops.Cause{})
	f.Nodes[0].Service.State, f.Nodes[0].Service.Result = nodeops.ServiceStopped, nodeops.ResultSuccess
	f.Nodes[0].Data.DBUsedBytes, f.Members[0].ClientURLs = 20<<20, nil
	for i := 1; i < 3; i++ {
		e := &f.Nodes[i].Endpoint
		e.LeaderID, e.DBSize, e.Revision, e.RaftIndex, e.Applied = "a2", 20<<10, 1, 7, 7
	}
	v = diagnosis.Diagnose(f)
	p := mustBuild(t, noSite{}, f, v, restartOf("master-1"))
	if final, _ := blocks(p); !slices.Contains(final, "one-history") {
		t.Errorf("restart of the member with the data: blocked by %v", final)
	}
	p = mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
	if final, typed := blocks(p); len(final)+len(typed) > 0 {
		t.Errorf("salvage is blocked by %v %v", final, typed)
	}
	if _, step := p.Step("snapshot/master-1"); step == nil {
		t.Error("the data do not come from master-1")
	}
	if p.Loss.Summary.Zero() || len(p.Loss.Details) == 0 {
		t.Errorf("the plan does not say that what the empty cluster holds is lost: %v", p.Loss)
	}
	p = mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
	if final, typed := blocks(p); len(final) > 0 || !slices.Equal(typed, []string{"newer-data-exists"}) {
		t.Errorf("restore is blocked by %v %v", final, typed)
	}
}

func TestRestoreTouchesNothingBeforeTheCopyIsReady(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
	if final, typed := blocks(p); len(final)+len(typed) > 0 {
		t.Fatalf("blocked by %v %v", final, typed)
	}
	order := map[string]int{}
	for i, s := range p.Stages {
		order[s.ID] = i
	}
	var first []string
	for _, step := range p.Stages[0].Steps {
		first = append(first, step.ID)
	}
	want := []string{"verify/master-1", "prepare/master-1", "distribute/master-2", "prepare/master-2", "distribute/master-3", "prepare/master-3"}
	if !slices.Equal(first, want) {
		t.Errorf("the first stage is %v", first)
	}
	if !(order["prepare"] < order["stop"] &&
		order["stopped"] < order["aside"] && order["aside"] < order["place"] && order["env"] < order["start"]) {
		t.Errorf("the stages are in the wrong order: %v", order)
	}
	for _, s := range p.Stages {
		for _, step := range s.Steps {
			for _, c := range step.Commands {
				if slices.ContainsFunc(c.Command.Argv, func(a string) bool { return a == "rm" || strings.Contains(a, "rm -rf") }) {
					t.Errorf("step %s deletes: %s", step.ID, c.Command.Line())
				}
			}
		}
	}
	_, prepare := p.Step("prepare/master-2")
	line := prepare.Commands[0].Command.Line()
	for _, want := range []string{"--bump-revision=1000000000", "--mark-compacted", "--initial-cluster-token=k8s_etcd-novatui-20261103-140314", "--name=etcd2"} {
		if !strings.Contains(line, want) {
			t.Errorf("%s is missing in %s", want, line)
		}
	}
}

// TestSalvageStopsMembersWithoutALogFirst: while the survivor runs, it tells them
// that they belong to a cluster already; without it two of them found an empty one.
func TestSalvageStopsMembersWithoutALogFirst(t *testing.T) {
	f, v := factsOf(3)
	for _, i := range []int{0, 2} {
		down(&f, &v, i, etcdops.Cause{ID: "data-dir-empty", Confidence: etcdops.Certain, Data: true})
		f.Nodes[i].WAL.HasWAL = false
	}
	p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
	at := map[string]int{}
	for i, s := range p.Stages {
		for _, step := range s.Steps {
			at[step.ID] = i
		}
	}
	for _, empty := range []string{"stop/master-1", "stop/master-3"} {
		if at[empty] >= at["stop/master-2"] || at[empty] == 0 {
			t.Errorf("%s is in stage %d, the survivor's stop in stage %d", empty, at[empty], at["stop/master-2"])
		}
	}
}

func TestRevisionsGrowByAddition(t *testing.T) {
	plan := func(procedure nodeops.Procedure, revision int64) (int64, error) {
		f, v := factsOf(3)
		for i := range f.Nodes {
			f.Nodes[i].Endpoint.Revision = revision
		}
		snapshot, r := goodSnapshot("master-1"), planning.Request{Procedure: procedure}
		if snapshot.Revision = revision - 5; procedure == nodeops.ProcedureRestore {
			r = restoreFrom("master-1")
		}
		p, err := Build(t.Context(), noSite{found: []nodeops.Snapshot{snapshot}}, f, v, r)
		if err != nil {
			return 0, err
		}
		o, err := Open(p)
		return o.Request.Bump, err
	}
	for _, procedure := range []nodeops.Procedure{nodeops.ProcedureRestore, nodeops.ProcedureSalvage} {
		revision := int64(400)
		for range 30 {
			bump, err := plan(procedure, revision)
			if revision += bump; err != nil || bump < etcdops.DefaultBump || revision >= 1<<53 {
				t.Fatalf("%s: a bump of %d has led to revision %d (%v)", procedure, bump, revision, err)
			}
		}
		if _, err := plan(procedure, math.MaxInt64-etcdops.DefaultBump); !errors.Is(err, engine.ErrRefused) {
			t.Errorf("%s: an overflow is not refused: %v", procedure, err)
		}
	}
}

// TestSecondRestoreOfASnapshot: whoever watches the cluster must never wait for revisions
// that lie behind it, also when the same snapshot is restored again an hour later.
func TestSecondRestoreOfASnapshot(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	site := noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}
	began := func(f etcdops.Facts) int64 {
		p, err := Build(t.Context(), site, f, v, restoreFrom("master-1"))
		if err != nil {
			t.Fatal(err)
		}
		_, prepare := p.Step("prepare/master-2")
		m := regexp.MustCompile(`--bump-revision=(\d+)`).FindStringSubmatch(prepare.Commands[0].Command.Line())
		if m == nil {
			t.Fatal(prepare.Commands[0].Command.Line())
		}
		n, err := strconv.ParseInt(m[1], 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	first := began(f)
	f.CollectedAt = f.CollectedAt.Add(time.Hour)
	if second, busy := began(f), first+3600*5000; second <= busy {
		t.Errorf("revisions go back: from %d to %d", busy, second)
	}
	// The operator's clock is wrong, and a member still tells how far the cluster was.
	f.CollectedAt = time.Date(1970, 1, 2, 0, 0, 0, 0, time.UTC)
	f.Nodes[1].Endpoint.Revision = first
	if again := began(f); again <= first {
		t.Errorf("revisions go back: from %d to %d", first, again)
	}
}
