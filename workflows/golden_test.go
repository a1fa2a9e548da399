package workflows

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

var updateGolden = flag.Bool("golden-update", false, "write the golden plans")

// goldenCase is a cluster, how it is broken, and what is asked for.
type goldenCase struct {
	members int
	spoil   func(*etcdops.Facts, *etcdops.Verdict)
	request planning.Request
}

// goldenCases are every procedure, on each platform and in the states that change its plan.
func goldenCases() map[string]goldenCase {
	broken := func(f *etcdops.Facts, v *etcdops.Verdict, nodes ...int) {
		for _, i := range nodes {
			down(f, v, i, brokenDB)
		}
	}
	salvage := planning.Request{Procedure: nodeops.ProcedureSalvage}
	return map[string]goldenCase{
		"restart": {3, func(f *etcdops.Facts, v *etcdops.Verdict) { down(f, v, 1, etcdops.Cause{}) }, restartOf("master-2")},
		"restart-without-quorum": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{})
			down(f, v, 2, etcdops.Cause{})
		}, restartOf("master-2", "master-3")},
		"relieve-full-disk": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			down(f, v, 1, etcdops.Cause{ID: "disk-full", Confidence: etcdops.Certain, Outside: true})
			fullDisk(f, 1)
		}, relieveOf("master-2")},
		"relieve-wrong-clock": {3, func(f *etcdops.Facts, v *etcdops.Verdict) { wrongClock(f, 2) }, relieveOf("master-3")},
		"rejoin":              {3, func(f *etcdops.Facts, v *etcdops.Verdict) { broken(f, v, 1) }, rejoinOf("master-2")},
		"rejoin-not-listed": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			broken(f, v, 1)
			f.Members = append(f.Members[:1:1], f.Members[2:]...)
			v.Members = append(v.Members[:1:1], v.Members[2:]...)
			v.Quorum.Voters, v.Quorum.Healthy = 2, 2
		}, rejoinOf("master-2")},
		"rejoin-on-a-disk-of-its-own": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			broken(f, v, 1)
			f.Nodes[1].Data.MountPoint = true
		}, rejoinOf("master-2")},
		"rejoin-of-five": {5, func(f *etcdops.Facts, v *etcdops.Verdict) { broken(f, v, 3) }, rejoinOf("master-4")},
		"remove":         {3, func(f *etcdops.Facts, v *etcdops.Verdict) { silence(f, v, 2) }, removalOf("master-3")},
		"remove-two-of-five": {5, func(f *etcdops.Facts, v *etcdops.Verdict) {
			silence(f, v, 3)
			silence(f, v, 4)
		}, removalOf("master-4", "master-5")},
		"salvage-without-gone-machines": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			silence(f, v, 1)
			silence(f, v, 2)
		}, planning.Request{Procedure: nodeops.ProcedureSalvage, Gone: []string{"master-2", "master-3"}}},
		"restore": {3, loseAll, restoreFrom("master-1")},
		"restore-of-five": {5, func(f *etcdops.Facts, v *etcdops.Verdict) {
			broken(f, v, 0, 1, 2, 3, 4)
		}, restoreFrom("master-1")},
		"salvage-of-a-running-survivor": {3, func(f *etcdops.Facts, v *etcdops.Verdict) { broken(f, v, 1, 2) }, salvage},
		"salvage-of-a-silent-survivor": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			broken(f, v, 1, 2)
			down(f, v, 0, etcdops.Cause{})
		}, salvage},
		"practice": {3, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Config.Environment = "staging"
			for i := range f.Nodes {
				f.Nodes[i].Host.Staging = true
			}
		}, planning.Request{Procedure: nodeops.ProcedurePractice}},
		"pods-postrestore": {3, afterRestore, planning.Request{Procedure: nodeops.ProcedurePostRestore, DeleteNodes: []string{"worker-lost"}}},
		"defrag":           {3, quotaFull, defragRequest()},
		"defrag-of-one":    {1, quotaFull, defragRequest()},
		"pods-defrag": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			quotaFull(f, v)
		}, defragRequest()},
		"readdress":     {3, func(f *etcdops.Facts, v *etcdops.Verdict) { move(f, v, 1) }, readdressOf("master-2")},
		"readdress-all": {3, func(f *etcdops.Facts, v *etcdops.Verdict) { move(f, v, 0, 1, 2) }, salvage},
		"pods-readdress": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			move(f, v, 1)
		}, readdressOf("master-2")},
		"pods-restart": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			down(f, v, 1, etcdops.Cause{})
		}, restartOf("master-2")},
		"pods-rejoin": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			broken(f, v, 1)
		}, rejoinOf("master-2")},
		"pods-restore": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			loseAll(f, v)
		}, restoreFrom("master-1")},
		"renew": {3, func(f *etcdops.Facts, _ *etcdops.Verdict) { withCerts(f, f.CollectedAt.AddDate(0, 0, 7)) }, renewOf("master-1", "master-2", "master-3")},
		"renew-without-quorum": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			withCerts(f, f.CollectedAt.Add(-time.Hour))
			for i := range f.Nodes {
				down(f, v, i, etcdops.Cause{ID: "cert-expired", Confidence: etcdops.Certain, Outside: true})
			}
		}, renewOf("master-1", "master-2", "master-3")},
		"renew-signed-elsewhere": {3, func(f *etcdops.Facts, _ *etcdops.Verdict) {
			withCerts(f, f.CollectedAt.AddDate(0, 0, 7))
			f.Nodes[0].Authorities = nil
		}, renewOf("master-2")},
		"pods-renew": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			withKubeadmCerts(f, f.CollectedAt.Add(-time.Hour))
			for i := range f.Nodes {
				down(f, v, i, etcdops.Cause{ID: "cert-expired", Confidence: etcdops.Certain, Outside: true})
			}
		}, renewOf("master-1", "master-2", "master-3")},
		"join":                {4, spare, joinOf("master-4")},
		"join-again":          {3, func(f *etcdops.Facts, v *etcdops.Verdict) { setUpWhole(f); bare(f, v, 1) }, joinOf("master-2")},
		"join-for-a-lost-one": {6, lostAndSpare, joinOf("master-6", "master-3")},
		"restore-beside-api-pods": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			besideAPI(f)
			loseAll(f, v)
		}, restoreFrom("master-1")},
		"pods-restore-of-a-replaced-cluster": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			down(f, v, 1, brokenDB)
			down(f, v, 2, brokenDB)
			replaced(f, v)
		}, restoreFrom("master-1")},
		"remove-beside-api-lists": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			listMembers(f)
			silence(f, v, 2)
		}, removalOf("master-3")},
		"readdress-beside-api-lists": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			listMembers(f)
			move(f, v, 1)
		}, readdressOf("master-2")},
		"pods-readdress-beside-api-lists": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			inPods(f)
			listMembers(f)
			move(f, v, 1)
		}, readdressOf("master-2")},
		"join-beside-api-lists": {4, func(f *etcdops.Facts, v *etcdops.Verdict) {
			spare(f, v)
			listMembers(f)
		}, joinOf("master-4")},
		"salvage-beside-api-lists": {3, func(f *etcdops.Facts, v *etcdops.Verdict) {
			listMembers(f)
			silence(f, v, 2)
			move(f, v, 0, 1)
		}, planning.Request{Procedure: nodeops.ProcedureSalvage, Gone: []string{"master-3"}}},
	}
}

