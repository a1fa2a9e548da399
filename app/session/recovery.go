package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
)

// DataRequest asks for a plan whose new data, if it has any, is the newest that the cluster's files allow.
type DataRequest struct {
	// Request names the source, which a rescue does not need. Confirm adds to its overrides.
	Request planning.Request
	Facts   etcdops.Facts
	// Recovery is the operator's flag. With a replay, the source is never used as it is. A rescue uses none.
	Recovery etcdops.Recovery
	// Until makes it a replay of the named source that ends there.
	Until replay.Target
	// SourceOnly plans with the source as it is. If that may lose writes which could be kept, the plan needs a phrase.
	SourceOnly bool
	// IsFinal means that the plan is not made again once its phrases are typed.
	IsFinal bool
	// BuildSource plans with the named source, and Build with a new snapshot, for which it needs fresh facts.
	BuildSource, Build PlanBuilder
	// Confirm gets the checks that block the source, and adds their phrases to the overrides or fails. It may be nil.
	Confirm func(plain engine.Plan, blocked []engine.Finding) error
	// Progress is called while a snapshot is made, Began before that, and Ended after it. Each may be nil.
	Progress func(done, total uint64)
	Began    func(source nodeops.Snapshot)
	Ended    func(notes []msg.Msg, err error)
}

// PlanBuilder plans with a request's source as it is.
type PlanBuilder func(context.Context, planning.Request) (engine.Plan, error)

// Planned is the result of PlanData.
type Planned struct {
	Plan engine.Plan
	// Path is the snapshot that was made for the plan, or "". Beside an error it has been discarded.
	Path string
	// request plans with that snapshot again, and facts are what it was made from.
	request planning.Request
	facts   etcdops.Facts
	isLater bool
}

// KeepsLaterWrites reports whether the plan's data goes beyond the source that the request has named.
func (p Planned) KeepsLaterWrites() bool { return p.isLater }

// PlanData is the one planner that chooses a cluster's new data. It reads the files that may have writes after the
// request's source, and plans with a snapshot of the newest state. Any other procedure is planned as it is.
func (s *Session) PlanData(ctx context.Context, r DataRequest) (Planned, error) {
	if !r.Until.IsZero() {
		r.Recovery = etcdops.RecoveryReplay
	}
	if r.Recovery != "" && r.Facts.Platform().Traits().Operated {
		return Planned{}, refuse(msg.Error{Msg: msg.M("newest.openshift")})
	}
	p := dataPlanner{Session: s, r: r, job: rollforward.Request{
		Conns: s, Dir: s.Dirs.Saved(), Name: FileName(s.cluster.Name), Facts: r.Facts, Until: r.Until, Progress: r.Progress,
	}}
	if r.Recovery == etcdops.RecoveryRescue {
		p.opened.Request.Gone = r.Request.Gone
		return p.planWith(ctx, rollforward.Rescue)
	}
	var err error
	if p.plain, err = r.BuildSource(ctx, r.Request); err == nil {
		p.opened, err = workflows.Open(p.plain)
	}
	if err != nil {
		return Planned{}, err
	}
	return p.choose(ctx)
}

// dataPlanner is one call of PlanData. plain is the plan that uses the source as it is.
type dataPlanner struct {
	*Session
	r      DataRequest
	job    rollforward.Request
	plain  engine.Plan
	opened workflows.Opened
}

func (p dataPlanner) choose(ctx context.Context) (Planned, error) {
	sources, isAsked := p.listSources(ctx), p.r.Recovery != ""
	discards := p.r.SourceOnly || loss.DiscardsLaterWrites(p.r.Request.Overrides, p.plain.Cluster)
	switch {
	case sources.Named.Path == "", !isAsked && (!sources.MayHaveLaterWrites() || isFinallyBlocked(p.plain) && !p.plain.Manual):
		return Planned{Plan: p.plain}, nil
	case !isAsked && discards:
		return p.planSource(ctx, msg.M("guard.newer-data-exists.discarded"))
	}
	if err := loss.CheckDiscardPhrase(p.r.Request.Overrides, p.plain.Cluster); err != nil {
		return Planned{}, err
	}
	return p.recoverFrom(ctx, sources, discards)
}

