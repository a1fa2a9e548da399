package planview

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Messages of package workflows that the screen shortens. Stored plans hold these ids, so they do not change.
const (
	lostUncompared   = "lost.unread"
	warnUncompared   = "guard.newer-data-exists.unread"
	keptByRejoin     = "rejoin.kept"
	keptByRestore    = "restore.kept"
	rollbackOfRejoin = "rejoin.way-back"
)

// checkRescueExact is the ID of the preflight check that a rescue fails unless every object is exact.
const checkRescueExact = "rescue-exact"

// NeedsConsent reports whether a finding asks to accept the expected result of a fix. Its phrase overrides nothing that
// counts against the fix, so it is not shown as a block.
func NeedsConsent(f engine.Finding) bool {
	return f.Stops() && f.Override != "" && f.ID == checkRescueExact
}

// NeedsOnlyConfirmation reports whether nothing but consent, or a permanently lost node, has to be confirmed.
func NeedsOnlyConfirmation(findings []engine.Finding) bool {
	rest := slices.DeleteFunc(slices.Clone(findings), NeedsConsent)
	return !slices.ContainsFunc(rest, engine.Finding.Stops) || workflows.OnlyIfGone(rest)
}

// note is one entry of the warnings panel.
type note struct {
	mark  theme.Mark
	token theme.Token
	text  msg.Msg
}

// nodeArgs are the arguments in which one sentence differs from node to node.
var nodeArgs = []string{"node", "member", "aside"}

// aboutOneNode are messages whose subject is the node, so that a list cannot take its place.
var aboutOneNode = []string{"guard.gone.holds", "guard.gone.lost", "guard.gone.told"}

// mergeAcrossNodes returns the messages with those that differ only in nodeArgs joined into one, which lists the
// values. into has the index in merged of each message.
func mergeAcrossNodes(messages []msg.Msg) (merged []msg.Msg, into []int) {
	for _, m := range messages {
		at := slices.IndexFunc(merged, func(other msg.Msg) bool {
			return other.ID == m.ID && reflect.DeepEqual(omitNodeArgs(other), omitNodeArgs(m))
		})
		if at < 0 {
			into, merged = append(into, len(merged)), append(merged, msg.Msg{ID: m.ID, Args: maps.Clone(m.Args)})
			continue
		}
		into = append(into, at)
		for _, name := range nodeArgs {
			if values := listValues(m.Args[name]); values != nil {
				// A string, because the templates compare member with node.
				merged[at].Args[name] = strings.Join(appendNew(listValues(merged[at].Args[name]), values...), ", ")
			}
		}
	}
	for i, m := range merged {
		if nodes := listValues(m.Args["node"]); len(nodes) > 1 && slices.Contains(aboutOneNode, m.ID) {
			m.Args["node"] = msg.M("ui.plan.the-node")
			merged[i] = msg.M("ui.plan.for-nodes", "nodes", nodes, "text", m)
		}
	}
	return merged, into
}

// listValues returns the names in an argument, or nil if it holds something else.
func listValues(arg any) []string {
	switch arg := arg.(type) {
	case string:
		return strings.Split(arg, ", ")
	case []string:
		return slices.Clone(arg)
	case []any: // from a stored plan
		var values []string
		for _, value := range arg {
			values = append(values, fmt.Sprint(value))
		}
		return values
	}
	return nil
}

// appendNew returns list with those of values that it lacks.
func appendNew(list []string, values ...string) []string {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// omitNodeArgs returns the arguments of m that are the same on every node.
func omitNodeArgs(m msg.Msg) msg.Args {
	args := msg.Args{}
	for name, value := range m.Args {
		if !slices.Contains(nodeArgs, name) || listValues(value) == nil {
			args[name] = value
		}
	}
	return args
}

// repeatsLoss reports whether a warning only names nodes whose data the plan already lists as not compared.
func (v View) repeatsLoss(f engine.Finding) bool {
	if f.Reason.ID != warnUncompared || len(v.Plan.Stages) == 0 {
		return false
	}
	nodes := listValues(f.Reason.Args["node"])
	for _, m := range v.Plan.Loss.ListSentences() {
		if m.ID == lostUncompared {
			nodes = slices.DeleteFunc(nodes, func(node string) bool { return m.Args["node"] == node })
		}
	}
	return len(nodes) == 0
}

// splitFindings returns the blocks, those without an override first, and the warnings, each merged across nodes.
func (v View) splitFindings() (blocks, warnings []note) {
	var hard, soft, asked, warned []msg.Msg
	for _, f := range v.Plan.Guards {
		switch {
		case f.Stops() && f.Override == "":
			hard = append(hard, f.Reason)
		case NeedsConsent(f):
			asked = append(asked, f.Reason)
		case f.Stops():
			soft = append(soft, f.Reason)
		case f.Result != engine.Pass && !v.repeatsLoss(f):
			warned = append(warned, f.Reason)
		}
	}
	blocks = mergeNotes(theme.Fail, theme.Bad, append(hard, soft...))
	return append(blocks, mergeNotes(theme.Caution, theme.Warn, asked)...), mergeNotes(theme.Caution, theme.Warn, warned)
}

func mergeNotes(mark theme.Mark, token theme.Token, messages []msg.Msg) []note {
	var notes []note
	merged, _ := mergeAcrossNodes(messages)
	for _, m := range merged {
		notes = append(notes, note{mark, token, m})
	}
	return notes
}

// collectFindings returns what the preflight checks object to.
func (v View) collectFindings() []note {
	blocks, warnings := v.splitFindings()
	return append(blocks, warnings...)
}

// collectWarnings returns blocks, the loss, and warnings, the gravest first.
func (v View) collectWarnings() []note {
	notes, warnings := v.splitFindings()
	notes = slices.Concat(notes, v.listLossNotes(), warnings)
	if v.StagingErr != nil {
		notes = append(notes, note{theme.Caution, theme.Warn, msg.M("ui.plan.not-staged", "why", engine.Explain(v.StagingErr))})
	}
	if age := v.Now.Sub(v.Plan.CreatedAt); age > staleAfter && !v.Plan.CreatedAt.IsZero() {
		notes = append(notes, note{theme.Caution, theme.Warn, msg.M("ui.review.old", "age", v.P.Duration(age))})
	}
	return notes
}

// collectRemarks returns what the plan says beyond the tiles and the line of no return.
func (v View) collectRemarks() []note {
	notes := []note{{theme.Advice, theme.Accent, v.Plan.Afterwards}}
	if v.Plan.NoReturnAt() == 0 {
		notes = append(notes, note{theme.Caution, theme.Warn, v.Plan.NoReturn}, note{theme.Bullet, theme.Dim, v.Plan.WayBack})
	}
	if !v.keepsOldData() {
		notes = append(notes, note{theme.Bullet, theme.Dim, v.Plan.Kept})
	}
	return notes
}

// keepsOldData reports whether Plan.Kept is one of the sentences that the rollback tile stands for.
func (v View) keepsOldData() bool {
	return v.Plan.Kept.ID == keptByRejoin || v.Plan.Kept.ID == keptByRestore
}

// renderNotes returns each note in full behind its mark. Only blocks and losses are coloured throughout.
func (v View) renderNotes(notes []note, w int) []string {
	var lines []string
	for _, n := range notes {
		lead, token := v.T.S(n.token, v.T.Glyph(n.mark))+" ", theme.Plain
		if n.token == theme.Bad {
			token = theme.Bad
		}
		lines = append(lines, widget.Hang(lead, v.wrap(token, n.text, w-text.Width(lead)))...)
	}
	return lines
}
