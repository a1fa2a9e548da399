package screens

import (
	"context"
	"fmt"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/logpane"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// Execute shows a run: a pane for each node, the stages, the state of etcd. It
// only looks; the run goes on whether it is looked at or not.
type Execute struct {
	s        *Wizard
	run      backend.Run
	progress runProgress
	cursor   uint64 // in the run's events

	// What was judged when the run began.
	facts   etcdops.Facts
	verdict etcdops.Verdict

	nodes []string
	panes []*pane // of those nodes
	at    int

	zoom   bool
	raw    bool // the panes include etcd's info lines
	search *overlay.Editor
	idle   time.Duration // since how long the feed has been silent

	reporting bool
	// wantsReport keeps an enter that came while the report was written.
	wantsReport bool
	summary     *report.Summary // of a run that has ended well
	resuming    bool
	undoing     bool // the plan of a rollback is being made
	choice      int

	live     etcdops.Facts
	liveAt   time.Time
	liveErr  error
	liveBusy bool
	// endedSteps counts the ends of steps and of the run, and liveSteps is that count when live was asked for.
	endedSteps, liveSteps int
	// stoppedAt, startedAt and addedAt have that count for each node whose step to stop, start or add its member has ended.
	stoppedAt, startedAt, addedAt map[string]int
	reached                       map[string]time.Time // when each host answered last
}

type (
	fed struct {
		run     string
		events  []engine.Event
		cursor  uint64
		lines   map[string][]engine.OutputLine
		cursors map[string]uint64
		last    map[string]time.Time
		ended   bool
		result  engine.Result
	}
	statusSeen struct {
		steps int
		facts etcdops.Facts
		err   error
	}
	reported struct {
		run    string
		report report.Summary
		err    error
	}
)

const (
	// pullLimit bounds what one look at the feed brings, per node.
	pullLimit = 1000
	// pullIdle is the longest time between two looks while nothing happens.
	pullIdle = 250 * time.Millisecond
	// statusEvery is how often the live table is renewed.
	statusEvery = 2 * time.Second
)

// NewExecute makes the screen of a run.
func NewExecute(s *Wizard, plan engine.Plan, run backend.Run) *Execute {
	e := &Execute{
		s: s, run: run, facts: s.Facts, verdict: s.Verdict, live: s.Facts, liveAt: s.FactsAt, reached: map[string]time.Time{},
		stoppedAt: map[string]int{}, startedAt: map[string]int{}, addedAt: map[string]int{},
		progress: runProgress{plan: plan, state: engine.Replay(nil), active: map[string]activity{}, notes: map[string]msg.Msg{}, touched: map[string]bool{}},
	}
	e.reach(s.Facts)
	e.nodes = slices.Clone(plan.Nodes)
	if len(e.nodes) == 0 {
		e.nodes = s.NodeNames()
	}
	for _, n := range e.nodes {
		p := newPane(n, s.P.S)
		p.expectsPeerLoss = interruptsMembers(plan)
		e.panes = append(e.panes, p)
	}
	return e
}

// Step implements Screen.
func (e *Execute) Step() Step { return StepExecute }

// About implements Screen.
func (e *Execute) About() msg.Msg { return msg.M("ui.execute.about") }

// Place implements Screen. The progress bar names the step.
func (e *Execute) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen.
func (e *Execute) Init() tea.Cmd {
	e.s.Run.begin(e.run)
	return tea.Batch(e.pull(), e.status())
}

// pull looks at the feed after a while, once; Update arms it again.
func (e *Execute) pull() tea.Cmd {
	wait := min(max(e.s.PullEvery, e.idle), pullIdle)
	run, cursor, nodes := e.run, e.cursor, e.nodes
	cursors := make(map[string]uint64, len(nodes))
	for _, p := range e.panes {
		cursors[p.node] = p.cursor
	}
	return e.s.After(wait, func(time.Time) tea.Msg { return readFeed(run, cursor, nodes, cursors) })
}

// readFeed reads what is new. Whether the run has ended is asked first, so that an
// end is only reported when everything before it was read.
func readFeed(run backend.Run, cursor uint64, nodes []string, cursors map[string]uint64) fed {
	ended := false
	select {
	case <-run.Done():
		ended = true
	default:
	}
	f := fed{run: run.ID(), lines: map[string][]engine.OutputLine{}, cursors: map[string]uint64{}, last: map[string]time.Time{}}
	f.events, f.cursor = run.Since(cursor, pullLimit)
	more := len(f.events) == pullLimit
	for _, n := range nodes {
		f.lines[n], f.cursors[n] = run.Output(n, cursors[n], pullLimit)
		f.last[n] = run.LastByte(n)
		more = more || len(f.lines[n]) >= pullLimit
	}
	if ended && !more {
		f.ended, f.result = true, run.Wait()
	}
	return f
}

// Update implements Screen.
func (e *Execute) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case fed:
		if m.run == e.run.ID() && !e.progress.ended {
			return e.take(m)
		}
	case Tick:
		if e.s.Screens.Top() == Screen(e) && (e.liveSteps != e.endedSteps || e.s.Now().Sub(e.liveAt) >= statusEvery) {
			return e.status()
		}
	case statusSeen:
		return e.recordStatus(m)
	case reported:
		if m.run == e.run.ID() && e.reporting {
			e.reporting = false
			return e.showReport(m)
		}
	case zone.Target:
		if m.Kind == zone.Member {
			e.at = m.Index
		}
	case rollbackPlanned:
		return e.reviewRollback(m)
	case Started:
		if e.resuming {
			return e.goOn(m)
		}
	}
	return nil
}

