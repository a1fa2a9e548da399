package workflows

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// noSite is for plans that ask nothing while they are made.
type noSite struct {
	draft.Site
	found []nodeops.Snapshot
	// cannot is the node on which novatui's own program does not run.
	cannot string
}

func (s noSite) Equip(_ context.Context, f etcdops.Facts) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes {
		own := &f.Nodes[i].Versions.Own
		if own.Path = "/var/lib/novatui/bin/etcdutl"; f.Nodes[i].Node == s.cannot {
			*own = nodeops.OwnTool{Why: msg.M("program.noexec", "path", "/var/lib")}
		}
	}
	return f
}

// FindCopies finds that no member has what the healthy ones lack.
func (noSite) FindCopies(_ context.Context, f etcdops.Facts, _ bool) (etcdops.Facts, error) {
	f.Copies.LookedAt = f.CollectedAt
	for _, n := range f.Nodes {
		c := etcdops.Copy{Copy: etcddb.Copy{Node: n.Node, Kind: etcddb.Data, Condition: etcddb.Whole}, To: etcddb.Relation{Line: etcddb.Older}}
		if n.Endpoint.Answers {
			c.Kind, c.To.Line = etcddb.Member, etcddb.Same
		}
		if n.Endpoint.Answers && !slices.ContainsFunc(f.Copies.List, func(c etcdops.Copy) bool { return c.Reference }) {
			c.Reference, c.To = true, etcddb.Relation{}
		}
		f.Copies.List = append(f.Copies.List, c)
	}
	return f, nil
}

func (s noSite) Inspect(_ context.Context, _ etcdops.Facts, node, path string, _ []nodeops.Snapshot) (nodeops.Snapshot, error) {
	for _, i := range s.found {
		if i.Node == node && i.Path == path {
			return i, nil
		}
	}
	return nodeops.Snapshot{}, errors.New("no such file")
}

const archive = "/tmp/etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2026-11-03_120000.db.tar.gz"

func goodSnapshot(node string) nodeops.Snapshot {
	return nodeops.Snapshot{
		Node: node, Path: archive, Archive: true, SizeBytes: 1 << 20, SHA256: strings.Repeat("a", 64),
		ContentBytes: 20 << 20, ContentSHA256: strings.Repeat("b", 64), Hash: nodeops.HashOK, Revision: 900, TotalKeys: 800, Version: "3.7.0",
		PeerURLs: []string{"https://10.0.0.7:2380", "https://10.0.0.2:2380"},
	}
}

func mustBuild(t *testing.T, site draft.Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request) engine.Plan {
	t.Helper()
	r.Tag = "20261103-140314"
	p, err := Build(context.Background(), site, f, v, r)
	if err != nil {
		t.Fatalf("Build: %v", err)
	}
	return p
}

// cutOff makes it look as if the answer of a node had ended before it told of the log.
func cutOff(n *nodeops.NodeFacts) {
	n.Error = "probing the node: the answer is cut off"
	n.WAL = nodeops.DirFacts{Error: "the probe was cut off before it had looked"}
}

func blocks(p engine.Plan) (final, typed []string) {
	for _, g := range p.Guards {
		switch {
		case g.Result == engine.Block && g.Override == "":
			final = append(final, g.ID)
		case g.Result == engine.Block && !g.Overridden:
			typed = append(typed, g.ID)
		}
	}
	return final, typed
}

// TestRejoinBesideAnotherOneDown: a release that adds no member meanwhile would leave the cluster
// without the one that was removed.
func TestRejoinBesideAnotherOneDown(t *testing.T) {
	for version, want := range map[string][]string{"3.5.29": {"others-up"}, "3.6.10": {"others-up"}, "3.5.30": nil, "3.7.3": nil} {
		f, v := factsOf(5)
		down(&f, &v, 1, brokenDB)
		down(&f, &v, 2, brokenDB)
		for i := range f.Nodes {
			f.Nodes[i].Versions.Etcd = version
		}
		if final, _ := blocks(mustBuild(t, noSite{}, f, v, rejoinOf("master-2"))); !slices.Equal(final, want) {
			t.Errorf("etcd %s: blocked by %v, want %v", version, final, want)
		}
	}
}

