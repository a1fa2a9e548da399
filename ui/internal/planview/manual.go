package planview

import (
	"slices"

	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// The parts of the preflight screen of a manual plan, which has no stages and so no tiles.

// RenderCheckCounts returns the number of checks by result.
func (v View) RenderCheckCounts() string { return v.buildPreflightTile().value }

// RenderFindings returns what the checks object to, the blocks first.
func (v View) RenderFindings(w int) []string { return v.renderNotes(v.collectFindings(), w) }

// RenderPassed returns the titles of the checks that have passed, each once.
func (v View) RenderPassed(w int) []string {
	var titles []string
	var notes []note
	for _, f := range v.Plan.Guards {
		title := v.P.S(f.Title)
		objects := func(other engine.Finding) bool { return other.Result != engine.Pass && v.P.S(other.Title) == title }
		if !slices.Contains(titles, title) && !slices.ContainsFunc(v.Plan.Guards, objects) {
			titles, notes = append(titles, title), append(notes, note{theme.Done, theme.Good, f.Title})
		}
	}
	return v.renderNotes(notes, w)
}

// RenderManualTerms returns what the plan loses and keeps. A refused plan does neither.
func (v View) RenderManualTerms(w int) []string {
	if slices.ContainsFunc(v.Plan.Blocked(), func(f engine.Finding) bool { return f.Override == "" }) {
		return nil
	}
	width := v.measureLabels("ui.plan.loss", "ui.plan.rollback", "ui.plan.kept")
	w = min(w, maxTextWidth) - width
	return slices.Concat(
		v.label("ui.plan.loss", width, v.renderLoss(w)),
		v.label("ui.plan.kept", width, v.wrap(theme.Plain, v.describeKept(), w)),
		v.label("ui.plan.rollback", width, v.wrap(theme.Plain, v.Plan.WayBack, w)))
}