func (e *Execute) recordStatus(m statusSeen) tea.Cmd {
	e.liveBusy, e.liveErr, e.liveSteps = false, m.err, m.steps
	if m.err == nil {
		e.live, e.liveAt = m.facts, e.s.Now()
		e.s.seen.record(m.facts, e.s.Now())
		e.reach(m.facts)
		e.applySteps(m.steps)
	}
	if e.liveSteps != e.endedSteps && e.s.Screens.Top() == Screen(e) {
		return e.status()
	}
	return nil
}

func (e *Execute) status() tea.Cmd {
	if e.liveBusy {
		return nil
	}
	e.liveBusy = true
	steps := e.endedSteps
	return e.s.Do(func(ctx context.Context) tea.Msg {
		f, err := e.s.Back.Status(ctx)
		return statusSeen{steps: steps, facts: f, err: err}
	})
}

// take adds what the feed brought.
func (e *Execute) take(m fed) tea.Cmd {
	fresh := len(m.events) > 0
	for _, ev := range m.events {
		if e.progress.record(ev) {
			e.turnTo(ev.Node)
		}
		switch ev.Type {
		case engine.StepDone, engine.StepSkipped, engine.StepFailed:
			e.recordStepEnd(ev)
		case engine.Warning:
			e.s.Flash.Show(ev.Text)
		default:
		}
	}
	e.s.Run.Paused = e.progress.paused
	e.progress.events = append(e.progress.events, m.events...)
	e.cursor = m.cursor
	if fresh {
		e.progress.state = engine.Replay(e.progress.events)
		e.progress.forecast()
	}
	for _, p := range e.panes {
		p.add(m.lines[p.node])
		p.cursor, p.lastOutput = m.cursors[p.node], m.last[p.node]
		fresh = fresh || len(m.lines[p.node]) > 0
	}
	if m.ended {
		return e.end(m.result)
	}
	if fresh {
		e.idle = e.s.PullEvery
	} else {
		e.idle *= 2
	}
	return e.pull()
}

// turnTo shows the pane of a node that begins to work, unless the operator
// reads in the one that is shown.
func (e *Execute) turnTo(node string) {
	i := slices.Index(e.nodes, node)
	if i >= 0 && !e.zoom && e.focusedPane().Following() && e.progress.active[e.nodes[e.at]].step == "" {
		e.at = i
	}
}

