// Package workflows chooses a procedure, builds its plan, and says what a run has left. procedures.go lists all
// procedures. Each is one file in member, restore, renew, maintain, postrestore or rollback, which reads top-down
// like the runbook it replaces: guards first, then the stages.
//
// A procedure is planned from facts and a request, as plain data with
// functions beside it. The same function builds the plan again, from the facts
// stored in the plan when a run is resumed, from fresh facts when a saved plan
// is applied; nothing else may influence it.
package workflows

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/restore"
)

// Build plans a procedure on facts. The plan's guards are evaluated but not
// enforced: a plan that is blocked can still be shown.
func Build(ctx context.Context, site draft.Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request) (engine.Plan, error) {
	return buildKnowing(ctx, site, f, v, r, planning.Stored{})
}

// checkPlatform refuses a platform for which there is neither a repair nor a runbook. Blank nodes can be rebuilt.
func checkPlatform(f etcdops.Facts, r planning.Request, known planning.Stored) error {
	rebuilds := restore.UsesFullBackup(r) || known.Undone != nil && known.Undone.Rebuild != nil
	if p := f.Platform(); p.Foreign() && !query.IsManual(f) && (!rebuilds || p != nodeops.PlatformNone) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, &etcdops.PlatformError{Platform: p})
	}
	return nil
}

// buildKnowing is Build where some is known from before: snapshots that were
// looked into, and the run that a rollback takes back.
func buildKnowing(ctx context.Context, site draft.Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request, known planning.Stored) (engine.Plan, error) {
	if err := checkPlatform(f, r, known); err != nil {
		return engine.Plan{}, err
	}
	isNew := r.Tag == ""
	if isNew {
		r = restore.NarrowRebuild(f, v, r)
		r.Tag = f.CollectedAt.UTC().Format(engine.TagLayout)
	}
	stored, err := collectBasis(ctx, site, f, v, r, known)
	if err != nil {
		return engine.Plan{}, err
	}
	if planning.Replaces(r.Procedure) {
		source := planning.NewInput(stored, r).SourceRevision()
		if isNew {
			r.Bump = etcdops.ChooseBump(f, source)
		}
		if r.Bump > etcdops.MaxRevision-source {
			return engine.Plan{}, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("request.bump-overflow", "revision", source, "bump", r.Bump)})
		}
	}
	return build(newPlanner(site, stored, r))
}

// collectBasis adds to the facts what a request needs to know of the snapshots and data directories.
func collectBasis(ctx context.Context, site draft.Site, f etcdops.Facts, v etcdops.Verdict, r planning.Request, known planning.Stored) (planning.Stored, error) {
	if restore.UsesFullBackup(r) && !query.IsManual(f) {
		return restore.PrepareRebuild(ctx, site, planning.Stored{Facts: f, Verdict: v}, r, known.Snapshots)
	}
	diagnosed := f.Copies
	if loss.SetsAside(r.Procedure) && f.Copies.LookedAt.IsZero() {
		var err error
		if f, err = site.FindCopies(ctx, f, r.Procedure == nodeops.ProcedureRestore); err != nil {
			return planning.Stored{}, fmt.Errorf("searching for snapshots and data directories: %w", err)
		}
	}
	stored := planning.Stored{Facts: f, Verdict: v, Undone: known.Undone}
	if r.Procedure == nodeops.ProcedureRestore {
		infos, err := restore.InspectAll(ctx, site, f, r, known.Snapshots)
		if err != nil {
			return planning.Stored{}, err
		}
		stored.Snapshots, stored.Facts = infos, site.CompareCopy(ctx, f, infos[0].Node, infos[0].Path)
		if s := infos[0]; diagnosed.IsUnread(s.Node, s.Path) && !stored.Facts.Copies.IsUnread(s.Node, s.Path) {
			// The backup may show that the cluster was replaced, which changes the plan. apply diagnoses with it too.
			stored.Verdict = diagnosis.Diagnose(stored.Facts)
			stored.Verdict.NoWritesSince = DateOutage(planning.Stored{Facts: f, Verdict: v}, stored)
		}
		if slices.ContainsFunc(infos, func(s nodeops.Snapshot) bool { return s.Packing != etcddb.Plain }) {
			stored.Facts = site.Equip(ctx, stored.Facts) // it unpacks them
		}
	}
	stored.Facts.Encryption = checkEncryption(ctx, site, planning.NewInput(stored, r))
	return stored, nil
}

