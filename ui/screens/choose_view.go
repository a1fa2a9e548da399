package screens

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// Coach implements Screen.
func (c *Choose) Coach() msg.Msg {
	if advice, found := c.coachOnObstacle(); found {
		return advice
	}
	a, _ := c.current()
	return msg.M("ui.coach.choose", "procedure", c.s.buildAdvice().nameRow(a))
}

// coachOnObstacle returns what to do before enter plans the best fix, and whether there is any such thing.
func (c *Choose) coachOnObstacle() (msg.Msg, bool) {
	a, ok := c.current()
	switch {
	case !ok:
		return msg.M("ui.coach.collecting"), true
	case c.planning != 0:
		return msg.M("ui.coach.planning"), true
	case a.Verdict == workflows.Blocked && c.s.Verdict.Recommended.Procedure != nodeops.ProcedureNone:
		return msg.M("ui.coach.blocked"), true
	}
	advice := c.s.buildAdvice()
	if way, ok := advice.wayIfGone(); ok && a.Procedure == way {
		return msg.M("ui.coach.gone-chosen"), true
	} else if ok {
		return msg.M("ui.coach.choose-gone", "procedure", advice.nameFix(way)), true
	}
	best := c.options()[0]
	if a.isAdvice() || best.Procedure == nodeops.ProcedureNone {
		return advice.coachByHand(), true
	}
	switch {
	case best.id() != a.id() && c.pane != 0:
		return msg.M("ui.coach.choose-other-list", "procedure", advice.nameRow(best)), true
	case best.id() != a.id():
		return msg.M("ui.coach.choose-other", "procedure", advice.nameRow(best)), true
	case c.towardsSnapshots(a):
		return msg.M("ui.coach.snapshot"), true
	case c.pane == 2:
		return msg.M("ui.coach.snapshot-chosen"), true
	}
	return msg.Msg{}, false
}

// Lines implements Screen.
func (c *Choose) Lines(w, h int) []string { return c.buildPanel(w, h, true).Render(c.s.T, w, h) }

// buildPanel returns the Fix panel for w by h cells: the procedures side by side, and the selected one in detail.
func (c *Choose) buildPanel(w, h int, focused bool) widget.Panel {
	s := c.s
	panel := widget.Panel{Title: s.P.T("ui.incident.fix"), Note: s.paint().FormatKey(keys.Guards, "ui.key.guards"), Focused: focused}
	w, h = w-widget.PanelFrame, h-2
	a, ok := c.current()
	if s.Manual != nil {
		panel.Note = s.paint().FormatKey(keys.Enter, "ui.manual.key.resume")
		panel.Lines = pack(s.paint(), h, block{lines: s.paint().Paragraph(theme.Strong, msg.M("ui.manual.in-progress", "runbook", s.Manual.Describe()), w, wholeText)},
			block{lines: s.paint().Paragraph(theme.Plain, msg.M("ui.manual.in-progress.why"), w, wholeText), rank: 1, width: w})
		return panel
	} else if _, half := s.halfDone(); half && c.owner != Screen(c) {
		panel.Lines = pack(s.paint(), h, block{lines: c.renderUnfinished(w), rank: 1, min: 1, width: w})
		return panel
	} else if !ok {
		panel.Lines = s.paint().Paragraph(theme.Strong, msg.M("ui.choose.none"), w, 3)
		return panel
	}
	if c.planning != 0 || c.enterWhenListed {
		panel.Note = c.progress.render(s.T, s.P)
	}
	if s.EvaluateStatus().Superseded {
		panel.Note, panel.Lines = "", s.paint().WrapMarked(theme.Busy, theme.Accent, theme.Plain, msg.M("ui.diagnose.not-yet"), w)
		return panel
	}
	return c.fillPanel(panel, a, w, h)
}

