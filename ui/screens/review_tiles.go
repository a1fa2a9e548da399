package screens

import (
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// tile is one of the four answers above the steps.
type tile struct {
	title         string // a message id
	value, detail string // styled
}

// renderTiles returns the four tiles as boxes side by side, or as a line each.
func (v planView) renderTiles(w int, boxed bool) []string {
	tiles := []tile{v.buildLossTile(), v.buildDowntimeTile(), v.buildRollbackTile(), v.buildPreflightTile()}
	if !boxed {
		return v.renderTileLines(w, tiles...)
	}
	var panels []widget.Panel
	rows := 0
	for i, t := range tiles {
		inner := widget.ShareWidth(w, len(tiles), i) - widget.PanelFrame
		lines := append(wrapStyled(t.value, inner), wrapStyled(t.detail, inner)...)
		panels, rows = append(panels, widget.Panel{Title: v.P.T(t.title), Lines: lines}), max(rows, len(lines))
	}
	return widget.Row(v.T, w, rows+borderRows, panels...)
}

// renderTileLines returns a line for each tile, and more where its text is too long.
func (v planView) renderTileLines(w int, tiles ...tile) []string {
	var titles, lines []string
	for _, t := range tiles {
		titles = append(titles, t.title)
	}
	width := v.MeasureLabels(titles...)
	for _, t := range tiles {
		parts := slices.DeleteFunc([]string{t.value, t.detail}, func(s string) bool { return s == "" })
		var rows []string
		for _, part := range parts {
			if last := len(rows) - 1; last >= 0 && text.Width(rows[last]+"  "+part) <= w-width {
				rows[last] += "  " + part
			} else {
				rows = append(rows, wrapStyled(part, w-width)...)
			}
		}
		lines = append(lines, v.Label(t.title, width, rows)...)
	}
	return lines
}

// wrapStyled returns a text that may hold escapes as lines of at most w cells, each with its own styles.
func wrapStyled(s string, w int) []string {
	var lines []string
	for text.Width(s) > w && w > 0 {
		head := ansi.Strip(ansi.Truncate(s, w+1, ""))
		width, gap := w, 0
		if space := strings.LastIndex(head, " "); space > 0 {
			width, gap = text.Width(head[:space]), 1
		}
		lines = append(lines, ansi.Truncate(s, width, ""))
		rest := text.Skip(s, width+gap)
		if text.Width(rest) >= text.Width(s) { // a character that is wider than w
			return lines
		}
		s = rest
	}
	if s == "" {
		return lines
	}
	return append(lines, text.Cut(s, w))
}

// listStops returns where the plan stops or blocks etcd and API servers, and whether it does so to one member at a time.
func (v planView) listStops() (nodes, servers []string, rolling bool) {
	rolling = true
	for _, stage := range v.Plan.Stages {
		inStage := 0
		for _, step := range stage.Steps {
			switch kind, node := planning.About(step.ID); kind {
			case planning.StepStop, planning.StepRestart:
				nodes, inStage = lists.AppendNew(nodes, node), inStage+1
				rolling = rolling && kind == planning.StepRestart && inStage == 1
			case planning.StepDefrag: // It blocks one member, and the next waits until that one serves again.
				nodes = lists.AppendNew(nodes, node)
			case planning.StepReloadAPI: // Each has a stage of its own.
				servers = lists.AppendNew(servers, node)
			default:
			}
		}
	}
	return nodes, servers, rolling
}

// buildDowntimeTile states whether the cluster keeps serving, or else what is stopped. A plan estimates only the whole
// run, not the outage.
func (v planView) buildDowntimeTile() tile {
	nodes, servers, rolling := v.listStops()
	t := tile{title: "ui.plan.downtime"}
	switch {
	case v.StopsCluster():
		t.value = v.Say(theme.Warn, "ui.plan.downtime.cluster")
	case !v.Plan.Downtime.Zero():
		t.value = v.T.S(theme.Strong, v.P.S(v.Plan.Downtime))
	case len(nodes)+len(servers) == 0:
		t.value = v.Say(theme.Warn, "ui.plan.unknown")
	case len(nodes) == 0 && len(servers) == 1:
		t.value = v.Say(theme.Strong, "ui.plan.downtime.api", "node", servers[0])
	case len(nodes) == 1 && len(servers) <= 1:
		t.value = v.Say(theme.Strong, "ui.plan.downtime.node", "node", nodes[0])
	case rolling:
		t.value = v.Say(theme.Strong, "ui.plan.downtime.rolling")
	default:
		t.value = v.Say(theme.Warn, "ui.plan.downtime.nodes", "n", len(nodes))
	}
	if v.Plan.Estimate > 0 {
		t.detail = v.Say(theme.Dim, "ui.plan.downtime.run", "d", v.P.Duration(time.Duration(v.Plan.Estimate)*time.Second))
	}
	return t
}

// nameRollbackTile returns the ID of that tile's title. On a rollback's own plan, "Rollback: not possible" would read
// as a refusal.
func (v planView) nameRollbackTile() string {
	if v.Plan.Undoes != "" {
		return "ui.plan.rollback.of-rollback"
	}
	return "ui.plan.rollback"
}

// buildRollbackTile states up to which step the run can be rolled back.
func (v planView) buildRollbackTile() tile {
	t := tile{title: v.nameRollbackTile()}
	switch at := v.Plan.NoReturnAt(); {
	case at > 0 && v.Plan.NoReturnCosts:
		t.value = v.Say(theme.Good, "ui.plan.rollback.lossless", "at", at)
	case at > 1:
		t.value = v.Say(theme.Strong, "ui.plan.rollback.before", "at", at)
	case at == 1:
		t.value = v.Say(theme.Warn, "ui.plan.rollback.none")
	default:
		token, label := v.LabelWayBack()
		t.value = v.T.S(token, v.P.S(label))
	}
	if v.KeepsOldData() {
		t.detail = v.Say(theme.Dim, "ui.plan.rollback.kept")
	}
	return t
}

// buildPreflightTile counts the checks by result, and says what a block means for the run.
func (v planView) buildPreflightTile() tile {
	t := tile{title: "ui.plan.preflight", value: v.FormatCheckCounts()}
	switch {
	case len(v.Plan.Guards) == 0:
	case v.IsRefused():
		t.detail = v.Say(theme.Bad, "ui.plan.preflight.blocked")
	case !slices.ContainsFunc(v.Plan.Guards, engine.Finding.Stops):
		t.detail = v.FormatKey(keys.Guards, "ui.key.guards")
	case v.recommended, planterms.NeedsOnlyConfirmation(v.Plan.Guards):
		t.detail = v.Say(theme.Warn, "ui.plan.preflight.confirm")
	default:
		t.detail = v.Say(theme.Warn, "ui.plan.preflight.override")
	}
	return t
}

// buildLossTile abbreviates the loss. The warnings have its sentences.
func (v planView) buildLossTile() tile {
	loss := v.Plan.Loss
	t := tile{title: "ui.plan.loss", value: v.T.S(planterms.ColourLoss(loss), v.P.S(loss.Label()))}
	switch {
	case loss.Kind == dataloss.None:
	case loss.IsLabelABound():
		t.detail = v.Say(theme.Dim, "loss.tile.at-most")
	default:
		t.detail = v.Say(theme.Dim, "ui.plan.see-below")
	}
	return t
}
