package screens

import (
	"context"
	"errors"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// planned is the backend's response to a request for a plan.
type planned struct {
	req  backend.PlanRequest
	plan engine.Plan
	err  error
}

func requestPlan(ctx context.Context, back backend.Backend, req backend.PlanRequest) planned {
	plan, err := back.Plan(ctx, req)
	return planned{req, plan, err}
}

// explainFailure returns the sheet that says why there is no plan.
func (p planned) explainFailure(s *Wizard) overlay.Overlay {
	return refusal(s, msg.M("ui.choose.plan-failed", "procedure", procedureName(p.req.Procedure)), p.err)
}

// refusal shows why something was not begun, and that nothing was changed
// when the engine says so.
func refusal(s *Wizard, title msg.Msg, err error) overlay.Overlay {
	return overlay.NewViewer(s.Kit, title, func(w int) []string {
		if refused := new(engine.RefusedError); errors.As(err, &refused) && len(refused.Findings) > 0 {
			findings := slices.Clone(refused.Findings)
			for i := range findings {
				findings[i].Override = "" // It cannot be typed here.
			}
			return widget.JoinBlocks(guardLines(s.paint(), findings, true, w), s.paint().Wrap(theme.Good, msg.M("ui.refused.unchanged"), w))
		}
		out := s.paint().Paragraph(theme.Strong, engine.Explain(err), w, 10)
		said := strings.Contains(s.P.S(engine.Explain(err)), s.P.T("ui.refused.unchanged"))
		if o := engine.OutcomeOf(err); !said && (o == engine.OutcomeRefused || o == engine.OutcomeLocked) {
			out = append(out, s.paint().Paragraph(theme.Good, msg.M("ui.refused.unchanged"), w, 2)...)
		}
		if s.IsOffline() && errors.As(err, new(msg.Error)) { // Its own text would only repeat that, in English.
			return out
		}
		out = append(out, "")
		return append(out, s.paint().WrapText(theme.Dim, text.Clean(err.Error()), min(w, widget.Readable))...)
	})
}

// refused says why something was not begun. When somebody else holds the
// cluster and gives no sign of life, it offers to take the cluster over, after
// its name was typed; again is then what was refused.
func refused(s *Wizard, title msg.Msg, err error, again func() tea.Cmd) overlay.Overlay {
	var held *engine.LockedError
	if !errors.As(err, &held) || !held.Stale {
		return refusal(s, title, err)
	}
	field := overlay.Field{Label: msg.M("ui.confirm.name", "cluster", s.Info.Name), Want: s.Info.Name}
	return overlay.NewConfirm(s.Kit, msg.M("ui.takeover.title"), func(w int) []string {
		return append(s.paint().Paragraph(theme.Warn, engine.Explain(held), w, 8), s.paint().Paragraph(theme.Plain, msg.M("ui.takeover.text"), w, 4)...)
	}, []overlay.Field{field}, func([]string) tea.Cmd {
		s.Back.TakeOver(held)
		return again()
	})
}
