package backend

import (
	"context"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// Services is the program as the wizard sees it. Every part but Backend may be nil: the wizard then hides what needs it.
type Services struct {
	Backend
	// Recording is set if the diagnosis is a saved one. Its plans can be read, and nothing can be run.
	Recording *Recording
	// Monitor is called for each use, because Join replaces what it returns.
	Monitor func() Monitor
	// FileChanged reports whether the cluster file was written anew; the error says why the new one cannot be used.
	FileChanged func() (bool, error)
	// CheckLoss runs the replay or the rescue of a request, which changes no node, and returns the loss of its plan.
	// Plan reuses the result in the same situation.
	CheckLoss func(ctx context.Context, r PlanRequest) (dataloss.Statement, error)
	Preparer  Preparer
	Guide     Guide
	History   runhistory.Source
	Launcher  Launcher
	Browser   snapshotview.Source
	Files     snapshotview.Files
	// Trainer is set in a drill, and Seat if a trainer hosts that.
	Trainer Trainer
	Seat    Seated
}

// Recording describes a saved diagnosis.
type Recording struct {
	At time.Time
	// Runs were in progress or unfinished then.
	Runs []engine.RunInfo
	// Difference is what was concluded then, if this version concludes otherwise.
	Difference msg.Msg
}

// Monitor asks single members what is cheap to know between two diagnoses.
type Monitor interface {
	PollForScreen(ctx context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts
	PollService(ctx context.Context, n nodeops.NodeFacts) nodeops.ServiceFacts
	Readyz(ctx context.Context, node string) nodeops.ReadyzFacts
	ReadMetrics(ctx context.Context, n nodeops.NodeFacts) ([]byte, error)
	MeasureUsage(ctx context.Context, n nodeops.NodeFacts) etcdops.UsageFacts
	// WatchDeletions reports the objects which are deleted after the revision in n. It returns only with an error.
	WatchDeletions(ctx context.Context, n nodeops.NodeFacts, report func([]kubeobject.Object)) error
	// ListProbedNodes tells, without blocking, which nodes a diagnosis that began after since has probed.
	ListProbedNodes(since time.Time) []nodeops.NodeFacts
}

// Preparer lets the nodes do what costs nothing while a plan is read. Only Prepare blocks.
type Preparer interface {
	// Prepares reports whether a plan begins with anything like that.
	Prepares(p engine.Plan) bool
	// Prepare does it, and returns when that is done. The next Start of the same plan goes on from there.
	Prepare(ctx context.Context, p engine.Plan) error
	// ListStagingEvents tells how far that is.
	ListStagingEvents() []engine.Event
	// Withdraw takes it away again.
	Withdraw()
}

// Launcher runs novatui's commands.
type Launcher interface {
	// ListCommands returns the names of the commands. It does not block.
	ListCommands() []string
	// PrepareCommand prepares a shell-quoted line that begins with "novatui", for this cluster and in a language.
	PrepareCommand(ctx context.Context, line, lang string) (Shell, error)
	// ListDrills returns the scenarios, the easiest first, and the results, the oldest first.
	ListDrills() ([]drills.Scenario, []drills.Result, error)
}

// Trainer keeps and grades a drill.
type Trainer interface {
	// Drill answers at once.
	Drill() Drill
	// Keep notes how far the trainee is: with his terminal nothing of it is lost.
	Keep(ctx context.Context, a drills.Attempt) error
	// Grade judges what he has done, and adds it to his history.
	Grade(ctx context.Context, a drills.Attempt) (drills.Grade, error)
	// BackUp saves the backup that ends a drill in which the data was replaced.
	BackUp(ctx context.Context) error
	// PrepareTaskShell prepares the shell in which he solves a drills.Task.
	PrepareTaskShell(ctx context.Context, lang string) (Shell, error)
	// ObserveTask checks the lab, and returns the attempt with what was found and that in words.
	ObserveTask(ctx context.Context, a drills.Attempt) (drills.Attempt, msg.Msg, error)
}
