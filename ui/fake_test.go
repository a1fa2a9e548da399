package ui

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/verify"
)

// The fake stands for the program, not for a cluster: the wizard's behaviour
// over a real lab is tested by whoever wires it up (cmd). What it shows is
// deterministic, in both languages.

const mib = 1 << 20

// epoch is when every test begins.
var epoch = time.Date(2026, 11, 3, 14, 3, 0, 0, time.UTC)

type fake struct {
	// deleted is what the next watch reports.
	deleted    []kubeobject.Object
	lang       string
	scenario   string // healthy, one-down, quorum-lost, unreachable, outside
	ending     string // of a run: done, failed, unknown
	now        func() time.Time
	paced      func(time.Duration) // waits in the demo; nil in tests
	prod       bool
	vault      etcdops.StarVaultVerdict
	drill      bool
	blind      bool // the drill is not guided
	script     drills.Script
	plane      controlplane.Facts
	attempt    drills.Attempt
	changed    bool  // the cluster file was
	unusable   error // as it is now
	planted    bool  // somebody has put a newer snapshot beside the others
	nodes      int
	slow       time.Duration // what the first step of a run takes more
	late       time.Duration // what its last step takes more
	mute       string        // the node whose etcd stops answering
	stopped    string        // the node whose service is stopped
	stopper    error         // what a run that is stopped names as the cause; nil: the operator
	learning   string        // the node whose member does not vote yet
	beside     []string      // units of further etcd
	busy       bool          // the cluster takes writes, and the disk of master-3 is slow
	alarms     []string
	alarmed    string          // the only node that has the alarms
	causes     []etcdops.Cause // in place of those of the scenario
	then       []string        // the scenarios that completed runs leave, before one cures the cluster
	kubernetes etcdops.KubernetesState
	todo       []report.Todo        // in place of the report's
	noWriters  bool                 // no object has a field manager
	leaves     etcdops.ClusterState // as the report has it
	blocks     []engine.Finding     // of a rollback
	hold       string               // the type of a message that the driver loses, so that its sender seems to hang

	mu         sync.Mutex
	cured      bool
	questions  []backend.Question
	unfinished []engine.RunInfo
	others     []backend.Others // what is found of the rest of the cluster, one look after the other
	connectErr map[string]error
	collectErr error
	planErr    error
	startErr   error
	approvals  []engine.Approval
	planned    []backend.PlanRequest
	saved      []string
	runs       int
	looks      int // how often Collect was asked; tests only, the demo does not read it
	started    *fakeRun
}

func newFake(lang, scenario string, now func() time.Time) *fake {
	f := &fake{lang: lang, scenario: scenario, ending: "done", now: now, prod: true, nodes: 3, connectErr: map[string]error{}}
	if scenario == "unreachable" {
		f.connectErr["master-3"] = &backend.ConnectError{Kind: "unreachable", Err: errors.New("dial tcp 172.31.100.106:22: i/o timeout")}
	}
	return f
}

// say is a message in the fake's language.
func (f *fake) say(en, ru string) msg.Msg {
	if f.lang == "ru" {
		return msg.Raw(ru)
	}
	return msg.Raw(en)
}

func (f *fake) wait(d time.Duration) {
	if f.paced != nil {
		f.paced(d)
	}
}

var addresses = []string{"172.31.100.97", "172.31.100.105", "172.31.100.106", "172.31.100.107", "172.31.100.108"}

func (f *fake) Cluster() backend.ClusterInfo {
	info := backend.ClusterInfo{Name: "nova-prod", Environment: "production", Platform: "systemd", StateDir: "/home/ops/.local/state/novatui"}
	if !f.prod {
		info.Name, info.Environment = "drill", "lab"
	}
	if f.drill {
		info.Drill = "corrupt-db"
	}
	for i := range f.nodes {
		info.Nodes = append(info.Nodes, backend.NodeInfo{Name: fmt.Sprintf("master-%d", i+1), Address: addresses[i], SSH: "ssh -l ops " + addresses[i]})
	}
	return info
}

