package ui

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

const historyDir = "/home/ops/.local/state/novatui/runs"

// historyFake is the fake with stored runs. It records which of them the wizard resumes and watches.
type historyFake struct {
	*fake
	stored           []runhistory.Run
	unasked          []string
	lists            int
	resumed, watched []string
}

func (f *historyFake) ListRuns(_ context.Context, askNodes bool) runhistory.History {
	f.lists++
	h := runhistory.History{Dir: historyDir, NodesAsked: askNodes, Runs: slices.Clone(f.stored)}
	if askNodes {
		h.Unasked = f.unasked
	} else {
		h.Runs = slices.DeleteFunc(h.Runs, func(r runhistory.Run) bool { return len(r.Nodes) > 0 })
	}
	return h
}

func (f *historyFake) ResumeRun(ctx context.Context, id string) (backend.Run, engine.Plan, error) {
	f.resumed = append(f.resumed, id)
	return f.fake.ResumeRun(ctx, id)
}

func (f *historyFake) Watch(ctx context.Context, id string) (backend.Run, engine.Plan, error) {
	f.watched = append(f.watched, id)
	return f.fake.Watch(ctx, id)
}

// The rows of addPastRuns.
const (
	rowRestored = iota
	rowStopped
	rowOnNodes
	rowUnreadable
	rowRolledBack
	rowMismatch
)

func newPastRun(procedure string, title msg.Msg, age time.Duration, outcome engine.Outcome) runhistory.Run {
	started := epoch.Add(-age)
	id := started.Format("20060102-150405-") + procedure + "-ab12"
	return runhistory.Run{
		RunInfo: engine.RunInfo{ID: id, Dir: historyDir + "/" + id, Title: title, Started: started, Ended: started.Add(time.Minute), Outcome: outcome, Done: 12},
		Args:    id, User: "ops", Report: &report.Report{Run: id, Title: title, Started: started, Outcome: outcome},
	}
}

func addPastRuns(f *historyFake) {
	rejoin := f.say("Rejoin member etcd2 on master-2", "Заменить участника etcd2 на master-2")
	restored := newPastRun("restore", f.say("Restore nova-prod from a snapshot", "Восстановить nova-prod из снапшота"), time.Hour, engine.OutcomeDone)
	restored.Report.NoWrites = &workflows.Outage{From: restored.Started.Add(-4 * time.Minute), To: restored.Started.Add(35 * time.Second)}
	restored.Report.Loss = loseAtMost(f.say("7 min of writes", "7 мин записей"))
	restored.Report.Summary = report.Summary{
		Proved: true, Headline: f.say("Verified at 13:04:00: etcd is healthy.", "Проверено в 13:04:00: etcd исправен."),
		Todo: []report.Todo{
			{Text: f.say("Restart the kubelets.", "Перезапустите kubelet."), Commands: []etcdops.FixCommand{{Node: "master-1", Line: "systemctl restart kubelet"}}},
			{Text: f.say("Take a snapshot.", "Сделайте снапшот."), Procedure: "backup"},
		},
		Files: []report.File{{Node: "master-1", Path: "/var/lib/etcd.novatui-1103"}},
	}
	stopped := newPastRun("rejoin", rejoin, 2*time.Hour, engine.OutcomeStopped)
	stopped.Resumable, stopped.Undoable, stopped.Done, stopped.Left = true, true, 3, 9
	stopped.Loss = loseAtMost(msg.Raw("etcd2's old data can't be reused"))
	stopped.Report.Summary.Headline = f.say("Stopped after step 3.", "Остановлена после шага 3.")
	stopped.Stage, stopped.Report.Summary.Todo = msg.Raw("Stop etcd2"), []report.Todo{{Text: msg.M("report.todo.resume", "run", stopped.ID)}}
	onNodes := newPastRun("rejoin", rejoin, 26*time.Hour, engine.OutcomeUnknown)
	onNodes.Resumable, onNodes.Undoable, onNodes.Report, onNodes.Nodes, onNodes.User = true, true, nil, []string{"master-1", "master-3"}, ""
	onNodes.Done, onNodes.Left, onNodes.Unknown, onNodes.Args = 5, 6, []string{"stop"}, onNodes.ID+" --cluster /etc/novatui/prod.yaml"
	unreadable := runhistory.Run{
		RunInfo:    engine.RunInfo{ID: "20261030-010000-defrag-0000", Dir: historyDir + "/20261030-010000-defrag-0000"},
		Unreadable: errors.New("the plan: unexpected end of JSON input\x1b[2J"),
	}
	rolledBack := newPastRun("rejoin", rejoin, 200*time.Hour, engine.OutcomeFailed)
	rolledBack.Undoable, rolledBack.RolledBack, rolledBack.UndoneBy = true, true, "20261026-070000-rollback-cd34"
	rolledBack.Report.Summary.Todo = []report.Todo{{Text: msg.Raw("Resume the run.")}}
	mismatch := newPastRun("rejoin", rejoin, 400*24*time.Hour, engine.OutcomeFailed)
	mismatch.Resumable, mismatch.Undoable = true, true
	mismatch.Mismatch = fmt.Errorf("%w: %w", engine.ErrPlanStale, msg.Error{Msg: msg.M("usage.unlisted", "node", "master-4", "path", "prod.yaml")})
	f.stored = []runhistory.Run{restored, stopped, onNodes, unreadable, rolledBack, mismatch}
}

