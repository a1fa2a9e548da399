package ui

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/drillsview"
	"github.com/novatui/novatui/ui/internal/runbookview"
	"github.com/novatui/novatui/ui/internal/snapshots"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/ui/theme"
)

// world is what the model needs from outside, so that tests can be it.
type world struct {
	now   func() time.Time
	after func(time.Duration, func(time.Time) tea.Msg) tea.Cmd
	do    func(func(context.Context) tea.Msg) tea.Cmd
	send  func(tea.Msg)
}

// model is the root: it owns the screens' state, routes keys and draws the frame.
type model struct {
	s             *screens.Wizard
	w, h          int
	askBackground bool
	leaving       bool // the operator said so; only then may the program quit
	leaveAtEnd    bool // as soon as the run has ended
	first         screens.Screen
	back          bool           // the operator left for the list of clusters
	reread        bool           // the operator has changed the cluster file
	other         string         // the unit of the etcd for which he left
	chosen        int            // there
	class         *screens.Class // the trainer's table, nil elsewhere
	// frame is the last view, and empty once a message may have changed it.
	frame string
	// zones are the clickable parts of that view.
	zones    zone.Map
	mouseOff bool
	// openTabs are the screens of the tabs that were visited, by their keys.
	openTabs map[keys.Action]screens.Screen
	deferred typeAhead
}

// questionAsked carries a transport's question into Update.
type (
	questionAsked struct {
		q   backend.Question
		err error
	}
	questionGone struct{ prompt *overlay.Prompt }
	quit         struct{}
)

func newModel(b backend.Services, l look, w world) *model {
	m := newRoot(l, w)
	m.s.Use(b)
	m.s.Listed = l.list
	if b.Trainer != nil && b.Trainer.Drill().Task != "" { // A task has its own screen, and connects to no node.
		m.first = drillsview.NewTask(m.s, b.Trainer)
		return m
	}
	m.s.P.SetClusterFlags(m.s.Info.Flags)
	if b.Trainer != nil {
		m.s.Train(b.Trainer)
		if b.Seat != nil {
			m.s.Sit(b.Seat)
		}
	}
	m.first = screens.NewConnect(m.s)
	if b.Recording != nil {
		m.first = m.s.ShowRecording(*b.Recording)
	}
	return m
}

// newList makes a model that only chooses a cluster.
func newList(c backend.Clusters, at int, l look, w world) *model {
	m := newRoot(l, w)
	m.first = screens.NewClusters(m.s, c, at)
	return m
}

// newClass makes a model of the trainer's table.
func newClass(c backend.Class, l look, w world) *model {
	m := newRoot(l, w)
	m.class = screens.NewClass(m.s, c)
	m.first = m.class
	return m
}

func newRoot(l look, w world) *model {
	pull := 33 * time.Millisecond
	if l.ssh {
		pull = 100 * time.Millisecond
	}
	s := &screens.Wizard{
		Kit: overlay.Kit{P: text.New(l.lang), T: theme.New(l.colour, l.ascii)},
		Now: w.now, After: w.after, Do: w.do, Send: w.send,
		PullEvery: pull, Opened: w.now(), Flash: screens.Flash{Now: w.now},
	}
	return &model{s: s, askBackground: l.askBackground, chosen: -1, openTabs: map[keys.Action]screens.Screen{}}
}

// Init implements tea.Model.
func (m *model) Init() tea.Cmd {
	cmds := []tea.Cmd{m.s.Screens.Push(m.first), m.tick()}
	if m.s.Back.Backend != nil {
		cmds = append(cmds, m.nextQuestion())
	}
	if m.askBackground && m.s.T.Colour {
		cmds = append(cmds, tea.RequestBackgroundColor)
	}
	return tea.Batch(cmds...)
}

func (m *model) tick() tea.Cmd {
	return m.s.After(time.Second, func(t time.Time) tea.Msg { return screens.Tick{At: t} })
}

func (m *model) nextQuestion() tea.Cmd {
	return m.s.Do(func(ctx context.Context) tea.Msg {
		q, err := m.s.Back.NextQuestion(ctx)
		return questionAsked{q: q, err: err}
	})
}

// filter lets nothing but the operator's own decision end the program.
func (m *model) filter(_ tea.Model, t tea.Msg) tea.Msg {
	switch t.(type) {
	case tea.QuitMsg:
		if !m.leaving {
			return quit{}
		}
	case tea.InterruptMsg:
		return quit{}
	}
	return t
}

