// Package feature finds out what a backend of the wizard can do beyond backend.Backend. The wizard hides what its
// backend cannot do, so a new interface goes into Set, Resolve and Complete alike.
package feature

import (
	"context"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// Set is a backend by each of its optional interfaces. A field is nil if the backend lacks that one.
type Set struct {
	Trainer     backend.Trainer
	Task        TaskTrainer
	Seated      backend.Seated
	Offline     backend.Offline
	Finder      backend.Finder
	HostKeys    HostKeyReplacer
	Rereader    backend.Rereader
	Monitor     monitor.Source
	Deletions   DeletionWatcher
	Probes      ProbeLister
	LossChecker backend.LossChecker
	Preparer    backend.Preparer
	Stager      Stager
	Taker       backend.Taker
	Watcher     backend.Watcher
	Guide       backend.Guide
	History     runhistory.Source
	Launcher    Launcher
	Snapshots   snapshotview.Source
	Files       snapshotview.Files
	Historian   snapshotview.Historian
	Auditor     snapshotview.Auditor
}

// Resolve returns what a backend can do.
func Resolve(b backend.Backend) Set {
	var s Set
	s.Trainer, _ = b.(backend.Trainer)
	s.Task, _ = b.(TaskTrainer)
	s.Seated, _ = b.(backend.Seated)
	s.Offline, _ = b.(backend.Offline)
	s.Finder, _ = b.(backend.Finder)
	s.HostKeys, _ = b.(HostKeyReplacer)
	s.Rereader, _ = b.(backend.Rereader)
	s.Monitor, _ = b.(monitor.Source)
	s.Deletions, _ = b.(DeletionWatcher)
	s.Probes, _ = b.(ProbeLister)
	s.LossChecker, _ = b.(backend.LossChecker)
	s.Preparer, _ = b.(backend.Preparer)
	s.Stager, _ = b.(Stager)
	s.Taker, _ = b.(backend.Taker)
	s.Watcher, _ = b.(backend.Watcher)
	s.Guide, _ = b.(backend.Guide)
	s.History, _ = b.(runhistory.Source)
	s.Launcher, _ = b.(Launcher)
	s.Snapshots, _ = b.(snapshotview.Source)
	s.Files, _ = b.(snapshotview.Files)
	s.Historian, _ = b.(snapshotview.Historian)
	s.Auditor, _ = b.(snapshotview.Auditor)
	return s
}

// Complete is a live backend with every feature but the seat of a hosted drill. The program asserts that its own is one, so
// that a missing method fails the build and does not hide a feature.
type Complete interface {
	backend.Backend
	TaskTrainer
	backend.Finder
	HostKeyReplacer
	backend.Rereader
	monitor.Source
	DeletionWatcher
	ProbeLister
	backend.LossChecker
	backend.Preparer
	Stager
	backend.Taker
	backend.Watcher
	backend.Guide
	runhistory.Source
	Launcher
	snapshotview.Source
	snapshotview.Files
	snapshotview.Historian
	snapshotview.Auditor
}

// Launcher is a backend that can run novatui's commands.
type Launcher interface {
	// ListCommands returns the names of the commands. It does not block.
	ListCommands() []string
	// PrepareCommand prepares a shell-quoted line that begins with "novatui", for this cluster and in a language.
	PrepareCommand(ctx context.Context, line, lang string) (backend.Shell, error)
	// ListDrills returns the scenarios, the easiest first, and the results, the oldest first.
	ListDrills() ([]drills.Scenario, []drills.Result, error)
}

// TaskTrainer is the backend of a drill that may have a drills.Task.
type TaskTrainer interface {
	backend.Trainer
	// PrepareTaskShell prepares the shell in which the trainee works.
	PrepareTaskShell(ctx context.Context, lang string) (backend.Shell, error)
	// ObserveTask checks the lab, and returns the attempt with what was found and that in words.
	ObserveTask(ctx context.Context, a drills.Attempt) (drills.Attempt, msg.Msg, error)
}

// HostKeyReplacer is a backend that can accept the new host keys of reinstalled nodes.
type HostKeyReplacer interface{ ReplaceHostKeys(context.Context) error }

// Stager is a backend that shows what its nodes do while a plan is read.
type Stager interface{ ListStagingEvents() []engine.Event }

// DeletionWatcher is a backend that reports the objects which are deleted after the revision in n. It returns only with an error.
type DeletionWatcher interface {
	WatchDeletions(ctx context.Context, n nodeops.NodeFacts, report func([]kubeobject.Object)) error
}

// ProbeLister is a backend that tells, without blocking, which nodes a diagnosis that began after since has probed.
type ProbeLister interface {
	ListProbedNodes(since time.Time) []nodeops.NodeFacts
}
