package screens

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// scripts are the shell scripts among a plan's arguments, each once: a command
// names the script, and its text stands below.
type scripts struct {
	texts  []string
	quoted []string // each as it stands in a command line
}

// line is a command's line with its scripts named, and whether it has any.
func (x *scripts) line(c engine.NodeCommand) string {
	short := c.Command
	for i, a := range short.Argv {
		if !strings.Contains(a, "\n") {
			continue
		}
		a = c.Command.Redact(a)
		n := slices.Index(x.texts, a)
		if n < 0 {
			x.texts = append(x.texts, a)
			n = len(x.texts) - 1
			bare := c.Command
			bare.Env, bare.Argv = nil, []string{c.Command.Argv[i]}
			x.quoted = append(x.quoted, bare.Line())
		}
		short.Argv = slices.Clone(short.Argv)
		short.Argv[i] = scriptName(n)
	}
	return short.Line()
}

// named is a line of the journal with the scripts of its plan named.
func (x *scripts) named(line string) string {
	for n, q := range x.quoted {
		line = strings.ReplaceAll(line, q, scriptName(n))
	}
	return line
}

// scriptsOf are all scripts of a plan.
func scriptsOf(p engine.Plan) *scripts {
	x := &scripts{}
	for _, st := range p.Stages {
		for _, step := range st.Steps {
			for _, c := range slices.Concat(step.Commands, step.Checks) {
				x.line(c)
			}
		}
	}
	return x
}

func scriptName(n int) string { return fmt.Sprintf("script:%d", n+1) }

// lines is the scripts in full, below everything that names them.
func (x *scripts) lines(p widget.Painter, w int) []string {
	var out []string
	for n, t := range x.texts {
		out = append(out, "", p.T.S(theme.Accent, text.Cut(p.P.T("ui.review.script", "name", scriptName(n)), w)))
		for _, l := range strings.Split(strings.TrimRight(t, "\n"), "\n") {
			out = append(out, widget.Indent(p.Style(theme.Command, strings.Split(ansi.Hardwrap(text.Clean(l), max(20, w-4), true), "\n")), 4)...)
		}
	}
	return out
}

// renderExactCommands is every command of a plan in full.
func renderExactCommands(p widget.Painter, plan engine.Plan, w int) []string {
	var out []string
	x := &scripts{}
	for i, st := range plan.Stages {
		if i > 0 {
			out = append(out, "")
		}
		out = append(out, p.T.S(theme.Accent, text.Cut(fmt.Sprintf("%d  %s", i+1, p.P.S(st.Title)), w)))
		for _, step := range st.Steps {
			out = append(out, stepLines(p, step, x, false, w)...)
		}
	}
	return append(out, x.lines(p, w)...)
}

// stepLines is a step with what it runs and what it looks at, in full.
// why puts in front why it is done and what a failure means.
func stepLines(p widget.Painter, step engine.Step, x *scripts, why bool, w int) []string {
	effect := p.P.Or("ui.effect."+string(step.Effect), string(step.Effect))
	token := theme.Dim
	if step.Effect == "destroy" {
		token = theme.Bad
	}
	out := []string{text.Cut("  "+p.T.S(theme.Strong, p.P.S(step.Title))+"  "+p.T.S(token, effect)+p.T.S(theme.Dim, "  "+step.Node), w)}
	if why {
		out = append(out, widget.Indent(p.Paragraph(theme.Plain, step.Why, w-4, 20), 4)...)
		if !step.IfItFails.Zero() {
			out = append(out, widget.Indent(p.Paragraph(theme.Warn, msg.M("ui.review.ifitfails", "text", step.IfItFails), w-4, 20), 4)...)
		}
	}
	for _, c := range step.Commands {
		if c.Command.Summary != "" {
			out = append(out, text.Cut("    "+text.Clean(c.Command.ShortIn(p.P.S)), w))
		}
		lead := "    • "
		if canPaste(c) {
			lead = "    $ "
		}
		out = append(out, widget.Hang(p.T.S(theme.Dim, lead), p.WrapText(theme.Command, text.Clean(x.line(c)), max(20, w-6)))...)
		if c.Command.Stdin != "" {
			for _, l := range strings.Split(strings.TrimRight(c.Command.Redact(c.Command.Stdin), "\n"), "\n") {
				out = append(out, text.Cut("      "+p.T.S(theme.Dim, "< "+text.Clean(l)), w))
			}
		}
	}
	if n := len(step.Checks); n > 0 {
		out = append(out, text.Cut("    "+p.T.S(theme.Dim, p.P.T("ui.review.checks", "n", n)), w))
	}
	if why {
		for _, c := range step.Checks {
			out = append(out, widget.Indent(p.Paragraph(theme.Dim, msg.Raw(c.Command.ShortIn(p.P.S)), w-6, 20), 6)...)
		}
	}
	return out
}

// script is a plan's commands as text that can be copied.
func script(p engine.Plan) string {
	var b strings.Builder
	for i, st := range p.Stages {
		fmt.Fprintf(&b, "# %d %s\n", i+1, st.ID)
		for _, step := range st.Steps {
			for _, c := range step.Commands {
				fmt.Fprintf(&b, "# %s\n%s\n", c.Node, c.Command.Line())
			}
		}
	}
	return b.String()
}

// explainStage returns the sheet that says why each step of a stage is done and what a failure means.
func explainStage(p widget.Painter, st engine.Stage) overlay.Overlay {
	return overlay.NewViewer(p.Kit, msg.M("ui.runbook.title", "procedure", st.Title), func(w int) []string {
		var out []string
		x := &scripts{}
		for _, step := range st.Steps {
			out = widget.JoinBlocks(out, stepLines(p, step, x, true, w))
		}
		return append(out, x.lines(p, w)...)
	})
}
