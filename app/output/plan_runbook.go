package output

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// writeRunbook prints a plan that is performed by hand. Its checks come first, because nothing asks them again.
func writeRunbook(b *strings.Builder, plan engine.Plan, pr *msg.Printer) error {
	opened, err := workflows.Open(plan)
	if err != nil {
		return fmt.Errorf("printing the runbook: %w", err)
	}
	for _, m := range append([]msg.Msg{plan.Kept}, plan.Loss.Describe()...) {
		b.WriteString(Wrap(pr.Marked().S(m), "", Width) + "\n")
	}
	b.WriteString("\n")
	writeGuards(b, plan, pr)
	b.WriteString(FormatRunbook(opened.Book, pr, ""))
	return nil
}

// FormatRunbook returns the steps of a runbook, with mark before every line that is not a command.
func FormatRunbook(book runbook.Runbook, pr *msg.Printer, mark string) string {
	var b strings.Builder
	prose := func(text, indent string) {
		if text != "" {
			for line := range strings.Lines(Wrap(text, indent, Width-len(mark)) + "\n") {
				b.WriteString(mark + line)
			}
		}
	}
	section := func(heading msg.Msg, letter string, steps []runbook.Step) {
		if len(steps) > 0 {
			b.WriteString("\n")
			prose(pr.Marked().S(heading), "")
		}
		for i, s := range steps {
			fmt.Fprintf(&b, "\n%s%2s  %s\n", mark, letter+strconv.Itoa(i+1), remote.OneLine("["+cmp.Or(s.Node, "local")+"] "+pr.S(s.Title)))
			prose(pr.Marked().S(s.Note), "    ")
			for _, command := range s.Commands {
				b.WriteString("      " + strings.ReplaceAll(remote.Clean(command), "\n", "\n      ") + "\n")
			}
			if !s.Verify.Zero() {
				prose(pr.T("runbook.expect", "state", s.Verify), "    ")
			}
		}
	}
	section(msg.M("runbook.heading.steps"), "", book.Steps)
	section(msg.M("runbook.heading.follow-up"), "F", book.FollowUp)
	section(msg.M("runbook.heading.rollback"), "R", book.Rollback)
	return b.String()
}
