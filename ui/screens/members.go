package screens

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

// member is one row of the status table.
type member struct {
	node, name string
	state      nodeops.MemberState
	service    nodeops.ServiceFacts
	leader     bool
	endpoint   nodeops.EndpointFacts
	lag        int64
	// lacksQuorum means that the cluster has none, so that a member which is starting cannot finish.
	lacksQuorum bool
	// age is how long ago the values were true, zero for now.
	age time.Duration
}

// look is how a member state looks.
type look struct {
	mark  theme.Mark
	token theme.Token
}

var looks = map[nodeops.MemberState]look{
	nodeops.StateHealthy:      {theme.OK, theme.Good},
	nodeops.StateLearner:      {theme.Busy, theme.Accent},
	nodeops.StateUnstarted:    {theme.Busy, theme.Warn},
	nodeops.StateStarting:     {theme.Busy, theme.Warn},
	nodeops.StateFailed:       {theme.Fail, theme.Bad},
	nodeops.StateStopped:      {theme.Fail, theme.Bad},
	nodeops.StateNotAnswering: {theme.Fail, theme.Bad},
	nodeops.StateNoQuorum:     {theme.Caution, theme.Bad},
	nodeops.StateRemoved:      {theme.Idle, theme.Dim},
	nodeops.StateUnreachable:  {theme.Unknown, theme.Warn},
	nodeops.StateNoAccess:     {theme.Unknown, theme.Warn},
	nodeops.StateWrongCluster: {theme.Fail, theme.Bad},
	nodeops.StateInconsistent: {theme.Fail, theme.Bad},
	nodeops.StateNoEtcd:       {theme.Idle, theme.Dim},
	nodeops.StateUnknown:      {theme.Unknown, theme.Warn},
}

// stateLook is a member state as look and word. A member that is started again after
// each end is failing: nobody should wait for it.
func stateLook(p widget.Painter, st nodeops.MemberState, u nodeops.ServiceFacts) (look, string) {
	if (st == nodeops.StateStarting || st == nodeops.StateFailed) && u.FailsAgainAndAgain() {
		return looks[nodeops.StateFailed], p.P.T("ui.state.failing", "restarts", u.Restarts)
	}
	l, ok := looks[st]
	if !ok {
		l = looks[nodeops.StateUnknown]
	}
	return l, p.P.Or("ui.state."+string(st), string(st))
}

// formatMemberState is the state of the member on a node as mark and word.
func formatMemberState(p widget.Painter, f etcdops.Facts, st nodeops.MemberState, node string) string {
	n, _ := f.NodeByName(node)
	l, word := stateLook(p, st, n.Service)
	return p.T.Status(l.mark, l.token, word)
}

// judged are the rows of a verdict: the nodes in their order, then members
// that belong to none of them.
func judged(f etcdops.Facts, v etcdops.Verdict) []member {
	var rows []member
	placed := map[string]bool{}
	for _, n := range monitor.ShareQuotaAlarm(f.Nodes) {
		row := member{node: n.Node, state: nodeops.StateUnknown, service: n.Service, endpoint: n.Endpoint, lag: -1, name: n.Env.Name()}
		if m, ok := v.MemberOn(n.Node); ok {
			row.fill(m)
		}
		placed[n.Node] = true
		rows = append(rows, row)
	}
	for _, m := range v.Members {
		if m.Node == "" || !placed[m.Node] {
			row := member{node: m.Node, lag: -1}
			row.fill(m)
			rows = append(rows, row)
		}
	}
	return rows
}

func (r *member) fill(m etcdops.MemberVerdict) {
	r.state, r.leader, r.lag = m.State, m.Leader, m.Lag
	if m.Member.Name != "" {
		r.name = m.Member.Name
	}
}

// live are the rows of a cheap look, which nobody has judged: only what the
// facts say outright.
func live(f etcdops.Facts) []member {
	var newest uint64
	for _, n := range f.Nodes {
		newest = max(newest, n.Endpoint.RaftIndex)
	}
	rows := make([]member, 0, len(f.Nodes))
	for _, n := range monitor.ShareQuotaAlarm(f.Nodes) {
		e := n.Endpoint
		row := member{
			node: n.Node, name: n.Env.Name(), state: liveState(f, n), service: n.Service, endpoint: e,
			leader: e.Answers && e.IsLeader(), lag: -1,
		}
		if m, ok := f.MemberOf(n.Node); ok && m.Name != "" {
			row.name = m.Name
		}
		if e.Answers && newest >= e.Applied {
			row.lag = int64(newest - e.Applied)
		}
		rows = append(rows, row)
	}
	return rows
}

// liveState is what the facts say outright, and whether the cluster still knows the member.
func liveState(f etcdops.Facts, n nodeops.NodeFacts) nodeops.MemberState {
	st := n.PlainState()
	if _, isMember := f.MemberOf(n.Node); !isMember && (n.Bare() || f.Spare(n)) {
		return nodeops.StateNoEtcd
	}
	if _, isMember := f.MemberOf(n.Node); !isMember && f.MembersFrom == etcdops.FromLinearizable &&
		(st == nodeops.StateStopped || st == nodeops.StateNotAnswering || st == nodeops.StateUnknown) {
		return nodeops.StateRemoved
	}
	return st
}

// memberColumn is a column of the status table, whose title is a message ID.
type memberColumn struct {
	column
	// ofAged shows the column only while the values of some member are old.
	ofAged bool
	format func(p widget.Painter, r member) cell
}

