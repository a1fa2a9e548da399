package screens

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// finding is how far the search for the members that nobody named is.
type finding int

const (
	unsought finding = iota
	finds            // the nodes are asked, or the operator is
	sought
)

// maxFinds is how often what was found may lead to more: the settings of a static pod know
// only the members of the day on which it joined.
const maxFinds = 3

type (
	othersFound struct {
		others backend.Others
		err    error
	}
	othersJoined struct {
		info backend.ClusterInfo
		err  error
	}
	// Leave ends the wizard: the operator has said so. With Back he wants the list of
	// clusters, with Reread the same cluster by the cluster file as it is now.
	Leave struct {
		Back   bool
		Reread bool
		Other  string
	}
)

// settled reports whether every login has ended, one of them well.
func (c *Connect) settled() bool {
	ready, _, open := c.count()
	return open == 0 && ready > 0
}

// askNodes asks the connected nodes for the rest of their cluster, and then for runs of
// other machines. The answer about those of this machine comes first.
func (c *Connect) askNodes() tea.Cmd {
	if !c.asked || c.finding == finds {
		return nil
	}
	if cmd := c.find(); cmd != nil {
		return cmd
	}
	c.asked, c.askedAll = false, true
	return c.s.askUnfinished()
}

// find asks the connected nodes for the rest of their cluster; nil where that is done, or
// cannot be done. Nothing else is asked of the backend until it is decided.
func (c *Connect) find() tea.Cmd {
	if c.finding != unsought || c.finds >= maxFinds {
		return nil
	}
	c.finding, c.others = finds, backend.Others{}
	c.finds++
	return c.s.Do(func(ctx context.Context) tea.Msg {
		o, err := c.s.Back.Others(ctx)
		return othersFound{o, err}
	})
}

// found asks what to do with what was found, if there is anything.
func (c *Connect) found(m othersFound) tea.Cmd {
	if m.err != nil {
		c.s.Flash.Show(msg.M("others.failed", "error", m.err.Error()))
	}
	if c.others = m.others; m.err != nil || c.others.Nothing() {
		return c.goOn()
	}
	c.s.Overlays.OpenByItself(c.question(), c.s.Now())
	return nil
}

// goOn leaves the nodes as they are.
func (c *Connect) goOn() tea.Cmd {
	c.finding = sought
	return c.askNodes()
}

// question is what the operator has to decide.
func (c *Connect) question() overlay.Overlay {
	o := c.others
	switch {
	case o.Nodes != "":
		return overlay.NewMenu(c.s.Kit, msg.M("others.title"), o.Text, []overlay.Item{
			{Label: msg.M("others.with-all", "n", o.Size), Note: msg.M("others.with-all.note"), Do: c.join},
			{Label: msg.M("others.named-only"), Note: msg.M("others.named-only.note"), Do: c.goOn},
		}).Show(c.foundLines)
	case len(o.Found) > 0:
		return overlay.NewMenu(c.s.Kit, msg.M("others.alone.title"), o.Text, []overlay.Item{
			{Label: msg.M("others.alone.leave"), Do: leave},
			{Label: msg.M("others.no-way.stay"), Do: c.goOn},
		}).Show(c.foundLines)
	}
	return overlay.NewMenu(c.s.Kit, msg.M("others.alone.title"), o.Text, []overlay.Item{
		{Label: msg.M("others.alone.leave"), Do: leave},
		{Label: msg.M("others.alone.stay"), Do: c.goOn},
	})
}

func leave() tea.Cmd { return func() tea.Msg { return Leave{} } }

// foundLines are the members that were found, and what else there is to know of them.
func (c *Connect) foundLines(w int) []string {
	rows := make([][]cell, len(c.others.Found))
	for i, f := range c.others.Found {
		address := cell{text: f.Address, token: theme.Strong}
		if f.Address == "" {
			address = cell{c.s.P.T("others.no-address", "told", f.Told), theme.Warn}
		}
		rows[i] = []cell{{text: f.Name}, address, {c.s.P.S(f.From), theme.Dim}}
	}
	out := renderTable(c.s.T, zone.Row, []column{
		{title: c.s.P.T("others.col.member")}, {title: c.s.P.T("others.col.address")}, {title: c.s.P.T("others.col.from")},
	}, rows, -1, w)
	for _, note := range c.others.Notes {
		out = append(out, c.s.paint().Paragraph(theme.Warn, note, w, 4)...)
	}
	return out
}

// join takes the nodes that were found into the cluster.
func (c *Connect) join() tea.Cmd {
	o := c.others
	return c.s.Do(func(context.Context) tea.Msg {
		info, err := c.s.Back.Join(o)
		return othersJoined{info, err}
	})
}

// joined connects to the nodes that are new. What they tell may lead to more.
func (c *Connect) joined(m othersJoined) tea.Cmd {
	if m.err != nil {
		c.s.Open(overlay.NewViewer(c.s.Kit, msg.M("others.title"), func(w int) []string {
			return c.s.paint().Paragraph(theme.Bad, errText(m.err), w, 10)
		}))
		return nil // enter asks again
	}
	known := c.links
	c.s.Info, c.links, c.at, c.finding = m.info, nil, 0, unsought
	var cmds []tea.Cmd
	for _, n := range m.info.Nodes {
		l := &link{node: n.Name}
		for _, k := range known {
			if k.node == n.Name {
				l = k
			}
		}
		c.links = append(c.links, l)
		if !l.done {
			cmds = append(cmds, c.open(l))
		}
	}
	return tea.Batch(cmds...)
}

// pending reports whether the operator has closed the question without an answer.
func (c *Connect) pending() bool { return c.finding == finds && !c.others.Nothing() }
