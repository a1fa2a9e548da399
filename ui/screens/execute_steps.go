package screens

import (
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// stepDetails lists every step with what became of it and what it ran.
func (e *Execute) stepDetails(w int) []string {
	s := e.s
	summary := engine.Summarize(e.progress.plan, e.progress.events)
	scripts := scriptsOf(e.progress.plan)
	var out []string
	for i, st := range summary.Stages {
		mark, token := e.progress.styleStage(i)
		out = append(out, text.Cut(s.T.S(token, s.T.Glyph(mark)+" "+s.P.S(st.Title)), w))
		for _, step := range st.Steps {
			out = append(out, e.stepDetail(step, scripts, w)...)
		}
	}
	for _, warning := range summary.Warnings {
		out = append(out, s.paint().Paragraph(theme.Warn, warning, w, 3)...)
	}
	return append(out, scripts.lines(s.paint(), w)...)
}

func (e *Execute) stepDetail(step engine.StepSummary, x *scripts, w int) []string {
	s := e.s
	line := "    " + s.P.S(step.Title) + s.T.S(theme.Dim, "  "+step.Node+"  "+s.P.Or("ui.step-status."+string(step.Status), string(step.Status)))
	if !step.Ended.IsZero() && !step.Started.IsZero() {
		line += s.T.S(theme.Dim, "  "+s.P.Short(step.Ended.Sub(step.Started)))
	}
	out := []string{text.Cut(line, w)}
	for _, c := range step.Commands {
		exit := s.P.T("ui.execute.noexit")
		if c.Exit != nil {
			exit = s.P.T("ui.execute.exit", "code", *c.Exit)
		}
		out = append(out, widget.Hang(s.T.S(theme.Dim, "      $ "), s.paint().WrapText(theme.Command, text.Clean(x.named(c.Line)), max(20, w-10)))...)
		out = append(out, text.Cut("        "+s.T.S(theme.Dim, exit), w))
	}
	if step.Error != "" {
		out = append(out, widget.Indent(s.paint().WrapText(theme.Bad, s.P.S(step.Why), max(20, w-8)), 6)...)
	}
	return out
}