// fillPanel adds the procedures, and the details of the selected one, in w by h cells of content.
func (c *Choose) fillPanel(panel widget.Panel, a fix, w, h int) widget.Panel {
	s := c.s
	if named := strings.HasPrefix(strings.ToLower(s.buildAdvice().nameRow(a)), a.formatArguments()); !a.isAdvice() && !named { // It is the command.
		panel.Title += "  " + s.T.S(theme.Dim, a.formatArguments())
	}
	list, cut := c.renderProcedures(w, max(2, h-3))
	why := s.buildAdvice().describeFix(a, w)
	reason := block{lines: s.paint().Paragraph(theme.Plain, why, w, wholeText), rank: 1, min: 1, width: w}
	reason.lines = append(c.renderCheck(a, w), reason.lines...)
	remarks := block{lines: c.renderRemarks(w), rank: 2, min: 1, width: w}
	if c.pane != 0 { // The open list needs the space.
		list, cut = c.renderProcedures(w, 2)
		reason.min, remarks.min = 0, 0
	}
	if cut {
		panel.Title += s.T.S(theme.Dim, fmt.Sprintf("  %d/%d", c.at(c.options())+1, len(c.options())))
	}
	if hidden := len(c.ranked()) - len(c.options()); hidden > 0 && c.pane == 0 {
		count := s.T.S(theme.Dim, "  "+s.P.T("ui.choose.hidden", "n", hidden, "key", s.Key(keys.More)))
		if h < minPanelHeight {
			panel.Title += count
		} else {
			list = append(list, count)
		}
	}
	if commands := c.listFixCommands(); a.isAdvice() && len(commands) > 0 {
		panel.Open = true
		panel.Lines = pack(s.paint(), h, block{lines: list}, reason, c.fitCommands(w, h-len(list)-len(reason.lines)), remarks)
		return panel
	}
	var steps []string
	if w >= detailFrom && h >= minPanelHeight && a.Verdict != workflows.Blocked {
		steps = s.buildAdvice().runbookSteps(a.Procedure, w)
	}
	target := block{lines: c.renderTarget(a, w, h-len(list)-reason.min)}
	if len(list)+len(reason.lines)+len(target.lines)+len(remarks.lines) > h && c.planning == 0 {
		panel.Note = s.paint().FormatKey(keys.Runbook, "ui.key.runbook")
	}
	panel.Lines = pack(s.paint(), h, block{lines: list}, reason, target, remarks, block{lines: steps, rank: 3, whole: true})
	return panel
}

// renderProcedures returns a row for each procedure with its cost, in at most h lines around the selected one, and
// reports whether rows are left out.
func (c *Choose) renderProcedures(w, h int) (lines []string, cut bool) {
	s, list, advice := c.s, c.options(), c.s.buildAdvice()
	cols := make([]column, 4)
	rows := make([][]cell, len(list))
	for i, a := range list {
		l, word := advice.verdictLook(a.Assessed), advice.verdictWord(a.Assessed)
		if a.Recommended && a.Verdict != workflows.Blocked {
			l, word = look{theme.Leader, theme.Accent}, s.P.T("ui.verdict.recommended")
		}
		rows[i] = []cell{{text: advice.nameRow(a)}, {}, {}, {s.T.Glyph(l.mark) + " " + word, l.token}}
		if a.isAdvice() || a.Verdict == workflows.Blocked {
			continue
		}
		cols[1], cols[2] = column{title: s.P.T("ui.incident.col.loss")}, column{title: s.P.T("ui.incident.col.takes"), right: true, drop: 1}
		rows[i][1] = c.renderLoss(a)
		if check := c.findCheck(a); check != nil && check.loss.Kind == "" && !a.Recommended { // It may turn out to lose less.
			rows[i][3] = cell{}
		}
		if a.isManual() {
			cols[2], rows[i][2].text = column{title: s.P.T("ui.manual.col.how")}, s.P.T("ui.verdict.byhand")
		} else if takes := c.estimate(a); takes > 0 {
			rows[i][2].text = "~" + s.P.Duration(takes)
		}
	}
	lines = renderTable(s.T, zone.Row, cols, rows, c.at(list), w)
	first := 1 + max(0, c.at(list)-(h-2))
	return slices.Concat(lines[:1], lines[first:min(len(lines), first+h-1)]), len(lines) > h
}