func addActiveRun(f *historyFake) {
	active := newPastRun("defrag", f.say("Defrag (compact and defragment)", "Compaction и дефрагментация"), time.Minute, "")
	active.Active, active.Report, active.User, active.Host, active.Done, active.Left = true, nil, "ann", "laptop", 2, 4
	active.Holder = &engine.LockedError{Holder: engine.Holder{Owner: "ann", Host: "laptop"}}
	f.stored = append([]runhistory.Run{active}, f.stored...)
}

// openHistory opens the tab and selects a row.
func openHistory(t *testing.T, lang string, row int, setups ...func(*historyFake)) (*driver, *historyFake) {
	t.Helper()
	d := &driver{t: t, now: epoch}
	d.f = newFake(lang, "healthy", func() time.Time { return d.now })
	f := &historyFake{fake: d.f}
	for _, setup := range setups {
		setup(f)
	}
	d.begin(newModel(f.services(), look{lang: lang, colour: true}, d.world()), 120, 36).toDiagnose().press("4")
	return d.press(slices.Repeat([]string{"down"}, row)...), f
}

func TestGoldenHistory(t *testing.T) {
	for name, c := range map[string]struct {
		row   int
		setup func(*historyFake)
	}{
		"history":            {rowRestored, addPastRuns},
		"history-on-nodes":   {rowOnNodes, func(f *historyFake) { addPastRuns(f); f.unasked = []string{"master-2"} }},
		"history-unreadable": {rowUnreadable, addPastRuns},
		"history-empty":      {0, func(*historyFake) {}},
	} {
		for _, lang := range []string{"en", "ru"} {
			t.Run(name+"/"+lang, func(t *testing.T) {
				d, _ := openHistory(t, lang, c.row, c.setup)
				var b strings.Builder
				for _, s := range sizes {
					d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
					fmt.Fprintf(&b, "=== %dx%d\n%s\n", s.w, s.h, trimmed(d.m.render()))
				}
				d.m.s.T.ASCII = true
				d.update(tea.WindowSizeMsg{Width: 80, Height: 24})
				fmt.Fprintf(&b, "=== 80x24 ASCII\n%s\n", trimmed(d.m.render()))
				compare(t, filepath.Join("testdata", name+"."+lang+".txt"), b.String())
			})
		}
	}
}

func TestHistoryFitsEverySize(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		d, f := openHistory(t, lang, 0, addPastRuns, addActiveRun)
		d.m.s.T.Colour, d.m.s.T.ASCII = false, true
		d.m.s.T.Set(true)
		for range f.stored {
			for _, s := range append([]struct{ w, h int }{{1, 1}, {9, 5}, {30, 11}, {172, 6}}, sizes...) {
				d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
				view := d.m.render()
				checkFits(t, view, s.w, s.h)
				if strings.Contains(view, "38;2;") || strings.Contains(view, "\x1b[2J") {
					t.Fatalf("a colour or a foreign escape at %dx%d: %q", s.w, s.h, view)
				}
				if lang == "en" && strings.ContainsFunc(view, func(r rune) bool { return r > 127 }) {
					t.Fatalf("not ASCII at %dx%d:\n%s", s.w, s.h, d.screen())
				}
			}
			d.press("down")
		}
	}
}

