package screens

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

const (
	// glanceEvery is how old what is known of a cluster gets before it is looked at again.
	glanceEvery = time.Minute
	// riskWidth is the least that is shown of a cluster's next risk, and nameWidth the most of its name.
	riskWidth, nameWidth = 25, 24
	// filterFrom is the number of clusters from which the key of the filter is shown.
	filterFrom = 8
)

// Clusters lists the clusters that there are files of, each as it was last seen.
type Clusters struct {
	s    *Wizard
	back backend.Clusters
	rows []*glanced
	at   int // among those that are shown
	// isPlaced means that the operator has put the cursor on a cluster. Until then it stays on the worst.
	isPlaced bool
	query    *rowquery.Query[*glanced]
}

type glanced struct {
	backend.Entry
	index   int
	looking bool
	seen    backend.Glance
	at      time.Time // zero before the first look has ended
}

type (
	glance struct {
		index int
		seen  backend.Glance
	}
	// Chosen says which cluster shall be opened.
	Chosen struct{ Index int }
)

// NewClusters makes the list. The cursor begins at a cluster, or, where at is negative, at the
// worst one.
func NewClusters(s *Wizard, back backend.Clusters, at int) *Clusters {
	c := &Clusters{s: s, back: back}
	c.query = rowquery.New(func(r *glanced) string { return r.Name + " " + r.Environment + " " + base(r.File) },
		rowquery.By("readiness.col.cluster", func(r *glanced) string { return r.Name }),
		rowquery.By("clusters.col.environment", func(r *glanced) string { return r.Environment }))
	for i, e := range back.Entries() {
		c.rows = append(c.rows, &glanced{Entry: e, index: i})
	}
	c.at, c.isPlaced = max(0, slices.IndexFunc(c.shown(), func(r *glanced) bool { return r.index == at })), at >= 0
	return c
}

// Step implements Screen.
func (c *Clusters) Step() Step { return StepConnect }

// About implements Screen.
func (c *Clusters) About() msg.Msg { return msg.M("clusters.about") }

// Coach implements Screen.
func (c *Clusters) Coach() msg.Msg { return msg.Msg{} }

// Place implements Screen.
func (c *Clusters) Place() msg.Msg { return msg.M("clusters.place") }

// Init implements Screen: all clusters are looked at.
func (c *Clusters) Init() tea.Cmd {
	var cmds []tea.Cmd
	for _, r := range c.rows {
		cmds = append(cmds, c.look(r))
	}
	return tea.Batch(cmds...)
}

func (c *Clusters) look(r *glanced) tea.Cmd {
	if r.looking || r.Problem != "" {
		return nil
	}
	r.looking = true
	return c.s.Do(func(ctx context.Context) tea.Msg {
		return glance{index: r.index, seen: c.back.Look(ctx, r.index)}
	})
}

// Update implements Screen.
func (c *Clusters) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case glance:
		r, before := c.rows[m.index], c.shown()
		r.looking, r.seen, r.at = false, m.seen, c.s.Now()
		if c.isPlaced && c.at < len(before) { // The cursor stays on its cluster when a new state changes the order.
			c.at = slices.Index(c.shown(), before[c.at])
		}
	case Tick:
		var cmds []tea.Cmd
		for _, r := range c.rows {
			if !r.at.IsZero() && c.s.Now().Sub(r.at) >= glanceEvery {
				cmds = append(cmds, c.look(r))
			}
		}
		return tea.Batch(cmds...)
	}
	return nil
}

// shown are the clusters that the filter leaves, the worst first. Those that are not known yet follow, and then the invalid files.
func (c *Clusters) shown() []*glanced {
	group := func(r *glanced) int { return slices.Index([]bool{!r.at.IsZero(), r.Problem == "", true}, true) }
	return c.query.SelectRows(slices.SortedStableFunc(slices.Values(c.rows), func(a, b *glanced) int {
		return cmp.Or(cmp.Compare(group(a), group(b)), readiness.Compare(a.seen.Summary, b.seen.Summary))
	}))
}

// base is the name of a file without its folders.
func base(file string) string { return file[strings.LastIndexByte(file, '/')+1:] }

// Keys implements Screen.
func (c *Clusters) Keys() keys.Map {
	m := keys.Map{
		{Action: keys.Enter, Help: "clusters.key.open", Foot: true}, {Action: keys.Down, Help: "ui.key.next", Foot: true},
		{Action: keys.Again, Help: "ui.key.lookagain", Foot: true},
		{Action: keys.Search, Help: "ui.key.filter", Foot: len(c.rows) >= filterFrom},
		{Action: keys.Sort, Help: "ui.key.sort"}, {Action: keys.Reverse, Help: "ui.key.reverse"},
		{Action: keys.Up, Quiet: true}, {Action: keys.NextPane, Quiet: true}, {Action: keys.PrevPane, Quiet: true},
		{Action: keys.PageUp, Quiet: true}, {Action: keys.PageDown, Quiet: true},
	}
	if c.query.HasFilter() {
		m = append(m, keys.Binding{Action: keys.Back, Help: "clusters.key.all", Foot: true})
	}
	return m
}

// Press implements Screen.
func (c *Clusters) Press(p keys.Press) tea.Cmd {
	rows := c.shown()
	c.isPlaced = true
	switch p.Action {
	case keys.Down, keys.NextPane:
		c.at++
	case keys.Up, keys.PrevPane:
		c.at--
	case keys.PageDown:
		c.at = min(c.at+10, len(rows)-1)
	case keys.PageUp:
		c.at = max(c.at-10, 0)
	case keys.Search, keys.Sort, keys.Reverse, keys.Back:
		c.query.HandleAction(p.Action)
		c.at = 0
	case keys.Again:
		if len(rows) > 0 {
			return c.look(rows[c.at])
		}
	case keys.Enter:
		return c.open(rows)
	}
	c.at = (c.at + len(rows)) % max(1, len(rows))
	return nil
}

