package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/workflows/engine"
)

// Connect opens a connection to every node and shows how far each is.
type Connect struct {
	s     *Wizard
	links []*link
	at    int
	gone  bool // diagnose was opened
	// replacing: the question about changed host keys is open.
	replacing bool

	asked    bool // the answer of Unfinished is there
	askedAll bool // it was asked when the nodes were connected
	choice   int  // among the unfinished run's choices
	actions  runActions
	askedAt  time.Time

	// The search for the members that nobody named.
	finding finding
	finds   int // how often they were looked for
	others  backend.Others
}

// link is the way to one node.
type link struct {
	node    string
	try     int // counts retries, so that an old answer is not taken for a new
	phase   string
	started time.Time
	took    time.Duration
	done    bool
	err     error
}

type (
	connecting struct {
		node, phase string
		try         int
	}
	connected struct {
		node string
		try  int
		err  error
	}
	unfinishedRuns struct {
		runs []engine.RunInfo
		err  error
	}
	// Started says that a run was begun or resumed, or why not.
	Started struct {
		Run  backend.Run
		Plan engine.Plan
		Err  error
	}
)

// NewConnect makes the first screen.
func NewConnect(s *Wizard) *Connect {
	c := &Connect{s: s}
	c.actions = runActions{s: s, owner: c}
	for _, n := range s.Info.Nodes {
		c.links = append(c.links, &link{node: n.Name})
	}
	return c
}

// Step implements Screen.
func (c *Connect) Step() Step { return StepConnect }

// About implements Screen.
func (c *Connect) About() msg.Msg { return msg.M("ui.connect.about") }

// Place implements Screen.
func (c *Connect) Place() msg.Msg { return msg.Msg{} }

// Init implements Screen: all nodes at once.
func (c *Connect) Init() tea.Cmd {
	cmds := []tea.Cmd{c.s.askUnfinished()}
	for _, l := range c.links {
		cmds = append(cmds, c.open(l))
	}
	return tea.Batch(cmds...)
}

func (c *Connect) open(l *link) tea.Cmd {
	l.try++
	l.phase, l.err, l.done, l.started = "", nil, false, c.s.Now()
	node, try := l.node, l.try
	return c.s.Do(func(ctx context.Context) tea.Msg {
		err := c.s.Back.Connect(ctx, node, func(phase string) {
			c.s.Send(connecting{node: node, phase: phase, try: try})
		})
		return connected{node: node, try: try, err: err}
	})
}

// Update implements Screen.
func (c *Connect) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case connecting:
		if l := c.link(m.node, m.try); l != nil && !l.done {
			l.phase = m.phase
		}
	case connected:
		return c.connected(m)
	case hostKeysReplaced:
		return c.reconnectChanged(m.err)
	case othersFound:
		return c.found(m)
	case othersJoined:
		return c.joined(m)
	case Tick:
		if c.stale() {
			c.asked = false
			return c.s.askUnfinished()
		}
		return c.refreshState()
	case unfinishedRuns:
		return c.unfinished(m)
	}
	cmd, opened := c.actions.update(m)
	c.gone = c.gone || opened
	return cmd
}

// stale reports whether the runs must be asked for again: what another process does changes
// all the time, and one may resume an unfinished run at any moment.
func (c *Connect) stale() bool {
	isLocal := len(c.s.Unfinished) > 0 && len(c.s.Unfinished[0].Nodes) == 0 // A failed SSH command would hide any other.
	mayBeResumed := isLocal && !c.s.Run.IsActive() && !c.s.Run.Starting && c.s.FactsAt.After(c.askedAt)
	return (c.s.underway() || mayBeResumed) && c.asked && c.finding != finds && c.s.Now().Sub(c.askedAt) >= statusEvery
}

// connected keeps how a login ended, and goes on when it was the last one.
func (c *Connect) connected(m connected) tea.Cmd {
	if l := c.link(m.node, m.try); l != nil {
		l.done, l.err, l.took = true, m.err, c.s.Now().Sub(l.started)
		c.showFirstFailure()
	}
	if c.settled() && !c.gone {
		c.askedAll = false
		return c.askNodes()
	}
	return c.advance()
}

// unfinished keeps which repairs are under way or were cut off.
func (c *Connect) unfinished(m unfinishedRuns) tea.Cmd {
	c.asked, c.askedAt = true, c.s.Now()
	c.s.setUnfinished(m.runs)
	if c.s.drill.isBlind() { // it would say what is wrong
		c.s.drill.left, c.s.Unfinished = m.runs, nil
	}
	if m.err != nil {
		c.s.Flash.Show(msg.M("ui.connect.unfinished-failed", "error", m.err.Error()))
	}
	if c.settled() && !c.gone && !c.askedAll { // the logins were faster than this answer
		return c.askNodes()
	}
	return c.advance()
}

func (c *Connect) link(node string, try int) *link {
	for _, l := range c.links {
		if l.node == node && l.try == try {
			return l
		}
	}
	return nil
}

func (c *Connect) showFirstFailure() {
	if c.links[c.at].err != nil {
		return
	}
	for i, l := range c.links {
		if l.err != nil {
			c.at = i
			return
		}
	}
}

func (c *Connect) count() (ready, failed, open int) {
	for _, l := range c.links {
		switch {
		case !l.done:
			open++
		case l.err != nil:
			failed++
		default:
			ready++
		}
	}
	return ready, failed, open
}

