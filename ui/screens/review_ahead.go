package screens

import (
	"context"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// ahead is what the nodes do while a plan is read.
type ahead struct {
	under bool // it has begun and not ended
	ready bool
	err   error
}

// prepared is the end of that, for the plan with this hash.
type prepared struct {
	hash string
	err  error
}

func (r *Review) prepared(m prepared) {
	if m.hash == r.plan.Hash && r.ahead.under {
		r.ahead = ahead{ready: m.err == nil, err: m.err}
		r.s.Run.Preparing = r.ahead.ready
	}
}

// prepare lets the nodes begin with what costs nothing, where the plan has something like that.
func (r *Review) prepare() tea.Cmd {
	r.ahead, r.s.Run.Preparing = ahead{}, false
	back := r.s.Back.Preparer
	if back == nil || !back.Prepares(r.plan) {
		return nil
	}
	r.ahead.under, r.s.Run.Preparing = true, true
	plan := r.plan
	return r.s.Do(func(ctx context.Context) tea.Msg { return prepared{plan.Hash, back.Prepare(ctx, plan)} })
}

// withdraw takes it away again.
func (r *Review) withdraw() {
	r.ahead, r.s.Run.Preparing = ahead{}, false
	if back := r.s.Back.Preparer; back != nil {
		back.Withdraw()
	}
}

// describeUpload returns the progress bar of an upload that runs while its plan is read, or nothing if there is none.
func describeUpload(t *theme.Theme, source backend.Preparer) msg.Msg {
	percent, uploading := measureUpload(source.ListStagingEvents())
	if !uploading {
		return msg.Msg{}
	}
	const barWidth = 16
	return msg.M("ui.plan.uploading", "bar", ansi.Strip(widget.Gauge(t, theme.Accent, percent, 100, barWidth)), "percent", percent)
}

// measureUpload returns how far the slowest node is, if the latest step is an upload.
func measureUpload(events []engine.Event) (percent int64, uploading bool) {
	var stage string
	byNode := map[string]int64{}
	for _, e := range events {
		if e.Stage != "" && e.Stage != stage {
			stage = e.Stage
			clear(byNode)
		}
		if done, ok := readPercent(e.Text); ok {
			byNode[e.Node] = done
		}
	}
	percent = 100
	for _, done := range byNode {
		percent = min(percent, done)
	}
	return percent, len(byNode) > 0
}
