package screens

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/rollback"
)

// guardLines lists findings: what blocks first, then warnings, then the rest.
// facts shows what a guard that passes rests on, too.
func guardLines(p widget.Painter, findings []engine.Finding, facts bool, w int) []string {
	var out []string
	for _, result := range []engine.GuardResult{engine.Block, engine.Warn, engine.Pass} {
		for _, f := range findings {
			if f.Result == result {
				out = append(out, guardLine(p, f, facts, w)...)
			}
		}
	}
	return out
}

func guardLook(f engine.Finding) look {
	switch {
	case f.Result == engine.Block && f.Overridden, f.Result == engine.Warn, planterms.NeedsConsent(f):
		return look{theme.Caution, theme.Warn}
	case f.Result == engine.Block:
		return look{theme.Fail, theme.Bad}
	}
	return look{theme.OK, theme.Good}
}

func guardLine(p widget.Painter, f engine.Finding, facts bool, w int) []string {
	l := guardLook(f)
	title := p.P.S(f.Title)
	if title == "" {
		title = text.Clean(f.ID)
	}
	word, prompt := p.P.Or("ui.guard."+string(f.Result), string(f.Result)), "ui.guard.override"
	if planterms.NeedsConsent(f) {
		word, prompt = p.P.T("ui.guard.warn"), "recovery.guard.accept"
	} else if rollback.IsRollbackCost(f) {
		prompt = "ui.guard.rollback-cost"
	}
	lead := p.T.Status(l.mark, l.token, word)
	out := []string{text.Cut(text.Left(lead, 12)+" "+title, w)}
	body := theme.Dim
	if f.Result != engine.Pass {
		body = theme.Plain
	}
	out = append(out, widget.Indent(p.Paragraph(body, f.Reason, w-13, 4), 13)...)
	if f.Fact != "" && (facts || f.Result != engine.Pass) {
		out = append(out, widget.Indent(p.Style(theme.Dim, text.WrapMax(text.Clean(f.Fact), min(w, widget.Readable)-13, 3)), 13)...)
	}
	if f.Result == engine.Block && f.Override != "" && !f.Overridden {
		out = append(out, widget.Indent(p.Paragraph(theme.Warn, msg.M(prompt, "phrase", f.Override), w-13, 3), 13)...)
	}
	return out
}