// TestAddPromisesALearnerOnlyIfItAddsOne: a voting member raises the quorum before it starts.
func TestAddPromisesALearnerOnlyIfItAddsOne(t *testing.T) {
	for version, learner := range map[string]bool{"3.4.23": false, "3.4.24": true, "3.5.6": false, "3.5.7": true, "": false} {
		f, v := factsOf(3)
		down(&f, &v, 1, brokenDB)
		for i := range f.Nodes {
			f.Nodes[i].Versions.Etcd = version
		}
		_, add := mustBuild(t, noSite{}, f, v, rejoinOf("master-2")).Step("add/master-2")
		if add == nil {
			t.Fatalf("etcd %q: the plan adds no member", version)
		}
		if command := add.Commands[0].Command.Line(); strings.Contains(command, "--learner") != learner {
			t.Errorf("etcd %q: %s", version, command)
		}
		for lang, words := range map[string][2]string{
			"en": {"starts as a learner", "counts toward quorum"},
			"ru": {"начнёт как learner", "учитываться в кворуме"},
		} {
			if why := msg.New(lang).S(add.Why); strings.Contains(why, words[0]) != learner || strings.Contains(why, words[1]) == learner {
				t.Errorf("etcd %q: %s", version, why)
			}
		}
	}
}

func TestRejoinRenamesASeparateWALDirectory(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	n := &f.Nodes[1]
	n.WAL = n.Data
	n.WAL.Path, n.WAL.Real, n.Env.Values["ETCD_WAL_DIR"] = "/wal/etcd", "/wal/etcd", "/wal/etcd"
	p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{n.Node}})
	_, step := p.Step("aside/" + n.Node)
	if step == nil {
		t.Fatalf("got the stages %+v, want one that renames the data", p.Stages)
	}
	for _, dir := range []nodeops.DirFacts{n.Data, n.WAL} {
		aside := nodeops.AsidePath(dir, "20261103-140314")
		if !slices.ContainsFunc(step.Commands, func(c engine.NodeCommand) bool { return strings.Contains(c.Command.Line(), aside) }) {
			t.Errorf("got the commands %+v, want one that renames %s to %s", step.Commands, dir.Path, aside)
		}
	}
}

func TestRejoinOfABrokenMember(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	// Flags that only repeat the env file change nothing.
	f.Nodes[1].Service.Args = []string{
		"/bin/bash", "-c", `"GOMAXPROCS=$(nproc)`, "/usr/bin/etcd", `--name="${ETCD_NAME}"`, "--data-dir=/var/lib/etcd/data/", "--wal-dir=$SOMEWHERE",
	}
	p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}})
	if final, typed := blocks(p); len(final)+len(typed) > 0 {
		t.Fatalf("blocked by %v %v", final, typed)
	}
	var stages []string
	for _, s := range p.Stages {
		stages = append(stages, s.ID)
	}
	want := []string{"way-back", "copy", "stop", "remove", "aside", "add", "env", "start", "promote", "prove"}
	if !slices.Equal(stages, want) {
		t.Errorf("stages %v, want %v", stages, want)
	}
	if p.NoReturnStage != "remove" || !p.Destroys() {
		t.Errorf("no way back after %q, destroys %t", p.NoReturnStage, p.Destroys())
	}
	// A follower is asked, not the leader.
	if _, step := p.Step("snapshot/master-3"); step == nil {
		t.Error("the snapshot does not come from the healthy follower master-3")
	}
}

