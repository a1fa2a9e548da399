package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// planRecovered plans with the snapshot that a replay or a rescue has just made, and deletes that if there is no plan.
func (p *program) planRecovered(ctx context.Context, s *session.Session, request workflows.Request) (plan engine.Plan, err error) {
	path := request.Snapshots[0].Path
	if err = s.Dirs.TrackIntermediate(path); err == nil {
		plan, err = p.buildPlan(ctx, s, request)
	}
	if err != nil {
		p.discardIntermediate(s, path)
	}
	return plan, err
}

// discardIntermediate deletes the snapshot of a plan that will not run, if it has one. Its path was printed, so this is too.
func (p *program) discardIntermediate(s *session.Session, path string) {
	if path == "" {
		return
	}
	if err := s.Dirs.DiscardIntermediate(path); err != nil {
		p.say("novatui: %v", err)
	} else if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		p.console().PrintWrapped(p.t("archive.intermediate.deleted", "path", path))
	}
}

// withoutFileCommands returns a blocked plan without the command that reads its snapshot, which is about to be deleted.
func withoutFileCommands(plan engine.Plan) engine.Plan {
	plan.Lost = slices.Clone(plan.Lost)
	for i, m := range plan.Lost {
		if m.ID == "moments.lost.more" {
			plan.Lost[i] = msg.M("archive.intermediate.lost.more")
		}
	}
	return plan
}
