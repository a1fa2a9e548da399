package main

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// TestDiagnosisNamesNoPlantedSnapshot: the command that diagnose prints to be copied
// never has a snapshot in it that somebody else could have written. The list has it,
// last and with the reason.
func TestDiagnosisNamesNoPlantedSnapshot(t *testing.T) {
	now := time.Date(2026, 11, 3, 14, 0, 0, 0, time.UTC)
	good := etcdops.SnapshotFile{Node: "master-2", Path: "/backup/good.db", Modified: now.Add(-24 * time.Hour)}
	planted := etcdops.SnapshotFile{Node: "master-1", Path: "/tmp/evil.db", Modified: now,
		Doubt: etcdops.SnapshotDoubt{Reason: "owner", Who: "nobody"}}
	for _, lang := range msg.Languages {
		pr := msg.New(lang)
		for want, files := range map[string][]etcdops.SnapshotFile{
			"--snapshot master-2:/backup/good.db": {planted, good},
			"    novatui snapshot list\n":         {planted},
		} {
			d := diagnoseJSON{
				Headline: "x", Recommended: recommendedJSON{Procedure: "restore"},
				Snapshots: snapshotsAsJSON(etcdops.Facts{Nodes: []etcdops.NodeFacts{{Node: "master-1", Snapshots: files}}}, pr),
			}
			var b strings.Builder
			if err := writeDiagnosis(&b, d, pr); err != nil {
				t.Fatal(err)
			}
			if text := b.String(); !strings.Contains(text, want) || !strings.Contains(text, "nobody") || strings.Contains(text, "--snapshot master-1") {
				t.Errorf("%s: no %q in\n%s", lang, want, text)
			}
		}
	}
}
