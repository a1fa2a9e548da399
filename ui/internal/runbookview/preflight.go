package runbookview

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// checksLast is the age up to which a plan's checks are not repeated before its commands are shown.
const checksLast = 30 * time.Second

// preflight shows the checks and the losses of a manual plan. It shows none of its commands.
type preflight struct {
	s     *screens.Wizard
	guide backend.Guide
	plan  workflows.Opened
	// overrides are the phrases that were typed, by the IDs of their checks.
	overrides map[string]string
	plannedAt time.Time
	// cancel is set while the plan is made again.
	cancel    context.CancelFunc
	top, page int
}

type replanned struct {
	by    *preflight
	plan  engine.Plan
	err   error
	start bool
}

// Open shows the preflight checks of a manual plan.
func Open(s *screens.Wizard, plan engine.Plan) tea.Cmd {
	guide := s.Back.Guide
	opened, err := workflows.Open(plan)
	if err == nil && s.IsOffline() {
		showText(s, opened)
		return nil
	}
	if err == nil && guide == nil {
		err = engine.ErrManual
	}
	if err != nil {
		s.Flash.Show(engine.Explain(err))
		return nil
	}
	return s.Screens.Push(&preflight{s: s, guide: guide, plan: opened, plannedAt: s.Now(), overrides: map[string]string{}})
}

func (*preflight) Step() screens.Step { return screens.StepReview }
func (*preflight) About() msg.Msg     { return msg.M("ui.manual.preflight.about") }
func (*preflight) Coach() msg.Msg     { return msg.Msg{} }
func (*preflight) Place() msg.Msg     { return msg.M("ui.manual.preflight.place") }
func (*preflight) Init() tea.Cmd      { return nil }

func (p *preflight) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case screens.Tick:
		if p.s.Screens.Top() == screens.Screen(p) && p.cancel == nil {
			return p.s.Refresh()
		}
	case replanned:
		if m.by == p {
			return p.takePlan(m)
		}
	}
	return nil
}

// takePlan starts a plan that was made again, unless it differs from the one that the operator has read.
func (p *preflight) takePlan(m replanned) tea.Cmd {
	p.cancel = nil
	opened, err := workflows.Opened{}, m.err
	if err == nil {
		opened, err = workflows.Open(m.plan)
	}
	if err != nil {
		p.s.Open(overlay.NewMenu(p.s.Kit, msg.M("ui.manual.replan-failed"), engine.Explain(err), []overlay.Item{{Label: msg.M("ui.key.back")}}))
		return nil
	}
	same := isSamePlan(p.plan, opened)
	p.plan, p.plannedAt, p.top = opened, p.s.Now(), 0
	if !same {
		p.s.Flash.Show(msg.M("ui.manual.changed"))
	}
	if !m.start || !same || len(opened.Blocked()) > 0 {
		return nil
	}
	return p.start()
}

// isSamePlan reports whether two plans have the same objections and losses and, if the first has steps, the same steps.
func isSamePlan(read, fresh workflows.Opened) bool {
	listIDs := func(p workflows.Opened) (ids []string) {
		for _, f := range p.Guards {
			if f.Result != engine.Pass {
				ids = append(ids, f.ID+" "+f.Reason.ID)
			}
		}
		ids = append(ids, string(p.Loss.Kind))
		for _, m := range p.Loss.ListSentences() {
			ids = append(ids, m.ID)
		}
		for i := 0; i < len(p.Book.Steps) && len(read.Book.Steps) > 0; i++ {
			ids = append(ids, p.Book.Steps[i].ID)
		}
		return ids
	}
	return slices.Equal(listIDs(read), listIDs(fresh))
}

func (p *preflight) Keys() keys.Map {
	if p.cancel != nil {
		return keys.Map{{Action: keys.Back, Help: "ui.snapshots.key.cancel", Foot: true}}
	}
	enter := "ui.manual.key.start"
	if p.buildView().IsRefused() {
		enter = "ui.key.whyblocked"
	} else if len(p.plan.Blocked()) > 0 {
		enter = "ui.key.confirm"
	}
	return keys.Map{
		{Action: keys.Enter, Help: enter, Foot: true}, {Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
		{Action: keys.Back, Help: "ui.key.back", Foot: true}, {Action: keys.Guards, Help: "ui.key.guards", Foot: true},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.PageUp, Quiet: true}, {Action: keys.PageDown, Quiet: true},
	}
}

func (p *preflight) Press(press keys.Press) tea.Cmd {
	switch press.Action {
	case keys.Back:
		if p.cancel != nil {
			p.cancel()
		}
		p.s.Screens.Pop()
	case keys.Again:
		return p.replan(false)
	case keys.Guards:
		p.s.OpenChecks(p.plan.Plan)
	case keys.Enter:
		return p.confirm()
	default:
		p.top += map[keys.Action]int{keys.Up: -1, keys.Down: 1, keys.PageUp: -p.page, keys.PageDown: p.page}[press.Action]
	}
	return nil
}

// confirm asks for the phrase of each block, and starts.
func (p *preflight) confirm() tea.Cmd {
	blocks := p.plan.Blocked()
	switch {
	case p.buildView().IsRefused():
		p.s.OpenChecks(p.plan.Plan)
		return nil
	case len(blocks) == 0 && p.s.Now().Sub(p.plannedAt) <= checksLast:
		return p.start()
	case len(blocks) == 0:
		return p.replan(true)
	}
	var fields []overlay.Field
	for i, label := range planterms.LabelOverrides(blocks) {
		fields = append(fields, overlay.Field{Label: label, Want: blocks[i].Override})
	}
	body := func(w int) []string { return renderTerms(p.buildView(), w) }
	p.s.Open(overlay.NewConfirm(p.s.Kit, msg.M("ui.plan.confirm.title"), body, fields, func(typed []string) tea.Cmd {
		for i, f := range blocks {
			p.overrides[f.ID] = typed[i]
		}
		return p.replan(true)
	}))
	return nil
}