// TestRejoinClearsTheAlarmOfTheOldMember: etcd keeps it and refuses requests to the
// whole cluster. What others have raised is not ours to clear.
func TestRejoinClearsTheAlarmOfTheOldMember(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	f.Nodes[1].Endpoint.Alarms = []string{"CORRUPT"}
	p := mustBuild(t, noSite{}, f, v, rejoinOf("master-2"))
	if _, step := p.Step("disarm/master-3"); step == nil || p.Stages[len(p.Stages)-2].ID != "disarm" {
		t.Error("the alarm is not disarmed before the proof")
	}
	f.Nodes[0].Endpoint.Alarms = []string{"NOSPACE"}
	p = mustBuild(t, noSite{}, f, v, rejoinOf("master-2"))
	if _, step := p.Step("disarm/master-3"); step != nil {
		t.Error("another member's alarm would be disarmed")
	}
}

func rejoinOf(node string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRejoin, Nodes: []string{node}}
}

func restartOf(nodes ...string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRestart, Nodes: nodes}
}

func restoreFrom(node string) planning.Request {
	return planning.Request{Procedure: nodeops.ProcedureRestore, Snapshots: []planning.SnapshotRef{{Node: node, Path: archive}}}
}

func loseAll(f *etcdops.Facts, v *etcdops.Verdict) {
	for i := range f.Nodes {
		down(f, v, i, brokenDB)
	}
}

func TestBadSnapshotsAreBlocked(t *testing.T) {
	for name, c := range map[string]struct {
		spoil        func(*nodeops.Snapshot)
		final, typed string
	}{
		"bit-flipped":       {func(i *nodeops.Snapshot) { i.Hash = nodeops.HashBad }, "snapshot-sound", ""},
		"truncated":         {func(i *nodeops.Snapshot) { i.Hash = nodeops.HashMissing }, "snapshot-sound", ""},
		"a copied database": {func(i *nodeops.Snapshot) { i.Hash, i.CopiedDB = nodeops.HashMissing, true }, "", "snapshot-sound"},
		"without keys":      {func(i *nodeops.Snapshot) { i.TotalKeys = 0 }, "snapshot-sound", ""},
		"unreadable":        {func(i *nodeops.Snapshot) { i.Error = "not a database" }, "snapshot-sound", ""},
		"another cluster's": {func(i *nodeops.Snapshot) { i.PeerURLs = []string{"https://10.0.1.2:2380"} }, "", "snapshot-ours"},
		"of a newer etcd":   {func(i *nodeops.Snapshot) { i.Version = "3.8.0" }, "", "snapshot-fits"},
		"planted by a user": {func(i *nodeops.Snapshot) { i.Doubt = nodeops.SnapshotDoubt{Reason: "mode"} }, "", "snapshot-trusted"},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			loseAll(&f, &v)
			bad := goodSnapshot("master-1")
			c.spoil(&bad)
			p := mustBuild(t, noSite{found: []nodeops.Snapshot{bad}}, f, v, restoreFrom("master-1"))
			final, typed := blocks(p)
			if c.final != "" && !slices.Contains(final, c.final) || c.typed != "" && !slices.Contains(typed, c.typed) {
				t.Errorf("blocks are %v and %v", final, typed)
			}
		})
	}
}

func TestThreeDifferentSnapshotsAreBlocked(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	site := noSite{}
	r := planning.Request{Procedure: nodeops.ProcedureRestore}
	for i, n := range f.Nodes {
		s := goodSnapshot(n.Node)
		s.ContentSHA256 = strings.Repeat(string(rune('b'+i)), 64)
		site.found = append(site.found, s)
		f.Nodes[i].Snapshots = []nodeops.Snapshot{{Node: n.Node, Path: archive}}
		r.Snapshots = append(r.Snapshots, planning.SnapshotRef{Node: n.Node, Path: archive})
	}
	p := mustBuild(t, site, f, v, r)
	if final, _ := blocks(p); !slices.Contains(final, "snapshot-same") {
		t.Errorf("three named snapshots: blocks are %v", final)
	}
	// The same path on all nodes, not said which one is meant.
	r.Snapshots = []planning.SnapshotRef{{Path: archive}}
	p = mustBuild(t, site, f, v, r)
	if final, _ := blocks(p); !slices.Contains(final, "snapshot-same") {
		t.Errorf("one path, three contents: blocks are %v", final)
	}
}

