package screens

import (
	"context"
	"errors"
	"slices"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// Lines implements Screen.
func (c *Connect) Lines(w, h int) []string {
	ready, failed, open := c.count()
	head := msg.M("ui.connect.going", "n", len(c.links), "cluster", c.s.Info.Name)
	token := theme.Strong
	switch {
	case open == 0 && failed == len(c.links):
		head, token = msg.M("ui.connect.none", "cluster", c.s.Info.Name), theme.Bad
	case open == 0 && failed > 0:
		head = msg.M("ui.connect.some", "ready", ready, "all", len(c.links), "n", failed)
	case open == 0 && len(c.s.Unfinished) > 0: // It would read as an all-clear.
		head = msg.Msg{}
	case open == 0:
		head = msg.M("ui.connect.all", "n", len(c.links))
	}
	at := c.at
	if len(c.s.Unfinished) > 0 {
		at = -1 // one cursor a screen: it is on what can be done with the run
	}
	blocks := []block{
		{lines: c.s.paint().Paragraph(token, head, w, 3)},
		{lines: renderTable(c.s.T, zone.Row, c.columns(), c.rows(), at, w)},
	}
	if !c.s.drill.describeGoal(c.s.P).Zero() {
		blocks = append(blocks[:1:1], block{lines: c.s.paint().Paragraph(theme.Plain, c.s.drill.describeGoal(c.s.P), w, 3), rank: 2}, blocks[1])
	}
	if c.finding == finds && c.others.Nothing() {
		blocks = append(blocks, block{lines: []string{c.s.T.Status(theme.Busy, theme.Accent, c.s.P.T("others.seeking"))}})
	}
	if l := c.links[c.at]; l.err != nil {
		blocks = append(blocks, block{lines: c.trouble(l, w, 3), rank: 3, min: 3})
	}
	if !c.s.Info.Login.Zero() {
		blocks = append(blocks, block{lines: c.s.paint().Paragraph(theme.Dim, c.s.Info.Login, w, 2), rank: 4})
	}
	if len(c.s.Unfinished) > 0 {
		blocks = slices.Insert(blocks, 0, block{lines: c.unfinishedLines(w)})
	}
	return pack(c.s.paint(), h, blocks...)
}

func (c *Connect) columns() []column {
	cols := []column{
		{title: c.s.P.T("ui.col.node")},
		{title: c.s.P.T("ui.col.address"), drop: 2},
		{title: c.s.P.T("ui.col.connection"), min: 22},
		{title: c.s.P.T("ui.col.time"), right: true, min: 6, drop: 1},
	}
	if len(c.s.Unfinished) > 0 {
		cols[2].min = 0
		return slices.Insert(cols, 1, column{title: c.s.P.T("ui.col.etcd")})
	}
	return cols
}

// formatState returns the state of a node's member as the diagnosis has it.
func (c *Connect) formatState(node string) cell {
	members := c.s.listMembers()
	switch at := slices.IndexFunc(members, func(m member) bool { return m.node == node }); {
	case c.s.HaveFacts && at >= 0:
		return formatStateCell(c.s.paint(), members[at])
	case c.s.collecting:
		return cell{c.s.T.Glyph(theme.Busy) + " " + c.s.P.T("ui.checking"), theme.Accent}
	}
	return formatStateCell(c.s.paint(), member{state: nodeops.StateUnknown})
}

func (c *Connect) rows() [][]cell {
	rows := make([][]cell, len(c.links))
	for i, l := range c.links {
		took := l.took
		if !l.done && !l.started.IsZero() {
			took = c.s.Now().Sub(l.started)
		}
		mark, token, word := theme.Busy, theme.Accent, c.s.P.Or("ui.phase."+l.phase, l.phase)
		switch {
		case l.done && l.err != nil:
			mark, token, word = theme.Fail, theme.Bad, c.s.P.T("ui.connect.err."+kind(l.err)+".word")
		case l.done:
			mark, token, word = theme.OK, theme.Good, c.s.P.T("ui.phase.ready")
		case l.phase == "":
			word = c.s.P.T("ui.phase.start")
		}
		rows[i] = []cell{
			{text: l.node}, {text: c.node(l.node).Address, token: theme.Dim},
			{c.s.T.Glyph(mark) + " " + word, token}, {c.s.P.Short(took), theme.Dim},
		}
		if len(c.s.Unfinished) > 0 {
			if token == theme.Good { // Only etcd's own state may look healthy.
				rows[i][2] = cell{word, theme.Dim}
			}
			rows[i] = slices.Insert(rows[i], 1, c.formatState(l.node))
		}
	}
	return rows
}

// kind sorts a connection's error into the kinds that have words and advice.
func kind(err error) string {
	if known, ok := errors.AsType[*backend.ConnectError](err); ok {
		if k := errWords(known.Kind); k != "other" {
			return k
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "timeout"
	}
	return "other"
}

// trouble says what is wrong with a node, what to do, and the raw error.
func (c *Connect) trouble(l *link, w, raw int) []string {
	k := kind(l.err)
	out := c.s.paint().Paragraph(theme.Strong, msg.M("ui.connect.err."+k+".title", "node", l.node, "address", c.node(l.node).Address), w, 3)
	out = append(out, c.s.paint().Paragraph(theme.Plain, msg.M("ui.connect.err."+k+".do", "ssh", c.node(l.node).SSH), w, 4)...)
	if hasChangedKey(l) && c.canReplaceKeys() {
		out = append(out, c.s.paint().Paragraph(theme.Plain, msg.M("ui.connect.reinstalled", "key", c.s.Key(keys.HostKeys)), w, 2)...)
	}
	return append(out, widget.Indent(c.s.paint().Style(theme.Dim, text.WrapMax(text.Clean(l.err.Error()), w-2, raw)), 2)...)
}

// unfinishedWords say what a run is doing, or where it stopped.
func (c *Connect) unfinishedWords(w int) []string {
	if c.s.underway() {
		return c.s.underwayLines(w, 8)
	}
	run := c.s.Unfinished[0]
	last := run.Ended
	if last.IsZero() { // it died
		last = run.Started
	}
	out := c.s.paint().Paragraph(theme.Warn, msg.M("ui.connect.unfinished", "what", run.Title, "stage", runhistory.DescribeStage(run),
		"age", c.s.P.Ago(c.s.Now().Sub(last)), "run", run.ID), w, 3)
	if standing := runhistory.DescribeStanding(run); !standing.Zero() && run.Why.ID != "runs.why.replanned" {
		out = append(out, c.s.paint().Paragraph(theme.Plain, standing, w, 3)...)
	}
	if len(run.Nodes) > 0 {
		out = append(out, c.s.paint().Paragraph(theme.Plain, msg.M("ui.connect.unfinished-elsewhere", "nodes", run.Nodes,
			"done", run.Done, "left", run.Left, "unknown", len(run.Unknown)), w, 2)...)
	}
	return out
}

func (c *Connect) unfinishedLines(w int) []string {
	out := c.unfinishedWords(w)
	for i, name := range c.choices() {
		token := theme.Plain
		if i == c.choice {
			token = theme.Accent
		}
		out = append(out, c.s.paint().Cursor(i == c.choice)+c.s.T.S(token, text.Cut(c.s.P.T("ui.connect.choice."+name), w-2)))
	}
	if c.actions.planning != "" {
		out = append(out, c.s.T.Status(theme.Busy, theme.Accent, c.s.P.T("ui.report.planning")))
	}
	if c.actions.resuming != "" {
		out = append(out, c.s.T.Status(theme.Busy, theme.Accent, c.s.P.T("ui.connect.resuming")))
	}
	return out
}

// choices are what can be done about an unfinished run, by the names of their
// texts.
func (c *Connect) choices() []string {
	if c.s.underway() {
		return []string{"watch", "diagnose"}
	}
	choices := []string{"resume", "diagnose"}
	if len(c.s.Unfinished) == 0 {
		return choices
	}
	run := c.s.Unfinished[0]
	hasFailedRestart := run.Procedure == string(nodeops.ProcedureRestart) && run.HasFailed()
	switch {
	case run.Standing == engine.MustRollBack:
		return []string{"rollback", "diagnose"}
	case hasFailedRestart, run.Standing == engine.Waiting, run.Standing == engine.Superseded:
		choices = []string{"diagnose", "resume"}
	}
	if run.Undoable {
		choices = append(choices, "rollback")
	}
	return choices
}

func (c *Connect) chosen() string { return c.choices()[min(c.choice, len(c.choices())-1)] }

func (c *Connect) nextChoice(down bool) {
	n, step := len(c.choices()), 1
	if !down {
		step = n - 1
	}
	c.choice = (c.choice + step) % n
}

// node is how a node is reached, by its name.
func (c *Connect) node(name string) backend.NodeInfo {
	for _, n := range c.s.Info.Nodes {
		if n.Name == name {
			return n
		}
	}
	return backend.NodeInfo{}
}
