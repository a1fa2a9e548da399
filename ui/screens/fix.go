package screens

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/theme"
)

// findCauseToFix returns the best cause that has commands, unless a procedure is recommended instead.
func (s *Session) findCauseToFix() etcdops.Cause {
	at := slices.IndexFunc(s.Verdict.Causes, func(c etcdops.Cause) bool { return len(c.Commands) > 0 })
	if at < 0 || s.Manual != nil || !byHand(s.Verdict.Recommended.Procedure) {
		return etcdops.Cause{}
	}
	return s.Verdict.Causes[at]
}

func (s *Session) listFixCommands() []etcdops.FixCommand { return s.findCauseToFix().Commands }

// fitCommands returns those commands in h lines. They stand in full below their cause's advice, which may be a
// warning, or not at all.
func (s *Session) fitCommands(w, h int) block {
	var lines []string
	for _, do := range s.findCauseToFix().Do {
		lines = append(lines, s.paint().Paragraph(theme.Plain, do, w, wholeText)...)
	}
	if lines = append(lines, s.paint().RenderCommands(s.listFixCommands(), w)...); len(lines) > h {
		lines = s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.commands-elsewhere"), w, 2)
	}
	return block{lines: lines}
}