func TestHistoryOffersOnlyWhatApplies(t *testing.T) {
	for row, want := range map[int]string{
		rowRestored: "report playback", rowStopped: "report resume rollback playback", rowOnNodes: "resume",
		rowUnreadable: "", rowRolledBack: "report playback", rowMismatch: "report playback",
	} {
		d, f := openHistory(t, "en", row, addPastRuns)
		for command, key := range map[string]string{"report": "enter", "resume": "C", "rollback": "U", "watch": "", "playback": ""} {
			if line := "$ novatui " + command + " " + f.stored[row].Args; strings.Contains(want, command) {
				d.shows(line)
			} else if d.hides(line); key == "enter" { // Without a report it opens the details.
				d.press(key).shows(f.stored[row].ID, "esc close")
				d.press("esc")
			} else if key != "" {
				d.press(key).shows("Runs, ", "? help")
			}
		}
		if _, open := d.m.s.Overlays.Top(); open || len(f.resumed)+len(f.watched)+len(f.planned) > 0 {
			t.Errorf("row %d: a key that is not offered did something", row)
		}
	}
}

func TestHistoryExplainsWhatIsNotOffered(t *testing.T) {
	d, _ := openHistory(t, "en", rowRolledBack, addPastRuns)
	d.shows("Rolled back by run 20261026-070000-rollback-cd34")
	d.hides("Resume the run.")
	d.press("down").shows("No resume or rollback with this cluster file", "master-4", "outage unknown")
	d.press("home", "down").shows("3/12, stopped at “Stop etcd2”")
	d.hides("Left to do")
}

func TestHistoryChecksOffOnlyAVerifiedRun(t *testing.T) {
	d, f := openHistory(t, "en", rowRestored, addPastRuns)
	summary := &f.stored[rowRestored].Report.Summary
	d.shows("✓ done")
	summary.KubernetesState, summary.Kubernetes = etcdops.KubernetesDown, msg.Raw("The API servers are down.")
	d.press("a").shows("▲ done", "▲ The API servers are down.")
	summary.Proved = false
	d.press("a").shows("▲ done, unverified")
}

func TestHistoryResumesTheSelectedRunAfterTheQuestion(t *testing.T) {
	d, f := openHistory(t, "en", rowStopped, addPastRuns)
	id := f.stored[rowStopped].ID
	d.press("C").shows("Resume the unfinished run?", "old data can't be reused", "Run "+id)
	d.press("esc").shows("Runs, 2 of 6")
	if len(f.resumed) > 0 {
		t.Fatal("resumed without a yes")
	}
	d.pass(time.Second)
	d.press("C", "y")
	if !slices.Equal(f.resumed, []string{id}) || !d.m.s.Run.IsActive() {
		t.Fatalf("resumed %v, running: %v", f.resumed, d.m.s.Run.IsActive())
	}
	d.pass(time.Minute)
	d.press("esc", "4").shows("Runs, 1 of 6")
}

func TestHistoryStaysWhileAResumeIsPending(t *testing.T) {
	d, f := openHistory(t, "en", rowStopped, addPastRuns)
	f.hold = "screens.runResumed"
	d.press("C", "y").pass(overlay.Grace)
	d.press("1", "esc", "U", "C", "y").shows("Runs, 2 of 6", "Resuming the run")
	if len(f.resumed) != 1 || len(f.planned) > 0 {
		t.Errorf("resumed %v, planned %v", f.resumed, f.planned)
	}
}

