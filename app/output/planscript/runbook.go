package planscript

import (
	"fmt"
	"io"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// writeRunbook writes a plan that is performed by hand. Its steps belong on different nodes, and its rollback follows
// them, so the script exits before the first.
func (s *writer) writeRunbook(w io.Writer) error {
	opened, err := workflows.Open(s.plan)
	if err != nil {
		return fmt.Errorf("writing the runbook: %w", err)
	}
	s.writeLine("#!/bin/sh")
	s.writeComment(s.pr.T("cmd.plan.head", "title", s.plan.Title, "cluster", s.plan.Cluster, "environment", s.plan.Environment))
	s.writeComment(s.pr.S(s.plan.Kept))
	for _, lost := range s.plan.Loss.Describe() {
		s.writeComment(s.pr.S(lost))
	}
	for _, g := range s.plan.Guards {
		if g.Result != engine.Pass {
			s.writeComment(g.ID + ": " + s.pr.S(g.Reason))
		}
	}
	s.writeLine("echo %s >&2\nexit 2", remote.Quote(s.pr.T("runbook.script")))
	return output.WriteText(w, "the plan", s.b.String()+output.FormatRunbook(opened.Book, s.pr, "# "))
}
