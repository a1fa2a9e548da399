package overlay

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// NewHelp makes the help of a screen: what it is for, then its keys, then
// those that work everywhere, then what the marks mean.
func NewHelp(k Kit, about msg.Msg, here, everywhere keys.Map) *Viewer {
	return NewViewer(k, msg.M("ui.help.title"), func(w int) []string {
		var out []string
		for _, l := range text.Wrap(k.P.S(about), w) {
			out = append(out, k.T.S(theme.Strong, l))
		}
		out = append(out, "")
		out = append(out, keyLines(k, here, w)...)
		out = append(out, "", k.T.S(theme.Dim, k.P.T("ui.help.everywhere")))
		out = append(out, keyLines(k, everywhere, w)...)
		out = append(out, "", k.T.S(theme.Dim, k.P.T("ui.help.marks")))
		for _, m := range []struct {
			mark  theme.Mark
			token theme.Token
			id    string
		}{
			{theme.OK, theme.Good, "ui.help.mark.ok"}, {theme.Fail, theme.Bad, "ui.help.mark.fail"},
			{theme.Busy, theme.Accent, "ui.help.mark.busy"}, {theme.Caution, theme.Warn, "ui.help.mark.warn"},
			{theme.Unknown, theme.Warn, "ui.help.mark.unknown"}, {theme.Idle, theme.Dim, "ui.help.mark.idle"},
		} {
			out = append(out, text.Cut("  "+k.T.S(m.token, text.Left(k.T.Glyph(m.mark), 12))+" "+k.P.T(m.id), w))
		}
		for _, l := range text.Wrap(k.P.T("ui.help.layout"), w) {
			out = append(out, k.T.S(theme.Dim, l))
		}
		return out
	})
}

// explanations are what the help says in place of a label that the footer keeps too short to explain its key.
var explanations = map[string]string{"ui.key.tochoose": "ui.help.key.fix", "ui.key.guards": "ui.help.key.checks"}

// helpEntry is a label with all the keys that do it.
type helpEntry struct {
	label string
	keys  []string
}

func listEntries(k Kit, m keys.Map) (entries []helpEntry) {
	for _, b := range m.ListShown() {
		label := k.P.T(cmp.Or(explanations[b.Help], b.Help))
		at := slices.IndexFunc(entries, func(e helpEntry) bool { return e.label == label })
		if at < 0 {
			at, entries = len(entries), append(entries, helpEntry{label: label})
		}
		entries[at].keys = append(entries[at].keys, k.AllKeys(b.Action))
	}
	return entries
}

// keyLines puts entries side by side as far as the width allows. A long one has lines of its own.
func keyLines(k Kit, m keys.Map, w int) (out []string) {
	const keyWidth, leastWidth = 14, 38
	width, isOpen := w/max(1, w/leastWidth), false
	for _, e := range listEntries(k, m) {
		lead := "  " + k.T.S(theme.Accent, text.Left(strings.Join(e.keys, ", "), keyWidth)) + " "
		switch cell, last := lead+e.label, len(out)-1; {
		case text.Width(cell) > width:
			for _, line := range text.Wrap(e.label, max(1, w-text.Width(lead))) {
				out, lead, isOpen = append(out, text.Cut(lead+line, w)), text.Spaces(text.Width(lead)), false
			}
		case isOpen && text.Width(out[last])+width <= w:
			out[last] += text.Left(cell, width)
		default:
			out, isOpen = append(out, text.Left(cell, width)), true
		}
	}
	return out
}