func TestHistoryTakesOverOnlyAStaleLease(t *testing.T) {
	d, f := openHistory(t, "en", rowOnNodes, addPastRuns)
	held := &engine.LockedError{Token: "ab", Holder: engine.Holder{Run: "20261103-140314-rejoin-ab12", Owner: "ann", Host: "laptop"}}
	f.startErr = held
	d.press("C", "y").shows("The run was not resumed", "ann on laptop")
	d.pass(time.Second)
	held.Stale = true
	d.press("esc", "C", "y").pass(time.Second)
	if d.press("enter"); d.m.s.Run.IsActive() {
		t.Fatal("taken over without the cluster's name")
	}
	d.write("nova-prod")
	if d.press("enter"); !d.m.s.Run.IsActive() || f.resumed[len(f.resumed)-1] != f.stored[rowOnNodes].ID {
		t.Errorf("resumed %v, running: %v", f.resumed, d.m.s.Run.IsActive())
	}
}

func TestHistoryRollbackOpensTheReview(t *testing.T) {
	d, f := openHistory(t, "en", rowStopped, addPastRuns)
	f.planErr = errors.New("the journal went on")
	d.press("U").shows("the journal went on")
	f.planErr = nil
	d.press("esc", "U").shows("PLAN")
	if last := f.planned[len(f.planned)-1]; last.Procedure != nodeops.ProcedureRollback || last.Run != f.stored[rowStopped].ID || f.runs > 0 {
		t.Errorf("planned %+v, started %d runs", last, f.runs)
	}
	d.press("esc").shows("Runs, 2 of 6")
}

func TestHistoryDropsAPlanThatArrivesAfterItWasLeft(t *testing.T) {
	d, _ := openHistory(t, "en", rowStopped, addPastRuns)
	_, plan := d.m.Update(key("U"))
	d.press("1").run(plan)
	d.hides("PLAN")
}

func TestHistoryWatchesAndStartsNothingBesideARun(t *testing.T) {
	d, f := openHistory(t, "en", 0, addPastRuns, addActiveRun)
	d.shows("ann@laptop", "running", "Repair in progress", "W watch")
	d.press("W").pass(time.Second)
	d.shows("step 1/7", "read-only")
	d.press("esc", "down", "down", "C", "U").shows("Runs, 3 of 7", "while another run is in progress")
	if !slices.Equal(f.watched, []string{f.stored[0].ID}) || f.runs+len(f.planned) > 0 {
		t.Errorf("watched %v, planned %v, started %d runs", f.watched, f.planned, f.runs)
	}
}

func TestHistoryReportIsDatedAndStartsNothing(t *testing.T) {
	d, f := openHistory(t, "en", rowRestored, addPastRuns)
	d.press("enter").shows("Stored report of run "+f.stored[0].ID, "etcd is healthy", "Take a snapshot.")
	d.press("enter", "e").shows("Report file", "etcd is healthy")
	d.press("esc", "esc").shows("Runs, 1 of 6")
	if len(f.planned) > 0 {
		t.Errorf("planned %v", f.planned)
	}
}

func TestHistoryOpensWhatIsCut(t *testing.T) {
	d, _ := openHistory(t, "en", rowRestored, addPastRuns)
	d.update(tea.WindowSizeMsg{Width: 60, Height: 20})
	d.shows("more (e)", "$ novatui report")
	d.hides("etcd.novatui-1103")
	d.press("e", "end").shows("master-1:/var/lib/etcd.novatui-1103", "$ novatui playback")
}

func TestHistoryRefreshKeepsTheSelection(t *testing.T) {
	d, f := openHistory(t, "en", rowStopped, addPastRuns)
	addActiveRun(f)
	d.pass(62 * time.Second)
	d.shows("Runs, 3 of 7", "Stopped after step 3")
	lists := f.lists
	d.press("1").pass(2 * time.Minute)
	if f.lists != lists {
		t.Errorf("the runs were read %d times while the tab was hidden", f.lists-lists)
	}
}

func TestHistoryIsNotEmptyBeforeTheNodesRespond(t *testing.T) {
	d, _ := openHistory(t, "en", 0)
	d.shows("No runs of this cluster")
	_, readLocal := d.press("1").m.Update(key("4"))
	d.m.Update(readLocal())
	d.shows("asking the nodes")
	d.hides("No runs of this cluster")
}

func (f *historyFake) services() backend.Services {
	all := f.fake.services()
	all.Backend, all.History = f, f
	return all
}