// Update implements tea.Model.
func (m *model) Update(t tea.Msg) (tea.Model, tea.Cmd) {
	defer func() {
		if poll, ok := t.(interface{ KeepsFrame() bool }); !ok || !poll.KeepsFrame() {
			m.frame = ""
		}
	}()
	switch t := t.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = t.Width, t.Height
		return m, nil
	case tea.BackgroundColorMsg:
		m.s.T.Set(t.IsDark())
		return m, nil
	case tea.KeyPressMsg:
		return m, m.key(t)
	case tea.MouseWheelMsg:
		return m, m.scroll(t.Mouse())
	case tea.MouseClickMsg:
		return m, m.click(t.Mouse())
	case tea.PasteMsg:
		m.paste(t.Content)
		return m, m.s.Screens.Top().Update(t)
	case overlay.Copy:
		m.s.Flash.Show(msg.M("ui.copied"))
		return m, tea.SetClipboard(t.Text)
	case quit:
		return m, m.askQuit()
	}
	return m, tea.Batch(m.handle(t), m.handleLaunch(t), m.broadcast(t), m.pressDeferred(), m.leave())
}

// handle takes the messages that are the root's before the screens see them.
func (m *model) handle(t tea.Msg) tea.Cmd {
	switch t := t.(type) {
	case screens.Tick:
		return tea.Batch(m.tick(), m.s.Seat.TellTrainer(), m.s.Handle(t))
	case screens.FactsCollected:
		m.s.Apply(t)
	case screens.Saved:
		if t.Err != nil {
			m.s.Flash.Show(msg.M("ui.save-failed", "error", t.Err.Error()))
		} else {
			m.s.Flash.Show(msg.M("ui.saved", "path", t.Path))
		}
	case questionAsked:
		return m.ask(t)
	case questionGone:
		m.s.Overlays.Close(t.prompt)
	case screens.PickFile:
		if m.s.Screens.Top() == t.From {
			return m.s.Screens.Push(snapshots.NewPicker(m.s, t.Rebuild || m.s.Facts.IsBlank()))
		}
	case screens.ShowManualPlan:
		if m.s.Screens.Top() == t.From {
			return runbookview.Open(m.s, t.Plan)
		}
	case screens.Leave:
		return m.leaveCluster(t)
	case screens.Chosen:
		m.leaving, m.chosen = true, t.Index
		return tea.Quit
	}
	return m.s.Handle(t)
}

// leaveCluster ends the wizard for this cluster. It asks first if that abandons a manual repair.
func (m *model) leaveCluster(to screens.Leave) tea.Cmd {
	leave := func() tea.Cmd {
		m.leaving, m.back, m.reread, m.other = true, to.Back, to.Reread, to.Other
		return tea.Quit
	}
	if m.s.Manual == nil || m.s.Manual.WarnOfLeaving().Zero() {
		return leave()
	}
	m.s.Open(overlay.NewMenu(m.s.Kit, msg.M("ui.manual.abandon.title"), m.s.Manual.WarnOfLeaving(), []overlay.Item{
		{Label: msg.M("ui.manual.abandon.no")}, {Label: msg.M("ui.manual.abandon.yes"), Do: leave},
	}))
	return nil
}

// broadcast gives a message to every screen: the answer to a question may
// come when its screen is no longer on top.
func (m *model) broadcast(t tea.Msg) tea.Cmd {
	var cmds []tea.Cmd
	all := slices.Clone(m.s.Screens.List())
	for _, t := range tabs {
		if sc := m.openTabs[t.action]; sc != nil && !slices.Contains(all, sc) {
			all = append(all, sc)
		}
	}
	if manual := screens.Screen(m.s.Manual); manual != nil && !slices.Contains(all, manual) {
		all = append(all, manual)
	}
	for _, sc := range all {
		cmds = append(cmds, sc.Update(t))
	}
	return tea.Batch(cmds...)
}

// leave ends the program once a run that was to be waited for has ended.
func (m *model) leave() tea.Cmd {
	if m.leaveAtEnd && !m.s.Run.IsActive() {
		m.leaving = true
		return tea.Quit
	}
	return nil
}

// ask shows a question; the next one is waited for at once, and shown below.
func (m *model) ask(t questionAsked) tea.Cmd {
	if t.err != nil {
		return nil // there will be no more
	}
	prompt := overlay.NewPrompt(m.s.Kit, t.q)
	m.s.Overlays.OpenByItself(prompt, m.s.Now())
	cmds := []tea.Cmd{m.nextQuestion()}
	if gone := t.q.Gone; gone != nil {
		cmds = append(cmds, m.s.Do(func(ctx context.Context) tea.Msg {
			select {
			case <-gone:
			case <-ctx.Done():
			}
			return questionGone{prompt: prompt}
		}))
	}
	return tea.Batch(cmds...)
}

