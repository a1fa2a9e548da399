package explain

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/text/substring"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// listFaultLogs returns the logs of real members that were broken: all of them in CI, and otherwise every fourth.
func listFaultLogs(t *testing.T) map[string][]string {
	t.Helper()
	logs := map[string][]string{}
	for _, file := range logtest.CaseFiles(t) {
		for i, c := range logtest.ReadCases(t, file) {
			if strings.Contains(file, "samples") && len(c.Log) > 0 && (i%4 == 0 || labtest.More()) {
				logs[c.ID] = c.Log
			}
		}
	}
	return logs
}

// summarize returns what must not change in an answer: the causes, their confidence and the remedy.
func summarize(a Answer) string {
	text := string(a.Remedy)
	for _, c := range a.Causes {
		text += fmt.Sprintf(", %s (%s)", c.ID, c.Confidence)
	}
	return text
}

// dropPrefixes leaves of a journal what the programs wrote, so that lines without a prefix can follow.
func dropPrefixes(lines []string) (text string) {
	for _, line := range lines {
		_, _, message := etcdlog.SplitPrefix(line)
		text += message + "\n"
	}
	return text
}

const recovery = `{"level":"info","ts":"2027-01-01T10:00:00Z","caller":"etcdmain/etcd.go:73","msg":"Running: ","args":["etcd"]}
{"level":"warn","ts":"2027-01-01T10:00:01Z","caller":"etcdserver/apply.go:1","msg":"alarm disarmed"}
{"level":"info","ts":"2027-01-01T10:00:02Z","logger":"raft","caller":"raft/node.go:1","msg":"raft.node: a1 elected leader a2 at term 9"}
{"level":"info","ts":"2027-01-01T10:00:03Z","caller":"embed/serve.go:103","msg":"ready to serve client requests"}
`

func TestFaultFollowedByRecoveryIsOver(t *testing.T) {
	t.Parallel()
	faults, told := 0, 0
	for id, lines := range listFaultLogs(t) {
		log := dropPrefixes(lines)
		before := explainPaste(t, log)
		if before.Causes[0].ID == "healthy" || before.IsBlank() {
			continue
		}
		after := explainPaste(t, log+recovery)
		if after.Causes[0].ID != "healthy" || after.Remedy != logrules.None || len(after.Causes[0].Commands) > 0 {
			t.Errorf("%s: %s: %+v", id, summarize(after), after.Causes[0].Evidence)
		}
		if head := before.Causes[0]; head.Confidence == etcdops.Certain && !head.Symptom {
			faults++
			if slices.ContainsFunc(after.Earlier, func(e Episode) bool { return e.ID == head.ID && len(e.Do) == 0 }) {
				told++
			} else {
				t.Errorf("%s: %s is not in the history", id, head.ID)
			}
		}
	}
	if told < 20 {
		t.Errorf("only %d of %d faults became history", told, faults)
	}
}

// unrelatedLines are of and about pods that the control plane does not need. Each would be a finding if it were etcd's.
var unrelatedLines = []string{
	`[pod/cart-7d9f/cart] {"level":"fatal","caller":"store/db.go:9","msg":"failed to open database","error":"invalid database"}`,
	`[pod/cart-7d9f/cart] x509: certificate has expired or is not yet valid`,
	`[pod/web-0/nginx] ready to serve client requests`,
	`[pod/web-0/nginx] write /var/cache/nginx/1: no space left on device`,
	`E0212 09:00:01.100200     812 pod_workers.go:1301] "Error syncing pod, skipping" err="failed to \"StartContainer\" with ImagePullBackOff" pod="shop/cart-7d9f"`,
	`I0212 09:00:01.100200     812 prober.go:107] "Probe failed" probeType="Liveness" pod="kube-system/metrics-server-5b4" output="Liveness probe failed"`,
	`  Warning  Unhealthy  4m (x3 over 5m)  kubelet  Liveness probe failed: Get "http://10.244.1.17:8080/healthz": context deadline exceeded`,
	`Memory cgroup out of memory: Killed process 4711 (java) total-vm:4194304kB`,
}

func TestUnrelatedPodsChangeNoAnswer(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(2027, 1)) //nolint:gosec // It is meant to repeat.
	logs := listFaultLogs(t)
	for _, p := range readPastes(t) {
		// Below a command, a line is that command's output. A broken line has no place for another.
		if !substring.ContainsAny(p.text, "$ ", "# ", "FAILED! => ", "probe failed", "pod=") && !strings.Contains(p.text, "\n ") {
			logs[p.name] = strings.Split(strings.TrimSpace(p.text), "\n")
		}
	}
	for _, id := range slices.Sorted(maps.Keys(logs)) {
		want := explainPaste(t, strings.Join(logs[id], "\n"))
		mixed := slices.Clone(logs[id])
		for _, line := range unrelatedLines {
			mixed = slices.Insert(mixed, rng.IntN(len(mixed)+1), line)
		}
		if got := explainPaste(t, strings.Join(mixed, "\n")); !want.IsBlank() && summarize(got) != summarize(want) {
			t.Errorf("%s: got %s, want %s", id, summarize(got), summarize(want))
		}
	}
}

// vagueLines are what any fault of the control plane brings with it.
const vagueLines = `
E0212 09:30:01.100200       1 status.go:71] apiserver received an error that is not an metav1.Status: etcdserver: request timed out
F0212 09:30:02.100200       1 controllermanager.go:287] leaderelection lost
The connection to the server 10.5.0.11:6443 was refused - did you specify the right host or port?
`

func TestSymptomsNeverHideACause(t *testing.T) {
	t.Parallel()
	for _, p := range readPastes(t) {
		alone := explainPaste(t, p.text)
		head := alone.Causes[0]
		// A mistake of a client explains no outage, and so yields.
		isMistake := slices.ContainsFunc(logrules.For(logrules.Kubernetes).List, func(r *logrules.Rule) bool {
			return (r.Mistake || len(r.Unless) > 0) && strings.HasPrefix(r.ID, head.ID)
		})
		if head.Symptom || head.ID == "healthy" || head.ID == "unknown" || isMistake || strings.Contains(p.text, "pod=") {
			continue
		}
		got := explainPaste(t, p.text+"$ cat more.log"+vagueLines)
		if en := msg.New("en"); got.Causes[0].ID != head.ID && !strings.Contains(en.S(got.Verdict), en.S(head.Title)) {
			t.Errorf("%s: %q became %q", p.name, en.S(alone.Verdict), en.S(got.Verdict))
		}
	}
}

// TestNoCommandRemovesOrReplaces holds for all input: a text cannot show that a member or its data is dispensable.
func TestNoCommandRemovesOrReplaces(t *testing.T) {
	t.Parallel()
	var commands []string
	for _, r := range logrules.For(logrules.Kubernetes).List {
		for _, lines := range r.Commands {
			commands = append(commands, lines...)
		}
	}
	for _, s := range rancherSteps {
		commands = append(commands, s.commands...)
	}
	for _, command := range commands {
		if fixeffect.OfCommand(command).Has(fixeffect.RemovesMember|fixeffect.ReplacesMember|fixeffect.ReplacesData) || substring.ContainsAny(" "+command, " rm ", " delete ", " del ", "mv {data}") {
			t.Errorf("%s is printed", command)
		}
	}
}