// recoverFrom reads the later writes, once the source itself is accepted. With discards it only replays onto that.
func (p dataPlanner) recoverFrom(ctx context.Context, sources loss.Sources, discards bool) (Planned, error) {
	isAsked := p.r.Recovery != ""
	if blocked := p.listSourceBlocks(); len(blocked) > 0 {
		switch {
		case p.r.Confirm != nil:
			if err := p.r.Confirm(p.plain, blocked); err != nil {
				return Planned{}, err
			}
		case isAsked:
			return Planned{}, &SourceBlockedError{Procedure: p.plain.Procedure, Blocked: blocked}
		case p.r.IsFinal:
			return p.planSource(ctx, msg.M("newest.source-first", "source", remote.Quote(nodepath.Join(sources.Named.Node, sources.Named.Path))))
		default:
			return Planned{Plan: p.plain}, nil
		}
	}
	p.job.Facts, p.job.Snapshot = p.opened.Before.Facts, sources.Named
	if discards || !p.r.Until.IsZero() {
		made, err := p.planWith(ctx, rollforward.Run)
		if errors.As(err, new(lineage.Refusal)) && p.r.Until.Revision == sources.Named.Revision && sources.Named.Revision > 0 {
			return Planned{Plan: p.plain}, nil // That point needs no WAL.
		}
		return made, err
	}
	sources.MayContinue = sources.MayContinue || isAsked
	return p.planNewest(ctx, sources)
}

// listSources adds what only this machine knows of a rebuild's backup: its WAL archive, and a later snapshot that has no
// archives of the nodes.
func (p dataPlanner) listSources(ctx context.Context) loss.Sources {
	sources := workflows.ListSources(p.opened)
	if p.opened.Request.Procedure != nodeops.ProcedureRebuild || sources.Named.Path == "" {
		return sources
	}
	sources.MayContinue = walarchive.MayContinue(sources.Named)
	// A directory whose newest file cannot be chosen has no newer source.
	if path, err := p.collector.ChooseLocalSnapshot(ctx, p.r.Facts, filepath.Dir(sources.Named.File())); err == nil && path != sources.Named.Path {
		newest, err := p.collector.InspectLocalSnapshot(ctx, path)
		if err == nil && newest.HasChecksum && newest.Trusted() && newest.ClusterUID == sources.Named.ClusterUID {
			sources.Newer = newest
		}
	}
	return sources
}

// listSourceBlocks returns the checks that block the source, which a plan with a new snapshot cannot repeat.
func (p dataPlanner) listSourceBlocks() []engine.Finding {
	return slices.DeleteFunc(rollforward.SelectSourceChecks(p.plain, p.plain.Blocked()), func(f engine.Finding) bool {
		return f.Override != "" && p.r.Request.Overrides[f.ID] == f.Override
	})
}

// SourceBlockedError refuses a replay that was asked for, because preflight checks block its source.
type SourceBlockedError struct {
	Procedure string
	Blocked   []engine.Finding
}

// Error returns the first reason in English.
func (e *SourceBlockedError) Error() string { return e.Unwrap().Error() }

// Unwrap returns the refusal with the first reason.
func (e *SourceBlockedError) Unwrap() error { return refuse(msg.Error{Msg: e.Blocked[0].Reason}) }

// planSource plans with the source as it is. unkept, unless it is zero, says what that loses, and needs a phrase.
func (p dataPlanner) planSource(ctx context.Context, unkept msg.Msg) (Planned, error) {
	if unkept.Zero() {
		return Planned{Plan: p.plain}, nil
	}
	request := p.r.Request
	request.Unkept = unkept
	plan, err := p.r.BuildSource(ctx, request)
	return Planned{Plan: plan}, err
}

