package report

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/verify"
)

// TestReportDoesNotCallADegradedClusterHealthy: a run that proved what it was
// about says so, and names who is still down.
func TestReportDoesNotCallADegradedClusterHealthy(t *testing.T) {
	for want, down := range map[string][]string{"report.headline.proved": nil, "report.headline.partly": {"etcd2"}} {
		r := Report{Summary: Summary{Proved: true, StillDown: down}}
		if got := r.headline().ID; got != want {
			t.Errorf("with %q still down the headline is %s, want %s", down, got, want)
		}
	}
}

// TestReportOffersNoCleanupBeforeTheProof: a run that stopped part-way names the
// copies and the old data, and no command that takes them away: they are the
// way back.
func TestReportOffersNoCleanupBeforeTheProof(t *testing.T) {
	plan := engine.Plan{Tag: "20261121-120000"}
	after := Look{Known: true, Facts: etcdops.Facts{Nodes: []nodeops.NodeFacts{{
		Node: "m1", Runs: []string{"/var/lib/novatui/" + plan.Tag}, Asides: []string{"/var/lib/etcd.novatui-" + plan.Tag},
	}}}}
	for proved, want := range map[bool]int{false: 0, true: 2} {
		r := Report{Summary: Summary{Proved: proved}}
		r.files(t.TempDir(), workflows.Opened{Plan: plan}, after)
		if got := len(r.Summary.Cleanup); got != want {
			t.Errorf("proved %t: %d commands to clean up, want %d: %+v", proved, got, want, r.Summary.Cleanup)
		}
		if len(r.Summary.Files) < 2 {
			t.Errorf("proved %t: named are only %+v", proved, r.Summary.Files)
		}
	}
}

func TestReportListsOnlyItsOwnDropIn(t *testing.T) {
	facts := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", Kept: []string{"/etc/90" + nodeops.ReleasedSuffix}}}}
	for step, want := range map[string]int{"stop/m1": 1, "stop/m2": 0, "defrag/m1": 0} {
		plan := engine.Plan{Tag: "20261121-120000", Stages: []engine.Stage{{Steps: []engine.Step{{ID: step}}}}}
		var r Report
		r.files("", workflows.Opened{Plan: plan, Before: planning.Stored{Facts: facts}}, Look{Known: true, Facts: facts})
		if len(r.Summary.Files) != want {
			t.Errorf("after %s, with a drop-in from before: %+v", step, r.Summary.Files)
		}
	}
}