// everywhere are the actions of every screen.
var everywhere = keys.Map{
	{Action: keys.Help, Help: "ui.key.help", Foot: true},
	{Action: keys.Palette, Help: "ui.key.palette"},
	{Action: keys.Language, Help: "ui.key.language"},
	{Action: keys.Mouse, Help: "ui.key.mouse"},
	{Action: keys.Repaint, Help: "ui.key.repaint"},
	{Action: keys.Suspend, Help: "ui.key.suspend"},
	{Action: keys.Quit, Help: "ui.key.quit"},
}

// everywhere are those of this wizard. Where a trainer hosts the drill there is no shell to go back to.
func (m *model) everywhere() keys.Map {
	if m.s.Seat == nil {
		return slices.Concat(m.listShortcuts(), m.listTabKeys(), everywhere)
	}
	return slices.DeleteFunc(slices.Clone(everywhere), func(b keys.Binding) bool { return b.Action == keys.Suspend })
}

// key routes a key press: to the overlay on top, to a screen that takes text,
// or as an action to the screen or the root. What the footer flashes goes: it
// covers the keys, and whoever presses one has seen it.
func (m *model) key(k tea.KeyPressMsg) tea.Cmd {
	m.s.Flash.Show(msg.Msg{})
	m.s.Seat.Typed(k)
	switch {
	case k.Keystroke() == "ctrl+l":
		return tea.ClearScreen
	case m.s.Seat.Halted():
		return nil
	case k.Keystroke() == "ctrl+z":
		return m.act(keys.Suspend)
	}
	if m.s.Overlays.Absorbs(k, m.s.Now()) {
		return nil
	}
	if cmd, left := m.leaveViewer(k); left {
		return cmd
	}
	if top, ok := m.s.Overlays.Top(); ok {
		if p, _ := top.Keys().Find(k); p.Action == keys.Help {
			return m.act(keys.Help)
		}
		return m.s.Overlays.Press(k, m.s.Now())
	}
	return m.routeKey(k)
}

// routeKey gives a key to the screen on top, or else to the root.
func (m *model) routeKey(k tea.KeyPressMsg) tea.Cmd {
	top := m.s.Screens.Top()
	if typist, ok := top.(screens.Typist); ok && typist.Typing() {
		return typist.Type(k)
	}
	if m.deferKey(k) {
		return nil
	}
	if p, ok := top.Keys().Find(k); ok && p.Action != keys.Quit {
		return top.Press(p)
	}
	if p, ok := m.everywhere().Find(k); ok {
		return m.act(p.Action)
	}
	return nil
}

// act does an action of everywhere.
func (m *model) act(a keys.Action) tea.Cmd {
	switch a {
	case keys.Help:
		m.s.Open(overlay.NewHelp(m.s.Kit, m.s.DescribeTop(), m.s.Screens.Top().Keys(), m.everywhere()))
	case keys.Palette:
		m.openPalette()
	case keys.Mouse:
		m.mouseOff = !m.mouseOff
		m.s.Flash.Show(msg.M("ui.mouse", "off", m.mouseOff))
	case keys.Language:
		m.s.P.Switch()
	case keys.Repaint:
		return tea.ClearScreen
	case keys.Suspend:
		if m.s.Seat == nil { // there nobody could wake it again
			return tea.Suspend
		}
	case keys.Quit:
		return m.askQuit()
	default:
		return m.switchTab(a)
	}
	return nil
}

// run does an action chosen from the palette.
func (m *model) run(a keys.Action) tea.Cmd {
	if a != keys.Quit && slices.ContainsFunc(m.s.Screens.Top().Keys(), func(b keys.Binding) bool { return b.Action == a }) {
		return m.s.Screens.Top().Press(keys.Press{Action: a})
	}
	if slices.ContainsFunc(m.everywhere(), func(b keys.Binding) bool { return b.Action == a }) {
		return m.act(a)
	}
	return nil // The screen has changed since the action was offered.
}

func (m *model) paste(content string) {
	if m.s.Seat.Halted() {
		return
	}
	if _, ok := m.s.Overlays.Top(); ok {
		m.s.Overlays.Paste(content, m.s.Now())
		return
	}
	if typist, ok := m.s.Screens.Top().(screens.Typist); ok && typist.Typing() {
		typist.Paste(content)
	}
}
