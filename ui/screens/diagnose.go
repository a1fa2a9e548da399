package screens

import (
	"cmp"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// Diagnose is the Cluster tab: the dashboard of a healthy cluster, or the members, the cause and the fixes of a broken one.
type Diagnose struct {
	s *Wizard
	// selected keeps the cursor on its member when a poll changes the order of the rows.
	selected memberKey
	chosen   bool // by the operator; else the first that is not healthy
	// asTable shows the members as the endpoint status table.
	asTable bool
	fix     *Choose
	// onMembers gives the focus to the members instead of the Fix panel.
	onMembers bool
	query     *rowquery.Query[member]
}

// NewDiagnose makes the screen.
func NewDiagnose(s *Wizard) *Diagnose {
	d := &Diagnose{s: s, query: newMemberQuery(s)}
	d.fix = newFixPanel(s, d)
	return d
}

// Step implements Screen.
func (d *Diagnose) Step() Step { return StepDiagnose }

// About implements Screen.
func (d *Diagnose) About() msg.Msg { return msg.M("ui.diagnose.about") }

// Place implements Screen.
func (d *Diagnose) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen.
func (d *Diagnose) Init() tea.Cmd { return d.s.Collect() }

// Update implements Screen.
func (d *Diagnose) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case FactsCollected:
		d.aim()
		if nodes := d.s.Verdict.Recommended.Nodes; d.showsDashboard() { // The incident is over.
			d.fix, d.onMembers = newFixPanel(d.s, d), false
		} else if !slices.Equal(nodes, d.fix.pickedFor) && d.fix.pane == 0 {
			d.fix.pickedFor = nodes
			clear(d.fix.picked)
		}
	case Started:
		if m.Err == nil { // What was selected for this repair does not hold for the next.
			d.fix, d.onMembers = newFixPanel(d.s, d), false
		}
	case zone.Target:
		if d.onMembers = m.Kind == zone.Member; d.onMembers {
			d.selectRow(m.Index)
		}
	}
	return d.fix.Update(m)
}

// offersFixes reports whether the Fix panel lists procedures.
func (d *Diagnose) offersFixes() bool {
	_, half := d.s.halfDone()
	return d.s.HaveFacts && !half && d.s.Manual == nil && !d.s.drill.isBlind() && !d.showsDashboard() && !d.s.drill.isMended(d.s.Verdict) &&
		!d.withholdsFixes()
}

func (d *Diagnose) findSelected() member {
	rows := d.rows()
	if len(rows) == 0 {
		return member{}
	}
	return rows[d.findCursor(rows)]
}

// aim points at the first member that needs a look, until the operator has
// chosen one. Where all are healthy, that is the one of the first cause: a wrong
// clock, say, whose evidence the next key shows. Without a cause it is the one that the fix is for.
func (d *Diagnose) aim() {
	rows := d.rows()
	d.selected = d.findSelected().makeKey()
	if d.chosen {
		return
	}
	for _, r := range rows {
		if r.state != nodeops.StateHealthy {
			d.selected = r.makeKey()
			return
		}
	}
	var nodes []string
	for _, c := range d.s.Verdict.Causes {
		nodes = append(nodes, c.Node)
	}
	for _, node := range append(nodes, d.s.Verdict.Recommended.Nodes...) {
		if i := slices.IndexFunc(rows, func(r member) bool { return r.node == node }); i >= 0 {
			d.selected = rows[i].makeKey()
			return
		}
	}
}

