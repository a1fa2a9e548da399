package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/internal/recovery/rollforward"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

func (f planFlags) wantsReplay() bool { return f.replay || f.until != "" }

// parseUntil checks --replay and --until.
func (f planFlags) parseUntil(procedure etcdops.Procedure) (replay.Target, error) {
	if f.wantsReplay() && procedure != etcdops.ProcedureRestore && procedure != etcdops.ProcedureRebuild {
		return replay.Target{}, wrongUsage(msg.M("replay.usage.procedure"), msg.M("usage.hint.leave-out", "flags", "--replay, --until"))
	}
	if f.until == "" {
		return replay.Target{}, nil
	}
	return parsePoint(f.until)
}

// planReplay turns the plan of a restore or a rebuild into one from the replayed snapshot.
func (p *program) planReplay(ctx context.Context, s *session.Session, plain engine.Plan, until replay.Target, overrides map[string]string) (engine.Plan, error) {
	if blocked := rollforward.SelectSourceChecks(plain, runner.FindBlocking(plain, overrides)); len(blocked) > 0 {
		return plain, p.runner().Refuse(plain.Procedure, blocked)
	}
	opened, err := workflows.Open(plain)
	if err != nil {
		return plain, err
	}
	p.advise("replay.reading")
	bar := p.console().NewProgressBar(p.t("replay.progress"))
	result, err := rollforward.Run(ctx, rollforward.Request{
		Conns: s, Facts: opened.Before.Facts, Dir: s.Dirs.Saved(), Name: session.FileName(plain.Cluster),
		Snapshot: opened.Before.Snapshots[0], Until: until, Progress: bar.Update,
	})
	bar.Close()
	for _, note := range result.Notes {
		p.console().PrintWrapped(p.advicePrinter().S(note))
	}
	if errors.As(err, new(msg.Error)) {
		return plain, fmt.Errorf("%w: %w", engine.ErrRefused, err)
	}
	if err != nil {
		return plain, err
	}
	request, err := result.ReplaceSource(opened, overrides)
	if err != nil {
		p.discardIntermediate(s, result.Path)
		return plain, err
	}
	if request.Procedure == etcdops.ProcedureRebuild {
		p.advise("archive.rebuild.copied")
	}
	return p.planRecovered(ctx, s, request)
}

// mayReplay reports whether a restore would discard writes that WALs have, and that no member can serve any more.
func mayReplay(plain engine.Plan) bool {
	opened, err := workflows.Open(plain)
	if err != nil || len(opened.Before.Snapshots) == 0 {
		return false
	}
	return opened.Before.Verdict.State == etcdops.ClusterQuorumLost && opened.Before.Facts.CanReplay(opened.Before.Snapshots[0])
}
