package planview

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/ui/theme"
)

// ColourLoss returns the colour of a loss on every screen: red only where something is known to be lost.
func ColourLoss(s dataloss.Statement) theme.Token {
	switch {
	case s.Kind == dataloss.None:
		return theme.Good
	case s.Kind == dataloss.Known, s.Objects > 0:
		return theme.Bad
	}
	return theme.Warn
}

// ListLossSentences returns the sentences of a loss, merged across nodes.
func ListLossSentences(s dataloss.Statement) []msg.Msg {
	sentences := s.ListSentences()
	for i, m := range sentences {
		if m.ID == lostUncompared { // Plan.Kept says where the data stays.
			sentences[i] = msg.M("ui.plan.uncompared", "node", m.Args["node"])
		}
	}
	merged, _ := mergeAcrossNodes(sentences)
	return merged
}

// buildLossTile abbreviates the loss. The warnings have its sentences.
func (v View) buildLossTile() tile {
	loss := v.Plan.Loss
	t := tile{title: "ui.plan.loss", value: v.T.S(ColourLoss(loss), v.P.S(loss.Label()))}
	switch {
	case loss.Kind == dataloss.None:
	case loss.Kind == dataloss.AtMost:
		t.detail = v.say(theme.Dim, "loss.tile.at-most")
	default:
		t.detail = v.say(theme.Dim, "ui.plan.see-below")
	}
	return t
}

// listLossNotes returns the sentences of the loss for the warnings panel.
func (v View) listLossNotes() (notes []note) {
	loss := v.Plan.Loss
	for i, m := range ListLossSentences(loss) {
		switch {
		case i > 0 || loss.Kind == dataloss.None && loss.Reason.Zero():
			notes = append(notes, note{theme.Caution, theme.Warn, m})
		case loss.Kind != dataloss.None:
			notes = append(notes, note{theme.Caution, ColourLoss(loss), m})
		case v.Plan.Destroys(): // Elsewhere nobody wonders why nothing is lost.
			notes = append(notes, note{theme.Done, theme.Good, m})
		}
	}
	return notes
}

func (v View) renderLoss(w int) []string {
	loss := v.Plan.Loss
	var lines []string
	sentences := ListLossSentences(loss)
	if loss.Kind == dataloss.None || len(sentences) == 0 {
		lines = v.wrap(ColourLoss(loss), loss.Label(), w)
	}
	for _, m := range sentences {
		lines = append(lines, v.wrap(ColourLoss(loss), m, w)...)
	}
	return lines
}