func (f *fake) Connect(ctx context.Context, node string, progress func(string)) error {
	for _, p := range []string{"resolve", "tcp", "host-key", "auth", "privilege", "ready"} {
		progress(p)
		if f.hold == "screens.connected" && p == "host-key" {
			break
		}
		f.wait(150 * time.Millisecond)
		if p == "tcp" && f.connectErr[node] != nil {
			f.wait(time.Second)
			return f.connectErr[node]
		}
	}
	return nil
}

// errNoMore is what the real one returns when all transports are closed.
var errNoMore = errors.New("no more questions")

func (f *fake) NextQuestion(ctx context.Context) (backend.Question, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.questions) == 0 {
		return backend.Question{}, errNoMore
	}
	q := f.questions[0]
	f.questions = f.questions[1:]
	return q, nil
}

func (f *fake) FollowLog(_ context.Context, _ string, lines func([]string)) error {
	lines([]string{
		`2026-11-03T14:03:01+0000 m etcd[7]: {"level":"info","msg":"saved snapshot"}`,
		`2026-11-03T14:03:02+0000 m etcd[7]: {"level":"warn","msg":"slow fdatasync"}`,
		`2026-11-03T14:03:03+0000 m etcd[7]: {"level":"fatal","msg":"discovery failed"}`,
	})
	return nil
}

func (f *fake) Tables(context.Context, string) (string, error) {
	return "$ etcdctl member list\n" + strings.Repeat("+------------------", 9) + "+ the end\n", nil
}

func (f *fake) Shell(_ context.Context, node string) (backend.Shell, error) {
	return nil, errors.New("no ssh to " + node)
}

func (f *fake) Status(context.Context) (etcdops.Facts, error) { return f.facts(), nil }

func (f *fake) Collect(context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	f.wait(700 * time.Millisecond)
	f.mu.Lock()
	f.looks++
	f.mu.Unlock()
	if f.collectErr != nil {
		return etcdops.Facts{}, etcdops.Verdict{}, nil, f.collectErr
	}
	facts := f.facts()
	facts.ControlPlane = f.plane
	v := f.verdict(facts)
	v.StarVault = f.vault
	if f.causes != nil {
		v.Causes = f.causes
	}
	return facts, v, f.assess(v), nil
}

func (f *fake) Unfinished(context.Context) ([]engine.RunInfo, error) { return f.unfinished, nil }

func (f *fake) ResumeRun(_ context.Context, id string) (backend.Run, engine.Plan, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.startErr != nil {
		return nil, engine.Plan{}, f.startErr
	}
	p := f.plan2()
	f.runs++
	f.started = newFakeRun(f, p, "done")
	return f.started, p, nil
}

// plan2 is the rejoin plan without taking the lock.
func (f *fake) plan2() engine.Plan {
	return f.plan(backend.PlanRequest{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}})
}