// advance goes on by itself when every node is there and nothing is to be
// decided.
func (c *Connect) advance() tea.Cmd {
	ready, _, _ := c.count()
	if c.gone || !c.asked || c.finding == finds || ready < len(c.links) || len(c.s.Unfinished) > 0 {
		return c.refreshState()
	}
	return c.diagnose()
}

// refreshState keeps the diagnosis current while an unfinished run waits for a decision: that run may have left etcd down.
func (c *Connect) refreshState() tea.Cmd {
	ready, _, open := c.count()
	if c.s.Screens.Top() != Screen(c) || len(c.s.Unfinished) == 0 || c.finding == finds || ready == 0 || open > 0 || c.actions.isBusy() {
		return nil
	}
	return c.s.Refresh()
}

func (c *Connect) diagnose() tea.Cmd {
	c.gone = true
	return c.s.Screens.Push(NewDiagnose(c.s))
}

// Keys implements Screen.
func (c *Connect) Keys() keys.Map {
	ready, failed, open := c.count()
	var m keys.Map
	switch {
	case c.s.underway(), len(c.s.Unfinished) > 0 && open == 0 && ready > 0:
		m = append(m, keys.Binding{Action: keys.Enter, Help: "ui.key.choose", Foot: true},
			keys.Binding{Action: keys.Down, Help: "ui.key.next", Foot: true})
	case ready > 0:
		m = append(m, keys.Binding{Action: keys.Enter, Help: "ui.key.goon", Foot: true})
	}
	if c.canReplaceKeys() {
		m = append(m, keys.Binding{Action: keys.HostKeys, Help: "ui.key.reinstalled", Foot: true})
	}
	if failed > 0 {
		m = append(m, keys.Binding{Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
			keys.Binding{Action: keys.Evidence, Help: "ui.key.details", Foot: true})
	}
	if c.s.Listed && !c.s.Run.IsActive() {
		m = append(m, keys.Binding{Action: keys.Back, Help: "clusters.key.list", Foot: true})
	}
	return append(m, keys.Binding{Action: keys.NextPane, Help: "ui.key.node", Foot: failed > 0},
		keys.Binding{Action: keys.Up, Quiet: true}, keys.Binding{Action: keys.Down, Quiet: true},
		keys.Binding{Action: keys.PrevPane, Quiet: true}, keys.Binding{Action: keys.Pick, Help: "ui.key.picknode"})
}

// Press implements Screen.
func (c *Connect) Press(p keys.Press) tea.Cmd {
	n := len(c.links)
	if c.finding == finds && (p.Action == keys.Again || p.Action == keys.Enter) {
		if c.pending() {
			c.s.Open(c.question())
		}
		return nil
	}
	switch p.Action {
	case keys.Up, keys.Down:
		if len(c.s.Unfinished) > 0 {
			c.nextChoice(p.Action == keys.Down)
			return nil
		}
		c.move(p.Action == keys.Down, n)
	case keys.NextPane, keys.PrevPane:
		c.move(p.Action == keys.NextPane, n)
	case keys.Pick:
		if p.Digit <= n {
			c.at = p.Digit - 1
		}
	case keys.Again:
		if l := c.links[c.at]; l.err != nil {
			return c.open(l)
		}
	case keys.HostKeys:
		return c.replaceKeys()
	case keys.Evidence:
		c.details()
	case keys.Back:
		return func() tea.Msg { return Leave{Back: true} }
	case keys.Enter:
		return c.enter()
	}
	return nil
}

func (c *Connect) move(down bool, n int) {
	if down {
		c.at = (c.at + 1) % n
	} else {
		c.at = (c.at + n - 1) % n
	}
}

func (c *Connect) enter() tea.Cmd {
	ready, _, open := c.count()
	switch {
	case c.chosen() == "watch":
		return c.take("watch")
	case ready == 0 || c.actions.isBusy():
		return nil
	case len(c.s.Unfinished) == 0 || c.chosen() == "diagnose":
		return c.diagnose()
	case open > 0:
		return nil
	}
	return c.take(c.chosen())
}

// take goes on with the unfinished run, or takes it back.
func (c *Connect) take(choice string) tea.Cmd {
	run := c.s.Unfinished[0]
	c.choice = max(0, slices.Index(c.choices(), choice)) // the diagnosis offers them too
	switch choice {
	case "watch":
		return c.actions.watch(run)
	case "rollback":
		return c.actions.planRollback(run.ID)
	}
	c.actions.askToResume(run)
	return nil
}

// details opens the error of the chosen node in full.
func (c *Connect) details() {
	l := c.links[c.at]
	if l.err == nil {
		return
	}
	c.s.Open(overlay.NewViewer(c.s.Kit, msg.M("ui.connect.details", "node", l.node), func(w int) []string {
		return c.trouble(l, w, 100)
	}))
}

// Coach implements Screen.
func (c *Connect) Coach() msg.Msg {
	ready, failed, open := c.count()
	switch {
	case c.s.underway():
		return msg.M("runs.coach")
	case open > 0:
		return msg.M("ui.coach.connecting")
	case len(c.s.Unfinished) > 0 && ready > 0:
		return msg.M("ui.coach.unfinished")
	case failed > 0 && ready > 0:
		return msg.M("ui.coach.connect-some")
	case failed > 0:
		return msg.M("ui.coach.connect-none")
	}
	if c.gone {
		return msg.M("ui.coach.connected")
	}
	return msg.M("ui.coach.connecting")
}
