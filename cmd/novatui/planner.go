package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/recovery/pointintime"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// planner builds the plans of a session, and prints what is read to choose their data.
type planner struct {
	term *terminal
	s    *session.Session
	// asks means that a phrase which a replay needs is asked for, and added to the overrides.
	asks bool
}

// prepare chooses a request's files, and returns a diagnosis that knows them.
func (pl planner) prepare(ctx context.Context, request *planning.Request) (d diagnosed, err error) {
	if request.Snapshots, err = pl.term.backups().ChooseSources(ctx, pl.s, *request); err != nil {
		return d, runner.WrapRequestError(err)
	}
	d.facts, d.verdict, err = pl.s.Diagnose(ctx)
	return d, err
}

// chooseBeforePoint replaces a local directory by its snapshot from before a point in time, which may not be its newest.
func (pl planner) chooseBeforePoint(ctx context.Context, refs []planning.SnapshotRef, until replay.Target) error {
	for i, ref := range refs {
		if until.IsZero() || ref.Node != "" && ref.Node != etcdops.LocalNode {
			continue
		}
		path, err := pointintime.ChooseInDirectory(ctx, pointintime.Request{Session: pl.s, Dirs: pl.s.Dirs, Local: session.File{Path: ref.Path}, Until: until})
		if err != nil {
			return err
		}
		if path != "" {
			refs[i] = planning.SnapshotRef{Node: etcdops.LocalNode, Path: path}
			pl.term.printWrapped("local.chosen", "path", path)
		}
	}
	return nil
}

// planData plans with the newest data. The progress and the notes of reading it go to stderr.
func (pl planner) planData(ctx context.Context, d diagnosed, r session.DataRequest) (engine.Plan, error) {
	r.Facts = d.facts
	r.BuildSource = func(ctx context.Context, request planning.Request) (engine.Plan, error) {
		return pl.s.Build(ctx, d.facts, d.verdict, request)
	}
	bar := pl.term.console().NewProgressBar(pl.term.text("replay.progress"))
	r.Progress, r.Began, r.IsFinal = bar.Update, pl.announceReading, pl.asks
	if pl.asks {
		r.Confirm = func(plain engine.Plan, blocked []engine.Finding) error {
			source := engine.Plan{Procedure: plain.Procedure, Title: plain.Title, Guards: blocked}
			return pl.term.runner().AskOverrides(ctx, source, &engine.Approval{Overrides: r.Request.Overrides})
		}
	}
	r.Ended = func(notes []msg.Msg, err error) {
		bar.Close()
		pl.printNotes(notes, err)
	}
	r.Build = func(ctx context.Context, request planning.Request) (engine.Plan, error) {
		if request.Procedure == nodeops.ProcedureRebuild {
			pl.term.advise("archive.rebuild.copied")
		}
		fresh, err := pl.prepare(ctx, &request)
		if err != nil {
			return engine.Plan{}, err
		}
		return pl.s.Build(ctx, fresh.facts, fresh.verdict, request)
	}
	made, err := pl.s.PlanData(ctx, r)
	if source, isBlocked := errors.AsType[*session.SourceBlockedError](err); isBlocked {
		return made.Plan, pl.term.runner().Refuse(source.Procedure, source.Blocked)
	}
	if err != nil {
		pl.discardIntermediate(made.Path) // This says whether it is gone.
	} else if made.KeepsLaterWrites() && r.Recovery == "" && r.Until.IsZero() && !pl.asks { // A person reads it in the plan.
		pl.term.advise("newest.kept")
	}
	return made.Plan, runner.WrapRequestError(err)
}

// announceReading names the source that a replay starts from, because the plan that follows has only the result.
func (pl planner) announceReading(source nodeops.Snapshot) {
	switch {
	case source.Path == "":
		pl.term.advise("cmd.rescue.reading")
	case pl.term.attended(): // Nobody waits for it in a log.
		pl.term.advise("replay.reading.named", "name", output.ShortenSource(nodepath.Join(source.Node, source.Path)))
	}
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
func withoutFileCommands(plan engine.Plan) engine.Plan {
	plan.Loss.Details = slices.Clone(plan.Loss.Details)
	for i, m := range plan.Loss.Details {
		if m.ID == "moments.lost.more" {
			plan.Loss.Details[i] = msg.M("archive.intermediate.lost.more")
		}
	}
	return plan
}
