// Package screens holds the screens of the wizard: connect, diagnose, choose,
// review, execute, report. A screen keeps what it shows, handles messages and
// actions, and renders lines; it never waits. Everything slow goes through
// Wizard.Do into a tea.Cmd.
package screens

import (
	"context"
	"errors"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Step is a screen's place on the path.
type Step int

// The path.
const (
	StepConnect Step = iota
	StepDiagnose
	StepChoose
	StepReview
	StepExecute
	StepReport
)

// stepIDs are the messages of the path, in its order.
var stepIDs = []string{
	"ui.step.connect", "ui.step.diagnose", "ui.step.choose",
	"ui.step.review", "ui.step.execute", "ui.step.report",
}

// Name is the message of a step.
func (s Step) Name() msg.Msg { return msg.M(stepIDs[s]) }

// Screen is one screen. All methods are called by the root model only.
type Screen interface {
	Step() Step
	// Init is called once, when the screen comes up.
	Init() tea.Cmd
	// Update handles everything but keys; every screen of the stack gets it.
	Update(m tea.Msg) tea.Cmd
	// Press handles an action of Keys.
	Press(p keys.Press) tea.Cmd
	// Lines renders the body: at most h lines of at most w cells.
	Lines(w, h int) []string
	// Keys is what is possible now.
	Keys() keys.Map
	// About is the first sentence of the help.
	About() msg.Msg
	// Coach tells a newcomer what to press next.
	Coach() msg.Msg
	// Place replaces the path in the header; a zero Msg leaves it.
	Place() msg.Msg
}

// Typist is a screen that sometimes takes text instead of actions.
type Typist interface {
	Typing() bool
	Type(k tea.KeyPressMsg) tea.Cmd
	Paste(s string)
}

// Waiter is a screen that sometimes waits for its content. The keys that it does not offer then are kept for it.
type Waiter interface{ IsWaiting() bool }

// Wizard is what all screens share. It belongs to the program's Update.
type Wizard struct {
	overlay.Kit
	Back     backend.Services
	Info     backend.ClusterInfo
	Overlays overlay.Stack
	Listed   bool // there is a list of clusters to go back to

	// Now, After, Do and Send are the world: the clock, a timer as a command,
	// work with the program's context as a command, and a way to report
	// progress from within such work.
	Now   func() time.Time
	After func(d time.Duration, fn func(time.Time) tea.Msg) tea.Cmd
	Do    func(work func(ctx context.Context) tea.Msg) tea.Cmd
	Send  func(tea.Msg)
	// PullEvery is the shortest time between two looks at a run's feed.
	PullEvery time.Duration

	Opened  time.Time   // when the wizard was started: the incident's clock
	Running bool        // a run goes on: the wizard changes things
	Run     backend.Run // that run
	// Preparing: the nodes write beside their data what a plan needs that is still being read.
	Preparing bool
	Paused    bool // it waits for the operator
	// Stopping: it was told to end, and has not yet.
	Stopping bool
	starting bool
	// runSheets are the overlays that ask something of the run that goes on.
	runSheets []overlay.Overlay

	drill *drilling // nil outside a drill
	seat  *seat     // nil without a trainer

	// Manual is the repair by hand that is in progress, if any.
	Manual ManualRepair

	// Unfinished are the runs of the cluster that did not end, as setUnfinished orders them.
	Unfinished []engine.RunInfo

	Facts     etcdops.Facts
	Verdict   etcdops.Verdict
	Assessed  []workflows.Assessed
	HaveFacts bool
	// telling are the lines of each node's log that mean something.
	telling map[string]logtail.Tail
	mended  mended
	tasks   openTasks
	repair  repairState
	// check is nil while the Fix panel lists no recovery, and recovery is how far the latest one is.
	check      *lossCheck
	recovery   recoveryProgress
	FactsAt    time.Time
	savedAt    time.Time // zero unless the diagnosis is a saved one
	CollectErr error
	collecting bool
	lookingAt  time.Time // since when
	triedAt    time.Time // the end of the last look, also of a failed one
	seen       sightings
	// polling is nil until it is first used.
	polling *polling
	// deletions is nil while no member is watched.
	deletions *deletionWatch

	flash  flash
	served servedTimes
	stack  []Screen
}

// refreshEvery is how old facts get on a screen that shows them before they
// are collected again.
const refreshEvery = 10 * time.Second

// Messages that cross screens.
type (
	// Tick comes once a second.
	Tick struct{ At time.Time }
	// FactsCollected is the answer of Backend.Collect.
	FactsCollected struct {
		Facts    etcdops.Facts
		Verdict  etcdops.Verdict
		Assessed []workflows.Assessed
		Err      error
	}
	// Saved says where a file was written.
	Saved struct {
		Path string
		Err  error
	}
)

// DoCancellable is Do for work that the operator can cancel.
func (s *Wizard) DoCancellable(work func(context.Context) tea.Msg) (tea.Cmd, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	return s.Do(func(wizard context.Context) tea.Msg {
		defer cancel()
		defer context.AfterFunc(wizard, cancel)()
		return work(ctx)
	}), cancel
}

// Top is the screen that is shown.
func (s *Wizard) Top() Screen { return s.stack[len(s.stack)-1] }

// Stack is every screen, the shown one last.
func (s *Wizard) Stack() []Screen { return s.stack }

// Push shows a screen on top.
func (s *Wizard) Push(sc Screen) tea.Cmd {
	s.stack = append(s.stack, sc)
	return sc.Init()
}

// Pop goes back one screen; the first one stays.
func (s *Wizard) Pop() {
	if len(s.stack) > 1 {
		s.stack = s.stack[:len(s.stack)-1]
	}
}

// BackTo takes off screens until the one of a step is on top, if there is one.
func (s *Wizard) BackTo(step Step) {
	for i := len(s.stack) - 1; i >= 0; i-- {
		if s.stack[i].Step() == step {
			s.stack = s.stack[:i+1]
			return
		}
	}
}

// Flash shows a sentence in the footer for a while.
func (s *Wizard) Flash(m msg.Msg) { s.flash = flash{text: m, at: s.Now()} }

// flashWhile is Flash for a sentence that can stop being true.
func (s *Wizard) flashWhile(m msg.Msg, isTrue func() bool) {
	s.flash = flash{text: m, at: s.Now(), isTrue: isTrue}
}

// flashUntilDiagnosed says that a key has to wait for the next diagnosis.
func (s *Wizard) flashUntilDiagnosed() {
	s.flashWhile(msg.M("ui.diagnose.not-yet"), func() bool { return !s.HaveFacts || s.EvaluateStatus().Superseded })
}

type flash struct {
	text msg.Msg
	at   time.Time
	// isTrue, unless it is nil, ends it early.
	isTrue func() bool
}

// flashFor is how long a flash stays.
const flashFor = 8 * time.Second

// Flashing is the sentence to show in the footer now.
func (s *Wizard) Flashing() (msg.Msg, bool) {
	return s.flash.text, !s.flash.text.Zero() && s.Now().Sub(s.flash.at) < flashFor && (s.flash.isTrue == nil || s.flash.isTrue())
}

// Collect looks at the cluster again, unless that is being done already.
func (s *Wizard) Collect() tea.Cmd {
	if s.collecting {
		return nil
	}
	s.collecting, s.lookingAt = true, s.Now()
	return s.Do(func(ctx context.Context) tea.Msg {
		f, v, a, err := s.Back.Collect(ctx)
		return FactsCollected{Facts: f, Verdict: v, Assessed: a, Err: err}
	})
}

// LookAgain is Collect for an operator who wants it: the screen says at once that it looks, and what he has changed in
// the cluster file counts.
func (s *Wizard) LookAgain() tea.Cmd {
	tried := s.triedAt
	s.flashWhile(msg.M("ui.looking-again"), func() bool { return s.collecting && s.triedAt.Equal(tried) })
	if s.check != nil && s.check.loss.Kind == dataloss.Unknown { // It may have failed.
		s.dropLossCheck()
	}
	look := s.Collect()
	if s.Back.FileChanged == nil || s.Running {
		return look
	}
	return tea.Batch(look, s.Do(func(context.Context) tea.Msg {
		switch changed, err := s.Back.FileChanged(); {
		case err != nil:
			return fileUnusable{err}
		case changed:
			return Leave{Reread: true}
		}
		return nil
	}))
}

// fileUnusable says why the cluster file cannot be used as it is now.
type fileUnusable struct{ err error }

// Refresh collects again when what is shown has become old.
func (s *Wizard) Refresh() tea.Cmd {
	if s.Running || s.IsOffline() || s.Now().Sub(s.triedAt) < s.chooseRefreshInterval() {
		return nil
	}
	return s.Collect()
}

// Apply takes new facts. A failed look keeps the old ones, with their age.
func (s *Wizard) Apply(m FactsCollected) {
	s.collecting = false
	s.CollectErr = m.Err
	s.triedAt = s.Now()
	if m.Err != nil {
		return
	}
	m = s.drill.blindfold(m)
	s.polls().changing = s.HaveFacts && monitor.IsChanging(s.Facts, m.Facts)
	s.Facts, s.Verdict, s.Assessed = m.Facts, m.Verdict, applyRunbookVerdicts(m.Assessed)
	s.HaveFacts, s.FactsAt = true, s.readClusterClock()
	s.setUnfinished(s.Unfinished)
	s.repair.decide(workflows.ChooseNext(m.Verdict, m.Assessed), s.Now())
	s.telling = make(map[string]logtail.Tail, len(m.Facts.Nodes))
	for _, n := range m.Facts.Nodes {
		s.telling[n.Node] = logtail.Extract(n, m.Facts.CollectedAt)
	}
	s.seen.record(m.Facts, s.Now())
	s.served.recordDiagnosis(m.Facts)
	s.polls().logEvents = dashboard.FindLogEvents(m.Facts)
}

// Forget makes what was judged void: a run has changed the cluster, and the
// old judgement must not be shown as the present one.
func (s *Wizard) Forget() {
	s.dropLossCheck()
	s.HaveFacts, s.polling = false, nil
	s.Verdict, s.Assessed, s.repair.next = etcdops.Verdict{}, nil, workflows.Next{}
}

// Save writes a file through the Backend and flashes its path.
func (s *Wizard) Save(name string, content func() ([]byte, error)) tea.Cmd {
	return s.Do(func(ctx context.Context) tea.Msg {
		b, err := content()
		if err != nil {
			return Saved{Err: err}
		}
		path, err := s.Back.Save(ctx, name, b)
		return Saved{Path: path, Err: err}
	})
}

// Open shows an overlay that the operator asked for.
func (s *Wizard) Open(o overlay.Overlay) { s.Overlays.Open(o) }

// OpenForRun shows an overlay that asks what shall become of the run that goes on.
// It goes away when the run ends: its answers would mean nothing then, and it
// would cover the result.
func (s *Wizard) OpenForRun(o overlay.Overlay) {
	s.runSheets = append(s.runSheets, o)
	s.Open(o)
}

func (s *Wizard) closeRunSheets() {
	for _, o := range s.runSheets {
		s.Overlays.Close(o)
	}
	s.runSheets = nil
}

// Hold lets no further stage of the run begin while the operator decides what shall become of it: it must not pass the
// point of no return behind the question. What it gives lets the run go on.
func (s *Wizard) Hold() func() tea.Cmd {
	run := s.Run
	if run == nil || s.Paused || s.Stopping || run.Pausing() {
		return func() tea.Cmd { return nil }
	}
	run.Pause()
	return func() tea.Cmd {
		run.Continue()
		return nil
	}
}

// Starting reports whether a run was confirmed or resumed, and the backend has yet to say that it has begun.
func (s *Wizard) Starting() bool { return s.starting }

// RefreshAfterCommand diagnoses again and rereads the unfinished runs: a command may have changed both.
func (s *Wizard) RefreshAfterCommand() tea.Cmd { return tea.Batch(s.Collect(), s.askUnfinished()) }

// StopRun ends the run that goes on at the next boundary.
func (s *Wizard) StopRun() {
	if s.Run == nil {
		return
	}
	s.Stopping = true
	s.Run.Stop()
}

// NodeNames lists the cluster's nodes.
func (s *Wizard) NodeNames() []string {
	names := make([]string, len(s.Info.Nodes))
	for i, n := range s.Info.Nodes {
		names[i] = n.Name
	}
	return names
}

// errText is an error for the screen: its developer's text, which stays as it
// is, behind a sentence in the operator's language.
func errText(err error) msg.Msg {
	if errors.Is(err, context.DeadlineExceeded) {
		return msg.M("ui.error.timeout", "error", err.Error())
	}
	return msg.M("ui.error.plain", "error", err.Error())
}
