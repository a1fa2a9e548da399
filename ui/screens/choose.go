package screens

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/workflows"
)

// Choose offers the procedures, the best first. It is the Fix panel of a broken cluster, and a screen of its own for a
// healthy one.
type Choose struct {
	s     *Wizard
	owner Screen // the screen that shows it
	on    fixID  // under the cursor; empty for the recommended one
	pane  int    // 0 procedures, 1 nodes, 2 snapshots

	picked map[nodeops.Procedure]map[string]bool // nodes chosen by the operator
	// pickedFor are the recommended nodes for which that choice holds.
	pickedFor []string
	nodeAt    int

	snapshots []nodeops.Snapshot
	snapErr   error
	snapAsked bool
	snapDone  bool
	snapAt    int
	snapMoved bool // by the operator
	// enterWhenListed repeats an enter that came before the snapshots were listed.
	enterWhenListed bool

	all bool // also what is not possible

	planning int // number of the request under way, 0 for none
	asked    int
	cancel   context.CancelFunc
	progress *recoveryProgress // of a recovery in that request
}

type (
	fixPlanned struct {
		by *Choose
		n  int
		planned
	}
	snapshotsListed struct {
		by    *Choose
		files []nodeops.Snapshot
		err   error
	}
)

// NewChoose makes the screen.
func NewChoose(s *Wizard) *Choose {
	c := newFixPanel(s, nil)
	c.owner = c
	if first, ok := c.current(); ok {
		c.on = first.id()
	}
	return c
}

func newFixPanel(s *Wizard, owner Screen) *Choose {
	return &Choose{s: s, owner: owner, picked: map[nodeops.Procedure]map[string]bool{}}
}

// Step implements Screen.
func (c *Choose) Step() Step { return StepChoose }

// About implements Screen.
func (c *Choose) About() msg.Msg { return msg.M("ui.choose.about") }

// Place implements Screen.
func (c *Choose) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen.
func (c *Choose) Init() tea.Cmd { return c.listSnapshots() }

// Update implements Screen.
func (c *Choose) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case Tick:
		if c.s.Screens.Top() == c.owner && c.planning == 0 {
			return tea.Batch(c.s.Refresh(), c.checkLoss())
		}
	case FactsCollected:
		if c.pane == 0 && !c.snapMoved && c.snapDone { // The list follows the diagnosis until the operator opens it.
			c.snapAsked = false
		}
		if a, ok := c.current(); ok && !slices.Contains(c.panes(a), c.pane) {
			c.pane = 0
		}
		return tea.Batch(c.listSnapshots(), c.checkLoss())
	case lossChecked:
		m.check.loss = m.loss
	case snapshotsListed:
		if m.by == c {
			return c.takeSnapshots(m)
		}
	case zone.Target:
		c.click(m)
		return c.listSnapshots()
	case fixPlanned:
		if m.by == c && m.n == c.planning {
			return c.showPlan(m.planned)
		}
	}
	return nil
}

func (c *Choose) showPlan(m planned) tea.Cmd {
	switch c.planning = 0; {
	case c.s.Screens.Top() != c.owner: // The operator has opened something else.
	case m.err != nil:
		c.s.Open(m.explainFailure(c.s))
	default:
		return c.s.ShowPlan(m.plan, m.req)
	}
	return nil
}

func (c *Choose) click(t zone.Target) {
	if t.Kind == zone.Row {
		c.pane = 0
	}
	if a, ok := c.current(); ok && (t.Kind == zone.Row || t.Kind == zone.Option && c.pane != 0) {
		c.pick(a, t.Index)
	}
}

// options are the assessed procedures: the recommended one first, then what
// may be done, and the rest only when it was asked for. A recommendation that is no procedure of ours
// (fix the cause) is put in front.
func (c *Choose) options() []fix {
	list := c.ranked()
	if c.all {
		return list
	}
	return slices.DeleteFunc(list, c.impossible)
}

// impossible reports whether a procedure is hidden as long as nobody asks for it.
func (c *Choose) impossible(a fix) bool {
	return a.Verdict == workflows.Blocked && a.Procedure != c.s.Verdict.Recommended.Procedure && a.id() != c.on && !a.OnlyIfGone()
}

func (c *Choose) ranked() []fix {
	return listFixes(c.s.Facts, c.s.Verdict, c.s.Assessed, c.findOfferSource())
}