// TestGoldenPlans: the plan of every procedure, whole, as a person reads it. Whoever
// changes what a procedure does on a cluster sees it in the diff of testdata; whoever
// only moves code leaves these files as they are. `make golden` writes them.
func TestGoldenPlans(t *testing.T) {
	for name, c := range goldenCases() {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(c.members)
			c.spoil(&f, &v)
			p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, c.request)
			if len(p.Stages) == 0 {
				t.Fatalf("no stages; guards %+v", p.Guards)
			}
			compareGolden(t, name, planText(p))
			if p.NoReturnStage == p.Stages[0].ID {
				return // nothing of it can be taken back
			}
			compareGolden(t, name+"-rollback", planText(rollbackOf(t, f, v, p)))
			if f.Platform() == nodeops.PlatformSystemd {
				p.Basis = inSystemdsWords(t, p.Basis)
				compareGolden(t, name+"-rollback", planText(rollbackOf(t, f, v, p)))
			}
		})
	}
}

// inPods makes a cluster one of kubeadm, with an API server beside each member.
func inPods(f *etcdops.Facts) {
	for i := range f.Nodes {
		f.Nodes[i].Platform = nodeops.PlatformKubeadm
	}
	besideAPI(f)
}

// besideAPI puts an API server beside each member, in a static pod.
func besideAPI(f *etcdops.Facts) {
	for i := range f.Nodes {
		f.Nodes[i].APIServer, f.Nodes[i].API = nodeops.APIServerPod, nodeops.ServiceFacts{State: nodeops.ServiceRunning}
	}
}

// replaced makes what the first member serves a new Kubernetes, and the snapshot that of before.
func replaced(f *etcdops.Facts, v *etcdops.Verdict) {
	v.State = etcdops.ClusterReplaced
	copied := func(node string, kind etcddb.Kind, path, kubernetes string, to etcddb.Line) etcdops.Copy {
		return etcdops.Copy{Reference: to == "", To: etcddb.Relation{Line: to}, Copy: etcddb.Copy{
			Node: node, Kind: kind, Path: path, Condition: etcddb.Whole, Kubernetes: etcddb.Kubernetes{UID: kubernetes},
		}}
	}
	f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
		copied("master-1", etcddb.Member, "", "new", ""), copied("master-1", etcddb.Snapshot, archive, "theirs", etcddb.Foreign),
		copied("master-2", etcddb.Data, "/db", "", etcddb.Older), copied("master-3", etcddb.Data, "/db", "", etcddb.Older),
	}}
}

