package snapshots

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// job is slow work that can be cancelled.
type job struct {
	label   msg.Msg
	started time.Time
	cancel  context.CancelFunc
	lists   bool // the snapshots
	// progress is nil unless the job replays WALs.
	progress *replayProgress
}

// apply takes the result of a job into the screen. It runs in Update, unlike the work that returns it.
type apply func() tea.Cmd

type jobDone struct {
	job   *job
	apply apply
}

func newJob(s *screens.Wizard, label msg.Msg, work func(context.Context) apply) (j *job, cmd tea.Cmd) {
	j = &job{label: label, started: s.Now()}
	cmd, j.cancel = s.DoCancellable(func(ctx context.Context) tea.Msg { return jobDone{j, work(ctx)} })
	return j, cmd
}

func (j *job) stop() {
	if j != nil {
		j.cancel()
	}
}

// replayProgress is written by a job's work, and read by the view.
type replayProgress struct{ percent atomic.Int64 }

func (r *replayProgress) update(done, total uint64) {
	r.percent.Store(max(1, int64(100*float64(done)/float64(max(1, total)))))
}

// jobRunner runs the one job that the operator waits for, and shows its result.
type jobRunner struct {
	s     *screens.Wizard
	paint painter
	// isShown reports whether the tab is on top.
	isShown func() bool
	job     *job
	// pending are results that came while another tab was shown.
	pending []overlay.Overlay
}

// startReplay is start for work that replays the WALs.
func (r *jobRunner) startReplay(work func(context.Context, snapshotview.Progress) apply) tea.Cmd {
	progress := new(replayProgress)
	cmd := r.start(msg.M("ui.snapshots.busy.download"), func(ctx context.Context) apply { return work(ctx, progress.update) })
	r.job.progress = progress
	return cmd
}

// start runs work with a busy line. Until it ends or is cancelled, no key starts another.
func (r *jobRunner) start(label msg.Msg, work func(context.Context) apply) (cmd tea.Cmd) {
	r.job, cmd = newJob(r.s, label, work)
	return cmd
}

// showResult opens the result of a job, or keeps it until the tab is shown again.
func (r *jobRunner) showResult(o overlay.Overlay) {
	if r.isShown() {
		r.s.Overlays.OpenByItself(o, r.s.Now())
		return
	}
	r.pending = append(r.pending, o)
	r.s.Flash.Show(msg.M("ui.snapshots.result-waits", "title", o.Title()))
}

func (r *jobRunner) showError(title msg.Msg, err error, command string) {
	r.showResult(r.paint.newSheet(title, append(describeError(err), describeCommands(command)...)))
}

// showPending opens the results that have waited for the tab.
func (r *jobRunner) showPending() {
	for _, o := range r.pending {
		r.s.Open(o)
	}
	r.pending = nil
}

func (r *jobRunner) renderBusyLine(w int) string {
	t := r.s.T
	label, gauge := r.s.P.S(r.job.label), ""
	if r.job.progress != nil && r.job.progress.percent.Load() > 0 {
		percent := r.job.progress.percent.Load()
		label, gauge = r.s.P.T("ui.snapshots.busy.replay"), fmt.Sprintf("  %s %d%%", widget.Gauge(t, theme.Accent, percent, 100, 20), percent)
	}
	return text.Cut(t.Status(theme.Busy, theme.Accent, label+" "+r.s.P.Duration(r.s.Now().Sub(r.job.started)))+gauge, w)
}
