package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/pointintime"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/lineage"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// planner builds the plans of a session, and makes the snapshots that --replay and --rescue ask for.
type planner struct {
	term *terminal
	s    *session.Session
	// asks means that a phrase which a replay needs is asked for, and added to the overrides.
	asks bool
}

func (pl planner) buildPlan(ctx context.Context, request workflows.Request) (plan engine.Plan, err error) {
	if request.Snapshots, err = pl.term.backups().ChooseSources(ctx, pl.s, request); err != nil {
		return plan, runner.WrapRequestError(err)
	}
	facts, verdict, err := pl.s.Diagnose(ctx)
	if err != nil {
		return plan, err
	}
	plan, err = pl.s.Build(ctx, facts, verdict, request)
	return plan, runner.WrapRequestError(err)
}

// chooseBeforePoint replaces a local directory by its snapshot from before a point in time, which may not be its newest.
func (pl planner) chooseBeforePoint(ctx context.Context, refs []workflows.SnapshotRef, until replay.Target) error {
	for i, ref := range refs {
		if until.IsZero() || ref.Node != "" && ref.Node != etcdops.LocalNode {
			continue
		}
		path, err := pointintime.ChooseInDirectory(ctx, pointintime.Request{Session: pl.s, Dirs: pl.s.Dirs, Local: session.File{Path: ref.Path}, Until: until})
		if err != nil {
			return err
		}
		if path != "" {
			refs[i] = workflows.SnapshotRef{Node: etcdops.LocalNode, Path: path}
			pl.term.printWrapped("local.chosen", "path", path)
		}
	}
	return nil
}

// planRecovery plans with the snapshot of a replay or a rescue, whose progress and notes go to stderr.
func (pl planner) planRecovery(ctx context.Context, r session.RecoveryRequest) (engine.Plan, error) {
	bar := pl.term.console().NewProgressBar(pl.term.text("replay.progress"))
	r.Progress = bar.Update
	r.Confirm = func(blocked []engine.Finding) error { return pl.confirmSource(ctx, r.Plain, blocked, r.Overrides) }
	r.Began = func() {
		if r.Recovery == etcdops.RecoveryRescue {
			pl.term.advise("cmd.rescue.reading")
		} else if pl.term.attended() { // Nobody waits for it in a log.
			pl.announceReplay(r.Plain)
		}
	}
	r.Ended = func(notes []msg.Msg, err error) {
		bar.Close()
		pl.printNotes(notes, err)
	}
	r.Build = func(ctx context.Context, request workflows.Request) (engine.Plan, error) {
		if request.Procedure == etcdops.ProcedureRebuild {
			pl.term.advise("archive.rebuild.copied")
		}
		return pl.buildPlan(ctx, request)
	}
	made, err := pl.s.PlanRecovery(ctx, r)
	if err != nil {
		pl.discardIntermediate(made.Path) // This says whether it is gone.
	}
	if _, isRefused := errors.AsType[lineage.Refusal](err); isRefused && r.Until.IsZero() && slices.Contains(session.ListRecoveries(r.Plain), etcdops.RecoveryRescue) {
		err = msg.WithHint(err, msg.M("recovery.offer.rescue"))
	}
	return made.Plan, err
}

// confirmSource asks for the phrases of the checks that block a replay's snapshot, or refuses the plan.
func (pl planner) confirmSource(ctx context.Context, plain engine.Plan, blocked []engine.Finding, overrides map[string]string) error {
	if !pl.asks {
		return pl.term.runner().Refuse(plain.Procedure, blocked)
	}
	source := engine.Plan{Procedure: plain.Procedure, Title: plain.Title, Guards: blocked}
	return pl.term.runner().AskOverrides(ctx, source, &engine.Approval{Overrides: overrides})
}

// announceReplay names the snapshot that a replay starts from. The plan that follows has only the replay's result.
func (pl planner) announceReplay(plain engine.Plan) {
	opened, err := workflows.Open(plain)
	if err != nil || len(opened.Before.Snapshots) == 0 {
		pl.term.advise("replay.reading")
		return
	}
	pl.term.advise("replay.reading.named", "name", remote.OneLine(filepath.Base(opened.Before.Snapshots[0].Path)))
}

func (pl planner) printNotes(notes []msg.Msg, err error) {
	for _, note := range notes {
		// The plan that follows has the revisions, and the file goes with the restore or with its refusal.
		if (note.ID == "replay.reached" || note.ID == "replay.kept") && err == nil && pl.asks && !pl.term.verbose {
			continue
		}
		pl.term.printParagraph(pl.term.advicePrinter().S(note))
	}
}

// offerRecoveries names the best flag that may keep writes which a plan's snapshot lacks. A replay that falls short
// names the rescue itself.
func offerRecoveries(term *terminal, plan engine.Plan) {
	switch offered := session.ListRecoveries(plan); {
	case len(offered) == 0:
	case !slices.Contains(offered, etcdops.RecoveryReplay):
		term.advise("recovery.offer.rescue")
	case plan.Procedure == string(etcdops.ProcedureRebuild):
		term.advise("archive.rebuild.offer")
	default:
		term.advise("replay.offer")
	}
}

// discardIntermediate deletes the snapshot of a plan that will not run, if it has one. Its path was printed, so this is too.
func (pl planner) discardIntermediate(path string) {
	if path == "" {
		return
	}
	if err := pl.s.Dirs.DiscardIntermediate(path); err != nil {
		pl.term.printf("novatui: %v", err)
	} else if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		pl.term.printWrapped("archive.intermediate.deleted", "path", path)
	}
}

// withoutFileCommands returns a blocked plan without the command that reads its snapshot, which is about to be deleted.
// A plan has its losses only as messages.
func withoutFileCommands(plan engine.Plan) engine.Plan {
	plan.Lost = slices.Clone(plan.Lost)
	for i, m := range plan.Lost {
		if m.ID == "moments.lost.more" {
			plan.Lost[i] = msg.M("archive.intermediate.lost.more")
		}
	}
	return plan
}
