package screens

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/rowquery"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

func newMemberQuery(s *Wizard) *rowquery.Query[member] {
	state := func(r member) string { return formatStateCell(s.paint(), r).text }
	return rowquery.New(func(r member) string { return r.node + " " + r.name + " " + state(r) },
		rowquery.By("ui.col.node", func(r member) string { return r.node }), rowquery.By("ui.col.state", state),
		rowquery.By("ui.col.revision", func(r member) int64 { return -r.endpoint.Revision }),
		rowquery.By("ui.col.db", func(r member) int64 { return -r.endpoint.DBSize }))
}

// listMembers returns the members in the state that the status band counts.
func (s *Wizard) listMembers() []member {
	status := s.EvaluateStatus()
	rows := judged(status.Facts, etcdops.Verdict{Members: status.Members})
	for i := range rows {
		rows[i].lacksQuorum = status.State == monitor.QuorumLost
	}
	return s.seen.fillAged(rows, s.Now())
}

// rows returns the members that pass the filter.
func (d *Diagnose) rows() []member { return d.query.SelectRows(d.s.listMembers()) }

// selectsMember reports whether the cursor is on a member, which enter then opens. In a drill, enter leads on.
func (d *Diagnose) selectsMember() bool {
	return d.showsDashboard() && !d.s.drill.isMended(d.s.Verdict) || d.onMembers && d.offersFixes() ||
		d.withholdsFixes() && d.s.repair.decision != workflows.Settle
}

// memberKey identifies a row by its node, or by the member's name if it is on no known node.
type memberKey struct{ node, name string }

func (r member) makeKey() memberKey {
	if r.node == "" {
		return memberKey{name: r.name}
	}
	return memberKey{node: r.node}
}

// findCursor returns the position of the selected member, or the first if the filter hides that.
func (d *Diagnose) findCursor(rows []member) int {
	return max(0, slices.IndexFunc(rows, func(r member) bool { return r.makeKey() == d.selected }))
}

func (d *Diagnose) selectRow(at int) {
	if rows := d.rows(); at < len(rows) {
		d.selected, d.chosen = rows[at].makeKey(), true
	}
}

func (d *Diagnose) moveCursor(p keys.Press) {
	switch rows := d.rows(); p.Action {
	case keys.Down, keys.NextPane, keys.Right:
		d.selectRow((d.findCursor(rows) + 1) % len(rows))
	case keys.Up, keys.PrevPane, keys.Left:
		d.selectRow((d.findCursor(rows) + len(rows) - 1) % len(rows))
	case keys.Pick:
		d.selectRow(p.Digit - 1)
	}
}

// Typing implements Typist: the filter of the members.
func (d *Diagnose) Typing() bool { return d.query.Typing() }

// Type implements Typist.
func (d *Diagnose) Type(k tea.KeyPressMsg) tea.Cmd { return d.query.Type(k) }

// Paste implements Typist.
func (d *Diagnose) Paste(s string) { d.query.Paste(s) }

// IsWaiting implements Waiter.
func (d *Diagnose) IsWaiting() bool { return !d.s.HaveFacts && d.s.CollectErr == nil }

// renderProbed returns the nodes while there is no diagnosis yet, each with its state as soon as it has been probed.
func (d *Diagnose) renderProbed(w int) []string {
	if d.s.Back.Monitor == nil {
		return nil
	}
	var probed etcdops.Facts
	if d.s.collecting {
		probed.Nodes = monitor.ShareQuotaAlarm(d.s.Back.Monitor().ListProbedNodes(d.s.lookingAt))
	}
	var rows [][]cell
	for _, node := range d.s.NodeNames() {
		state := cell{d.s.T.Glyph(theme.Busy) + " " + d.s.P.T("ui.checking"), theme.Accent}
		if n, found := probed.NodeByName(node); found {
			state = formatStateCell(d.s.paint(), member{state: n.PlainState(), service: n.Service, endpoint: n.Endpoint})
		}
		rows = append(rows, []cell{{text: text.Clean(node)}, state})
	}
	return renderTable(d.s.T, zone.Member, []column{{title: d.s.P.T("ui.col.node")}, {title: d.s.P.T("ui.col.state")}}, rows, -1, w)
}
