package output

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// TestDiagnosisNamesTheRunAtWork: what to do about a run that holds the cluster
// depends on whether it is alive.
func TestDiagnosisNamesTheRunAtWork(t *testing.T) {
	for _, lang := range msg.Languages {
		for _, stale := range []bool{false, true} {
			var b strings.Builder
			d := Diagnosis{Headline: "x", Holder: &Holder{Owner: "ann", Run: "run-7", Stale: stale}}
			d.Unfinished = []engine.RunInfo{{ID: "run-7", Changed: true, Standing: engine.MustResume}}
			if err := (Console{Stdout: &b, Printer: msg.New(lang)}).WriteDiagnosis(d); err != nil {
				t.Fatal(err)
			}
			text := strings.Join(strings.Fields(b.String()), " ")
			if !strings.Contains(text, "ann") || strings.Contains(text, "novatui resume run-7 --take-over") != stale {
				t.Errorf("%s, stale %t:\n%s", lang, stale, b.String())
			}
		}
	}
}

// TestStoppedRestartDoesNotHideTheRejoin: a member lost its data during a restart, so that run can never finish.
func TestStoppedRestartDoesNotHideTheRejoin(t *testing.T) {
	for _, c := range []struct {
		run     engine.RunInfo
		advised bool
	}{
		{engine.RunInfo{Procedure: "restart", Changed: true, Standing: engine.Superseded}, true},
		{engine.RunInfo{Procedure: "restart", Changed: true, Active: true}, false},
		{engine.RunInfo{Procedure: "rejoin", Changed: true, Standing: engine.MustResume}, false},
	} {
		var b strings.Builder
		d := Diagnosis{Recommended: recommendedJSON{Procedure: "rejoin", Nodes: []string{"m3"}}, Unfinished: []engine.RunInfo{c.run}}
		if err := (Console{Stdout: &b, Printer: msg.New("en")}).WriteDiagnosis(d); err != nil || strings.Contains(b.String(), "novatui plan rejoin") != c.advised {
			t.Errorf("%+v: %v\n%s", c.run, err, &b)
		}
	}
}

// TestDiagnosisNamesNoPlantedSnapshot: the command that diagnose prints to be copied
// never has a snapshot in it that somebody else could have written. The list has it,
// last and with the reason.
func TestDiagnosisNamesNoPlantedSnapshot(t *testing.T) {
	now := time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)
	good := nodeops.Snapshot{Node: "master-2", Path: "/backup/good.db", Modified: now.Add(-24 * time.Hour)}
	planted := nodeops.Snapshot{Node: "master-1", Path: "/tmp/evil.db", Modified: now,
		Doubt: nodeops.SnapshotDoubt{Reason: "owner", Who: "nobody"}}
	for _, lang := range msg.Languages {
		pr := msg.New(lang)
		for want, files := range map[string][]nodeops.Snapshot{
			"--snapshot master-2:/backup/good.db": {planted, good},
			"    novatui snapshot list\n":         {planted},
		} {
			d := Diagnosis{
				Headline: "x", Recommended: recommendedJSON{Procedure: "restore"},
				Snapshots: encodeSnapshots(etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "master-1", Snapshots: files}}}.Snapshots(), pr),
			}
			var b strings.Builder
			if err := (Console{Stdout: &b, Printer: pr}).WriteDiagnosis(d); err != nil {
				t.Fatal(err)
			}
			if text := b.String(); !strings.Contains(text, want) || !strings.Contains(text, "nobody") || strings.Contains(text, "--snapshot master-1") {
				t.Errorf("%s: no %q in\n%s", lang, want, text)
			}
		}
	}
}

// TestDiagnosisTellsUsersAndSnapshots: the text says what the users of Kubernetes
// notice and since when, what threatens, and which snapshots there are, so that
// nobody has to read JSON for a plan.
func TestDiagnosisTellsUsersAndSnapshots(t *testing.T) {
	since := time.Date(2026, 11, 3, 14, 3, 0, 0, time.UTC)
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", Reachable: true}}}
	for i := range 7 {
		f.Nodes[0].Snapshots = append(f.Nodes[0].Snapshots, nodeops.Snapshot{Node: "m1",
			Path: "/backup/" + string(rune('a'+i)) + ".db", Modified: since.Add(time.Duration(i) * time.Hour),
		})
	}
	v := etcdops.Verdict{
		State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Needed: 2}, NoWritesSince: since,
		Risks:       risk.List{risk.New(risk.Disk, msg.M("threat.disk", "node", "m1", "percent", 97, "path", "/var/lib/etcd"))},
		Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureRestart},
	}
	for lang, words := range map[string][]string{
		"en": {"Nothing can be deployed", "since " + msg.Stamp(since)[:10], "m1 is 97% full", "m1:/backup/g.db", "and 2 older"},
		"ru": {"Деплои и перенос подов невозможны", "Запись невозможна", "заполнен на 97%", "m1:/backup/g.db", "более старых: 2"},
	} {
		pr := msg.New(lang)
		var b strings.Builder
		d := NewDiagnosis(f, v, workflows.Assess(f, v), pr)
		d.Origin = engine.Origin{ClusterFile: "my lab.yaml"}
		if err := (Console{Stdout: &b, Printer: pr}).WriteDiagnosis(d); err != nil {
			t.Fatal(err)
		}
		if command := "\n  novatui plan restart --cluster 'my lab.yaml'"; !strings.Contains(b.String(), command) {
			t.Errorf("%s: a command that works when it is pasted is missing:\n%s", lang, b.String())
		}
		said := strings.Join(strings.Fields(b.String()), " ")
		for _, want := range words {
			if !strings.Contains(said, want) {
				t.Errorf("%s: %q is missing in:\n%s", lang, want, b.String())
			}
		}
	}
}

func TestRepairIsOneCommandAtATerminal(t *testing.T) {
	for given, want := range map[string]string{
		"novatui plan rejoin --node m2":      "novatui rejoin --node m2 --nodes m1",
		"novatui plan defrag --out p.json":   "novatui plan defrag --out p.json --nodes m1",
		"novatui plan rebuild --snapshot ab": "novatui plan rebuild --snapshot ab --nodes m1 --out rebuild-plan.json",
	} {
		if got := (Console{Attended: true}).completeCommand(given, "--nodes m1"); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestHealthyDiagnosisListsSavedBackupsAndNoFixes(t *testing.T) {
	f, pr := etcdops.Facts{CollectedAt: time.Now(), Nodes: []nodeops.NodeFacts{{Node: "m1", Reachable: true}}}, msg.New("en")
	v := etcdops.Verdict{State: etcdops.ClusterHealthy, Quorum: etcdops.Quorum{Holds: true}, Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureNone}}
	v.PotentialLoss.Saved = []etcddb.Copy{{Kind: etcddb.Snapshot, Path: "/home/ops/a.db", Modified: f.CollectedAt}}
	var b strings.Builder
	err := Console{Stdout: &b, Printer: pr}.WriteDiagnosis(NewDiagnosis(f, v, workflows.Assess(f, v), pr))
	if text := b.String(); err != nil || !strings.Contains(text, "@local:/home/ops/a.db") || strings.Contains(text, "salvage") || strings.Contains(text, "novatui backup") {
		t.Errorf("%v\n%s", err, text)
	}
}