func (c *Clusters) open(rows []*glanced) tea.Cmd {
	if len(rows) == 0 {
		return nil
	}
	r := rows[c.at]
	if r.Problem != "" {
		c.s.Open(overlay.NewViewer(c.s.Kit, msg.M("clusters.problem"), func(w int) []string {
			return r.problems(w)
		}))
		return nil
	}
	return func() tea.Msg { return Chosen{r.index} }
}

// Typing implements Typist: the filter.
func (c *Clusters) Typing() bool { return c.query.Typing() }

// Type implements Typist.
func (c *Clusters) Type(k tea.KeyPressMsg) tea.Cmd {
	c.at = 0
	return c.query.Type(k)
}

// Paste implements Typist.
func (c *Clusters) Paste(s string) {
	c.at = 0
	c.query.Paste(s)
}

// Lines implements Screen.
func (c *Clusters) Lines(w, h int) []string {
	rows := c.shown()
	head := c.s.paint().Paragraph(theme.Strong, msg.M("clusters.head", "n", len(c.rows)), w, 2)
	if c.query.IsActive() {
		head = append(head, text.Cut(c.query.FormatQuery(c.s.Kit), w))
	}
	if len(rows) == 0 {
		return append(append(head, ""), c.s.paint().Paragraph(theme.Warn, msg.M("clusters.none"), w, 2)...)
	}
	about := c.about(rows[c.at], w)
	cells := make([][]cell, len(rows))
	for i, r := range rows {
		cells[i] = c.cells(r)
	}
	var cols []column
	for _, col := range readiness.Columns {
		cols = append(cols, column{title: c.s.P.T(col.Title), right: col.Right, drop: (len(readiness.Columns) - col.Drop) % len(readiness.Columns)}) // Here the highest goes first.
	}
	cols[len(cols)-1].fills, cols[len(cols)-1].min = true, riskWidth
	table := renderTable(c.s.T, zone.Row, cols, cells, c.at, w)
	room := max(4, h-len(head)-len(about)-3) // with two blanks, and the head of the table
	table = append(table[:1:1], c.s.paint().Window(table[1:], c.at, room)...)
	return pack(c.s.paint(), h, block{lines: head}, block{lines: table}, block{lines: about, rank: 1, min: 1})
}

// cells are a cluster's row. The first has the mark, and the state and the next risk have its colour.
func (c *Clusters) cells(r *glanced) []cell {
	mark, token := r.judge()
	cells := make([]cell, len(readiness.Columns))
	name, last := r.Name, &cells[len(cells)-1]
	switch {
	case r.Problem != "":
		name, last.text = base(r.File), c.s.P.T("clusters.bad-file")
	case r.at.IsZero():
		cells[1].text = c.s.P.T("clusters.first")
	default:
		for i, col := range readiness.Columns {
			cells[i].text = cmp.Or(text.Clean(col.Format(r.seen.Summary, c.s.P)), "-")
		}
	}
	cells[0] = cell{c.s.T.Glyph(mark) + " " + text.Cut(text.Clean(name), nameWidth), token}
	cells[1].token, last.token = token, token
	return cells
}

// problems are what is wrong with a cluster's file, each on lines of its own.
func (r *glanced) problems(w int) []string {
	var out []string
	for problem := range strings.SplitSeq(r.Problem, "\n") {
		out = append(out, text.Wrap(text.Clean(problem), min(w, widget.Readable))...)
	}
	return out
}

// judge returns the mark and the colour of a row. It is green only if nothing needs doing.
func (r *glanced) judge() (theme.Mark, theme.Token) {
	switch s := r.seen; {
	case r.Problem != "", s.State == readiness.Down:
		return theme.Fail, theme.Bad
	case r.at.IsZero():
		return theme.Busy, theme.Accent
	case s.State == readiness.Unknown:
		return theme.Unknown, theme.Warn
	case s.IsReady():
		return theme.OK, theme.Good
	}
	return theme.Caution, theme.Warn
}

// about is what the table had no room for: the first risk with its fix, and where the cluster is.
func (c *Clusters) about(r *glanced, w int) []string {
	var out []string
	switch _, token := r.judge(); {
	case r.Problem != "":
		out = r.problems(w)
		out = out[:min(len(out), 4)]
	case r.seen.Login:
		out = c.s.paint().Paragraph(theme.Warn, msg.M("clusters.login.why"), w, 3)
	case r.seen.State == readiness.Working && !r.seen.IsReady():
		out = c.s.paint().Paragraph(token, r.seen.Risks[0].Text, w, 4)
	case !r.at.IsZero():
		out = c.s.paint().Paragraph(token, r.seen.Headline, w, 3)
	}
	names := make([]string, len(r.Nodes))
	for i, n := range r.Nodes {
		names[i] = n.Name
	}
	if len(names) > 0 {
		where := c.s.P.Or("ui.env."+r.Environment, r.Environment) + ": " + strings.Join(names, ", ")
		if !r.at.IsZero() {
			where = c.s.P.T("clusters.checked", "where", where, "ago", c.s.P.Ago(c.s.Now().Sub(r.at)))
		}
		out = append(out, c.s.T.S(theme.Dim, text.Cut(text.Clean(where), w)))
	}
	return append(out, c.s.T.S(theme.Dim, text.Brief(text.Clean(r.File), w)))
}