// at is the place of the cursor: it stays on its procedure when fresh facts
// change the order, so that enter plans what was read.
func (c *Choose) at(list []fix) int {
	return max(0, slices.IndexFunc(list, func(a fix) bool { return a.id() == c.on }))
}

func (c *Choose) current() (fix, bool) {
	list := c.options()
	if len(list) == 0 {
		return fix{}, false
	}
	return list[c.at(list)], true
}

// byHand reports whether a recommendation may be one that novatui does not execute.
func byHand(p nodeops.Procedure) bool {
	return p == nodeops.ProcedureNone || p == nodeops.ProcedureFixCause
}

// choosesNodes reports whether a procedure acts on chosen nodes, not on all.
func choosesNodes(p nodeops.Procedure) bool {
	return workflows.ScopeOf(p) != workflows.AllNodes
}

// nodes are the nodes that the procedure would act on.
func (c *Choose) nodes(a fix) []string {
	picked, ok := c.picked[a.Procedure]
	if !ok {
		return a.Nodes
	}
	var out []string
	for _, n := range c.s.NodeNames() {
		if picked[n] {
			out = append(out, n)
		}
	}
	return out
}

// toggle takes a node in or out, or chooses another one where a procedure is for one node.
func (c *Choose) toggle(a fix, node string) {
	on := slices.Contains(c.nodes(a), node)
	picked := map[string]bool{}
	if workflows.ScopeOf(a.Procedure) == workflows.SomeNodes {
		for _, n := range c.nodes(a) {
			picked[n] = true
		}
	}
	picked[node] = !on
	c.picked[a.Procedure] = picked
}

// panes are what can be moved between for a procedure.
func (c *Choose) panes(a fix) []int {
	switch {
	case a.isAdvice():
		return []int{0}
	case a.needsSnapshot() && len(c.snapshots) > 0:
		return []int{0, 2}
	case choosesNodes(a.Procedure):
		return []int{0, 1}
	}
	return []int{0}
}

