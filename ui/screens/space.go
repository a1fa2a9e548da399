package screens

import (
	"cmp"
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
)

// space shows what fills the database, and leads to a defragmentation.
type space struct {
	*rowquery.Query[dashboard.RankedRow]
	s        *Wizard
	planning bool
	// focus is a ranking, and at a row of it.
	focus, at int
}

// defragPlanned is the plan that the Space screen has asked for.
type defragPlanned struct{ planned }

// NewSpace returns the Space screen.
func NewSpace(s *Wizard) Screen {
	name := func(r dashboard.RankedRow) string { return r.Name }
	return &space{s: s, Query: rowquery.New(name,
		rowquery.By("ui.col.name", name), rowquery.By("ui.col.objects", func(r dashboard.RankedRow) int64 { return -r.Objects }))}
}

// listRankings returns the rows that are shown, and the position of the cursor in the focused ranking.
func (p *space) listRankings() ([]dashboard.Ranking, int) {
	rankings := dashboard.ListRankings(p.s.Polls().usage)
	// The first stays even if it is empty, so that the focus has a place.
	rankings = append(rankings[:1], slices.DeleteFunc(rankings[1:], func(r dashboard.Ranking) bool { return len(r.Rows) == 0 })...)
	p.focus = min(p.focus, len(rankings)-1)
	for i := range rankings {
		rankings[i].Rows = p.SelectRows(rankings[i].Rows)
	}
	return rankings, max(0, min(p.at, len(rankings[p.focus].Rows)-1))
}

func (p *space) pressOnRankings(a keys.Action) {
	const page = 10
	rankings, at := p.listRankings()
	rows := rankings[p.focus].Rows
	switch p.at, _ = keys.MoveCursor(a, at, len(rows), page); {
	case a == keys.NextPane, a == keys.Right:
		p.focus, p.at = (p.focus+1)%len(rankings), 0
	case a == keys.PrevPane, a == keys.Left:
		p.focus, p.at = (p.focus+len(rankings)-1)%len(rankings), 0
	case (a == keys.Enter || a == keys.Evidence) && len(rows) > 0:
		p.s.Open(overlay.NewViewer(p.s.Kit, msg.Raw(rows[at].Name), func(w int) []string {
			return dashboard.Renderer{Painter: p.s.paint()}.RenderRankedRow(rows[at], w)
		}))
	}
}

func (*space) Step() Step     { return StepChoose }
func (*space) About() msg.Msg { return msg.M("ui.space.about") }
func (*space) Coach() msg.Msg { return msg.Msg{} }
func (*space) Place() msg.Msg { return msg.Msg{} }

// Init measures the database unless that was done before: the agent reads the whole file.
func (p *space) Init() tea.Cmd {
	if p.s.Polls().usage.Node != "" {
		return nil
	}
	return p.measure()
}

// findLargest returns the responding member with the largest database.
func (p *space) findLargest() (nodeops.NodeFacts, bool) {
	nodes := slices.DeleteFunc(p.s.Polls().UpdateFacts(p.s.Facts).Nodes, func(n nodeops.NodeFacts) bool { return !n.Reachable || !n.Endpoint.Answers })
	if len(nodes) == 0 {
		return nodeops.NodeFacts{}, false
	}
	return slices.MaxFunc(nodes, func(a, b nodeops.NodeFacts) int { return cmp.Compare(a.Endpoint.DBSize, b.Endpoint.DBSize) }), true
}

func (p *space) measure() tea.Cmd {
	n, ok := p.findLargest()
	if !ok {
		return nil
	}
	return p.s.Polls().measureUsage(p.s.Facts, n.Node, p.s.Now())
}

func (p *space) Update(m tea.Msg) tea.Cmd {
	onTop := p.s.Screens.Top() == Screen(p)
	switch m := m.(type) {
	case Tick:
		if onTop && !p.planning {
			return p.s.Refresh()
		}
	case FactsCollected:
		if onTop {
			return p.Init()
		}
	case zone.Target:
		rankings, _ := p.listRankings()
		p.focus, p.at = max(0, slices.IndexFunc(rankings, func(r dashboard.Ranking) bool { return r.Title == m.Name })), m.Index
	case defragPlanned:
		if p.planning = false; !onTop {
			return nil
		}
		if m.err != nil {
			p.s.Open(m.explainFailure(p.s))
			return nil
		}
		return p.s.ShowPlan(m.plan, m.req)
	}
	return nil
}

func (p *space) Keys() keys.Map {
	bindings := slices.Concat(keys.Map{
		{Action: keys.Defrag, Help: "ui.space.key.defrag", Foot: true}, {Action: keys.Enter, Help: "ui.key.details", Foot: true},
		{Action: keys.NextPane, Help: "ui.key.pane", Foot: true},
	}, rowquery.Bindings, keys.Movement, keys.Map{
		{Action: keys.Again, Help: "ui.key.lookagain", Foot: true}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
		{Action: keys.PrevPane, Quiet: true}, {Action: keys.Left, Quiet: true}, {Action: keys.Right, Quiet: true}, {Action: keys.Evidence, Quiet: true},
	})
	if !p.s.CanChange() {
		return bindings[1:]
	}
	return bindings
}

func (p *space) Press(press keys.Press) tea.Cmd {
	if p.HandleAction(press.Action) {
		return nil
	}
	switch press.Action {
	case keys.Back:
		p.s.Screens.Pop()
	case keys.Again:
		return p.measure()
	case keys.Defrag:
		if p.planning {
			return nil
		}
		p.planning = true
		request := backend.PlanRequest{Procedure: nodeops.ProcedureDefrag}
		return p.s.Do(func(ctx context.Context) tea.Msg { return defragPlanned{requestPlan(ctx, p.s.Back, request)} })
	default:
		p.pressOnRankings(press.Action)
	}
	return nil
}

func (p *space) Lines(w, h int) []string {
	polls := p.s.Polls()
	v := dashboard.Space{
		Renderer: dashboard.Renderer{Painter: p.s.paint(), Now: p.s.Now()},
		Usage:    polls.usage, UsageAt: polls.usageAt, Measuring: polls.inFlight[pollKey{kind: pollUsage}], Planning: p.planning,
		Query: p.FormatQuery(p.s.Kit),
	}
	v.Rankings, v.Selected = p.listRankings()
	v.Focus = p.focus
	if n, ok := p.findLargest(); ok {
		v.Largest = n
		v.GrowthPerHour, v.GrowthKnown = polls.GrowthPerHour(n.Node)
	}
	return v.Render(w, h)
}