var memberColumns = []memberColumn{
	{column: column{title: "ui.col.node"}, format: func(_ widget.Painter, r member) cell { return cell{text: cmp.Or(r.node, "–")} }},
	{column: column{title: "ui.col.member", drop: 4}, format: func(_ widget.Painter, r member) cell { return cell{text: text.Clean(r.name)} }},
	{column: column{title: "ui.col.state", min: 15}, format: formatStateCell},
	{column: column{title: "ui.col.leader", mid: true, drop: 1}, format: func(p widget.Painter, r member) cell {
		if !r.leader {
			return cell{token: theme.Accent}
		}
		return cell{p.T.Glyph(theme.Leader), theme.Accent}
	}},
	newValueColumn("ui.col.term", 4, 6, func(_ *text.Printer, r member) (string, bool) {
		return text.Int(int64(r.endpoint.RaftTerm)), r.endpoint.Answers
	}),
	newValueColumn("ui.col.applied", 9, 7, func(_ *text.Printer, r member) (string, bool) {
		return text.Int(int64(r.endpoint.Applied)), r.endpoint.Answers
	}),
	newValueColumn("ui.col.revision", 9, 5, func(_ *text.Printer, r member) (string, bool) {
		return text.Int(r.endpoint.Revision), r.endpoint.Answers
	}),
	newValueColumn("ui.col.db", 6, 3, func(p *text.Printer, r member) (string, bool) { return p.Bytes(r.endpoint.DBSize), r.endpoint.Answers }),
	newValueColumn("ui.col.inuse", 6, 10, func(p *text.Printer, r member) (string, bool) {
		return p.Bytes(r.endpoint.DBSizeInUse), r.endpoint.Answers
	}),
	newValueColumn("ui.col.lag", 4, 2, func(_ *text.Printer, r member) (string, bool) { return text.Int(r.lag), r.lag >= 0 }),
	newValueColumn("ui.col.version", 0, 8, func(_ *text.Printer, r member) (string, bool) {
		return text.Clean(r.endpoint.Version), r.endpoint.Version != ""
	}),
	newValueColumn("ui.col.hash", 8, 9, func(_ *text.Printer, r member) (string, bool) {
		return text.Clean(r.endpoint.Hash), r.endpoint.Hash != ""
	}),
	newValueColumn("ui.col.answer", 6, 11, func(p *text.Printer, r member) (string, bool) {
		return p.T("ui.unit.ms", "v", r.endpoint.TookMillis), r.endpoint.Answers
	}),
	{column: column{title: "ui.col.last-seen", right: true, min: 4, drop: 1}, ofAged: true, format: func(p widget.Painter, r member) cell {
		if r.age == 0 {
			return cell{token: theme.Dim}
		}
		return cell{p.P.Duration(r.age), theme.Dim}
	}},
}

// newValueColumn returns a column of what the endpoints report. A value that is old is dimmed, and an unknown one is a dash.
func newValueColumn(title string, minWidth, drop int, read func(*text.Printer, member) (value string, known bool)) memberColumn {
	return memberColumn{column: column{title: title, right: true, min: minWidth, drop: drop}, format: func(p widget.Painter, r member) cell {
		switch value, known := read(p.P, r); {
		case !known:
			return cell{"–", theme.Dim}
		case r.age > 0:
			return cell{value, theme.Dim}
		default:
			return cell{text: value}
		}
	}}
}

func formatStateCell(p widget.Painter, r member) cell {
	l, word := stateLook(p, r.state, r.service)
	if r.lacksQuorum && r.state == nodeops.StateStarting && !r.service.FailsAgainAndAgain() {
		word = p.P.T("ui.state.starting.no-quorum")
	}
	if r.state == nodeops.StateHealthy && len(r.endpoint.Alarms) > 0 { // it answers, and refuses writes
		l, word = look{theme.Caution, theme.Warn}, p.P.T("ui.state.alarm", "alarm", r.endpoint.Alarms[0])
	}
	return cell{p.T.Glyph(l.mark) + " " + word, l.token}
}

// renderMemberTable renders the status table. Wide terminals get more columns.
func renderMemberTable(p widget.Painter, rows []member, chosen, w int) []string {
	var cols []column
	cells := make([][]cell, len(rows))
	for _, c := range memberColumns {
		if c.ofAged && !slices.ContainsFunc(rows, func(r member) bool { return r.age > 0 }) {
			continue
		}
		c.title = p.P.T(c.title)
		cols = append(cols, c.column)
		for i, r := range rows {
			cells[i] = append(cells[i], c.format(p, r))
		}
	}
	return renderTable(p.T, zone.Member, cols, cells, chosen, w)
}

// fillAged shows the last known values, with their age, of members whose etcd has
// answered before and does not now.
func (s sightings) fillAged(rows []member, now time.Time) []member {
	for i, r := range rows {
		last, ok := s[r.node]
		if r.endpoint.Answers || !ok {
			continue
		}
		rows[i].endpoint = last.endpoint
		rows[i].endpoint.Answers = true
		rows[i].age = max(time.Second, now.Sub(last.at))
		rows[i].lag = -1
	}
	return rows
}

// sightings are when each node's etcd last answered, and what.
type sightings map[string]sighting

type sighting struct {
	at       time.Time
	endpoint nodeops.EndpointFacts
}

// record remembers when each endpoint last answered.
func (s *sightings) record(f etcdops.Facts, now time.Time) {
	if *s == nil {
		*s = sightings{}
	}
	for _, n := range f.Nodes {
		if n.Endpoint.Answers {
			(*s)[n.Node] = sighting{at: now, endpoint: n.Endpoint}
		}
	}
}

// nameMember is how a node's member is called, or else the node itself.
func nameMember(f etcdops.Facts, node string) string {
	if m, ok := f.MemberOf(node); ok && m.Name != "" {
		return m.Name
	}
	if n, ok := f.NodeByName(node); ok && n.Env.Name() != "" {
		return n.Env.Name()
	}
	return node
}
