package screens

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/text"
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
		lines = append(lines, s.para(theme.Plain, do, w, wholeText)...)
	}
	if lines = append(lines, s.fixCommands(s.listFixCommands(), w)...); len(lines) > h {
		lines = s.para(theme.Strong, msg.M("ui.diagnose.commands-elsewhere"), w, 2)
	}
	return block{lines: lines}
}

// fixCommands renders commands below labels that say where to run them.
func (s *Session) fixCommands(commands []etcdops.FixCommand, w int) []string {
	const margin = len(`     \`) // the indent, and the sign that a line goes on
	var out []string
	for _, group := range etcdops.GroupCommands(commands) {
		out = append(out, s.para(theme.Strong, group.Label, w, 1)...)
		for _, line := range group.Lines {
			out = append(out, s.commandToCopy(widget.BreakLongPaths(text.Clean(line), w-margin), w)...)
		}
	}
	return out
}

// commandToCopy is a command on lines of its own, which a shell takes as they stand on the screen.
func (s *Session) commandToCopy(command string, w int) []string {
	lines := text.Wrap(text.Glued(command), max(10, w-4))
	for i, l := range lines {
		lines[i] = "    " + s.T.S(theme.Command, l)
	}
	return zone.Target{Kind: zone.Command}.MarkAll(lines)
}
