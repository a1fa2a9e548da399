package runbookview

import (
	"cmp"
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows"
)

// plainWidth is the width of prose outside the wizard's screen. Commands are left to the terminal, which copies a line
// that it has wrapped itself in one piece.
const plainWidth = 78

// task is what the keys act on: the selected step, or the first warning.
type task struct {
	title    msg.Msg
	node     string
	commands []string
}

func (r *screen) findTask() task {
	if r.onWarning {
		w := r.seen.Warnings[0]
		return task{nameWarning(w), w.Node, r.s.P.ListCommands(w.Text)}
	}
	selected := r.listRows()[r.at]
	return task{selected.name(), selected.Node, selected.Commands}
}

type (
	shellReady struct {
		node  string
		shell backend.Shell
		err   error
	}
	shellEnded struct {
		node string
		err  error
	}
)

func (r *screen) prepareShell() tea.Cmd {
	if r.openingShell {
		return nil
	}
	r.openingShell = true
	// The watcher runs on a goroutine of the shell, and so gets its own printer and theme.
	styles := *r.s.T
	kit, known := overlay.Kit{P: text.New(r.s.P.Lang()), T: &styles}, r.seen.Warnings
	step := backend.StepShell{Node: r.findTask().node, Banner: r.formatBanner(), Watch: func(ctx context.Context, alert func(string)) {
		r.tracker.ReportWarnings(ctx, known, func(w runbook.Warning) {
			lines := append(renderWarning(kit, w, plainWidth), wrap(kit, theme.Strong, msg.M("ui.manual.shell.alert"), plainWidth)...)
			alert(formatLines(kit, lines))
		})
	}}
	return r.s.Do(func(ctx context.Context) tea.Msg {
		shell, err := r.guide.PrepareStepShell(ctx, step)
		return shellReady{cmp.Or(step.Node, "localhost"), shell, err}
	})
}

func (r *screen) runShell(m shellReady) tea.Cmd {
	if m.err != nil || !r.isOnTop() {
		return r.Update(shellEnded{m.node, m.err})
	}
	return tea.Exec(m.shell, func(err error) tea.Msg { return shellEnded{m.node, err} })
}

// formatBanner returns what stands above the prompt. The commands come last, so that they stay in view.
func (r *screen) formatBanner() string {
	k := r.s.Kit
	hint := wrap(k, theme.Dim, msg.M("ui.manual.shell.hint"), plainWidth)
	if r.onWarning {
		return formatLines(k, widget.JoinBlocks(hint, r.renderWarnings(plainWidth)))
	}
	selected := r.listRows()[r.at]
	return formatLines(k, widget.JoinBlocks(hint, r.renderWarnings(plainWidth), slices.Concat(
		[]string{k.T.S(theme.Accent, k.P.S(selected.name()))}, r.renderPreface(selected, plainWidth), renderVerify(k, selected.Step, plainWidth),
	), listCommandLines(selected.Commands)))
}

func formatLines(k overlay.Kit, lines []string) string {
	return k.T.Fold(strings.Join(lines, "\n"))
}

func joinCommands(commands []string) string { return strings.Join(listCommandLines(commands), "\n") }

// listCommandLines returns the lines of commands without anything that a terminal would act on.
func listCommandLines(commands []string) []string {
	var lines []string
	for _, command := range commands {
		for line := range strings.Lines(command) {
			lines = append(lines, text.Clean(strings.TrimSuffix(line, "\n")))
		}
	}
	return lines
}

// formatRunbook returns all steps as plain text.
func formatRunbook(p *text.Printer, plan workflows.Opened) string {
	book := plan.Book
	lines := text.Wrap(p.S(plan.Title), plainWidth)
	for _, step := range slices.Concat(listRows(book.Steps, ""), listRows(book.FollowUp, "F"), listRows(book.Rollback, "R")) {
		head := []string{p.S(step.name()) + ": " + p.S(step.Title)}
		if !step.Note.Zero() {
			head = append(head, text.Wrap(p.Whole(step.Note), plainWidth)...)
		}
		if !step.Verify.Zero() {
			head = append(head, text.Wrap(p.Whole(describeExpected(step.Step)), plainWidth)...)
		}
		lines = widget.JoinBlocks(lines, head, listCommandLines(step.Commands))
	}
	return strings.Join(lines, "\n") + "\n"
}
