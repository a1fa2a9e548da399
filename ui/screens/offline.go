package screens

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// ShowRecording makes this the wizard of a saved diagnosis, and returns its first screen. What qualifies the diagnosis
// is laid over it.
func (s *Wizard) ShowRecording(r backend.Recording) Screen {
	s.savedAt = r.At
	if len(r.Runs) > 0 || !r.Difference.Zero() {
		s.Open(overlay.NewViewer(s.Kit, msg.M("ui.offline.notes"), func(w int) []string {
			lines := s.paint().Wrap(theme.Warn, r.Difference, w)
			for _, run := range r.Runs {
				lines = widget.JoinBlocks(lines, s.paint().Wrap(theme.Warn, msg.Raw(strings.Join(runhistory.Describe(s.P, run, r.At), " ")), w))
			}
			if len(r.Runs) > 0 {
				lines = widget.JoinBlocks(lines, s.paint().Wrap(theme.Plain, msg.M("ui.offline.run-first"), w))
			}
			return lines
		}))
	}
	return NewDiagnose(s)
}

// IsOffline reports whether the diagnosis is a saved one.
func (s *Wizard) IsOffline() bool { return !s.savedAt.IsZero() }

// DescribeTop returns the first sentence of the help. A screen's own speaks of a live cluster.
func (s *Wizard) DescribeTop() msg.Msg {
	if s.IsOffline() {
		return msg.M("cmd.bundle.offline")
	}
	return s.Screens.Top().About()
}

// readClusterClock returns the time from which the age of a snapshot or a certificate is counted.
func (s *Wizard) readClusterClock() time.Time {
	if s.IsOffline() {
		return s.savedAt.In(s.Now().Location())
	}
	return s.Now()
}

// dropLiveKeys removes the keys that need a cluster if the diagnosis is a saved one.
func (s *Wizard) dropLiveKeys(bindings keys.Map) keys.Map {
	live := []keys.Action{keys.Again, keys.Shell, keys.Tables, keys.Other, keys.SavePane}
	return slices.DeleteFunc(bindings, func(b keys.Binding) bool { return s.IsOffline() && slices.Contains(live, b.Action) })
}
