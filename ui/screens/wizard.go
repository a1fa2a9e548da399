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
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Wizard is what all screens share. It belongs to the program's Update.
type Wizard struct {
	overlay.Kit
	Back     backend.Services
	Info     backend.ClusterInfo
	Screens  Stack
	Overlays overlay.Stack
	Flash    Flash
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

	Opened time.Time // when the wizard was started: the incident's clock
	Run    ActiveRun

	drill *drilling // nil outside a drill
	// Seat is set if a trainer hosts the drill: then nothing may lead out of it.
	Seat *Seat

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
	// poller is nil until it is first used.
	poller    *Poller
	Deletions DeletionWatcher

	served servedTimes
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

// Use makes this the wizard of a cluster.
func (s *Wizard) Use(b backend.Services) {
	s.Back, s.Info = b, b.Cluster()
	s.Deletions = DeletionWatcher{source: b.Monitor, do: s.DoCancellable, send: s.Send}
}

// Handle takes the messages that belong to no screen.
func (s *Wizard) Handle(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case Tick:
		return s.poll()
	case *polled:
		delete(m.from.inFlight, m.key)
		m.urgent = m.record()
	case objectsDeleted:
		m.watch.confirmed = true
		s.Polls().RecordDeletions(s.Now(), m.ids)
	case watchEnded:
		m.watch.err, m.watch.endedAt = m.err, s.Now()
	case Started, runResumed:
		s.Run.Starting = false
	case notKept:
		s.Flash.Show(errText(m.err))
	case toldTrainer:
		return s.Seat.hear(m)
	case fileUnusable:
		s.Flash.Show(msg.M("ui.file-unusable", "error", m.err.Error()))
	default:
		return s.handleNode(m)
	}
	return nil
}

// DoCancellable is Do for work that the operator can cancel.
func (s *Wizard) DoCancellable(work func(context.Context) tea.Msg) (tea.Cmd, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	return s.Do(func(wizard context.Context) tea.Msg {
		defer cancel()
		defer context.AfterFunc(wizard, cancel)()
		return work(ctx)
	}), cancel
}

// flashUntilDiagnosed says that a key has to wait for the next diagnosis.
func (s *Wizard) flashUntilDiagnosed() {
	s.Flash.showWhile(msg.M("ui.diagnose.not-yet"), func() bool { return !s.HaveFacts || s.EvaluateStatus().Superseded })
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
	s.Flash.showWhile(msg.M("ui.looking-again"), func() bool { return s.collecting && s.triedAt.Equal(tried) })
	if s.check != nil && s.check.loss.Kind == dataloss.Unknown { // It may have failed.
		s.dropLossCheck()
	}
	look := s.Collect()
	if s.Back.FileChanged == nil || s.Run.IsActive() {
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
	if s.Run.IsActive() || s.IsOffline() || s.Now().Sub(s.triedAt) < s.chooseRefreshInterval() {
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
	s.Polls().changing = s.HaveFacts && monitor.IsChanging(s.Facts, m.Facts)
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
	s.Polls().logEvents = dashboard.FindLogEvents(m.Facts)
}

// Forget makes what was judged void: a run has changed the cluster, and the
// old judgement must not be shown as the present one.
func (s *Wizard) Forget() {
	s.dropLossCheck()
	s.HaveFacts, s.poller = false, nil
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

// RefreshAfterCommand diagnoses again and rereads the unfinished runs: a command may have changed both.
func (s *Wizard) RefreshAfterCommand() tea.Cmd { return tea.Batch(s.Collect(), s.askUnfinished()) }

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
