package screens

import (
	"cmp"
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/backend"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/keys"
)

// space shows what fills the database, and leads to a defragmentation.
type space struct {
	s        *Session
	planning bool
}

// defragPlanned is the plan that the Space screen has asked for.
type defragPlanned struct{ planned }

// NewSpace returns the Space screen.
func NewSpace(s *Session) Screen { return &space{s: s} }

func (*space) Step() Step     { return StepChoose }
func (*space) About() msg.Msg { return msg.M("ui.space.about") }
func (*space) Coach() msg.Msg { return msg.Msg{} }
func (*space) Place() msg.Msg { return msg.Msg{} }

// Init measures the database unless that was done before: the agent reads the whole file.
func (p *space) Init() tea.Cmd {
	if p.s.polls().usage.Node != "" {
		return nil
	}
	return p.measure()
}

// findLargest returns the responding member with the largest database.
func (p *space) findLargest() (etcdops.NodeFacts, bool) {
	nodes := slices.DeleteFunc(p.s.polls().UpdateFacts(p.s.Facts).Nodes, func(n etcdops.NodeFacts) bool { return !n.Reachable || !n.Endpoint.Answers })
	if len(nodes) == 0 {
		return etcdops.NodeFacts{}, false
	}
	return slices.MaxFunc(nodes, func(a, b etcdops.NodeFacts) int { return cmp.Compare(a.Endpoint.DBSize, b.Endpoint.DBSize) }), true
}

func (p *space) measure() tea.Cmd {
	n, ok := p.findLargest()
	if !ok {
		return nil
	}
	return p.s.measureUsage(n.Node)
}

func (p *space) Update(m tea.Msg) tea.Cmd {
	onTop := p.s.Top() == Screen(p)
	switch m := m.(type) {
	case Tick:
		if onTop && !p.planning {
			return p.s.Refresh()
		}
	case FactsCollected:
		if onTop {
			return p.Init()
		}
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
	bindings := keys.Map{
		{Action: keys.Defrag, Help: "ui.space.key.defrag", Foot: true}, {Action: keys.Again, Help: "ui.space.key.measure", Foot: true},
		{Action: keys.Back, Help: "ui.key.back", Foot: true}, {Action: keys.Usage, Quiet: true},
	}
	if !p.s.CanChange() {
		return bindings[1:]
	}
	return bindings
}

func (p *space) Press(press keys.Press) tea.Cmd {
	switch press.Action {
	case keys.Back:
		p.s.Pop()
	case keys.Again, keys.Usage:
		return p.measure()
	case keys.Defrag:
		if p.planning {
			return nil
		}
		p.planning = true
		request := backend.PlanRequest{Procedure: etcdops.ProcedureDefrag}
		return p.s.Do(func(ctx context.Context) tea.Msg { return defragPlanned{requestPlan(ctx, p.s.Back, request)} })
	}
	return nil
}

func (p *space) Lines(w, h int) []string {
	polls := p.s.polls()
	v := dashboard.Space{
		Renderer: dashboard.Renderer{Painter: p.s.paint(), Now: p.s.Now()},
		Usage:    polls.usage, UsageAt: polls.usageAt, Measuring: polls.inFlight[pollKey{kind: pollUsage}], Planning: p.planning,
	}
	if n, ok := p.findLargest(); ok {
		v.Largest = n
		v.GrowthPerHour, v.GrowthKnown = polls.GrowthPerHour(n.Node)
	}
	return v.Render(w, h)
}
