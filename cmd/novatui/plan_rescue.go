package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/rollforward"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

func (f planFlags) lacksSource() bool { return len(f.snapshots) == 0 && !f.rescue }

// checkRescue checks that --rescue stands alone: it chooses its sources and its moment itself.
func (f planFlags) checkRescue(procedure etcdops.Procedure) error {
	switch {
	case !f.rescue:
	case procedure != etcdops.ProcedureRestore:
		return wrongUsage(msg.M("usage.rescue.procedure"), msg.M("usage.hint.leave-out", "flags", "--rescue"))
	case len(f.snapshots) > 0 || f.wantsReplay():
		return wrongUsage(msg.M("usage.rescue.sources"), msg.M("usage.hint.leave-out", "flags", "--snapshot, --replay, --until"))
	}
	return nil
}

// planRescue plans the restore of a snapshot that it makes from what is left on the nodes.
func (p *program) planRescue(ctx context.Context, s *session.Session, facts etcdops.Facts, r workflows.Request) (engine.Plan, error) {
	p.advise("cmd.rescue.reading")
	bar := p.console().NewProgressBar(p.t("replay.progress"))
	result, err := rollforward.Rescue(ctx, rollforward.Request{
		Conns: s, Facts: facts, Dir: s.Dirs.Saved(), Name: session.FileName(s.Inventory().Name), Progress: bar.Update,
	})
	bar.Close()
	for _, note := range result.Notes {
		p.console().PrintWrapped(p.advicePrinter().S(note))
	}
	if errors.As(err, new(msg.Error)) {
		err = fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	if err != nil {
		return engine.Plan{}, err
	}
	return p.planRecovered(ctx, s, result.BuildRequest(r.Gone, r.Overrides))
}
