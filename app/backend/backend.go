// Package backend is what the wizard needs from the program: interfaces that
// cmd implements over real connections, and the data that crosses them. It holds
// no behaviour. The wizard calls every method from a tea.Cmd, never from an
// Update, so a method may block; all but Cluster take a context that ends when
// the wizard does.
package backend

import (
	"context"
	"io"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// Backend is the way through a repair: connect, diagnose, plan, run, report. That of a bundle refuses what needs a node.
type Backend interface {
	// Cluster answers at once, from the cluster file.
	Cluster() ClusterInfo
	// Connect opens the connection to one node. It is called for all nodes at
	// once, and again to retry. progress, called from the same goroutine, is
	// told each phase as it starts (remote.Phase as a string). Errors are
	// *ConnectError where the kind is known.
	Connect(ctx context.Context, node string, progress func(phase string)) error
	// ReplaceHostKeys asks whether to accept the new host keys of reinstalled nodes.
	ReplaceHostKeys(ctx context.Context) error
	// Others asks the connected nodes for the rest of their cluster.
	Others(ctx context.Context) (Others, error)
	// Join makes the nodes of o.Nodes the cluster, and answers at once. Nothing else may be
	// asked of the Backend meanwhile.
	Join(o Others) (ClusterInfo, error)
	// NextQuestion blocks until a transport asks something. It returns an
	// error when there will be no more questions.
	NextQuestion(ctx context.Context) (Question, error)
	// Collect looks at everything and judges it.
	Collect(ctx context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error)
	// Status is the cheap look for live tables, also while a run goes.
	Status(ctx context.Context) (etcdops.Facts, error)
	// Snapshots lists what a restore could start from.
	Snapshots(ctx context.Context) ([]nodeops.Snapshot, error)
	// Plan makes a plan. It changes nothing.
	Plan(ctx context.Context, r PlanRequest) (engine.Plan, error)
	// Start begins to execute a plan. It returns engine.ErrRefused,
	// ErrPlanStale, ErrNotConfirmed or ErrLocked when nothing was begun.
	Start(ctx context.Context, p engine.Plan, a engine.Approval) (Run, error)
	// Unfinished lists this cluster's runs that another process has under way, and then
	// those that can be resumed, newest first. Before any node is connected to it
	// answers at once, with those of this machine.
	Unfinished(ctx context.Context) ([]engine.RunInfo, error)
	// ResumeRun goes on with an unfinished run where reality says it stands.
	ResumeRun(ctx context.Context, id string) (Run, engine.Plan, error)
	// TakeOver lets the next Start or ResumeRun take a lease whose holder gives no sign of life. It answers at once.
	TakeOver(seen *engine.LockedError)
	// Watch follows a run of another process until it ends or the wizard does. Run.Stop asks the other
	// process to stop it, where that is one of this machine; nothing else can be done to the run.
	Watch(ctx context.Context, id string) (Run, engine.Plan, error)
	// Report proves the result of a run that has ended, and writes the report.
	Report(ctx context.Context, run Run) (report.Summary, error)
	// FollowLog hands over the log of a node's etcd: its last lines, then each as it is
	// written, until ctx or the connection ends. lines is called from the same
	// goroutine.
	FollowLog(ctx context.Context, node string, lines func([]string)) error
	// Tables is the cluster as etcdctl on a node prints it.
	Tables(ctx context.Context, node string) (string, error)
	// Shell prepares a shell on a node, for the terminal that shows the wizard.
	Shell(ctx context.Context, node string) (Shell, error)
	// Save writes a new file with the mode 0600 into the state folder and
	// returns its path. An existing file is never overwritten: the name is
	// changed instead. name is a base name ("plan.json").
	Save(ctx context.Context, name string, content []byte) (path string, err error)
}

// Shell has the terminal to itself while Run goes on (tea.ExecCommand).
type Shell interface {
	Run() error
	SetStdin(r io.Reader)
	SetStdout(w io.Writer)
	SetStderr(w io.Writer)
}

// Feed is what a run has said so far.
type Feed interface {
	// Since returns at most limit events from the cursor on, oldest first, and
	// the next cursor. The first cursor is 0.
	Since(cursor uint64, limit int) ([]engine.Event, uint64)
	// Output is the same for the lines of one node's pane.
	Output(node string, cursor uint64, limit int) ([]engine.OutputLine, uint64)
	// LastByte is when the node last gave a sign of life, zero if never.
	LastByte(node string) time.Time
}

// Run is an execution under way or ended; FromEngine makes one of the engine's.
// No method but Wait blocks.
type Run interface {
	Feed
	Control
}

// Control steers a run, and tells its end.
type Control interface {
	ID() string
	// Pause stops before the next stage until Continue; Pausing reports
	// whether that is wanted.
	Pause()
	Continue()
	Pausing() bool
	// Stop ends the run at the next boundary; it can be resumed.
	Stop()
	// Abort ends it now: commands under way are cancelled, and their outcome
	// may be unknown.
	Abort()
	// Done is closed when the run has ended.
	Done() <-chan struct{}
	// Wait blocks until the run has ended and says how.
	Wait() engine.Result
}

// FromEngine is a run of the engine as the wizard sees it.
func FromEngine(r *engine.Run) Run { return engineRun{r, r.Feed()} }

type engineRun struct {
	Control
	Feed
}

// FromWatched is a run of another process as the wizard sees it.
func FromWatched(w *engine.Watched) Run { return watchedRun{w, w.Feed()} }

type watchedRun struct {
	*engine.Watched
	Feed
}

// Pause, Continue and Abort are for the process that runs it.
func (watchedRun) Pause()        {}
func (watchedRun) Continue()     {}
func (watchedRun) Pausing() bool { return false }
func (watchedRun) Abort()        {}

// Stop asks; whether it was heeded, the events tell.
func (r watchedRun) Stop() { _ = r.Watched.Stop() }