func (p *preflight) replan(start bool) (cmd tea.Cmd) {
	plan := p.plan.Plan
	cmd, p.cancel = p.s.DoCancellable(func(ctx context.Context) tea.Msg {
		fresh, err := p.guide.PlanAgain(ctx, plan, p.overrides)
		return replanned{by: p, plan: fresh, err: err, start: start}
	})
	return cmd
}

func (p *preflight) start() tea.Cmd {
	if len(p.plan.Book.Steps) == 0 {
		p.s.Flash.Show(msg.M("ui.manual.no-steps"))
		return nil
	}
	p.s.Screens.BackTo(screens.StepDiagnose)
	return begin(p.s, p.guide, p.plan)
}

func (p *preflight) buildView() planterms.View {
	v := planterms.View{Painter: widget.Painter{Kit: p.s.Kit}, Plan: p.plan.Plan}
	if snapshots := p.plan.Before.Snapshots; len(snapshots) > 0 {
		v.Source = snapshots[0]
	}
	return v
}

func (p *preflight) Lines(w, h int) []string {
	v := p.buildView()
	lines := v.RenderTitle(w)
	if p.s.Manual != nil {
		lines = append(lines, wrap(p.s.Kit, theme.Warn, msg.M("ui.manual.replaces", "runbook", p.s.Manual.Describe()), w)...)
	}
	h -= len(lines)
	if w < wideFrom || len(p.plan.Book.Steps) == 0 {
		return append(lines, p.buildChecks(v, w, h).Render(p.s.T, w, h)...)
	}
	left := widget.ShareWidth(w, 2, 0)
	return append(lines, widget.Row(p.s.T, w, h, p.buildChecks(v, left, h), p.buildOutline(w-left, h))...)
}

// buildChecks returns the panel of the checks for w by h cells: what they object to, the losses, and what has passed.
func (p *preflight) buildChecks(v planterms.View, w, h int) widget.Panel {
	k := p.s.Kit
	w -= widget.PanelFrame
	lead := wrap(k, theme.Plain, msg.M("ui.manual.lead"), w)
	if p.buildView().IsRefused() {
		lead = wrap(k, theme.Strong, msg.M("ui.manual.refused"), w)
	}
	lines := widget.JoinBlocks(lead, slices.Concat(v.RenderFindings(w)), renderTerms(v, w), renderPassed(v, w))
	p.page = max(1, h-borderRows)
	p.top = max(0, min(p.top, len(lines)-p.page))
	panel := widget.Panel{Title: k.P.T("ui.plan.preflight"), Note: v.FormatCheckCounts(), Lines: lines[p.top:], Focused: true}
	if len(panel.Lines) > p.page {
		panel.Lines[p.page-1] = k.T.S(theme.Accent, k.P.T("ui.below", "n", len(panel.Lines)-p.page+1))
	}
	if p.cancel != nil {
		panel.Note = k.T.Status(theme.Busy, theme.Accent, k.P.T("ui.manual.rechecking"))
	}
	return panel
}

func (p *preflight) buildOutline(w, h int) widget.Panel {
	rows := listRows(p.plan.Book.Steps, "")
	panel := widget.Panel{Title: p.s.P.T("ui.manual.steps"), Lines: formatRows(p.s.Kit, rows)}
	if visible := h - borderRows; len(rows) > visible && visible > 0 {
		panel.Lines[visible-1] = text.Cut(p.s.T.S(theme.Dim, p.s.P.T("ui.more", "n", len(rows)-visible+1)), w)
	}
	return panel
}

// renderPassed returns the titles of the checks that have passed, each once.
func renderPassed(v planterms.View, w int) []string {
	var titles, lines []string
	for _, f := range v.Plan.Guards {
		title := v.P.S(f.Title)
		objects := func(other engine.Finding) bool { return other.Result != engine.Pass && v.P.S(other.Title) == title }
		if !slices.Contains(titles, title) && !slices.ContainsFunc(v.Plan.Guards, objects) {
			titles, lines = append(titles, title), append(lines, v.RenderNote(theme.Done, theme.Good, f.Title, w)...)
		}
	}
	return lines
}

// renderTerms returns what the plan loses and keeps. A refused plan does neither.
func renderTerms(v planterms.View, w int) []string {
	if v.IsRefused() {
		return nil
	}
	width := v.MeasureLabels("ui.plan.loss", "ui.plan.rollback", "ui.plan.kept")
	w = min(w, planterms.MaxTextWidth) - width
	return slices.Concat(
		v.Label("ui.plan.loss", width, v.RenderLoss(w)),
		v.Label("ui.plan.kept", width, v.Wrap(theme.Plain, v.DescribeKept(), w)),
		v.Label("ui.plan.rollback", width, v.Wrap(theme.Plain, v.Plan.WayBack, w)))
}

// showText shows a runbook that cannot be observed, or the checks that block it.
func showText(s *screens.Wizard, plan workflows.Opened) {
	if slices.ContainsFunc(plan.Guards, engine.Finding.Stops) {
		s.OpenChecks(plan.Plan)
		return
	}
	viewer := overlay.NewViewer(s.Kit, plan.Title, func(int) []string { return strings.Split(formatRunbook(s.P, plan), "\n") })
	viewer.Wide = true
	s.Open(viewer)
}
