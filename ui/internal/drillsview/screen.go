// Package drillsview is the wizard's Drills tab: the scenarios by level, each with its best score.
package drillsview

import (
	"cmp"
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

const (
	// minLevelWidth is the least width of a level's panel.
	minLevelWidth = 26
	detailHeight  = 7
)

type screen struct {
	s      *screens.Wizard
	source backend.Launcher
	listed
	*rowquery.Query[drills.Scenario]
	// scenarios are those that the query selects, by level.
	scenarios []drills.Scenario
	at        int
}

type listed struct {
	all     []drills.Scenario
	results []drills.Result
	err     error
}

// New returns the Drills screen. It needs Services.Launcher.
func New(s *screens.Wizard) screens.Screen {
	p := &screen{s: s, source: s.Back.Launcher}
	p.Query = rowquery.New(func(d drills.Scenario) string { return d.Name + " " + d.In(s.P.Lang()).Title },
		rowquery.By("ui.drills.col.name", func(d drills.Scenario) string { return d.Name }),
		rowquery.By("ui.drills.col.score", func(d drills.Scenario) int { return drills.FindBest(p.results)[d.Name].Points }))
	return p
}

func (p *screen) applyQuery() {
	p.scenarios = p.SelectRows(p.all)
	slices.SortStableFunc(p.scenarios, func(a, b drills.Scenario) int { return cmp.Compare(a.Level, b.Level) })
	p.move(0)
}

func (p *screen) Type(k tea.KeyPressMsg) tea.Cmd {
	defer p.applyQuery()
	return p.Query.Type(k)
}

func (p *screen) Paste(s string) {
	p.Query.Paste(s)
	p.applyQuery()
}

func (*screen) Step() screens.Step { return screens.StepChoose }
func (*screen) About() msg.Msg     { return msg.M("ui.drills.about") }
func (*screen) Coach() msg.Msg     { return msg.Msg{} }
func (*screen) Place() msg.Msg     { return msg.Msg{} }

func (p *screen) Init() tea.Cmd {
	return p.s.Do(func(context.Context) tea.Msg {
		scenarios, results, err := p.source.ListDrills()
		return listed{scenarios, results, err}
	})
}

func (p *screen) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case listed:
		if next, found := drills.Next(m.all, m.results, false); found && len(p.all) == 0 {
			p.at = slices.IndexFunc(m.all, func(s drills.Scenario) bool { return s.Name == next.Name })
		}
		p.listed = m
		p.applyQuery()
	case launch.Ended:
		return p.Init()
	case zone.Target:
		p.move(m.Index - p.at)
	case screens.Tick:
		if p.s.Screens.Top() == screens.Screen(p) {
			return p.s.Refresh()
		}
	}
	return nil
}

func (p *screen) Keys() keys.Map {
	return append(keys.Map{
		{Action: keys.Enter, Help: "ui.drills.key.start", Foot: true}, {Action: keys.Hint, Help: "ui.drills.key.guided", Foot: true},
		{Action: keys.Copy, Help: "ui.snapshots.key.copy"}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.Left, Quiet: true}, {Action: keys.Right, Quiet: true},
		{Action: keys.NextPane, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
	}, rowquery.Bindings...)
}

func (p *screen) Press(press keys.Press) tea.Cmd {
	if p.HandleAction(press.Action) {
		p.applyQuery()
	} else if press.Action == keys.Back {
		p.s.Screens.Pop()
	}
	if len(p.scenarios) == 0 {
		return nil
	}
	switch press.Action {
	case keys.Up:
		p.move(-1)
	case keys.Down:
		p.move(1)
	case keys.Left, keys.PrevPane:
		p.changeLevel(-1)
	case keys.Right, keys.NextPane:
		p.changeLevel(1)
	case keys.Enter:
		return launch.Run(p.formatCommand())
	case keys.Hint:
		return launch.Run(p.formatCommand() + " --guided")
	case keys.Copy:
		return overlay.Copied(p.formatCommand())
	}
	return nil
}

func (p *screen) move(rows int) { p.at = max(0, min(p.at+rows, len(p.scenarios)-1)) }

func (p *screen) changeLevel(step int) {
	levels, at := p.groupByLevel()
	from, to := levels[at], levels[max(0, min(at+step, len(levels)-1))]
	p.at = to[min(p.at-from[0], len(to)-1)]
}

