package planterms

import (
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

// RenderLoss returns the sentences of the loss in its colour, or its label where they would not say it.
func (v View) RenderLoss(w int) []string {
	loss := v.Plan.Loss
	var lines []string
	sentences := ListLossSentences(loss)
	if loss.Kind == dataloss.None || len(sentences) == 0 {
		lines = v.Wrap(ColourLoss(loss), loss.Label(), w)
	}
	for _, m := range sentences {
		lines = append(lines, v.Wrap(ColourLoss(loss), m, w)...)
	}
	return lines
}
