package screens

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows"
)

// mended is the run of this wizard that ended well last.
type mended struct {
	title msg.Msg
	at    time.Time
	loss  dataloss.Statement
}

// tell copies the message for the incident chat, and shows it too: not every
// terminal lets a program copy.
func (s *Wizard) tell(i workflows.Incident) tea.Cmd {
	lines := i.Chat()
	if s.IsOffline() {
		lines = slices.Insert(lines, 0, msg.M("cmd.bundle.head", "cluster", s.Info.Name, "time", msg.Stamp(s.savedAt), "anonymized", false))
	}
	said := make([]string, len(lines))
	for n, l := range lines {
		said[n] = s.P.S(l)
	}
	all := strings.Join(said, "\n")
	v := overlay.NewViewer(s.Kit, msg.M("ui.chat.title"), func(w int) []string {
		var out []string
		for _, l := range said {
			out = append(out, text.Wrap(l, min(w, widget.Readable))...)
		}
		return out
	})
	v.Plain = func() string { return all }
	s.Open(v)
	return overlay.Copied(all)
}