func (e *Execute) end(r engine.Result) tea.Cmd {
	e.progress.ended, e.progress.result = true, r
	e.endedSteps++
	e.s.Run.end(&e.s.Overlays)
	e.s.Flash.Show(msg.Msg{}) // it told of a run that goes on
	e.s.Forget()
	if r.Outcome == engine.OutcomeDone {
		e.s.repair.recordCompletion(e.run.ID(), e.progress.plan, e.s.Now())
		e.s.mended = mended{title: e.progress.plan.Title, at: e.s.Now(), loss: e.progress.plan.Loss}
		e.s.tasks.record(nodeops.Procedure(e.progress.plan.Procedure), 0) // until its report is there
		return tea.Batch(e.s.askUnfinished(), e.report())
	}
	return tea.Batch(e.s.askUnfinished(), e.status())
}

func (e *Execute) report() tea.Cmd {
	if e.reporting {
		return nil
	}
	e.reporting = true
	run := e.run
	return e.s.Do(func(ctx context.Context) tea.Msg {
		r, err := e.s.Back.Report(ctx, run)
		return reported{run: run.ID(), report: r, err: err}
	})
}

func (e *Execute) showReport(m reported) tea.Cmd {
	if m.err != nil {
		e.s.Open(refusal(e.s, msg.M("ui.report.failed"), m.err))
		return nil
	}
	if !e.progress.stopped() {
		e.s.tasks.record(nodeops.Procedure(e.progress.plan.Procedure), len(m.report.Todo))
	}
	e.s.drill.recordReport(e.s.Now(), m.report)
	kept := e.s.drill.keep()   // A resumed drill would find a healthy cluster, and no repair to score.
	if !e.progress.stopped() { // The result stays on this screen, above the panes.
		if e.summary = &m.report; e.wantsReport {
			return tea.Batch(kept, e.status(), e.enter())
		}
		return tea.Batch(kept, e.status())
	}
	return tea.Batch(kept, e.s.Screens.Push(NewReport(e.s, m.report, e.run.ID())))
}

// resume goes on with the run that stopped.
func (e *Execute) resume() tea.Cmd {
	if e.resuming {
		return nil
	}
	e.resuming, e.s.Run.Starting = true, true
	id := e.run.ID()
	return e.s.Do(func(ctx context.Context) tea.Msg {
		r, plan, err := e.s.Back.ResumeRun(ctx, id)
		return Started{Run: r, Plan: plan, Err: err}
	})
}

func (e *Execute) goOn(m Started) tea.Cmd {
	e.resuming = false
	if m.Err != nil {
		e.s.Open(refusal(e.s, msg.M("ui.connect.resume-failed"), m.Err))
		return nil
	}
	e.s.Screens.BackTo(StepDiagnose)
	return e.s.Screens.Push(NewExecute(e.s, m.Plan, m.Run))
}

// pausing reports that a pause was asked for and has not begun.
func (e *Execute) pausing() bool { return !e.progress.ended && !e.progress.paused && e.run.Pausing() }

// focusedPane returns the scrollback that the keys act on.
func (e *Execute) focusedPane() *logpane.Pane { return e.panes[e.at].scrollback(e.raw) }

// savePane writes the raw log of the focused node to a file.
func (e *Execute) savePane() tea.Cmd {
	node := e.nodes[e.at]
	content := []byte(e.panes[e.at].scrollback(true).Text())
	name := fmt.Sprintf("pane-%s-%s.txt", e.run.ID(), node)
	return e.s.Save(name, func() ([]byte, error) { return content, nil })
}

// rollBack asks for the plan to take the run back.
func (e *Execute) rollBack() tea.Cmd {
	if e.undoing {
		return nil
	}
	e.undoing = true
	return e.s.planRollback(e.run.ID())
}

// reviewRollback shows it, above a fresh diagnosis.
func (e *Execute) reviewRollback(m rollbackPlanned) tea.Cmd {
	if !e.undoing || m.run != e.run.ID() {
		return nil
	}
	e.undoing = false
	if m.plan.err != nil {
		e.s.Open(refusal(e.s, msg.M("rollback.no-plan"), m.plan.err))
		return nil
	}
	e.s.Screens.BackTo(StepDiagnose)
	return e.s.Screens.Push(NewReview(e.s, m.plan.plan, m.plan.req))
}
