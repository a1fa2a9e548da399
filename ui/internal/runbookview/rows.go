package runbookview

import (
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

type rowKind int

const (
	stepRow rowKind = iota
	// otherRow is a step of the follow-up or the rollback, which are not observed.
	otherRow
	resultRow
)

// row is an entry of the list of steps.
type row struct {
	runbook.Step
	kind rowKind
	// number is as in the output of `novatui plan`: "3", "F1", "R2".
	number string
}

// listRows numbers steps. Those with a prefix are not observed.
func listRows(steps []runbook.Step, prefix string) []row {
	rows := make([]row, len(steps))
	for i, step := range steps {
		rows[i] = row{Step: step, number: prefix + strconv.Itoa(i+1)}
		if prefix != "" {
			rows[i].kind = otherRow
		}
	}
	return rows
}

// name says which step a row is, and where it is performed.
func (r row) name() msg.Msg {
	switch {
	case r.kind == resultRow:
		return r.Title
	case r.Node != "":
		return msg.M("ui.manual.step.on-node", "step", r.number, "node", r.Node)
	case len(r.Commands) > 0:
		return msg.M("ui.manual.step.local", "step", r.number)
	}
	return msg.M("ui.manual.step", "step", r.number)
}

// formatRows returns the number, node and title of each row in columns.
func formatRows(k overlay.Kit, rows []row) []string {
	nodes := make([]string, len(rows))
	numberWidth, nodeWidth := 0, 0
	for i, r := range rows {
		if nodes[i] = text.Clean(r.Node); r.Node == "" && len(r.Commands) > 0 {
			nodes[i] = k.P.T("ui.manual.local")
		}
		numberWidth, nodeWidth = max(numberWidth, len(r.number)), max(nodeWidth, text.Width(nodes[i]))
	}
	lines := make([]string, len(rows))
	for i, r := range rows {
		lines[i] = k.T.S(theme.Dim, text.Right(r.number, numberWidth)) + " " + k.T.S(theme.Accent, text.Left(nodes[i], nodeWidth)) + " " + k.P.S(r.Title)
	}
	return lines
}

// status is how a row is marked.
type status struct {
	mark  theme.Mark
	token theme.Token
	label string // a message ID; empty for none
}

// findStatus returns the status of the i-th row. Only an observed effect gets a tick.
func (r *screen) findStatus(i int, of row) status {
	current := r.findCurrent()
	switch progress := r.seen.Progress[of.ID]; {
	case of.kind == resultRow && r.isFinished():
		return status{theme.Done, theme.Good, ""}
	case of.kind != stepRow:
		return status{theme.Idle, theme.Dim, ""}
	case progress == runbook.Observed:
		return status{theme.Done, theme.Good, "ui.manual.status.observed"}
	case of.Effect.Kind == "":
		return status{theme.Unknown, theme.Dim, "ui.manual.status.unobservable"}
	case i < current:
		return status{theme.Unknown, theme.Warn, "ui.manual.status.missed"}
	case progress != runbook.NotYet:
		return status{theme.Unknown, theme.Warn, "ui.manual.status.unknown"}
	case i == current:
		return status{theme.Advice, theme.Accent, "ui.manual.status.next"}
	}
	return status{theme.Idle, theme.Dim, ""}
}