// Rebuild makes the functions of a stored plan again, from its own facts: how
// a run is resumed. Guards and probes of the steps look at fresh facts.
func Rebuild(site draft.Site, p engine.Plan) (engine.Plan, error) {
	o, err := Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	return build(newPlanner(site, o.Before, o.Request))
}

// Reapply plans a stored plan again on fresh facts: how a saved plan is
// applied. It returns engine.ErrPlanStale when the result would do anything
// else than the stored plan. A plan of another version that makes the same changes
// is accepted: the result then has another hash, and the caller tells the user.
func Reapply(ctx context.Context, site draft.Site, f etcdops.Facts, v etcdops.Verdict, p engine.Plan, overrides map[string]string) (engine.Plan, error) {
	o, err := Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	if err := checkUnused(o, f); err != nil {
		return engine.Plan{}, err
	}
	r := o.Request
	for id, phrase := range overrides {
		if r.Overrides == nil {
			r.Overrides = map[string]string{}
		}
		r.Overrides[id] = phrase
	}
	v.NoWritesSince = DateOutage(o.Before, planning.Stored{Facts: f, Verdict: v})
	fresh, err := buildKnowing(ctx, site, f, v, r, o.Before)
	if r.Procedure == nodeops.ProcedureFixCause && errors.Is(err, draft.ErrRequest) { // Its cause is gone, if only between two crashes.
		return engine.Plan{}, engine.ErrPlanStale
	}
	if err != nil {
		return engine.Plan{}, err
	}
	if fresh.Hash != p.Hash {
		if err := checkSavedPlan(site, o, fresh); err != nil {
			return fresh, err
		}
	}
	fresh.CreatedAt, fresh.HasRunDir = p.CreatedAt, hasRunDir(f, p.Tag)
	return fresh, nil
}

func build(pl *draft.Planner) (engine.Plan, error) {
	r := pl.In.Request
	for _, node := range slices.Concat(r.Nodes, r.Gone) {
		_, ok := pl.In.Facts.NodeByName(node)
		if r.Procedure == nodeops.ProcedureRemove && !ok {
			_, ok = query.FindMember(pl.In.Facts, node)
		}
		if ids := draft.Namesakes(pl.In.Facts, node); len(ids) > 1 && r.Procedure == nodeops.ProcedureRemove {
			return engine.Plan{}, draft.BadRequest(msg.M("request.namesakes", "name", node, "ids", ids))
		}
		if !ok {
			return engine.Plan{}, draft.BadRequest(msg.M("request.node", "node", node, "cluster", pl.In.Facts.Config.Cluster))
		}
	}
	if r.Cipher != "" && (r.Procedure != nodeops.ProcedureEncrypt || !slices.Contains(maintain.Ciphers, r.Cipher)) {
		return engine.Plan{}, draft.BadRequest(msg.M("request.cipher", "ciphers", maintain.Ciphers))
	}
	if p, known := procedureOf(r.Procedure); known {
		if len(r.Gone) > 0 && !p.gone {
			return engine.Plan{}, draft.BadRequest(msg.M("request.gone", "procedure", string(r.Procedure)))
		}
		if query.IsManual(pl.In.Facts) {
			return buildManual(pl)
		}
		if no, refused := notHere(p, pl.In.Facts); refused {
			d := draft.New(pl, r, msg.M("ui.procedure."+string(p.name)))
			d.Guards(no)
			return d.Finish()
		}
		return p.build(pl, r)
	}
	return engine.Plan{}, draft.BadRequest(msg.M("request.procedure", "procedure", string(r.Procedure), "procedures", Plannable()))
}