// TestReportOpensWithTheCause: before the result stand the cause, what it meant for
// users and how long nothing could be written; what was done is told in the past
// tense; who killed the member and the full disk remain, so that nothing is "nothing".
func TestReportOpensWithTheCause(t *testing.T) {
	began := time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC)
	facts := etcdops.Facts{
		CollectedAt: began, Nodes: []nodeops.NodeFacts{{Node: "m2"}}, Members: []nodeops.Member{{Name: "etcd2", Node: "m2"}},
	}
	basis, err := json.Marshal(planning.Stored{Facts: facts, Verdict: etcdops.Verdict{
		State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Needed: 2}, NoWritesSince: began.Add(-5 * time.Minute),
		Causes: []etcdops.Cause{{ID: "unknown", Node: "m2", Confidence: etcdops.Certain, Title: msg.M("diagnosis.unknown.killed.title")}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	plan := engine.Plan{
		Procedure: "restart", Input: []byte("{}"), Basis: basis, Title: msg.M("restart.title", "members", []string{"etcd2"}),
		Stages: []engine.Stage{{Steps: []engine.Step{
			{ID: "restart/m2", Node: "m2", Effect: remote.Change, Title: msg.M("step.restart.title", "node", "m2")},
			{ID: "wait/m2", Node: "m2", Effect: remote.Read, Title: msg.M("step.wait.title", "member", "etcd2")},
		}}},
	}
	done := func(from, to int) engine.StepState {
		return engine.StepState{Status: engine.StatusDone, Runs: 1, Started: began.Add(time.Duration(from) * time.Second), Ended: began.Add(time.Duration(to) * time.Second)}
	}
	state := engine.State{
		Run: "r1", Started: began, Ended: began.Add(time.Minute), Outcome: engine.OutcomeDone,
		Steps: map[string]engine.StepState{"restart/m2": done(0, 10), "wait/m2": done(10, 30)},
	}
	after := Look{Known: true, Facts: facts, Verdict: etcdops.Verdict{
		State: etcdops.ClusterHealthy,
		Risks: risk.List{risk.New(risk.Disk, msg.M("threat.disk", "node", "m2", "percent", 97, "path", "/var/lib/etcd"))},
	}}
	for lang, inOrder := range map[string][]string{
		"en": {"# Restarted etcd2", "etcd2 on m2 had been killed", "which stops deploys and rescheduling", "Writes were unavailable for 5m30s", "**The run finished", "## To do", "what killed etcd2", "97% full", "## Changes", "Restarted etcd on m2"},
		"ru": {"# Выполнен перезапуск: etcd2", "etcd2 (m2) убили сигналом SIGKILL", "невозможны деплой и перенос подов", "Запись не работала 5 мин 30 с", "**Операция завершена", "## Что осталось", "что убило etcd2", "заполнен на 97%", "## Что сделано", "etcd на m2 перезапущен"},
	} {
		text := Build(t.TempDir(), opened(t, plan), state, after, GoneFile{}).Markdown(msg.New(lang))
		rest := text
		for _, want := range inOrder {
			_, behind, found := strings.Cut(rest, want)
			if !found {
				t.Fatalf("%s: %q is missing, or stands too early, in:\n%s", lang, want, text)
			}
			rest = behind
		}
	}
}

// TestReportBeginsWithWhatIsDueNow: after a restore the API servers answer with what they
// remember until they are restarted, so that this comes before all that can wait, also
// where nobody looked at the cluster again. A run that is past its point of no return is
// gone on with, and no way back is offered.
func TestReportBeginsWithWhatIsDueNow(t *testing.T) {
	step := engine.Step{ID: "start/m1", Node: "m1", Effect: remote.Change, Title: msg.M("step.start.title", "node", "m1")}
	state := func(o engine.Outcome) engine.State {
		return engine.State{Run: "r1", Outcome: o, Steps: map[string]engine.StepState{step.ID: {Status: engine.StatusDone, Runs: 1}}}
	}
	plan := engine.Plan{Input: []byte("{}"), Basis: []byte("{}"), Stages: []engine.Stage{{ID: "start", Steps: []engine.Step{step}}}}
	restore, rejoin := plan, plan
	restore.Procedure, restore.Afterwards, restore.NoReturnStage, restore.NoReturnCosts = "restore", msg.M("restore.afterwards"), "start", true
	rejoin.Procedure, rejoin.NoReturnStage = "rejoin", "start"
	pods := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", APIServer: nodeops.APIServerPod}}}
	for name, c := range map[string]struct {
		plan    engine.Plan
		outcome engine.Outcome
		after   Look
		want    []string // the first that remain
		line    string
	}{
		"restored":                     {restore, engine.OutcomeDone, Look{}, []string{"restore.todo.api", "restore.todo.watchers"}, "systemctl restart kube-apiserver (as"},
		"restored, with static pods":   {restore, engine.OutcomeDone, Look{Known: true, Facts: pods}, []string{"advice.todo.restart"}, "control plane on m1"},
		"a restore that has stopped":   {restore, engine.OutcomeStopped, Look{}, []string{"report.todo.resume", "rollback.todo"}, ""},
		"a rejoin that cannot go back": {rejoin, engine.OutcomeStopped, Look{}, []string{"report.todo.resume", "report.todo.look"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			todo := Build(t.TempDir(), opened(t, c.plan), state(c.outcome), c.after, GoneFile{}).Summary.Todo
			for i, want := range c.want {
				if len(todo) <= i || todo[i].Text.ID != want {
					t.Fatalf("what remains: %+v, want first %q", todo, c.want)
				}
			}
			if said := msg.New("en").S(todo[0].Text); !strings.Contains(said, c.line) {
				t.Errorf("%q does not name %q", said, c.line)
			}
		})
	}
}

// TestCommandsOfAReportCanBeCopied: people copy them from the file and from the page that is
// made of it, so that no character of them may be changed for Markdown, nor understood by it.
func TestCommandsOfAReportCanBeCopied(t *testing.T) {
	for _, command := range []string{
		"find /var -name '*_a*' | grep -c '\\.db' <x  && echo `date` & ``", "`date`", "mv -- 'a  b' c", "echo $(ls | wc -l)",
	} {
		inSentence := msg.M("report.todo.gone-file", "nodes", []string{"m_1*"}, "line", command)
		r := Report{
			Title: msg.M("restart.title", "members", []string{"etcd2"}),
			Summary: Summary{
				Todo:    []Todo{{Text: inSentence}, {Text: msg.M("report.todo.procedure", "why", inSentence)}},
				Cleanup: []Cleanup{{Node: "m1", Line: command}},
			},
			Timeline: []Step{{Node: "m1", Title: msg.M("step.start.title", "node", "m1"), Status: engine.StatusFailed, Error: "x", Why: inSentence}},
		}
		for _, lang := range msg.Languages {
			text, found := r.Markdown(msg.New(lang)), 0
			for line := range strings.Lines(text) {
				if !strings.Contains(line, command) {
					continue
				}
				found++
				inBlock := strings.Contains(strings.ReplaceAll(text, "  # m1\n", ""), "```\n"+line+"  ```") && line == "  "+command+"\n"
				if spans := codeSpans(line); !inBlock && (len(spans) != 1 || spans[0] != command) {
					t.Errorf("%s: the page shows %q instead of %q", lang, spans, command)
				}
			}
			// The header has the error as well.
			if found != 5 || strings.ContainsAny(text, "\uFDD0\uFDD1") {
				t.Errorf("%s: %q stands in %d lines of\n%s", lang, command, found, text)
			}
		}
	}
}

// codeSpans are those of a line, as CommonMark reads them (section 6.1).
func codeSpans(line string) []string {
	var spans []string
	for {
		at := strings.Index(line, "`")
		if at < 0 {
			return spans
		}
		if at > 0 && line[at-1] == '\\' {
			line = line[at+1:]
			continue
		}
		line = line[at:]
		inside := strings.TrimLeft(line, "`")
		fence := len(line) - len(inside)
		line = inside
		for from := 0; ; {
			begin := strings.Index(inside[from:], "`")
			if begin < 0 {
				break // these open nothing
			}
			begin += from
			from = len(inside) - len(strings.TrimLeft(inside[begin:], "`"))
			if from-begin != fence {
				continue
			}
			span := inside[:begin]
			if len(span) > 2 && span[0] == ' ' && span[len(span)-1] == ' ' {
				span = span[1 : len(span)-1]
			}
			spans, line = append(spans, span), inside[from:]
			break
		}
	}
}

// opened is workflows.Open for a plan that can be read.
func opened(t *testing.T, p engine.Plan) workflows.Opened {
	t.Helper()
	o, err := workflows.Open(p)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// The Run screen shows a to-do up to its first colon.
func TestRecommendedTodoBeginsWithTheFix(t *testing.T) {
	plan := engine.Plan{Input: []byte("{}"), Basis: []byte("{}")}
	salvage := etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage, Why: msg.Raw("Salvage from m1: it has the newest data.")}
	after := Look{Known: true, Verdict: etcdops.Verdict{Recommended: salvage}}
	todo := Build(t.TempDir(), opened(t, plan), engine.State{Outcome: engine.OutcomeDone}, after, GoneFile{}).Summary.Todo
	if len(todo) == 0 || !strings.HasPrefix(msg.New("en").S(todo[0].Text), "Salvage from m1") {
		t.Errorf("what remains: %+v", todo)
	}
}

func TestSilencedMemberIsNoPassedCheck(t *testing.T) {
	var r Report
	r.Summary.Proofs = []verify.Proof{{Title: msg.M("proof.rollback.silenced", "names", []string{"etcd1"}), Result: verify.Proved}}
	r.moveSilencedToStory()
	if len(r.Summary.Proofs) != 0 || len(r.Summary.Happened) != 1 || !strings.HasPrefix(msg.New("en").S(r.Summary.Happened[0]), "etcd1 responded") {
		t.Errorf("%+v", r.Summary)
	}
}
