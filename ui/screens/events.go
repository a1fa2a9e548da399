package screens

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// eventsTab lists what has happened since the wizard was opened, and leads from a deletion to undelete.
type eventsTab struct {
	*rowquery.Query[monitor.Event]
	s *Wizard
	// selected keeps the cursor on its event when newer ones arrive, so that a key acts on what was read.
	selected monitor.Event
	page     int
}

// NewEvents returns the Events screen.
func NewEvents(s *Wizard) Screen { return &eventsTab{s: s} }

func (*eventsTab) Step() Step     { return StepChoose }
func (*eventsTab) About() msg.Msg { return msg.M("ui.events.about") }
func (*eventsTab) Coach() msg.Msg { return msg.Msg{} }
func (*eventsTab) Place() msg.Msg { return msg.Msg{} }

// Init drops the last filter and order, and selects the newest deletion.
func (t *eventsTab) Init() tea.Cmd {
	describe := func(e monitor.Event) string { return t.s.P.S(e.Text) }
	t.Query = rowquery.New(describe,
		rowquery.By("ui.col.age", func(e monitor.Event) int64 { return -e.At.UnixNano() }), rowquery.By("ui.snapshots.col.event", describe))
	events, _ := t.listShown()
	t.selectRow(max(0, slices.IndexFunc(events, monitor.Event.IsDeletion)))
	return nil
}

// OfferDeletions says what to do on the list, when the key for undelete on another tab has opened it.
func (t *eventsTab) OfferDeletions() {
	if t.selected.IsDeletion() {
		t.s.Flash.Show(msg.M("ui.events.choose-deletion", "key", keys.Label(keys.Undelete)))
	} else {
		t.s.Flash.Show(msg.M("ui.events.no-deletion"))
	}
}

// listShown returns the rows, and the position of the cursor among them.
func (t *eventsTab) listShown() ([]monitor.Event, int) {
	events := t.SelectRows(t.s.Polls().listEvents())
	return events, max(0, slices.IndexFunc(events, func(e monitor.Event) bool {
		return e.At.Equal(t.selected.At) && e.Deleted == t.selected.Deleted && t.s.P.S(e.Text) == t.s.P.S(t.selected.Text)
	}))
}

func (t *eventsTab) selectRow(at int) {
	t.selected = monitor.Event{}
	if events, _ := t.listShown(); at < len(events) {
		t.selected = events[at]
	}
}

func (t *eventsTab) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case Tick:
		if t.s.Screens.Top() == Screen(t) {
			_, at := t.listShown()
			t.selectRow(at)
			return t.s.Refresh()
		}
	case zone.Target:
		t.selectRow(m.Index)
	}
	return nil
}

func (t *eventsTab) Keys() keys.Map {
	var bindings keys.Map
	if events, at := t.listShown(); len(events) > 0 {
		bindings = keys.Map{{Action: keys.Enter, Help: "ui.key.details", Foot: true}, {Action: keys.Evidence, Quiet: true}}
		if t.formatUndelete(events[at]) != "" {
			bindings = append(bindings, keys.Binding{Action: keys.Undelete, Help: "ui.events.key.undelete", Foot: true})
		}
	}
	return slices.Concat(bindings, rowquery.Bindings, keys.Movement, keys.Map{{Action: keys.Back, Help: "ui.key.back", Foot: true}})
}

// Type implements Typist. The cursor follows the filter.
func (t *eventsTab) Type(k tea.KeyPressMsg) tea.Cmd {
	defer t.selectRow(0)
	return t.Query.Type(k)
}

func (t *eventsTab) Press(p keys.Press) tea.Cmd {
	if command := t.formatUndelete(t.selected); p.Action == keys.Undelete && command != "" { // Newer events may have pushed it out.
		return t.startUndelete(t.selected, command)
	}
	events, at := t.listShown()
	at, _ = keys.MoveCursor(p.Action, at, len(events), t.page)
	switch t.selectRow(at); {
	case t.HandleAction(p.Action):
	case p.Action == keys.Back:
		t.s.Screens.Pop()
	case p.Action == keys.Enter, p.Action == keys.Evidence:
		t.openEvent(t.selected)
	}
	return nil
}

// startUndelete runs the command for one deletion. If its namespace has had more, it first offers to recover them all.
func (t *eventsTab) startUndelete(e monitor.Event, command string) tea.Cmd {
	namespace := e.Deleted.Namespace
	hasMore := namespace != "" && slices.ContainsFunc(t.s.Polls().listEvents(), func(other monitor.Event) bool {
		return other.Deleted.Namespace == namespace && other.Deleted != e.Deleted
	})
	whole := e
	whole.Deleted = kubeobject.Object{Kind: "Namespace", Name: namespace}
	all := t.formatUndelete(whole)
	if !hasMore || all == "" {
		return launch.Run(command)
	}
	t.s.Open(overlay.NewMenu(t.s.Kit, msg.M("ui.events.undelete.title"), msg.Msg{}, []overlay.Item{
		{Label: msg.M("ui.events.undelete.one", "object", e.Deleted.String()), Do: func() tea.Cmd { return launch.Run(command) }},
		{Label: msg.M("ui.events.undelete.all", "namespace", namespace), Do: func() tea.Cmd { return launch.Run(all) }},
	}))
	return nil
}

// formatUndelete returns the command that recovers the object of a deletion; nothing for other events.
func (t *eventsTab) formatUndelete(e monitor.Event) string {
	source := t.s.Back.Browser
	kind, name := strings.ToLower(e.Deleted.Kind), strings.TrimPrefix(e.Deleted.Namespace+"/"+e.Deleted.Name, "/")
	// Any user of the cluster can choose a name, and it must not become a flag.
	if !e.IsDeletion() || source == nil || strings.HasPrefix(kind, "-") || strings.HasPrefix(name, "-") {
		return ""
	}
	return source.FormatCommand("undelete", kind, name)
}

func (t *eventsTab) openEvent(e monitor.Event) {
	t.s.Open(overlay.NewViewer(t.s.Kit, msg.Raw(e.At.In(t.s.Now().Location()).Format(time.DateTime+" MST")), func(w int) []string {
		lines := t.s.paint().WrapText(theme.Strong, t.s.P.S(e.Text), w)
		if command := t.formatUndelete(e); command != "" {
			return widget.JoinBlocks(lines, t.s.paint().RenderCommand(text.Clean(command), w))
		}
		return lines
	}))
}

func (t *eventsTab) Lines(w, h int) []string {
	p, inner := dashboard.Renderer{Painter: t.s.paint(), Now: t.s.Now()}, w-widget.PanelFrame
	events, at := t.listShown()
	var rows []string
	cursor := 0
	for i, e := range events {
		if i == at {
			cursor = len(rows)
		}
		for y, line := range p.RenderEvent(e, inner-2) {
			rows = append(rows, widget.ListRow(p.T, zone.Target{Kind: zone.Row, Index: i}, i == at && y == 0, line, inner))
		}
	}
	if len(rows) == 0 {
		rows = []string{p.P.T("ui.dash.events.none")}
	}
	token, watch := t.s.Deletions.describe(t.s.Facts.Platform().Traits().Registry)
	scope := p.Wrap(token, watch, inner)
	t.page = h - len(scope) - 3
	panel := widget.Panel{Title: p.P.T("ui.dash.events") + t.FormatQuery(p.Kit), Lines: widget.JoinBlocks(p.Window(rows, cursor, t.page), scope), Focused: true}
	return panel.Render(p.T, w, h)
}