// planNewest plans with the newest state, which may be that of the source itself.
func (p dataPlanner) planNewest(ctx context.Context, sources loss.Sources) (Planned, error) {
	var found rollforward.Newest
	result, err := p.makeSnapshot(ctx, func(ctx context.Context, job rollforward.Request) (_ rollforward.Result, err error) {
		found, err = rollforward.FindNewest(ctx, job, sources)
		switch isSalvage := p.opened.Request.Procedure == nodeops.ProcedureSalvage; {
		case err != nil:
		case found.Path == "" && p.r.Recovery != "":
			return found.Result, found.Refusal
		case isSalvage && (found.Path == "" || found.Rescue == nil && workflows.IsReachedBySalvage(p.opened, found.Replay, found.Revision)):
			return rollforward.Result{}, found.Discard()
		case found.Path == "" && found.Unkept.Zero():
			found.Notes = append(found.Notes, msg.M("newest.nothing-later"))
		}
		return found.Result, err
	})
	switch {
	case err != nil:
		return Planned{}, err
	case result.Path == "":
		return p.planSource(ctx, found.Unkept)
	}
	return p.planResult(ctx, result, found.Unkept)
}

type recoverer func(context.Context, rollforward.Request) (rollforward.Result, error)

// planWith plans with the result of one method.
func (p dataPlanner) planWith(ctx context.Context, run recoverer) (Planned, error) {
	result, err := p.makeSnapshot(ctx, run)
	if err != nil {
		return Planned{}, err
	}
	return p.planResult(ctx, result, msg.Msg{})
}

func (p dataPlanner) planResult(ctx context.Context, result rollforward.Result, unkept msg.Msg) (out Planned, err error) {
	out.Path, out.facts, out.isLater = result.Path, p.job.Facts, result.Revision != p.job.Snapshot.Revision
	if err = p.Dirs.TrackIntermediate(out.Path); err == nil {
		out.request, err = result.ReplaceSource(p.opened, p.r.Request.Overrides)
	}
	if err == nil && p.opened.Before.Rebuild != nil {
		out.request.Caveats.NewKeys, err = p.listNewKeys(ctx, out.Path)
	}
	if err == nil {
		out.request.Unkept, out.request.Unasked = unkept, p.r.Recovery == "" && !p.r.IsFinal
		out.Plan, err = p.r.Build(ctx, out.request)
	}
	if err != nil {
		_ = p.Dirs.DiscardIntermediate(out.Path) // What stays expires.
	}
	return out, err
}

// listNewKeys returns the encryption keys that a new snapshot needs, and the named one does not.
func (p dataPlanner) listNewKeys(ctx context.Context, path string) (keys []string, err error) {
	needed := etcddb.Read(path).Sealed
	if len(needed) == 0 {
		return nil, nil
	}
	named, err := File{Path: p.job.Snapshot.Path, Scratch: string(p.Dirs)}.Inspect(ctx)
	for _, key := range needed {
		if !slices.ContainsFunc(named.Sealed, func(s etcddb.Sealed) bool { return s.Provider == key.Provider && s.Key == key.Key }) {
			keys = append(keys, key.Provider+":"+key.Key)
		}
	}
	return keys, err
}

// makeSnapshot runs a method. An error with a message is a refusal: nothing has been changed.
func (p dataPlanner) makeSnapshot(ctx context.Context, run recoverer) (rollforward.Result, error) {
	if p.r.Began != nil {
		p.r.Began(p.job.Snapshot)
	}
	result, err := run(ctx, p.job)
	if p.r.Ended != nil {
		p.r.Ended(result.Notes, err)
	}
	if errors.As(err, new(msg.Error)) {
		err = refuse(err)
	}
	return result, cmp.Or(err, ctx.Err())
}

func refuse(why error) error { return fmt.Errorf("%w: %w", engine.ErrRefused, why) }