func (p *screen) formatCommand() string { return "novatui drill " + p.scenarios[p.at].Name }

// groupByLevel returns the positions of each level's scenarios, and which level has the selected one.
func (p *screen) groupByLevel() (levels [][]int, selected int) {
	for i, s := range p.scenarios {
		if i == 0 || s.Level != p.scenarios[i-1].Level {
			levels = append(levels, nil)
		}
		last := len(levels) - 1
		if levels[last] = append(levels[last], i); i == p.at {
			selected = last
		}
	}
	return levels, selected
}

func (p *screen) Lines(w, h int) []string {
	if p.err != nil {
		return text.WrapMax(p.s.P.T("ui.error.plain", "error", p.err.Error()), w, h)
	}
	if p.IsActive() {
		count := p.s.P.T("ui.drills.shown", "shown", len(p.scenarios), "of", len(p.all))
		return append([]string{text.Cut(count+p.FormatQuery(p.s.Kit), w)}, p.renderLevels(w, h-1)...)
	}
	return p.renderLevels(w, h)
}

func (p *screen) renderLevels(w, h int) []string {
	if len(p.scenarios) == 0 {
		return nil
	}
	levels, selected := p.groupByLevel()
	shown := max(1, min(len(levels), w/minLevelWidth))
	first := max(0, min(selected-shown/2, len(levels)-shown))
	height := min(len(slices.MaxFunc(levels, func(a, b []int) int { return len(a) - len(b) }))+2, max(3, h-detailHeight))
	var panels []widget.Panel
	for i, level := range levels[first : first+shown] {
		panels = append(panels, p.buildLevel(level, widget.ShareWidth(w, shown, i)-widget.PanelFrame, height-2))
	}
	return append(widget.Row(p.s.T, w, height, panels...), p.buildDetail(w-widget.PanelFrame).Render(p.s.T, w, h-height)...)
}

func (p *screen) buildLevel(level []int, w, h int) widget.Panel {
	t, best, passed := p.s.T, drills.FindBest(p.results), 0
	panel := widget.Panel{Title: p.s.P.T("ui.drills.level", "level", p.scenarios[level[0]].Level), Focused: slices.Contains(level, p.at)}
	for _, i := range level {
		score := t.S(theme.Dim, "–")
		if grade, played := best[p.scenarios[i].Name]; grade.Passed {
			score, passed = t.Status(theme.Done, theme.Good, text.Int(int64(grade.Points))), passed+1
		} else if played {
			score = t.Status(theme.Fail, theme.Bad, text.Int(int64(grade.Points)))
		}
		panel.Lines = append(panel.Lines, widget.ListRow(t, zone.Target{Kind: zone.Row, Index: i}, i == p.at, widget.Spread(p.scenarios[i].Name, score, w-2), w))
	}
	if panel.Focused {
		panel.Lines = panel.Lines[max(0, min(p.at-level[0]-h/2, len(level)-h)):]
	}
	panel.Note = t.S(theme.Dim, p.s.P.T("ui.drills.passed", "passed", passed, "of", len(level)))
	return panel
}

func (p *screen) buildDetail(w int) widget.Panel {
	t, words := p.s.T, p.scenarios[p.at].In(p.s.P.Lang())
	lines := text.Wrap(text.Clean(words.Goal), w)
	if s := p.scenarios[p.at]; s.Script.NeedsMachines {
		lines = append(lines, renderText(p.s, theme.Warn, msg.M("drill.needs-machines", "names", []string{s.Name}), w)...)
	} else if len(s.Missing) > 0 {
		lines = append(lines, renderText(p.s, theme.Warn, msg.M("task.unavailable", "name", s.Name, "programs", s.Missing), w)...)
	}
	lines = append(lines, "", t.S(theme.Dim, "$ ")+t.S(theme.Command, p.formatCommand()))
	lines = append(lines, widget.Painter{Kit: p.s.Kit}.WrapText(theme.Dim, p.s.P.T("ui.drills.in-lab", "cluster", p.s.Info.Name), w)...)
	lines = append(lines, "")
	for line := range strings.Lines(words.Story) {
		lines = append(lines, t.S(theme.Command, text.Clean(strings.TrimSpace(line))))
	}
	return widget.Panel{Title: text.Clean(words.Title), Lines: lines}
}