// inSystemdsWords gives a plan's facts as novatui stored them before a service had a state
// of its own: whoever takes back such a run must get the same plan.
func inSystemdsWords(t *testing.T, basis json.RawMessage) json.RawMessage {
	t.Helper()
	var stored map[string]any
	if err := json.Unmarshal(basis, &stored); err != nil {
		t.Fatal(err)
	}
	for _, n := range stored["facts"].(map[string]any)["nodes"].([]any) {
		unit := n.(map[string]any)["unit"].(map[string]any)
		if _, ok := unit["state"]; !ok {
			t.Fatalf("the service has no state any more: %v", unit)
		}
		delete(unit, "state")
		unit["load"] = "loaded"
	}
	old, err := json.Marshal(stored)
	if err != nil {
		t.Fatal(err)
	}
	return old
}

// rollbackOf plans to take back a run that went as far as there is a way back, as the
// cluster was when the run began. Guards speak of the cluster as it is now and are not
// the point.
func rollbackOf(t *testing.T, f etcdops.Facts, v etcdops.Verdict, p engine.Plan) engine.Plan {
	t.Helper()
	f.Nodes = slices.Clone(f.Nodes)
	for i := range f.Nodes {
		f.Nodes[i].Asides = []string{f.Nodes[i].Data.Path + ".novatui-" + p.Tag}
	}
	back, err := Rollback(t.Context(), noSite{}, f, v, p, wholeRun(p))
	if err != nil {
		t.Fatal(err)
	}
	return back
}

// wholeRun is the state of a run that went as far as there is a way back.
func wholeRun(p engine.Plan) engine.State {
	state := engine.State{Run: "run-1", Steps: map[string]engine.StepState{}, Begun: true}
	for _, stage := range p.Stages {
		if stage.ID == p.NoReturnStage && !p.NoReturnCosts {
			break
		}
		for _, s := range stage.Steps {
			state.Steps[s.ID] = engine.StepState{Status: engine.StatusDone, Runs: 1}
		}
	}
	return state
}

// planText is a plan as a runbook: its stages, on each node the steps, in each step the
// commands with their arguments. A script of assets/remote is named, not printed.
func planText(p engine.Plan) string {
	var b strings.Builder
	pr := msg.New("en")
	fmt.Fprintf(&b, "%s\n", pr.S(p.Title))
	for _, m := range append([]msg.Msg{p.Kept, p.WayBack, p.NoReturn, p.Afterwards, p.Loss.Complete, p.Loss.Summary}, p.Loss.Details...) {
		if !m.Zero() && m.ID != "rollback.ends" { // that repeats the diagnosis
			fmt.Fprintf(&b, "%s\n", pr.S(m))
		}
	}
	for _, stage := range p.Stages {
		mark := ""
		if stage.ID == p.NoReturnStage {
			mark = " (no rollback from here)"
			if p.NoReturnCosts {
				mark = " (from here, rollback loses new writes)"
			}
		}
		fmt.Fprintf(&b, "\n%s: %s%s\n", stage.ID, pr.S(stage.Title), mark)
		for _, s := range stage.Steps {
			fmt.Fprintf(&b, "  [%s] %s: %s (%s)\n", s.Node, s.ID, pr.S(s.Title), s.Effect)
			for _, c := range s.Commands {
				fmt.Fprintf(&b, "    %s$ %s\n", onAnother(c.Node, s.Node), commandLine(c.Command))
			}
		}
	}
	b.WriteString("\nguards\n")
	for _, g := range p.Guards {
		fmt.Fprintf(&b, "  %s %s\n", g.Result, g.ID)
	}
	return b.String()
}

func onAnother(node, of string) string {
	if node == of {
		return ""
	}
	return "[" + node + "] "
}

func commandLine(c remote.Command) string {
	name, args, ok := script.Of(c)
	if !ok {
		return c.Line()
	}
	words := []string{name}
	for _, a := range args {
		words = append(words, remote.Quote(a))
	}
	return strings.Join(words, " ")
}

// compareGolden compares a text with its file in testdata, or writes it.
func compareGolden(t *testing.T, name, got string) {
	t.Helper()
	file := filepath.Join("testdata", name+".txt")
	if *updateGolden {
		if err := errors.Join(os.MkdirAll("testdata", 0o750), os.WriteFile(file, []byte(got), 0o600)); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("%v (make golden writes it)", err)
	}
	if err != nil || string(want) != got {
		t.Errorf("%s is another plan now (make golden writes it; look at the diff): %v\n%s", name, err, got)
	}
}
