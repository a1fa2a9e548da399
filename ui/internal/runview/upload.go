package runview

import (
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// stager is a backend that shows what its nodes do while a plan is read.
type stager interface{ ListStagingEvents() []engine.Event }

// DescribeUpload returns the progress bar of an upload that runs while its plan is read, or nothing if there is none.
func DescribeUpload(t *theme.Theme, back backend.Backend) msg.Msg {
	source, ok := back.(stager)
	if !ok {
		return msg.Msg{}
	}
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

// readPercent returns how far a transfer is by its note.
func readPercent(note msg.Msg) (int64, bool) {
	switch percent := note.Args["percent"].(type) {
	case int64:
		return percent, true
	case float64: // through JSON
		return int64(percent), true
	}
	return 0, false
}