// renderTarget returns the nodes or the snapshot that a procedure would use: one line, or the list to choose from.
func (c *Choose) renderTarget(a fix, w, h int) []string {
	s := c.s
	summarize := func(label, value string) []string {
		label, change := s.T.S(theme.Dim, s.P.T(label))+"  ", s.paint().FormatKey(keys.NextPane, "ui.incident.key.change")
		return []string{widget.Spread(label+text.End(text.Clean(value), w-text.Width(label+change)-2), change, w)}
	}
	snapshot, found := c.findSnapshot()
	switch {
	case (a.isAdvice() || a.Recommended) && s.Verdict.Recommended.LacksSnapshot && s.offersFiles():
		return []string{text.Cut(s.paint().FormatKey(keys.File, "ui.picker.offer"), w)}
	case a.isAdvice() || a.Verdict == workflows.Blocked:
	case a.needsSnapshot() && c.pane == 0 && found && len(c.snapshots) > 0 && snapshot.Trusted() && !snapshot.Foreign:
		return summarize("ui.plan.source", nodepath.Join(snapshot.Node, folderOf(snapshot)))
	case a.needsSnapshot():
		return c.snapshotLines(w, max(2, h))
	case c.pane == 1:
		return c.renderNodes(a, w, h)
	case choosesNodes(a.Procedure):
		return summarize("ui.plan.nodes", strings.Join(c.nodes(a), ", "))
	}
	return nil
}

func (c *Choose) renderNodes(a fix, w, h int) []string {
	var rows []string
	for i, n := range c.s.Info.Nodes {
		line := "[ ] "
		if slices.Contains(c.nodes(a), n.Name) {
			line = "[x] "
		}
		line += text.Left(n.Name, 14) + "  "
		if v, ok := c.s.Verdict.MemberOn(n.Name); ok {
			line += formatMemberState(c.s.paint(), c.s.Facts, v.State, n.Name)
		}
		rows = append(rows, widget.ListRow(c.s.T, zone.Target{Kind: zone.Option, Index: i}, i == c.nodeAt, line, w))
	}
	return append([]string{c.s.T.S(theme.Dim, c.s.P.T("ui.choose.nodes"))}, c.s.paint().Window(rows, c.nodeAt, max(1, h-1))...)
}

// guards opens one procedure with all its guards.
func (c *Choose) guards(a fix) overlay.Overlay {
	if a.isAdvice() {
		return c.allGuards()
	}
	return overlay.NewViewer(c.s.Kit, msg.M("ui.guards.of", "procedure", procedureName(a.Procedure)), func(w int) []string {
		return c.s.buildEvidence().withGrounds(c.s.buildAdvice().assessment(a.Assessed, w), a.Nodes, w)
	})
}

// describe opens all that the panel says of a procedure, uncut, and its steps.
func (c *Choose) describe(a fix) overlay.Overlay {
	return overlay.NewViewer(c.s.Kit, msg.M("ui.runbook.title", "procedure", procedureName(a.Procedure)), func(w int) []string {
		reason := c.s.paint().Paragraph(theme.Plain, c.s.buildAdvice().explainFix(a), w, wholeText)
		return pack(c.s.paint(), math.MaxInt, block{lines: c.renderCheck(a, w)}, block{lines: reason}, block{lines: c.renderRemarks(w)},
			block{lines: c.s.paint().Paragraph(theme.Plain, c.s.describeImpact(), w, wholeText)}, block{lines: c.renderRunbook(a, w)})
	})
}

func (c *Choose) renderRunbook(a fix, w int) []string {
	if a.Recovery == "" {
		return c.s.buildAdvice().runbookLines(a.Procedure, w)
	}
	return slices.Concat(c.s.paint().Paragraph(theme.Strong, a.describeRecovery(), w, wholeText), []string{""}, c.s.buildAdvice().runbookSteps(a.Procedure, w))
}

// handiwork opens what a person has to do, with the causes that say it more exactly.
func (c *Choose) handiwork(p nodeops.Procedure) overlay.Overlay {
	title := procedureName(p)
	if p == nodeops.ProcedureNone && c.s.Verdict.Recommended.Unsafe {
		title = msg.M("ui.incident.wait")
	}
	return overlay.NewViewer(c.s.Kit, title, func(w int) []string {
		return widget.JoinBlocks(c.s.buildAdvice().runbookLines(p, w), c.s.buildEvidence().groundsOf(nil, w))
	})
}

// causes opens everything that is wrong, with what to do about it.
func (c *Choose) causes() overlay.Overlay {
	return overlay.NewViewer(c.s.Kit, msg.M("ui.causes.title"), func(w int) []string {
		out := c.s.buildEvidence().groundsOf(nil, w)
		if len(out) == 0 {
			return c.s.paint().Paragraph(theme.Plain, msg.M("ui.causes.none"), w, 3)
		}
		return out
	})
}