// TestAMaskIsNoReasonToKeepBadData: a colleague, or a rejoin that was interrupted, has
// masked a member whose database is broken. That the unit is masked does not speak
// against a salvage; that a sound member's is, does.
func TestAMaskIsNoReasonToKeepBadData(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 1, brokenDB)
	down(&f, &v, 2, brokenDB)
	v.Causes = append(v.Causes, etcdops.Cause{ID: "stopped-by-supervisor", Node: "master-2", Confidence: etcdops.Certain, Outside: true})
	r := planning.Request{Procedure: nodeops.ProcedureSalvage}
	if final, typed := blocks(mustBuild(t, noSite{}, f, v, r)); len(final)+len(typed) > 0 {
		t.Errorf("blocked by %v %v", final, typed)
	}
	v.Causes = slices.DeleteFunc(v.Causes, func(c etcdops.Cause) bool { return c.Data && c.Node == "master-2" })
	if _, typed := blocks(mustBuild(t, noSite{}, f, v, r)); !slices.Contains(typed, "cause-outside-data") {
		t.Errorf("a masked member that may be sound: typed %v", typed)
	}
}

func TestOverrideMustBeTypedExactly(t *testing.T) {
	f, v := factsOf(3)
	down(&f, &v, 1, etcdops.Cause{})
	r := rejoinOf("master-2")
	for phrase, want := range map[string]bool{
		"data-cause nova-test": true, "data-cause": false, "yes": false, "": false, "data-cause nova-prod": false,
	} {
		r.Overrides = map[string]string{"data-cause": phrase}
		_, typed := blocks(mustBuild(t, noSite{}, f, v, r))
		if overridden := !slices.Contains(typed, "data-cause"); overridden != want {
			t.Errorf("phrase %q overrides: %t, want %t", phrase, overridden, want)
		}
	}
}

func TestPlanIsTheSameWhenBuiltAgain(t *testing.T) {
	f, v := factsOf(5)
	down(&f, &v, 3, brokenDB)
	p := mustBuild(t, noSite{}, f, v, rejoinOf("master-4"))
	again, err := Rebuild(noSite{}, p)
	if err != nil {
		t.Fatal(err)
	}
	if again.Hash != p.Hash {
		t.Error("the rebuilt plan has another hash")
	}
	if _, err := Reapply(context.Background(), noSite{}, f, v, p, nil); err != nil {
		t.Errorf("applied on the same facts: %v", err)
	}
	down(&f, &v, 4, brokenDB)
	if _, err := Reapply(context.Background(), noSite{}, f, v, p, nil); !errors.Is(err, engine.ErrPlanStale) {
		t.Errorf("applied after another member fell: %v, want ErrPlanStale", err)
	}
}

// TestPlanOutlivesACrash: a member that works for moments between two crashes makes no plan stale. One that has
// worked for long does, when it falls.
func TestPlanOutlivesACrash(t *testing.T) {
	for since, same := range map[int64]bool{20: true, 3600: false} {
		f, v := factsOf(3)
		f.Nodes[1].Service.Restarts, f.Nodes[1].Service.SinceSeconds = 3, since
		up := draft.Identity(planning.Stored{Facts: f, Verdict: v})
		down(&f, &v, 1, etcdops.Cause{})
		f.Nodes[1].Service.State = nodeops.ServiceRetrying
		if got := draft.Identity(planning.Stored{Facts: f, Verdict: v}) == up; got != same {
			t.Errorf("after %d seconds: the same cluster %t", since, got)
		}
	}
}