func (f *fake) Report(_ context.Context, run backend.Run) (report.Summary, error) {
	f.wait(500 * time.Millisecond)
	proof := func(en, ru, d string) verify.Proof {
		return verify.Proof{Title: f.say(en, ru), Result: verify.Proved, Detail: msg.Raw(d), Evidence: []msg.Msg{msg.Raw("etcdctl endpoint status --cluster -w json"), msg.Raw(d)}}
	}
	r := report.Summary{
		Loss: loseNothing().Done(), ClusterState: f.leaves,
		Happened: []msg.Msg{
			msg.M("diagnosis.db-corrupt.was", "who", msg.M("report.who", "member", "etcd2", "node", "master-2")),
			msg.M("incident.impact.works.done"), msg.M("report.writes.kept"),
		},
		Path: "/home/ops/.local/state/novatui/runs/" + run.ID() + "/report.md", Markdown: "# Report\n\netcd is healthy.\n", Proved: true,
		Headline: f.say("Verified at 14:05:02, 1m51s after the start: etcd is healthy.", "Проверено в 14:05:02, через 1 мин 51 с после начала: etcd исправен."),
		Proofs: []verify.Proof{
			proof("all three members started and healthy", "все три участника запущены и исправны", "3 / 3"),
			proof("one leader", "один лидер", "etcd1 (8e9e05c52164694d)"),
			proof("one cluster ID", "один ID кластера", "dae05cd826ec589"),
			proof("the same hash at one revision", "одинаковый хеш на одной ревизии", "2c7f9a10 @ 301140"),
			proof("no alarms", "alarm нет", ""),
			proof("API ready on every node", "API готов на всех узлах", "3 / 3"),
		},
		Changes: []report.Change{{Node: "master-1", Text: f.say("etcd2 removed and added again", "etcd2 удалён и добавлен снова")},
			{Node: "master-2", Text: f.say("/var/lib/etcd renamed, /etc/etcd.env written, etcd restarted", "/var/lib/etcd переименован, /etc/etcd.env записан, etcd перезапущен")}},
		Todo: []report.Todo{{Text: f.say("Save a snapshot of the repaired cluster.", "Сделайте снапшот исправного кластера."), Procedure: "backup", Nodes: []string{"master-3"}}},
		Files: []report.File{{Title: f.say("this report", "этот отчёт"), Path: "/home/ops/.local/state/novatui/runs/" + run.ID() + "/report.md"},
			{Title: f.say("old data", "старые данные"), Node: "master-2", Path: "/var/lib/etcd.novatui-1103"}},
		Cleanup: []report.Cleanup{{Node: "master-2", Line: "rm -r -- /var/lib/etcd.novatui-1103"}},
	}
	if f.todo != nil {
		r.Todo = f.todo
	}
	if f.state() != "healthy" {
		r.Proved = false
		r.Headline = f.say("Not verified: etcd2 is not in the cluster.", "Не подтверждено: etcd2 не в кластере.")
		r.Proofs[0].Result = verify.Disproved
		r.Proofs[3].Result = verify.Unproved
	}
	return r, nil
}

func (f *fake) Save(_ context.Context, name string, content []byte) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.saved = append(f.saved, name+"\n"+string(content))
	return "/home/ops/.local/state/novatui/" + name, nil
}

func (f *fake) Changed() (bool, error) { return f.changed, f.unusable }

func (f *fake) Drill() backend.Drill {
	text := map[string]drills.Text{
		"en": {Title: "A node is back, its etcd is not", Goal: "The database of one member is corrupt. Repair the cluster and verify it.", Story: "03:07  pager  etcdMembersDown: 1 of 3\n03:09  maria  Should I copy the data over?\n", Debrief: "A disk that loses power may keep half of a page."},
		"ru": {Title: "Узел вернулся, а etcd нет", Goal: "У одного участника повреждена база. Восстановите кластер и проверьте его.", Story: "03:07  pager  etcdMembersDown: 1 of 3\n03:09  мария  Скопировать данные?\n", Debrief: "Диск, потерявший питание, может сохранить половину страницы."},
	}
	return backend.Drill{Guided: !f.blind, Attempt: drills.Attempt{Drill: "corrupt-db", At: epoch, Runs: f.attempt.Runs}, Scenario: drills.Scenario{
		Name: "corrupt-db", Causes: []string{"db-corrupt"}, Repairs: []string{"rejoin"}, Text: text, Script: f.script, Incident: "https://example.com/incident",
	}}
}

func (f *fake) Keep(_ context.Context, a drills.Attempt) error { f.attempt = a; return nil }

func (f *fake) Grade(_ context.Context, a drills.Attempt) (drills.Grade, error) {
	f.attempt = a
	return f.Drill().Judge(a), nil
}

func (*fake) ReplaceHostKeys(context.Context) error { return nil }

func (*fake) BackUp(context.Context) error { return nil }

func (*fake) PrepareTaskShell(context.Context, string) (backend.Shell, error) {
	return nil, errors.ErrUnsupported
}

func (*fake) ObserveTask(_ context.Context, a drills.Attempt) (drills.Attempt, msg.Msg, error) {
	return a, msg.Msg{}, errors.ErrUnsupported
}

// services returns the parts that the fake has. A type that embeds it adds its own.
func (f *fake) services() backend.Services {
	s := backend.Services{Backend: f, Monitor: func() backend.Monitor { return f }, FileChanged: f.Changed}
	if f.drill {
		s.Trainer = f
	}
	return s
}
