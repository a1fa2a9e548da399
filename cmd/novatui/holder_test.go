package main

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// TestDiagnosisNamesTheRunAtWork: what to do about a run that holds the cluster
// depends on whether it is alive.
func TestDiagnosisNamesTheRunAtWork(t *testing.T) {
	for _, lang := range msg.Languages {
		for _, stale := range []bool{false, true} {
			var b strings.Builder
			d := diagnoseJSON{Headline: "x", Holder: &holderJSON{Owner: "ann", Run: "run-7", Stale: stale}}
			if err := writeDiagnosis(&b, d, msg.New(lang)); err != nil {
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
		{engine.RunInfo{Procedure: "restart", Changed: true}, true},
		{engine.RunInfo{Procedure: "restart", Changed: true, Active: true}, false},
		{engine.RunInfo{Procedure: "rejoin", Changed: true}, false},
	} {
		var b strings.Builder
		d := diagnoseJSON{Recommended: recommendedJSON{Procedure: "rejoin", Nodes: []string{"m3"}}, runs: []engine.RunInfo{c.run}}
		if err := writeDiagnosis(&b, d, msg.New("en")); err != nil || strings.Contains(b.String(), "novatui plan rejoin") != c.advised {
			t.Errorf("%+v: %v\n%s", c.run, err, &b)
		}
	}
}