// Keys implements Screen.
func (d *Diagnose) Keys() keys.Map {
	if !d.s.HaveFacts {
		return keys.Map{{Action: keys.Again, Help: "ui.key.lookagain", Foot: true}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
			{Action: keys.Enter, Quiet: true}, {Action: keys.Fix, Quiet: true}} // Kept for later, they would plan a fix that nobody has read.
	}
	if d.s.drill.isBlind() {
		return append(keys.Map{
			{Action: keys.Enter, Help: "drill.key.commit", Foot: true}, {Action: keys.Evidence, Help: "ui.key.details", Foot: true},
			{Action: keys.Log, Help: "drill.key.log", Foot: true}, {Action: keys.Hint, Help: "drill.key.hint", Foot: true}, {Action: keys.NextPane, Help: "ui.key.node", Foot: true},
			{Action: keys.Runbook, Help: "ui.key.story"},
			{Action: keys.Again, Help: "ui.key.lookagain"}, {Action: keys.Pick, Help: "ui.key.picknode"},
			{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
		}, d.s.nodeKeys()...)
	}
	first := keys.Map{
		{Action: keys.Enter, Help: "ui.key.tochoose", Foot: true}, {Action: keys.Guards, Help: "ui.key.guards"}, {Action: keys.Runbook, Help: "ui.key.runbook"},
		{Action: keys.Up, Quiet: true}, {Action: keys.Down, Quiet: true}, {Action: keys.NextPane, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
	}
	if d.offersFixes() {
		first = append(d.fix.Keys(), keys.Binding{Action: keys.Fix, Quiet: true})
	} else if d.s.Manual != nil {
		first[0].Help = "ui.manual.key.resume"
	}
	if d.withholdsFixes() && !d.selectsMember() {
		first = slices.Concat(keys.Map{{Action: keys.Enter, Quiet: true}, {Action: keys.Fix, Help: "ui.key.tochoose", Foot: true}}, first[1:])
	}
	if d.selectsMember() {
		first = slices.Concat(keys.Map{{Action: keys.Enter, Help: "ui.key.details", Foot: true}, {Action: keys.Fix, Help: "ui.key.tochoose", Foot: true}}, first)
	}
	nodeKeys := d.s.nodeKeys()
	nodeKeys[0].Foot = true
	return d.s.dropLiveKeys(slices.Concat(first, d.otherKeys(), d.dashboardKeys(), nodeKeys, keys.Map{
		{Action: keys.Evidence, Help: "ui.key.details"}, {Action: keys.Left, Help: "ui.key.node", Foot: d.showsDashboard()}, {Action: keys.Right, Quiet: true},
		{Action: keys.Zoom, Help: "ui.dash.key.table"}, {Action: keys.Chat, Help: "ui.key.chat"}, {Action: keys.Copy, Quiet: true},
		{Action: keys.Search, Help: "ui.key.filter"}, {Action: keys.Sort, Help: "ui.key.sort"}, {Action: keys.Reverse, Help: "ui.key.reverse"},
		{Action: keys.Again, Help: "ui.key.lookagain"}, {Action: keys.Back, Help: "ui.key.back"},
	}))
}

// Press implements Screen.
func (d *Diagnose) Press(p keys.Press) tea.Cmd {
	switch d.selected = d.findSelected().makeKey(); {
	case (p.Action == keys.Enter || p.Action == keys.Fix) && !d.s.HaveFacts:
		d.s.flashUntilDiagnosed()
		return nil
	case d.query.HandleAction(p.Action):
		return nil
	case p.Action == keys.Enter && d.selectsMember():
		p.Action = keys.Evidence
	case p.Action == keys.Enter && d.withholdsFixes():
		d.s.Flash.showWhile(msg.M("ui.diagnose.not-yet"), d.withholdsFixes)
		return nil
	case d.offersFixes():
		if cmd, handled := d.pressOnFixes(p); handled {
			return cmd
		}
	}
	switch p.Action {
	case keys.Again:
		return d.s.LookAgain()
	case keys.Back:
		d.s.Screens.Pop()
	case keys.Enter, keys.Fix:
		if d.s.drill.isBlind() {
			return d.s.Screens.Push(NewCommit(d.s))
		}
		return d.onward()
	}
	if len(d.rows()) == 0 {
		return nil
	}
	d.moveCursor(p)
	return d.open(p.Action)
}

// pressOnFixes handles the keys of the Fix panel. Tab goes through its lists, and then to the members.
func (d *Diagnose) pressOnFixes(p keys.Press) (cmd tea.Cmd, handled bool) {
	switch p.Action {
	case keys.NextPane, keys.PrevPane:
		if d.onMembers {
			d.onMembers = false
			return nil, true
		}
		cmd = d.fix.Press(p)
		d.onMembers = d.fix.pane == 0
		return cmd, true
	case keys.Up, keys.Down:
		if d.onMembers {
			return nil, false
		}
	case keys.Back:
		if d.onMembers && d.fix.planning == 0 {
			d.onMembers = false
			return nil, true
		}
	case keys.Fix:
		d.onMembers, p.Action = false, keys.Enter
	case keys.Enter, keys.Toggle, keys.More, keys.Guards, keys.Runbook, keys.Again, keys.File:
		d.onMembers = false
	default:
		return nil, false
	}
	return d.fix.Press(p), true
}

// open handles the actions that show something about the cluster or the selected member.
func (d *Diagnose) open(action keys.Action) tea.Cmd {
	switch action {
	case keys.Zoom:
		d.asTable = !d.asTable
	case keys.More:
		d.openAttention()
	case keys.Hint:
		return d.s.drill.hint(d.s.Open)
	case keys.Log, keys.Shell, keys.Tables:
		d.s.drill.recordLook(d.s.Now())
		return d.s.lookAt(action, d.findSelected().node)
	case keys.Other:
		return d.goOther()
	case keys.Chat, keys.Copy:
		return d.s.tell(d.incident())
	case keys.Evidence:
		d.s.drill.recordLook(d.s.Now())
		r := d.findSelected()
		d.s.Open(overlay.NewViewer(d.s.Kit, msg.M("ui.evidence.title", "member", cmp.Or(r.name, r.node), "node", r.node), func(w int) []string {
			return d.s.buildEvidence().renderMember(r, w)
		}))
	case keys.Runbook:
		d.about()
	case keys.Guards:
		d.s.Open(d.fix.allGuards())
	}
	return nil
}

// Coach implements Screen.
func (d *Diagnose) Coach() msg.Msg {
	switch {
	case !d.s.HaveFacts && d.s.CollectErr != nil:
		return msg.M("ui.coach.collect-failed")
	case !d.s.HaveFacts:
		return msg.M("ui.coach.collecting")
	}
	if d.s.drill.isBlind() {
		return msg.M("drill.coach.look")
	}
	if run, half := d.s.halfDone(); half && run.Active {
		return msg.M("runs.coach")
	} else if half {
		return msg.M("ui.coach.unfinished")
	}
	if d.s.drill.isMended(d.s.Verdict) {
		return msg.M("drill.coach.grade")
	}
	if d.withholdsFixes() {
		return msg.M("ui.loop.coach", "waiting", d.s.repair.decision == workflows.Settle)
	}
	if advice, found := d.fix.coachOnObstacle(); found {
		return advice
	}
	selected, _ := d.fix.current()
	return msg.M("ui.coach.diagnose", "goal", d.s.drill.describeGoal(d.s.P), "procedure", d.s.buildAdvice().nameRow(selected))
}

// about opens the runbook; a trainee gets the story of his drill instead.
func (d *Diagnose) about() {
	if d.s.drill.isBlind() {
		d.s.drill.brief()
		return
	}
	p := d.s.Verdict.Recommended.Procedure
	d.s.Open(overlay.NewViewer(d.s.Kit, msg.M("ui.runbook.title", "procedure", procedureName(p)), func(w int) []string {
		return d.s.buildAdvice().runbookLines(p, w)
	}))
}

// onward leads to what can be done.
func (d *Diagnose) onward() tea.Cmd {
	if d.s.Manual != nil {
		return d.s.Screens.Push(d.s.Manual)
	}
	if _, half := d.s.halfDone(); half {
		d.s.Open(d.goOn())
		return nil
	}
	if d.s.drill.isMended(d.s.Verdict) {
		return d.s.Screens.Push(NewGrade(d.s))
	}
	return d.s.Screens.Push(NewChoose(d.s))
}

// longLook is how long a look at the cluster may take before the screen says why it does.
const longLook = 2 * time.Second

func (d *Diagnose) waiting(w, h int) []string {
	if d.s.CollectErr != nil {
		return pack(d.s.paint(), h,
			block{lines: d.s.paint().Paragraph(theme.Bad, msg.M("ui.diagnose.failed"), w, 2)},
			block{lines: d.s.paint().Paragraph(theme.Dim, errText(d.s.CollectErr), w, 6)},
			block{lines: d.s.paint().Paragraph(theme.Plain, msg.M("ui.diagnose.failed-do"), w, 2)})
	}
	lines := d.s.paint().Paragraph(theme.Strong, msg.M("ui.diagnose.looking", "n", len(d.s.Info.Nodes)), w, 2)
	lines = widget.JoinBlocks(lines, d.renderProbed(w))
	if waited := d.s.Now().Sub(d.s.lookingAt); d.s.collecting && waited >= longLook {
		lines = append(lines, "", d.s.T.Status(theme.Busy, theme.Accent, text.Cut(d.s.P.T("ui.diagnose.waiting", "d", d.s.P.Short(waited)), w-3)))
	}
	return pack(d.s.paint(), h, block{lines: lines})
}

// tone returns the colour of the headline, which is that of the band. A headline that only counts members stays plain.
func (d *Diagnose) tone() theme.Token {
	v := d.s.Verdict
	token, _ := dashboard.DescribeState(monitor.ConvertStates(v.State, v.Kubernetes.State))
	if token == theme.Warn && v.State != etcdops.ClusterHealthy {
		return theme.Strong
	}
	return token
}

// goOn offers to go on with a run that did not end, or to take it back. What the
// cluster looks like half way is no ground for another procedure, unless the
// operator wants one.
func (d *Diagnose) goOn() overlay.Overlay {
	s := d.s
	connect := s.Screens.List()[0].(*Connect)
	offered := s.Unfinished[0].ID
	var items []overlay.Item
	for _, choice := range connect.choices() {
		item := overlay.Item{Label: msg.M("ui.connect.choice." + choice), Do: func() tea.Cmd {
			if len(s.Unfinished) == 0 || s.Unfinished[0].ID != offered { // Another process has ended it meanwhile.
				return nil
			}
			s.Screens.BackTo(StepConnect)
			return connect.take(choice)
		}}
		if choice == "diagnose" {
			item = overlay.Item{Label: msg.M("ui.diagnose.other"), Do: func() tea.Cmd { return s.Screens.Push(NewChoose(s)) }}
		}
		items = append(items, item)
	}
	return overlay.NewMenu(s.Kit, s.Unfinished[0].Title, msg.Msg{}, items)
}

// procedureName is a procedure in words.
func procedureName(p nodeops.Procedure) msg.Msg { return msg.M("ui.procedure." + string(p)) }

// incident is what there is to tell others about the cluster now.
func (d *Diagnose) incident() workflows.Incident {
	i := workflows.Incident{Facts: d.s.Facts, Verdict: d.s.Verdict, Repaired: d.s.mended.title, At: d.s.mended.at, Loss: d.s.mended.loss}
	if len(d.s.Unfinished) > 0 {
		run := d.s.Unfinished[0]
		i.Held = run.Holder
		switch {
		case run.Holder != nil:
		case run.Active:
			i.Doing, i.Loss = run.Title, run.Loss
		default:
			i.Stopped = run.Title
		}
	}
	return i
}