// Keys implements Screen.
func (c *Choose) Keys() keys.Map {
	a, ok := c.current()
	back := keys.Binding{Action: keys.Back, Help: "ui.key.back", Foot: true}
	if !ok {
		return keys.Map{back}
	}
	enter := "ui.key.toreview"
	switch {
	case a.isAdvice():
		enter = "ui.key.what-to-do"
	case a.Verdict == workflows.Blocked:
		enter = "ui.key.whyblocked"
	case c.towardsSnapshots(a):
		enter = "ui.key.snapshots"
	}
	m := keys.Map{{Action: keys.Enter, Help: enter, Foot: true}}
	if c.planning != 0 {
		m = keys.Map{{Action: keys.Back, Help: "ui.snapshots.key.cancel", Foot: true}}
		back.Foot = false
	}
	if c.s.offersFiles() {
		needed := a.needsSnapshot() || c.s.Facts.IsBlank() || c.s.Verdict.Recommended.LacksSnapshot
		m = append(m, keys.Binding{Action: keys.File, Help: "ui.key.file", Foot: needed})
	}
	if c.pane == 1 {
		m = append(m, keys.Binding{Action: keys.Toggle, Help: "ui.key.toggle", Foot: true})
	}
	m = append(m, keys.Map{
		{Action: keys.Down, Help: "ui.incident.key.select", Foot: len(c.options()) > 1 || c.pane != 0}, {Action: keys.NextPane, Help: "ui.incident.key.focus"},
		{Action: keys.Guards, Help: "ui.key.guards"}, {Action: keys.Runbook, Help: "ui.key.runbook"}, {Action: keys.More, Help: "ui.key.impossible"},
		{Action: keys.Up, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
	}...)
	if c.owner != Screen(c) {
		return m
	}
	return c.s.dropLiveKeys(append(m, keys.Map{
		back, {Action: keys.Evidence, Help: "ui.key.details"}, {Action: keys.Again, Help: "ui.key.lookagain"},
		{Action: keys.Pick, Help: "ui.key.pickitem"}, {Action: keys.Right, Quiet: true}, {Action: keys.Left, Quiet: true},
	}...))
}

// Press implements Screen.
func (c *Choose) Press(p keys.Press) tea.Cmd {
	a, ok := c.current()
	if p.Action == keys.Back {
		return c.back()
	}
	if !ok {
		return nil
	}
	switch p.Action {
	case keys.Up, keys.Down:
		c.move(p.Action == keys.Down)
	case keys.NextPane, keys.PrevPane:
		c.nextPane(a)
	case keys.Left:
		c.pane = 0
	case keys.Pick:
		c.pick(a, p.Digit-1)
	case keys.Toggle:
		if c.pane == 1 {
			c.toggle(a, c.s.NodeNames()[c.nodeAt])
		}
	case keys.File:
		return c.s.PickFile()
	case keys.More:
		c.all = !c.all
	case keys.Guards:
		c.on = a.id() // What is being read stays selected.
		c.s.Open(c.guards(a))
	case keys.Runbook:
		c.on = a.id()
		c.s.Open(c.describe(a))
	case keys.Evidence:
		c.s.Open(c.causes())
	case keys.Again:
		c.pane, c.snapMoved = 0, false
		return c.s.LookAgain()
	case keys.Enter, keys.Right:
		if c.s.EvaluateStatus().Superseded {
			c.s.flashUntilDiagnosed()
			return nil
		}
		return c.enter(a)
	}
	return c.listSnapshots()
}

func (c *Choose) back() tea.Cmd {
	pending := c.planning != 0 || c.enterWhenListed
	if c.pane == 0 && (!pending || c.owner == Screen(c)) {
		c.s.Screens.Pop()
	}
	if c.planning != 0 { // A replay can take minutes, and the next plan would wait for it.
		c.cancel()
		c.s.Flash.Show(msg.M("ui.snapshots.cancelled"))
	}
	c.pane, c.planning, c.enterWhenListed = 0, 0, false
	return nil
}

func (c *Choose) nextPane(a fix) {
	panes := c.panes(a)
	if len(panes) > 1 {
		c.on = a.id()
	}
	c.nodeAt = max(0, slices.IndexFunc(c.s.NodeNames(), func(n string) bool { return slices.Contains(c.nodes(a), n) }))
	c.pane = panes[(slices.Index(panes, c.pane)+1)%len(panes)]
}

func (c *Choose) move(down bool) {
	step := -1
	if down {
		step = 1
	}
	bounded := func(at, n int) int { return max(0, min(at+step, n-1)) }
	switch c.pane {
	case 0:
		list := c.options()
		c.on, c.enterWhenListed = list[bounded(c.at(list), len(list))].id(), false
	case 1:
		c.nodeAt = bounded(c.nodeAt, len(c.s.Info.Nodes))
	case 2:
		c.snapAt, c.snapMoved = bounded(c.snapAt, len(c.snapshots)), true
	}
}

func (c *Choose) pick(a fix, i int) {
	switch {
	case c.pane == 0 && i < len(c.options()):
		c.on = c.options()[i].id()
	case c.pane == 1 && i < len(c.s.Info.Nodes):
		c.nodeAt = i
		c.toggle(a, c.s.NodeNames()[i])
	case c.pane == 2 && i < len(c.snapshots):
		c.snapAt, c.snapMoved = i, true
	}
}

func (c *Choose) enter(a fix) (cmd tea.Cmd) {
	switch {
	case c.planning != 0:
		return nil
	case a.isAdvice():
		c.s.Open(c.handiwork(a.Procedure))
		return nil
	case a.Verdict == workflows.Blocked:
		c.s.Open(c.guards(a))
		return nil
	case a.needsSnapshot() && (!c.snapDone || c.snapErr != nil || len(c.snapshots) == 0):
		return c.seekSnapshot(a)
	case a.Procedure == nodeops.ProcedureRebuild && c.s.Facts.FullBackup == "" && c.s.offersFiles():
		return c.s.pickFile(true)
	case c.towardsSnapshots(a):
		c.on, c.pane = a.id(), 2
		return nil
	}
	req := c.buildRequest(a)
	if choosesNodes(a.Procedure) && len(req.Nodes) == 0 {
		c.on, c.pane = a.id(), 1
		c.s.Flash.Show(msg.M("ui.choose.nonode"))
		return nil
	}
	if c.progress = nil; a.Recovery != "" {
		c.progress = &c.s.recovery
		req.Progress = c.progress.update
	}
	c.yieldCheck(a)
	c.asked++
	c.planning = c.asked
	n := c.asked
	cmd, c.cancel = c.s.DoCancellable(func(ctx context.Context) tea.Msg {
		return fixPlanned{c, n, requestPlan(ctx, c.s.Back, req)}
	})
	return cmd
}