// TestEveryStepOfEveryProcedure: what changes has a probe and a verification,
// and says why it is there and what its failure means.
func TestEveryStepOfEveryProcedure(t *testing.T) {
	for name, make := range map[string]func() engine.Plan{
		"rejoin": func() engine.Plan {
			f, v := factsOf(3)
			down(&f, &v, 1, brokenDB)
			return mustBuild(t, noSite{}, f, v, rejoinOf("master-2"))
		},
		"restart without quorum": func() engine.Plan {
			f, v := factsOf(3)
			down(&f, &v, 1, etcdops.Cause{})
			down(&f, &v, 2, etcdops.Cause{})
			return mustBuild(t, noSite{}, f, v, restartOf("master-2", "master-3"))
		},
		"restore": func() engine.Plan {
			f, v := factsOf(3)
			loseAll(&f, &v)
			return mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
		},
		"salvage": func() engine.Plan {
			f, v := factsOf(3)
			down(&f, &v, 1, brokenDB)
			down(&f, &v, 2, brokenDB)
			return mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := make()
			if final, _ := blocks(p); len(final) > 0 || len(p.Stages) == 0 {
				t.Fatalf("blocked by %v, %d stages", final, len(p.Stages))
			}
			for _, s := range p.Stages {
				for _, step := range s.Steps {
					if step.Title.Zero() || step.Why.Zero() || step.IfItFails.Zero() {
						t.Errorf("step %s has no title, why or what a failure means", step.ID)
					}
					if step.Effect != remote.Read && (step.Probe == nil || step.Verify == nil) {
						t.Errorf("step %s changes something without probe or verification", step.ID)
					}
				}
			}
		})
	}
}

// TestRunbooksAreTheirPlans: what diagnose and the wizard show of a procedure before it is
// chosen are the stages of the very plan.
func TestRunbooksAreTheirPlans(t *testing.T) {
	oneDown := func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 1, brokenDB) }
	lost := func(f *etcdops.Facts, v *etcdops.Verdict) { oneDown(f, v); down(f, v, 2, brokenDB) }
	silent := func(f *etcdops.Facts, v *etcdops.Verdict) { lost(f, v); down(f, v, 0, etcdops.Cause{}) }
	for _, c := range []struct {
		spoil func(*etcdops.Facts, *etcdops.Verdict)
		p     nodeops.Procedure
	}{
		{oneDown, nodeops.ProcedureRestart}, {oneDown, nodeops.ProcedureRejoin}, {lost, nodeops.ProcedureRestart},
		{lost, nodeops.ProcedureSalvage}, {silent, nodeops.ProcedureSalvage}, {silent, nodeops.ProcedureRestore},
	} {
		f, v := factsOf(3)
		c.spoil(&f, &v)
		list := Assess(f, v)
		a := list[slices.IndexFunc(list, func(a Assessed) bool { return a.Procedure == c.p })]
		r := planning.Request{Procedure: c.p}
		switch c.p {
		case nodeops.ProcedureRestart, nodeops.ProcedureRejoin:
			r.Nodes = a.Nodes
		case nodeops.ProcedureRestore:
			r = restoreFrom("master-1")
		default:
		}
		p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, r)
		pr := msg.New("en")
		var want, got []string
		for _, s := range p.Stages {
			want = append(want, fmt.Sprint(pr.S(s.Title), s.ID == p.NoReturnStage, s.ID == p.NoReturnStage && p.NoReturnCosts))
		}
		for _, s := range a.Stages {
			got = append(got, fmt.Sprint(pr.S(s.Title), s.NoReturn, s.Costs))
		}
		if len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s: the runbook says %q, the plan %q", c.p, got, want)
		}
	}
}

// opened is Open for a plan that can be read.
func opened(t *testing.T, p engine.Plan) Opened {
	t.Helper()
	o, err := Open(p)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func (noSite) CompareCopy(_ context.Context, f etcdops.Facts, _, _ string) etcdops.Facts { return f }
