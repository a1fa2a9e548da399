package output

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
	"github.com/novatui/novatui/test/testkit"
)

func newFullDisk() []etcdops.Cause {
	return []etcdops.Cause{{
		ID: "disk-full", Confidence: etcdops.Certain, Title: msg.Raw("full disk"), Why: msg.Raw("No room."),
		Evidence: []etcdops.Evidence{{Source: "log", Line: 7, Text: "no space left on device"}},
		Do:       []msg.Msg{msg.Raw("Free some."), msg.Raw("Free some.")}, DoNot: []msg.Msg{msg.Raw("Keep the WAL.")},
		Commands: []etcdops.FixCommand{{Line: "df -h"}}, CommandsOn: msg.Raw("On the node:"),
	}, {
		ID: "apiserver-down", Symptom: true, Title: msg.Raw("no API"), ExplainedBy: etcdops.CauseRef{ID: "disk-full"},
		Evidence: []etcdops.Evidence{{Source: "log", File: "api.log", Line: 2, Text: "refused", Count: 3, LastLine: 9}},
	}}
}

func TestEveryCommandShowsACauseAlike(t *testing.T) {
	const (
		root   = "full disk (certain, disk-full)\n  No room.\n  | log:7: no space left on device\n"
		quoted = "  -> no API (apiserver-down)\n     | api.log:2: refused [3 times, last at line 9]\n"
		fix    = "  + Free some.\n  - Keep the WAL.\n\nOn the node:\n    df -h\n"
	)
	causes, pr := newFullDisk(), msg.New("en")
	var live, files, pasted strings.Builder
	testkit.Must(t,
		Console{Stdout: &live, Printer: pr}.WriteDiagnosis(Diagnosis{causes: causes}),
		WriteFileDiagnosis(&files, fromfiles.Diagnosis{Current: []fromfiles.CauseGroup{{Members: []string{"m1"}, Causes: causes}}}, pr, Width),
		WriteExplanation(&pasted, explain.Answer{Causes: causes}, pr))
	for got, want := range map[string]string{
		live.String():   "\ncluster: " + root + "  -> cluster: no API (apiserver-down)\n" + fix,
		files.String():  "\nm1: " + root + quoted + fix,
		pasted.String(): "\n" + root + quoted + fix,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestExplainKeepsACauseWhoseRootIsGone(t *testing.T) {
	causes := newFullDisk()
	causes[1].ExplainedBy.ID, causes[1].Do = "slow-disk", []msg.Msg{msg.Raw("Restart it.")}
	var b strings.Builder
	testkit.Must(t, WriteExplanation(&b, explain.Answer{Causes: causes}, msg.New("en")))
	if !strings.Contains(b.String(), "related:\n\nno API (symptom, apiserver-down)\n") || strings.Contains(b.String(), "Restart") {
		t.Errorf("it is to be listed, without advice:\n%s", &b)
	}
}

func TestEveryCommandEncodesACauseAlike(t *testing.T) {
	causes, pr := newFullDisk(), msg.New("en")
	decode := func(v any) map[string]any {
		encoded, err := json.Marshal(v)
		testkit.Must(t, err)
		var result struct{ Causes []map[string]any }
		testkit.Must(t, json.Unmarshal(encoded, &result))
		return result.Causes[0]
	}
	want := decode(NewExplanation(explain.Answer{Causes: causes}, pr))
	for own, got := range map[string]map[string]any{
		"node":    decode(NewDiagnosis(etcdops.Facts{}, etcdops.Verdict{Causes: causes}, nil, pr)),
		"members": decode(NewFileDiagnosis(fromfiles.Diagnosis{Current: []fromfiles.CauseGroup{{Causes: causes[:1]}}}, pr)),
	} {
		_, hasOwn := got[own]
		if delete(got, own); !hasOwn || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v and %q", got, want, own)
		}
	}
}
